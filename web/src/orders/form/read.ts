/** From a draft to an order, and from the API's field paths back to the draft's. */

import { create } from '@bufbuild/protobuf';
import { type Operation, OperationSchema, type Order, OrderSchema } from '../../gen/millpool/v1/booking_pb';
import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import type { Translate } from '../../i18n';
import type { Draft, MachineStep } from './draft';
import { estimateMassKg } from './materials';
import { dayOf, parseNumber, timeOf } from './units';

/** Fields are named as in the draft, such as `quantity` and `steps.0.runMin`. */
export interface Reading {
  /** Present if nothing is missing or wrong. */
  order?: Order;
  missing: string[];
  errors: Record<string, string>;
}

interface Range {
  min: number;
  max: number;
  /** API units per typed unit. Without it, only whole numbers are accepted. */
  scale?: number;
  required?: boolean;
}

const OPERATION_MAX_MIN = 30 * 1440;

class Reader {
  readonly missing: string[] = [];
  readonly errors: Record<string, string> = {};

  constructor(private readonly t: Translate) {}

  number(field: string, text: string, { min, max, scale, required }: Range): number {
    if (!text.trim()) {
      if (required) this.missing.push(field);
      return 0;
    }
    const value = parseNumber(text);
    if (value >= min && value <= max && (scale || Number.isInteger(value))) return Math.round(value * (scale ?? 1));
    const [from, to] = [min, max].map((limit) => limit.toLocaleString('en', { maximumFractionDigits: 5 }));
    this.errors[field] = scale
      ? this.t(`Enter a number from ${from} to ${to}.`, `请输入 ${from} 至 ${to} 之间的数字。`)
      : this.t(`Enter a whole number from ${from} to ${to}.`, `请输入 ${from} 至 ${to} 之间的整数。`);
    return 0;
  }

  time(draft: Draft, field: 'due' | 'release' | 'deadline'): bigint {
    const [day, exact] = [draft[field], draft.exact[field]];
    if (!day) return 0n;
    const time = exact && dayOf(exact) === day ? exact : timeOf(day, field === 'release' ? 'start' : 'end');
    if (time > 0) return BigInt(time);
    this.errors[field] = this.t('Enter a valid date.', '请输入有效的日期。');
    return 0n;
  }

  operation(at: string, step: MachineStep): Operation {
    const minutes = { min: 0, max: OPERATION_MAX_MIN, scale: 60 };
    const runSPerLot = this.number(`${at}.lotMin`, step.lotMin, minutes);
    const perPiece = { ...minutes, min: runSPerLot ? 0 : 0.001, scale: 60_000, required: !runSPerLot };
    const runMs = this.number(`${at}.runMin`, step.runMin, perPiece);
    return create(OperationSchema, {
      className: step.className,
      ...(runMs % 1000 ? { runMsPerPiece: runMs } : { runSPerPiece: runMs / 1000 }),
      runSPerLot,
      setupS: this.number(`${at}.setupMin`, step.setupMin, minutes),
      toleranceUm: this.number(`${at}.toleranceMm`, step.toleranceMm, { min: 0.001, max: 100, scale: 1000 }),
      axesMin: this.number(`${at}.axes`, step.axes, { min: 1, max: 9 }),
      certificates: step.certificates,
      setupFamily: step.family.trim(),
      pause: step.pause,
    });
  }

  /** Outside steps become the wait after the operation before them; consecutive ones add up. */
  route(draft: Draft): Pick<Order, 'route' | 'waitBeforeS' | 'outsideStepBefore'> {
    const route: Operation[] = [];
    const before = { waitS: 0, outsideStep: '' };
    draft.steps.forEach((step, index) => {
      if (step.kind === 'machine') return void route.push(this.operation(`steps.${index}`, step));
      const wait = route.at(-1) ?? before;
      const hours = { min: 0, max: 90 * 24, scale: 3600, required: true };
      wait.waitS += this.number(`steps.${index}.waitHours`, step.waitHours, hours);
      wait.outsideStep = [wait.outsideStep, step.name.trim()].filter(Boolean).join(' + ');
    });
    return { route, waitBeforeS: before.waitS, outsideStepBefore: before.outsideStep };
  }
}

