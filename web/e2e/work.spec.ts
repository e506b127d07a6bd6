/** A plant's work page on a phone. */

import type { Locator, Page } from '@playwright/test';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { ReviewRule } from '../src/gen/millpool/v1/company_pb';
import { Action } from '../src/gen/millpool/v1/fulfilment_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { act, addShop, BUYER, PLANNER, region, seedRules, trackedOrder } from './support/jobs';
import { addPerson, addPlant, book, id, openAs, report, step, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { stepsOf } from './support/steps';
import { expect, switchLanguage, test } from './support/test';

/** What a phone's browser leaves of its screen. */
const SCREEN = { width: 390, height: 664 };

let cluster: Cluster;
let buyer: string;
test.use({ viewport: SCREEN });
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedRules(cluster);
  buyer = await tokenOf(cluster, BUYER);
});
test.afterEach(() => cluster.stop());

async function bookJob(number: number, route = [step('mill', 30)], isSupplied = false) {
  const { details, options, dueS } = trackedOrder();
  const terms = isSupplied
    ? { options: { fixPlants: true }, supplies: { material: true, delivery: true } }
    : { options };
  const named = { reference: `PO-27${number}`, details: { ...details, part: `法兰 FL-${number}` } };
  return book(cluster, buyer, { ...terms, ...named, route, dueS });
}

/** The button is above the tab bar without scrolling, in both languages. */
async function expectOnFirstScreen(page: Page, action: Locator) {
  const element = (await action.first().elementHandle())!;
  await page.evaluate(() => scrollTo(0, 0));

  for (const heading of ['Work', '任务']) {
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(heading);
    const { y, height } = (await element.boundingBox())!;
    expect(y + height).toBeLessThanOrEqual((await page.getByRole('navigation').boundingBox())!.y);
    await switchLanguage(page);
  }
}

test('the next action is on the first screen, among a dozen offers', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill', 120, ReviewRule.ALL);
  const priceList = { materials: [{ name: '6061', fenPerKg: 3000n }], delivery: { minimumFen: 6000n } };
  await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId: 'jialing', priceList });
  for (let number = 10; number < 22; number++) await bookJob(number, [step('mill')], true);
  await openAs(page, cluster, PLANNER);
  await expect(page.getByText('渝北区工业园')).toHaveCount(2);
  await expect(page.getByRole('link', { name: 'PO-2710' })).toHaveCount(1);
  await expect(region(page, 'Your turn')).toContainText('10 min per piece');
  await expectOnFirstScreen(page, button(page, 'Accept'));

  await act(page, 'Review a new job: PO-2710', 'Accept');
  await act(page, 'PO-2710', 'Start');
  await expectOnFirstScreen(page, button(page, 'Finish'));
  await button(page, 'Show 9 more to do').click();
  await expect(button(page, 'Accept')).toHaveCount(11);
});

test('with 24 jobs, each machine shows now and next', async ({ page }) => {
  const classes = ['lathe', 'mill', 'grinder'];
  await addPlant(cluster, 'jialing', '嘉陵精密', [...classes, 'cmm', 'cmm', 'cmm']);
  await addPerson(cluster, PLANNER, Role.MEMBER, 'jialing');
  for (let number = 0; number < 24; number++) await bookJob(number, [step(classes[number % 3])]);
  await report(cluster, 'jialing-mill-2', { case: 'started', value: { bookingId: 'b000002' } });
  await openAs(page, cluster, PLANNER);

  await expectOnFirstScreen(page, button(page, 'Finish'));
  await expect(page.locator('.work-task')).toHaveCount(6);
  expect(await page.evaluate(() => document.body.scrollHeight)).toBeLessThan(5 * SCREEN.height);
  await button(region(page, 'MILL 2'), 'Show 6 more').click();
  await expect(region(page, 'MILL 2').getByRole('listitem')).toHaveCount(8);
});

test('an overrun is countered from the finish dialog, and paid', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const { id: bookingId } = await bookJob(1);
  await report(cluster, 'jialing-mill-1', { case: 'started', value: { bookingId } });
  await cluster.skipAhead(4 * 3600);
  await openAs(page, cluster, PLANNER);

  await button(page, 'Finish').click();
  const finish = page.getByRole('dialog', { name: 'Finish' });
  await expect(finish).toContainText(/Time worked4 h.*Planned, with setup30 min/);
  await button(finish, 'Counter').click();
  const counter = page.getByRole('dialog', { name: 'Counter' });
  await counter.getByLabel('Time per piece').fill('9');
  await counter.getByLabel('Reason').fill('半分钟做不完');
  await button(counter, 'Counter').click();
  await expect(finish).toContainText('+¥340.00');
  await confirm(page, 'Finish now');
  await act(page, 'Send finished parts', 'Sent');

  await openAs(page, cluster, BUYER);
  await act(page, 'Answer a counter', 'Approve');
  await stepsOf(cluster, bookingId, buyer, ['', '']).perform(buyer, Action.RECEIVE, { pieces: 20 });
  await openAs(page, cluster, BUYER, '/billing');
  // 30 minutes of setup and changeover at 80 yuan an hour, and 3 hours at 120.
  await expect(page.getByRole('main')).toContainText('¥400.00');
});

