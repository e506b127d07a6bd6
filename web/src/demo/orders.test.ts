import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { BookingSchema } from '../gen/millpool/v1/booking_pb';
import { onTime } from './orders';

test('an order that is late by the clock is not on time, whatever its plan says', () => {
  const planned = { completesAtS: 100n, promise: { byS: 200n } };
  const bookings = [planned, { ...planned, lateS: 50n }].map((fields) => create(BookingSchema, fields));

  expect(onTime(bookings)).toBe('1 / 2');
});
