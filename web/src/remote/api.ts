import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf, listAll } from '../api/client';
import { type GetSessionResponse, RemoteService, type Session } from '../gen/millpool/v1/remote_pb';

export const remoteService = clientOf(RemoteService);

/** The id by which sessions name a sub-lot. */
export function lotId(bookingId: string, subLot: number): string {
  return subLot > 1 ? `${bookingId}-${subLot}` : bookingId;
}

/** The sessions of a booking and its sub-lots, or with '' all that the caller may see; newest first. */
export function useSessions(bookingId: string, subLots: number): UseQueryResult<Session[]> {
  const ofLot = (_: unknown, index: number): Promise<Session[]> =>
    listAll(
      (page) => remoteService.listSessions({ page, bookingId: lotId(bookingId, index + 1) }),
      (response) => response.sessions,
    );
  return useQuery({
    queryKey: ['remote-sessions', bookingId, subLots],
    queryFn: async () => {
      const lists = await Promise.all(Array.from({ length: subLots }, ofLot));
      return lists.flat().sort((a, b) => Number(b.openedAtS - a.openedAtS));
    },
    refetchInterval: 10_000 * subLots,
  });
}

/** Sessions have no watch. A closed one can still receive a late outcome. */
export function useSession(sessionId: string): UseQueryResult<GetSessionResponse> {
  return useQuery({
    queryKey: ['remote-session', sessionId],
    queryFn: () => remoteService.getSession({ sessionId }),
    refetchInterval: ({ state }) => (state.data ? (state.data.session?.closedAtS ? 15_000 : 1500) : false),
  });
}
