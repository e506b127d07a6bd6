import { expect, test } from 'vitest';
import { pausesIn, secondsDuring } from './pauses';

const span = (start: number, end: number) => ({ start, end });
const shifts = [span(8, 18), span(32, 42), span(56, 66)];

test.each([
  ['within a shift', span(8, 18), 0, []],
  ['over two nights', span(16, 58), 0, [span(18, 32), span(42, 56)]],
  ['past the last shift', span(60, 70), 0, [span(66, 70)]],
  ['begun before the known time', span(0, 34), 20, [span(20, 32)]],
  ['ended before the known time', span(0, 5), 20, []],
])('the pauses of a bar %s', (_, bar, knownFrom, pauses) => {
  expect(pausesIn(bar, shifts, knownFrom)).toEqual(pauses);
});

test('only the time within a bar counts', () => {
  expect(secondsDuring(span(16, 35), shifts)).toBe(5);
});
