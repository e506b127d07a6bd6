import type { PricedLine } from '../../gen/millpool/v1/quotation_pb';

/** Whether the price of a purchase's only part says more than its cards: other quantities, or sub-lots that share a trip. */
export function differsFromCards({ order, prices, chosenOption }: PricedLine): boolean {
  const isSplit = !!chosenOption?.assignments.some(({ subLot }) => subLot > 1);

  return prices.length > 1 || (isSplit && !!order?.supplies?.delivery);
}
