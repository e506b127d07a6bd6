import { useQuery } from '@tanstack/react-query';
import type { Order } from '../gen/millpool/v1/booking_pb';
import { purchaseService } from './api';
import { purchaseIdOf } from './paths';

async function purchaseWithLine(number: string, line: string): Promise<string> {
  const { purchases } = await purchaseService.listPurchases({ number });

  for (const { id } of purchases) {
    const { purchase } = await purchaseService.getPurchase({ id });
    if (purchase!.rows.some(({ order }) => order?.details?.line === line)) return id;
  }
  return '';
}

/** The purchase of which an order is a row. One with the buyer's own number and line must be looked up. */
export function usePurchaseId(order: Order | undefined, mayLookUp: boolean): string | undefined {
  const named = purchaseIdOf(order);
  const number = order?.reference ?? '';
  const line = order?.details?.line ?? '';

  const { data: found } = useQuery({
    queryKey: ['purchase-of', number, line],
    queryFn: () => purchaseWithLine(number, line),
    enabled: mayLookUp && !named && number !== '' && line !== '',
  });

  return named ?? (found || undefined);
}
