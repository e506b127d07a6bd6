import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OfferSchema } from '../../gen/millpool/v1/capacity_pb';
import { offeredOvertime, suggestedOvertime } from './overtime';
import { WEEKDAYS } from './shifts';

const shift = (weekdays: number[], from: number, to: number) => ({
  weekdays,
  startMinute: from * 60,
  endMinute: to * 60,
});

test.each([
  [
    'a lunch break and a half day',
    [shift([1, 2, 6], 8, 12), shift([1, 2], 13, 17)],
    [shift([1, 2], 17, 19), shift([6], 12, 14)],
  ],
  ['a night shift', [shift([7], 22, 6)], [shift([1], 6, 8)]],
  ['a shift until midnight', [shift([5], 16, 24)], [shift([6], 0, 2)]],
  ['a short gap', [shift([1], 15, 23), shift([2], 0, 8)], [shift([1], 23, 24), shift([2], 8, 10)]],
  ['work around the clock', [shift(WEEKDAYS, 0, 24)], []],
])('the suggested overtime after %s', (_, shifts, expected) => {
  expect(suggestedOvertime(shifts)).toEqual(expected);
});

test('time that is lent without a premium is not overtime', () => {
  const offers = [
    create(OfferSchema, { open: [{ startS: 8n, endS: 18n }] }),
    create(OfferSchema, {
      open: [
        { startS: 17n, endS: 19n },
        { startS: 41n, endS: 43n },
      ],
      overtime: {},
    }),
  ];
  expect(offeredOvertime(offers, { startS: 0, endS: 24 })).toEqual([{ startS: 18, endS: 19n }]);
});
