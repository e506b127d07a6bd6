import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { type Booking, BookingService, BookingStatus, PauseRule } from '../src/gen/millpool/v1/booking_pb';
import { Duty, PeopleService } from '../src/gen/millpool/v1/people_pb';
import { PurchaseService } from '../src/gen/millpool/v1/purchase_pb';
import { RemoteService, RemoteVerb } from '../src/gen/millpool/v1/remote_pb';
import { fillContact } from './support/basket';
import { bookWithoutDrawing, choose, describePart, signIn, unfold } from './support/buyer';
import { Cluster } from './support/cluster';
import { file, orderSheet } from './support/files';
import { region, trackedOrder } from './support/jobs';
import { saved, startPurchase } from './support/purchase';
import {
  addPerson,
  addPlant,
  book,
  id,
  inDays,
  openAs,
  order,
  PASSWORD,
  type Report,
  report,
  seedAlliance,
  tokenOf,
} from './support/seed';
import { expect, test } from './support/test';

let cluster: Cluster;
let buyers = 0;

test.beforeAll(async () => {
  cluster = await Cluster.start();
  await seedAlliance(cluster);
});
test.afterAll(() => cluster.stop());

/** A buyer company of the test's own. */
async function newBuyer() {
  const login = `buyer@company-${++buyers}.example`;
  await addPerson(cluster, login, Role.BUYER, `company-${buyers}`, '渝北机器人');
  const token = await tokenOf(cluster, login);
  const bookings = async () => (await cluster.client(BookingService, token).listBookings({})).bookings;
  return { login, token, bookings };
}

/** A plant with the only machine of its class, so that no other test's work is in the way. */
async function routeOnOwnMachine(className: string) {
  await addPlant(cluster, className, '江津机械', [className]);
  return [{ className, setupS: 1200, runSPerPiece: 360, pause: PauseRule.BETWEEN_PIECES }];
}

function reportOn(booking: Booking, what: Report) {
  return report(cluster, booking.assignments[0].machineId, what);
}

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const status = (page: Page) => page.locator('.page-head .status-pill');

test('a first booking with a drawing takes three screens, and a double click books once', async ({ page }) => {
  const buyer = await newBuyer();
  const [drawing, markup] = [file('支架 <img src=x>.pdf', '%PDF-1.4 bracket'), '<b>支架</b> PO-2701'];
  await page.goto(`${cluster.url}/sign-in`);
  await signIn(page, buyer.login, PASSWORD);
  await page.getByRole('link', { name: 'New purchase' }).click();

  // Screen 1: the quote.
  await expect(page.getByText('Your price and date appear here')).toBeVisible();
  await page.getByLabel('Drop drawings').setInputFiles([drawing, file('macro.exe', 'MZ')]);
  await expect(page.getByText('Not a drawing')).toBeVisible();
  await describePart(page, { quantity: '６０' });
  await expect(page.getByLabel('Mass each')).toHaveValue('0.81');
  await button(page, 'Add outside step').click();
  await page.getByLabel('Process').fill('阳极氧化');
  await page.getByLabel('Turnaround').fill('24');
  await expect(page.getByRole('article', { name: 'Fastest' })).toContainText('北碚机械');
  await expect(page.getByRole('article', { name: 'Cheapest' })).toContainText('嘉陵精密');
  await expect(page.getByText('One option is the cheapest and greenest')).toBeVisible();
  await choose(page);

  // Screen 2: the review.
  await page.getByLabel('Phone or email').fill('023-6800 0000');
  await page.getByLabel('Delivery address').fill('重庆市渝北区工业园 8 号');
  await page.getByLabel('Your order number').fill(markup);
  const price = await page.getByRole('dialog').locator('.price').innerText();
  await page.getByRole('button', { name: 'Book for' }).dblclick();

  // Screen 3: the order.
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(`${markup} · 支架 <img src=x>`);
  await expect(page.getByRole('region', { name: 'Summary' })).toContainText(price);
  const download = page.waitForEvent('download');
  await region(page, 'Drawing revisions').getByRole('link', { name: drawing.name }).click();
  expect(readFileSync(await (await download).path())).toEqual(drawing.buffer);
  expect(await buyer.bookings()).toMatchObject([
    { order: { quantity: 60, massG: 810n, route: [{ runSPerPiece: 450, waitS: 86_400 }] } },
  ]);

  await page.getByRole('link', { name: 'Buy again' }).click();
  await expect(page.getByLabel('Quantity')).toHaveValue('60');
  await expect(page.getByText(drawing.name)).toBeVisible();
  await expect(page.getByText('Times from an earlier order')).toBeVisible();
  await saved(page);
  await startPurchase(page);
  await button(page, 'Try an example').click();
  await choose(page);
  await expect(page.getByLabel('Delivery address')).toHaveValue('重庆市渝北区工业园 8 号');
});

