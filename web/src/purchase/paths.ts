import type { Order } from '../gen/millpool/v1/booking_pb';

export const NEW_PURCHASE = '/purchases/new';

/** The purchase of which an order is a row. */
export function purchaseIdOf(order: Order | undefined): string | undefined {
  return /^(P\d{8}-\d+)\/\d+$/.exec(order?.details?.line ?? '')?.[1];
}

/** A new purchase gets its own path while it is being typed, and must keep its focus and its scroll position. */
export function screenOf(pathname: string): string {
  return pathname.startsWith('/purchases/P') ? NEW_PURCHASE : pathname;
}
