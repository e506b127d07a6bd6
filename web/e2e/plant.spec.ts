import { BookingStatus, PauseRule } from '../src/gen/millpool/v1/booking_pb';
import { CapacityService } from '../src/gen/millpool/v1/capacity_pb';
import { PlanService } from '../src/gen/millpool/v1/plan_pb';
import { PlantService } from '../src/gen/millpool/v1/plant_pb';
import { RemoteService } from '../src/gen/millpool/v1/remote_pb';
import { startFaultyAgent } from './support/agent';
import { drag, pointAt } from './support/board';
import { photo } from './support/files';
import { insist, region } from './support/jobs';
import { drawingPdf } from './support/pdf';
import { fillSite } from './support/profile';
import { id, inDays, upload } from './support/seed';
import {
  button,
  chinaTime,
  chooseCsv,
  confirm,
  nextWeek,
  Pool,
  type Shop,
  stayInOneWeek,
  waitForIndicators,
} from './support/shop';
import { countTaps } from './support/taps';
import { expect, test } from './support/test';

const PHONE = { width: 390, height: 800 };
const MILLING = { className: 'mill', setupS: 1200, runSPerPiece: 360, pause: PauseRule.BETWEEN_PIECES };

let pool: Pool;
test.beforeAll(async () => {
  pool = await Pool.start();
});
test.beforeEach(stayInOneWeek);
test.afterAll(() => pool.cluster.stop());

async function calendarOf(shop: Shop) {
  return (await pool.cluster.client(PlantService).getCalendar({ plantId: shop.id })).calendar!;
}

/** The hours that the plant's first machine is open on a day. */
async function openHours(plantId: string, date: string) {
  const fromS = chinaTime(date, '00:00');
  const { rows } = await pool.cluster.client(PlanService).getPlan({ plantId, fromS, untilS: fromS + 86_400n });
  return rows[0].open.map(({ startS, endS }) => [startS, endS].map((at) => Number(at - fromS) / 3600));
}

test('a new member creates a plant, corrects and imports a Chinese machine list, and sets shifts', async ({ page }) => {
  const shop = await pool.shop();
  const dialog = page.getByRole('dialog');
  await shop.open(page);
  await page.getByLabel('Plant name').fill('沙坪坝一厂');
  await expect(page.getByLabel('Review new parts only')).toBeChecked();
  await fillSite(page, '沙坪坝');
  await button(page, 'Save as draft').click();
  await expect(page.getByText('Enter two numbers')).toBeVisible();
  await page.getByLabel('Position').fill('１０６．４５，29.6');
  await button(page, 'Create plant').click();
  await page.getByText('Which machines do you lend?').waitFor();
  await page.getByRole('link', { name: 'Machines' }).click();
  await expect(page.getByText('No machines yet')).toBeVisible();
  const capacity = pool.cluster.client(CapacityService);
  const [plant] = (await capacity.listPlants({ memberId: shop.id })).plants;
  expect(plant).toMatchObject({ name: '沙坪坝一厂', timeZone: 'Asia/Shanghai', gridRegion: 'CN-CQ' });

  const [header, mill] = ['设备编号,设备名称,设备类型,行程,单价', 'FX_01,一号立加,加工中心,800x500x500,120'];
  const lathe = 'CK_02,二号数车,数控车床,Φ320x750,90';
  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [header, mill, 'CK_02,二号数车,数控车床,很大,面议']);
  const problems = dialog.getByRole('table', { name: 'Problems' }).locator('tbody tr');
  await expect(problems).toHaveText([/^row 3 · column D · 行程.*很大/, /^row 3 · column E · 单价.*面议/]);
  await expect(button(dialog, 'Import')).toHaveCount(0);
  await chooseCsv(page, [header, mill, lathe]);
  await expect(dialog.getByText('New 2')).toBeVisible();
  expect((await capacity.listMachines({ plantId: plant.id })).machines).toEqual([]);
  await confirm(page, 'Import');
  await expect(page.getByRole('row', { name: /一号立加/ })).toContainText('¥120.00');

  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [header, mill.replace(',120', ',135'), lathe]);
  await expect(dialog.locator('tbody tr')).toHaveText([/Updated.*一号立加/, /Unchanged.*二号数车/]);
  await confirm(page, 'Import');
  await expect(page.getByRole('row', { name: /一号立加/ })).toContainText('¥135.00');

  await region(page, 'Set-up').getByLabel('Ends').fill('18:00');
  await button(page, 'Start lending').click();
  await expect(page.getByText('Your machines are lent')).toBeVisible();
  expect(await openHours(plant.id, nextWeek(2))).toEqual([[8, 18]]);
});

