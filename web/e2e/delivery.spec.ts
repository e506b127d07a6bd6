/** One purchase with three lines and one delivery, on a phone. */

import { BillingService, ChargeKind } from '../src/gen/millpool/v1/billing_pb';
import { type Booking, BookingService } from '../src/gen/millpool/v1/booking_pb';
import { FulfilmentService, Remedy } from '../src/gen/millpool/v1/fulfilment_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { QuotationService } from '../src/gen/millpool/v1/quotation_pb';
import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { Cluster } from './support/cluster';
import { csv } from './support/files';
import { answer, drop, quoteAndBook } from './support/import';
import { addShop, BUYER, CONTACT, drawing, PLANNER, region, seedRules, todo } from './support/jobs';
import { picture } from './support/picture';
import { book, id, inDays, openAs, order, type Report, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

const PARTS = ['转接板', '轴承套', '法兰'];
const DUE_S = inDays(20);

test.use({ viewport: { width: 390, height: 800 } });

let cluster: Cluster;
let token: string;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0 });
  await seedRules(cluster);
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const priceList = { delivery: { minimumFen: 6000n } };
  await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId: 'jialing', priceList });
  token = await tokenOf(cluster, BUYER);
});
test.afterEach(() => cluster.stop());

function line(part: string) {
  const choices = { supplies: { delivery: true }, options: { fixPlants: true } };
  return { reference: 'PO-2701', dueS: DUE_S, details: { ...CONTACT, part }, ...choices };
}

async function bookLines(): Promise<Booking[]> {
  const bookings = [];
  for (const part of PARTS) bookings.push(await book(cluster, token, line(part)));
  return bookings;
}

async function make({ id: bookingId }: Booking) {
  const reports: Report[] = [
    { case: 'started', value: { bookingId } },
    { case: 'finished', value: { bookingId, piecesGood: 20 } },
  ];
  const floor = cluster.client(ShopFloorService, await tokenOf(cluster, PLANNER));
  for (const report of reports)
    await floor.reportWork({ requestId: id(), machineId: 'jialing-mill-1', report, confirmed: true });
}

async function fulfilmentOf({ id: bookingId }: Booking) {
  return (await cluster.client(FulfilmentService, token).getFulfilment({ bookingId })).fulfilment!;
}

test('a purchase is priced, sent, received and billed as one delivery', async ({ page }) => {
  const lines = PARTS.map((part) => ({ order: order(line(part)) }));
  const { basket } = await cluster.client(QuotationService, token).priceBasket({ basket: { lines } });
  expect(basket!.lines.map(({ prices }) => prices[0].price!.supplies!.deliveryFen).sort()).toEqual([0n, 0n, 6000n]);
  const bookings = await bookLines();
  expect(bookings.reduce((sum, { promise }) => sum + promise!.price!.totalFen, 0n)).toBe(basket!.totals!.totalFen);

  const dialog = page.getByRole('dialog');
  await make(bookings[0]);
  await make(bookings[1]);
  await openAs(page, cluster, PLANNER);
  await button(await todo(page, 'Send finished parts'), 'Sent').click();
  await expect(dialog).toContainText('Not finished yet: 法兰');
  await confirm(page, 'Cancel');

  await make(bookings[2]);
  const sending = await todo(page, 'Send finished parts');
  await expect(sending).toContainText('法兰');
  await sending.getByRole('link', { name: 'Delivery note' }).click();
  await expect(page.getByRole('row')).toContainText(PARTS);
  await expect(page.getByRole('article')).not.toContainText('Stock');
  const note = await page.getByRole('article').innerText();
  expect(note.match(/b\d{6}-T\d+/g)).toHaveLength(1);
  const scanned = (await page.getByRole('img', { name: '/receipts/' }).getAttribute('aria-label'))!;
  await button(page, 'Sent').click();
  await confirm(page, 'Sent');

  await openAs(page, cluster, BUYER, `/orders/${bookings[1].id}`);
  await expect(region(page, 'Summary')).toContainText('Arrives by');
  await expect(await todo(page, 'Receive finished parts')).toHaveCount(1);
  await page.goto(scanned);
  await button(page, 'Receive and accept').click();
  const flange = dialog.getByRole('group', { name: '法兰' });
  await picture('receive', dialog.filter({ has: page.getByText('法兰') }));
  await flange.getByLabel('Rejected pieces').fill('２');
  await button(flange, 'Damaged').click();
  await flange.locator('[type=file]').setInputFiles(drawing('A'));
  await expect(flange.getByRole('progressbar')).toHaveCount(0);
  await expect(flange).toContainText(drawing('A').name);

  await page.reload();
  await button(page, 'Receive and accept').click();
  await expect(flange.getByLabel('Rejected pieces')).toHaveValue('２');
  await confirm(page, 'Reject 2, accept the rest');

  const ends = await Promise.all(bookings.map(fulfilmentOf));
  expect(ends.map(({ lots }) => lots[0].acceptedAtS > 0 && lots[0].piecesRejected)).toEqual([0, 0, 2]);
  expect(ends[2].rejections).toMatchObject([{ reason: 'Damaged', wantedRemedy: Remedy.REMAKE }]);
  expect(ends[2].timeline.flatMap(({ files }) => files)).toHaveLength(1);
  const charged = await Promise.all(
    bookings.map(({ id }) => cluster.client(BillingService).getCharges({ bookingId: id })),
  );
  const fees = charged.flatMap((charges) => charges.lines).filter(({ detail }) => detail?.kind === ChargeKind.DELIVERY);
  expect(fees.map(({ amountFen }) => amountFen)).toEqual([6000n]);

  const { statement } = await cluster.client(BillingService, token).getStatement({});
  const numbers = statement!.parts.flatMap(({ deliveries }) => deliveries.map(({ number }) => number));
  expect(numbers).toEqual(PARTS.map(() => /b\d{6}-T\d+/.exec(note)![0]));
});