test('CAD files and archives are attached, and download unchanged', async ({ page }) => {
  await openAs(page, cluster, (await newBuyer()).login);
  for (const endings of [
    'dwg igs iges x_t x_b SLDPRT sldasm slddrw prt',
    'asm CATPart catproduct catdrawing ipt iam idw par psm',
    'exb stl stpZ i zip 7z rar prt.3',
    'h',
  ]) {
    const files = endings.split(' ').map((ending) => file(`支架.${ending}`, `content of ${ending}`));
    await startPurchase(page);
    await page.getByLabel('Drop drawings').setInputFiles(files);
    await describePart(page, { quantity: '1' });
    await choose(page);
    // Only a Heidenhain program is also read for its time.
    await expect(page.getByRole('group', { name: 'NC programs' })).toHaveCount(endings === 'h' ? 1 : 0);
    await fillContact(page);
    await page.getByRole('button', { name: 'Book for' }).click();
    for (const { name, buffer } of files) {
      const response = await page.request.get(
        cluster.url + (await page.getByRole('link', { name, exact: true }).getAttribute('href')),
      );
      expect(response.headers()['content-disposition']).toMatch(/^attachment/);
      expect(await response.body()).toEqual(buffer);
    }
  }
});

test('errors appear at their field, and a refusal says what would help', async ({ page }) => {
  await openAs(page, cluster, 'buyer@yubei.example', '/purchases/new');
  await page.getByLabel('Material', { exact: true }).fill('铝合');
  await expect(page.locator('.ant-select-item-option', { hasText: '1060' })).toBeVisible();
  await page.keyboard.press('Escape');
  await describePart(page, { quantity: '2.5' });
  await expect(page.getByLabel('Quantity')).toHaveAccessibleDescription(/whole number from 1 to 1,000,000/);
  await page.getByLabel('Quantity').fill('20');
  await page.getByText('Tolerance and other requirements').click();
  await page.getByLabel('Tolerance', { exact: true }).fill('0.002');
  await expect(page.getByText('The best machine holds 0.01 mm')).toBeVisible();
  await expect(page.getByText('Loosen the tolerance of operation 1')).toBeVisible();
  await unfold(page, 'Requirements');
  await page.getByText('Budget, dates and plants').click();
  await page.getByLabel('Tolerance', { exact: true }).fill('');
  await page.getByLabel('Budget', { exact: true }).fill('5');
  await expect(page.getByText('Raise the budget', { exact: true })).toBeVisible();
  await expect(page.getByLabel('Budget', { exact: true })).toHaveAttribute('aria-invalid', 'true');
  await page.getByLabel('Budget', { exact: true }).fill('');
  await page.getByLabel('Due date').fill('2099-01-01');
  await expect(page.getByLabel('Due date')).toHaveAttribute('aria-invalid', 'true');
  await expect(page.getByLabel('Quantity')).toHaveValue('20');
});

test('an option that another buyer took is replaced, not booked', async ({ page }) => {
  const [buyer, route] = [await newBuyer(), await routeOnOwnMachine('wire-edm')];
  await openAs(page, cluster, buyer.login, '/purchases/new');
  await describePart(page);
  await page.getByLabel('Machine class').fill('线切割');
  await expect(page.locator('.ant-select-item-option-active', { hasText: 'Wire EDM' })).toBeVisible();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('article')).toHaveText([/江津机械/]);
  await choose(page);
  await expect(page.getByRole('dialog')).toBeVisible();
  const rival = { ...route[0], runSPerPiece: 3600 };
  await book(cluster, await tokenOf(cluster, 'buyer@nanan.example'), {
    ...trackedOrder(),
    route: [rival],
    dueS: inDays(0),
  });
  await bookWithoutDrawing(page);
  await expect(page.getByText('That option is no longer available')).toBeVisible();
  expect(await buyer.bookings()).toEqual([]);
  await page.getByRole('button', { name: 'Book for' }).click();
  await expect(status(page)).toHaveText('Confirmed');
});

