import type { Booking } from '../gen/millpool/v1/booking_pb';

/** A row of the order list: an order, or a purchase with its orders as children. */
export interface Entry {
  key: string;
  bookings: [Booking, ...Booking[]];
  children?: Entry[];
  /** It stands under its purchase. */
  isLine?: boolean;
}

export function purchaseOf(booking: Booking): string {
  return booking.purchaseNumber || booking.order!.reference.trim();
}

/** Groups the orders of each purchase. `bookings` are oldest first, and the result is newest first. */
export function byPurchase(bookings: Booking[]): Entry[] {
  const groups = new Map<string, Entry['bookings']>();
  for (const booking of [...bookings].reverse()) {
    const reference = purchaseOf(booking);
    const key = reference ? `purchase ${reference}` : booking.id;
    const group = groups.get(key);
    if (group) group.unshift(booking);
    else groups.set(key, [booking]);
  }

  const lineOf = (booking: Booking): Entry => ({ key: booking.id, bookings: [booking], isLine: true });
  return [...groups].map(([key, all]) => ({
    key,
    bookings: all,
    children: all.length > 1 ? all.map(lineOf) : undefined,
  }));
}