export function readDraft(draft: Draft, materials: CatalogueEntry[], t: Translate): Reading {
  const read = new Reader(t);
  // The API takes whole millimetres, and a part must not seem smaller than it is.
  const edge = (field: 'length' | 'width' | 'height' | 'diameter'): number =>
    Math.ceil(read.number(field, draft[field], { min: 0.01, max: 100_000, scale: 1000, required: true }) / 1000);
  if (!draft.material.trim()) read.missing.push('material');
  if (!draft.due) read.missing.push('due');
  const diameter = draft.shape === 'round' ? edge('diameter') : undefined;
  const massKg = draft.massKg ?? `${estimateMassKg(draft, materials) ?? ''}`;
  const mass = { min: 0.001, max: 1_000_000, scale: 1000, required: draft.massKg !== null };
  const details = {
    drawings: draft.drawings.map((drawing) => ({ ...drawing, bytes: BigInt(drawing.bytes) })),
    contactName: draft.contactName.trim(),
    contactPhone: draft.contactPhone.trim(),
    deliveryAddress: draft.address.trim(),
    note: draft.note.trim(),
  };
  const order = create(OrderSchema, {
    reference: draft.reference.trim(),
    material: draft.material.trim(),
    size: { xMm: edge('length'), yMm: diameter ?? edge('width'), zMm: diameter ?? edge('height') },
    massG: BigInt(read.number('massKg', massKg, mass)),
    quantity: read.number('quantity', draft.quantity, { min: 1, max: 1_000_000, required: true }),
    dueS: read.time(draft, 'due'),
    releaseS: read.time(draft, 'release'),
    deadlineS: read.time(draft, 'deadline'),
    budgetFen: BigInt(read.number('budget', draft.budget, { min: 0.01, max: 1e10, scale: 100 })),
    machinesMax: read.number('machinesMax', draft.machinesMax, { min: 1, max: 32, required: true }),
    excludedPlants: draft.excludedPlants,
    ...read.route(draft),
    details: Object.values(details).some(({ length }) => length) ? details : undefined,
  });
  const { missing, errors } = read;
  return { order: missing.length || Object.keys(errors).length ? undefined : order, missing, errors };
}

const ORDER_FIELDS: Record<string, string> = {
  reference: 'reference',
  quantity: 'quantity',
  material: 'material',
  size: 'length',
  mass_g: 'massKg',
  due_s: 'due',
  release_s: 'release',
  deadline_s: 'deadline',
  budget_fen: 'budget',
  machines_max: 'machinesMax',
  excluded_plants: 'excludedPlants',
  contact_name: 'contactName',
  contact_phone: 'contactPhone',
  delivery_address: 'address',
  note: 'note',
};

const OPERATION_FIELDS: Record<string, string> = {
  class: 'className',
  class_name: 'className',
  run_s_per_piece: 'runMin',
  run_ms_per_piece: 'runMin',
  run_s_per_lot: 'lotMin',
  setup_s: 'setupMin',
  tolerance_um: 'toleranceMm',
  axes_min: 'axes',
  certificates: 'certificates',
  setup_family: 'family',
};

/** The draft's field for an API path such as `order.route[1].setup_s`, if it has one. */
export function fieldOf(apiField: string, draft: Draft): string | undefined {
  const [, operation, name = ''] = /^order\.(?:route\[(\d+)]\.|details\.)?(\w+)/.exec(apiField) ?? [];
  if (operation === undefined) return ORDER_FIELDS[name];
  const index = draft.steps.flatMap((step, at) => (step.kind === 'machine' ? [at] : []))[Number(operation)];
  if (index === undefined) return undefined;
  if (name === 'wait_s' || name === 'outside_step')
    return `steps.${index + 1}.${name === 'wait_s' ? 'waitHours' : 'name'}`;
  return OPERATION_FIELDS[name] && `steps.${index}.${OPERATION_FIELDS[name]}`;
}
