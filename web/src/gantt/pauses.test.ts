import { expect, test } from 'vitest';
import { pausesIn } from './pauses';

const span = (start: number, end: number) => ({ start, end });
const shifts = [span(8, 18), span(32, 42), span(56, 66)];

const known = span(0, 100);

test.each([
  ['within a shift', span(8, 18), known, []],
  ['over two nights', span(16, 58), known, [span(18, 32), span(42, 56)]],
  ['past the last shift', span(60, 70), known, [span(66, 70)]],
  ['that begins before the known time', span(0, 34), span(20, 100), [span(20, 32)]],
  ['that ends before the known time', span(0, 5), span(20, 100), []],
  ['that ends after the known time', span(60, 200), span(0, 70), [span(66, 70)]],
])('the pauses of a bar %s', (_, bar, period, pauses) => {
  expect(pausesIn(bar, shifts, period)).toEqual(pauses);
});
