import { useQuery } from '@tanstack/react-query';
import { clientOf } from '../api/client';
import { type Overtime, OvertimeService } from '../gen/millpool/v1/overtime_pb';

const POLL_MS = 10_000;

const overtimeService = clientOf(OvertimeService);

/** A plant's coming overtime, or all of a booking's, by start. */
export function useOvertime(of: { plantId: string } | { bookingId: string }): Overtime[] {
  const { data = [] } = useQuery({
    queryKey: ['overtime', of],
    queryFn: async () => (await overtimeService.listOvertime(of)).overtime,
    refetchInterval: POLL_MS,
  });
  return data;
}
