import { useQuery } from '@tanstack/react-query';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { bookingService } from '../operator/data';
import { keepsPromise } from './orders';

const POLL_MS = 500;
/** Longer than a round of the demo's optimiser, which may improve on the first repair. */
const QUIET_MS = 3500;
/** After this, an order without a place is shown as such. */
const PATIENCE_MS = 20_000;

async function read(ids: string[]): Promise<Booking[]> {
  const responses = await Promise.all(ids.map((bookingId) => bookingService.getBooking({ bookingId })));
  return responses.map(({ booking }) => booking!);
}

function outcomeOf(bookings: Booking[]): string {
  return JSON.stringify(bookings.map((it) => [keepsPromise(it), it.assignments.map(({ machineId }) => machineId)]));
}

/** Reads the orders until all have a place, and their machines and punctuality have stopped changing. */
async function awaitReplanning(ids: string[], signal: AbortSignal): Promise<Booking[]> {
  const beganMs = Date.now();
  let changedMs = beganMs;
  let bookings = await read(ids);

  for (;;) {
    const isSettled = bookings.every(({ completesAtS }) => completesAtS > 0) && Date.now() - changedMs > QUIET_MS;
    if (isSettled || signal.aborted || Date.now() - beganMs > PATIENCE_MS) return bookings;

    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const latest = await read(ids);
    if (outcomeOf(latest) !== outcomeOf(bookings)) changedMs = Date.now();
    bookings = latest;
  }
}

/** The orders once replanning has ended; undefined until then. */
export function useReplanned(ids: string[], hasBegun: boolean): Booking[] | undefined {
  return useQuery({
    queryKey: ['demo', 'replanned'],
    queryFn: ({ signal }) => awaitReplanning(ids, signal),
    enabled: hasBegun,
    staleTime: 'static',
    gcTime: 0,
  }).data;
}
