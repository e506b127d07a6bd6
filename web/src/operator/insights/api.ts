import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../../api/client';
import { type GetInsightsResponse, InsightService } from '../../gen/millpool/v1/insight_pb';
import type { GetPromiseHistoryResponse } from '../../gen/millpool/v1/learning_pb';
import { PlanService, type PlanSummary } from '../../gen/millpool/v1/plan_pb';
import { type ComparePlanResponse, ResultsService } from '../../gen/millpool/v1/results_pb';
import { learningService } from '../../learning/api';
import { nowS } from '../../lib/clock';

const insightService = clientOf(InsightService);
const planService = clientOf(PlanService, 'binary');
const resultsService = clientOf(ResultsService);

export function useInsights(): UseQueryResult<GetInsightsResponse> {
  return useQuery({
    queryKey: ['operator', 'insights'],
    queryFn: () => insightService.getInsights({}),
    refetchInterval: 10_000,
  });
}

export function usePromiseHistory(): UseQueryResult<GetPromiseHistoryResponse> {
  return useQuery({
    queryKey: ['operator', 'promises'],
    queryFn: () => learningService.getPromiseHistory({}),
    refetchInterval: 30_000,
  });
}

/** The summary covers the whole plan, so a minute of its entries is enough. */
async function fetchSummary(): Promise<PlanSummary> {
  const fromS = BigInt(nowS());
  return (await planService.getPlan({ fromS, untilS: fromS + 60n })).summary!;
}

export function usePlanSummary(): UseQueryResult<PlanSummary> {
  return useQuery({ queryKey: ['operator', 'summary'], queryFn: fetchSummary, refetchInterval: 30_000 });
}

export function usePlanComparison(): UseQueryResult<ComparePlanResponse> {
  return useQuery({
    queryKey: ['operator', 'comparison'],
    queryFn: () => resultsService.comparePlan({}),
    refetchInterval: 60_000,
    refetchOnWindowFocus: false,
  });
}
