import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { clientOf } from '../../api/client';
import { watch } from '../../api/watch';
import { BookingStatus } from '../../gen/millpool/v1/booking_pb';
import { PlanService, type PlanSummary } from '../../gen/millpool/v1/plan_pb';
import { nowS } from '../../lib/clock';
import { listBookings } from '../data';
import type { PlanData } from './model';

const planService = clientOf(PlanService, 'binary');

const HISTORY_S = 2 * 86_400;
/** The shortest pause between two downloads of the plan. */
const THROTTLE_MS = 2000;

async function fetchPlan(): Promise<PlanData> {
  const fromS = nowS() - HISTORY_S;
  const [plan, atRisk, held] = await Promise.all([
    planService.getPlan({ fromS: BigInt(fromS) }),
    listBookings({ atRiskOnly: true }),
    listBookings({ status: BookingStatus.HELD }),
  ]);
  return {
    plan,
    fromS,
    atRisk: new Set(atRisk.map(({ id }) => id)),
    held: new Set(held.map(({ id }) => id)),
  };
}

/** The plan's figures as they change, and the plan itself, downloaded again when they show that it is stale. */
export function useLivePlan(): { query: UseQueryResult<PlanData>; summary: PlanSummary | undefined } {
  const [watched, setWatched] = useState<PlanSummary>();
  // Time alone freezes work and puts it at risk, without a new revision.
  const query = useQuery({
    queryKey: ['operator', 'plan'],
    queryFn: fetchPlan,
    refetchInterval: 30_000,
    structuralSharing: false,
  });

  useEffect(() => {
    const stop = new AbortController();
    // This watch always begins with the present figures, so it needs no revision to resume from.
    void watch(
      (_, signal) => planService.watchPlan({}, { signal }),
      (message) => setWatched(message.summary),
      stop.signal,
    );
    return () => stop.abort();
  }, []);

  const { data, isFetching, refetch } = query;
  const loaded = data?.plan.summary;
  const isStale = watched !== undefined && watched.revision > (loaded?.revision ?? -1n);
  const settledAt = Math.max(query.dataUpdatedAt, query.errorUpdatedAt);
  useEffect(() => {
    if (!isStale || isFetching) return;
    const timer = setTimeout(() => void refetch(), settledAt + THROTTLE_MS - Date.now());
    return () => clearTimeout(timer);
  }, [isStale, isFetching, settledAt, refetch]);

  return { query, summary: watched ?? loaded };
}
