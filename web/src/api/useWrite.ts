import { useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { isTransient, type Problem, problemOf } from './problem';

/** The second click of a double click may come after the first has succeeded. */
const REPEAT_MS = 1500;

export function newRequestId(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export interface Write<I, R> {
  /** Resolves to the result; to undefined if the write failed (see `problem`) or another one is still running. */
  run(input: I): Promise<R | undefined>;
  pending: boolean;
  problem: Problem | undefined;
  reset(): void;
}

/**
 * A write that happens once. The same input keeps its request id while its outcome is unknown, so trying again cannot
 * double it. After a success, every query is refreshed.
 */
export function useWrite<I, R>(
  send: (input: I, requestId: string) => Promise<R>,
  onProblem?: (problem: Problem) => void,
): Write<I, R> {
  const queries = useQueryClient();
  const [state, setState] = useState<{ pending: boolean; problem?: Problem }>({ pending: false });
  const running = useRef(false);
  const last = useRef<{ input: string; id: string; until: number }>(undefined);

  async function run(input: I): Promise<R | undefined> {
    if (running.current) return undefined;
    running.current = true;
    const text = JSON.stringify([input], (_, value: unknown) => (typeof value === 'bigint' ? `${value}` : value));
    const isRepeat = last.current?.input === text && Date.now() < last.current.until;
    const attempt = { input: text, id: isRepeat ? last.current!.id : newRequestId(), until: Infinity };
    last.current = attempt;
    setState({ pending: true });
    try {
      const result = await send(input, attempt.id);
      attempt.until = Date.now() + REPEAT_MS;
      setState({ pending: false });
      void queries.invalidateQueries();
      return result;
    } catch (error) {
      const problem = problemOf(error);
      if (!isTransient(problem)) attempt.until = 0;
      setState({ pending: false, problem });
      onProblem?.(problem);
      return undefined;
    } finally {
      running.current = false;
    }
  }

  return { run, pending: state.pending, problem: state.problem, reset: () => setState({ pending: running.current }) };
}
