import type { Page } from '@playwright/test';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { CapacityService } from '../src/gen/millpool/v1/capacity_pb';
import { Cluster } from './support/cluster';
import { csv, pdf } from './support/files';
import { answer, drop, quoteAndBook, showAsPlanning } from './support/import';
import { addPerson, addPlant, openAs, seedAlliance, tokenOf } from './support/seed';
import { button, chooseCsv, confirm, nextWeek } from './support/shop';
import { expect, test } from './support/test';

let cluster: Cluster;

test.beforeAll(async () => {
  cluster = await Cluster.start({ optimiseForMs: 0 });
  await seedAlliance(cluster);
});
test.afterAll(() => cluster.stop());

/** Opens the import page as a new person of a company. Returns a function that lists its bookings by reference. */
async function openImport(page: Page, company: string, person = 'buyer') {
  const login = `${person}@${company}.example`;
  await addPerson(cluster, login, Role.BUYER, company, person === 'buyer' ? '渝北机器人' : '');
  await openAs(page, cluster, login, '/purchases/new?view=table');
  const client = cluster.client(BookingService, await tokenOf(cluster, login));
  return async () =>
    (await client.listBookings({ page: { size: 1000 } })).bookings.sort((a, b) =>
      a.order.reference.localeCompare(b.order.reference),
    );
}

const manyOrders = (count: number) =>
  csv(
    '二月订单.csv',
    '订单号,数量,材料,毛坯尺寸（mm）,单重（kg）,交期,工序名称,单件工时（分钟）',
    ...Array.from({ length: count }, (_, index) => `PO-${index},5,6061,90x40x20,0.2,+30d,加工中心,4`),
  );

test('one round of answers books a shop’s own table, and a colleague is not asked again', async ({ page }) => {
  const table = (number: string) =>
    csv(
      `${number}.csv`,
      '订单号,数量,毛坯尺寸（mm）,单重（kg）,交期,工序名称,准备时间（分钟）,单件工时（分钟）',
      `${number},30,Φ40x90,1,+20d,粗车外圆,45,10`,
      `${number},30,Φ40x90,1,+20d,二号线,15,2`,
    );
  const bookings = await openImport(page, 'mapping');
  await drop(page, table('SO-1'));
  await answer(page, '二号线', /^mill$/i);
  await page.getByRole('textbox', { name: 'material' }).fill('40Cr');
  await button(page, 'Confirm and preview').click();
  const steps = page.getByRole('table', { name: 'Steps as read' }).locator('tbody tr');
  await expect(steps).toHaveText(['粗车外圆Lathe4510345', '二号线Mill15275']);

  await page.reload();
  await drop(page, table('SO-1'));
  await button(page, 'Change the mapping').click();
  await answer(page, '单件工时', /^s(\/piece)?$/, 1);
  await button(page, 'Confirm and preview').click();
  await expect(steps.first()).toHaveText('粗车外圆Lathe450.16750');
  expect(await bookings()).toEqual([]);
  await quoteAndBook(page, 1);

  await openImport(page, 'mapping', 'colleague');
  await drop(page, table('SO-2'));
  await quoteAndBook(page, 1);
  const order = {
    material: '40Cr',
    route: [
      { setupS: 2700, runSPerPiece: 10 },
      { setupS: 900, runSPerPiece: 2 },
    ],
  };
  expect(await bookings()).toMatchObject([{ order }, { order }]);
});

test('orders, routings and drawings are joined by part number, and a re-import amends what changed', async ({
  page,
}) => {
  const due = nextWeek(21);
  const orders = (...lines: string[]) =>
    csv(
      '订单.csv',
      '订单号,图号,数量,材料,毛坯尺寸（mm）,单重（kg）,交期',
      ...lines.map((line) => `${line},45钢,80x60x30,1,${due}`),
    );
  const routings = csv(
    '工艺.csv',
    '图号,工序名称,准备时间（分钟）,单件工时（分钟）',
    'FL-10,数控车床,20,6',
    'FL-10,加工中心,30,4',
    'ZJ-20,加工中心,10,3',
  );
  const bookings = await openImport(page, 'changes');
  await drop(
    page,
    orders('SO-1,FL-10,10', 'SO-2,FL-10,20', 'SO-3,ZJ-20,30', 'SO-4,ZJ-20,40'),
    pdf('FL-10.pdf'),
    pdf('XX-99.pdf'),
  );
  await page.getByLabel('Add a table').setInputFiles(routings);
  await expect(page.getByRole('alert').filter({ hasText: 'match no order: 1' })).toContainText('XX-99.pdf');
  await quoteAndBook(page, 4);
  await button(page, 'Back').click();
  await expect(page.getByRole('radio', { name: 'Unchanged 4' })).toBeVisible();

  await drop(page, orders('SO-5,ZJ-20,50', 'SO-2,FL-10,20', 'SO-1,FL-10,15', 'SO-3,ZJ-20,30'), pdf('ZJ-20.pdf'));
  await expect(page.getByRole('radiogroup', { name: 'Show' }).locator('label')).toHaveText([
    'All 4',
    'New 1',
    'Changed 2',
    'Unchanged 1',
    'Missing 1',
  ]);
  await page.getByRole('radio', { name: 'Missing' }).check();
  await expect(page.getByRole('table', { name: 'Missing orders' })).toContainText('SO-4');
  await button(page, 'Preview changes (2)').click();
  await expect(button(page, 'Amend (2)')).toBeEnabled();
  await button(page, 'Amend (2)').dblclick();
  await expect(page.getByText('Orders amended: 2')).toBeVisible();
  await confirm(page, 'Back');
  await expect(page.getByRole('radio', { name: 'Unchanged 3' })).toBeVisible();
  await quoteAndBook(page, 1);
  expect(
    (await bookings()).map(({ order }) => [
      order.quantity,
      order.route.length,
      ...order.details.drawings.map(({ name }) => name),
    ]),
  ).toEqual([
    [15, 2, 'FL-10.pdf'],
    [20, 2, 'FL-10.pdf'],
    [30, 1, 'ZJ-20.pdf'],
    [40, 1],
    [50, 1, 'ZJ-20.pdf'],
  ]);
});

