/** Prices, claims and the month end of bookings with price lines, on a phone. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { AdminService } from '../src/gen/millpool/v1/admin_pb';
import { BillingService } from '../src/gen/millpool/v1/billing_pb';
import { Action } from '../src/gen/millpool/v1/fulfilment_pb';
import { BIN, Cluster, midMonthClock } from './support/cluster';
import { act, amount, BUYER, chooseMore, insist, OPERATOR, region, seedRules, todo } from './support/jobs';
import { openAs } from './support/seed';
import { button, confirm } from './support/shop';
import { bookShafts, MILLER, TURNER } from './support/steps';
import { expect, test } from './support/test';

const DAY_S = 86_400;

test.use({ viewport: { width: 390, height: 800 } });

let cluster: Cluster;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedRules(cluster);
});
test.afterEach(() => cluster.stop());

const charges = (bookingId: string) => cluster.client(BillingService).getCharges({ bookingId });
const yuan = (fen: bigint) => `¥${(Number(fen) / 100).toFixed(2)}`;

test('a fixed price is questioned, agreed, paid and billed', async ({ page }) => {
  const { bookingId, buyer, turner, miller, perform, work, make } = await bookShafts(cluster);
  const dialog = page.getByRole('dialog');
  await openAs(page, cluster, TURNER, `/jobs/${bookingId}`);
  await button(page, 'Counter').click();
  await dialog.getByLabel('Fixed price').fill('2005');
  await dialog.getByLabel('Reason').fill('按件计价');
  await button(dialog, 'Counter').click();
  await button(page, 'Correct it').click();
  await dialog.getByLabel('Fixed price').fill('２０.０５元');
  await confirm(page, 'Counter');

  await openAs(page, cluster, BUYER);
  await act(page, 'Answer a counter', 'Approve', async () => {
    await expect(dialog).toContainText('Unit price ¥20.15 → ¥32.64');
    await expect(dialog).not.toContainText('per good piece');
  });
  await perform(buyer, Action.SEND);
  await work(0, 'started');

  await openAs(page, cluster, TURNER);
  await act(page, 'Finish operation 1', 'Finish', async () => {
    await insist(dialog);
    await expect(amount(page)).toContainText('¥401.00');
  });
  expect((await charges(bookingId)).totalFen).toBe(40_100n);
  await perform(turner, Action.SEND);
  await make(1);
  await perform(miller, Action.SEND);
  await perform(buyer, Action.ACCEPT_PARTS);

  await cluster.skipAhead(20 * DAY_S);
  await openAs(page, cluster, OPERATOR, '/todo');
  await page.getByRole('link', { name: 'Review and close' }).click();
  await button(page, 'Close month').click();
  await confirm(page, 'Close month');

  const { totalFen } = await charges(bookingId);
  await openAs(page, cluster, BUYER);
  const line = await todo(page, 'Pay the statement');
  await expect(line).toContainText(yuan(totalFen));
  await line.getByRole('link').click();
  const part = region(page, 'Parts').getByRole('row', { name: 'PO-2701' });
  await expect(part).toContainText(new RegExp(`20 × ¥32\\.64.*${bookingId}-T`));
  await button(part, 'Entries').click();
  await expect(dialog.getByRole('row', { name: 'Fixed price' })).toContainText('¥401.00');
});

test('a finish posts what it previewed, however late it is confirmed', async ({ page }) => {
  const { bookingId, buyer, turner, perform, work } = await bookShafts(cluster);
  await perform(buyer, Action.SEND);
  await perform(turner, Action.RECEIVE);
  await work(0, 'started');
  await cluster.skipAhead(1800);

  await page.clock.setFixedTime(Date.now());
  await openAs(page, cluster, TURNER);
  await button(await todo(page, 'Finish operation 1'), 'Finish').click();
  const previewed = await amount(page).getByText('Your net pay').innerText();
  await cluster.skipAhead(600);
  await confirm(page, 'Finish now');
  expect(previewed).toContain(yuan((await charges(bookingId)).totalFen));
});

test('a sending is backdated, late pieces rejoin their lot, and damages are awarded', async ({ page }) => {
  const { bookingId, buyer, turner, miller, stored, perform, make } = await bookShafts(cluster);
  const dialog = page.getByRole('dialog');
  const step = (hasText: string) => region(page, 'Progress').getByRole('listitem').filter({ hasText });
  await cluster.skipAhead(5 * DAY_S);
  await perform(buyer, Action.SEND);
  await make(0);

  const day = new Date(((await cluster.nowS()) - 3 * DAY_S) * 1000).toISOString().slice(0, 10);
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await chooseMore(page, step('Material'), 'It left earlier');
  await dialog.getByLabel('When it really left').fill(`${day}T09:30`);
  await confirm(page, 'It left earlier');
  await openAs(page, cluster, TURNER);
  await act(page, 'Answer a disagreement', 'Grant the claim');
  expect(Number((await stored()).transfers[0].sentAtS) * 1000).toBe(Date.parse(`${day}T09:30+08:00`));

  await perform(turner, Action.SEND, { pieces: 12 });
  await make(1, 12);
  await cluster.skipAhead(600);
  await perform(miller, Action.RECEIVE, {
    pieces: 8,
    subjectId: (await stored()).transfers.find(({ pieces }) => pieces === 8)!.id,
  });
  await openAs(page, cluster, MILLER, `/jobs/${bookingId}`);
  await button(page, 'Finish the late pieces').click();
  await expect(dialog.getByLabel('Further good pieces')).toHaveValue('8');
  await confirm(page, 'Finish the late pieces');
  await expect(step('北碚机械').getByText('20 of 20 good')).toBeVisible();
  await perform(miller, Action.SEND);
  await perform(buyer, Action.RECEIVE);

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await button(page, 'Reject pieces').click();
  await dialog.getByLabel('No, credit them').check();
  await button(dialog, 'Damaged').click();
  await confirm(page, 'Reject pieces');
  expect((await stored(miller)).rejections[0].actions).not.toContain(Action.REMAKE);
  await perform(miller, Action.CREDIT);
  const before = (await charges(bookingId)).totalFen;

  await chooseMore(page, step('Credited'), 'Claim damages');
  await dialog.getByLabel('Claimed amount').fill('80');
  await dialog.getByLabel('Reason').fill('自备毛坯报废');
  await confirm(page, 'Claim damages');
  await expect(button(page, 'Withdraw the claim')).toBeVisible();

  await openAs(page, cluster, OPERATOR, `/orders/${bookingId}`);
  for (const [opener, award, submit] of [
    ['Rule', '70', 'Rule'],
    ['Correct the damages', '50', 'Rule again'],
  ]) {
    await button(page, opener).click();
    await expect(dialog).toContainText(/claims ¥80.00 from 北碚机械.*自备毛坯报废/);
    await dialog.getByLabel('Awarded amount').fill(award);
    await dialog.getByLabel('Reason').fill('按采购发票');
    await confirm(page, submit);
    await expect(step('Credited')).toContainText(`北碚机械 pays ¥${award}.00`);
  }
  expect((await charges(bookingId)).totalFen).toBe(before - 5000n);
});

test('the first steps propose terms, and a saved policy takes them back', async ({ page }) => {
  const terms = async () => (await cluster.client(AdminService).getPolicy({})).policy!.commercial?.terms;
  await openAs(page, cluster, OPERATOR, '/settings?tab=policy');
  await page.getByText('Advanced settings').click();
  const download = page.waitForEvent('download');
  await button(page, 'Download').click();
  const saved = await (await download).path();
  // The command line reads the same file.
  execFileSync(join(BIN, 'millpool'), ['policy', 'put', '--file', saved, '--endpoints', cluster.nodes[0].address], {
    env: { MILLPOOL_TOKEN: cluster.operatorToken },
  });

  await page.goto(`${cluster.url}/plan`);
  await page.getByRole('link', { name: 'Set the commercial terms' }).click();
  await page.getByLabel('Alliance fee').fill('2.5');
  await confirm(page, 'Use these terms');
  expect(await terms()).toMatchObject({ vatBp: 1300, feeBp: 250 });

  await page.goto(`${cluster.url}/settings?tab=policy`);
  await page.getByText('Advanced settings').click();
  await button(page, 'Restore from a file').click();
  await page.getByLabel('Choose the policy file').setInputFiles(saved);
  await expect(page.getByRole('row', { name: 'VAT rate' })).toContainText('13 %0 %');
  await confirm(page, 'Restore');
  await expect(page.getByLabel('VAT rate')).toHaveValue('0');
  expect((await terms())?.vatBp ?? 0).toBe(0);
});
