import { isTransient, problemOf } from '../../api/problem';
import { type BookResponse, Objective, type Option, type Order } from '../../gen/millpool/v1/booking_pb';
import { load, save } from '../../lib/storage';
import { bookingService } from '../../orders/api';

export interface Purchase {
  order: Order;
  option: Option;
  holdS: number;
  /** Keeps the option's terms and its price as a limit, but not its date. */
  anyDate?: boolean;
}

export function objectiveOf({ bestFor }: Option): Objective {
  return bestFor.includes(Objective.CHEAPEST) ? Objective.CHEAPEST : (bestFor[0] ?? Objective.CHEAPEST);
}

/**
 * Books the draft. A request whose outcome is unknown leaves its id for the next one, even after a reload or with another
 * option, so a draft never becomes two bookings: the server repeats its response, or refuses with REQUEST_ID_REUSED.
 */
export async function book(
  login: string,
  { order, option, holdS, anyDate }: Purchase,
  freshId: string,
): Promise<BookResponse> {
  const key = `unsettled.${login}`;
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
