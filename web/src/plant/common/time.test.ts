import { expect, test } from 'vitest';
import { addDays, dayCount, midnight, secondsOf, wallTime, weekdayOf } from './time';

const utc = (text: string): number => Date.parse(`${text}Z`) / 1000;

test('wall times are those of the given zone', () => {
  expect(wallTime(utc('2027-01-14T16:00'), 'Asia/Shanghai')).toBe('2027-01-15T00:00');
  expect(secondsOf('2027-01-15T08:30', 'Asia/Shanghai')).toBe(utc('2027-01-15T00:30'));
  expect(midnight('2027-01-15', 'Asia/Kathmandu')).toBe(utc('2027-01-14T18:15'));
});

test('a skipped time moves forward, and a repeated time is the earlier one', () => {
  expect(secondsOf('2027-03-28T02:30', 'Europe/Berlin')).toBe(utc('2027-03-28T01:30'));
  expect(secondsOf('2027-03-28T12:00', 'Europe/Berlin')).toBe(utc('2027-03-28T10:00'));
  expect(secondsOf('2027-10-31T02:30', 'Europe/Berlin')).toBe(utc('2027-10-31T00:30'));
});

test.each([undefined, '', '0002-01-15T08:00', '2027-13-01T08:00'])('%s is no time', (text) => {
  expect(secondsOf(text, 'Asia/Shanghai')).toBeNaN();
});

test('dates count across months and leap days', () => {
  expect(addDays('2028-02-28', 2)).toBe('2028-03-01');
  expect(dayCount('2027-02-05', '2027-02-12')).toBe(8);
  expect([weekdayOf('2027-02-07'), weekdayOf('2027-02-08')]).toEqual([7, 1]);
});
