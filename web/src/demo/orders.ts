/** The open orders, before and after a scene. */

import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { type Assignment, type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { listBookings, namer, useMachines, usePlants } from '../operator/data';

function listConfirmed(): Promise<Booking[]> {
  return listBookings({ status: BookingStatus.CONFIRMED });
}

/** The confirmed orders when the scene opened. */
export function useOrdersBefore(): UseQueryResult<Booking[]> {
  return useQuery({ queryKey: ['demo', 'before'], queryFn: listConfirmed, staleTime: 'static', gcTime: 0 });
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

/** Work that nobody started keeps its planned time, so the plan alone can look on time after the promise has passed. */
export function keepsPromise({ completesAtS, promise, lateS }: Booking): boolean {
  return lateS === 0n && completesAtS > 0 && completesAtS <= promise!.byS;
}

/** How many are planned to keep their promise, as in "7 / 8". */
export function onTime(bookings: Booking[]): string {
  const live = bookings.filter(({ status }) => status !== BookingStatus.CANCELLED);
  return `${live.filter(keepsPromise).length} / ${live.length}`;
}

/** Names an operation's machine with its plant, because machines' names repeat. */
export function usePlaceName(): (step: Assignment) => string {
  const plantName = namer(usePlants().data);
  const machineName = namer(useMachines().data);

  return ({ plantId, machineId }) => `${plantName(plantId)} ${machineName(machineId)}`;
}
