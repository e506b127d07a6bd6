import { isTransient, problemOf } from '../../api/problem';
import { type BookResponse, type Option, type Order } from '../../gen/millpool/v1/booking_pb';
import { load, save } from '../../lib/storage';
import { bookingService } from '../../orders/api';
import { objectiveOf } from './objectives';

export interface Choice {
  order: Order;
  option: Option;
  holdS: number;
  /** Keeps the option's terms and its price as a limit, but not its date. */
  anyDate?: boolean;
}

/**
 * Books a row. A request whose outcome is unknown leaves its id for the next one, even after a reload or with another
 * option, so a row never becomes two bookings: the server repeats its response, or refuses with REQUEST_ID_REUSED.
 */
export async function book(
  rowKey: string,
  { order, option, holdS, anyDate }: Choice,
  freshId: string,
): Promise<BookResponse> {
  const key = `unsettled.${rowKey}`;
  const unsettled = load<string>('sessionStorage', key);
  const requestId = unsettled ?? freshId;
  save('sessionStorage', key, requestId);
  const terms = { objective: objectiveOf(option), priceMaxFen: option.price?.totalFen };
  try {
    const request = {
      requestId,
      order,
      terms,
      holdS,
      ...(anyDate ? { commercialTerms: option.commercialTerms } : { option }),
    };
    const response = await bookingService.book(request, { headers: unsettled ? { 'millpool-in-doubt': '1' } : {} });
    save('sessionStorage', key, undefined);
    return response;
  } catch (error) {
    const problem = problemOf(error);
    if (problem.reason && !isTransient(problem)) save('sessionStorage', key, undefined);
    throw error;
  }
}
