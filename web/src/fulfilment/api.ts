/** The fulfilment queries. They poll, because no watch covers jobs and transfers. */

import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../api/client';
import type { GetCompanyResponse } from '../gen/millpool/v1/company_pb';
import { type Fulfilment, FulfilmentService, type ListTodosResponse } from '../gen/millpool/v1/fulfilment_pb';

export const POLL_MS = 4000;
export const TODO_PAGE_SIZE = 30;

export const fulfilmentService = clientOf(FulfilmentService, 'binary');

export function useTodos(
  size: number,
  { token = '', plantId = '', enabled = true, everyMs = POLL_MS } = {},
): UseQueryResult<ListTodosResponse> {
  return useQuery({
    queryKey: ['todos', size, token, plantId],
    queryFn: () => fulfilmentService.listTodos({ plantId, page: { size, token } }),
    placeholderData: keepPreviousData,
    refetchInterval: everyMs,
    enabled,
  });
}

export function useFulfilment(bookingId: string, enabled = true): UseQueryResult<Fulfilment> {
  return useQuery({
    queryKey: ['fulfilment', bookingId],
    queryFn: async () => (await fulfilmentService.getFulfilment({ bookingId })).fulfilment!,
    refetchInterval: POLL_MS,
    // A dialog that opens later must not start from an outdated order.
    gcTime: 0,
    enabled,
  });
}

export function useCompany(refetchInterval?: number): UseQueryResult<GetCompanyResponse> {
  return useQuery({
    queryKey: ['company'],
    queryFn: () => fulfilmentService.getCompany({}),
    staleTime: 10_000,
    refetchInterval,
  });
}
