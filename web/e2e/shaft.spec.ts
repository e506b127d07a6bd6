/** A shaft that is turned at one plant and milled at another. Each company has its own browser and starts from its to-do list. */

import { BillingService } from '../src/gen/millpool/v1/billing_pb';
import { ReviewRule } from '../src/gen/millpool/v1/company_pb';
import { FulfilmentService } from '../src/gen/millpool/v1/fulfilment_pb';
import { choose, describeShaft } from './support/buyer';
import { Cluster, midMonthClock } from './support/cluster';
import { act, addShop, BUYER, CONTACT, drawing, insist, OPERATOR, region, seedRules, todo } from './support/jobs';
import { openAs } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

const REFERENCE = 'PO-2701 传动轴';
const MARKUP = '<b>键槽</b>对称度按新图';

let cluster: Cluster;
test.beforeAll(async () => {
  cluster = await Cluster.start({ nodes: 3, optimiseForMs: 0, args: midMonthClock(2) });
  await seedRules(cluster);
});
test.afterAll(() => cluster.stop());

test('the two-plant shaft goes from quote to settlement', async ({ page: buyer, newPage }) => {
  test.slow();
  const logins = [
    await addShop(cluster, 'bishan', '璧山五金', 'lathe', 80, ReviewRule.ALL),
    await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 100),
    await addShop(cluster, 'beibei', '北碚机械', 'mill', 90, ReviewRule.NEW_PARTS),
    BUYER,
  ];
  const [decliner, turner, miller] = [await newPage(), await newPage(), await newPage()];
  const node = ((await cluster.leader()) + 1) % 3;
  for (const [index, page] of [decliner, turner, miller, buyer].entries()) {
    await openAs(page, cluster, logins[index], '/', node);
    await expect(page).toHaveURL(page === buyer ? /\/todo$/ : /\/work$/);
  }
  const stored = async () =>
    (await cluster.client(FulfilmentService, undefined, node).getFulfilment({ bookingId: 'b000001' })).fulfilment!;

  await test.step('the buyer books', async () => {
    await buyer.getByRole('link', { name: 'New purchase' }).click();
    await buyer.getByLabel('Drop drawings').setInputFiles(drawing('A'));
    await describeShaft(buyer);
    await expect(buyer.getByRole('article', { name: 'Cheapest' })).toContainText('璧山五金, 北碚机械');
    await expect(buyer.getByText('Not included: material')).toBeVisible();
    await choose(buyer);
    await buyer.getByLabel('Phone or email').fill(CONTACT.contactPhone);
    await buyer.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
    await buyer.getByLabel('Your order number').fill(REFERENCE);
    await buyer.getByRole('button', { name: 'Book for' }).click();
    await expect(buyer.getByText('Φ60 × 180 mm')).toBeVisible();
  });
  const quotedFen = (await stored()).priceFen;

  await test.step('the first plant declines, and another stands in at the same price', async () => {
    await expect(await todo(decliner, 'Review a new job')).toContainText(/Planned pay ¥\d+.*Counts as declined/);
    await act(decliner, 'Review a new job', 'Decline', (dialog) => button(dialog, 'No capacity').click());
    await decliner.close();
    await expect(await todo(buyer, 'Send material')).toContainText('嘉陵工业园 2 号门');
    expect((await stored()).priceFen).toBe(quotedFen);
  });

  await test.step('the second plant counters', async () => {
    await act(miller, 'Review a new job', 'Counter', async (dialog) => {
      await dialog.getByLabel('Time per piece').fill('8');
      await dialog.getByLabel('One-off cost').fill('150元');
      await dialog.getByLabel('Reason').fill('键槽需要专用夹具');
    });
  });

  await test.step('the leader dies after committing the approval, which is applied once', async () => {
    const { extraFen } = (await stored()).jobs.find((job) => job.counter)!.counter!;
    const [line, dialog] = [await todo(buyer, 'Answer a counter'), buyer.getByRole('dialog')];
    await expect(line).toContainText('键槽需要专用夹具');
    await button(line, 'Approve').click();
    await expect(dialog.getByRole('row', { name: 'per piece 6 min 8 min' })).toBeVisible();
    const leader = await cluster.leaderOtherThan(node);
    await buyer.route(
      '**/Act',
      async (route) => {
        await route.fetch();
        await cluster.kill(leader);
        await route.abort('connectionreset');
      },
      { times: 1 },
    );
    await button(dialog, 'Approve').click();

    // On a slow machine the election can outlast the automatic retries; the user then clicks again.
    await expect(dialog.filter({ hasNot: buyer.locator('.ant-alert-error') })).toHaveCount(0);
    expect(await cluster.leader()).not.toBe(leader);
    if (await dialog.isVisible()) await confirm(buyer, 'Approve');
    expect((await stored()).priceFen).toBe(quotedFen + extraFen);
  });

  await test.step('the material is sent, and the drawing changes during turning', async () => {
    await act(buyer, 'Send material', 'Sent');
    await (await todo(buyer, REFERENCE)).getByRole('link', { name: REFERENCE }).first().click();
    await act(turner, 'Start operation 1', 'Start');
    await button(buyer, 'Amend').click();
    await expect(buyer.getByLabel('Diameter')).toHaveValue('60');
    await button(buyer, 'Remove 传动轴.pdf').click();
    await buyer.getByLabel('Drop drawings').setInputFiles(drawing('B'));
    await button(buyer, 'Preview change').click();
    await expect(buyer.getByText('This is a new drawing revision')).toBeVisible();
    await confirm(buyer, 'Confirm change');
    await button(buyer, 'Write to 北碚机械').click();
    await buyer.getByLabel('Message', { exact: true }).fill(MARKUP);
    await confirm(buyer, 'Send message');

    for (const plant of [turner, miller]) {
      await (await todo(plant, 'New drawing: revision 2')).getByRole('link', { name: REFERENCE }).click();
      await expect(plant.getByRole('article')).toContainText('Drawings, revision 2');
      await expect(plant.getByRole('img', { name: /page 1/ })).toHaveAttribute('aria-busy', 'false');
      await button(plant, 'Acknowledge').click();
      await confirm(plant, 'Acknowledge');
    }
    await expect(turner.getByRole('article')).toContainText(/Send to北碚机械.*北碚工业园/);
    await expect(turner.getByRole('article')).not.toContainText('Another plant');
    await turner.getByRole('button', { name: 'Show all' }).click();
    await miller.getByRole('link', { name: 'Unread messages' }).click();
    await expect(region(miller, 'Timeline')).toContainText(MARKUP);
    await expect(region(turner, 'Timeline')).not.toContainText('键槽');
    await expect(region(buyer, 'Drawing revisions')).toContainText(
      /Revision 2.*Opened by 北碚机械.*Revision 1Superseded/,
    );
  });

  await test.step('the workpieces travel with a delivery note', async () => {
    await act(turner, 'Finish operation 1', 'Finish', async (dialog) => {
      await expect(dialog).toContainText('北碚工业园');
      await insist(dialog);
    });
    await (await todo(turner, 'Send workpieces')).getByRole('link', { name: 'Delivery note' }).click();
    // The work page has a Sent button too.
    await expect(turner.getByRole('article')).toBeVisible();
    await button(turner, 'Sent').click();
    await turner.getByText('Carrier and tracking').click();
    await turner.getByLabel('Carrier', { exact: true }).fill('<i>厂车</i>');
    await confirm(turner, 'Sent');
    await expect(turner.getByRole('article')).toContainText(/嘉陵工业园.*北碚工业园.*Φ60 × 180.*20 pcs.*<i>厂车<\/i>/);
    const printed = await turner.pdf({ preferCSSPageSize: true, path: test.info().outputPath('note.pdf') });
    expect(printed.toString('latin1').match(/MediaBox/g)).toHaveLength(1);

    await expect(await todo(miller, 'Receive workpieces')).toContainText('嘉陵精密');
    await miller.goto((await turner.getByRole('img', { name: '/receipts/' }).getAttribute('aria-label'))!);
    await expect(button(miller, 'Received')).toBeVisible();
    await button(miller, 'Received').click();
    await miller.getByLabel('Pieces received').fill('21');
    await expect(miller.getByText('from 0 to 20')).toBeVisible();
    await miller.getByLabel('Pieces received').fill('20');
    await confirm(miller, 'Received');
    await expect(button(miller, 'Received')).toHaveCount(0);
  });

  await test.step('the parts are milled, and two are rejected and credited', async () => {
    await act(miller, 'Start operation 2', 'Start');
    await act(miller, 'Finish operation 2', 'Finish', insist);
    await act(miller, 'Send finished parts', 'Sent');
    await act(buyer, 'Receive finished parts', 'Received');
    const buffer = await buyer.screenshot({ clip: { x: 0, y: 0, width: 160, height: 56 } });
    await act(buyer, 'Inspect the parts', 'Reject pieces', async (dialog) => {
      await dialog.getByLabel('Rejected pieces').fill('2');
      await dialog.getByLabel('No, credit them').check();
      await dialog.getByLabel('Reason').fill('键槽宽度超差');
      await dialog.getByLabel('Add photos').setInputFiles({ name: '键槽.png', mimeType: 'image/png', buffer });
    });
    await act(miller, 'Answer a rejection', 'Credit', (dialog) =>
      expect(dialog.locator('img')).toHaveJSProperty('naturalWidth', 160),
    );
    for (const page of [buyer, turner, miller]) await expect(await todo(page, REFERENCE)).toHaveCount(0);
    expect((await stored()).lots).toMatchObject([{ piecesThere: 18, piecesRejected: 2 }]);
    await Promise.all([turner.close(), miller.close()]);
  });

  await test.step('the month is settled', async () => {
    await buyer.goto(`${cluster.nodes[node].url}/orders/b000001`);
    await buyer.getByText('Itemised bill').click();
    await expect(buyer.getByRole('row', { name: 'One-off cost' })).toContainText('¥150.00');
    await expect(region(buyer, 'Charges').getByRole('row', { name: 'credit' }).first()).toContainText('-¥');
    const { totalFen } = await cluster.client(BillingService, undefined, node).getCharges({ bookingId: 'b000001' });
    expect(totalFen).toBeLessThan((await stored()).priceFen);

    const operator = buyer;
    await openAs(operator, cluster, OPERATOR, '/', node);
    await expect(operator.getByRole('heading', { level: 1 })).toHaveText('Pool plan');
    await operator.getByRole('link', { name: 'To do' }).click();
    await expect(operator.getByRole('heading', { level: 1 })).toHaveText('To do');
    await expect(operator.getByRole('region', { name: 'System warnings' })).toBeVisible();
    await expect(operator.getByRole('region', { name: 'Your turn' })).toHaveCount(0);
    await operator.getByRole('link', { name: 'Billing' }).click();
    await button(operator, 'Close month').click();
    await operator.getByLabel('Close early').check();
    await confirm(operator, 'Close month');
    await expect(region(operator, 'Balances')).toContainText(/debit (¥[\d,.]+), credit \1\./);
    const payment = (name: string) => operator.getByRole('row', { name });
    await expect(payment('渝北机器人 → Alliance')).toContainText((Number(totalFen) / 100).toFixed(2));
    for (const name of ['嘉陵精密', '北碚机械']) await expect(payment(`Alliance → ${name}`)).toBeVisible();
    await expect(payment('璧山五金')).toHaveCount(0);
  });
});
