/** A month from its commercial rules to its payments. Each test continues from the one before. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { AdminService, Role } from '../src/gen/millpool/v1/admin_pb';
import { BillingService } from '../src/gen/millpool/v1/billing_pb';
import { bookWithoutDrawing, choose, describePart } from './support/buyer';
import { BIN, Cluster, midMonthClock } from './support/cluster';
import { amount } from './support/jobs';
import { addPerson, book, id, inDays, openAs, order, report, seedAlliance, tokenOf } from './support/seed';
import { button, chooseCsv, confirm, showEntries } from './support/shop';
import { expect, switchLanguage, test } from './support/test';

const [OPERATOR, AUDITOR] = ['operator@alliance.example', 'auditor@alliance.example'];
const [BUYER, MEMBER] = ['buyer@yubei.example', 'planner@jialing.example'];
const REFERENCE = 'PO-2701 <b>叶轮</b>';

let cluster: Cluster;
let bookingId: string;
let month: string;

const region = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const figure = (page: Page, name: string) => page.getByRole('group', { name, exact: true }).locator('strong');
const row = (page: Page, name: string | RegExp) => page.getByRole('row', { name });
const openTab = (page: Page, name: string) => page.getByRole('tab', { name }).click();
const millpool = (...args: string[]) =>
  execFileSync(join(BIN, 'millpool'), args, {
    encoding: 'utf8',
    stdio: 'pipe',
    env: { MILLPOOL_TOKEN: cluster.operatorToken },
  });

async function download(page: Page, name: string): Promise<string> {
  const started = page.waitForEvent('download');
  await page.getByRole('link', { name, exact: true }).click();
  return (await started).path();
}

test.describe.configure({ mode: 'serial' });
test.beforeAll(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedAlliance(cluster);
  await addPerson(cluster, AUDITOR, Role.AUDITOR);
  month = (await cluster.client(BillingService).listMonths({})).months[0].month;
});
test.afterAll(() => cluster.stop());

test('the operator’s rules bind a quote and a cancellation', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/settings?tab=policy');
  await page.getByLabel('Alliance fee').fill('5');
  await page.getByLabel('VAT rate').fill('13');
  await page.getByLabel('Cancellation fee').fill('10');
  await button(page, 'Add limit').click();
  await page.getByRole('combobox', { name: 'Buyer' }).click();
  await page.getByTitle('南岸医疗器械').click();
  await page.getByLabel('Own limit').fill('5万');
  await button(page, 'Save policy').click();
  await expect(page.getByText('Saved.', { exact: true })).toBeVisible();

  await openAs(page, cluster, 'buyer@nanan.example', '/purchases/new');
  await describePart(page);
  await page.locator('summary', { hasText: 'Terms' }).click();
  await expect(page.getByRole('list', { name: 'Terms' })).toContainText('Prices include 13%');
  await choose(page);
  const [admin, dialog] = [cluster.client(AdminService), page.getByRole('dialog')];
  await expect(dialog).toContainText('Cancellation fee: 10%');
  const policy = (await admin.getPolicy({})).policy!;
  policy.commercial!.terms!.cancellationFeeBp = 2000;
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });
  await bookWithoutDrawing(page);
  await expect(dialog).toContainText(/Cancellation fee: 20%.*nothing was booked/);
  await expect(dialog.getByRole('alert')).toBeInViewport();
  await page.getByRole('button', { name: 'Book for' }).click();

  await button(page, 'Cancel order').click();
  await expect(amount(page)).toContainText('Cancelling now costs');
  const [fee] = /¥\d+\.\d\d/.exec(await amount(page).innerText())!;
  await confirm(page, 'Cancel order');
  await page.getByText('Itemised bill').click();
  await expect(row(page, 'Cancellation fee')).toContainText(fee);
  await page.getByRole('link', { name: 'Billing' }).click();
  await expect(figure(page, 'Charges')).toHaveText(fee);
  await expect(page.getByText('credit left')).toContainText('of ¥50,000.00');
});

test('a member corrects its times and sees its income', async ({ page }) => {
  const route = ['five-axis', 'lathe', 'grinder'].map((className) => ({ ...order().route![0], className }));
  const booking = await book(cluster, await tokenOf(cluster, BUYER), { reference: REFERENCE, route, dueS: inDays(45) });
  bookingId = booking.id;
  // Without a start, the planned time is paid.
  for (const { machineId, operation } of booking.assignments)
    await report(cluster, machineId, { case: 'finished', value: { bookingId, operation, piecesGood: 20 } });

  await openAs(page, cluster, MEMBER, '/billing');
  await showEntries(page);
  await button(row(page, /Planned time.*Operation 2 · 渝北机器人/), 'Details').click();
  await button(page, 'Correct the times').click();
  await page.getByLabel('Setup time').fill('15');
  await page.getByLabel('Run time').fill('103');
  await page.getByLabel('Reason').fill('按车间记录更正');
  await confirm(page, 'Post correction');
  // 15 min at 80 and 103 min at 120 yuan an hour, less 13 % VAT and a fee of 5 %.
  await expect(row(page, 'Corrected')).toContainText('¥226.00¥26.00¥10.00¥190.00');
  await expect(page.getByRole('main')).not.toContainText('北碚机械');
  await openTab(page, 'By machine');
  await expect(row(page, 'LATHE 3')).toContainText('¥190.00');
});

test('a buyer reads the evidence and disputes a line', async ({ page }) => {
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await page.getByText('Itemised bill').click();
  await expect(region(page, 'Split across members').getByRole('term')).toHaveText([
    '嘉陵精密',
    '北碚机械',
    'Transport',
  ]);
  await expect(row(page, 'Corrected')).toContainText(REFERENCE);
  await button(row(page, 'Corrected'), 'Details').click();
  await expect(page.getByRole('dialog')).toContainText('1 h 43 min × ¥120.00/h');
  await button(page, 'Dispute').click();
  await page.getByLabel('What is wrong?').fill('调机时间重复计算');
  await confirm(page, 'Send dispute');
  await expect(row(page, 'Corrected')).toContainText('In dispute');
});

test('the member answers the dispute from its to-do list', async ({ page }) => {
  await openAs(page, cluster, MEMBER, '/work');
  await page.getByRole('link', { name: 'Answer', exact: true }).click();
  await button(page, 'Answer').click();
  await page.getByLabel('Your answer').fill('只调机一次');
  await confirm(page, 'Send answer');
  await expect(page.getByText('只调机一次')).toBeVisible();
  await openTab(page, 'Statement');
  await page.getByText('For auditors').click();
  await expect(row(page, 'Dispute answered')).toContainText(MEMBER);
});

test('the operator closes the month, records a payment once and resolves the dispute', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/billing');
  const [dialog, transfer] = [page.getByRole('dialog'), row(page, '渝北机器人 → Alliance')];
  await button(page, 'Close month').click();
  await expect(dialog.getByRole('note').getByRole('listitem')).toHaveText([
    /registered name, tax number, address and phone, bank, account number/,
    /北碚机械: bank account, VAT rate/,
    /嘉陵精密: bank account, VAT rate/,
  ]);
  await button(dialog, 'Close month').click();
  await expect(dialog).toContainText('Tick this to close it early');
  await page.getByLabel('Close early').check();
  await confirm(page, 'Close month');
  await expect(page.getByText('Closed', { exact: true })).toBeVisible();
  await expect(region(page, 'Balances')).toContainText(/debit (¥[\d,.]+), credit \1\./);

  await button(transfer, 'Record').click();
  await dialog.getByLabel('Amount').fill('￥１００');
  await page.getByLabel('Bank reference').fill('CQ-0001');
  const before = await transfer.textContent();
  await confirm(page, 'Record payment');
  await expect(transfer).not.toHaveText(before!);
  await button(transfer, 'Record').click();
  await page.getByLabel('Bank reference').fill('CQ-0001');
  await button(dialog, 'Record payment').click();
  await expect(page.getByLabel('Bank reference')).toHaveAccessibleDescription(/already recorded/);
  await switchLanguage(page);
  await expect(page.getByLabel('银行流水号')).toHaveAccessibleDescription(/已登记/);
  await switchLanguage(page);
  await page.getByLabel('Bank reference').fill('CQ-0002');
  await confirm(page, 'Record payment');
  await expect(transfer).toContainText('Settled');

  await openTab(page, 'Disputes (1)');
  await button(page, 'Resolve').click();
  await page.getByLabel('Amount credited').fill('20');
  await page.getByLabel('Explanation').fill('免收调机费');
  await confirm(page, 'Post credit');
  await expect(page.getByText('Credited ¥20.00')).toBeVisible();

  await page.goto(`${cluster.url}/billing/buyer:yubei`);
  await expect(figure(page, 'Closing balance')).toHaveText('-¥20.00');
  await showEntries(page);
  await button(row(page, 'CQ-0001'), 'Details').click();
  await button(page, 'Reverse payment').click();
  await page.getByLabel('Reason').fill('银行退票');
  await confirm(page, 'Reverse payment');
  await expect(figure(page, 'Closing balance')).toHaveText('¥80.00');
});

test('a buyer prints, downloads and verifies the closed statement', async ({ page }) => {
  await openAs(page, cluster, BUYER, `/billing?month=${month}`);
  await showEntries(page);
  await expect(row(page, 'Corrected')).toContainText('Credited ¥20.00');
  await expect(row(page, 'Dispute credit')).toHaveCount(0);
  expect(readFileSync(await download(page, 'CSV'), 'utf8')).toContain(REFERENCE);
  expect(readFileSync(await download(page, 'Excel'), 'latin1')).toContain('xl/workbook.xml');
  const printable = page.context().waitForEvent('page');
  await page.getByRole('link', { name: 'Print' }).click();
  await expect((await printable).locator('body')).toContainText(REFERENCE);
  await (await printable).close();

  await page.getByText('For auditors').click();
  const kept = await download(page, 'Save checkpoint');
  await button(page, 'Verifiable export').click();
  // The log grows, so the export needs a proof from the kept checkpoint.
  await book(cluster, await tokenOf(cluster, BUYER), { dueS: inDays(45) });
  await page.getByLabel('Kept checkpoint').setInputFiles(kept);
  await expect(page.getByRole('dialog')).toContainText(/covers \d+ records/);
  const exported = await download(page, 'Download with proofs');
  expect(millpool('audit', 'verify', exported, '--checkpoint', kept)).toContain(month);
});

test('an amendment that frees booked time is charged the fee in its preview', async ({ page }) => {
  await openAs(page, cluster, 'buyer@nanan.example', '/purchases/new');
  await describePart(page);
  await choose(page);
  await bookWithoutDrawing(page);
  await button(page, 'Amend').click();
  await page.getByLabel('Quantity').fill('2');
  await button(page, 'Preview change').click();
  const [fee] = /¥\d+\.\d\d/.exec(await page.getByText('This change costs').innerText())!;
  await button(page, 'Confirm change').click();
  await page.getByText('Itemised bill').click();
  await expect(row(page, 'Amendment fee')).toContainText(fee);
});

test('a mistyped credit is questioned, and a ruling is taken back', async ({ page }) => {
  await openAs(page, cluster, OPERATOR, '/billing?tab=disputes');
  const takeBack = async () => {
    await button(page, 'Take back').click();
    await page.getByLabel('Reason').fill('金额有误');
    await confirm(page, 'Take back the ruling');
    await button(page, 'Resolve').click();
    await page.getByLabel('Explanation').fill('重新裁定');
  };
  await takeBack();
  await page.getByLabel('Amount credited').fill('2000');
  await page.getByLabel('The alliance bears it').check();
  await button(page, 'Post credit').click();
  await expect(page.getByText('¥2,000.00 exceeds the disputed ¥226.00')).toBeVisible();
  await button(page, 'It is right').click();
  await expect(page.getByText('Credited ¥2,000.00')).toBeVisible();
  await takeBack();
  await page.getByLabel('Amount credited').fill('20');
  await confirm(page, 'Post credit');

  await openTab(page, 'Bank details');
  await button(page, 'Edit').click();
  await page.getByLabel('Account number').fill('3100 0000 1234');
  await confirm(page, 'Save');
  await openTab(page, 'Overdue');
  await expect(row(page, '渝北机器人')).toContainText('¥80.00');
  await page.goto(`${cluster.url}/billing/buyer:yubei?month=${month}`);
  await expect(region(page, 'Payment')).toContainText('310000001234');
});

test('a mistyped rate is questioned in the form and in a table', async ({ page }) => {
  await openAs(page, cluster, MEMBER, '/machines');
  await button(row(page, 'MILL 1'), 'Edit').click();
  await page.getByLabel('Rate (¥/h)', { exact: true }).fill('1.2');
  await button(page, 'Save').click();
  await button(page, 'Correct it').click();
  await expect(page.getByLabel('Rate (¥/h)', { exact: true })).toHaveAccessibleDescription(/¥120.00 to ¥1.20/);
  await button(page, 'Cancel').click();

  await button(page, 'Import from Excel').click();
  await chooseCsv(page, ['设备编号,设备名称,设备类型,行程,单价', 'FX_01,一号立加,加工中心,800x500x500,1200']);
  await expect(page.getByText('Row 2, fx-01: ¥1,200.00')).toBeVisible();
  await page.getByLabel('These rates are right').check();
  await confirm(page, 'Import');
  await expect(row(page, '一号立加')).toContainText('¥1,200.00');
});

test('a tax number with a wrong check digit is questioned', async ({ page }) => {
  await openAs(page, cluster, MEMBER, '/billing?tab=bank');
  await button(page, 'Edit').click();
  await page.getByLabel('Tax number').fill('915000000000000001');
  await button(page, 'Save').click();
  await button(page, 'Correct it').click();
  await expect(page.getByLabel('Tax number')).toHaveAttribute('aria-invalid', 'true');
  await button(page, 'Save').click();
  await confirm(page, 'It is right');
  await expect(region(page, 'Bank and tax details')).toContainText('915000000000000001');
});

test('an auditor reads the journal, changes nothing and sees a restore as a fork', async ({ page }) => {
  await cluster.restore(cluster.backUp(), 'restored');

  await openAs(page, cluster, AUDITOR, '/billing');
  await expect(row(page, '渝北机器人 → Alliance')).toContainText('¥80.00');
  await expect(page.getByRole('button', { name: /Close month|Record/ })).toHaveCount(0);
  await openTab(page, 'Journal');
  await expect(page.getByRole('listitem').filter({ hasText: 'Dispute credit' }).first()).toContainText(
    'CrBuyer · 渝北机器人¥20.00',
  );
  await openTab(page, 'Audit log');
  await expect(page.getByText('Fork after record')).toBeVisible();
  await expect(row(page, 'Restored from a backup')).toContainText('drill');
});

test('bookings from before the upgrade are billed on request', async ({ page }) => {
  const backup = join(cluster.folder, 'released.backup');
  writeFileSync(backup, gunzipSync(readFileSync('../scheduler/tests/fixtures/format-15/demo.backup.gz')));
  await cluster.restore(backup, 'upgraded');
  await addPerson(cluster, OPERATOR, Role.OPERATOR);
  await openAs(page, cluster, OPERATOR, '/billing');
  const charged = async () =>
    (await cluster.client(BillingService).listMonths({})).months.reduce((sum, { totalFen }) => sum + totalFen, 0n);
  const before = await charged();
  await button(page, 'Bill earlier bookings').click();
  const previewed = await page
    .getByRole('dialog')
    .getByText(/^¥[1-9]/)
    .innerText();
  await confirm(page, 'Post charges');
  expect((await charged()) - before).toBe(BigInt(previewed.replace(/\D/g, '')));
  await expect(region(page, 'Earlier bookings')).toHaveCount(0);
});
