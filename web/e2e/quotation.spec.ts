import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { inCapitals } from '../src/billing/money';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { Cargo, FulfilmentService } from '../src/gen/millpool/v1/fulfilment_pb';
import { QuotationService } from '../src/gen/millpool/v1/quotation_pb';
import {
  fillContact,
  listPrices,
  makeAndDeliver,
  savePart,
  seedMill,
  select,
  storeBasket,
  storedBasket,
} from './support/basket';
import { choose, describePart, unfold } from './support/buyer';
import { type Cluster, midMonthClock } from './support/cluster';
import { pdf } from './support/files';
import { BUYER, region } from './support/jobs';
import { addFromLibrary, bookButton, namePart, orderLinks, parts, saved, startPurchase } from './support/purchase';
import { expect, row, test } from './support/screens';
import { addPerson, addPlant, id, openAs, order, tokenOf } from './support/seed';
import { button, confirm, showEntries } from './support/shop';

const MARKUP = '<img src=x onerror=alert(1)>支架';

const go = (page: Page, name: string) => page.getByRole('navigation').getByRole('link', { name }).click();
const fenOf = (text: string) => BigInt(text.replace(/\D/g, ''));
const bookingsOf = async (cluster: Cluster, node = 0) =>
  (await cluster.client(BookingService, cluster.operatorToken, node).listBookings({})).bookings;

test('three parts with supplied material go from a quotation to the statement', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster);
  await listPrices(cluster);
  await savePart(cluster, 'DB-300');
  const [dialog, sheet] = [page.getByRole('dialog'), page.getByRole('article', { name: 'Quotation' })];

  await test.step('parts come from the form and the library', async () => {
    await openAs(page, cluster, BUYER, '/purchases/new');
    await page.getByLabel('Drop drawings').setInputFiles(pdf('支架.pdf'));
    await describePart(page);
    await button(page, 'Add outside step').click();
    await page.getByLabel('Include outside steps').check();
    await page.getByLabel('Process').fill('阳极氧化');
    await expect(page.getByRole('img', { name: 'Picture of' })).toBeVisible();
    await page.reload();
    // 20 blanks of 0.81 kg at ¥30.
    await expect(page.getByRole('article', { name: 'Cheapest' })).toContainText(
      'Material¥486.00Outside steps¥80.00Delivery¥60.00',
    );
    await expect(region(page, 'Your quote')).toContainText('you send nothing');
    await namePart(page, MARKUP, [20, 50, 100, 200]);
    await button(page, 'Add a part').click();
    await describePart(parts(page).last());
    await namePart(page, '端盖', [5, 10]);
    await addFromLibrary(page, '底板', [3]);
    await addFromLibrary(page, '多余', [1]);
  });

  const quotedFen = await test.step('the purchase is edited, and stays with its company', async () => {
    await button(region(page, '多余'), 'Remove part').click();
    await button(page, 'Remove for good').click();
    await namePart(page, '底板', [10, 2.5]);
    await expect(region(page, '底板').getByLabel('Quantity 2')).toHaveAccessibleDescription(/whole number/);
    await namePart(page, '底板', [10, 30]);
    await region(page, '端盖').getByRole('radio', { name: '10 pcs' }).check();
    await saved(page);

    const { pathname } = new URL(page.url());
    await addPerson(cluster, 'buyer@nanan.example', Role.BUYER, 'nanan', '南岸医疗器械');
    await openAs(page, cluster, 'buyer@nanan.example', pathname);
    await expect(page.locator('.ant-alert-error')).toBeVisible();
    await expect(parts(page)).toHaveCount(0);
    await openAs(page, cluster, BUYER, pathname);
    await expect(region(page, '端盖')).toContainText('Material ¥243.00');
    await expect(region(page, '底板')).toContainText('Material ¥240.00');
    const units = (await region(page, MARKUP).locator('label strong').allInnerTexts()).map(fenOf);
    expect(units).toHaveLength(4);
    expect(units[3]).toBeLessThan(units[0]);
    return fenOf(await region(page, 'Total').getByRole('status').innerText());
  });

  await test.step('the quotation prints on one A4 page, and its text stays text', async () => {
    await page.getByText('Number and note').click();
    await page.getByLabel('Your order number').fill('<i>机械臂</i>');
    await button(page, 'Create quotation').click();
    for (const text of [
      /No\. Q\d{8}-001/,
      MARKUP,
      '<i>机械臂</i>',
      'VAT (13%)',
      'Not confirmed by a plant · Times from the buyer: Mill 7.5 min each, setup 30 min',
      'Times from an earlier order',
      inCapitals(quotedFen),
    ])
      await expect(sheet).toContainText(text);
    await expect(sheet.locator('img, i')).toHaveCount(0);
    const printed = (await page.pdf({ preferCSSPageSize: true })).toString('latin1');
    expect(printed.match(/\/MediaBox \[.*?]/g)).toEqual([expect.stringMatching(/59[45].* 84[12]/)]);
  });

  await test.step('it is reopened and booked after the material price rose', async () => {
    await listPrices(cluster, 4000n);
    await go(page, 'Purchases');
    await row(page, 'Not booked').getByRole('link').first().click();
    await page.getByRole('link', { name: /^Q\d{8}/ }).click();
    // 32.3 kg at ¥10 more.
    await expect(region(page, 'Current price')).toContainText('¥323.00 more than quoted');
    await button(page, 'Review and book').click();
    await expect(dialog.getByRole('group', { name: MARKUP })).toContainText('¥162.00 more than quoted');
    await expect(dialog).toContainText('重庆主城区');
    await bookButton(page).click();
    await expect(page.getByLabel('Delivery address')).toHaveAccessibleDescription('Required');
    await fillContact(page);
    // A price that rises after it was shown is never booked.
    await listPrices(cluster, 5000n);
    await bookButton(page).click();
    await expect(dialog).toContainText('Booked: 0 of 3');
    await expect(dialog).toContainText('¥646.00 more than quoted');
    await bookButton(page).dblclick();
    await page.getByRole('link', { name: /^Q\d{8}/ }).click();
    await expect(region(page, 'Booked: 3 of 3')).toBeVisible();
    await expect(sheet).toContainText(inCapitals(quotedFen));
  });

  await test.step('the buyer sends nothing, and the bill and the statement name the supplies', async () => {
    const bookings = await bookingsOf(cluster);
    expect(bookings.reduce((fen, { promise }) => fen + promise!.price!.totalFen, 0n)).toBe(quotedFen + 64_600n);
    for (const { id: bookingId, order } of bookings) {
      const { fulfilment } = await cluster.client(FulfilmentService).getFulfilment({ bookingId });
      expect(fulfilment!.transfers.map(({ cargo }) => cargo)).not.toContain(Cargo.MATERIAL);
      await makeAndDeliver(cluster, bookingId, order!.quantity);
    }
    await page.getByRole('link', { name: MARKUP }).click();
    await expect(region(page, 'Charges')).toContainText('Material¥810.00Outside steps¥80.00Delivery¥60.00');
    await expect(page.getByRole('link', { name: '支架.pdf' })).toBeVisible();
    await go(page, 'Billing');
    await showEntries(page);
    for (const [kind, amounts] of Object.entries({
      Material: ['¥810.00', '¥405.00', '¥400.00'],
      'Outside steps': ['¥80.00'],
      Delivery: ['¥60.00'],
    }))
      await expect(region(page, 'Lines').getByRole('row', { name: kind })).toHaveText(
        amounts.map((amount) => new RegExp(amount)),
      );
  });
});

