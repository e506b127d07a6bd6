/** Which finished parts of a purchase travel together. */

import { Action, Cargo, type DeliveryLine, type PartTransfer } from '../../gen/millpool/v1/fulfilment_pb';
import type { Translate } from '../../i18n';
import { partName } from '../../parts/name';
import { withLotNumber } from '../words';

/** Parts that are reported as sent within this time are on one vehicle. */
const SAME_TRIP_S = 1800;

export type Line = DeliveryLine & { transfer: PartTransfer };

/** A transfer, or without an id those of a lot that are signed for. */
export interface Anchor {
  bookingId: string;
  id?: number;
}

export function lineName(line: Line): string {
  return withLotNumber(partName(line), line.transfer.bookingId);
}

/** Identifies a transfer. A delivery note has the number of its first line, and statements show the same. */
export function noteNumber({ bookingId, id }: PartTransfer): string {
  return `${bookingId}-T${id}`;
}

function routeOf({ from, to }: PartTransfer): string {
  return JSON.stringify([from?.plantId, from?.name, from?.companyName, to?.companyName, to?.address]);
}

/** Whether two transfers go the same way, and have left together or not at all. */
export function isSameTrip(a: PartTransfer, b: PartTransfer): boolean {
  return Math.abs(Number(a.sentAtS - b.sentAtS)) <= SAME_TRIP_S && routeOf(a) === routeOf(b);
}

export function sharesFee(a: Line, b: Line): boolean {
  return a.deliveryBookingId !== '' && a.deliveryBookingId === b.deliveryBookingId;
}

function isTogether(a: Line, b: Line): boolean {
  const isSameTime = (a.isReady && b.isReady) || a.transfer.dueS === b.transfer.dueS || sharesFee(a, b);
  return isSameTime && isSameTrip(a.transfer, b.transfer);
}

function isAnchor({ transfer }: Line, { bookingId, id }: Anchor): boolean {
  return transfer.bookingId === bookingId && (id === undefined ? transfer.receivedAtS > 0 : transfer.id === id);
}

/** The anchors' lines, and those that travel with them. */
export function travellingWith(lines: Line[], anchors: Anchor[]): Line[] {
  const anchored = lines.filter((line) => anchors.some((anchor) => isAnchor(line, anchor)));
  return lines.filter((line) => anchored.some((other) => isTogether(line, other)));
}

/** The unfinished lines that share the anchors' delivery fee. */
export function unmadeWith(lines: Line[], anchors: Anchor[]): Line[] {
  const anchored = lines.filter((line) => line.isReady && anchors.some((anchor) => isAnchor(line, anchor)));
  return lines.filter((line) => !line.isReady && anchored.some((other) => sharesFee(line, other)));
}

export function unmadeText(unmade: Line[], t: Translate): string {
  const names = unmade.map(lineName).join(t(', ', '、'));
  return t(
    `Not finished yet: ${names}. The delivery fee covers one trip, so send them together if there is time.`,
    `${names} 尚未完工。送货费只含一趟，时间允许时请一并发货。`,
  );
}

/** The lines of a transfer's delivery note. Once its parts are made, it leaves out those that are not. */
export function noteLines(lines: Line[], transfer: PartTransfer): Line[] {
  const isMade = lines.some((line) => isAnchor(line, transfer) && line.isReady);
  return travellingWith(lines, [transfer]).filter(({ isReady }) => isReady || !isMade);
}

/** Each item joins the first group whose first item it matches. */
export function grouped<T>(items: T[], matches: (a: T, b: T) => boolean): [T, ...T[]][] {
  const groups: [T, ...T[]][] = [];
  for (const item of items) {
    const group = groups.find(([first]) => matches(first, item));
    if (group) group.push(item);
    else groups.push([item]);
  }
  return groups;
}

export function deliveriesOf(lines: Line[]): [Line, ...Line[]][] {
  return grouped(lines, isTogether);
}

export function awaitsReceipt(transfer: PartTransfer | undefined): boolean {
  return transfer?.cargo === Cargo.PARTS && !transfer.receivedAtS && transfer.actions.includes(Action.RECEIVE);
}

/** Whether the reader can sign for a line, or inspect what it has signed for. */
export function awaitsBuyer({ transfer, lot, isReady }: Line): boolean {
  if (!transfer.receivedAtS) return isReady && awaitsReceipt(transfer);
  return transfer.piecesReceived > 0 && lot?.acceptedAtS === 0n && lot.actions.includes(Action.ACCEPT_PARTS);
}
