/** From a typed answer to its requests. */

import { create } from '@bufbuild/protobuf';
import type { Names } from '../../api/catalogue';
import type { Order } from '../../gen/millpool/v1/booking_pb';
import { type AnswerEnquiryRequest, AnswerEnquiryRequestSchema } from '../../gen/millpool/v1/parts_pb';
import { type PriceList, PriceListSchema, type SupplyRate, SupplyRateSchema } from '../../gen/millpool/v1/supplies_pb';
import type { Translate } from '../../i18n';
import { faultOf, type Quantity, scaled, yuan } from '../../lib/units';
import { idsOf } from '../../orders/form/materials';
import { readDraft, type Reading } from '../../orders/form/read';
import { stockText } from '../../orders/stock';
import { fieldsOf } from '../prices/rates';
import { type PartForm, type Terms, VALID_DAYS_MAX } from './form';
import type { Part } from './parts';
import { type AnswerWork, buysMaterial, delivers, isTimed, operationsOf, pricedSteps } from './steps';

const AMOUNT_MAX_FEN = 1_000_000_000;

/** Collects what is missing or wrong, by the fields' names. */
export class Faults {
  constructor(
    private readonly t: Translate,
    readonly missing: string[] = [],
    readonly errors: Record<string, string> = {},
  ) {}

  get isEmpty(): boolean {
    return this.missing.length + Object.keys(this.errors).length === 0;
  }

  /** The messages by field. Empty fields get one once sending was tried. */
  shown(isChecked: boolean): Record<string, string> {
    const required = this.missing.map((name) => [name, this.t('Required', '必填')] as const);
    return { ...(isChecked && Object.fromEntries(required)), ...this.errors };
  }

  /** Undefined if the text is empty or wrong. */
  number(name: string, text: string | undefined, field: Quantity, isRequired: boolean): number | undefined {
    if (!text?.trim()) {
      if (isRequired) this.missing.push(name);
      return undefined;
    }

    const fault = faultOf(field, text, this.t);
    if (fault) this.errors[name] = fault;
    return fault ? undefined : field.unit.read(text);
  }

  days(name: string, text: string, max: number, isRequired: boolean): number {
    const field = { label: '', unit: scaled('', 1, ['天', 'd', 'day', 'days']), min: 1, max };
    return this.number(name, text, field, isRequired) ?? 0;
  }

  /** In fen. A required amount must be above 0. */
  amount(name: string, text: string | undefined, isRequired: boolean): bigint {
    const field = { label: name, unit: yuan(this.t), min: Number(isRequired), max: AMOUNT_MAX_FEN };
    return BigInt(this.number(name, text, field, isRequired) ?? 0);
  }
}

export interface ReadTerms {
  faults: Faults;
  isFixed: boolean;
  validDays: number;
  delivery?: SupplyRate;
}

export interface Context {
  terms: ReadTerms;
  priceList: PriceList;
  names: Pick<Names, 'materials' | 'outsideSteps'>;
  t: Translate;
}

export function lacks({ questions }: Part, supply: 'material' | 'delivery'): boolean {
  return questions.some(({ plant }) => plant.unlisted?.[supply]);
}

/** The list's rate for a grade or its nearest group, or for a step. The server decides which one applies. */
export function listedRate(
  kind: 'materials' | 'outsideSteps',
  name: string,
  { priceList, names }: Context,
): SupplyRate | undefined {
  const rates = priceList[kind];
  const alike = idsOf(name, names[kind]).flatMap((id) => rates.filter((rate) => rate.id === id));
  return rates.find((rate) => rate.name === name) ?? alike[0];
}

