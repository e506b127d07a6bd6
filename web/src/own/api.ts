/** What the planning pages read. Members have no watch, so these queries poll. */

import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../api/client';
import {
  type GetMachineLoadResponse,
  type GetOwnOrderResponse,
  type GetPlanningBoardResponse,
  type ListOwnOrdersResponse,
  type OwnOrderStatus,
  OwnWorkService,
} from '../gen/millpool/v1/own_work_pb';
import { POLL_MS } from '../plant/common/data';

export const ownWorkService = clientOf(OwnWorkService, 'binary');

export type Board = GetPlanningBoardResponse;

export function useBoard(plantId: string, start: number, end: number): UseQueryResult<Board> {
  return useQuery({
    queryKey: ['own-board', plantId, start, end],
    queryFn: () => ownWorkService.getPlanningBoard({ plantId, window: { startS: BigInt(start), endS: BigInt(end) } }),
    refetchInterval: POLL_MS,
    placeholderData: keepPreviousData,
    structuralSharing: false,
  });
}

interface OrderFilter {
  plantId?: string;
  statuses?: OwnOrderStatus[];
  search?: string;
  includesAssumedDone?: boolean;
  offset?: number;
  pageSize: number;
}

export function useOwnOrders(filter: OrderFilter): UseQueryResult<ListOwnOrdersResponse> {
  return useQuery({
    queryKey: ['own-orders', filter],
    queryFn: () => ownWorkService.listOwnOrders(filter),
    refetchInterval: POLL_MS,
    placeholderData: keepPreviousData,
  });
}

/** Not cached, because a form starts from what this returns first. */
export function useOwnOrder(reference: string): UseQueryResult<GetOwnOrderResponse> {
  return useQuery({
    queryKey: ['own-order', reference],
    queryFn: () => ownWorkService.getOwnOrder({ reference }),
    refetchInterval: POLL_MS,
    gcTime: 0,
  });
}

/** An empty `plantId` gives every plant that the person may see. */
export function useMachineLoad(plantId: string, weeks: number): UseQueryResult<GetMachineLoadResponse> {
  return useQuery({
    queryKey: ['own-load', plantId, weeks],
    queryFn: () => ownWorkService.getMachineLoad({ plantId, weeks }),
    refetchInterval: 30_000,
    placeholderData: keepPreviousData,
  });
}
