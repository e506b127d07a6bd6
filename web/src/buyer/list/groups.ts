/** Everything that a buyer has bought or is buying, as lines under its own order numbers. */

import type { Booking } from '../../gen/millpool/v1/booking_pb';
import type { Enquiry } from '../../gen/millpool/v1/parts_pb';
import type { PurchaseSummary, RowSummary } from '../../gen/millpool/v1/purchase_pb';
import type { QuotationSummary } from '../../gen/millpool/v1/quotation_pb';
import { purchaseIdOf } from '../../purchase/paths';

/** What comes before a booking. */
export interface Buying {
  purchases: PurchaseSummary[];
  quotations: QuotationSummary[];
  enquiries: Enquiry[];
}

export type Line =
  | { kind: 'order'; booking: Booking }
  /** A row without a known booking. A purchase without rows has one line too. */
  | { kind: 'row'; purchaseId: string; row?: RowSummary }
  /** The last two were made without a purchase. */
  | { kind: 'quotation'; quotation: QuotationSummary }
  | { kind: 'enquiry'; enquiry: Enquiry };

export interface Group {
  /** The buyer's own number, or else Millpool's id. */
  number: string;
  /** The purchase that has this number. */
  purchaseId?: string;
  /** Millpool's ids of its purchases and quotations, for searching. */
  ids: string[];
  /** Its latest booking or change. */
  atS: bigint;
  lines: Line[];
}

/** The newest group comes first. Its orders keep their sequence, and stand before what is not booked. */
export function groupsOf(bookings: Booking[], { purchases, quotations, enquiries }: Buying): Group[] {
  const groups = new Map<string, Group>();
  function add(number: string, atS: bigint, lines: Line[]): Group {
    const group = groups.get(number) ?? { number, ids: [], atS, lines: [] };
    if (atS > group.atS) group.atS = atS;
    group.lines.push(...lines);
    groups.set(number, group);
    return group;
  }

  const numbers = new Set(purchases.map(numberOf));
  for (const booking of bookings) {
    const reference = booking.order!.reference.trim();
    const number = numbers.has(reference) ? reference : booking.purchaseNumber || reference;
    add(number || booking.id, booking.createdAtS, [{ kind: 'order', booking }]);
  }

  const bookingIds = new Set(bookings.map(({ id }) => id));
  const byPurchase = new Map<string, Group>();
  for (const purchase of [...purchases].reverse()) {
    const group = add(numberOf(purchase), purchase.updatedAtS, rowLines(purchase, bookingIds));
    group.purchaseId = purchase.id;
    group.ids.push(purchase.id);
    byPurchase.set(purchase.id, group);
  }

  for (const quotation of quotations) {
    const { number, title, createdAtS, purchaseId, bookedLines, lines } = quotation;
    const isOpen = !byPurchase.has(purchaseId) && bookedLines < lines;
    const group = isOpen ? add(title || number, createdAtS, [{ kind: 'quotation', quotation }]) : undefined;
    (group ?? byPurchase.get(purchaseId))?.ids.push(number);
  }

  for (const enquiry of enquiries.filter(({ order, bookingId }) => !purchaseIdOf(order) && !bookingId))
    add(enquiry.order!.reference.trim() || enquiry.id, enquiry.askedAtS, [{ kind: 'enquiry', enquiry }]);

  return [...groups.values()].reverse().sort((a, b) => Number(b.atS - a.atS));
}

function numberOf({ number, id }: PurchaseSummary): string {
  return number.trim() || id;
}

function rowLines({ id: purchaseId, rows }: PurchaseSummary, bookingIds: Set<string>): Line[] {
  if (rows.length === 0) return [{ kind: 'row', purchaseId }];

  const unlisted = rows.filter(({ booking }) => !booking || !bookingIds.has(booking.bookingId));
  return unlisted.map((row) => ({ kind: 'row', purchaseId, row }));
}
