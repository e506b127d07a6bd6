/** Orders that their plant has not started or not sent, as each party sees them on a phone. */

import { BillingService } from '../src/gen/millpool/v1/billing_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { Action } from '../src/gen/millpool/v1/fulfilment_pb';
import { LearningService } from '../src/gen/millpool/v1/learning_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { addShop, BUYER, CONTACT, OPERATOR, PLANNER, region, seedRules, todo } from './support/jobs';
import { book, id, openAs, tokenOf } from './support/seed';
import { bookShafts, stepsOf, TURNER } from './support/steps';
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
  await expect(region(page, 'Progress')).toContainText('LATHE 1 · not started');

  await openAs(page, cluster, OPERATOR, '/orders');
  await expect(region(page, 'At risk').getByRole('listitem')).toHaveText([/The plant has not started$/]);

  await openAs(page, cluster, TURNER);
  await expect(page.locator('.work-task .status-pill')).toHaveCount(1);
});

test('parts that are made and not sent are late everywhere, and are not billed', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const priceList = { delivery: { minimumFen: 6000n } };
  await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId: 'jialing', priceList });
  const { id: bookingId, promise } = await book(cluster, await tokenOf(cluster, BUYER), {
    reference: 'PO-2701',
    details: { ...CONTACT, part: '转接板' },
    dueS: BigInt((await cluster.nowS()) + 2 * DAY_S),
    supplies: { delivery: true },
    options: { fixPlants: true },
  });

  const floor = cluster.client(ShopFloorService, await tokenOf(cluster, PLANNER));
  for (const event of ['started', 'finished'] as const) {
    const report = { case: event, value: { bookingId, piecesGood: 20 } };
    await floor.reportWork({ requestId: id(), machineId: 'jialing-mill-1', report, confirmed: true });
  }
  await cluster.skipAhead(Number(promise!.byS) - (await cluster.nowS()) + 3 * DAY_S);
  expect((await cluster.client(BillingService).getCharges({ bookingId })).totalFen).toBe(0n);

  await openAs(page, cluster, BUYER, '/purchases');
  await expect(page.locator('.risk-banner')).toContainText(/PO-2701.*转接板.*3 days late/);
  await expect(page.getByRole('main').getByText('3 days late', { exact: true }).first()).toBeVisible();

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  const why = page.locator('.at-risk');
  await expect(why.getByRole('listitem')).toHaveText(['The parts are made, but the plant has not sent them.']);
  await expect(why.getByRole('link', { name: '023-0000 0002' })).toBeVisible();

  await openAs(page, cluster, PLANNER);
  await expect((await todo(page, 'Send finished parts: PO-2701 · 转接板')).locator('.overdue')).toBeVisible();

  await openAs(page, cluster, OPERATOR, '/orders');
  await expect(region(page, 'At risk').getByRole('row', { name: 'PO-2701 · 转接板' })).toContainText(
    '3 days late · The parts have not arrived',
  );
  const { total, overdue } = await cluster.client(LearningService).getPromiseHistory({});
  expect([total?.kept, overdue]).toEqual([0, 1]);

  await openAs(page, cluster, OPERATOR, '/insights');
  await expect(page.getByRole('link', { name: '1 at risk' })).toBeVisible();
  await expect(page.getByRole('group', { name: 'Pool orders on time' })).toHaveText(
    /time0 \/ 1As promised · 1 at risk$/,
  );

  const [buyer, plant] = [await tokenOf(cluster, BUYER), await tokenOf(cluster, PLANNER)];
  const { perform } = stepsOf(cluster, bookingId, buyer, [plant, plant]);
  const line = page.getByRole('row', { name: '转接板' });

  await test.step('they stay late on their way', async () => {
    await perform(plant, Action.SEND);
    await openAs(page, cluster, OPERATOR, '/orders');
    await expect(region(page, 'At risk')).toContainText('3 days late');

    await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
    await expect(page.locator('.risk-banner')).toContainText('3 days late');
    await expect(page.locator('.status-pill', { hasText: '3 days late' })).toBeVisible();
    await expect(why).toContainText('The parts left only on');
  });

  await test.step('once they have arrived, the list keeps the promised date and the delay', async () => {
    await openAs(page, cluster, BUYER, '/purchases');
    await expect(line.locator('.status-pill')).toHaveText(['3 days late']);
    const promised = await line.locator('.bought-date').innerText();

    await perform(buyer, Action.RECEIVE);
    await perform(buyer, Action.ACCEPT_PARTS);
    await page.reload();
    await expect(line.locator('.status-pill')).toHaveText(['Completed', '3 days late']);
    await expect(line.locator('.bought-date')).toHaveText(promised);
    await expect(page.locator('.risk-banner')).toHaveCount(0);
  });
});