test('mapping a column settles the question about the missing one', async ({ page }) => {
  await openImport(page, 'columns');
  await drop(
    page,
    csv(
      '订单.csv',
      '订单号,甲,材料,毛坯尺寸（mm）,单重（kg）,交期,工序名称,单件工时（分钟）',
      'SO-1,37,6061,90x40x20,1,+30d,加工中心,4',
    ),
  );
  await page.getByRole('button', { name: 'Show the other columns' }).click();
  await answer(page, '甲', /^quantity$/i);
  await expect(page.getByRole('textbox', { name: 'quantity' })).toHaveCount(0);
  await button(page, 'Confirm and preview').click();
  await expect(page.getByRole('row', { name: 'SO-1' })).toContainText('37 pcs');
});

test('an unread column is confirmed, and an order with an error is left out on request', async ({ page }) => {
  await openImport(page, 'faulty');
  await drop(
    page,
    csv(
      '订单.csv',
      '订单号,数量,材料,毛坯尺寸（mm）,交期,工序名称,单件工时（分钟）,单价',
      'SO-1,5,6061,90x40x20,+30d,加工中心,4,12.5',
      'SO-2,很多,6061,90x40x20,+30d,加工中心,4,9',
    ),
  );
  await expect(page.getByRole('group', { name: '单价' })).toContainText('12.5');
  await button(page, 'Confirm and preview').click();
  await button(page, 'Leave out the orders concerned (1)').click();
  await expect(page.getByText('Orders left out: 1')).toBeVisible();
  await quoteAndBook(page, 1);
});

test('a list outlasts its tab, both as a preview and while it is booked', async ({ page, context }) => {
  const tab = await context.newPage();
  const bookings = await openImport(tab, 'closed');
  await drop(tab, manyOrders(120));
  await button(tab, 'Quote selected (120)').click();
  await tab.waitForURL(/list=/);
  await tab.reload();
  await Promise.all([tab.waitForResponse(/BookOrderList/), button(tab, 'Book (120)').click()]);
  await tab.close();

  await page.goto(`${cluster.url}/purchases/new?view=table`);
  await page.getByRole('link', { name: '二月订单.csv' }).click();
  await expect(page.getByRole('alert')).toHaveText('Orders booked: 120 of 120');
  await expect(page.getByRole('group', { name: 'On time' })).toContainText('120');
  expect(await bookings()).toHaveLength(120);
});

test('a list that is stopped, or lost in a restart, books nothing and can be quoted again', async ({ page }) => {
  const bookings = await openImport(page, 'stopped');
  await drop(page, manyOrders(3));
  await showAsPlanning(page);
  await button(page, 'Quote selected (3)').click();
  await expect(page.getByRole('progressbar')).toHaveAttribute('aria-valuenow', '40');
  await Promise.all([page.waitForResponse(/CancelOrderList/), button(page, 'Stop').click()]);
  await page.unrouteAll({ behavior: 'wait' });
  await expect(page.getByText('Stopped. Orders booked: 0 of 3')).toBeVisible();
  await button(page, 'Back').click();

  await button(page, 'Quote selected (3)').click();
  await expect(button(page, 'Book (3)')).toBeVisible();
  await cluster.kill(0);
  cluster.startNode(0);
  await cluster.leader();
  await button(page, 'Book (3)').click();
  await expect(page.getByText('This list is no longer available')).toBeVisible();
  expect(await bookings()).toEqual([]);
  await button(page, 'Back').click();
  await quoteAndBook(page, 3);
  expect(await bookings()).toHaveLength(3);
});

test('a plant answers once for its machine list and its calendar', async ({ page }) => {
  await addPlant(cluster, 'banan', '巴南机械', ['cmm']);
  await addPerson(cluster, 'planner@banan.example', Role.MEMBER, 'banan');
  await openAs(page, cluster, 'planner@banan.example', '/machines');
  for (const number of [1, 2]) {
    await button(page, 'Import from Excel').click();
    await chooseCsv(page, [
      '设备编号,设备名称,设备类型,行程（mm）,单价（元/小时）,班次',
      `BN-${number},${number}号机,甲类,800x500x500,135,周一至周五 8:00-17:00`,
    ]);
    if (number === 1) {
      await answer(page, '甲类', /^grinder$/i);
      await button(page, 'Confirm and preview').click();
    }
    await expect(page.getByRole('dialog').locator('tbody tr')).toHaveText(/Grinder.*Mon–Fri 08:00–17:00.*¥135.00/);
    await confirm(page, 'Import');
  }
  expect((await cluster.client(CapacityService).listMachines({ plantId: 'banan' })).machines).toHaveLength(3);

  await page.getByRole('link', { name: 'Calendar' }).click();
  await page.getByRole('tab', { name: 'Shifts' }).click();
  for (const weekday of [1, 2]) {
    await page.getByRole('button', { name: 'Import' }).click();
    await chooseCsv(page, ['类型,名称,日期', `盘点,盘点${weekday},${nextWeek(weekday)}`]);
    if (weekday === 1) {
      await answer(page, '盘点', /holiday/i);
      await button(page, 'Confirm and preview').click();
    }
    await confirm(page, 'Import');
  }
  await expect(page.locator('tbody tr')).toHaveText([/Holiday 盘点1/, /Holiday 盘点2/]);
});
