/** Buying from drawings alone, and what a purchase survives. */

import { AccountingService } from '../src/gen/millpool/v1/accounting_pb';
import { AccountKind } from '../src/gen/millpool/v1/billing_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { PurchaseService } from '../src/gen/millpool/v1/purchase_pb';
import { answerEnquiry } from './support/answering';
import { listPrices, make, seedMill } from './support/basket';
import { bookWithoutDrawing, choose, describePart, unfold } from './support/buyer';
import { midMonthClock } from './support/cluster';
import { file, pdf } from './support/files';
import { act, BUYER, CONTACT, OPERATOR, PLANNER, region, todo, trackedOrder } from './support/jobs';
import { assembly, threeModels, unreadable } from './support/models';
import { wall } from './support/own';
import { picture, WIDTH } from './support/picture';
import {
  askPlants,
  bookButton,
  extraLine,
  fill,
  namePart,
  openDetails,
  orderLinks,
  parts,
  saved,
} from './support/purchase';
import { expect, row, test, visit } from './support/screens';
import { book, id, openAs, seedAlliance, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';

const NAMES = ['转接板', '轴承套', '法兰', '压板'];
const MARKUP = '<img src=x onerror=alert(1)>';

test('three models and a PDF go to a settled statement, with no time typed @main', async ({ page, newPage, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster, ['mill', 'lathe']);
  await listPrices(cluster);
  const profile = {
    account: { kind: AccountKind.BANK },
    legalName: '重庆共享制造联盟',
    address: '重庆市工业园 1 号 023-0000 0000',
  };
  await cluster.client(AccountingService).putBillingProfile({ requestId: id(), profile });
  const plant = await newPage();

  await test.step('each file is a row with a picture, and each model has an indication', async () => {
    await openAs(page, cluster, BUYER, '/purchases/new');
    await page.getByLabel('Drop drawings').setInputFiles([...threeModels(), pdf('压板.pdf'), pdf('法兰.PDF')]);
    await expect(parts(page).getByRole('heading')).toHaveText(NAMES);
    await expect(page.getByRole('img', { name: 'Picture of' })).toHaveCount(4);
    await fill(parts(page).first(), { Material: '6061', Quantity: '20' });
    await button(page, 'Use for the parts that are still empty').click();
    await page.reload();
    for (const supply of ['With material', 'With delivery']) await expect(page.getByLabel(supply)).toBeChecked();

    await expect(page.getByRole('group', { name: 'Price indication' })).toHaveText(Array(3).fill(/¥.+ each/));
    const ranges = await page.getByRole('group', { name: 'Price indication' }).allInnerTexts();
    const low = ranges.reduce((sum, text) => sum + Number(/each, ¥([\d,.]+)/.exec(text)![1].replace(',', '')), 0);
    await expect(page.getByRole('group', { name: 'Indication for the whole' })).toContainText(
      new RegExp(`^¥${low.toLocaleString('en')}–.+ 3 / 4 parts`),
    );
    await expect(region(page, '转接板')).toContainText('Blank 94 × 64 × 16 mm · Mill');
    await expect(region(page, '法兰')).toContainText(/法兰\.PDF.*Blank Φ94 × 18 mm · Lathe/);
    await expect(button(page, 'Review and book')).toHaveCount(0);
    await picture('purchase', region(page, '法兰'), WIDTH.sheet);
  });

  await test.step('one enquiry prices every row', async () => {
    await askPlants(page, 4);
    await expect(page.getByText('Waiting for plants')).toHaveCount(4);
    await openAs(plant, cluster, PLANNER);
    await expect(await todo(plant, 'Answer an enquiry')).toHaveCount(1);
    await answerEnquiry(plant, { piecePrice: 25 });
    await expect(parts(page)).toHaveText(Array(4).fill(/Plant 嘉陵精密Unit price ¥.*Answered/));
    await openDetails(region(page, '法兰'));
    await expect(region(page, '法兰')).toContainText(/Machining\s¥500\.00/);
    await picture('purchase-answer', page.locator('.purchase-parts'), WIDTH.sheet);
  });
  const total = await region(page, 'Total').getByRole('status').filter({ hasText: '¥' }).innerText();

  await test.step('the quotation says what is confirmed, and is booked under the buyer’s number', async () => {
    await button(page, 'Create quotation').click();
    const sheet = page.getByRole('article', { name: 'Quotation' });
    await expect(sheet.getByText(/Confirmed: fixed price until \d{4}/)).toHaveCount(4);
    for (const text of [total, 'Blank 100 × 60 × 20 mm', 'within 30 days', profile.address, 'seal'])
      await expect(sheet).toContainText(text);
    await expect(sheet).toContainText(/Freight¥60\.00/);
    await picture('quotation', sheet, WIDTH.sheet);

    await button(page, 'Review and book').click();
    await page.getByLabel('Your order number').fill('PO-2701');
    await button(page, `Book for ${total}`).dblclick();
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Purchase PO-2701');
    await expect(orderLinks(page)).toHaveText(NAMES);
    await visit(page, '/purchases');
    await expect(page.locator('tbody tr')).toContainText(NAMES);
    await expect(row(page, 'PO-2701')).toContainText(total);
  });

  await test.step('the parts arrive as one delivery', async () => {
    const { bookings } = await cluster.client(BookingService).listBookings({});
    expect(bookings).toHaveLength(4);
    for (const booking of bookings) await make(cluster, booking.id, 20);
    await openAs(plant, cluster, PLANNER);
    await act(plant, 'Send finished parts', 'Sent');
    await act(page, 'Receive finished parts', 'Receive and accept');
  });

  await test.step('the statement has the quoted total, and is settled', async () => {
    await visit(page, '/billing');
    for (const name of NAMES) await expect(region(page, 'Parts').getByRole('row', { name })).toContainText('PO-2701');
    await expect(region(page, 'Statement for')).toContainText(total);

    await openAs(page, cluster, OPERATOR, '/billing');
    await button(page, 'Close month').click();
    await page.getByLabel('Close early').check();
    await confirm(page, 'Close month');
    const transfer = row(page, '渝北机器人 → Alliance');
    await expect(transfer).toContainText(total);
    await button(transfer, 'Record').click();
    await page.getByLabel('Bank reference').fill('CQ-0001');
    await confirm(page, 'Record payment');
    await expect(transfer).toContainText('Settled');
  });
});

test('an assembly and an unreadable model can be sent, and hostile text stays text', async ({
  page,
  newPage,
  start,
}) => {
  const cluster = await start();
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await page.getByLabel('Drop drawings').setInputFiles([assembly('总成.step'), unreadable(`${MARKUP}.stp`)]);
  await fill(region(page, '总成'), { Material: '6061', Quantity: '５' });
  await button(page, 'Use for the parts that are still empty').click();
  await unfold(region(page, MARKUP), 'Requirements');
  await fill(page, { Finish: MARKUP, Roughness: 'Ra 1.6' });
  await page.getByText('Number and note').click();
  await page.getByLabel('Your order number').fill(MARKUP);

  await expect(region(page, '总成')).toContainText('No price indication: the model is an assembly');
  await expect(region(page, MARKUP)).toContainText(/damaged or cut off.*No price indication/);
  await askPlants(page, 2);
  await expect(page.getByText('Waiting for plants')).toHaveCount(2);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(`Purchase ${MARKUP}`);

  const other = await newPage();
  await openAs(other, cluster, PLANNER);
  await (await todo(other, 'Answer an enquiry')).getByRole('link').click();
  await expect(other.getByRole('main')).toContainText(`Finish: ${MARKUP}`);
  for (const shown of [page, other]) await expect(shown.locator('img[src=x]')).toHaveCount(0);

  await test.step('a change withdraws only its row, and another browser has the contact', async () => {
    await openDetails(region(page, '总成'));
    await button(region(page, '总成'), 'Change').click();
    await fill(page, { Material: '7075' });
    await expect(button(page, 'Ask plants for prices (1)')).toBeEnabled();
    await expect(region(page, MARKUP)).toContainText('Waiting for plants');

    await openAs(other, cluster, BUYER, '/purchases/new');
    await describePart(other);
    await choose(other);
    await expect(other.getByLabel('Phone or email')).toHaveValue(CONTACT.contactPhone);
    await expect(other.getByLabel('Delivery address')).toHaveValue(CONTACT.deliveryAddress);
  });
});

test('typing survives a lost response, a reload, a colleague’s save and a failover', async ({
  page,
  newPage,
  start,
}) => {
  const cluster = await start({ nodes: 3 });
  await seedMill(cluster);
  const follower = ((await cluster.leader()) + 1) % 3;
  const service = cluster.client(PurchaseService, await tokenOf(cluster, BUYER, follower), follower);
  const list = async () => (await service.listPurchases({})).purchases;

  // The purchase is created, and the page is reloaded before it hears of that.
  await openAs(page, cluster, BUYER, '/purchases/new', follower);
  await page.route('**/SavePurchase', (route) => void route.fetch(), { times: 1 });
  await fill(page, { 'Name or part number': '左板' });
  await expect.poll(list).toHaveLength(1);
  await fill(page, { Quantity: '二十' });
  await page.reload();
  await saved(page);
  await expect(page).toHaveURL(/purchases\/P/);

  const colleague = await newPage();
  await openAs(colleague, cluster, BUYER, new URL(page.url()).pathname, follower);
  await expect(colleague.getByLabel('Quantity')).toHaveValue('二十');

  // Both edit the first row and add a second, while this page cannot reach the server.
  await page.route(/(Save|Get)Purchase/, (route) => route.abort());
  await fill(page, { Quantity: '20' });
  await button(page, 'Add a part').click();
  await namePart(page, '右板', [7]);
  await fill(colleague, { Material: '6061' });
  await button(colleague, 'Add a part').click();
  await namePart(colleague, '底板', [3]);
  await saved(colleague);

  await cluster.kill(await cluster.leaderOtherThan(follower));
  await page.unrouteAll();
  await saved(page);
  for (const shown of [page, colleague]) {
    await expect(parts(shown).getByRole('heading')).toHaveText(['左板', '底板', '右板']);
    await expect(parts(shown).first().getByLabel('Quantity')).toHaveValue('20');
    await expect(parts(shown).first().getByLabel('Material', { exact: true })).toHaveValue('6061');
  }
  expect(await list()).toHaveLength(1);
});

test('a chosen card keeps its price and date, and another row is held alone', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await describePart(page);
  await expect(page).toHaveURL(/purchases\/P/);
  await expect(page.getByLabel('Time per piece')).toBeFocused();
  await button(page, 'Add a part').click();

  const first = parts(page).first();
  const second = parts(page).last();
  await describePart(second, { quantity: '5' });
  await choose(second);
  await button(second, 'Book or hold it alone').click();
  await bookWithoutDrawing(page, 'Hold');
  await expect(page.getByRole('timer')).toBeVisible();
  await page.goBack();
  await expect(second).toContainText('On hold');

  const card = first.getByRole('article', { name: 'Fastest' });
  const price = await card.locator('.price').innerText();
  const date = await card.locator('.promise').innerText();
  await choose(first, 'Fastest');
  await button(page, 'Review and book').click();
  await expect(bookButton(page)).toHaveText(`Book for ${price}`);
  await bookButton(page).click();
  await expect(orderLinks(page)).toHaveCount(2);
  await orderLinks(page).first().click();
  await expect(region(page, 'Summary')).toContainText(date);
});