test('a new plant is lending after six taps, without leaving its first page', async ({ page }) => {
  const shop = await pool.shop();
  const dialog = page.getByRole('dialog');
  const current = page.locator('[aria-current=step]');
  await page.setViewportSize(PHONE);
  await shop.open(page);

  await expect(current).toHaveText('1. Plant');
  await fillSite(page);
  await page.reload();
  const taps = await countTaps(page);
  await button(page, 'Create plant').click();

  await expect(current).toHaveText('2. Machines');
  await button(page, 'Add a machine').click();
  await dialog.getByLabel('Machine name').fill('1号数车');
  await dialog.getByLabel('Machine class').click();
  await page.getByTitle('Lathe', { exact: true }).click();
  await dialog.getByLabel('Turning diameter').fill('320');
  await dialog.getByLabel('Turning length').fill('750');
  await dialog.getByLabel('Rate (¥/h)', { exact: true }).fill('90');
  await confirm(page, 'Save');

  await expect(current).toHaveText('3. Shifts');
  await page.getByText('Buyers can book 1号数车 in these shifts').waitFor();
  await button(page, 'Start lending').click();
  await expect(page.getByText('Your machines are lent')).toBeVisible();

  const [plant] = (await pool.cluster.client(CapacityService).listPlants({ memberId: shop.id })).plants;
  expect(await openHours(plant.id, nextWeek(2))).toEqual([[8, 17]]);
  expect(await taps()).toBe(6);
});

test('a reload keeps the machine and the shifts that were typed', async ({ page }) => {
  const shop = await pool.shop();
  const dialog = page.getByRole('dialog');
  await shop.open(page);
  await fillSite(page);
  await button(page, 'Create plant').click();

  await button(page, 'Add a machine').click();
  await dialog.getByLabel('Machine name').fill('1号数车');
  await dialog.getByLabel('Machine class').click();
  await page.getByTitle('Lathe', { exact: true }).click();
  await dialog.getByLabel('Turning diameter').fill('320');
  await dialog.getByLabel('Turning length').fill('750');
  await dialog.getByLabel('Rate (¥/h)', { exact: true }).fill('90');

  await page.reload();
  await button(page, 'Add a machine').click();
  await expect(dialog.getByLabel('Turning diameter')).toHaveValue('320');
  await confirm(page, 'Save');

  const start = page.locator('input[id$="_start"]');
  await start.fill('07:30');
  await page.reload();
  await expect(start).toHaveValue('07:30');

  await page.getByRole('link', { name: 'Add more machines' }).click();
  await button(page, 'Add a machine').click();
  await expect(dialog.getByLabel('Machine name')).toHaveValue('');
});