test('one part gets a quotation, and its supplies can be repeated and dropped', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await listPrices(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await describePart(page, { material: '40Cr' });
  await unfold(page, 'Requirements');
  await page.getByLabel('With delivery').uncheck();
  await expect(page.getByText('No plant lists this material. Plants supply: 6061.')).toBeVisible();
  await describePart(page);
  await namePart(page, '支架', [20, 40]);
  await page.getByLabel('First-article approval').check();
  await button(page, 'Create quotation').click();
  await expect(page.getByRole('article', { name: 'Quotation' })).toContainText('With first-article approval');
  await button(page, 'Review and book').click();
  await page.getByRole('radio', { name: '40 pcs' }).check();
  await fillContact(page);
  await bookButton(page).click();
  await orderLinks(page).click();
  await page.getByRole('link', { name: 'Buy again' }).click();
  await expect(page.getByRole('article', { name: 'Cheapest' })).toContainText('Material¥972.00');

  await page.goBack();
  await button(page, 'Amend').click();
  await select(page, 'Material supply', 'Buyer sends it');
  await button(page, 'Preview change').click();
  await confirm(page, 'Confirm change');
  await expect(page.getByText('Not included: material')).toBeVisible();

  await page
    .getByRole('link', { name: /^P\d{8}/ })
    .last()
    .click();
  await button(page, 'Buy again').click();
  await expect(page.getByRole('article', { name: 'Cheapest' })).toContainText('Machining');
  await expect(page.getByLabel('Quantity')).toHaveValue('40');
  await expect(page.getByLabel('With material')).not.toBeChecked();
  await saved(page);

  // A cheaper plant that has no address is named at checkout.
  await addPlant(cluster, 'beibei', '北碚机械', ['mill'], 40);
  await startPurchase(page);
  for (const supply of ['With material', 'With delivery']) await page.getByLabel(supply).uncheck();
  await describePart(page);
  await choose(page);
  await expect(page.getByRole('dialog').getByRole('note')).toContainText('北碚机械');
});

