import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { type Problem, problemOf } from '../api/problem';

const TYPING_MS = 250;

export interface Preview<R> {
  /** The latest result, which stays while a newer one loads. */
  result: R | undefined;
  /** Why the step would be refused, or could not be previewed. */
  problem: Problem | undefined;
  /** The step cannot be confirmed, because the result of the present input is not shown. */
  blocks: boolean;
  isEnabled: boolean;
  retry(): void;
}

/** What a step would do, as its input changes. `request` is undefined while there is nothing to ask. */
export function useStepPreview<Q, R>(
  request: Q | undefined,
  ask: (request: Q) => Promise<R>,
  everyMs?: number,
): Preview<R> {
  const key = JSON.stringify(request, (_, value: unknown) => (typeof value === 'bigint' ? `${value}` : value));
  const [typed, setTyped] = useState(key);
  useEffect(() => {
    const timer = setTimeout(() => setTyped(key), TYPING_MS);
    return () => clearTimeout(timer);
  }, [key]);
  const isEnabled = request !== undefined;
  const query = useQuery({
    queryKey: ['step-preview', key],
    queryFn: () => ask(request!),
    enabled: isEnabled && typed === key,
    placeholderData: keepPreviousData,
    refetchInterval: everyMs,
    // The step's own success must not ask again.
    staleTime: 'static',
    gcTime: 0,
  });
  return {
    result: isEnabled && !query.error ? query.data : undefined,
    problem: isEnabled && query.error ? problemOf(query.error) : undefined,
    blocks: isEnabled && (!query.isSuccess || query.isPlaceholderData),
    isEnabled,
    retry: () => void query.refetch(),
  };
}
