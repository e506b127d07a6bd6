/** An order that books a plant's price and lead time, as the buyer and the plant see it on a phone. */

import { FulfilmentService } from '../src/gen/millpool/v1/fulfilment_pb';
import { askForPlates, bookPlates, LEAD_DAYS, QUESTION, REPLY, seedMill } from './support/answered';
import { Cluster, midMonthClock } from './support/cluster';
import { BUYER, OPERATOR, PLANNER, region } from './support/jobs';
import { openAs, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

const DAY_S = 86_400;

test.use({ viewport: { width: 390, height: 800 } });

let cluster: Cluster;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedMill(cluster);
});
test.afterEach(() => cluster.stop());

test('the buyer sees one unit price and no minutes, and amends the order', async ({ page }) => {
  const bookingId = await bookPlates(cluster);
  const main = page.getByRole('main');
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);

  // ¥18 of work and ¥24 of aluminium.
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('PO-2701 · 转接板');
  await expect(region(page, 'Summary')).toContainText('Unit price¥42.00');
  await expect(main).toContainText('20 pcs × ¥42.00¥840.00Freight¥60.00One-off cost¥150.00');
  await expect(main).not.toContainText(/¥18\.00|min per piece/);
  await expect(region(page, 'Messages before the order').locator('.quoted')).toHaveText([QUESTION, REPLY]);
  await expect(page.getByRole('link', { name: 'Buy again' })).toHaveAttribute(
    'href',
    `/purchases/new?again=${bookingId}`,
  );

  await button(page, 'Amend').click();
  await page.getByLabel('Quantity').fill('22');
  await expect(page.getByLabel('Time per piece')).toHaveCount(0);
  await button(page, 'Preview change').click();
  await confirm(page, 'Confirm change');
  await expect(main).toContainText('22 pcs × ¥42.00¥924.00');
});

test('a plant is not late before its lead time ends', async ({ page }) => {
  const bookingId = await bookPlates(cluster);
  const bookedAtS = await cluster.nowS();
  const plant = await tokenOf(cluster, PLANNER);
  const { fulfilment } = await cluster.client(FulfilmentService, plant).getFulfilment({ bookingId });
  const finishByS = Number(fulfilment!.jobs[0].finishByS);
  const ofOperator = await cluster.client(FulfilmentService).getFulfilment({ bookingId });
  expect(ofOperator.fulfilment!.enquiryMessages).toEqual([]);
  expect(Math.round((finishByS - bookedAtS) / DAY_S)).toBe(LEAD_DAYS);

  await openAs(page, cluster, PLANNER);
  await expect(page.getByRole('status').filter({ hasText: 'You have a new order' })).toContainText('PO-2701 · 转接板');

  await cluster.skipAhead(5 * DAY_S);
  const row = page.locator('.work-task');
  await openAs(page, cluster, PLANNER);
  await expect(row.locator('.status-pill')).toHaveText(['Can start now']);
  await expect(row).toContainText(/Finish by .*23/);

  await openAs(page, cluster, PLANNER, `/jobs/${bookingId}`);
  await expect(region(page, 'Next steps')).toContainText(/Finish by .*23/);
  await expect(region(page, 'Messages before the order').locator('.quoted')).toHaveText([QUESTION, REPLY]);
  await expect(page.locator('.overdue')).toHaveCount(0);

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await expect(region(page, 'Progress')).toContainText(/Finish by .*23/);
  await expect(page.locator('.at-risk, .risk-banner, .overdue')).toHaveCount(0);

  await cluster.skipAhead(finishByS - (await cluster.nowS()) + 3600);
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await expect(page.locator('.at-risk').getByRole('listitem')).toHaveText(['The plant has not started.']);
});

test('the operator is told of a part that got no price', async ({ page }) => {
  await askForPlates(cluster);
  await cluster.skipAhead(3 * DAY_S);

  await openAs(page, cluster, OPERATOR, '/todo');
  await expect(region(page, 'Parts without a price').getByRole('listitem')).toHaveText([
    /^渝北机器人 · 20 × .*6061.* · no answer from 嘉陵精密$/,
  ]);
});
