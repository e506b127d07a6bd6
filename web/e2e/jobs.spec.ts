/** Jobs. Each test has its own alliance. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Page } from '@playwright/test';
import { AdminService } from '../src/gen/millpool/v1/admin_pb';
import { AmendmentService } from '../src/gen/millpool/v1/amendment_pb';
import { BookingService, BookingStatus, PauseRule } from '../src/gen/millpool/v1/booking_pb';
import { ReviewRule } from '../src/gen/millpool/v1/company_pb';
import { Action, FulfilmentService } from '../src/gen/millpool/v1/fulfilment_pb';
import { Handover, MaterialSupply } from '../src/gen/millpool/v1/fulfilment_terms_pb';
import { choose, describePart } from './support/buyer';
import { Cluster, midMonthClock } from './support/cluster';
import { act, addShop, BUYER, CONTACT, drawing, insist, OPERATOR, region, seedRules, todo } from './support/jobs';
import { startPurchase } from './support/purchase';
import { book, id, inDays, openAs, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

let cluster: Cluster;
let buyerToken: string;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedRules(cluster);
  buyerToken = await tokenOf(cluster, BUYER);
});
test.afterEach(() => cluster.stop());

function bookJob({
  classes = ['mill'],
  runSPerPiece = 1800,
  firstArticle = false,
  fixPlants = true,
  reference = 'PO-2702 支架',
} = {}) {
  return book(cluster, buyerToken, {
    reference,
    route: classes.map((className) => ({ className, runSPerPiece, pause: PauseRule.BETWEEN_PIECES })),
    details: CONTACT,
    options: {
      materialSupply: MaterialSupply.BUYER_SENDS,
      handover: Handover.DELIVER,
      firstArticle,
      fixPlants: fixPlants && classes.length > 1,
    },
    dueS: inDays(45),
  });
}

const booking = async (bookingId: string) => (await cluster.client(BookingService).getBooking({ bookingId })).booking!;
const tracked = async (bookingId: string) =>
  (await cluster.client(FulfilmentService).getFulfilment({ bookingId })).fulfilment!;

/** The value of a time field in the plants' zone. */
const daysAfter = (atS: bigint, days: number) =>
  new Date((Number(atS) + (days * 24 + 8) * 3600) * 1000).toISOString().slice(0, 16);

/** Lets time pass for the alliance. The page learns the time when it loads. */
async function skipAhead(page: Page, seconds: number) {
  await cluster.skipAhead(seconds);
  await page.reload();
}

test('an ordinary job costs a plant three actions, on a phone', async ({ page }) => {
  const login = await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const { id: bookingId } = await bookJob({ runSPerPiece: 15 });
  const writes: string[] = [];
  page.on('request', (request) => {
    const method = /Service\/(\w+)$/.exec(request.url())?.[1];
    // A preview changes nothing, and has no request id.
    if (method && /[\da-f]{32}/.test(request.postData() ?? '')) writes.push(method);
  });
  await page.setViewportSize({ width: 390, height: 800 });
  await openAs(page, cluster, login, '/work');

  await button(page, 'Start').click();
  await confirm(page, 'Start now');
  await skipAhead(page, 150);
  await button(page, 'Finish').click();
  await confirm(page, 'Finish now');
  await expect(region(page, 'Your turn').getByRole('listitem')).toHaveText([/Send finished parts.*渝北区工业园 8 号/]);
  await button(page, 'Sent').click();
  await confirm(page, 'Sent');

  await expect(page.getByText('Nothing needs you')).toBeVisible();
  expect(writes).toEqual(['ReportWork', 'ReportWork', 'Act']);
  expect((await booking(bookingId)).status).toBe(BookingStatus.COMPLETED);
  expect((await tracked(bookingId)).lots).toMatchObject([{ piecesInTransit: 20 }]);
});