test('machines and plants are added in forms, and the chosen plant is remembered', async ({ page }) => {
  const shop = await pool.shop(['mill', 'lathe']);
  const dialog = page.getByRole('dialog');
  await shop.open(page, '/machines');
  await expect(page.getByText('Manual reporting')).toBeVisible();
  await button(page, 'Add a machine').click();
  const typed = {
    'Machine name': '外圆磨',
    'Machine number': `${shop.id}-mill-1`,
    'Travel X': '500',
    'Travel Y': '200',
  };
  for (const [label, text] of Object.entries({ ...typed, 'Travel Z': '200' }))
    await dialog.getByLabel(label).fill(text);
  await dialog.getByLabel('Rate (¥/h)', { exact: true }).fill('８８．５');
  await dialog.getByLabel('Machine class').fill('grinder');
  await page.getByTitle('Grinder', { exact: true }).click();
  await button(dialog, 'Save').click();
  await expect(dialog.getByLabel('Machine number')).toHaveAttribute('aria-invalid', 'true');
  await dialog.getByLabel('Machine number').fill('MW_03');
  await confirm(page, 'Save');
  const row = page.getByRole('row', { name: /外圆磨/ });
  await expect(row).toContainText(/mw-03.*Grinder.*¥88.50/);
  expect((await pool.cluster.client(CapacityService).listOffers({ machineId: 'mw-03' })).offers).toHaveLength(1);
  await button(row, 'Edit').click();
  await dialog.getByLabel('Travel X').fill('650');
  await confirm(page, 'Save');
  await expect(row).toContainText('650 × 200 × 200');

  await page.getByRole('link', { name: 'Manage plants' }).click();
  await button(page, 'Add a plant').click();
  await dialog.getByLabel('Plant name').fill('璧山分厂');
  await confirm(page, 'Save as draft');
  await expect(page.getByRole('heading', { name: '璧山分厂 (draft)' })).toBeVisible();
  await page.goto(`${pool.cluster.url}/machines`);
  await expect(page.getByText('No machines yet')).toBeVisible();
  await page.getByRole('combobox', { name: 'Plant' }).selectOption('嘉陵精密');
  await expect(row).toBeVisible();
});

test('dragging over booked work shows what it displaces, and then blocks', async ({ page }) => {
  const shop = await pool.shop(['mill', 'lathe', 'grinder']);
  const [dialog, day] = [page.getByRole('dialog'), nextWeek(3)];
  const booking = await shop.book({ quantity: 100, releaseS: chinaTime(day, '09:00'), dueS: inDays(20) });
  await shop.open(page, '/calendar');
  await button(page, 'Next week').click();
  // A plant learns the buyer's reference only when it is offered the job.
  await expect(page.getByRole('link', { name: /operation 1 · Wed .* 09:00/ })).toBeVisible();
  await drag(page, await pointAt(page, 'MILL 1', 48 + 8.5), await pointAt(page, 'MILL 1', 48 + 19.5));
  await expect(dialog.getByLabel('From')).toHaveValue(`${day}T08:00`);
  await expect(dialog.getByRole('list', { name: 'Displaced work' })).toContainText(booking.id);
  await dialog.getByLabel('Reason').fill('主轴保养');
  expect((await calendarOf(shop)).blocks).toEqual([]);
  await confirm(page, 'Block and reschedule');
  const window = { startS: chinaTime(day, '08:00'), endS: chinaTime(day, '20:00') };
  expect((await calendarOf(shop)).blocks).toMatchObject([{ window, reason: '主轴保养' }]);
  await expect
    .poll(async () => (await shop.booking(booking.id)).assignments[0]?.startS)
    .toBeGreaterThanOrEqual(window.endS);
  const block = page.getByRole('button', { name: /^Blocked · 主轴保养/ });
  await expect(block).toBeVisible();

  await block.click();
  await confirm(page, 'Unblock');
  expect(await openHours(shop.id, day)).toEqual([[0, 24]]);
});

