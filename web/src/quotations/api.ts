import { clientOf } from '../api/client';
import { type PricedLine, type QuantityPrice, QuotationService } from '../gen/millpool/v1/quotation_pb';

export const quotationService = clientOf(QuotationService);

export function chosenOf({ prices }: PricedLine): QuantityPrice {
  return prices.find(({ chosen }) => chosen)!;
}
