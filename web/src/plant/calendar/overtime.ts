/** Overtime in a plant's calendar. */

import type { Offer } from '../../gen/millpool/v1/capacity_pb';
import type { Span } from '../common/period';
import { WEEKDAYS, type WeeklyShift } from './shifts';

const SUGGESTED_MINUTES = 120;
const DAY_MINUTES = 1440;

/** Two hours after each day's last shift, or less if the next shift starts sooner. */
export function suggestedOvertime(shifts: WeeklyShift[]): WeeklyShift[] {
  const on = (weekday: number): WeeklyShift[] => shifts.filter(({ weekdays }) => weekdays.includes(weekday));
  const endOf = ({ startMinute, endMinute }: WeeklyShift): number =>
    endMinute + (endMinute > startMinute ? 0 : DAY_MINUTES);
  const suggested: WeeklyShift[] = [];
  for (const day of WEEKDAYS.filter((day) => on(day).length > 0)) {
    const [start, nextDay] = [Math.max(...on(day).map(endOf)), (day % 7) + 1];
    const end = Math.min(start + SUGGESTED_MINUTES, ...on(nextDay).map(({ startMinute }) => startMinute + DAY_MINUTES));
    if (end <= start) continue;
    const [startMinute, endMinute] = [start % DAY_MINUTES, end % DAY_MINUTES || DAY_MINUTES];
    const weekday = start < DAY_MINUTES ? day : nextDay;
    const same = suggested.find((shift) => shift.startMinute === startMinute && shift.endMinute === endMinute);
    if (same) same.weekdays.push(weekday);
    else suggested.push({ weekdays: [weekday], startMinute, endMinute });
  }
  return suggested;
}

export function overtimeRateFen(rateFenPerHour: bigint, premiumBp: number): number {
  return Math.round((Number(rateFenPerHour) * (10_000 + premiumBp)) / 10_000);
}

export function subtract(spans: Span[], holes: Span[]): Span[] {
  const cut = ({ startS, endS }: Span, hole: Span): Span[] =>
    [
      { startS, endS: Math.min(Number(endS), Number(hole.startS)) },
      { startS: Math.max(Number(startS), Number(hole.endS)), endS },
    ].filter((part) => part.startS < part.endS);
  return holes.reduce((left, hole) => left.flatMap((span) => cut(span, hole)), spans);
}

/** The overtime in one machine's offers that touches `view`. Time that is also lent without a premium is not overtime. */
export function offeredOvertime(offers: Offer[], view: Span): Span[] {
  const windows = (isOvertime: boolean): Span[] =>
    offers
      .filter(({ overtime }) => Boolean(overtime) === isOvertime)
      .flatMap(({ open }) => open.filter(({ startS, endS }) => startS < view.endS && endS > view.startS));
  return subtract(windows(true), windows(false));
}
