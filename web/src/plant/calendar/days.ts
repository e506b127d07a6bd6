import type { CalendarDay } from '../../gen/millpool/v1/plant_pb';
import { addDays, dayCount } from '../common/time';

export type Day = Pick<CalendarDay, 'date' | 'worksAsWeekday' | 'name'>;

/** Consecutive holidays or make-up workdays that are alike. */
export interface DayRange {
  first: string;
  last: string;
  /** 0 for holidays. */
  worksAsWeekday: number;
  name: string;
}

export function rangesOf(days: Day[]): DayRange[] {
  const ranges: DayRange[] = [];
  for (const { date, worksAsWeekday, name } of [...days].sort((a, b) => a.date.localeCompare(b.date))) {
    const open = ranges.at(-1);
    if (open?.name === name && open.worksAsWeekday === worksAsWeekday && addDays(open.last, 1) === date)
      open.last = date;
    else ranges.push({ first: date, last: date, worksAsWeekday, name });
  }
  return ranges;
}

export function without(days: Day[], { first, last }: DayRange): Day[] {
  return days.filter(({ date }) => date < first || date > last);
}

/** The range replaces whatever was set for its dates. */
export function withRange(days: Day[], range: DayRange): Day[] {
  const { first, last, worksAsWeekday, name } = range;
  const added = Array.from({ length: dayCount(first, last) }, (_, n) => ({
    date: addDays(first, n),
    worksAsWeekday,
    name,
  }));
  return [...without(days, range), ...added].sort((a, b) => a.date.localeCompare(b.date));
}

/** Whether every day of a range is the alliance's, unchanged. */
export function isInherited(range: DayRange, allianceDays: Day[]): boolean {
  return withRange([], range).every((day) =>
    allianceDays.some(
      ({ date, worksAsWeekday, name }) =>
        date === day.date && worksAsWeekday === day.worksAsWeekday && name === day.name,
    ),
  );
}
