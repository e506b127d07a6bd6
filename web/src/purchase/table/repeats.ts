/** Lines that repeat a part that a plant has priced. They have no minutes, so they go into a purchase. */

import type { Order } from '../../gen/millpool/v1/booking_pb';
import { draftOf } from '../../orders/form/draft';
import { hasTime } from '../model/reading';
import { repeatOf } from '../model/repeat';
import type { RowSeed } from '../model/row';
import type { Line } from './lines';

/** The ending of a reference that the import has made up for a line without an order number. */
const MADE_UP_ENDING = /-[\da-f]{10}-\d+$/;

export function isPricedByPlant({ standing, row }: Line): boolean {
  return standing === 'new' && !row.order!.route.every(hasTime);
}

/** The row of a purchase, with the table's quantity and dates. */
export function seedOf(order: Order): RowSeed {
  const seed = repeatOf(order, true);
  const { due, release, deadline, exact } = draftOf(order);

  return { ...seed, draft: { ...seed.draft!, due, release, deadline, exact } };
}

/** The reference of an order with several lines continues with the part and the line. */
function numberOf({ reference, details }: Order): string {
  if (MADE_UP_ENDING.test(reference)) return '';

  const partAt = reference.toLowerCase().lastIndexOf(` ${details?.part.toLowerCase()}`);
  return partAt > 0 ? reference.slice(0, partAt) : reference;
}

/** The order number in the table; empty unless all orders have the same. */
export function commonNumber(orders: Order[]): string {
  const [first = '', ...others] = orders.map(numberOf);
  return others.every((number) => number === first) ? first : '';
}
