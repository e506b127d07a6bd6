/** Which machine the breakdown scene stops, and what would follow without replanning. */

import { type Assignment, type Booking, OperationState } from '../gen/millpool/v1/booking_pb';
import type { Window } from '../gen/millpool/v1/common_pb';

export interface Queued {
  booking: Booking;
  step: Assignment;
}

function isRunning(queue: Queued[]): boolean {
  return queue.some(({ step }) => step.state === OperationState.RUNNING);
}

function movableCount(queue: Queued[]): number {
  const isTied = ({ booking }: Queued): boolean => {
    const options = booking.order?.options;
    return Boolean(options?.fixPlants || options?.materialPlantId);
  };
  return queue.filter((queued) => !isTied(queued)).length;
}

/**
 * The work, by start, of the candidate on which the most orders that may change plant start before `untilS`. A
 * running machine is passed over, because its simulator would finish the job despite a reported breakdown.
 */
export function longestQueue(bookings: Booking[], candidates: Set<string>, untilS: number): Queued[] {
  const queues = new Map<string, Queued[]>();
  for (const booking of bookings.filter(({ order }) => !order?.options?.slot)) {
    for (const step of booking.assignments.filter(({ machineId }) => candidates.has(machineId))) {
      const queue = queues.get(step.machineId) ?? [];
      const isDue = step.state !== OperationState.FINISHED && step.startS < untilS;
      if (isDue && queue.at(-1)?.booking !== booking) queues.set(step.machineId, [...queue, { booking, step }]);
    }
  }

  const idle = [...queues.values()].filter((queue) => !isRunning(queue));
  const [longest = []] = idle.sort((a, b) => movableCount(b) - movableCount(a));
  return longest.sort((a, b) => Number(a.step.startS - b.step.startS));
}

function openSeconds(open: Window[], { startS, endS }: Assignment): number {
  const overlap = (window: Window): number =>
    Math.min(Number(window.endS), Number(endS)) - Math.max(Number(window.startS), Number(startS));
  return open.reduce((sum, window) => sum + Math.max(0, overlap(window)), 0);
}

/** When work that begins at `fromS` ends; Infinity if the open time runs out. */
function endOfWork(open: Window[], fromS: number, workS: number): number {
  let leftS = workS;
  for (const window of open.filter(({ endS }) => endS > fromS)) {
    const startS = Math.max(fromS, Number(window.startS));
    if (startS + leftS <= window.endS) return startS + leftS;
    leftS -= Number(window.endS) - startS;
  }
  return Infinity;
}

function laterWorkS({ booking: { order }, step }: Queued): number {
  const pieces = step.subLotQuantity || order!.quantity;
  return order!.route.slice(step.operation + 1).reduce((sum, it) => sum + it.setupS + it.runSPerPiece * pieces, 0);
}

/**
 * When each order would complete if it waited for the repair. This is the best case: the orders run back to back in the
 * machine's `open` time, ahead of its plant's own work, and their later operations never wait.
 */
export function completionsAfterWaiting(queue: Queued[], open: Window[], repairedS: number): number[] {
  let freeS = repairedS;
  return queue.map((queued) => {
    freeS = endOfWork(open, freeS, openSeconds(open, queued.step));
    return Math.max(Number(queued.booking.completesAtS), freeS + laterWorkS(queued));
  });
}