/** `delivered` are the parts that the plant itself takes to the buyer. */
export function readTerms({ isFixed, ...typed }: Terms, delivered: Part[], t: Translate): ReadTerms {
  const faults = new Faults(t);
  if (!isFixed) return { faults, isFixed, validDays: 0 };

  const validDays = faults.days('validDays', typed.validDays, VALID_DAYS_MAX, true);
  const isUnlisted = delivered.some((part) => lacks(part, 'delivery'));
  const fen = faults.number('delivery', typed.delivery, fieldsOf('delivery', t).minimumFen, isUnlisted);
  const delivery =
    isUnlisted || fen !== undefined ? create(SupplyRateSchema, { minimumFen: BigInt(fen ?? 0) }) : undefined;
  return { faults, isFixed, validDays, delivery };
}

/** A missing price gets a stand-in, so that the rest can be previewed meanwhile. Its fault keeps it from being sent. */
function readPrices(part: Part, { draft, texts }: PartForm, faults: Faults, context: Context): PriceList {
  const fields = fieldsOf('materials', context.t);
  const delivery = delivers(draft) ? context.terms.delivery : undefined;
  const prices = create(PriceListSchema, { delivery });

  if (buysMaterial(draft) && (lacks(part, 'material') || texts.blankPrice?.trim())) {
    const fen = faults.number('blankPrice', texts.blankPrice, { ...fields.fenPerPiece, min: 1 }, true);
    const leadDays = faults.number('leadDays', texts.leadDays, fields.leadDays, false);
    prices.materials.push(create(SupplyRateSchema, { fenPerPiece: BigInt(fen ?? 1), leadDays }));
  }

  for (const name of pricedSteps(draft)) {
    const text = texts[`outside.${name}`];
    if (!text?.trim() && listedRate('outsideSteps', name, context)) continue;

    const fen = faults.number(`outside.${name}`, text, fields.fenPerPiece, true);
    prices.outsideSteps.push(create(SupplyRateSchema, { name, fenPerPiece: BigInt(fen ?? 0) }));
  }
  return prices;
}

function isSameBlank(a: Order, b: Order): boolean {
  return stockText(a) === stockText(b) && a.massG === b.massG;
}

export interface ReadPart {
  faults: Faults;
  /** What a part's quantities share, as far as a preview needs it. Undefined while the blank or the route is incomplete. */
  work?: AnswerEnquiryRequest;
  oneOffFen: bigint;
  remark: string;
}

/** Only pay by use needs minutes, and only for the plant's own operations. */
function readWork(draft: AnswerWork, { terms, names, t }: Context): Reading {
  const { asTyped, missing, errors } = readDraft(draft, names.materials, t);
  const optional = draft.steps.flatMap((step, at) => (terms.isFixed || step.isOpen ? `steps.${at}.runMin` : []));
  const needed = missing.filter((name) => !optional.includes(name));

  const operations = operationsOf(draft);
  const route = asTyped.route.map((step, at) => (isTimed(operations[at]!) ? step : { ...step, setupS: 0 }));
  const isComplete = needed.length + Object.keys(errors).length === 0;
  return { order: isComplete ? { ...asTyped, route } : undefined, asTyped, missing: needed, errors };
}

export function readPart(part: Part, form: PartForm, context: Context): ReadPart {
  const { terms, t } = context;
  const { order, missing, errors } = readWork(form.draft, context);
  const faults = new Faults(t, missing, errors);
  const prices = terms.isFixed ? readPrices(part, form, faults, context) : undefined;

  const oneOffFen = faults.amount('oneOff', form.texts.oneOff, false);
  const remark = form.texts.remark?.trim() ?? '';
  if (oneOffFen > 0n && !remark) faults.missing.push('remark');
  if (!order) return { faults, oneOffFen, remark };

  const { route, waitBeforeS, outsideStepBefore, size, massG, details } = order;
  const blank = isSameBlank(order, part.order) ? {} : { size, massG, diameterMm: details?.diameterMm };
  const work = create(AnswerEnquiryRequestSchema, {
    route,
    openSteps: operationsOf(form.draft).flatMap(({ isOpen }, at) => (isOpen ? at : [])),
    waitBeforeS,
    outsideStepBefore,
    ...blank,
    prices,
    validDays: terms.validDays,
  });
  return { faults, work, oneOffFen, remark };
}
