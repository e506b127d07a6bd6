import { create } from '@bufbuild/protobuf';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { type PriceList, PriceListSchema } from '../../gen/millpool/v1/supplies_pb';
import { profileService } from '../../profile/api';

export function usePriceList(plantId: string, enabled = true): UseQueryResult<PriceList> {
  return useQuery({
    queryKey: ['price-list', plantId],
    queryFn: async () => (await profileService.getPriceList({ plantId })).priceList ?? create(PriceListSchema),
    enabled,
  });
}
