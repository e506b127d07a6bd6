import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { listAll } from '../../api/client';
import { enquiryService } from '../../enquiries/api';
import { purchaseService } from '../../purchase/api';
import { quotationService } from '../../quotations/api';
import type { Buying } from './groups';

/** No watch reports a plant's answer. */
const REFRESH_MS = 15_000;

async function listBuying(): Promise<Buying> {
  const [purchases, quotations, enquiries] = await Promise.all([
    listAll(
      (page) => purchaseService.listPurchases({ page }),
      (response) => response.purchases,
    ),
    listAll(
      (page) => quotationService.listQuotations({ page }),
      (response) => response.quotations,
    ),
    listAll(
      (page) => enquiryService.listEnquiries({ page }),
      (response) => response.enquiries,
    ),
  ]);

  return { purchases, quotations, enquiries };
}

/** Only those who may plan are shown what is not booked yet. */
export function useBuying(mayPlan: boolean): UseQueryResult<Buying> {
  return useQuery({
    queryKey: ['purchases', mayPlan],
    queryFn: () => (mayPlan ? listBuying() : { purchases: [], quotations: [], enquiries: [] }),
    refetchInterval: REFRESH_MS,
  });
}
