/** The demo's banner and scenes, on a small alliance with the demo's logins. */

import type { Page } from '@playwright/test';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { PeopleService } from '../src/gen/millpool/v1/people_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { addPlant, book, id } from './support/seed';
import { button } from './support/shop';
import { expect, test } from './support/test';

const PEOPLE = [
  { login: 'operator', role: Role.OPERATOR },
  { login: 'auditor', role: Role.AUDITOR },
  { login: 'buyer', role: Role.BUYER, companyId: 'visitor', companyName: '岚鸢机器人' },
  { login: 'plant', role: Role.MEMBER, companyId: 'jialing' },
];

let cluster: Cluster;
test.afterEach(() => cluster.stop());

/** Two plants and one order, which is due before a stopped machine is back. Opens the address that the demo prints. */
async function start(page: Page, isDemo: boolean) {
  const args = () => [...midMonthClock(2)(), '--demo', `${isDemo}`];
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args });
  await addPlant(cluster, 'jialing', '嘉陵精密', ['mill', 'five-axis'], 120);
  await addPlant(cluster, 'beibei', '北碚机械', ['mill', 'five-axis'], 200);
  for (const person of PEOPLE) {
    const request = { requestId: id(), person: { ...person, name: person.login }, password: 'millpool-demo' };
    await cluster.client(PeopleService).invitePerson(request);
  }

  const { nowMs } = (await (await fetch(`${cluster.url}/auth/session`)).json()) as { nowMs: string };
  await book(cluster, 'buyer:visitor', { dueS: BigInt(nowMs) / 1000n + 23n * 3600n, details: { part: '安装底板' } });
  await page.goto(`${cluster.url}/sign-in?demo=start`);
}

const title = (page: Page) => page.getByRole('heading', { level: 1 });
const banner = (page: Page) => page.getByRole('complementary', { name: 'Demo' });
const figure = (page: Page, name: string) => page.getByRole('group', { name, exact: true });

test('the demo opens on the results, and its banner switches roles', async ({ page }) => {
  await start(page, true);
  await expect(title(page)).toHaveText('Results');
  await expect(page.getByRole('main')).toContainText('Millpool sells machine shops’ idle hours');
  await expect(figure(page, 'Pool orders on time')).toContainText('1 / 1');
  await expect(figure(page, 'A plant earns')).toContainText(/¥0 to ¥[1-9]/);
  await expect(figure(page, 'Own orders on time')).toContainText('Shown once three plants have some');
  await expect(figure(page, 'Production cost')).toContainText(/First come(¥[1-9]\d+)Millpool\1$/);
  await expect(banner(page)).toContainText('An hour passes in 30 min.');

  for (const role of ['Buyer', 'Plant', 'Auditor', 'Operator']) {
    await button(banner(page), role).click();
    await expect(button(banner(page), role)).toHaveAttribute('aria-pressed', 'true');
    await expect(title(page)).not.toHaveText(/not found/i);
  }

  await button(banner(page), 'More').click();
  await page.getByRole('menuitem', { name: 'Follow a shaft' }).click();
  await expect(title(page)).toContainText('PO-1');

  await button(page, 'Hide').click();
  await page.reload();
  await expect(button(page, 'Try')).toBeVisible();
  await expect(button(page, 'Break a machine')).toHaveCount(0);
});

test('each scene signs in as its role, and shows before and after', async ({ page }) => {
  const dialog = page.getByRole('dialog');
  const cells = (name: string) => dialog.getByRole('row', { name }).getByRole('cell');
  await start(page, true);
  await expect(title(page)).toHaveText('Results');

  await button(page, 'Break a machine').click();
  await button(dialog, 'Stop it for three days').click();
  await expect(dialog.getByRole('status')).toHaveText('Replanning…');
  await expect(cells('安装底板')).toHaveText(['安装底板', /late$/, /On time北碚机械/], { timeout: 30_000 });
  await expect(figure(page, 'On time without replanning')).toContainText('0 / 1');
  await expect(figure(page, 'On time after replanning')).toContainText('1 / 1');
  await button(dialog, 'Close').click();

  await addPlant(cluster, 'banan', '巴南机械', ['mill'], 150);
  await button(page, 'Add a rush order').click();
  await button(dialog, 'Book it as a rush order').click();
  await expect(cells('Machines')).toHaveText(['1', '2']);
  await expect(dialog).toContainText(/The cheapest single machine asks ¥3,6\d\d\.\d\d, by /);
  await expect(cells('Other orders on time')).toHaveText(['1 / 1', '1 / 1']);
  const { bookings } = await cluster.client(BookingService).listBookings({});
  expect(bookings.map(({ buyer }) => buyer)).toEqual(['visitor', 'visitor']);
  await dialog.getByRole('link', { name: 'Show it on the plan' }).click();

  await button(page, 'Catch up a late plant').click();
  await expect(dialog).toContainText('No order is late.');
  await button(dialog, 'Keep the plan').click();

  await button(page, 'Drop a sample model').click();
  await button(dialog, 'Drop the model').click();
  await expect(page.getByRole('main')).toContainText(/¥[\d,.]+\s*(–|to)\s*¥?\d/);
});

// `millpool-demo --seconds N` calls the real route, and checks the failover.
test('the banner shows the failover that the demo program reports', async ({ page }) => {
  const json = { killedNode: 1, newLeader: 3, takeoverMs: 840, bookings: 12, bookingsLost: 0 };
  await page.route('**/demo/failover', (route) => route.fulfill({ json }));
  await start(page, true);
  await expect(title(page)).toHaveText('Results');

  await button(page, 'Kill the leader').click();
  await expect(page.getByRole('dialog')).toContainText('Node 1 leads.');
  await button(page, 'Kill it while buyers book').click();
  await expect(figure(page, 'Took over')).toContainText('Node 3After 0.8 s');
  await expect(figure(page, 'Bookings lost')).toContainText('0Of 12');
  await expect(page.getByRole('dialog')).toContainText('Node 3 leads.');
});

test('outside the demo, its addresses sign nobody in and load none of its code', async ({ page }) => {
  const loaded: string[] = [];
  page.on('request', (request) => loaded.push(request.url()));
  await start(page, false);

  await page.getByLabel('Email or phone').fill('operator');
  await page.getByLabel('Password', { exact: true }).fill('millpool-demo');
  await button(page, 'Sign in').click();
  await expect(title(page)).toHaveText('Pool plan');

  await page.goto(`${cluster.url}/plan?demo=breakdown`);
  await expect(figure(page, 'Open bookings')).toBeVisible();
  await expect(banner(page).or(page.getByRole('dialog'))).toHaveCount(0);
  expect(loaded.filter((url) => /DemoBanner|Breakdown/.test(url))).toEqual([]);

  const kill = await page.request.post(`${cluster.url}/demo/failover`, { headers: { 'x-requested-with': 'test' } });
  expect(kill.ok()).toBe(false);
});
