/** Chooses the remedies for a late order by what it waits for. */

import { OwnOutsideStatus, OwnPriority } from '../../gen/millpool/v1/own_order_pb';
import {
  type BoardMachine,
  OwnDelayKind,
  type OwnOrderView,
  type OwnOutsideView,
  OwnStepStatus,
} from '../../gen/millpool/v1/own_work_pb';
import { lotOfStep, type RunningLot, runningOn } from './lot';

export type Remedy =
  | { kind: 'priority' | 'buy' }
  | { kind: 'machine' | 'unpin'; step: number }
  | { kind: 'standIn' | 'overtime'; machineId: string }
  | { kind: 'interruptOther' | 'moveRest'; lot: RunningLot }
  | { kind: 'outside'; step: OwnOutsideView };

function forStep(view: OwnOrderView, step: number, wait: OwnDelayKind, machines: BoardMachine[]): Remedy[] {
  const { status, machineId = '' } = view.steps[step] ?? {};
  if (status !== OwnStepStatus.WAITING && status !== OwnStepStatus.RUNNING) return [];

  const row = machines.find(({ machine }) => machine!.id === machineId);
  const move: Remedy =
    status === OwnStepStatus.RUNNING ? { kind: 'moveRest', lot: lotOfStep(view, step) } : { kind: 'machine', step };
  if (row?.down || wait === OwnDelayKind.CLOSED) return [{ kind: 'standIn', machineId }, move, { kind: 'buy' }];

  const lot = row && runningOn(row);
  const interrupt: Remedy[] = lot && lot.reference !== view.order!.reference ? [{ kind: 'interruptOther', lot }] : [];
  const priority: Remedy[] = view.order!.priority === OwnPriority.HIGH ? [] : [{ kind: 'priority' }];
  const moreTime: Remedy[] = [{ kind: 'overtime', machineId }, { kind: 'buy' }];

  switch (wait) {
    case OwnDelayKind.MACHINE:
      return [...priority, move, ...interrupt, ...moreTime];
    case OwnDelayKind.POOL:
      return [move, ...moreTime];
    case OwnDelayKind.TOOL:
      return [...priority, { kind: 'buy' }];
    case OwnDelayKind.PIN:
      return [{ kind: 'unpin', step }];
    case OwnDelayKind.OUTSIDE:
      return [];
    default:
      return moreTime;
  }
}

/** At most one of each kind, for the earliest step that it can help. */
export function suggest(view: OwnOrderView, machines: BoardMachine[]): Remedy[] {
  const delays = view.delays.filter(({ reference }) => reference === view.order!.reference).reverse();
  const remedies = delays.flatMap((delay) => forStep(view, delay.step, delay.kind, machines));
  if (view.cause) remedies.push({ kind: 'buy' });

  const away = view.steps.find(
    ({ status, outside }) => status === OwnStepStatus.DONE && outside && outside.status !== OwnOutsideStatus.RETURNED,
  );
  if (away) remedies.unshift({ kind: 'outside', step: away.outside! });

  return remedies.filter((remedy) => remedy === remedies.find(({ kind }) => kind === remedy.kind));
}
