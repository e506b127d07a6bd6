import type { Shift } from '../../gen/millpool/v1/capacity_pb';
import type { Translate } from '../../i18n';

export type WeeklyShift = Pick<Shift, 'weekdays' | 'startMinute' | 'endMinute'>;

/** A shift as its form holds it, with times as HH:mm. */
export interface ShiftValues {
  weekdays: number[];
  start: string;
  end: string;
}

export const WEEKDAYS: number[] = [1, 2, 3, 4, 5, 6, 7];
export const DAY_SHIFT: ShiftValues = { weekdays: [1, 2, 3, 4, 5], start: '08:00', end: '17:00' };

export function weekdayName(t: Translate, weekday: number): string {
  return t('Mon Tue Wed Thu Fri Sat Sun'.split(' ')[weekday - 1]!, `周${'一二三四五六日'[weekday - 1]}`);
}

function clock(minute: number): string {
  return [Math.floor(minute / 60), minute % 60].map((part) => `${part}`.padStart(2, '0')).join(':');
}

export function shiftText(t: Translate, { weekdays, startMinute, endMinute }: WeeklyShift): string {
  const days = WEEKDAYS.filter((day) => weekdays.includes(day));
  const names = days.map((day) => weekdayName(t, day));
  const isRun = days.length > 2 && days.at(-1)! - days[0]! === days.length - 1;
  const run = days.length === 7 ? t('Every day', '每天') : `${names[0]}${t('–', '至')}${names.at(-1)}`;
  const end =
    endMinute > startMinute ? clock(endMinute) : t(`${clock(endMinute)} next day`, `次日 ${clock(endMinute)}`);
  return `${isRun ? run : names.join(t(', ', '、'))} ${clock(startMinute)}–${end}`;
}

export function shiftsText(t: Translate, shifts: WeeklyShift[]): string {
  return shifts.map((shift) => shiftText(t, shift)).join(t('; ', '；'));
}

export function shiftValues({ weekdays, startMinute, endMinute }: WeeklyShift): ShiftValues {
  return { weekdays, start: clock(startMinute), end: clock(endMinute % 1440) };
}

/** Undefined while a row is incomplete. */
export function shiftsOf(rows: Partial<ShiftValues>[]): WeeklyShift[] | undefined {
  const minute = (time: string): number => Number(time.slice(0, 2)) * 60 + Number(time.slice(3, 5));
  const shifts = rows.flatMap(({ weekdays, start, end }) =>
    weekdays?.length && start && end ? [{ weekdays, startMinute: minute(start), endMinute: minute(end) || 1440 }] : [],
  );
  return shifts.length === rows.length ? shifts : undefined;
}
