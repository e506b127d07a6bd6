import { create, fromJsonString, toJsonString } from '@bufbuild/protobuf';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { type Problem, problemOf } from '../../api/problem';
import { type Order, OrderDetailsSchema, OrderSchema, type QuoteResponse } from '../../gen/millpool/v1/booking_pb';
import { bookingService } from '../../orders/api';

const TYPING_MS = 350;
const REFRESH_MS = 30_000;

export interface Quote {
  /** What `response` or `problem` is about. */
  asked?: { order: Order; key: string };
  response?: QuoteResponse;
  problem?: Problem;
  /** False while the response is for an earlier version of the order. */
  isCurrent: boolean;
  refresh(): Promise<QuoteResponse | undefined>;
}

/** The order without what never affects a quote, as JSON. */
function keyOf(order: Order | undefined): string {
  if (!order) return '';

  // These decide whether its times are questioned, and so its dates.
  const { drawings, part, diameterMm } = order.details ?? {};
  const details = create(OrderDetailsSchema, { drawings, part, diameterMm });
  return toJsonString(OrderSchema, { ...order, reference: '', details });
}

/** A quote that follows the order as it is typed, and the pool as it fills. */
export function useQuote(order: Order | undefined): Quote {
  const typed = keyOf(order);
  const [key, setKey] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setKey(typed), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const asked = key ? { key, order: fromJsonString(OrderSchema, key) } : undefined;
  const query = useQuery({
    queryKey: ['quote', key],
    queryFn: ({ signal }) => bookingService.quote({ order: asked?.order }, { signal }),
    enabled: key !== '',
    placeholderData: keepPreviousData,
    gcTime: 0,
    // A refusal that repeats for long would count as more unmet demand, so only a quote with options does.
    refetchInterval: ({ state }) => (state.data?.options.length && !state.error ? REFRESH_MS : false),
    refetchOnWindowFocus: ({ state }) => !!state.data?.options.length,
  });
  const isSettled = key === typed && !query.isPlaceholderData;
  return {
    asked,
    response: query.data,
    problem: query.error && isSettled ? problemOf(query.error) : undefined,
    isCurrent: isSettled && order !== undefined && !query.isPending,
    refresh: async () => {
      const result = await query.refetch();
      return result.isError ? undefined : result.data;
    },
  };
}
