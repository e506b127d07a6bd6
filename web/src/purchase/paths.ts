import type { Order } from '../gen/millpool/v1/booking_pb';

export const NEW_PURCHASE = '/purchases/new';

/** The purchase of which an order is a row. With the buyer's own line, only the reference can name it. */
export function purchaseIdOf(order: Order | undefined): string | undefined {
  const line = order?.details?.line ?? '';
  const named = /^(P\d{8}-\d+)\/\d+$/.exec(line) ?? /^(P\d{8}-\d+)$/.exec(line && order!.reference);

  return named?.[1];
}

/** A new purchase gets its own path while it is being typed, and must keep its focus and its scroll position. */
export function screenOf(pathname: string): string {
  return pathname.startsWith('/purchases/P') ? NEW_PURCHASE : pathname;
}

/** The parameter of a new purchase's address that names a booking to repeat. */
export const AGAIN_PARAM = 'again';

/** Opens a new purchase that repeats a booking's part. */
export function buyAgainPath(bookingId: string): string {
  return `${NEW_PURCHASE}?${AGAIN_PARAM}=${encodeURIComponent(bookingId)}`;
}
