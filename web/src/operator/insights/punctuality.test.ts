import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { BookingSchema, BookingStatus } from '../../gen/millpool/v1/booking_pb';
import { PlanSummarySchema } from '../../gen/millpool/v1/plan_pb';
import { punctualityOf } from './punctuality';

test('a late order that is made but not sent takes nothing from the open ones', () => {
  const open = create(BookingSchema, { status: BookingStatus.CONFIRMED });
  const unsent = create(BookingSchema, { status: BookingStatus.COMPLETED });
  const summary = create(PlanSummarySchema, { bookingsOpen: 2 });

  expect(punctualityOf(summary, [open, open, unsent])).toEqual({ onTime: 0, tight: 0, atRisk: 3 });
  expect(punctualityOf(summary, [unsent])).toEqual({ onTime: 2, tight: 0, atRisk: 1 });
});
