import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { type Booking, BookingSchema } from '../gen/millpool/v1/booking_pb';
import { WindowSchema } from '../gen/millpool/v1/common_pb';
import { completionsAfterWaiting, longestQueue } from './outage';

function booking(machineId: string, startS: bigint, endS: bigint, fixPlants = false): Booking {
  const order = { quantity: 1, route: [{}, { setupS: 5 }], options: { fixPlants } };
  return create(BookingSchema, { order, completesAtS: endS + 5n, assignments: [{ machineId, startS, endS }] });
}

test('the scene stops the candidate with the most work that can move', () => {
  const gauge = [0n, 10n, 20n].map((startS) => booking('gauge', startS, startS + 10n));
  const tied = [0n, 10n].map((startS) => booking('lathe', startS, startS + 10n, true));
  const free = booking('mill', 0n, 10n);

  const queue = longestQueue([...gauge, ...tied, free], new Set(['lathe', 'mill']), 100);
  expect(queue.map((queued) => queued.booking)).toEqual([free]);
});

test('without replanning, the orders queue up in the open time after the repair', () => {
  const open = [0n, 100n, 200n].map((startS) => create(WindowSchema, { startS, endS: startS + 50n }));
  const bookings = [booking('mill', 0n, 30n), booking('mill', 30n, 110n), booking('mill', 110n, 150n)];
  const queue = longestQueue(bookings, new Set(['mill']), 200);

  expect(completionsAfterWaiting(queue, open, 110)).toEqual([145, 225, Infinity]);
});
