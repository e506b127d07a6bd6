import type { Locator, Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { AdminService, Role } from '../src/gen/millpool/v1/admin_pb';
import { type Booking, BookingService } from '../src/gen/millpool/v1/booking_pb';
import { CatalogueService } from '../src/gen/millpool/v1/catalogue_pb';
import { ConnectionService } from '../src/gen/millpool/v1/connection_pb';
import { Duty } from '../src/gen/millpool/v1/people_pb';
import { PlanService } from '../src/gen/millpool/v1/plan_pb';
import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { AXIS_HEIGHT, ROW_HEIGHT } from '../src/gantt/viewport';
import { Cluster } from './support/cluster';
import {
  addPerson,
  addPlant,
  apply,
  book,
  id,
  inDays,
  openAs,
  order,
  PASSWORD,
  seedAlliance,
  step,
  tokenOf,
} from './support/seed';
import { expect, switchLanguage, test } from './support/test';

const OPERATOR = 'operator@alliance.example';
const MARKUP = '<img src=x onerror=alert(1)>';

let cluster: Cluster;
let buyer: string;
/** Turned and then milled, and the only work on the lathe. */
let shaft: Booking;
let atRisk: Booking;

const chartOf = (page: Page) => page.getByRole('application');
const rowOf = (page: Page, text: string) => page.getByRole('row').filter({ hasText: text });
const button = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true });
const frame = async (page: Page, key: string) => Number(await chartOf(page).getAttribute(`data-${key}`));

async function openChart(page: Page, path = '/plan') {
  await openAs(page, cluster, OPERATOR, path);
  await expect(chartOf(page)).toHaveAttribute('data-drawn', /^[1-9]/);
}

test.beforeAll(async () => {
  cluster = await Cluster.start();
  await seedAlliance(cluster);
  buyer = await tokenOf(cluster, 'buyer@yubei.example');
  shaft = await book(cluster, buyer, {
    reference: 'PO-SHAFT',
    details: { part: '传动轴' },
    route: [step('lathe'), step('mill')],
  });
  atRisk = await book(cluster, buyer, { reference: 'PO-SPINDLE', route: [step('grinder')] });
  for (let k = 1; k <= 6; k++) {
    await book(cluster, buyer, {
      reference: `PO-10${k}`,
      quantity: 10 * k,
      route: [step('mill'), step('five-axis', 300)],
    });
  }
  await cluster.client(ShopFloorService).reportWork({
    requestId: id(),
    machineId: 'beibei-grinder-2',
    report: { case: 'down', value: { reason: '主轴轴承损坏', expectedUntilS: inDays(8) } },
  });
});
test.afterAll(() => cluster.stop());

test('the chart zooms and pans by mouse, buttons and touch', async ({ page }) => {
  await openChart(page);
  await expect(page.getByRole('group', { name: 'At risk' }).locator('strong')).toHaveText('1');
  await expect(page.getByRole('group', { name: 'At risk' })).toHaveText('At risk 1 (1 late)');
  const changes = async (key: string, sign: number, action: () => Promise<unknown>) => {
    const before = await frame(page, key);
    await action();
    await expect.poll(async () => Math.sign((await frame(page, key)) - before)).toBe(sign);
  };
  await changes('span', -1, () => button(page, 'Zoom in').click());
  await changes('span', 1, () => button(page, 'Zoom out').click());
  const box = (await chartOf(page).boundingBox())!;
  const [x, y] = [box.x + 700, box.y + 120];
  await page.mouse.move(x, y);
  await changes('start', 1, async () => {
    await page.mouse.down();
    await page.mouse.move(x - 200, y, { steps: 3 });
    await page.mouse.up();
  });
  await changes('start', -1, () => page.mouse.wheel(-100, 0));
  await page.keyboard.down('Control');
  await changes('span', -1, () => page.mouse.wheel(0, -100));
  await page.keyboard.up('Control');

  const device = await page.context().newCDPSession(page);
  const fingers = (apart: number) => [-1, 1].map((side) => ({ id: side + 1, x: x + side * apart, y }));
  await changes('span', -1, async () => {
    await device.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: fingers(40) });
    await device.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: fingers(120) });
    await device.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  });
  await button(page, 'Fit all').click();
  const { entries } = await cluster.client(PlanService).getPlan({});
  await expect(chartOf(page)).toHaveAttribute('data-drawn', `${entries.length}`);
});