test('a first article is approved, and rejected pieces are remade', async ({ page: plant, newPage }) => {
  const buyer = await newPage();
  await openAs(plant, cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'mill'));
  const { id: bookingId } = await bookJob({ firstArticle: true });
  await openAs(buyer, cluster, BUYER);
  await act(buyer, 'Send material', 'Sent');
  await expect(await todo(plant, 'Start operation 1')).toBeVisible();
  await act(plant, 'Start operation 1', 'Start');
  await act(plant, 'Submit the first article', 'Submit first article', async (dialog) => {
    await dialog.getByLabel('Note').fill('孔径 12.01');
    await expect(button(dialog, 'Submit first article')).toBeDisabled();
    await dialog.getByLabel('Add photos').setInputFiles({ ...drawing('first'), name: '首件报告.pdf' });
  });
  await act(buyer, 'Check the first article', 'Approve first article', (dialog) =>
    expect(dialog).toContainText('孔径 12.01'),
  );
  await act(plant, 'Finish operation 1', 'Finish', insist);
  await act(plant, 'Send finished parts', 'Sent');

  await plant.getByRole('searchbox').fill('法兰');
  await button(plant, 'Search past jobs too').click();
  await expect(plant.getByText('No job matches')).toBeVisible();
  await plant.getByRole('searchbox').fill('渝北 支架');
  await expect(plant.getByRole('listitem')).toContainText('Finished');
  await plant.getByRole('link', { name: '支架' }).click();
  await button(plant, 'Attach inspection report').click();
  await plant.getByLabel('Add photos').setInputFiles({ ...drawing('report'), name: '检验报告.pdf' });
  await confirm(plant, 'Attach inspection report');

  await act(buyer, 'Receive finished parts', 'Received');
  await button(buyer, 'Accept parts').click();
  await expect(buyer.getByRole('link', { name: '检验报告.pdf' })).toBeVisible();
  await confirm(buyer, 'Cancel');
  await act(buyer, 'Inspect the parts', 'Reject pieces', (dialog) => button(dialog, 'Damaged').click());
  await act(plant, 'Answer a rejection', 'Remake');
  await expect
    .poll(async () => (await tracked(bookingId)).lots)
    .toMatchObject([{ piecesRejected: 1 }, { quantity: 1 }]);
});

test('reports are questioned, withdrawn and backdated, and a cancelled job stays', async ({ page }) => {
  const turner = await addShop(cluster, 'jialing', '嘉陵精密', 'lathe');
  const miller = await addShop(cluster, 'beibei', '北碚机械', 'mill');
  const { id: bookingId, createdAtS } = await bookJob({ classes: ['lathe', 'mill'] });
  const dialog = page.getByRole('dialog');
  await openAs(page, cluster, miller, '/work');
  await expect(region(page, 'MILL 1')).toContainText('Waits for parts');
  await button(page, 'Start').click();
  await button(dialog, 'Start now').click();
  await expect(dialog.getByLabel('the report is right')).toBeVisible();
  expect((await booking(bookingId)).assignments[1].startedAtS).toBe(0n);

  await openAs(page, cluster, turner, `/orders/${bookingId}`);
  await button(page, 'Start').click();
  await confirm(page, 'Start now');
  await button(page, 'Withdraw last report').click();
  await confirm(page, 'Withdraw last report');
  const startS = (Math.floor(Number(createdAtS) / 60) + 1) * 60;
  await skipAhead(page, 180);
  await button(page, 'Start').click();
  await dialog.getByText('Enter the real time').click();
  await dialog.getByLabel('Started at').fill(new Date((startS + 8 * 3600) * 1000).toISOString().slice(0, 16));
  await confirm(page, 'Start now');
  expect((await booking(bookingId)).assignments[0].startedAtS).toBe(BigInt(startS));
  await button(page, 'Finish').click();
  await dialog.getByLabel('Scrapped pieces', { exact: true }).fill('2');
  await insist(dialog);
  await confirm(page, 'Finish 2 short');

  await openAs(page, cluster, miller, `/jobs/${bookingId}`);
  await expect(page.getByRole('article')).toContainText('18 pcsarriving, of 20');
  await button(page, 'Start').click();
  await confirm(page, 'Start now');
  await cluster.client(BookingService).cancelBooking({ requestId: id(), bookingId });
  await expect(page.getByRole('article')).toHaveCount(0);
  await button(page, 'All work').click();
  await expect(region(page, 'Your turn').getByRole('listitem', { name: 'Stop work' })).toContainText('Cancelled');
  await act(page, 'Stop work', 'Acknowledge');
  await expect(region(page, 'Your turn').getByRole('listitem')).toHaveText([
    /Send returned pieces.*18 pcs.*渝北区工业园/,
  ]);
});

