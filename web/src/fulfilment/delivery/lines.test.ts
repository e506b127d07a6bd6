import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { DeliveryLineSchema } from '../../gen/millpool/v1/fulfilment_pb';
import { type Line, lineName, unmadeWith } from './lines';

const line = (bookingId: string, deliveryBookingId: string, isReady: boolean) =>
  create(DeliveryLineSchema, { transfer: { bookingId, id: 1 }, deliveryBookingId, isReady }) as Line;

test('finished parts wait only for unfinished ones of the same delivery', () => {
  const lines = [line('a', 'a', true), line('b', 'a', false), line('c', 'a', true), line('d', '', false)];
  expect(unmadeWith(lines, [{ bookingId: 'a', id: 1 }]).map(lineName)).toEqual(['b']);
});

test('the sub-lots of a part have different names', () => {
  const lots = ['b000001', 'b000001-2'].map((id) => ({ ...line(id, '', true), part: '底板' }));
  expect(lots.map(lineName)).toEqual(['底板', '底板 (2)']);
});
