/** An order that its plant has not started, as its buyer sees it on a phone. */

import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { Action } from '../src/gen/millpool/v1/fulfilment_pb';
import { LearningService } from '../src/gen/millpool/v1/learning_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { BUYER, seedRules } from './support/jobs';
import { openAs } from './support/seed';
import { bookShafts } from './support/steps';
import { expect, test } from './support/test';

const DAY_S = 86_400;

test.use({ viewport: { width: 390, height: 800 } });

let cluster: Cluster;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedRules(cluster);
});
test.afterEach(() => cluster.stop());

test('an order that was not started has a future date, one reason and a phone number', async ({ page }) => {
  const { bookingId, buyer, turner, perform } = await bookShafts(cluster);
  await perform(buyer, Action.SEND);
  await perform(turner, Action.RECEIVE);
  await cluster.skipAhead(3 * DAY_S);

  const { booking } = await cluster.client(BookingService, buyer).getBooking({ bookingId });
  const { likelyByS } = await cluster.client(LearningService, buyer).getForecast({ bookingId });
  expect(Number(likelyByS - booking!.createdAtS)).toBeGreaterThan(3 * DAY_S);

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  const why = page.locator('.at-risk');
  await expect(why.getByRole('listitem')).toHaveText(['The plant has not started.']);
  await expect(why.getByRole('link', { name: '023-0000 0002' })).toHaveAttribute('href', 'tel:02300000002');
  await expect(why).not.toContainText('more capacity');
});