test('an offer is withdrawn, and time is lent by mouse, by touch and by keyboard', async ({ page }) => {
  const shop = await pool.shop(['mill']);
  const dialog = page.getByRole('dialog');
  await shop.open(page, '/calendar?tab=offers');
  await expect(page.getByRole('cell', { name: 'Every day 00:00–24:00' })).toBeVisible();
  await button(page, 'Withdraw').click();
  await expect(dialog.getByText('No booked work is affected.')).toBeVisible();
  await confirm(page, 'Withdraw');
  await page.getByRole('tab', { name: 'Board' }).click();
  await button(page, 'Next week').click();
  await drag(page, await pointAt(page, 'MILL 1', 24 + 21.5), await pointAt(page, 'MILL 1', 24 + 18.5));
  await confirm(page, 'Lend');
  expect(await openHours(shop.id, nextWeek(2))).toEqual([[18, 22]]);

  await button(page, 'Lend time').press('Enter');
  await dialog.getByLabel('From').fill(`${nextWeek(4)}T09:30`);
  await dialog.getByLabel('Until').fill(`${nextWeek(4)}T09:00`);
  await expect(dialog.getByText('The end must be after the start')).toBeVisible();
  await dialog.getByLabel('Until').fill(`${nextWeek(4)}T12:00`);
  await dialog.getByLabel('Notice').press('Enter');
  await expect(dialog).toHaveCount(0);
  expect(await openHours(shop.id, nextWeek(4))).toEqual([[9.5, 12]]);

  await page.setViewportSize(PHONE);
  await page.getByRole('button', { name: /^Sat \d/ }).click();
  await expect(button(page, 'Next day')).toBeVisible();
  const points = [];
  for (const hour of [8.25, 11, 14, 15.75]) points.push(await pointAt(page, 'MILL 1', hour, 24));
  const touch = await page.context().newCDPSession(page);
  for (const [index, point] of points.entries()) {
    await touch.send('Input.dispatchTouchEvent', { type: index ? 'touchMove' : 'touchStart', touchPoints: [point] });
  }
  await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  await confirm(page, 'Lend');
  expect(await openHours(shop.id, nextWeek(6))).toEqual([[8, 16]]);

  await page.getByRole('tab', { name: 'Offers' }).click();
  await button(page, 'Lend every week').click();
  await button(dialog, 'Choose all machines').click();
  await dialog.getByLabel('In other shifts').check();
  await confirm(page, 'Lend');
  expect(await openHours(shop.id, nextWeek(5))).toEqual([[8, 17]]);
});

test('holidays are added with a preview, imported and removed', async ({ page }) => {
  const shop = await pool.shop(['mill']);
  const dialog = page.getByRole('dialog');
  const booking = await shop.book({ releaseS: chinaTime(nextWeek(2), '09:00'), dueS: inDays(20) });
  await shop.open(page, '/calendar?tab=shifts');
  await button(page, 'Add a holiday').click();
  await dialog.getByLabel('First day').fill(nextWeek(2));
  await dialog.getByLabel('Last day').fill(nextWeek(3));
  await dialog.getByLabel('Name').fill('厂庆');
  await expect(dialog.getByRole('list', { name: 'Displaced work' })).toContainText(booking.id);
  await confirm(page, 'Save and reschedule');
  expect(await openHours(shop.id, nextWeek(3))).toEqual([]);
  await button(page.getByRole('row', { name: /厂庆/ }), 'Remove').click();
  await confirm(page, 'Remove');
  expect(await openHours(shop.id, nextWeek(3))).toEqual([[0, 24]]);

  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [
    '类型,名称,星期,时段,日期,结束日期,按星期',
    '班次,白班,周一至周五,8:00-17:00,,,',
    `放假,设备检修,,,${nextWeek(1)},,`,
    `补班,调休,,,${nextWeek(7)},,周一`,
  ]);
  await expect(dialog.getByText('Mon–Fri 08:00–17:00')).toBeVisible();
  await confirm(page, 'Import');
  await expect(page.locator('tbody tr')).toHaveText([/Holiday 设备检修/, /Works as Mon/]);
  expect(await openHours(shop.id, nextWeek(1))).toEqual([]);
});