test('a booking whose response was lost is not repeated after a reload', async ({ page }) => {
  const buyer = await newBuyer();
  await openAs(page, cluster, buyer.login, '/purchases/new');
  await describePart(page);
  await choose(page);
  await page.route('**/Book', (route) => void route.fetch(), { times: 1 });
  await bookWithoutDrawing(page);
  await expect.poll(buyer.bookings).toHaveLength(1);
  await page.reload();
  await expect(page.locator('.purchase-row').getByRole('heading').getByRole('link')).toBeVisible();
  await expect(page.getByRole('button', { name: /Choose|Review and book/ })).toHaveCount(0);
  expect(await buyer.bookings()).toHaveLength(1);
});

test('a hold is confirmed, amended and cancelled', async ({ page }) => {
  const buyer = await newBuyer();
  await openAs(page, cluster, buyer.login, '/purchases/new');
  await describePart(page);
  await choose(page);
  await bookWithoutDrawing(page, 'Hold');
  await expect(page.getByRole('timer')).toHaveText(/^00:59:/);
  await button(page, 'Confirm order').click();
  await expect(status(page)).toHaveText('Confirmed');

  await button(page, 'Amend').click();
  await page.getByLabel('Quantity').fill('30');
  await button(page, 'Preview change').click();
  await expect(page.getByRole('row', { name: 'Quantity 20 30' })).toBeVisible();
  expect(await buyer.bookings()).toMatchObject([{ order: { quantity: 20 } }]);
  await button(page, 'Confirm change').click();
  await expect(page.getByRole('definition').getByText('30 pcs', { exact: true })).toBeVisible();

  await button(page, 'Cancel order').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel order' }).click();
  await expect(status(page)).toHaveText('Cancelled');
  expect(await buyer.bookings()).toMatchObject([{ status: BookingStatus.CANCELLED, order: { quantity: 30 } }]);
});

test('a breakdown raises the at-risk alert, and the list can be searched and exported', async ({ page }) => {
  const buyer = await newBuyer();
  await book(cluster, buyer.token, { reference: '电机端盖 PO-2688' });
  const booking = await book(cluster, buyer.token, {
    reference: '液压阀块 PO-2702',
    route: await routeOnOwnMachine('honing'),
  });
  await openAs(page, cluster, buyer.login, '/purchases');
  await expect(page.getByRole('row', { name: 'PO-2702' })).toContainText('Confirmed');
  await reportOn(booking, { case: 'down', value: { reason: '主轴故障', expectedUntilS: inDays(10) } });
  await expect(page.getByRole('row', { name: 'PO-2702' })).toContainText(/\d+ days late/);
  await page.getByLabel('Number, part').fill('ｐｏ-2688');
  await expect(page.getByRole('rowheader')).toHaveText(['电机端盖 PO-2688']);
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Export' }).click();
  expect((await download).suggestedFilename()).toMatch(/\.xlsx$/);

  await startPurchase(page);
  await page.getByRole('alert').getByRole('link', { name: 'See why' }).click();
  await expect(page.getByRole('heading', { name: 'What would help' })).toBeVisible();
  await expect(page.locator('.at-risk').getByText(/completes .* after its/)).toHaveText([/after its promise/]);
  await expect(page.getByText('Machine breakdown', { exact: true })).toBeVisible();

  await addPerson(cluster, 'auditor@alliance.example', Role.AUDITOR);
  await openAs(page, cluster, 'auditor@alliance.example', `/orders/${booking.id}`);
  await expect(status(page)).toHaveText(['Confirmed', /\d+ days late/]);
  await expect(page.locator('.page').getByRole('button')).toHaveText([/^Show all \d+ events$/]);
  await openAs(page, cluster, 'buyer@nanan.example', `/orders/${booking.id}`);
  await expect(page.locator('.ant-alert-error')).toBeVisible();
  await expect(page.getByText('PO-2702')).toBeHidden();
});

