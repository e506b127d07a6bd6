import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OrderStage } from '../gen/millpool/v1/booking_pb';
import { PurchaseSummarySchema, RowStage } from '../gen/millpool/v1/purchase_pb';
import { purchaseMarks } from './marks';

const { ACCEPTED, CANCELLED, IN_DELIVERY, IN_PRODUCTION, TO_INSPECT, UNSPECIFIED } = OrderStage;

test.each([
  ['1 of 2 made, 2 days late', { orderStages: [IN_PRODUCTION, IN_DELIVERY, CANCELLED], lateS: 172_800n }],
  ['To inspect, At risk', { orderStages: [IN_PRODUCTION, TO_INSPECT], atRisk: true }],
  ['In delivery', { orderStages: [ACCEPTED, IN_DELIVERY] }],
  ['Completed', { orderStages: [ACCEPTED, CANCELLED] }],
  ['Cancelled', { orderStages: [CANCELLED] }],
  ['Booked', { orderStages: [UNSPECIFIED] }],
  [
    'Partly booked, 1 expired, 0 of 1 made',
    { orderStages: [IN_PRODUCTION], stages: [RowStage.BOOKED, RowStage.NEEDS_TIMES], expiredRows: 1 },
  ],
])('the list says "%s"', (expected, given) => {
  const purchase = create(PurchaseSummarySchema, { stages: given.orderStages.map(() => RowStage.BOOKED), ...given });
  const marks = purchaseMarks(purchase, (english) => english);

  expect(marks.map(({ text }) => text).join(', ')).toBe(expected);
});