test('a bar shows its details, and leads to its booking', async ({ page }) => {
  await openChart(page, `/plan?class=lathe&booking=${shaft.id}`);
  await expect(chartOf(page)).toHaveAccessibleName(/Machines: 1\. Operations: 1\./);
  // The only bar fills the row below the plant's heading.
  const position = { x: 700, y: AXIS_HEIGHT + 1.5 * ROW_HEIGHT };
  await chartOf(page).hover({ position });
  await expect(page.getByRole('tooltip')).toContainText('传动轴 · PO-SHAFT · Operation 1嘉陵精密 · LATHE 3');
  await chartOf(page).click({ position });
  await expect(page.getByText('传动轴 · PO-SHAFT · 渝北机器人')).toBeVisible();
  await page.getByRole('link', { name: 'Open booking' }).click();
  await expect(page.getByRole('heading', { name: 'PO-SHAFT' })).toBeVisible();
});

test('the chart works by keyboard, and has a table', async ({ page }) => {
  await openChart(page);
  const [start, span] = [await frame(page, 'start'), await frame(page, 'span')];
  await chartOf(page).press('ArrowRight');
  await expect.poll(() => frame(page, 'start')).toBeGreaterThan(start);
  await page.keyboard.press('+');
  await expect.poll(() => frame(page, 'span')).toBeLessThan(span);
  await page.keyboard.press('n');
  const selection = page.locator('.gantt-selection > div > div');
  // It shows ids until the names have loaded.
  await expect(selection).toContainText(/(嘉陵精密|北碚机械) · [A-Z-]+ \d/);
  const first = await selection.innerText();
  await page.keyboard.press('n');
  await expect(selection).not.toHaveText(first);
  await page.keyboard.press('p');
  await expect(selection).toHaveText(first);
  await page.keyboard.press('Escape');
  await expect(selection).toHaveCount(0);

  await page.getByText('Table', { exact: true }).click();
  await page.getByRole('combobox', { name: 'Booking' }).fill(shaft.id);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('row')).toHaveCount(3);
  await expect(rowOf(page, 'LATHE 3')).toContainText('传动轴 · PO-SHAFTOperation 1');
});

test('a new booking appears without moving the view', async ({ page }) => {
  await openChart(page);
  const span = await frame(page, 'span');
  await button(page, 'Zoom in').click();
  await expect.poll(() => frame(page, 'span')).toBeLessThan(span);
  const view = [await frame(page, 'start'), await frame(page, 'span')];
  await book(cluster, buyer, { reference: 'PO-LIVE' });
  const { summary, entries } = await cluster.client(PlanService).getPlan({});
  await expect(page.getByRole('group', { name: 'Open bookings' }).locator('strong')).toHaveText(
    `${summary!.bookingsOpen}`,
  );
  await expect(chartOf(page)).toHaveAccessibleName(new RegExp(`Operations: ${entries.length}\\.`));
  expect([await frame(page, 'start'), await frame(page, 'span')]).toEqual(view);
});

test('bookings at risk come first with their causes; all can be searched and exported', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/orders');
  const risky = page.getByRole('region', { name: 'At risk' }).getByRole('row');
  await expect(risky).toHaveCount(2);
  await expect(risky.last()).toContainText(new RegExp(`${atRisk.id}.* days? late.*Machine breakdown · GRINDER 2`));
  const all = page.getByRole('region', { name: 'All bookings' });
  await all.getByRole('searchbox').fill('ｓｈａｆｔ');
  await expect(all.getByRole('link')).toHaveText(['PO-SHAFT · 传动轴']);
  await all.getByRole('combobox', { name: 'Status' }).click();
  await page.getByTitle('Cancelled').click();
  await expect(all).toContainText('No booking matches.');
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Export to Excel' }).click();
  expect([(await download).suggestedFilename().endsWith('.xlsx'), await (await download).failure()]).toEqual([
    true,
    null,
  ]);
});

test('refused demand is counted by class and reason', async ({ page }) => {
  const quote = (changes: object) => cluster.client(BookingService, buyer).quote({ order: order(changes) });
  await quote({ reference: 'PO-DIE', route: [step('wire-edm', 900)] });
  await quote({ reference: 'PO-PUNCH', route: [step('wire-edm', 900)] });
  await expect(quote({ budgetFen: 100n })).rejects.toThrow();
  await openAs(page, cluster, OPERATOR, '/insights?tab=cost');
  await expect(page.getByRole('region', { name: 'Score and lower bound' })).toBeVisible();
  await page.getByText('Refused demand and lost hours').click();
  await expect(page.getByText(/Counted since .*count once in 5 minutes/)).toBeVisible();
  await expect(rowOf(page, 'Wire EDM').getByRole('cell')).toHaveText(['Wire EDM', /No suitable machine/, '2', '10.7']);
  await expect(rowOf(page, 'Over budget')).toContainText('Mill');
  await page.getByText('Utilisation and OEE by plant').click();
  await expect(page.getByRole('columnheader', { name: 'OEE' })).toBeVisible();
});