test('a provisional job has no Start, and a breakdown shows its delay and what it moved', async ({ page }) => {
  const turner = await addShop(cluster, 'jialing', '嘉陵精密', 'lathe');
  const miller = await addShop(cluster, 'beibei', '北碚机械', 'mill');
  const { order } = await bookJob({ classes: ['lathe', 'mill'], runSPerPiece: 18_000, fixPlants: false });
  await openAs(page, cluster, miller, '/work');
  await expect(region(page, 'MILL 1')).toContainText('Provisional');
  await expect(button(page, 'Start')).toHaveCount(0);

  await openAs(page, cluster, turner, '/work');
  await button(page, 'Machine down').click();
  await button(page, 'Spindle fault').click();
  await page.getByLabel('Expected back').fill(daysAfter(order!.dueS, 1));
  await confirm(page, 'Report as down');
  await expect(region(page, 'LATHE 1')).toContainText(/\d+ days late/);

  for (const [login, path] of [
    [turner, '/calendar'],
    [turner, '/planning'],
    [OPERATOR, '/plan'],
  ]) {
    await openAs(page, cluster, login, path);
    await page.getByText('Last disturbance: Machine breakdown').click();
    await expect(page.getByRole('table', { name: 'Moved operations' })).toContainText('LATHE 1');
  }
});

test('an implausible progress report is corrected or confirmed', async ({ page }) => {
  const login = await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const { createdAtS } = await bookJob();
  await openAs(page, cluster, login, '/work');
  await button(page, 'Start').click();
  await confirm(page, 'Start now');

  await button(page, 'Progress').click();
  await page.getByLabel('Good pieces so far', { exact: true }).fill('1');
  await page.getByLabel('New expected end').fill(daysAfter(createdAtS, 20));
  await button(page, 'Report').click();
  await button(page, 'Correct it').click();
  await page.getByLabel('Good pieces so far', { exact: true }).fill('2');
  await button(page, 'Report').click();
  await button(page, 'It is right').click();
  await expect(region(page, 'MILL 1')).toContainText('2 / 20');
});

test('a late answer changes nothing, and an order that nobody takes is cancelled', async ({ page }) => {
  const login = await addShop(cluster, 'jialing', '嘉陵精密', 'mill', 120, ReviewRule.ALL);
  const { id: bookingId } = await bookJob();
  await openAs(page, cluster, login);
  await button(region(page, 'MILL 1'), 'Show 1 more').click();
  await expect(region(page, 'MILL 1')).toContainText('Offered');
  await expect(button(page, 'Start')).toHaveCount(0);
  await button(page, 'Accept').click();
  const accept = button(page.getByRole('dialog'), 'Accept');
  await expect(accept).toBeVisible();
  const decline = {
    bookingId,
    action: Action.DECLINE_JOB,
    subjectId: (await tracked(bookingId)).jobs[0].id,
    text: '产能不足',
  };
  await cluster.client(FulfilmentService, await tokenOf(cluster, login)).act({ requestId: id(), ...decline });
  await accept.click();
  await expect(page.getByRole('dialog').getByRole('alert')).toBeVisible();

  await openAs(page, cluster, BUYER);
  await (await todo(page, 'No plant takes it')).getByRole('link', { name: 'Cancel free' }).click();
  await expect(page.getByText('Job not accepted')).toBeVisible();
  await confirm(page, 'Cancel order');
  await expect(region(page, 'Charges')).toContainText('Nothing was charged');
});

