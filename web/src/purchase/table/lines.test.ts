import { create, toBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { BookingSchema, BookingStatus } from '../../gen/millpool/v1/booking_pb';
import { PlanOrderListRequestSchema } from '../../gen/millpool/v1/order_list_pb';
import { OrderRowSchema } from '../../gen/millpool/web/v1/web_pb';
import { isActionable, linesOf, oneList } from './lines';

test.each([
  [BookingStatus.CONFIRMED, 'abc', [], 'unchanged', false],
  [BookingStatus.CONFIRMED, 'revised', [], 'changed', true],
  [BookingStatus.COMPLETED, 'revised', [], 'unchanged', false],
  [BookingStatus.CANCELLED, 'abc', ['quantity'], 'changed', false],
])('only an open booking is amended, also for a new drawing: %#', (status, content, differences, ...expected) => {
  const booking = create(BookingSchema, {
    id: 'b1',
    status,
    order: { details: { drawings: [{ name: 'a.pdf', bytes: 3n }] } },
  });
  const row = create(OrderRowSchema, { bookingId: 'b1', drawingNames: ['a.pdf'], differences });
  const [line] = linesOf([row], [booking], [new File([content], 'a.pdf')]);
  expect([line.standing, isActionable(line)]).toEqual(expected);
});

test.each([0, 1000])(
  'a list stays within the limits and takes the most urgent, with notes of %d characters',
  (length) => {
    const rows = Array.from({ length: 5001 }, (_, index) =>
      create(OrderRowSchema, {
        requestId: 'r'.repeat(64),
        order: { dueS: BigInt(9000 - index), details: { note: '注'.repeat(length) } },
      }),
    );
    const orders = oneList(linesOf(rows, [], [])).map(({ row: { requestId, order } }) => ({ requestId, order }));
    expect(orders.length).toBeLessThanOrEqual(5000);
    expect(orders.at(-1).order.dueS).toBe(4000n);
    expect(toBinary(PlanOrderListRequestSchema, create(PlanOrderListRequestSchema, { orders })).length).toBeLessThan(
      3 << 20,
    );
  },
);