test('a person is invited, disabled, enabled, reset and removed', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/people');
  await expect(rowOf(page, OPERATOR)).toContainText('You');
  await expect(rowOf(page, OPERATOR).getByRole('button')).toHaveCount(0);
  const [dialog, login] = [page.getByRole('dialog'), 'buyer@banan.example'];
  await button(page, 'Invite').click();
  await dialog.getByRole('radio', { name: 'Buyer' }).check();
  await dialog.getByLabel('Company name').fill('巴南泵业有限公司');
  await expect(dialog.getByLabel('Company id')).toHaveValue('bnby');
  await dialog.getByLabel('Name', { exact: true }).fill('采购部');
  await dialog.getByLabel('Login').fill(OPERATOR);
  await dialog.getByLabel('Set a password').check();
  await dialog.getByLabel('Initial password').fill(PASSWORD);
  await button(dialog, 'Create account').click();
  await expect(dialog.getByLabel('Login')).toHaveAttribute('aria-invalid', 'true');
  await dialog.getByLabel('Login').fill(login);
  await button(dialog, 'Create account').click();
  await expect(rowOf(page, login)).toContainText('Buyer巴南泵业有限公司Active');

  const manage = async (action: string) => {
    await button(page, `Manage ${login}`).click();
    await page.getByRole('menuitem', { name: action }).click();
    await button(dialog, action).click();
  };
  const session = cluster.client(BookingService, await tokenOf(cluster, login));
  await page.reload();
  await manage('Sign out everywhere');
  await expect(dialog).toHaveCount(0);
  await expect(session.listBookings({})).rejects.toThrow('unauthenticated');
  await manage('Disable');
  await expect(rowOf(page, login)).toContainText('Disabled');
  await manage('Enable');
  await expect(rowOf(page, login)).toContainText('Active');
  await manage('Reset password');
  await expect(dialog.getByLabel('Invitation link')).toHaveValue(
    new RegExp(`^${cluster.url}/invitation#[0-9a-f]{64}$`),
  );
  await button(dialog, 'Copy').click();
  await expect(button(dialog, 'Copied')).toBeVisible();
  await button(dialog, 'Done').click();
  await manage('Remove');
  await expect(rowOf(page, login)).toHaveCount(0);
});

test('applications show on every page, and are approved or declined', async ({ page }) => {
  await apply(cluster, 'second@yubei.example', '渝北机器人');
  await apply(cluster, 'sales@unknown.example', '未知贸易');
  await openAs(page, cluster, OPERATOR, '/cluster');
  await page.getByRole('link', { name: '2 applications are waiting' }).click();
  await expect(rowOf(page, 'second@yubei.example')).toBeVisible();
  const dialog = page.getByRole('dialog');
  await button(rowOf(page, 'second@yubei.example'), 'Approve').click();
  await dialog.getByRole('radio', { name: 'Existing company' }).check();
  await dialog.getByRole('combobox').click();
  await page.getByTitle('渝北机器人 (yubei)').click();
  await expect(dialog).toContainText('渝北机器人 (yubei)');
  await button(dialog, 'Approve').click();
  await expect(dialog).toHaveCount(0);
  const colleague = cluster.client(BookingService, await tokenOf(cluster, 'second@yubei.example'));
  expect((await colleague.getBooking({ bookingId: shaft.id })).booking?.buyer).toBe('yubei');
  await button(rowOf(page, 'sales@unknown.example'), 'Decline').click();
  await button(dialog, 'Decline').click();
  await expect(page.getByRole('link', { name: /waiting/ })).toHaveCount(0);
  await expect(rowOf(page, 'sales@unknown.example')).toHaveCount(0);
});