test('a job is started, scrapped, interrupted and finished on a phone', async ({ page }) => {
  const shop = await pool.shop(['mill']);
  const dialog = page.getByRole('dialog');
  const booking = await shop.book({ reference: 'PO-支架' });
  await page.setViewportSize(PHONE);
  await shop.open(page);
  const task = region(page, 'MILL 1').getByRole('listitem').filter({ hasText: 'PO-支架' });
  await expect(task).toContainText('渝北机器人');
  expect((await button(task, 'Start').boundingBox())!.height).toBeGreaterThanOrEqual(48);
  await button(task, 'Start').click();
  await confirm(page, 'Start now');

  await button(task, 'Scrap').click();
  await dialog.getByLabel('Scrapped pieces', { exact: true }).fill('２０');
  await button(dialog, 'Broken tool').click();
  await confirm(page, 'Scrap and redo');
  await expect(task).toContainText('Redo');

  await button(page, 'Machine down').click();
  await button(dialog, 'Spindle fault').click();
  await button(dialog, 'In 4 h').click();
  await confirm(page, 'Report as down');
  await expect(page.getByText('Expected back')).toBeVisible();
  const [machine] = (await pool.cluster.client(CapacityService).listMachines({ plantId: shop.id })).machines;
  expect(Number(machine.downUntilS - inDays(0)) / 3600).toBeCloseTo(4, 0);
  await button(page, 'Machine up').click();
  await confirm(page, 'It works again');

  await button(task, 'Start').click();
  await confirm(page, 'Start now');
  await button(task, 'Progress').click();
  await dialog.getByLabel('Good pieces so far', { exact: true }).fill('8');
  await confirm(page, 'Report');
  await expect(task).toContainText('8 / 20');

  await button(task, 'Finish').click();
  await button(dialog, 'Scrapped pieces: one more').click();
  await expect(dialog.getByText('Only 19 of 20 pieces are good.')).toBeVisible();
  await insist(dialog);
  await confirm(page, 'Finish 1 short');
  await expect(region(page, 'Your turn').getByRole('listitem')).toHaveText([/Send finished parts.*19 pcs/]);
  const finished = await shop.booking(booking.id);
  expect(finished.status).toBe(BookingStatus.COMPLETED);
  expect(finished.assignments[0].piecesGood).toBe(19);
});

