/** A price list's rates, as they are typed, pasted and added up. */

import { create } from '@bufbuild/protobuf';
import { type PriceList, type SupplyRate, SupplyRateSchema } from '../../gen/millpool/v1/supplies_pb';
import type { Translate } from '../../i18n';
import { faultOf, MONEY, type Quantity, scaled, yuan } from '../../lib/units';

export const KINDS = ['materials', 'outsideSteps', 'delivery'] as const;
export type Kind = (typeof KINDS)[number];

/** In the order of a pasted row's columns, after the name. */
export const NUMBERS = ['fenPerKg', 'leadDays', 'fenPerPiece', 'minimumFen'] as const;
export type NumberName = (typeof NUMBERS)[number];
export type Values = Partial<Record<NumberName | 'name', string>>;

export const NAME_MAX = 40;
const RATES_MAX = 200;
const RATE_MAX_FEN = 10_000_000;
const MINIMUM_MAX_FEN = 100_000_000;
const LEAD_DAYS_MAX = 90;
const DAYS = scaled('', 1, ['天', '个工作日', '工作日', 'd', 'day', 'days']);
const HEADING = /^(原?材料|材质|牌号|名称|品名|外协|工序|material|grade|name|outside step|step)\D*$/i;

export function ratesOf(list: PriceList, kind: Kind): SupplyRate[] {
  if (kind !== 'delivery') return list[kind];
  return list.delivery ? [list.delivery] : [];
}

export function withRates(list: PriceList, kind: Kind, rates: SupplyRate[]): PriceList {
  return { ...list, [kind]: kind === 'delivery' ? rates[0] : rates };
}

export function kindName(kind: Kind, t: Translate): string {
  return {
    materials: t('Material', '材料'),
    outsideSteps: t('Outside step', '外协工序'),
    delivery: t('Delivery', '送货'),
  }[kind];
}

export function fieldsOf(kind: Kind, t: Translate): Record<NumberName, Quantity> {
  const isMaterial = kind === 'materials';
  return {
    fenPerKg: { label: t('Per kg', '每公斤'), unit: yuan(t), min: Number(isMaterial), max: RATE_MAX_FEN },
    leadDays: {
      label: t('Lead time', isMaterial ? '备料时间' : '外协周期'),
      help: isMaterial ? t('0 if it is in stock.', '有现货填 0。') : t('Including both trips.', '含往返运输。'),
      unit: { ...DAYS, name: isMaterial ? t('workdays', '工作日') : t('days', '天') },
      max: LEAD_DAYS_MAX,
    },
    fenPerPiece: {
      label: t('Per piece', '每件'),
      help: isMaterial ? t('For sawing, for example.', '下料费等，没有可不填。') : undefined,
      unit: yuan(t),
      max: RATE_MAX_FEN,
    },
    minimumFen: { label: t('Minimum per lot', '每批最低收费'), unit: yuan(t), max: MINIMUM_MAX_FEN },
  };
}

export function valuesOf({ name, fenPerKg, fenPerPiece, minimumFen, leadDays } = create(SupplyRateSchema)): Values {
  const show = (fen: bigint): string => MONEY.show(Number(fen));
  return {
    name,
    fenPerKg: show(fenPerKg),
    fenPerPiece: show(fenPerPiece),
    minimumFen: show(minimumFen),
    leadDays: `${leadDays}`,
  };
}

export function orZero(text: string | undefined): string {
  return text?.trim() || '0';
}

/** What is wrong with the first faulty number; undefined if `rateOf` can read them all. */
export function faultIn(values: Values, kind: Kind, t: Translate): string | undefined {
  const fields = fieldsOf(kind, t);
  return NUMBERS.map((name) => {
    const fault = faultOf(fields[name], orZero(values[name]), t);
    return fault && fields[name].label + t(': ', '：') + fault;
  }).find(Boolean);
}

export function rateOf(values: Values): SupplyRate {
  const fen = (text?: string): bigint => BigInt(MONEY.read(orZero(text)));
  return create(SupplyRateSchema, {
    name: values.name?.trim(),
    fenPerKg: fen(values.fenPerKg),
    fenPerPiece: fen(values.fenPerPiece),
    minimumFen: fen(values.minimumFen),
    leadDays: DAYS.read(orZero(values.leadDays)),
  });
}

export interface Pasted {
  /** The whole list afterwards. */
  rates: SupplyRate[];
  /** Those that were pasted. */
  changed: SupplyRate[];
  faults: string[];
}

/** Adds pasted rows to `before`. A row that names a listed rate changes it, and its empty cells change nothing. */
export function paste(text: string, before: SupplyRate[], kind: Kind, t: Translate): Pasted {
  // Two names of one catalogue entry, such as 镀锌 and 镀铬, can have different prices.
  const keyOf = (name: string): string =>
    name
      .normalize('NFKC')
      .toLowerCase()
      .replace(/[\s()_-]/g, '');
  const { rates, changed, faults }: Pasted = { rates: [...before], changed: [], faults: [] };

  /** Returns the row's fault, if it has one. */
  function add([name = '', ...cells]: string[]): string | undefined {
    if (!name || name.length > NAME_MAX || !cells.some(Boolean) || cells.slice(NUMBERS.length).some(Boolean))
      return t(
        `Give a name of up to ${NAME_MAX} characters, and then 1 to 4 numbers.`,
        `应先写名称（最多 ${NAME_MAX} 个字），再写 1 至 4 个数字。`,
      );
    const listed = rates.find((rate) => keyOf(rate.name) === keyOf(name));
    if (listed && changed.includes(listed)) return t(`It repeats ${listed.name}.`, `与前面的 ${listed.name} 重复。`);
    const values = { ...valuesOf(listed), name };
    NUMBERS.forEach((field, column) => (values[field] = cells[column]?.replace(/^现货$/, '0') || values[field]));
    const fault = faultIn(values, kind, t);
    if (fault) return fault;
    if (!listed && rates.length >= RATES_MAX)
      return t(`The list is full at ${RATES_MAX} rows.`, `价目表最多 ${RATES_MAX} 行。`);
    const rate = rateOf(values);
    rates[listed ? rates.indexOf(listed) : rates.length] = rate;
    changed.push(rate);
    return undefined;
  }

  text.split('\n').forEach((line, index) => {
    if (!line.trim() || (index === 0 && HEADING.test(line))) return;
    const fault = add(line.includes('\t') ? line.split('\t').map((cell) => cell.trim()) : line.trim().split(/\s+/));
    if (fault) faults.push(t(`Row ${index + 1}. ${fault}`, `第 ${index + 1} 行，${fault}`));
  });
  return { rates, changed, faults };
}
