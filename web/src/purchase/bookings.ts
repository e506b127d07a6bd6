import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { listAll } from '../api/client';
import { POLL_MS } from '../fulfilment/api';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import type { Purchase } from '../gen/millpool/v1/purchase_pb';
import { bookingService } from '../orders/api';

function bookingsOf(reference: string): Promise<Booking[]> {
  return listAll(
    (page) => bookingService.listBookings({ page, reference, ownOnly: true }),
    (response) => response.bookings,
  );
}

export function usePurchaseBookings(reference: string): UseQueryResult<Booking[]> {
  return useQuery({
    queryKey: ['purchase-progress', reference],
    queryFn: () => bookingsOf(reference),
    refetchInterval: POLL_MS,
    enabled: reference.trim() !== '',
  });
}

/** The ids of the rows whose orders were cancelled. A row itself keeps its booking as it was made. */
export function useCancelledRows(purchase: Purchase | undefined): number[] {
  const booked = purchase?.rows.filter(({ booking }) => booking) ?? [];
  const { data = [] } = usePurchaseBookings(purchase && booked.length > 0 ? purchase.number || purchase.id : '');
  const cancelled = data.filter(({ status }) => status === BookingStatus.CANCELLED).map(({ id }) => id);

  return booked.filter(({ booking }) => cancelled.includes(booking!.bookingId)).map(({ id }) => id);
}
