/** Chooses the remedies for a late order by what it waits for. */

import { messageOf } from '../../api/message';
import { OwnOutsideStatus, OwnPriority } from '../../gen/millpool/v1/own_order_pb';
import {
  type BoardMachine,
  type OwnDelay,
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

/** The id of the message that says what a step waits for; undefined if it only takes long. */
function waitOf({ typedText }: OwnDelay): string | undefined {
  const what = messageOf(typedText)?.args?.what;
  return typeof what === 'object' && 'id' in what ? what.id : undefined;
}

function forStep(view: OwnOrderView, step: number, wait: string | undefined, machines: BoardMachine[]): Remedy[] {
  const { status, machineId = '' } = view.steps[step] ?? {};
  if (status !== OwnStepStatus.WAITING && status !== OwnStepStatus.RUNNING) return [];

  const row = machines.find(({ machine }) => machine!.id === machineId);
  const move: Remedy =
    status === OwnStepStatus.RUNNING ? { kind: 'moveRest', lot: lotOfStep(view, step) } : { kind: 'machine', step };
  if (row?.down || wait === 'own-wait-closed') return [{ kind: 'standIn', machineId }, move, { kind: 'buy' }];

  const lot = row && runningOn(row);
  const interrupt: Remedy[] = lot && lot.reference !== view.order!.reference ? [{ kind: 'interruptOther', lot }] : [];
  const priority: Remedy[] = view.order!.priority === OwnPriority.HIGH ? [] : [{ kind: 'priority' }];
  const moreTime: Remedy[] = [{ kind: 'overtime', machineId }, { kind: 'buy' }];

  switch (wait) {
    case 'own-wait-machine':
      return [...priority, move, ...interrupt, ...moreTime];
    case 'own-wait-pool':
      return [move, ...moreTime];
    case 'own-wait-tool':
      return [...priority, { kind: 'buy' }];
    case 'own-wait-pin':
      return [{ kind: 'unpin', step }];
    case 'own-wait-outside':
      return [];
    default:
      return moreTime;
  }
}

/** At most one of each kind, for the earliest step that it can help. */
export function suggest(view: OwnOrderView, machines: BoardMachine[]): Remedy[] {
  const delays = view.delays.filter(({ reference }) => reference === view.order!.reference).reverse();
  const remedies = delays.flatMap((delay) => forStep(view, delay.step, waitOf(delay), machines));
  if (view.cause) remedies.push({ kind: 'buy' });

  const away = view.steps.find(
    ({ status, outside }) => status === OwnStepStatus.DONE && outside && outside.status !== OwnOutsideStatus.RETURNED,
  );
  if (away) remedies.unshift({ kind: 'outside', step: away.outside! });

  return remedies.filter((remedy) => remedy === remedies.find(({ kind }) => kind === remedy.kind));
}
