/** A part keeps one unit price from its booking to its statement, whatever happens to it. */

import { create } from '@bufbuild/protobuf';
import type { Locator, Page } from '@playwright/test';
import { AdminService } from '../src/gen/millpool/v1/admin_pb';
import { BillingService } from '../src/gen/millpool/v1/billing_pb';
import { Action } from '../src/gen/millpool/v1/fulfilment_pb';
import { MaterialSupply } from '../src/gen/millpool/v1/fulfilment_terms_pb';
import { EnquiryService } from '../src/gen/millpool/v1/parts_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { CommercialRulesSchema } from '../src/gen/millpool/v1/terms_pb';
import { type Cluster, midMonthClock } from './support/cluster';
import { addShop, BUYER, CONTACT, drawing, seedRules } from './support/jobs';
import { expect, test } from './support/screens';
import { book, id, openAs, order, step, tokenOf, upload } from './support/seed';
import { stepsOf } from './support/steps';

const DAY_S = 86_400;

/** The figures of the flange's row by the English titles of their columns, with amounts in fen. */
async function amountsOf(table: Locator): Promise<Record<string, number>> {
  const row = table.locator('tbody tr', { hasText: '法兰' });
  await expect(row).toBeVisible();

  const titles = await table.locator('thead th').allTextContents();
  const cells = await row.locator('th, td').allTextContents();
  const figures = titles.flatMap((title, at) => {
    const [figure] = /^-?\d+(\.\d\d)?/.exec(cells[at].replace(/[¥,]/g, '')) ?? [];
    return figure ? [[title.replace(/^[^A-Z]+/, ''), Number(figure.replace('.', ''))] as const] : [];
  });
  return Object.fromEntries(figures);
}

async function printed(page: Page): Promise<Locator> {
  const opened = page.context().waitForEvent('page');
  await page.getByRole('link', { name: 'Print' }).click();
  return (await opened).locator('table.parts');
}

/** Two plants that deliver for ¥60, in an alliance that credits 1 % for each late day. */
async function seed(cluster: Cluster) {
  await seedRules(cluster);
  const admin = cluster.client(AdminService);
  const policy = (await admin.getPolicy({})).policy!;
  policy.commercial = create(CommercialRulesSchema, {
    terms: { vatBp: 1300, lateCreditBpPerDay: 100, lateCreditMaxBp: 1000 },
  });
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });

  const turner = await tokenOf(cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 100));
  const miller = await tokenOf(cluster, await addShop(cluster, 'beibei', '北碚机械', 'mill', 90));
  const priceList = { delivery: { minimumFen: 6000n } };
  for (const plantId of ['jialing', 'beibei'])
    await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId, priceList });

  const dueS = BigInt((await cluster.nowS()) + 3 * DAY_S);
  return { dueS, buyer: await tokenOf(cluster, BUYER), plants: [turner, miller] as [string, string] };
}

/** Checks that the list, the statement and its print agree on the flange, and returns the statement's amounts. */
async function agreedAmounts(page: Page, cluster: Cluster, bookingId: string): Promise<Record<string, number>> {
  const chargedFen = Number((await cluster.client(BillingService).getCharges({ bookingId })).totalFen);
  await openAs(page, cluster, BUYER, '/purchases');
  await expect(page.locator('.bought-amount')).toContainText('Late credit');
  const listed = await amountsOf(page.getByRole('table', { name: 'Purchases' }));
  const extras = await page.locator('.bought-amount').innerText();

  await page.getByRole('link', { name: 'Billing' }).click();
  const {
    Quantity,
    'Unit price': unitFen,
    Amount,
    ...parts
  } = await amountsOf(page.getByRole('table', { name: 'Parts' }));
  const sumFen = Object.values(parts).reduce((sum, fen) => sum + fen, 0);
  const listedFen = extras.match(/-?¥[\d,.]+/g)!.reduce((sum, text) => sum + Number(text.replace(/[¥,.]/g, '')), 0);
  expect([listedFen, Amount, sumFen]).toEqual([chargedFen, chargedFen, chargedFen]);
  expect(Math.round(listed.Amount / Quantity)).toBe(unitFen);
  expect(extras).toContain(`Freight +¥${(parts.Freight / 100).toFixed(2)}`);
  expect(extras).toContain(`Late credit -¥${(-parts['Late credit'] / 100).toFixed(2)}`);
  expect([listed['Unit price'], parts.Subtotal]).toEqual([unitFen, unitFen * Quantity]);

  const onPaper = await amountsOf(await printed(page));
  expect(onPaper).toEqual({ Quantity, 'Unit price': unitFen, ...parts, 'This month': chargedFen });
  return onPaper;
}

