/** Buying a part again: from its order, its purchase or the library. */

import { isTransient, problemOf } from '../../api/problem';
import { newRequestId } from '../../api/useWrite';
import type { Booking, Order } from '../../gen/millpool/v1/booking_pb';
import { TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { isModel } from '../../inspect/files';
import { bookingService } from '../../orders/api';
import { emptyDraft, machineStep, reorderOf } from '../../orders/form/draft';
import { libraryService } from '../../parts/api';
import type { Row, RowSeed } from './row';

const MAKERS_MAX = 16;

/** An unbooked row with new dates. */
export function copyOf(row: Row): RowSeed {
  const draft = { ...row.draft, due: emptyDraft().due, release: '', deadline: '', exact: {} };
  return { ...row, key: newRequestId(), draft, option: '', plantId: '' };
}

/**
 * The same work with new dates. A plant's price does not follow from minutes, so such a part has no route: the server
 * gives it the last price while that holds.
 */
export function repeatOf(order: Order, isPricedByPlant: boolean, makers?: string[]): RowSeed {
  if (!isPricedByPlant && order.route.length > 0)
    return { draft: reorderOf(order, makers), timesSource: TimesSource.EARLIER_ORDER };

  const draft = { ...reorderOf(order, []), steps: [machineStep()] };
  // The model must not suggest another blank or route.
  const measured = draft.drawings.find(({ name }) => isModel(name))?.sha256 ?? '';
  return { draft, measured };
}

/** The library knows, unless the part has no name or was removed from it. */
async function isPricedByPlant({ details, options }: Order): Promise<boolean> {
  const wasAnswered = options?.answer !== undefined;
  if (!details?.part) return wasAnswered;

  try {
    const { part } = await libraryService.getPart({ number: details.part, revision: details.partRevision });
    return part?.lastPrice !== undefined || (wasAnswered && !!part?.isSaved);
  } catch (error) {
    if (isTransient(problemOf(error))) throw error;
    return wasAnswered;
  }
}

export async function repeatOfOrder(order: Order, makers?: string[]): Promise<RowSeed> {
  return repeatOf(order, await isPricedByPlant(order), makers);
}

function makersOf({ delivery, assignments }: Booking): string[] | undefined {
  return delivery && [...new Set(assignments.map(({ plantId }) => plantId))].slice(0, MAKERS_MAX);
}

/** `asBooked` stands in for a booking that has been purged. */
export async function repeatOfBooking(bookingId: string, asBooked?: Order): Promise<RowSeed> {
  try {
    const { booking } = await bookingService.getBooking({ bookingId });
    return await repeatOfOrder(booking!.order!, makersOf(booking!));
  } catch (error) {
    if (!asBooked || isTransient(problemOf(error))) throw error;
    return repeatOfOrder(asBooked);
  }
}