test('a token is shown once, works, and is revoked', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/people?tab=tokens');
  const dialog = page.getByRole('dialog');
  await button(page, 'New token').click();
  await dialog.getByRole('combobox').click();
  await page.getByTitle('北碚机械 (beibei)').click();
  await button(dialog, 'Create token').click();
  const agent = cluster.client(AdminService, await dialog.getByLabel('Token', { exact: true }).inputValue());
  expect((await agent.getStatus({})).leaderId).toBe(1n);
  await expect(dialog).toContainText(cluster.nodes[0].address);
  const download = page.waitForEvent('download');
  await dialog.getByRole('link', { name: 'Download the connection files' }).click();
  expect(readFileSync(await (await download).path(), 'latin1')).toContain('proto/millpool/v1/booking.proto');
  await button(dialog, 'Done').click();
  await button(rowOf(page, '北碚机械'), 'Revoke').click();
  await button(dialog, 'Revoke').click();
  await expect(rowOf(page, '北碚机械')).toContainText('Revoked');
  await expect(agent.getStatus({})).rejects.toThrow('unauthenticated');
});

test('an ERP token has only the duties that it needs', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/people?tab=tokens');
  const dialog = page.getByRole('dialog');

  for (const { role, duties } of [
    { role: 'Buyer', duties: [Duty.PLANNER, Duty.FINANCE] },
    { role: 'Member', duties: [Duty.PLANNER] },
  ]) {
    await button(page, 'New token').click();
    await dialog.getByText(role, { exact: true }).click();
    await dialog.getByRole('combobox').click();
    await dialog.getByRole('combobox').press('Enter');
    await expect(dialog.getByRole('radio', { name: 'ERP system' })).toBeChecked();
    await dialog.getByLabel('Token name').fill(`${role} ERP`);
    await button(dialog, 'Create token').click();

    const erp = cluster.client(ConnectionService, await dialog.getByLabel('Token', { exact: true }).inputValue());
    expect((await erp.whoAmI({})).rights?.duties).toEqual(duties);
    await button(dialog, 'Done').click();
    await expect(rowOf(page, `${role} ERP`)).toContainText('API token');
  }
});

test('catalogue edits survive a refusal and a concurrent change', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/settings');
  const [dialog, service] = [page.getByRole('dialog'), cluster.client(CatalogueService)];
  await expect(rowOf(page, 'cnc lathe')).toBeVisible();
  await page.getByText('Materials', { exact: true }).click();
  await button(page, 'Add entry').click();
  await dialog.getByLabel('Standard name').fill('7A99');
  await dialog.getByLabel('Group').fill('aluminium');
  await page.getByTitle('Aluminium', { exact: true }).click();
  await dialog.getByLabel('Aliases').fill('超硬九九，铝合金');
  await button(dialog, 'Save').click();
  await expect(dialog.getByLabel('Aliases')).toHaveAttribute('aria-invalid', 'true');

  const catalogue = (await service.getCatalogue({})).catalogue!;
  catalogue.classes[0].aliases.push('仪表车');
  await service.putCatalogue({ requestId: id(), catalogue, expectedRevision: catalogue.revision });
  await dialog.getByLabel('Aliases').fill('超硬九九');
  await button(dialog, 'Save').click();
  await expect(dialog).toHaveCount(0);
  const saved = (await service.getCatalogue({})).catalogue!;
  expect(saved.materials.at(-1)).toMatchObject({ id: '7A99', group: 'aluminium', aliases: ['超硬九九'] });
  expect(saved.classes[0].aliases).toContain('仪表车');

  await page.getByRole('searchbox').fill('超硬九九');
  await button(rowOf(page, '7A99'), 'Remove').click();
  await button(dialog, 'Remove').click();
  await expect(page.getByText('No entry matches.')).toBeVisible();
});

