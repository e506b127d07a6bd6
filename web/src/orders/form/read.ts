/** From a draft to an order, and from the API's field paths back to the draft's. */

import { create, equals } from '@bufbuild/protobuf';
import {
  type Operation,
  OperationSchema,
  type Order,
  OrderDetailsSchema,
  OrderSchema,
} from '../../gen/millpool/v1/booking_pb';
import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import { Handover, MaterialSupply, NcProgramSchema } from '../../gen/millpool/v1/fulfilment_terms_pb';
import type { Translate } from '../../i18n';
import { parseNumber, symbolFault, SYMBOLS } from '../../lib/number';
import { type Bindings, DETAILS, MINUTES, namesByApi, OPERATION, ORDER, type Range } from './bindings';
import type { Draft, MachineStep } from './draft';
import { estimateMassKg } from './materials';
import { dayOf, timeOf } from './units';

/** Fields are named as in the draft, such as `quantity` and `steps.0.runMin`. */
export interface Reading {
  /** Present if nothing is missing or wrong. */
  order?: Order;
  /** The order in any case, with 0 for each number that is missing or wrong. */
  asTyped: Order;
  missing: string[];
  errors: Record<string, string>;
}

class Reader {
  readonly missing: string[] = [];
  readonly errors: Record<string, string> = {};

  constructor(private readonly t: Translate) {}

