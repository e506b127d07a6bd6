import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../api/client';
import { type GetHolidaysResponse, HolidayService } from '../gen/millpool/v1/holidays_pb';

export const holidayService = clientOf(HolidayService);

/** A buyer's holidays, or with '' the alliance's. */
export function useHolidays(buyerId: string): UseQueryResult<GetHolidaysResponse> {
  return useQuery({ queryKey: ['holidays', buyerId], queryFn: () => holidayService.getHolidays({ buyerId }) });
}