test('the dispatch list follows changes, and shows paused work, outside steps and a remote session', async ({
  page,
}) => {
  const shop = await pool.shop(['mill', 'lathe', 'grinder']);
  const treated = { ...MILLING, outsideStep: '热处理', waitS: 86_400 };
  const first = await shop.book({
    reference: 'PO-2027-011 法兰盘',
    route: [treated, { ...MILLING, className: 'lathe' }],
  });
  const second = await shop.book({ reference: 'PO-2027-012 电机座', quantity: 40 });
  await shop.book({ reference: 'PO-2027-015 端盖', quantity: 120 });
  await shop.open(page);
  const mill = page.getByRole('region', { name: 'MILL 1' });
  const task = mill.getByRole('listitem').filter({ hasText: '法兰盘' });
  await expect(task).toContainText('Then outside step');
  await shop.report({ case: 'started', value: { bookingId: first.id } });
  await shop.report({ case: 'started', value: { bookingId: second.id } });
  const remote = pool.cluster.client(RemoteService, pool.buyerToken);
  const { session } = await remote.openSession({ requestId: id(), bookingId: second.id });
  await expect(task).toContainText('Paused, 0 of 20 made');
  await expect(page.getByRole('alert')).toContainText('MILL 1');

  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Export to Excel' }).click();
  expect((await download).suggestedFilename()).toMatch(/\.xlsx$/);
  await button(task, 'Finish').click();
  await insist(page.getByRole('dialog'));
  await confirm(page, 'Finish now');
  await expect(task).toHaveCount(0);

  await page.getByRole('link', { name: 'Remote', exact: true }).click();
  await expect(page.getByRole('link', { name: session!.id })).toBeVisible();
  await page.getByRole('link', { name: 'Review' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toContainText(session!.id);
  const alert = page.getByText('A buyer has opened remote operation');
  await expect(alert).toBeVisible();
  await remote.closeSession({ requestId: id(), sessionId: session!.id });
  await expect(alert).toHaveCount(0);
});

test('the job sheet renders a PDF and an image, and prints on A4', async ({ page }) => {
  const shop = await pool.shop(['mill', 'lathe']);
  const drawings = [
    await upload(pool.cluster, pool.buyerToken, '照片.png', await photo(page)),
    await upload(pool.cluster, pool.buyerToken, '法兰盘.pdf', drawingPdf()),
    await upload(pool.cluster, pool.buyerToken, '法兰盘.step', Buffer.from('ISO-10303-21;\nEND-ISO-10303-21;\n')),
  ];
  const details = {
    drawings,
    contactName: '采购部',
    contactPhone: '023-0000 0000',
    deliveryAddress: '重庆市渝北区 3 号库',
    note: '锐边倒钝\n单件包装',
  };
  const route = [
    { ...MILLING, outsideStep: '热处理', waitS: 86_400 },
    { ...MILLING, className: 'lathe', toleranceUm: 20 },
  ];
  const booking = await shop.book({ reference: 'PO-法兰盘', details, route });
  // Chrome 109 lacks this.
  await page.addInitScript(() => delete Promise.withResolvers);
  await shop.open(page);
  const characterMap = page.waitForResponse(/UniGB-UCS2-H.*\.bcmap/);
  await page.getByRole('link', { name: 'PO-法兰盘' }).first().click();
  for (const text of ['渝北机器人', '采购部', '3 号库', '单件包装', 'Outside step', '2. LATHE 2']) {
    await expect(page.getByRole('article')).toContainText(text);
  }
  const canvas = page.getByRole('img', { name: /法兰盘\.pdf, page 1 of 1/ });
  await expect(canvas).toHaveAttribute('aria-busy', 'false');
  const centre = await canvas.evaluate((drawn: HTMLCanvasElement) => [
    ...drawn.getContext('2d')!.getImageData(drawn.width / 2, drawn.height / 2, 1, 1).data,
  ]);
  expect(centre).toEqual([255, 0, 0, 255]);
  expect((await characterMap).ok()).toBe(true);
  await expect(page.getByRole('img', { name: '照片.png' })).toHaveJSProperty('naturalWidth', 280);
  const download = page.waitForEvent('download');
  await page
    .getByRole('article')
    .getByRole('link', { name: /法兰盘\.step/ })
    .click();
  expect((await download).suggestedFilename()).toBe('法兰盘.step');

  const printed = await page.pdf({ preferCSSPageSize: true, path: test.info().outputPath('job.pdf') });
  const sizes = [...printed.toString('latin1').matchAll(/MediaBox \[0 0 ([\d.]+) ([\d.]+)/g)];
  const millimetres = sizes.map((size) =>
    size
      .slice(1)
      .map((points) => Math.round((Number(points) * 25.4) / 72))
      .join('x'),
  );
  expect([millimetres[0], millimetres.at(-1)]).toEqual(['210x297', '297x210']);

  await (await pool.shop(['mill'])).open(page, `/jobs/${booking.id}`);
  await expect(page.getByText('Your plants have no such job')).toBeVisible();
});

test("an agent's fault appears with its remedy", async ({ page }) => {
  const shop = await pool.shop(['mill', 'lathe']);
  const agent = await startFaultyAgent(pool.cluster, shop.id);
  const panel = page.getByRole('region', { name: 'Agent' });
  try {
    await shop.open(page, '/machines');
    await expect(panel.getByRole('alert')).toContainText('MILL 1');
    const [fault] = (await shop.floor.getAgentStatus({ plantId: shop.id })).faults;
    expect(fault.code).toBe('no_connection');
    await expect(panel.getByRole('alert')).toContainText(fault.remedy, { ignoreCase: true });
    await expect(panel).toContainText('Connected');
  } finally {
    agent.kill('SIGKILL');
  }
  await expect(panel).toContainText('Offline');
});

test('reports chart what was reported', async ({ page }) => {
  const shop = await pool.shop(['mill', 'lathe']);
  const { id: bookingId } = await shop.book();
  await shop.report({ case: 'started', value: { bookingId } });
  await shop.report({ case: 'finished', value: { bookingId, piecesGood: 19, piecesScrapped: 1 } });
  await waitForIndicators(pool.cluster, shop.id);
  await shop.open(page, '/reports');
  await expect(page.locator('.report-headline > div', { hasText: 'Quality' })).toContainText('95%');
  await expect(page.getByRole('row', { name: /MILL 1/ })).toContainText(/95%191$/);
  for (const name of ['Efficiency by day', 'Use of lent hours by day', 'Efficiency by machine']) {
    await expect(page.getByRole('img', { name }).locator('canvas').first()).toBeVisible();
  }
  await page.getByText('Dates', { exact: true }).click();
  await page.getByLabel('First day').fill('2020-01-01');
  await page.getByLabel('Last day').fill('2020-01-31');
  await expect(page.getByText('There are no figures for this period.')).toBeVisible();
});

test.describe('in a browser in another time zone', () => {
  test.use({ timezoneId: 'America/Los_Angeles' });

  test('times are shown and entered in plant time', async ({ page }) => {
    const shop = await pool.shop(['mill']);
    const [dialog, day] = [page.getByRole('dialog'), nextWeek(3)];
    await shop.book({ releaseS: chinaTime(day, '09:00'), dueS: inDays(20) });
    await shop.open(page);
    await expect(page.getByRole('region', { name: 'MILL 1' })).toContainText(/Wed.* 09:00 – 11:\d\d/);
    await page.getByRole('link', { name: 'Calendar' }).click();
    await button(page, 'Block time').click();
    await dialog.getByLabel('From').fill(`${day}T01:00`);
    await dialog.getByLabel('Until').fill(`${day}T03:00`);
    await confirm(page, 'Block');
    const window = { startS: chinaTime(day, '01:00'), endS: chinaTime(day, '03:00') };
    expect((await calendarOf(shop)).blocks).toMatchObject([{ window }]);
  });
});

test('markup in names stays text', async ({ page }) => {
  const markup = '<em id="markup">法兰</em>';
  const shop = await pool.shop(['mill'], markup);
  const capacity = pool.cluster.client(CapacityService);
  const [machine] = (await capacity.listMachines({ plantId: shop.id })).machines;
  await capacity.putMachine({
    requestId: id(),
    machine: { ...machine, name: markup },
    expectedRevision: machine.revision,
  });
  const { id: bookingId } = await shop.book({ reference: markup, details: { note: markup } });
  await shop.report({ case: 'started', value: { bookingId } });
  await waitForIndicators(pool.cluster, shop.id);
  await shop.open(page);
  for (const [link, holder] of [
    [markup, page.getByRole('article')],
    ['Calendar', page.locator('.board-names')],
    ['Machines', page.getByRole('table', { name: 'Machines' })],
    ['Reports', page.getByRole('table', { name: 'Figures' })],
    ['Work', page.locator('.work-task')],
  ] as const) {
    await page.locator('nav, .work-queue').getByRole('link', { name: link }).click();
    await expect(holder).toContainText(markup);
    await expect(page.locator('#markup')).toHaveCount(0);
  }
});

test('two companies use the same machine number', async ({ page }) => {
  const shops = [await pool.shop(['lathe']), await pool.shop(['lathe'])];
  for (const shop of shops) {
    await shop.open(page, '/machines');
    await button(page, 'Add a machine').click();
    await page.getByLabel('Machine name').fill('一号磨床');
    await page.getByLabel('Machine number').fill('CNC-01');
    for (const label of [/Travel X/, /Travel Y/, /Travel Z/, /^Rate/]) await page.getByLabel(label).fill('200');
    await page.getByLabel('Machine class').fill('grinder');
    await page.getByTitle('Grinder', { exact: true }).click();
    await confirm(page, 'Save');
  }
  await expect(page.getByRole('row', { name: '一号磨床' })).toContainText(`${shops[1].id}-cnc-01`);
});