  number(field: string, text: string, { min, max, scale, symbols, required }: Range): number {
    if (!text.trim()) {
      if (required) this.missing.push(field);
      return 0;
    }
    const value = parseNumber(text, symbols);
    if (value >= min && value <= max && (scale || Number.isInteger(value))) return Math.round(value * (scale ?? 1));
    const [from, to] = [min, max].map((limit) => limit.toLocaleString('en', { maximumFractionDigits: 5 }));
    const outOfRange = scale
      ? this.t(`Enter a number from ${from} to ${to}.`, `请输入 ${from} 至 ${to} 之间的数字。`)
      : this.t(`Enter a whole number from ${from} to ${to}.`, `请输入 ${from} 至 ${to} 之间的整数。`);
    this.errors[field] = symbolFault(this.t, text, symbols) ?? outOfRange;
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

  /** Sets the bound fields of a message. `prefix` goes before the inputs' names. */
  bound<M extends object, K extends string>(
    message: M,
    bindings: Bindings<NoInfer<M>, K>,
    typed: Record<NoInfer<K>, string>,
    prefix = '',
  ): M {
    for (const name of Object.keys(bindings) as K[]) {
      const { api, range } = bindings[name];
      const value = range ? this.number(prefix + name, typed[name], range) : typed[name].trim();
      Object.assign(message, { [api]: typeof message[api] === 'bigint' ? BigInt(value) : value });
    }
    return message;
  }

  operation(at: string, step: MachineStep): Operation {
    const { certificates, pause } = step;
    const operation = this.bound(create(OperationSchema, { certificates, pause }), OPERATION, step, `${at}.`);
    const required = !operation.runSPerLot;
    const runMs = this.number(`${at}.runMin`, step.runMin, {
      ...MINUTES,
      min: required ? 0.001 : 0,
      scale: 60_000,
      required,
    });
    return { ...operation, ...(runMs % 1000 ? { runMsPerPiece: runMs } : { runSPerPiece: runMs / 1000 }) };
  }

  /** Outside steps become the wait after the operation before them; consecutive ones add up. */
  route(draft: Draft): Pick<Order, 'route' | 'waitBeforeS' | 'outsideStepBefore'> {
    const route: Operation[] = [];
    const before = { waitS: 0, outsideStep: '' };
    draft.steps.forEach((step, index) => {
      if (step.kind === 'machine') return void route.push(this.operation(`steps.${index}`, step));
      const wait = route.at(-1) ?? before;
      const hours = { min: 0, max: 90 * 24, scale: 3600, symbols: SYMBOLS.hours, required: true };
      wait.waitS += this.number(`steps.${index}.waitHours`, step.waitHours, hours);
      wait.outsideStep = [wait.outsideStep, step.name.trim()].filter(Boolean).join(' + ');
    });
    return { route, waitBeforeS: before.waitS, outsideStepBefore: before.outsideStep };
  }
}

export function readDraft(draft: Draft, materials: CatalogueEntry[], t: Translate): Reading {
  const read = new Reader(t);
  // The API takes whole millimetres, and a part must not seem smaller than it is.
  const edge = (field: 'length' | 'width' | 'height' | 'diameter', symbols = SYMBOLS.mm): number =>
    Math.ceil(
      read.number(field, draft[field], { min: 0.01, max: 100_000, scale: 1000, symbols, required: true }) / 1000,
    );
  if (!draft.material.trim()) read.missing.push('material');
  if (!draft.due) read.missing.push('due');
  const diameter = draft.shape === 'round' ? edge('diameter', SYMBOLS.diameter) : undefined;
  const massKg = draft.massKg ?? `${estimateMassKg(draft, materials) ?? ''}`;
  const mass = { min: 0.001, max: 1_000_000, scale: 1000, symbols: SYMBOLS.kg, required: draft.massKg !== null };
  const drawings = draft.drawings.map((drawing) => ({ ...drawing, bytes: BigInt(drawing.bytes) }));
  const details = read.bound(create(OrderDetailsSchema, { drawings, diameterMm: diameter }), DETAILS, draft);
  const [xMm, yMm, zMm] =
    diameter === undefined
      ? [edge('length'), edge('width'), edge('height')]
      : [0, 1, 2].map((axis) => (axis === draft.lengthAxis ? edge('length') : diameter));
  const hasOutside = draft.steps.some((step) => step.kind === 'outside' && step.name.trim());
  const supplies = { ...draft.supplies, outsideSteps: hasOutside && draft.supplies.outsideSteps };
  const options = {
    ...draft.options,
    ...(supplies.material && { materialSupply: MaterialSupply.UNSPECIFIED, materialPlantId: '' }),
    ...(supplies.delivery && { handover: Handover.DELIVER }),
  };
  const programs = draft.steps
    .filter((step) => step.kind === 'machine')
    .flatMap(({ program }, operation) => (program ? [{ ...program, operation }] : []));
  if (options.materialSupply === MaterialSupply.AT_PLANT && !options.materialPlantId)
    read.missing.push('materialPlantId');
  const order = create(OrderSchema, {
    size: { xMm, yMm, zMm },
    options:
      programs.length > 0 || Object.values(options).some(Boolean)
        ? { ...options, programs: programs.map((program) => create(NcProgramSchema, program)) }
        : undefined,
    supplies: Object.values(supplies).some(Boolean) ? supplies : undefined,
    massG: BigInt(read.number('massKg', massKg, mass)),
    dueS: read.time(draft, 'due'),
    releaseS: read.time(draft, 'release'),
    deadlineS: read.time(draft, 'deadline'),
    excludedPlants: draft.excludedPlants,
    ...read.route(draft),
    details: equals(OrderDetailsSchema, details, create(OrderDetailsSchema)) ? undefined : details,
  });
  read.bound(order, ORDER, draft);
  const { missing, errors } = read;
  return { order: missing.length || Object.keys(errors).length ? undefined : order, asTyped: order, missing, errors };
}

/** Optional further quantities, whose fields are named as `quantities.0`. */
export function readQuantities(typed: string[], t: Translate): { quantities: number[]; errors: Reading['errors'] } {
  const [read, range] = [new Reader(t), { ...ORDER.quantity.range, required: false }];
  const quantities = typed.map((text, index) => read.number(`quantities.${index}`, text, range)).filter(Boolean);
  return { quantities, errors: read.errors };
}

const ORDER_FIELDS: Record<string, string> = {
  ...namesByApi({ ...ORDER, ...DETAILS }),
  size: 'length',
  mass_g: 'massKg',
  due_s: 'due',
  release_s: 'release',
  deadline_s: 'deadline',
  excluded_plants: 'excludedPlants',
  excluded_members: 'excludedMembers',
  allowed_members: 'allowedMembers',
  material_supply: 'materialSupply',
  material_plant_id: 'materialPlantId',
  diameter_mm: 'diameter',
};

const OPERATION_FIELDS: Record<string, string> = {
  ...namesByApi(OPERATION),
  class: 'className',
  run_s_per_piece: 'runMin',
  run_ms_per_piece: 'runMin',
  certificates: 'certificates',
};

/** The draft's field for an API path such as `order.route[1].setup_s`, if it has one. */
export function fieldOf(apiField: string, draft: Draft): string | undefined {
  const [, operation, name = ''] = /^order\.(?:route\[(\d+)]\.|details\.|options\.)?(\w+)/.exec(apiField) ?? [];
  if (operation === undefined) return ORDER_FIELDS[name];
  const index = draft.steps.flatMap((step, at) => (step.kind === 'machine' ? [at] : []))[Number(operation)];
  if (index === undefined) return undefined;
  if (name === 'wait_s' || name === 'outside_step')
    return `steps.${index + 1}.${name === 'wait_s' ? 'waitHours' : 'name'}`;
  return OPERATION_FIELDS[name] && `steps.${index}.${OPERATION_FIELDS[name]}`;
}
