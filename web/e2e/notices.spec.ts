/** What the app says about the installation itself: the drill notice and the system warnings. */

import type { Page } from '@playwright/test';
import { AdminService, Role } from '../src/gen/millpool/v1/admin_pb';
import { ChannelKind } from '../src/gen/millpool/v1/company_pb';
import { Action, FulfilmentService } from '../src/gen/millpool/v1/fulfilment_pb';
import { Cluster, freePorts, midMonthClock } from './support/cluster';
import { addShop, BUYER, OPERATOR, region, seedRules, todo, trackedOrder } from './support/jobs';
import { pageTexts } from './support/pdf';
import { addPerson, book, id, openAs, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { stepsOf } from './support/steps';
import { expect, switchLanguage, test } from './support/test';

let cluster: Cluster;
test.afterEach(() => cluster.stop());

async function start(args?: (url: string) => string[]) {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args });
  await seedRules(cluster);
}

async function bookFor(plant: string) {
  await book(cluster, await tokenOf(cluster, BUYER), trackedOrder([plant]));
}

async function openDeliveryNote(page: Page) {
  await openAs(page, cluster, BUYER);
  await (await todo(page, 'Send material')).getByRole('link', { name: 'Delivery note' }).click();
  await expect(page.getByRole('article')).toBeVisible();
}

const banner = (page: Page) => page.getByRole('complementary', { name: 'Demo' });
const drill = (page: Page) => page.getByRole('note', { name: 'Drill' });

test('a drill copy says so on every page and printed sheet, and a fast clock alone shows no notice', async ({
  page,
}) => {
  await start(midMonthClock(2));
  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await bookFor('beibei');
  await openDeliveryNote(page);
  await expect(drill(page).or(banner(page))).toHaveCount(0);

  await cluster.restore(cluster.backUp(), 'copy', ['--drill']);
  await page.context().clearCookies();
  await page.goto(cluster.url);
  await expect(page.getByLabel('Email or phone')).toBeVisible();
  await expect(drill(page)).toHaveText('This is a drill copy. It sends no webhook, mail or remote command.');

  const printed = async (name: string) =>
    pageTexts(await page.pdf({ preferCSSPageSize: true, path: test.info().outputPath(name) }));
  const stamped = expect.stringContaining('Thisisadrillcopy');
  await openDeliveryNote(page);
  expect(await printed('note.pdf')).toEqual([stamped]);

  await openAs(page, cluster, OPERATOR, '/settings?tab=policy');
  await page.getByText('Advanced settings').click();
  await expect(button(page, 'Save policy')).toBeVisible();
  const sheets = await printed('policy.pdf');
  expect(sheets.length).toBeGreaterThan(1);
  expect(sheets).toEqual(sheets.map(() => stamped));
});

test('the operator is warned of missing backups until they are turned on', async ({ page }) => {
  // Without the fulfilment rules, so that only the warning makes a to-do list.
  cluster = await Cluster.start({ optimiseForMs: 0 });
  await addPerson(cluster, OPERATOR, Role.OPERATOR);
  await openAs(page, cluster, OPERATOR);
  await page.getByRole('link', { name: /To do.*[1-9]/ }).click();
  const warning = region(page, 'System warnings').getByRole('listitem', { name: 'Backups' });
  await expect(warning).toContainText(/What to do: .*backups/);
  await expect(page.getByText('Nothing needs you')).toHaveCount(0);
  await switchLanguage(page);
  await expect(page.getByRole('listitem', { name: '备份' })).toContainText(/处理方法：.*\p{Script=Han}/u);
  await switchLanguage(page);

  await page.getByRole('link', { name: 'Cluster' }).click();
  const { commit, version } = await cluster.client(AdminService).getStatus({});
  expect(commit).not.toBe('');
  await expect(region(page, 'This node')).toContainText(`Commit${commit}`);
  await expect(region(page, 'Nodes')).toContainText(version + commit);
  await expect(warning).toBeVisible();

  await cluster.kill(0);
  cluster.nodes[0].args.push('--backups', 'nodes');
  cluster.startNode(0);
  await expect(region(page, 'System warnings')).toHaveCount(0, { timeout: 120_000 });
});

test('a warning about work without a place links to its order, and names no command', async ({ page }) => {
  await start();
  const plant = await tokenOf(cluster, await addShop(cluster, 'beibei', '北碚机械', 'mill'));
  await bookFor('beibei');
  await stepsOf(cluster, 'b000001', '', ['', plant]).perform(plant, Action.DECLINE_JOB, { text: '没有合适的夹具' });

  await openAs(page, cluster, OPERATOR, '/todo');
  const warning = region(page, 'System warnings').getByRole('listitem', { name: 'Plan' });
  await expect(warning.getByRole('link')).toHaveAttribute('href', '/orders/b000001');
  await expect(warning).not.toContainText('millpool explain');
});

test('a delivery note’s code holds the configured address', async ({ page }) => {
  await start(() => ['--web-url', 'http://pool.example']);
  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await bookFor('beibei');
  await openDeliveryNote(page);
  await expect(page.getByRole('img', { name: /^http:\/\/pool\.example\/receipts\/b000001\// })).toBeVisible();
  await expect(page.getByText('publicly trusted certificate')).toBeVisible();
});

test('the channel dialog explains each chat app, and adds a Feishu bot', async ({ page }) => {
  await start();
  // Nothing listens there, so the test message goes nowhere.
  const origin = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const admin = cluster.client(AdminService);
  const { policy } = await admin.getPolicy({});
  policy!.fulfilment!.webhookOrigins = [origin];
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy!.revision });

  await openAs(page, cluster, BUYER, '/company');
  await button(page, 'Add a channel').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText(/消息推送.*internal group/);
  await dialog.getByRole('radio', { name: 'DingTalk' }).check();
  await expect(dialog).toContainText('keyword Millpool');
  await dialog.getByRole('radio', { name: 'Feishu' }).check();
  await dialog.getByLabel('Name').fill('采购群');
  await dialog.getByLabel('Webhook URL').fill(`${origin}/open-apis/bot/v2/hook/key`);
  await dialog.getByLabel('Signing secret').fill('secret');
  await confirm(page, 'Save');
  await expect(region(page, 'Notifications')).toContainText(/采购群Feishu/);
  const { company } = await cluster.client(FulfilmentService, await tokenOf(cluster, BUYER)).getCompany({});
  expect(company!.channels.map(({ kind }) => kind)).toEqual([ChannelKind.FEISHU]);
});
