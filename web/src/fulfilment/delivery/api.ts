import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState } from 'react';
import type { ActRequest } from '../../gen/millpool/v1/fulfilment_pb';
import { fulfilmentService, POLL_MS } from '../api';
import { type Line, noteNumber } from './lines';

export async function linesOf(bookingId: string): Promise<Line[]> {
  const { purchase } = await fulfilmentService.getFulfilment({ bookingId, withPurchase: true });
  return (purchase as Line[]).sort((a, b) => noteNumber(a.transfer).localeCompare(noteNumber(b.transfer)));
}

/** The finished parts of a booking's purchase. */
export function useLines(bookingId: string): UseQueryResult<Line[]> {
  return useQuery({
    queryKey: ['delivery-lines', bookingId],
    queryFn: () => linesOf(bookingId),
    refetchInterval: POLL_MS,
    // A dialog that opens later must not start from outdated lines.
    gcTime: 0,
    enabled: bookingId !== '',
  });
}

export interface Steps {
  /** Takes the steps in turn. After a failure, another call goes on with those that are left. */
  take(requests: ActRequest[], requestId: string): Promise<object>;
  isTaken(subject: { bookingId: string; id: number } | undefined): boolean;
}

/** Several steps from one dialog, at most one for each subject. */
export function useSteps(): Steps {
  const [taken, setTaken] = useState<ActRequest[]>([]);
  const isTaken: Steps['isTaken'] = (subject) =>
    taken.some(({ bookingId, subjectId }) => bookingId === subject?.bookingId && subjectId === subject.id);

  async function take(requests: ActRequest[], requestId: string): Promise<object> {
    for (const [index, request] of requests.entries()) {
      if (isTaken({ bookingId: request.bookingId, id: request.subjectId })) continue;

      await fulfilmentService.act({ ...request, requestId: `${requestId}-${index}` });
      setTaken((earlier) => [...earlier, request]);
    }
    return {};
  }

  return { take, isTaken };
}
