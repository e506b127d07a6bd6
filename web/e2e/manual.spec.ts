/** Plays docs/buyers/walkthrough.md and checks its amounts. With MANUAL_PICTURES=FOLDER it also takes the guides' pictures. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { create } from '@bufbuild/protobuf';
import { AdminService } from '../src/gen/millpool/v1/admin_pb';
import { ReviewRule } from '../src/gen/millpool/v1/company_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { CommercialRulesSchema } from '../src/gen/millpool/v1/terms_pb';
import { fillContact, select } from './support/basket';
import { unfold } from './support/buyer';
import { type Cluster, midMonthClock } from './support/cluster';
import { act, addShop, BUYER, CONTACT, drawing, OPERATOR, PLANNER, region, seedRules, todo } from './support/jobs';
import { picture, WIDTH } from './support/picture';
import { namePart } from './support/purchase';
import { expect, test, visit } from './support/screens';
import { id, openAs, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';

const REFERENCE = 'PO-2701';

/** Setup and run time. */
const WORK_S = 140 * 60;

/** A time in China, as a date field takes it. */
const localTime = (atS: number) => new Date((atS + 8 * 3600) * 1000).toISOString().slice(0, 16);

const fenOf = (amount: string) => Number(amount.replace(/\D/g, ''));

/** The last column of a page's tables, without signs. */
function amountsIn(page: string): string[] {
  const text = readFileSync(join(import.meta.dirname, '../../docs/buyers', page), 'utf8');
  return [...text.matchAll(/(\d+\.\d\d) \|$/gm)].map(([, amount]) => `¥${amount}`);
}

async function seed(cluster: Cluster) {
  await seedRules(cluster);
  const admin = cluster.client(AdminService);
  const policy = (await admin.getPolicy({})).policy!;
  policy.commercial = create(CommercialRulesSchema, { terms: { vatBp: 1300, feeBp: 300 } });
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });
  await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 120, ReviewRule.ALL);
  const priceList = {
    materials: [{ name: '40Cr', fenPerKg: 650n }],
    outsideSteps: [{ name: '调质', fenPerKg: 200n, minimumFen: 8000n, leadDays: 3 }],
    delivery: { name: '重庆主城区', minimumFen: 8000n },
  };
  await cluster
    .client(PlantProfileService, await tokenOf(cluster, PLANNER))
    .putPriceList({ requestId: id(), plantId: 'jialing', priceList });
}

test('the walk-through has the amounts that the manual states @main', async ({ page: buyer, newPage, start }) => {
  const amounts = amountsIn('walkthrough.md');
  expect(amountsIn('walkthrough.zh-CN.md')).toEqual(amounts);
  const [machining, setup, material, delivery, promised, charged, credit, payable, vat, fee, income] = amounts;
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seed(cluster);
  const plant = await newPage();
  await openAs(plant, cluster, PLANNER, '/plants/jialing/prices');
  await picture('prices', plant.locator('.plant-cards'));

  await test.step('the quote', async () => {
    await openAs(buyer, cluster, BUYER, '/purchases/new');
    await buyer.getByLabel('Drop drawings').setInputFiles(drawing('A'));
    await unfold(buyer, 'Blank');
    await buyer.getByText('Round', { exact: true }).click();
    const fields = {
      Material: '40Cr',
      Diameter: '60',
      Length: '180',
      Quantity: '20',
      'Mass each': '4',
      'Time per piece': '6',
      'Setup time': '20',
    };
    for (const [label, text] of Object.entries(fields)) await buyer.getByLabel(label, { exact: true }).fill(text);
    await select(buyer, 'Machine class', 'Lathe');
    const option = buyer.getByRole('article', { name: 'Cheapest' });
    for (const text of [
      promised,
      `Machining${machining}`,
      `Setup${setup}`,
      `Material${material}`,
      `Delivery${delivery}`,
    ])
      await expect(option).toContainText(text);
    await picture('quote', option);
    await namePart(buyer, '传动轴', [20, 50, 100, 200]);
    const quantities = buyer.getByRole('radiogroup', { name: 'Pieces to buy' });
    await expect(quantities.locator('strong')).toHaveCount(4);
    await expect(quantities).toContainText(promised);
    await picture('quantities', quantities, WIDTH.sheet);
    await button(buyer, 'Review and book').click();
    await buyer.getByLabel('Your order number').fill(REFERENCE);
    await fillContact(buyer);
    await buyer.getByLabel('Contact', { exact: true }).fill(CONTACT.contactName);
    await button(buyer, `Book for ${promised}`).click();
    await expect(buyer.getByRole('dialog')).toHaveCount(0);
  });

  await test.step('the job', async () => {
    await picture('review', region(plant, 'Your turn').filter({ has: await todo(plant, 'Review a new job') }));
    await act(plant, 'Review a new job', 'Accept');
    await visit(plant, '/calendar');
    await plant.getByText('Day', { exact: true }).click();
    await picture('calendar', plant.locator('.panel', { has: plant.locator('.board') }), WIDTH.sheet);
    await act(plant, 'Start operation 1', 'Start');
    await picture('work', plant.getByRole('region').filter({ has: await todo(plant, 'Finish operation 1') }));
    await visit(buyer, '/orders/b000001');
    await expect(region(buyer, 'Progress')).toContainText('Running');
    await picture('progress', region(buyer, 'Progress'));

    const startS = (await cluster.nowS()) + 60;
    await cluster.skipAhead(WORK_S + 120);
    for (const page of [buyer, plant]) await page.reload();
    await act(plant, 'Finish operation 1', 'Finish', async (dialog) => {
      await dialog.getByText('Enter the real time').click();
      await dialog.getByLabel('Started at').fill(localTime(startS));
      await dialog.getByLabel('Finished at').fill(localTime(startS + WORK_S));
    });
    await (await todo(plant, 'Send finished parts')).getByRole('link', { name: 'Delivery note' }).click();
    await picture('delivery-note', plant.getByRole('article'), WIDTH.sheet);
    await act(plant, 'Send finished parts', 'Sent');
  });

  await test.step('the bill', async () => {
    await act(buyer, 'Receive finished parts', 'Received');
    await picture('inspect', region(buyer, 'Your turn').filter({ has: await todo(buyer, 'Inspect the parts') }));
    await act(buyer, 'Inspect the parts', 'Reject pieces', async (dialog) => {
      await dialog.getByLabel('Rejected pieces').fill('2');
      await dialog.getByLabel('No, credit them').check();
      await button(dialog, 'Out of tolerance').click();
    });
    await act(plant, 'Answer a rejection', 'Credit');
    for (const page of [buyer, plant]) await visit(page, '/billing');
    await expect(region(buyer, 'Parts')).toContainText(`18¥40.00¥720.00¥72.00-¥12.00${payable}`);
    expect(fenOf(credit)).toBe(fenOf(charged) - fenOf(payable));
    for (const text of [payable, vat]) await expect(region(buyer, 'Statement for')).toContainText(text);
    for (const text of [fee, income]) await expect(region(plant, 'Statement for')).toContainText(text);
    await picture('statement', region(buyer, 'Parts'), WIDTH.sheet);
  });

  await test.step('the month end', async () => {
    const operator = buyer;
    await openAs(operator, cluster, OPERATOR, '/billing');
    await button(operator, 'Close month').click();
    await operator.getByLabel('Close early').check();
    await confirm(operator, 'Close month');
    await expect(operator.getByRole('row', { name: '渝北机器人 → Alliance' })).toContainText(payable);
  });
});
