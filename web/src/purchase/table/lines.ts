/** The orders of a table, compared with the company's bookings. */

import { toBinary } from '@bufbuild/protobuf';
import { type Booking, OrderSchema } from '../../gen/millpool/v1/booking_pb';
import type { OrderRow } from '../../gen/millpool/web/v1/web_pb';
import type { Translate } from '../../i18n';
import { isOpen } from '../../orders/status';

export interface Line {
  /** The same whenever the table is read. */
  key: string;
  row: OrderRow;
  standing: 'new' | 'changed' | 'unchanged';
  booking?: Booking;
  /** Its drawings that the booking lacks. */
  drawings: File[];
}

export function linesOf(rows: OrderRow[], bookings: Booking[], files: File[]): Line[] {
  const byId = new Map(bookings.map((booking) => [booking.id, booking]));
  const byName = new Map(files.map((file) => [file.name, file]));
  return rows.map((row) => {
    const booking = byId.get(row.bookingId);
    const isAttached = (file: File): boolean =>
      booking?.order?.details?.drawings.some(({ name, bytes }) => name === file.name && Number(bytes) === file.size) ??
      false;
    const takesDrawings = !row.bookingId || (booking && isOpen(booking));
    const drawings = takesDrawings
      ? row.drawingNames.flatMap((name) => byName.get(name) ?? []).filter((file) => !isAttached(file))
      : [];
    const known = row.differences.length + drawings.length > 0 ? 'changed' : 'unchanged';
    return { key: row.bookingId || row.requestId, row, booking, drawings, standing: row.bookingId ? known : 'new' };
  });
}

/** Whether the import can book or amend the line. */
export function isActionable({ standing, booking }: Line): boolean {
  return standing === 'new' || (standing === 'changed' && booking !== undefined && isOpen(booking));
}

export function nameOf({ row: { order, row } }: Line, t: Translate): string {
  return order!.reference || t(`Row ${row}`, `第 ${row} 行`);
}

const LIST_ORDERS_MAX = 5000;
const LIST_BYTES_MAX = 3_000_000;
/** An upper bound for a request id, or for a drawing without its name. */
const ENTRY_BYTES = 100;

/** The lines that fit in one list, in their order. The most urgent are taken first. */
export function oneList(lines: Line[]): Line[] {
  const taken = new Set<Line>();
  let bytes = 0;
  for (const line of [...lines].sort((a, b) => Number(a.row.order!.dueS - b.row.order!.dueS))) {
    bytes += toBinary(OrderSchema, line.row.order!).length + ENTRY_BYTES;
    for (const { name } of line.drawings) bytes += ENTRY_BYTES + 3 * name.length;
    if (bytes > LIST_BYTES_MAX || taken.size === LIST_ORDERS_MAX) break;
    taken.add(line);
  }
  return lines.filter((line) => taken.has(line));
}