test('a booking needs a contact, honours exclusions and refuses a stale amendment', async ({ page }) => {
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill', 90);
  await addShop(cluster, 'beibei', '北碚机械', 'mill', 200);
  await bookJob({ reference: 'PO-7', runSPerPiece: 15 });
  const dialog = page.getByRole('dialog');
  await openAs(page, cluster, BUYER, '/company');
  await button(region(page, 'Who may make'), 'Edit').click();
  await dialog.getByLabel('Excluded companies').fill('嘉陵');
  await expect(page.locator('.ant-select-item-option-active')).toContainText('嘉陵精密');
  await page.keyboard.press('Enter');
  await confirm(page, 'Save');
  await expect(region(page, 'Who may make')).toContainText('嘉陵精密');

  await startPurchase(page);
  await describePart(page);
  await expect(page.getByRole('article')).toHaveText([/北碚机械/]);
  await choose(page);
  await page.getByRole('button', { name: 'Book for' }).click();
  await expect(page.getByLabel('Delivery address')).toHaveAccessibleDescription('Required');
  await page.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await page.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await page.getByLabel('Your order number').fill('PO-7');
  await page.getByRole('button', { name: 'Book for' }).click();
  await expect(dialog.getByRole('alert')).toContainText(/No drawing is attached.*b000001/);
  await confirm(page, 'Continue anyway');

  await button(page, 'Amend').click();
  await page.getByLabel('Phone or email').fill('023-0000 0009');
  const { id: bookingId, order } = await booking('b000002');
  order!.details!.note = '单件包装';
  await cluster.client(AmendmentService, buyerToken).amendBooking({ requestId: id(), bookingId, order });
  await expect(page.getByText('单件包装')).toBeAttached();
  await button(page, 'Preview change').click();
  await expect(dialog.getByText('Someone else changed this')).toBeInViewport();
});

test('the operator sets the rules, and a plant its review rule and webhook', async ({ page }) => {
  const received: string[] = [];
  const robot = createServer(async (request, response) => {
    received.push(`${request.url} ${await text(request)}`);
    response.end('{"errcode":0}');
  })
    .listen(0, '127.0.0.1')
    .unref();
  await once(robot, 'listening');
  const origin = `http://127.0.0.1:${(robot.address() as AddressInfo).port}`;
  const rules = async () => (await cluster.client(AdminService).getPolicy({})).policy!.fulfilment;
  const login = await addShop(cluster, 'jialing', '嘉陵精密', 'mill');

  await openAs(page, cluster, OPERATOR, '/settings?tab=policy');
  await page.getByText('Advanced settings').click();
  await button(page, 'Restore the recommended settings').click();
  await confirm(page, 'Restore the recommended settings');
  await page.getByLabel('Time to review a job').fill('2');
  await page.getByLabel('Allowed webhook hosts').fill(`${origin}/`);
  await button(page, 'Save policy').click();
  await expect.poll(rules).toMatchObject({ workdays: 5, reviewS: 7200, webhookOrigins: [origin] });

  await openAs(page, cluster, login, '/company');
  await page.getByRole('link', { name: 'Addresses, review rules' }).click();
  await button(page, 'Edit').click();
  await page.getByLabel('Position').fill('106.45，29.6');
  await page.getByLabel('Review above an amount').check();
  await page.getByLabel('Pay above').fill('500');
  await confirm(page, 'Save');
  await expect(region(page, '嘉陵精密')).toContainText(/29.6, 106.45.*¥500.00/);
  await page.goBack();
  await button(page, 'Add a channel').click();
  await page.getByLabel('Name').fill('生产群');
  await page.getByLabel('Webhook URL').fill(origin.replace('http', 'https'));
  await button(page, 'Save').click();
  await expect(page.getByLabel('Webhook URL')).toHaveAttribute('aria-invalid', 'true');
  await page.getByLabel('Webhook URL').fill(`${origin}/send?key=hidden`);
  await confirm(page, 'Save');
  await expect(region(page, 'Notifications')).toContainText(`${origin}/…`);

  await bookJob();
  await act(page, 'Review a new job', 'Accept');
  await expect.poll(() => received.join('\n')).toMatch(/key=hidden .*PO-2702/);
  robot.close();
});