test('a row that must be split has the date of its card, and one delivery', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster, ['mill', 'mill', 'mill']);
  await listPrices(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await describePart(page, { material: '6061', quantity: '600' });
  await page.getByLabel('Due date').fill(wall((await cluster.nowS()) + 4 * 86_400).slice(0, 10));

  await expect(page.getByRole('article', { name: 'Best price on time' })).toContainText(/19 \w+ 23:59.*2 sub-lots/);
  await expect(page.locator('.row-price')).toContainText(/¥23,686\.68.*19 \w+ 23:59/);
  await expect(extraLine(page, 'Freight')).toContainText('¥60.00');
});

test('a quotation has an amount for the first article', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await describePart(page);
  await unfold(page, 'Requirements');
  await page.getByLabel(/first.article/i).check();
  await button(page, 'Create quotation').click();

  // Two hours at the setup rate of 80 yuan.
  await expect(page.getByRole('article', { name: 'Quotation' })).toContainText(
    /Setup\s¥53\.34 · First article\s¥160\.00/,
  );
});

test('an order shows no company ids while their names are loading', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await book(cluster, await tokenOf(cluster, BUYER), trackedOrder(['jialing']));
  await page.route('**/GetCompany', () => undefined);
  await openAs(page, cluster, BUYER, '/orders/b000001');
  await expect(page.getByRole('main')).toContainText(/Only these companies\s*…/);

  await page.unrouteAll();
  await page.reload();
  await expect(page.getByRole('main')).toContainText(/Only these companies\s*嘉陵精密/);
});

test('the twenty-first part is left out by name, and a purchase can be deleted', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await page
    .getByLabel('Drop drawings')
    .setInputFiles(Array.from({ length: 21 }, (_, index) => file(`件${index + 1}.dwg`, `${index}`)));
  await expect(page.getByRole('alert')).toContainText('件21.dwg: A purchase holds 20 parts');
  await expect(page.getByText('DWG', { exact: true })).toHaveCount(20);
  await saved(page);

  await button(page, 'Delete').click();
  await confirm(page, 'Delete');
  await expect(page.getByText('No purchases yet')).toBeVisible();
});