test('progress is live, and a short delivery is remade or accepted', async ({ page }) => {
  const [buyer, route] = [await newBuyer(), await routeOnOwnMachine('drill')];
  for (const [choice, outcome] of [
    ['Accept 17', BookingStatus.COMPLETED],
    ['Remake 3', BookingStatus.CONFIRMED],
  ] as const) {
    const booking = await book(cluster, buyer.token, { route });
    const bookingId = booking.id;
    await openAs(page, cluster, buyer.login, `/orders/${bookingId}`);
    await reportOn(booking, { case: 'started', value: { bookingId } });
    await reportOn(booking, { case: 'progress', value: { bookingId, piecesGood: 8 } });
    await expect(page.getByText('8 of 20 good')).toBeVisible();
    await reportOn(booking, { case: 'finished', value: { bookingId, piecesGood: 17, piecesScrapped: 3 } });
    await expect(page.getByText('A remake would be done by')).toBeVisible();
    await button(page, choice).click();
    await expect(page.getByText('Only 17 of 20')).toBeHidden();
    expect((await buyer.bookings()).at(-1)?.status).toBe(outcome);
  }
});

test('a spreadsheet is checked, quoted and booked once', async ({ page }) => {
  const buyer = await newBuyer();
  await openAs(page, cluster, buyer.login, '/purchases/new');
  await page.getByLabel('Drop drawings').setInputFiles(orderSheet('很多'));
  await expect(page.getByRole('cell', { name: 'row 2 · column B' })).toBeVisible();
  const input = page.getByLabel('Drop tables');
  await input.setInputFiles(orderSheet('60'));
  await page.getByRole('checkbox', { name: 'PO-13' }).uncheck();
  await button(page, 'Quote selected (3)').click();
  await expect(page.getByRole('row', { name: 'PO-14' })).toContainText('No member lends');
  await button(page, 'Book (2)').dblclick();
  await expect(page.getByText('Orders booked: 2 of 3')).toBeVisible();

  await button(page, 'Back').click();
  await input.setInputFiles(orderSheet('70'));
  await expect(page.getByRole('row', { name: 'PO-11' })).toContainText('Quantity 60 → 70');
  await expect(page.getByRole('row', { name: 'PO-12' })).toContainText('Unchanged');
  expect((await buyer.bookings()).map(({ order }) => order?.reference).sort()).toEqual(['PO-11', 'PO-12']);
});

test('the offline banner comes and goes, and the quote catches up', async ({ page, context }) => {
  await openAs(page, cluster, 'buyer@yubei.example', '/purchases/new');
  await unfold(page, 'Blank');
  await expect(page.getByLabel('Time per piece')).toBeVisible();
  await context.setOffline(true);
  await describePart(page);
  await expect(page.getByText('Connection lost')).toBeVisible();
  await context.setOffline(false);
  await expect(page.getByRole('article', { name: 'Cheapest' })).toBeVisible();
  await expect(page.getByText('Connection lost')).toBeHidden();
});

test('a remote session records each command once, and each side has its own commands', async ({ page }) => {
  const buyer = await newBuyer();
  const booking = await book(cluster, buyer.token, { route: await routeOnOwnMachine('turn-mill') });
  await addPerson(cluster, 'planner@turn-mill.example', Role.MEMBER, 'turn-mill');
  await reportOn(booking, { case: 'started', value: { bookingId: booking.id } });
  await openAs(page, cluster, buyer.login, `/orders/${booking.id}`);
  await expect(button(page, 'Operate remotely')).toBeVisible();
  await expect(page.getByRole('navigation')).not.toContainText('Remote');
  await button(page, 'Operate remotely').click();
  await expect(page.getByRole('region', { name: 'Machine' })).toContainText('Producing');
  const path = new URL(page.url()).pathname;
  const trail = page.getByRole('region', { name: 'Audit trail' }).getByRole('listitem');

  await page.getByLabel('Drop an NC program').setInputFiles(file('O1001.nc', 'G0 X0\n'.repeat(50_000)));
  await expect(trail).toHaveText([/Send program.*O1001\.nc/]);
  await button(page, 'Allow start').click();
  await expect(page.getByRole('dialog')).toContainText('The machine may start moving');
  await expect(trail).toHaveCount(1);
  await page.getByRole('dialog').getByRole('button', { name: 'Allow start' }).click();
  await expect(trail).toHaveCount(2);
  // No agent responds, so the start is still pending. Stop does not wait for it.
  await button(page, 'Stop').dblclick();
  await expect(trail).toHaveCount(3);
  await expect(button(page, 'Abort')).toBeHidden();
  await page.getByRole('link', { name: 'Remote', exact: true }).click();
  await expect(page.getByRole('row', { name: booking.id })).toContainText('Open');

  await openAs(page, cluster, 'planner@turn-mill.example', path);
  const commands = page.getByRole('region', { name: 'Commands' }).getByRole('button');
  await expect(commands).toHaveText(['Pause', 'Revoke start', 'Stop', 'Abort', 'Give consent', 'Withdraw consent']);
  await button(page, 'Withdraw consent').click();
  await expect(trail).toHaveCount(4);
  await expect(trail.first()).toContainText('Plant 江津机械');
  await expect(trail.last()).toContainText('Buyer 渝北机器人');
  await button(page, 'Close session').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Close session' }).click();
  await expect(page.getByText('This session closed')).toBeVisible();
  await expect(commands).toHaveCount(0);
  const { session } = await cluster.client(RemoteService).getSession({ sessionId: path.split('/')[2] });
  expect(session?.commands.map(({ verb }) => verb)).toEqual([
    RemoteVerb.PUT,
    RemoteVerb.START,
    RemoteVerb.STOP,
    RemoteVerb.WITHDRAW,
  ]);
});

