/** An order as it is typed. It is plain JSON, so that it can be stored. */

import { classId } from '../../api/catalogue';
import { type Booking, type Operation, type Order, PauseRule } from '../../gen/millpool/v1/booking_pb';
import { Handover, MaterialSupply, type NcProgram, type OrderOptions } from '../../gen/millpool/v1/fulfilment_terms_pb';
import { nowS } from '../../lib/clock';
import { edgesOf, lengthAxisOf } from '../stock';
import { DETAILS, OPERATION, ORDER, type Typed, typedOf } from './bindings';
import { dayOf, decimalOf } from './units';

export interface MachineStep extends Typed<typeof OPERATION> {
  kind: 'machine';
  runMin: string;
  certificates: string[];
  pause: PauseRule;
  /** What was read from its NC program. */
  program?: { name: string; cycleMs: number; travel?: { xMm: number; yMm: number; zMm: number } };
}

export interface OutsideStep {
  kind: 'outside';
  name: string;
  waitHours: string;
}

export type Step = MachineStep | OutsideStep;

export interface DraftDrawing {
  sha256: string;
  name: string;
  bytes: number;
}

export type Contact = Pick<Draft, 'contactName' | 'contactPhone' | 'address'>;

export interface Draft extends Typed<typeof ORDER & typeof DETAILS> {
  shape: 'block' | 'round';
  length: string;
  width: string;
  height: string;
  diameter: string;
  /** Which edge of the API's size is the length of round stock. */
  lengthAxis: number;
  /** Null while the estimate applies. */
  massKg: string | null;
  /** Days as YYYY-MM-DD. */
  due: string;
  release: string;
  deadline: string;
  /** A booked order's exact times, which stand while their day is unchanged. */
  exact: Partial<Record<'due' | 'release' | 'deadline', number>>;
  steps: Step[];
  excludedPlants: string[];
  drawings: DraftDrawing[];
  /** Only what was chosen; see `withDefaults`. */
  options: Partial<Omit<OrderOptions, '$typeName' | '$unknown'>>;
  /** What the price is to include. It overrides the options' material supply and handover. */
  supplies: { material?: boolean; outsideSteps?: boolean; delivery?: boolean };
}

export function machineStep(changes: Partial<MachineStep> = {}): MachineStep {
  const pause = PauseRule.BETWEEN_PIECES;
  return { kind: 'machine', ...typedOf(OPERATION), runMin: '', certificates: [], pause, ...changes };
}

export function emptyDraft(): Draft {
  return {
    ...typedOf(ORDER),
    ...typedOf(DETAILS),
    shape: 'block',
    length: '',
    width: '',
    height: '',
    diameter: '',
    massKg: null,
    due: dayOf(nowS() + 14 * 86_400),
    release: '',
    deadline: '',
    exact: {},
    steps: [machineStep()],
    excludedPlants: [],
    drawings: [],
    lengthAxis: 0,
    options: {},
    supplies: {},
  };
}

/** Unless the buyer has chosen otherwise, it sends the material and the plant sends the parts. */
export function withDefaults(draft: Draft): Draft {
  const materialSupply = draft.options.materialSupply || MaterialSupply.BUYER_SENDS;
  const handover = draft.options.handover || Handover.DELIVER;
  return { ...draft, options: { ...draft.options, materialSupply, handover } };
}

function outsideSteps(name: string, waitS: number): OutsideStep[] {
  return name || waitS ? [{ kind: 'outside', name, waitHours: decimalOf(waitS, 3600) || '0' }] : [];
}

function stepsOf(operation: Operation, read?: NcProgram): Step[] {
  const pause = operation.pause || (operation.splittable ? PauseRule.ANYWHERE : PauseRule.NEVER);
  const step = machineStep({
    ...typedOf(OPERATION, { ...operation, className: classId(operation) }),
    runMin: decimalOf(operation.runMsPerPiece || operation.runSPerPiece * 1000, 60_000),
    certificates: operation.certificates,
    ...(read && { program: { name: read.name, cycleMs: read.cycleMs, travel: read.travel } }),
    pause: pause === PauseRule.AUTOMATIC ? PauseRule.BETWEEN_PIECES : pause,
  });
  return [step, ...outsideSteps(operation.outsideStep, operation.waitS)];
}

/** The draft that reads back as exactly this order. */
export function draftOf(order: Order): Draft {
  const exact = { due: Number(order.dueS), release: Number(order.releaseS), deadline: Number(order.deadlineS) };
  const { details, size } = order;
  const { material, outsideSteps: outside, delivery } = order.supplies ?? {};
  const lengthAxis = lengthAxisOf(order);
  return {
    ...typedOf(ORDER, { ...order, machinesMax: order.machinesMax || 1 }),
    ...typedOf(DETAILS, details),
    shape: details?.diameterMm ? 'round' : 'block',
    lengthAxis,
    length: `${edgesOf(order)[lengthAxis] ?? ''}`,
    width: `${size?.yMm ?? ''}`,
    height: `${size?.zMm ?? ''}`,
    diameter: decimalOf(details?.diameterMm ?? 0, 1),
    massKg: decimalOf(Number(order.massG), 1000),
    due: dayOf(exact.due),
    release: dayOf(exact.release),
    deadline: dayOf(exact.deadline),
    exact,
    steps: [
      ...outsideSteps(order.outsideStepBefore, order.waitBeforeS),
      ...order.route.flatMap((step, at) =>
        stepsOf(
          step,
          order.options?.programs.find(({ operation }) => operation === at),
        ),
      ),
    ],
    excludedPlants: order.excludedPlants,
    options: { ...order.options },
    supplies: { material, outsideSteps: outside, delivery },
    drawings: details?.drawings.map(({ sha256, name, bytes }) => ({ sha256, name, bytes: Number(bytes) })) ?? [],
  };
}

/** An imported line's reference ends in its part number. It follows a new number, so that the line stays in its purchase. */
export function referenceWithPart({ purchaseNumber, order }: Booking, part: string): string {
  const line =
    order?.details?.line && order.reference.includes(' #', purchaseNumber.length) ? `#${order.details.line}` : '';
  return [purchaseNumber, part.trim(), line].filter(Boolean).join(' ');
}

/** The same part again, with new dates, new material and no reference. */
export function reorderOf(order: Order, preferredPlantIds = order.options?.preferredPlantIds): Draft {
  const { handover, fixPlants, firstArticle, excludedMembers, allowedMembers } = order.options ?? {};
  const options = { preferredPlantIds, handover, fixPlants, firstArticle, excludedMembers, allowedMembers };
  return {
    ...draftOf(order),
    options,
    line: '',
    reference: '',
    due: emptyDraft().due,
    release: '',
    deadline: '',
    exact: {},
  };
}
