/** Wall-clock dates and times of a plant. Nothing here depends on the browser's time zone. */

export const HOUR_S = 3600;
export const DAY_S = 86_400;

const formats = new Map<string, Intl.DateTimeFormat>();

/** YYYY-MM-DDTHH:mm in `zone`, as a datetime-local input holds it. */
export function wallTime(seconds: number | bigint, zone: string): string {
  let format = formats.get(zone);
  if (!format) {
    const two = '2-digit';
    const fields = { year: 'numeric', month: two, day: two, hour: two, minute: two, hourCycle: 'h23' } as const;
    formats.set(zone, (format = new Intl.DateTimeFormat('en', { ...fields, timeZone: zone })));
  }
  const part = Object.fromEntries(format.formatToParts(Number(seconds) * 1000).map(({ type, value }) => [type, value]));
  return `${part.year}-${part.month}-${part.day}T${part.hour}:${part.minute}`;
}

/** YYYY-MM-DD in `zone`. */
export function wallDate(seconds: number | bigint, zone: string): string {
  return wallTime(seconds, zone).slice(0, 10);
}

export function isDate(text: string | undefined): text is string {
  return /^2\d{3}-\d\d-\d\d$/.test(text ?? '') && !Number.isNaN(Date.parse(text!));
}

const asUtc = (wall: string): number => Date.parse(`${wall}Z`) / 1000;

/** The moment of a wall time; NaN if it is incomplete. A repeated time is the earlier one, and a skipped time moves forward. */
export function secondsOf(wall: string | undefined, zone: string): number {
  const utc = asUtc(wall ?? '');
  if (!isDate(wall?.slice(0, 10)) || Number.isNaN(utc)) return NaN;
  const withOffsetAt = (at: number): number => utc - (asUtc(wallTime(at, zone)) - at);
  const [before, after] = [withOffsetAt(utc - DAY_S), withOffsetAt(utc + DAY_S)];
  return [before, after].find((at) => wallTime(at, zone) === wall) ?? before;
}

export function midnight(date: string, zone: string): number {
  return secondsOf(`${date}T00:00`, zone);
}

export function addDays(date: string, days: number): string {
  return new Date(Date.parse(date) + days * DAY_S * 1000).toISOString().slice(0, 10);
}

/** 1 for Monday to 7 for Sunday. */
export function weekdayOf(date: string): number {
  return new Date(date).getUTCDay() || 7;
}

/** How many days there are from `first` to `last`, with both. */
export function dayCount(first: string, last: string): number {
  return (Date.parse(last) - Date.parse(first)) / 1000 / DAY_S + 1;
}