test('Back returns to the search and the page of the list', async ({ page }) => {
  const [buyer, route] = [await newBuyer(), await routeOnOwnMachine('saw')];
  for (let line = 0; line < 27; line++)
    await book(cluster, buyer.token, { reference: line ? `轴 ${line}` : '盖', route });
  await openAs(page, cluster, buyer.login, '/purchases');
  await page.getByLabel('Number, part').fill('轴');
  await page.getByTitle('2', { exact: true }).click();
  await expect(page.getByRole('rowheader')).toHaveText(['轴 1']);
  await page.locator('.order-link').click();
  await expect(status(page)).toHaveText('Confirmed');
  await page.goBack();
  await expect(page.getByLabel('Number, part')).toHaveValue('轴');
  await expect(page.getByRole('rowheader')).toHaveText(['轴 1']);
});

test('one list has the booked and unbooked parts of an order number, and finance sees only the orders', async ({
  page,
}) => {
  const buyer = await newBuyer();
  const line = (part: string) => ({ reference: 'PO-2701', details: { part } });
  const rows = [{ id: 1, order: order(line('<b>法兰</b>')) }];
  const { purchase } = await cluster
    .client(PurchaseService, buyer.token)
    .savePurchase({ requestId: id(), purchase: { number: 'PO-2701', rows } });
  const plate = await book(cluster, buyer.token, line('转接板'));
  const sleeve = await book(cluster, buyer.token, line('轴承套'));
  await cluster.client(BookingService, buyer.token).cancelBooking({ requestId: id(), bookingId: sleeve.id });

  await openAs(page, cluster, buyer.login, '/purchases?status=cancelled');
  await expect(page.locator('.order-link')).toHaveText(['轴承套']);

  await page.goto(`${cluster.url}/purchases`);
  const fen = Number(plate.promise!.price!.totalFen);
  const [unit, amount] = [Math.round(fen / 20), fen].map((value) => `¥${(value / 100).toFixed(2)}`);
  await expect(page.getByRole('rowheader')).toHaveText([`PO-2701Total ${amount}`]);
  await expect(page.locator('.order-link')).toHaveText(['转接板', '轴承套', '<b>法兰</b>']);
  await expect(page.locator('.bought .status-pill')).toHaveText(['Confirmed', 'Cancelled', 'Not booked']);
  await expect(page.getByRole('row', { name: '转接板' })).toContainText(`${unit}${amount}`);
  await page.getByRole('link', { name: 'Buy again: 转接板' }).click();
  await expect(page.getByRole('region', { name: '转接板' })).toBeVisible();

  const person = { login: `finance-${buyer.login}`, name: '财务部', role: Role.BUYER, companyId: plate.buyer };
  await cluster
    .client(PeopleService)
    .invitePerson({ requestId: id(), person: { ...person, rights: { duties: [Duty.FINANCE] } }, password: PASSWORD });
  await openAs(page, cluster, person.login, '/purchases');
  await expect(page.getByRole('table').getByRole('link')).toHaveText(['转接板', '轴承套']);
  await expect(page.getByRole('link', { name: 'New purchase' })).toHaveCount(0);
  await page.goto(`${cluster.url}/purchases/${purchase!.id}`);
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
});
