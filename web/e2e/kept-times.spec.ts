/** How fast a plant made a part with a fixed price stays with the plant. */

import { BillingService } from '../src/gen/millpool/v1/billing_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { LearningService } from '../src/gen/millpool/v1/learning_pb';
import { PartLibraryService } from '../src/gen/millpool/v1/parts_pb';
import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { bookPlates, seedMill } from './support/answered';
import { midMonthClock } from './support/cluster';
import { BUYER, PLANNER } from './support/jobs';
import { expect, test } from './support/screens';
import { id, tokenOf } from './support/seed';

test('the buyer gets no measured times of a part that a plant has priced', async ({ start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster);
  const bookingId = await bookPlates(cluster);

  const plant = await tokenOf(cluster, PLANNER);
  const report = { case: 'finished', value: { bookingId, piecesGood: 20 } } as const;
  await cluster
    .client(ShopFloorService, plant)
    .reportWork({ requestId: id(), machineId: 'jialing-mill-1', report, confirmed: true });
  await cluster
    .client(BillingService, plant)
    .correctUsage({ requestId: id(), bookingId, setupS: 1800, runS: 7200, reason: '工时记录' });

  const learning = cluster.client(LearningService);
  const buyerId = (await cluster.client(BookingService).getBooking({ bookingId })).booking!.buyer;
  expect((await learning.getLearnedTimes({ buyerId })).parts).toMatchObject([{ subject: '转接板', operations: 1 }]);

  const buyer = await tokenOf(cluster, BUYER);
  const { buyers, parts } = await cluster.client(LearningService, buyer).getLearnedTimes({});
  const library = await cluster.client(PartLibraryService, buyer).listParts({});
  expect([buyers, parts]).toEqual([[], []]);
  expect(library.parts.map(({ measured }) => measured)).toEqual([[]]);
});
