/** The amounts that are no part of a unit price, and have lines of their own. */

import type { Price } from '../gen/millpool/v1/booking_pb';
import type { Translate } from '../i18n';
import { type PriceParts, priceParts } from '../orders/unitPrice';

export interface Extra {
  name: string;
  fen: bigint;
}

export function extrasOf(prices: (Price | undefined)[], t: Translate): Extra[] {
  const parts = prices.flatMap((price) => (price ? priceParts(price) : []));
  const sum = (kind: keyof PriceParts): bigint => parts.reduce((fen, part) => fen + part[kind], 0n);
  const all = [
    { name: t('Freight', '运费'), fen: sum('freightFen') },
    { name: t('One-off costs', '一次性费用'), fen: sum('oneOffFen') },
    { name: t('Overtime', '加班费'), fen: sum('overtimeFen') },
  ];

  return all.filter(({ fen }) => fen !== 0n);
}