async function skipPast(cluster: Cluster, promisedS: bigint) {
  await cluster.skipAhead(Number(promisedS) + 2 * DAY_S - (await cluster.nowS()));
}

const FLANGE = {
  reference: 'PO-2701',
  details: { ...CONTACT, part: '法兰' },
  supplies: { delivery: true },
  options: { fixPlants: true, materialSupply: MaterialSupply.BUYER_SENDS },
};

test('the price of an answer is billed for each good piece, also after scrap and a delay', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const { buyer, plants, dueS } = await seed(cluster);
  const [turner] = plants;

  const enquiries = cluster.client(EnquiryService, buyer);
  const drawings = [await upload(cluster, buyer, '法兰.pdf', drawing('A').buffer)];
  const asked = order({ ...FLANGE, dueS, details: { ...FLANGE.details, drawings }, route: [] });
  const { id: enquiryId } = (await enquiries.openEnquiry({ requestId: id(), order: asked, plantIds: ['jialing'] }))
    .enquiry!;
  const answer = { route: [step('lathe', 420)], fenPerPiece: 1842n, oneOffFen: 18_000n, text: '需要软爪' };
  await cluster
    .client(EnquiryService, turner)
    .answerEnquiry({ requestId: id(), enquiryId, plantId: 'jialing', ...answer });
  const { enquiry } = await enquiries.getEnquiry({ enquiryId });
  const { id: bookingId, promise } = await book(cluster, buyer, enquiry!.plants[0].order);

  const { perform, work } = stepsOf(cluster, bookingId, buyer, plants);
  await perform(buyer, Action.SEND);
  await perform(turner, Action.RECEIVE);
  await skipPast(cluster, promise!.byS);
  await work(0, 'finished');
  await perform(turner, Action.SEND);
  await perform(buyer, Action.RECEIVE);
  await perform(buyer, Action.REJECT_PARTS, { pieces: 2, text: '孔径超差' });
  await perform(turner, Action.CREDIT);

  const billed = await agreedAmounts(page, cluster, bookingId);
  expect(billed).toEqual({
    Quantity: 18,
    'Unit price': 1842,
    Subtotal: 18 * 1842,
    Freight: 5400,
    'One-off costs': 18_000,
    'Late credit': expect.any(Number),
    'This month': 18 * 1842 + 5400 + 18_000 + billed['Late credit'],
  });
  expect(billed['Late credit']).toBeLessThan(0);
});

test('a late remake at two plants changes neither the unit price nor the freight', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const { buyer, plants, dueS } = await seed(cluster);
  const [turner, miller] = plants;
  const route = [step('lathe', 180), step('mill', 350)];
  const { id: bookingId, promise } = await book(cluster, buyer, { ...FLANGE, dueS, route });

  async function makeAndSend(lot: string, pieces: number) {
    const { work, perform } = stepsOf(cluster, lot, buyer, plants);
    await work(0, 'finished', pieces);
    await perform(turner, Action.SEND);
    await work(1, 'finished', pieces);
    await perform(miller, Action.SEND);
    await perform(buyer, Action.RECEIVE);
  }

  const { perform } = stepsOf(cluster, bookingId, buyer, plants);
  await perform(buyer, Action.SEND);
  await perform(turner, Action.RECEIVE);
  await skipPast(cluster, promise!.byS);
  await makeAndSend(bookingId, 20);
  await perform(buyer, Action.REJECT_PARTS, { pieces: 2, text: '孔径超差' });
  await perform(miller, Action.REMAKE);
  await perform(buyer, Action.SEND);
  await makeAndSend(`${bookingId}-2`, 2);
  await perform(buyer, Action.ACCEPT_PARTS);

  const { totalFen, transportFen } = promise!.price!;
  const freightFen = Number(transportFen) + 6000;
  const unitFen = Math.round((Number(totalFen) - freightFen) / 20);
  const billed = await agreedAmounts(page, cluster, bookingId);
  expect(billed).toMatchObject({ Quantity: 20, 'Unit price': unitFen, Freight: freightFen });
  expect(billed['Late credit']).toBeLessThan(0);
});