test('policy errors appear at the field, and a conflict keeps both edits', async ({ page }) => {
  const admin = cluster.client(AdminService);
  const before = (await admin.getPolicy({})).policy!;
  await openAs(page, cluster, OPERATOR, '/settings?tab=policy');
  await page.getByText('Advanced settings').click();
  const [price, history] = [page.getByLabel('Price per km'), page.getByLabel('Keep closed bookings')];
  await expect(price).toHaveValue('3.5');
  await price.fill('-2');
  await page.getByText('Advanced settings').click();
  await expect(price).toBeHidden();
  await button(page, 'Save policy').click();
  await expect(price).toBeFocused();
  await expect(price).toHaveAccessibleDescription(/Enter a number from 0 to 10000\./);
  await switchLanguage(page);
  await expect(page.getByLabel('里程单价')).toHaveAccessibleDescription(/请输入 0 至 10000/);
  await switchLanguage(page);
  await price.fill('４．２');
  // Under a minute, which only the server refuses.
  await history.fill('0.0001');
  await page.getByText('Advanced settings').click();
  await button(page, 'Save policy').click();
  await expect(history).toHaveAttribute('aria-invalid', 'true');
  await history.fill('0');

  await admin.putPolicy({
    requestId: id(),
    policy: { ...before, quoteValidS: 900 },
    expectedRevision: before.revision,
  });
  await button(page, 'Save policy').click();
  await expect(page.getByText('Someone else has changed the policy.')).toBeVisible();
  await expect(page.getByLabel('Quote validity')).toHaveValue('15');
  await button(page, 'Save policy').click();
  await expect(page.getByText('Saved.', { exact: true })).toBeVisible();
  const after = (await admin.getPolicy({})).policy!;
  const transport = { ...before.transport, fenPerKm: 420n };
  expect(after).toEqual({ ...before, quoteValidS: 900, transport, revision: after.revision });
});

test('an auditor sees everything and can change nothing', async ({ page }) => {
  await addPerson(cluster, 'auditor@alliance.example', Role.AUDITOR);
  await apply(cluster, 'buyer@waiting.example', '待审企业');
  await openAs(page, cluster, 'auditor@alliance.example');
  await expect(chartOf(page)).toHaveAttribute('data-drawn', /^[1-9]/);
  const writes = /Invite|Manage|Approve|Decline|Add|Rename|New token|Revoke|Edit|Remove|Save|Cancel|Amend|Change/;
  for (const [path, text] of [
    [`/orders/${shaft.id}`, 'PO-SHAFT'],
    ['/people?invite=member', 'buyer@waiting.example'],
    ['/people?tab=companies&add=member', '南岸医疗器械'],
    ['/people?tab=tokens', 'Valid'],
    ['/settings', 'cnc lathe'],
    ['/settings?tab=policy', 'Freeze horizon'],
  ]) {
    await page.goto(cluster.url + path);
    await expect(page.getByRole('main')).toContainText(text);
    await expect(page.getByRole('button', { name: writes }), path).toHaveCount(0);
  }
  await expect(page.locator('main input:not([readonly], [disabled])')).toHaveCount(0);
});

test('companies are renamed, and markup in names stays text', async ({ page }) => {
  await addPlant(cluster, 'markup', MARKUP, ['cmm']);
  await book(cluster, buyer, { reference: MARKUP, route: [step('cmm')] });
  await openChart(page, '/plan?plant=markup');
  await chartOf(page).press('n');
  await expect(page.locator('.gantt-selection strong')).toContainText(MARKUP);
  await expect(page.locator('main img')).toHaveCount(0);
  await page.goto(`${cluster.url}/people?tab=companies`);
  await expect(rowOf(page, MARKUP)).toContainText('1 machineManual reports');
  await button(rowOf(page, MARKUP), 'Rename').click();
  await page.getByLabel('Company name').fill('<b>Bold</b> & Co');
  await page.keyboard.press('Enter');
  await expect(rowOf(page, MARKUP)).toContainText('<b>Bold</b> & Co');
  await expect(page.locator('main img, main b')).toHaveCount(0);
});

test('the cluster page shows the leader’s view on any node, and its own without a majority', async ({ page }) => {
  const three = await Cluster.start({ nodes: 3 });
  try {
    await addPerson(three, OPERATOR, Role.OPERATOR);
    await three.withLeader(async (leader) => {
      await openAs(page, three, OPERATOR, '/cluster', leader);
      await expect(page.getByText('The cluster is accepting bookings')).toBeVisible();
      await expect(rowOf(page, 'Serves this page')).toContainText('Leader');
      await expect(page.getByText('Up to date', { exact: true })).toHaveCount(3);
    });
    const follower = await three.withLeader(async (leader) => {
      await page.goto(`${three.nodes[(leader + 1) % 3].url}/cluster`);
      await expect(rowOf(page, 'Serves this page')).toContainText('Follower');
      await expect(page.getByText('Up to date', { exact: true })).toHaveCount(3);
      return (leader + 1) % 3;
    });
    await Promise.all([three.kill((follower + 1) % 3), three.kill((follower + 2) % 3)]);
    await page.reload();
    await expect(page.getByText('No majority: bookings and changes are paused')).toBeVisible();
    await expect(rowOf(page, 'Serves this page')).toContainText(`Node ${follower + 1}`);
  } finally {
    await three.stop();
  }
});
