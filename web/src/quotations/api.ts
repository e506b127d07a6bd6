import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../api/client';
import { type PricedLine, type QuantityPrice, type Quotation, QuotationService } from '../gen/millpool/v1/quotation_pb';

export const quotationService = clientOf(QuotationService);

export function chosenOf({ prices }: PricedLine): QuantityPrice {
  return prices.find(({ chosen }) => chosen)!;
}

export function useQuotation(number: string): UseQueryResult<Quotation> {
  return useQuery({
    queryKey: ['quotation', number],
    queryFn: async () => (await quotationService.getQuotation({ number })).quotation!,
    gcTime: 0,
  });
}