test('a job that is paused after all its planned time asks for its finish, and can resume', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const [first, second] = [await bookJob(1), await bookJob(2)];
  await report(cluster, 'jialing-mill-1', { case: 'started', value: { bookingId: first.id } });
  await cluster.skipAhead(3600);
  await report(cluster, 'jialing-mill-1', { case: 'started', value: { bookingId: second.id } });
  await openAs(page, cluster, PLANNER);

  const tasks = region(page, 'MILL 1').getByRole('listitem');
  await expect(tasks).toHaveText([/PO-271.*Not reported as finished/, /PO-272.*Running/]);
  await button(page, 'Resume').click();
  await expect(page.getByRole('dialog')).toContainText('This pauses PO-272');
  await confirm(page, 'Resume now');
  await expect(tasks).toHaveText([/PO-271.*Pause/, /PO-272.*Paused, 0 of 20 made/]);
});

test('a job that was never started names its delay and its promise', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const { id: bookingId } = await book(cluster, buyer, {
    ...trackedOrder(),
    dueS: BigInt((await cluster.nowS()) + 86_400),
  });
  const { perform, stored } = stepsOf(cluster, bookingId, buyer, ['', '']);
  await perform(buyer, Action.SEND, { pieces: 20 });
  const { promisedByS } = await stored();
  await cluster.skipAhead(Number(promisedByS) - (await cluster.nowS()) + 25 * 86_400);

  await openAs(page, cluster, PLANNER);
  await expect(region(page, 'MILL 1')).toContainText(/25 days late.*Promised by/);
});

test('a job that the standing rule accepts is announced until it is dismissed', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const notice = page.getByRole('status').filter({ hasText: 'new order' });
  await bookJob(1);
  await openAs(page, cluster, PLANNER);
  await expect(notice).toContainText(/You have a new order.*PO-271 · 法兰 FL-1 · 20 pcs · ¥/);
  await button(notice, 'Got it').click();
  await expect(notice).toHaveCount(0);

  await bookJob(2);
  await openAs(page, cluster, PLANNER);
  await expect(notice.getByRole('link')).toHaveText(['PO-272 · 法兰 FL-2']);
});

test('an offer that ends unaccepted has lapsed, and only accepted work is to be stopped', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill', 120, ReviewRule.ALL);
  const [unanswered, accepted] = [await bookJob(1), await bookJob(2)];
  await openAs(page, cluster, PLANNER);
  await act(page, 'Review a new job: PO-272', 'Accept');
  await expect(region(page, 'MILL 1')).toContainText('PO-272');
  await expect(page.getByText('new order')).toHaveCount(0);

  for (const { id: bookingId } of [unanswered, accepted])
    await cluster.client(BookingService, buyer).cancelBooking({ requestId: id(), bookingId });
  await openAs(page, cluster, PLANNER);
  await expect(page.getByRole('listitem', { name: 'The offer has lapsed: PO-271 · 法兰 FL-1' })).toBeVisible();
  await expect(page.getByRole('listitem', { name: 'Stop work on this job: PO-272 · 法兰 FL-2' })).toBeVisible();

  await openAs(page, cluster, PLANNER, `/jobs/${unanswered.id}`);
  await page.getByRole('button', { name: 'Show all' }).click();
  await expect(page.getByRole('main')).not.toContainText(/stop work/i);
});

test('a plant is led to its price list, and adds a lathe by its name and size', async ({ page }) => {
  await openAs(page, cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'mill'));
  await expectOnFirstScreen(page, page.getByRole('link', { name: 'Open the price list' }));
  await page.getByRole('link', { name: 'Open the price list' }).click();
  await button(region(page, 'Delivery'), 'Add a price').click();
  await expect(button(page, 'Save')).toBeDisabled();
  await page.getByLabel('Minimum per lot').fill('60');
  await confirm(page, 'Save');
  await expect(region(page, 'Delivery')).toContainText('per lot ¥60.00');
  await page.getByRole('link', { name: 'Work' }).click();
  await expect(page.getByText('No work at the moment')).toBeVisible();

  await page.getByRole('link', { name: 'Machines' }).click();
  await button(page, 'Add a machine').click();
  await page.getByLabel('Machine name').pressSequentially('1号数车');
  await page.getByLabel('Machine class').fill('lathe');
  await page.getByTitle('Lathe', { exact: true }).click();
  await page.getByLabel('Turning diameter').fill('320');
  await page.getByLabel('Turning length').fill('750');
  await page.getByLabel(/^Rate/).fill('90');
  await confirm(page, 'Save');
  await expect(page.getByRole('row', { name: '1号数车' })).toContainText(/1hsc.*Φ320 × 750/);
});
