import { expect, test } from 'vitest';
import { netFen } from './total';

test('the net amount is that of the statement', () => {
  expect(netFen(45_000n, { vatBp: 1300, feeBp: 300 })).toBe(38_629n);
  expect(netFen(45_000n, { vatBp: 0, feeBp: 0 })).toBe(45_000n);
});
