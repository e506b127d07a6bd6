/** The open orders, before and after a scene. */

import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { type Assignment, type Booking, BookingStatus, OperationState } from '../gen/millpool/v1/booking_pb';
import { nowS } from '../lib/clock';
import { listBookings, namer, useMachines, usePlants } from '../operator/data';

export interface Snapshot {
  atS: number;
  bookings: Booking[];
}

async function takeSnapshot(): Promise<Snapshot> {
  return { bookings: await listBookings({ status: BookingStatus.CONFIRMED }), atS: nowS() };
}

/** The confirmed orders when the scene opened. */
export function useOrdersBefore(): UseQueryResult<Snapshot> {
  return useQuery({ queryKey: ['demo', 'before'], queryFn: takeSnapshot, staleTime: 'static', gcTime: 0 });
}

/** The same orders once the visitor has acted, as the repairs go on. */
export function useOrdersAfter(before: Booking[], hasActed: boolean): Booking[] | undefined {
  const { data } = useQuery({
    queryKey: ['demo', 'after'],
    queryFn: () => listBookings({}),
    enabled: hasActed,
    refetchInterval: 2000,
    gcTime: 0,
  });

  const ids = new Set(before.map(({ id }) => id));
  return data?.filter(({ id }) => ids.has(id));
}

export function keepsPromise({ completesAtS, promise }: Booking): boolean {
  return completesAtS > 0 && completesAtS <= promise!.byS;
}

/** How many are planned to keep their promise, as in "7 / 8". */
export function onTime(bookings: Booking[]): string {
  const live = bookings.filter(({ status }) => status !== BookingStatus.CANCELLED);
  return `${live.filter(keepsPromise).length} / ${live.length}`;
}

export interface Queued {
  booking: Booking;
  step: Assignment;
}

function isRunning(queue: Queued[]): boolean {
  return queue.some(({ step }) => step.state === OperationState.RUNNING);
}

/**
 * The work of the machine on which the most orders are to start before `untilS`, in order of start. A running machine is
 * passed over, because its simulator would finish the job despite a reported breakdown.
 */
export function longestQueue(bookings: Booking[], untilS: number): Queued[] {
  const queues = new Map<string, Queued[]>();
  for (const booking of bookings.filter(({ order }) => !order?.options?.slot)) {
    for (const step of booking.assignments) {
      const queue = queues.get(step.machineId) ?? [];
      const isDue = step.state !== OperationState.FINISHED && step.startS < untilS;
      if (isDue && queue.at(-1)?.booking !== booking) queues.set(step.machineId, [...queue, { booking, step }]);
    }
  }

  const [longest = []] = [...queues.values()].filter((queue) => !isRunning(queue)).sort((a, b) => b.length - a.length);
  return longest.sort((a, b) => Number(a.step.startS - b.step.startS));
}

/** Names an operation's machine with its plant, because machines' names repeat. */
export function usePlaceName(): (step: Assignment) => string {
  const plantName = namer(usePlants().data);
  const machineName = namer(useMachines().data);

  return ({ plantId, machineId }) => `${plantName(plantId)} ${machineName(machineId)}`;
}
