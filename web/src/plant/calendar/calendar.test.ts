import { expect, test } from 'vitest';
import { translators } from '../../i18n';
import { rangesOf, without, withRange } from './days';
import { likelyAction, snapped } from './selection';
import { shiftsOf, shiftText, shiftValues } from './shifts';

test('shifts read as a planner says them', () => {
  const night = { weekdays: [5, 1, 2, 3, 4], startMinute: 1320, endMinute: 360 };
  expect(shiftText(translators.zh, night)).toBe('周一至周五 22:00–次日 06:00');
  expect(shiftText(translators.en, { weekdays: [1, 3, 5], startMinute: 480, endMinute: 1440 })).toBe(
    'Mon, Wed, Fri 08:00–24:00',
  );
});

test('a shift until midnight survives its form, and an incomplete row gives no shifts', () => {
  const shift = { weekdays: [6], startMinute: 0, endMinute: 1440 };
  expect(shiftsOf([shiftValues(shift)])).toEqual([shift]);
  expect(shiftsOf([shiftValues(shift), { weekdays: [], start: '08:00', end: '09:00' }])).toBeUndefined();
});

test('a workday inside a holiday splits it', () => {
  const holiday = { first: '2027-01-30', last: '2027-02-03', worksAsWeekday: 0, name: '春节' };
  const workday = { first: '2027-02-01', last: '2027-02-01', worksAsWeekday: 5, name: '' };
  const days = withRange(withRange([], holiday), workday);
  expect(rangesOf(days)).toEqual([{ ...holiday, last: '2027-01-31' }, workday, { ...holiday, first: '2027-02-02' }]);
  expect(without(days, workday)).toHaveLength(4);
});

test('a drag snaps outwards in either direction, and stays on the board', () => {
  const view = { startS: 1000, endS: 2000 };
  expect(snapped(1450, 1120, view, 100)).toEqual({ startS: 1100, endS: 1500 });
  expect(snapped(500, 9000, view, 100)).toEqual(view);
  expect(snapped(2000, 2000, view, 100)).toEqual({ startS: 1900, endS: 2000 });
});

test('the suggested action follows what the selection covers', () => {
  const selection = { machineIds: ['a'], startS: 0, endS: 100 };
  const span = (startS: number, endS: number) => [{ startS, endS }];
  expect(likelyAction(selection, span(-50, 10), [])).toBe('lend');
  expect(likelyAction(selection, span(30, 60), [])).toBe('block');
  expect(likelyAction(selection, span(0, 20), span(20, 100))).toBe('unblock');
});
