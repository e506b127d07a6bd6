import { expect, test } from 'vitest';
import { lotTitle } from './words';

test.each([
  ['PO-2701', '法兰', 'b000003', 'PO-2701 · 法兰'],
  ['PO-2701 法兰', '法兰', 'b000003', 'PO-2701 法兰'],
  ['PO-2701', '1', 'b000003', 'PO-2701 · 1'],
  ['PO-2701', '法兰', 'b000003-2', 'PO-2701 · 法兰 (2)'],
  ['', '', 'b000003-2', 'b000003-2'],
])('the reference %j and the part %j of %s are named %s', (reference, part, bookingId, title) => {
  expect(lotTitle({ reference, part, bookingId })).toBe(title);
});
