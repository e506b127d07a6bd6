import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../../api/client';
import { type GetInsightsResponse, InsightService } from '../../gen/millpool/v1/insight_pb';
import type { GetPromiseHistoryResponse } from '../../gen/millpool/v1/learning_pb';
import { PlanService } from '../../gen/millpool/v1/plan_pb';
import { type ComparePlanResponse, ResultsService } from '../../gen/millpool/v1/results_pb';
import { learningService } from '../../learning/api';
import { nowS } from '../../lib/clock';
import { listBookings } from '../data';
import { type Punctuality, punctualityOf } from './punctuality';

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
async function fetchPunctuality(): Promise<Punctuality> {
  const fromS = BigInt(nowS());
  const [plan, atRisk] = await Promise.all([
    planService.getPlan({ fromS, untilS: fromS + 60n }),
    listBookings({ atRiskOnly: true }),
  ]);

  return punctualityOf(plan.summary!, atRisk);
}

export function usePunctuality(): UseQueryResult<Punctuality> {
  return useQuery({ queryKey: ['operator', 'punctuality'], queryFn: fetchPunctuality, refetchInterval: 30_000 });
}

export function usePlanComparison(): UseQueryResult<ComparePlanResponse> {
  return useQuery({
    queryKey: ['operator', 'comparison'],
    queryFn: () => resultsService.comparePlan({}),
    refetchInterval: 60_000,
    refetchOnWindowFocus: false,
  });
}
