/** A plant answers a purchase's enquiry on a phone. */

import type { Locator } from '@playwright/test';
import { EnquiryService, EnquiryStage } from '../src/gen/millpool/v1/parts_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { answerEnquiry } from './support/answering';
import type { Cluster } from './support/cluster';
import { seedEnquiry } from './support/enquiry';
import { BUYER, PLANNER, region, todo } from './support/jobs';
import { expect, test } from './support/screens';
import { id, openAs, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';

const PRICE_LIST = {
  materials: [{ name: '45钢', fenPerKg: 500n }],
  outsideSteps: [{ name: '热处理', fenPerPiece: 200n }],
  delivery: { minimumFen: 8000n },
};

test.use({ viewport: { width: 390, height: 800 } });

/** The answers as the buyer gets them. */
async function answersTo(cluster: Cluster, ids: string[]) {
  const service = cluster.client(EnquiryService, await tokenOf(cluster, BUYER));
  return Promise.all(ids.map(async (enquiryId) => (await service.getEnquiry({ enquiryId })).enquiry!.plants[0]));
}

async function fill(scope: Locator, values: Record<string, string>) {
  for (const [label, value] of Object.entries(values)) await scope.getByLabel(label).fill(value);
}

test('a plant prices two parts with supplies that it does not list, and declines the third', async ({
  page,
  start,
}) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  const [sleeve, pin, ring] = ['轴套', '销轴', '挡圈'].map((name) => region(page, name));
  await openAs(page, cluster, PLANNER);
  await expect(await todo(page, 'Answer an enquiry')).toHaveText([/渝北机器人 · PO-2703.*20 \/ 100 pcs/]);
  await expect(page.locator('.nav-count')).toHaveText('1');
  await page.getByRole('link', { name: 'Open', exact: true }).click();
  await expect(page.getByRole('heading', { level: 2 })).toHaveText(['轴套', '销轴', '挡圈', 'Terms']);
  await expect(pin).toContainText('<b>两端倒角</b>');

  await sleeve.getByLabel('Machine class').click();
  await expect(page.locator('.ant-select-item-option')).toHaveText(['Lathe']);
  await sleeve.getByLabel('Time per piece').fill('9');
  // 9 minutes at 120 yuan an hour, and a share of 40 minutes of setup and changeover at 80.
  await expect(sleeve.getByLabel('at 20 pcs')).toHaveValue('20.66');
  await expect(sleeve.getByLabel('at 100 pcs')).toHaveValue('18.53');
  await button(page, 'Send 1 of 3 parts').click();
  await expect(sleeve.getByLabel('Material per piece')).toBeFocused();

  await fill(sleeve, { 'Material per piece': '５．５元', 'Lead time': '2', 'at 100 pcs': '17' });
  await fill(pin, {
    Diameter: '20',
    Length: '100',
    'Time per piece': '3',
    'Material per piece': '2',
    'Lead time': '0',
  });
  await fill(region(page, 'Terms'), { 'Prices hold for': '10', 'Price of a delivery': '60' });
  await page.reload();
  await expect(sleeve).toContainText(/¥523.20 without delivery.*¥2,250.00 without delivery/);
  await button(page, 'Send 2 of 3 parts').click();
  await expect(pin).toContainText('Answered');

  await (await todo(page, 'Answer an enquiry')).getByRole('link').click();
  await expect(page.getByLabel('Price of a delivery')).toHaveValue('60');
  await expect(ring.getByLabel('Heat treatment per piece')).toBeVisible();
  await button(ring, 'Decline').click();
  await button(page, 'No capacity').click();
  await confirm(page, 'Decline');

  const answers = await answersTo(cluster, ids);
  expect(answers).toMatchObject([
    { fenPerPiece: 2066n, estimateFen: 58_320n },
    { fenPerPiece: 1700n, estimateFen: 231_000n },
    { fenPerPiece: 866n, order: { massG: 247n, size: { xMm: 100 }, details: { diameterMm: 20 } } },
    { stage: EnquiryStage.DECLINED, text: 'No capacity' },
  ]);
  expect((Number(answers[0].validUntilS) - (await cluster.nowS())) / 86_400).toBeCloseTo(10, 1);
  await expect(await todo(page, 'The buyer has your answer')).toHaveCount(1);
  await openAs(page, cluster, BUYER);
  await expect(page.getByRole('listitem', { name: 'PO-2703' })).toHaveText([/Choose an answer/]);
});

test('listed supplies are not asked for, and an answer can be corrected', async ({ page, start }) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  await cluster
    .client(PlantProfileService)
    .putPriceList({ requestId: id(), plantId: 'jialing', priceList: PRICE_LIST });
  const ring = region(page, '挡圈');
  await openAs(page, cluster, PLANNER);
  await answerEnquiry(page, { piecePrice: 21 });
  await expect(ring).toContainText('¥21.00 per piece · ¥540.00 without delivery');
  await expect(page.getByText('Delivery: ¥80.00')).toHaveCount(1);

  await button(ring, 'Change the answer').click();
  await ring.getByText('Other blank').click();
  await fill(ring, { 'Price per piece': '2100', 'One-off cost': '180', Remark: '需要软爪', 'Heat treatment per': '3' });
  await button(page, 'Send the answer').click();
  await confirm(page, 'Correct it');
  await ring.getByLabel('Price per piece').fill('22');
  await button(page, 'Send the answer').click();
  await expect(ring).toContainText('¥22.00 per piece · ¥760.00 without delivery');

  await button(region(page, '轴套'), 'Change the answer').click();
  await page.getByLabel('Pay by use').check();
  await button(page, 'Send the answer').click();
  await expect(region(page, '轴套')).toContainText('Pay by use · ¥493.34 without delivery');
  expect((await answersTo(cluster, ids)).map(({ fenPerPiece }) => fenPerPiece)).toEqual([0n, 0n, 2100n, 2200n]);
});

test('a plant declines a whole enquiry, and finds it under Work', async ({ page, start }) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  await openAs(page, cluster, PLANNER, `/enquiries/${ids[2]}`);
  await button(page, 'Decline all').click();
  await button(page, 'Cannot make it').click();
  await confirm(page, 'Decline all');
  expect(await answersTo(cluster, ids)).toMatchObject(ids.map(() => ({ stage: EnquiryStage.DECLINED })));

  await page.goto(`${cluster.url}/enquiries`);
  await expect(page).toHaveURL(/\/work\?stage=enquiries$/);
  await expect(page.getByRole('listitem')).toHaveText([/PO-2703轴套 · 销轴 · 挡圈Declined/]);
});