test('the lines of a spreadsheet order share a delivery and its note', async ({ page }) => {
  const header =
    '订单号,图号,数量,材料,毛坯尺寸（mm）,单重（kg）,交期,工序名称,单件工时（分钟）,联系人,电话,收货地址,交货方式';
  const contact = Object.values(CONTACT).join(',');
  const rows = ['转接板', '轴承套', '端盖'].map(
    (part) => `PO-2701,${part},20,6061,90x40x20,0.2,+20d,加工中心,2,${contact},送货`,
  );
  await openAs(page, cluster, BUYER, '/purchases/new?view=table');
  await drop(page, csv('订单.csv', header, ...rows));
  await answer(page, '交货方式', /^handover$/i);
  await button(page, 'Confirm and preview').click();
  await quoteAndBook(page, 3);

  const listed = async () => (await cluster.client(BookingService, token).listBookings({})).bookings;
  const misnamed = (await listed()).find(({ order }) => order!.details!.part === '端盖')!;
  await openAs(page, cluster, BUYER, `/orders/${misnamed.id}`);
  await button(page, 'Amend').click();
  await page.getByLabel('Part number').fill('法兰');
  await button(page, 'Preview change').click();
  await confirm(page, 'Confirm change');

  const bookings = await listed();
  expect(bookings.map(({ promise }) => promise!.price!.supplies?.deliveryFen ?? 0n)).toEqual([6000n, 0n, 0n]);
  for (const booking of bookings) await make(booking);

  await openAs(page, cluster, PLANNER);
  await (await todo(page, 'Send finished parts')).getByRole('link', { name: 'Delivery note' }).click();
  for (const name of PARTS) await expect(page.getByRole('row', { name })).toBeVisible();
  await expect(page.getByText('PO-2701', { exact: true })).toBeVisible();

  await openAs(page, cluster, BUYER, '/purchases');
  await expect(page.getByText('PO-2701', { exact: true })).toHaveCount(1);
});

test('a delivery is signed for with missing pieces, survives a lost response, and is inspected later', async ({
  page,
}) => {
  const dialog = page.getByRole('dialog');
  const bookings = await bookLines();
  for (const booking of bookings) await make(booking);
  await openAs(page, cluster, PLANNER);
  await button(await todo(page, 'Send finished parts'), 'Sent').click();
  await dialog.getByLabel('法兰').fill('0');
  await confirm(page, 'Sent');

  await openAs(page, cluster, BUYER);
  await button(await todo(page, 'Receive finished parts'), 'Receive and accept').click();
  await dialog.getByRole('group', { name: '轴承套' }).getByLabel('Pieces received').fill('19');
  await dialog.getByLabel('inspect later').check();
  await page.route('**/Act', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await confirm(page, 'Received');
  await button(await todo(page, 'Inspect the parts'), 'Accept parts').click();
  await confirm(page, 'Accept parts');

  const ends = await Promise.all(bookings.map(fulfilmentOf));
  expect(ends.map(({ transfers }) => transfers.at(-1)!.piecesReceived)).toEqual([20, 19, 0]);
  expect(ends.map(({ lots }) => lots[0].acceptedAtS > 0)).toEqual([true, true, false]);
});

test('a purchase lists only its own buyer’s parts, and to a plant only its own', async () => {
  const [{ id: bookingId }] = await bookLines();
  await book(cluster, cluster.operatorToken, line('他人的零件'));
  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await book(cluster, token, { ...line('端盖'), supplies: {}, excludedPlants: ['jialing'] });

  async function partsFor(login: string) {
    const client = cluster.client(FulfilmentService, await tokenOf(cluster, login));
    return (await client.getFulfilment({ bookingId, withPurchase: true })).purchase.map(({ part }) => part);
  }
  expect(await partsFor(BUYER)).toEqual([...PARTS, '端盖']);
  expect(await partsFor(PLANNER)).toEqual(PARTS);
});
