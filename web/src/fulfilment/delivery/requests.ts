/** From a delivery's forms to their steps. */

import { create } from '@bufbuild/protobuf';
import type { Drawing } from '../../gen/millpool/v1/booking_pb';
import { Action, type ActRequest, ActRequestSchema, type Remedy } from '../../gen/millpool/v1/fulfilment_pb';
import { parseNumber, SYMBOLS } from '../../lib/number';
import type { Values } from '../request';
import type { Line } from './lines';

export interface SendValues extends Pick<Values, 'arrangedBy' | 'carrier' | 'trackingNumber'> {
  /** By line. */
  pieces: string[];
}

export interface LineValues {
  /** Absent if the line is signed for already. */
  received?: string;
  rejected?: string;
  reason?: string;
  wantedRemedy?: Remedy;
  jobId?: number;
}

export interface ReceiveValues {
  lines?: (LineValues | undefined)[];
  inspectsLater?: boolean;
}

export function countOf(text: string | undefined): number {
  return text?.trim() ? parseNumber(text, SYMBOLS.pieces) : 0;
}

export function sendings(lines: Line[], values: SendValues): ActRequest[] {
  const all = lines.map(({ transfer }, index) =>
    create(ActRequestSchema, {
      bookingId: transfer.bookingId,
      subjectId: transfer.id,
      action: Action.SEND,
      pieces: countOf(values.pieces[index]),
      arrangedBy: values.arrangedBy,
      carrier: values.carrier?.trim(),
      trackingNumber: values.trackingNumber?.trim(),
    }),
  );
  // To the API, 0 pieces would mean all of them.
  return all.filter(({ pieces }) => pieces > 0);
}

/** A lot is inspected as a whole, on its last line. The other lines have 0. */
export function piecesToInspect(lines: Line[], values: ReceiveValues, index: number): number {
  const isOfLot = ({ transfer }: Line): boolean => transfer.bookingId === lines[index]?.transfer.bookingId;
  if (values.inspectsLater || lines.slice(index + 1).some(isOfLot)) return 0;

  const arrived = ({ transfer }: Line, at: number): number =>
    transfer.receivedAtS ? transfer.piecesReceived : countOf(values.lines?.[at]?.received) || 0;
  return lines.reduce((sum, line, at) => sum + (isOfLot(line) ? arrived(line, at) : 0), 0);
}

function receipt({ transfer }: Line, { received }: LineValues): ActRequest[] {
  const pieces = countOf(received);
  const action = pieces > 0 ? Action.RECEIVE : Action.REPORT_NOT_RECEIVED;
  if (transfer.receivedAtS || !transfer.actions.includes(action)) return [];

  return [create(ActRequestSchema, { bookingId: transfer.bookingId, subjectId: transfer.id, action, pieces })];
}

function inspection({ transfer, lot }: Line, values: LineValues, files: Drawing[] | undefined): ActRequest {
  const { rejected, reason, wantedRemedy, jobId } = values;
  const subject = { bookingId: transfer.bookingId, subjectId: lot?.id };
  const pieces = countOf(rejected);
  if (pieces === 0) return create(ActRequestSchema, { ...subject, action: Action.ACCEPT_PARTS });

  const rejection = { action: Action.REJECT_PARTS, pieces, text: reason?.trim(), wantedRemedy, jobId, files };
  return create(ActRequestSchema, { ...subject, ...rejection });
}

/** `photos` are by line. */
export function receipts(lines: Line[], values: ReceiveValues, photos: Drawing[][]): ActRequest[] {
  return lines.flatMap((line, index) => {
    const typed = values.lines?.[index] ?? {};
    const isInspected = piecesToInspect(lines, values, index) > 0;
    return [...receipt(line, typed), ...(isInspected ? [inspection(line, typed, photos[index])] : [])];
  });
}
