/** Jobs that go wrong, on a phone. */

import { AccountKind, BillingService } from '../src/gen/millpool/v1/billing_pb';
import { Action, Cargo } from '../src/gen/millpool/v1/fulfilment_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { act, amount, BUYER, chooseMore, insist, OPERATOR, region, seedRules, todo } from './support/jobs';
import { openAs } from './support/seed';
import { button, confirm } from './support/shop';
import { bookShafts, MILLER, TURNER } from './support/steps';
import { expect, test } from './support/test';

test.use({ viewport: { width: 390, height: 800 } });

let cluster: Cluster;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedRules(cluster);
});
test.afterEach(() => cluster.stop());

const yuan = (fen: bigint) => `¥${(Math.abs(Number(fen)) / 100).toLocaleString('en', { minimumFractionDigits: 2 })}`;

async function incomeOf(member: string): Promise<bigint> {
  const billing = cluster.client(BillingService);
  const [{ month }] = (await billing.listMonths({})).months;
  return (await billing.getStatement({ account: { kind: AccountKind.MEMBER, id: member }, month })).statement!.totalFen;
}

test('material goes in two parts, a wrong count is corrected, and a lost shipment is ruled on', async ({ page }) => {
  const { bookingId, turner, miller, stored, perform, work, make } = await bookShafts(cluster);
  const dialog = page.getByRole('dialog');
  await openAs(page, cluster, TURNER);
  await expect(region(page, 'LATHE 1').getByRole('listitem', { name: 'Operation 1 comes later' })).toContainText(
    'Waits for parts',
  );

  await openAs(page, cluster, BUYER);
  await act(page, 'Send material', 'Sent', () => dialog.getByLabel('Pieces sent').fill('12'));
  await expect(await todo(page, 'Send material')).toContainText('8 pcs');
  await act(page, 'Send material', 'Sent');
  await work(0, 'started');

  await openAs(page, cluster, TURNER);
  await button(await todo(page, 'Finish operation 1'), 'Finish').click();
  await insist(dialog);
  await expect(dialog).toContainText('would have taken');
  await expect(dialog).toContainText('Paid time');
  await expect(amount(page)).toContainText('Your net pay: ¥');
  const previewed = await amount(page).innerText();
  await confirm(page, 'Finish now');
  expect(previewed).toContain(yuan(await incomeOf('jialing')));
  await perform(turner, Action.SEND);

  await openAs(page, cluster, MILLER);
  await act(page, 'Receive workpieces', 'Received', () => dialog.getByLabel('Pieces received').fill('2'));
  const line = page.getByRole('listitem', { name: 'disagreement' });
  await expect(line).toContainText(/嘉陵精密 says20 pcs北碚机械 says2 pcs/);
  await chooseMore(page, line, 'Correct the count');
  await dialog.getByLabel('The right count').fill('20');
  await confirm(page, 'Correct the count');
  await expect(line).toHaveCount(0);
  await make(1);
  await perform(miller, Action.SEND);

  await openAs(page, cluster, BUYER);
  await button(await todo(page, 'Receive finished parts'), 'Received').click();
  await dialog.getByLabel('Pieces received').fill('0');
  await confirm(page, 'Not received');
  await expect(line).toContainText(/北碚机械 says20 pcs渝北机器人 says0 pcs/);

  await openAs(page, cluster, OPERATOR, `/orders/${bookingId}`);
  await button(page, 'Rule').click();
  await dialog.getByLabel('Pieces that arrived').fill('0');
  await dialog.getByLabel('Reason').fill('承运方无法提供签收单');
  await expect(amount(page)).toContainText(/北碚机械 earns ¥[\d,.]+ less/);
  await confirm(page, 'Rule');
  await expect(page.getByText('Disagreement settled: 0 pcs. 北碚机械 is liable.')).toBeVisible();
  const parts = (await stored()).transfers.find(({ cargo }) => cargo === Cargo.PARTS)!;
  expect(parts.disagreement).toMatchObject({ settledPieces: 0, liableName: '北碚机械' });
});

