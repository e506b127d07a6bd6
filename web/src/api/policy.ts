import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { AdminService, type Policy } from '../gen/millpool/v1/admin_pb';
import type { FulfilmentRules } from '../gen/millpool/v1/fulfilment_terms_pb';
import { clientOf } from './client';

const adminService = clientOf(AdminService);

export function usePolicy(): UseQueryResult<Policy> {
  return useQuery({
    queryKey: ['policy'],
    queryFn: async () => (await adminService.getPolicy({})).policy!,
    staleTime: 60_000,
  });
}

/** The policy's fulfilment rules; undefined while they load. */
export function useFulfilmentRules(): FulfilmentRules | undefined {
  return usePolicy().data?.fulfilment;
}
