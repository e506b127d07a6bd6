/** The one unit price that a buyer sees, from the answer to the statement. */

import type { Price } from '../gen/millpool/v1/booking_pb';

/** A price as the parts themselves, and the amounts that have lines of their own. */
export interface PriceParts {
  /** Setup, machining, material and outside steps. */
  partsFen: bigint;
  /** Delivery, and trips between plants. */
  freightFen: bigint;
  oneOffFen: bigint;
  overtimeFen: bigint;
}

export function priceParts({ totalFen, transportFen, supplies, oneOffFen, overtimeFen }: Price): PriceParts {
  const freightFen = transportFen + (supplies?.deliveryFen ?? 0n);

  return { partsFen: totalFen - freightFen - oneOffFen - overtimeFen, freightFen, oneOffFen, overtimeFen };
}

/** Rounded to the nearest fen. */
export function unitPriceFen(price: Price, quantity: number): bigint {
  const pieces = BigInt(Math.max(quantity, 1));

  return (2n * priceParts(price).partsFen + pieces) / (2n * pieces);
}