test('a remake shows its cost, keeps the order’s promise and can be dropped alone', async ({ page }) => {
  const { bookingId, buyer, turner, miller, stored, perform, make } = await bookShafts(cluster);
  const [dialog, { promisedByS }] = [page.getByRole('dialog'), await stored()];
  await perform(buyer, Action.SEND);
  await make(0);
  await perform(turner, Action.SEND);
  await make(1);

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await button(page, 'Change delivery').click();
  await dialog.getByLabel('Delivery address').fill('渝北区二号库');
  await confirm(page, 'Save');
  expect((await stored(miller)).transfers.at(-1)!.to!.address).toBe('渝北区二号库');
  await perform(miller, Action.SEND);
  await perform(buyer, Action.RECEIVE);
  await expect(page.getByText('To inspect', { exact: true })).toBeVisible();
  await expect(button(page, 'Change delivery')).toHaveCount(0);
  await perform(buyer, Action.REJECT_PARTS, { pieces: 2, text: '键槽超差' });

  const before = await incomeOf('beibei');
  await openAs(page, cluster, MILLER);
  await button(await todo(page, 'Answer a rejection'), 'Remake').click();
  await expect(amount(page).getByRole('columnheader')).toHaveText(['Remake', 'Credit']);
  const posted = await amount(page).getByRole('row', { name: 'Posted now' }).getByRole('cell').first().innerText();
  await confirm(page, 'Remake');
  expect(posted).toBe(`-${yuan((await incomeOf('beibei')) - before)}`);
  await expect(page.getByRole('listitem', { name: 'Operation 2 comes later' })).toContainText(
    /RemakePromised by.*Real pay/,
  );
  expect((await stored()).promisedByS).toBe(promisedByS);

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await expect(region(page, 'Summary')).toContainText('Remake promised by');
  await expect(region(page, 'Summary')).toContainText('Unit price¥20.15');
  await expect(page.getByRole('group', { name: 'Lot 1', exact: true }).getByRole('listitem')).toHaveText([
    /Material/,
    /Finished嘉陵精密/,
    /Workpieces/,
    /Finished北碚机械/,
    /ReceivedFinished parts/,
    /Remake agreed2 pcs rejected/,
  ]);
  await expect(region(page, 'Charges').getByRole('term').last()).toHaveText('Total');
  await page.setViewportSize({ width: 1360, height: 860 });
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThanOrEqual(2 * 860);
  await page.setViewportSize({ width: 390, height: 800 });
  await chooseMore(page, page.locator('.story-row', { hasText: 'Remake, by' }), 'Drop the remake');
  await confirm(page, 'Drop the remake');
  await expect(page.getByText('Completed', { exact: true })).toBeVisible();
  expect((await stored()).lots[0]).toMatchObject({ piecesThere: 18, piecesRejected: 2 });
});

test('a running job is stopped, and cancelling costs what was shown', async ({ page }) => {
  const { bookingId, buyer, perform, work } = await bookShafts(cluster);
  const dialog = page.getByRole('dialog');
  await perform(buyer, Action.SEND);
  await work(0, 'started');

  await openAs(page, cluster, TURNER);
  await chooseMore(page, await todo(page, 'Finish operation 1'), 'Stop the job');
  await dialog.getByLabel('Finished pieces').fill('8');
  await dialog.getByLabel('Reason').fill('主轴损坏');
  await expect(amount(page)).toContainText('Your company earns');
  await confirm(page, 'Stop the job');
  await expect(await todo(page, 'Send workpieces')).toContainText('8 pcs');

  const charged = async () => (await cluster.client(BillingService).getCharges({ bookingId })).totalFen;
  const before = await charged();
  await openAs(page, cluster, BUYER, `/orders/${bookingId}?dialog=cancel`);
  await expect(amount(page)).toHaveAttribute('aria-busy', 'false');
  const shown = await amount(page).innerText();
  await confirm(page, 'Cancel order');
  const fee = (await charged()) - before;
  expect(shown).toContain(fee ? `costs ${yuan(fee)}` : 'no cancellation fee');
});
