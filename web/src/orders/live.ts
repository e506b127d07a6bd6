/** Bookings as queries that WatchBookings keeps current. */

import { type QueryClient, useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { useEffect } from 'react';
import { listAll } from '../api/client';
import { watch } from '../api/watch';
import { type Booking, OrderStage, type WatchBookingsResponse } from '../gen/millpool/v1/booking_pb';
import { bookingService } from './api';
import { isClosing, isOpen } from './status';

const ROOT = 'live-bookings';
const ALL = [ROOT, 'all'];
const AT_RISK = [ROOT, 'at-risk'];
/** Time alone can put a promise at risk, and no watch reports that. */
const REFRESH_MS = 30_000;

function list(atRiskOnly: boolean): Promise<Booking[]> {
  return listAll(
    (page) => bookingService.listBookings({ page, atRiskOnly, withCharges: true }),
    (response) => response.bookings,
  );
}

export function useBookings(): UseQueryResult<Booking[]> {
  return useQuery({
    queryKey: ALL,
    queryFn: () => list(false),
    structuralSharing: false,
    // No watch reports a receipt or an acceptance.
    refetchInterval: ({ state }) => state.data?.some(isClosing) && REFRESH_MS,
  });
}

export function useBookingsAtRisk(): UseQueryResult<Booking[]> {
  return useQuery({ queryKey: AT_RISK, queryFn: () => list(true), refetchInterval: REFRESH_MS });
}

export function useBooking(bookingId: string): UseQueryResult<Booking> {
  return useQuery({
    queryKey: [ROOT, 'one', bookingId],
    queryFn: async () => (await bookingService.getBooking({ bookingId })).booking!,
    refetchInterval: ({ state }) => (state.data ? REFRESH_MS : false),
  });
}

/** Cancels first: a query's first request may predate the change, and invalidating alone would wait for it. */
async function refresh(queries: QueryClient, queryKey: string[]): Promise<void> {
  await queries.cancelQueries({ queryKey });
  void queries.invalidateQueries({ queryKey });
}

function apply(queries: QueryClient, changed: Booking[]): void {
  if (changed.length === 0) return;
  void refresh(queries, AT_RISK);
  changed.forEach(({ id }) => void refresh(queries, [ROOT, 'one', id]));
  const known = queries.getQueryData<Booking[]>(ALL);
  // A watch carries neither the charge that the list shows for a closed booking, nor the stages after production,
  // nor the purchase number that groups it.
  const isStaged = known?.some(
    ({ id, stage, purchaseNumber }) =>
      (stage > OrderStage.IN_PRODUCTION || purchaseNumber) && changed.some((one) => one.id === id),
  );
  if (!known || isStaged || !changed.every(isOpen) || queries.isFetching({ queryKey: ALL }))
    return void refresh(queries, ALL);
  queries.setQueryData(ALL, [...new Map([...known, ...changed].map((booking) => [booking.id, booking])).values()]);
}

/** Follows one booking, or with '' all that the caller sees; `undefined` follows none. */
export function useBookingWatch(bookingId: string | undefined): void {
  const queries = useQueryClient();
  useEffect(() => {
    if (bookingId === undefined) return;
    // It starts at the current revision, so that a page which shows no list does not download every booking.
    async function* open(startRevision: bigint, signal: AbortSignal): AsyncIterable<WatchBookingsResponse> {
      if (startRevision === 0n) {
        const { header } = await bookingService.listBookings({ page: { size: 1 } }, { signal });
        startRevision = header!.revision + 1n;
        void refresh(queries, [ROOT]);
      }
      yield* bookingService.watchBookings({ startRevision, bookingId }, { signal });
    }
    const stop = new AbortController();
    void watch(open, ({ bookings }) => apply(queries, bookings), stop.signal);
    return () => stop.abort();
  }, [queries, bookingId]);
}
