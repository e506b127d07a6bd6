/** An order as it is typed. It is plain JSON, so that it can be stored. */

import { classId } from '../../api/catalogue';
import { type Operation, type Order, PauseRule } from '../../gen/millpool/v1/booking_pb';
import { nowS } from '../../lib/clock';
import { dayOf, decimalOf } from './units';

export interface MachineStep {
  kind: 'machine';
  className: string;
  runMin: string;
  setupMin: string;
  lotMin: string;
  toleranceMm: string;
  axes: string;
  certificates: string[];
  family: string;
  pause: PauseRule;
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

export interface Contact {
  contactName: string;
  contactPhone: string;
  address: string;
}

export interface Draft extends Contact {
  reference: string;
  material: string;
  shape: 'block' | 'round';
  length: string;
  width: string;
  height: string;
  diameter: string;
  /** Null while the estimate applies. */
  massKg: string | null;
  quantity: string;
  /** Days as YYYY-MM-DD. */
  due: string;
  release: string;
  deadline: string;
  /** A booked order's exact times, which stand while their day is unchanged. */
  exact: Partial<Record<'due' | 'release' | 'deadline', number>>;
  steps: Step[];
  budget: string;
  machinesMax: string;
  excludedPlants: string[];
  drawings: DraftDrawing[];
  note: string;
}

export function machineStep(changes: Partial<MachineStep> = {}): MachineStep {
  const optional = { lotMin: '', toleranceMm: '', axes: '', certificates: [], family: '' };
  const pause = PauseRule.BETWEEN_PIECES;
  return { kind: 'machine', className: 'mill', runMin: '', setupMin: '30', pause, ...optional, ...changes };
}

export function emptyDraft(): Draft {
  return {
    reference: '',
    material: '',
    shape: 'block',
    length: '',
    width: '',
    height: '',
    diameter: '',
    massKg: null,
    quantity: '',
    due: dayOf(nowS() + 14 * 86_400),
    release: '',
    deadline: '',
    exact: {},
    steps: [machineStep()],
    budget: '',
    machinesMax: '32',
    excludedPlants: [],
    drawings: [],
    contactName: '',
    contactPhone: '',
    address: '',
    note: '',
  };
}

function outsideSteps(name: string, waitS: number): OutsideStep[] {
  return name || waitS ? [{ kind: 'outside', name, waitHours: decimalOf(waitS, 3600) || '0' }] : [];
}

function stepsOf(operation: Operation): Step[] {
  const step = machineStep({
    className: classId(operation),
    runMin: decimalOf(operation.runMsPerPiece || operation.runSPerPiece * 1000, 60_000),
    setupMin: decimalOf(operation.setupS, 60),
    lotMin: decimalOf(operation.runSPerLot, 60),
    toleranceMm: decimalOf(operation.toleranceUm, 1000),
    axes: decimalOf(operation.axesMin, 1),
    certificates: operation.certificates,
    family: operation.setupFamily,
    pause: operation.pause || (operation.splittable ? PauseRule.ANYWHERE : PauseRule.NEVER),
  });
  return [step, ...outsideSteps(operation.outsideStep, operation.waitS)];
}

/** The draft that reads back as exactly this order. */
export function draftOf(order: Order): Draft {
  const exact = { due: Number(order.dueS), release: Number(order.releaseS), deadline: Number(order.deadlineS) };
  const { details, size } = order;
  return {
    reference: order.reference,
    material: order.material,
    shape: 'block',
    length: `${size?.xMm ?? ''}`,
    width: `${size?.yMm ?? ''}`,
    height: `${size?.zMm ?? ''}`,
    diameter: '',
    massKg: decimalOf(Number(order.massG), 1000),
    quantity: `${order.quantity}`,
    due: dayOf(exact.due),
    release: dayOf(exact.release),
    deadline: dayOf(exact.deadline),
    exact,
    steps: [...outsideSteps(order.outsideStepBefore, order.waitBeforeS), ...order.route.flatMap(stepsOf)],
    budget: decimalOf(Number(order.budgetFen), 100),
    machinesMax: `${order.machinesMax || 1}`,
    excludedPlants: order.excludedPlants,
    drawings: details?.drawings.map(({ sha256, name, bytes }) => ({ sha256, name, bytes: Number(bytes) })) ?? [],
    contactName: details?.contactName ?? '',
    contactPhone: details?.contactPhone ?? '',
    address: details?.deliveryAddress ?? '',
    note: details?.note ?? '',
  };
}

/** The same part again, with new dates and no reference. */
export function reorderOf(order: Order): Draft {
  return { ...draftOf(order), reference: '', due: emptyDraft().due, release: '', deadline: '', exact: {} };
}
