import type { Format } from '../../lib/format';
import { wallDate } from './time';

export interface Span {
  startS: number | bigint;
  endS: number | bigint;
}

/** From and to, with the date once if both are on the same day. */
export function period(format: Format, { startS, endS }: Span, zone: string): string {
  const isOneDay = wallDate(startS, zone) === wallDate(endS, zone);
  return `${format.dateTime(startS, zone)} – ${isOneDay ? format.time(endS, zone) : format.dateTime(endS, zone)}`;
}