test('a purchase is quoted and booked once through lost responses, reloads and a failover', async ({ page, start }) => {
  const cluster = await start({ nodes: 3 });
  await seedMill(cluster);
  await listPrices(cluster);
  await savePart(cluster, 'DB-300');
  const follower = ((await cluster.leader()) + 1) % 3;
  await openAs(page, cluster, BUYER, '/purchases/new', follower);
  for (const name of ['左板', '右板']) await addFromLibrary(page, name, [10]);

  // The quotation is stored, and the page is reloaded before it hears of that.
  let isStored = false;
  await page.route('**/QuotePurchase', async (route) => void (isStored = (await route.fetch()).ok()));
  await button(page, 'Review and book').click();
  await expect.poll(() => isStored).toBe(true);
  await page.reload();
  await page.unroute('**/QuotePurchase');
  await button(page, 'Review and book').click();
  await fillContact(page);

  // The leader books both lines and dies, and the response never arrives.
  const leader = await cluster.leaderOtherThan(follower);
  await page.route(
    '**/BookQuotation',
    async (route) => {
      await route.fetch();
      await cluster.kill(leader);
      await route.abort('connectionreset');
    },
    { times: 1 },
  );
  await bookButton(page).click();
  const [booked, unconfirmed] = [orderLinks(page).nth(1), page.getByText('it will not be booked twice')];
  await expect(booked.or(unconfirmed).first()).toBeVisible();
  if (await unconfirmed.isVisible()) await bookButton(page).click();
  await page.reload();
  await expect(booked).toBeVisible();
  await expect(button(page, 'Review and book')).toHaveCount(0);
  expect(await bookingsOf(cluster, follower)).toHaveLength(2);
  const service = cluster.client(QuotationService, await tokenOf(cluster, BUYER, follower), follower);
  expect((await service.listQuotations({})).quotations).toHaveLength(1);
});

test('the basket of release 0.2.0 opens, and an unreadable one stays until discarded', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  const released = readFileSync(new URL('../src/basket/fixtures/release-0.2.0.json', import.meta.url), 'utf8');

  await openAs(page, cluster, BUYER, '/purchases/basket');
  await expect(page.getByText('No purchases yet')).toBeVisible();
  await storeBasket(page, released);
  await page.getByRole('link', { name: 'Open them as a purchase' }).click();
  await expect(page).toHaveURL(/purchases\/P/);
  await page.reload();
  await expect(parts(page).getByRole('heading', { level: 2 })).toContainText(['支架', '套筒', 'DB-300']);
  await expect(region(page, '套筒')).toContainText(/Times from an NC program.*O1001\.nc/);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Purchase 机械臂试制');
  expect(JSON.parse((await storedBasket(page))!).lines).toEqual([]);

  await go(page, 'Purchases');
  await expect(row(page, '机械臂试制')).toHaveCount(1);
  await storeBasket(page, '{"version":1000}');
  await Promise.all([page.waitForEvent('load'), button(page, 'Reload').click()]);
  await expect(page.getByRole('alert')).toContainText('A newer version of Millpool saved this basket');

  const damaged = released.slice(0, 200);
  await storeBasket(page, damaged);

  const [copy] = await Promise.all([page.waitForEvent('download'), button(page, 'Download a copy').click()]);
  expect(readFileSync(await copy.path(), 'utf8')).toBe(damaged);

  await button(page, 'Discard the basket').click();
  expect(await storedBasket(page)).toBe(damaged);
  await button(page, 'Discard for good').click();
  expect(JSON.parse((await storedBasket(page))!)).toMatchObject({ version: 1, lines: [] });
});

test('a quotation without a purchase is listed, booked, repeated and deleted', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  const basket = { lines: [{ order: order({ reference: '支架' }) }] };
  const { quotation } = await cluster
    .client(QuotationService, await tokenOf(cluster, BUYER))
    .saveQuotation({ requestId: id(), basket });

  await openAs(page, cluster, BUYER, '/purchases');
  await expect(row(page, quotation!.number)).toContainText('Not booked');
  await openAs(page, cluster, BUYER, `/purchases/${quotation!.number}?dialog=book`);
  await bookButton(page).click();
  await button(page, 'Buy again').click();
  await expect(region(page, '支架').getByRole('article', { name: 'Cheapest' })).toBeVisible();
  await saved(page);

  await page.goBack();
  await expect(region(page, 'Booked: 1 of 1')).toBeVisible();
  await button(page, 'Delete').click();
  await confirm(page, 'Delete');
  await expect(page.locator('.bought .status-pill')).toHaveText(['Not booked', 'Confirmed']);
});
