import { useQuery } from '@tanstack/react-query';
import { listAll } from '../api/client';
import { POLL_MS } from '../fulfilment/api';
import { type Booking, BookingStatus, type Price } from '../gen/millpool/v1/booking_pb';
import type { Purchase, PurchaseRow } from '../gen/millpool/v1/purchase_pb';
import { amountOf } from '../orders/amountColumn';
import { bookingService } from '../orders/api';

/** A booked row. The row itself keeps its booking only as it was made. */
export interface Booked {
  rowId: number;
  /** As it is now. Absent while it loads, and once it is purged. */
  booking?: Booking;
  /** The agreed price, unless the order was called off. */
  price?: Price;
  /** What it costs now, with its freight and credits. */
  totalFen: bigint;
}

function bookingsOf(reference: string): Promise<Booking[]> {
  return listAll(
    (page) => bookingService.listBookings({ page, reference, ownOnly: true, withCharges: true }),
    (response) => response.bookings,
  );
}

function bookedOf({ id: rowId, booking: made }: PurchaseRow, bookings: Booking[]): Booked {
  const booking = bookings.find(({ id }) => id === made!.bookingId);
  if (!booking) return { rowId, totalFen: made!.totalFen };

  const isCalledOff = booking.status === BookingStatus.CANCELLED || booking.status === BookingStatus.EXPIRED;
  const price = isCalledOff ? undefined : booking.promise?.price;
  return { rowId, booking, price, totalFen: BigInt(amountOf(booking)) };
}

export function useBookedRows(purchase: Purchase | undefined): Booked[] {
  const rows = purchase?.rows.filter(({ booking }) => booking) ?? [];
  const reference = purchase?.number || purchase?.id || '';
  const { data = [] } = useQuery({
    queryKey: ['purchase-progress', reference, rows.length],
    queryFn: () => bookingsOf(reference),
    refetchInterval: POLL_MS,
    enabled: rows.length > 0,
  });

  return rows.map((row) => bookedOf(row, data));
}
