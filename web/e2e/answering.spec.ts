/** A plant answers a purchase's enquiry on a phone. */

import { readFileSync } from 'node:fs';
import type { Locator } from '@playwright/test';
import { EnquiryService, EnquiryStage } from '../src/gen/millpool/v1/parts_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { addStep, answerEnquiry, openEnquiry, sendAnswer, showMore } from './support/answering';
import type { Cluster } from './support/cluster';
import { seedEnquiry } from './support/enquiry';
import { addShop, BUYER, PLANNER, region, todo } from './support/jobs';
import { expect, test } from './support/screens';
import { id, openAs, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { countTaps } from './support/taps';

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
  await expect(page.getByRole('heading', { level: 2 })).toHaveText(['轴套', '销轴', '挡圈']);
  await expect(pin).toContainText('<b>两端倒角</b>');

  await expect(sleeve).toContainText('A rough guess from the blank');
  await expect(page.getByLabel('Time per piece')).toHaveCount(0);

  // Nothing can be guessed from a hollow blank, but a typed price gives a lead time.
  await expect(ring.getByLabel('Price per piece')).toHaveValue('');
  await ring.getByLabel('Price per piece').fill('20');
  await expect(ring.getByLabel('Lead time')).toHaveValue(/^[1-9]$/);

  await showMore(sleeve);
  await sleeve.getByLabel('Time per piece').fill('9');
  // 9 minutes at 120 yuan an hour, and a share of 40 minutes of setup and changeover at 80.
  await expect(sleeve.getByLabel('Price per piece at 20 pcs')).toHaveValue('20.66');
  await expect(sleeve.getByLabel('Price per piece at 100 pcs')).toHaveValue('18.53');
  await button(ring, 'Later').click();
  await button(page, 'Send 1 of 3 parts').click();
  await expect(sleeve.getByLabel('Material per piece')).toBeFocused();

  await fill(sleeve, { 'Material per piece': '５．５元', 'Price per piece at 100': '17', 'Lead time at 100': '9天' });
  await fill(pin, { Diameter: '20', Length: '100', 'Material per piece': '2', 'Price per piece': '8.66' });
  await page.getByText('Other terms').click();
  await fill(region(page, 'Terms'), { 'Prices hold for': '10', 'Price of a delivery': '60' });
  await page.reload();
  await expect(sleeve).toContainText(/buyer sees ¥26.16 each¥523.20 in all.*buyer sees ¥22.50 each¥2,250.00 in all/);
  await button(page, 'Send 2 of 3 parts').click();
  await expect(pin).toContainText('Answered');

  await (await todo(page, 'Answer an enquiry')).getByRole('link').click();
  await button(ring, 'Answer').click();
  await expect(page.getByLabel('Price of a delivery')).toHaveValue('60');
  await expect(ring.getByLabel('Heat treatment per piece')).toBeVisible();
  await button(ring, 'Decline').click();
  await button(page, 'No capacity').click();
  await confirm(page, 'Decline');

  const answers = await answersTo(cluster, ids);
  expect(answers).toMatchObject([
    { fenPerPiece: 2066n, estimateFen: 58_320n },
    { fenPerPiece: 1700n, estimateFen: 231_000n, leadDays: 9, quantityMin: 80, quantityMax: 120 },
    { fenPerPiece: 866n, order: { massG: 247n, size: { xMm: 100 }, details: { diameterMm: 20 } } },
    { stage: EnquiryStage.DECLINED, text: 'No capacity' },
  ]);
  expect(answers[0].order!.route).toMatchObject([{ setupS: 0, runSPerPiece: 0, runMsPerPiece: 0 }]);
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
  await answerEnquiry(page, { minutes: 9, piecePrice: 21, leadDays: 6 });
  await expect(ring).toContainText(/¥21.00 per piece · lead time 6 d.*¥27.00 each · ¥540.00 in all/);
  await expect(page.getByText('Delivery: ¥80.00')).toHaveCount(1);

  await button(ring, 'Change the answer').click();
  await showMore(ring);
  await fill(ring, { 'Price per piece': '2100', 'One-off cost': '180', Remark: '需要软爪', 'Heat treatment per': '3' });
  await button(page, 'Send the answer').click();
  await confirm(page, 'Correct it');
  await ring.getByLabel('Price per piece').fill('22');
  await button(page, 'Send the answer').click();
  await expect(ring).toContainText(/¥22.00 per piece · lead time 6 d.*¥29.00 each · ¥760.00 in all/);

  await button(region(page, '轴套'), 'Change the answer').click();
  await page.getByText('Other terms').click();
  await page.getByLabel('Pay by use').check();
  await button(page, 'Send the answer').click();
  await expect(region(page, '轴套')).toContainText(/Pay by use.*¥653.34 in all/);
  expect((await answersTo(cluster, ids)).map(({ fenPerPiece }) => fenPerPiece)).toEqual([0n, 0n, 2100n, 2200n]);
});

test('a lead time that the plan cannot meet is questioned, as is the price beside it', async ({ page, start }) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  const [sleeve, dialog] = [region(page, '轴套'), page.getByRole('dialog')];
  await openAs(page, cluster, PLANNER);
  await openEnquiry(page);
  await button(region(page, '挡圈'), 'Later').click();
  await button(region(page, '销轴'), 'Later').click();

  // 100 pieces of 90 minutes take six days and six hours, so the time of day decides on which day they end.
  await showMore(sleeve);
  await fill(sleeve, { 'Time per piece': '90', 'Material per piece': '5', 'Lead time at 100': '181' });
  await page.getByLabel('Price of a delivery').fill('60');
  await expect(sleeve).toContainText(/1 to 180/);
  await fill(sleeve, { 'Lead time at 100': '2', 'Price per piece at 100': '2' });
  await expect(sleeve.locator('.enquiry-caution')).toHaveText([/^Your plan needs [67] d$/]);

  await button(page, 'Send 1 of 3 parts').click();
  await expect(dialog).toContainText('¥2.00');
  await button(dialog, 'It is right').click();
  await expect(dialog).toContainText(/[67] days/);
  await confirm(page, 'Correct it');
  expect((await answersTo(cluster, ids))[1].stage).toBe(EnquiryStage.ASKED);

  await sleeve.getByLabel('Price per piece at 100').fill('180');
  await button(page, 'Send 1 of 3 parts').click();
  await confirm(page, 'It is right');
  await expect(sleeve).toContainText('80–120 pcs¥180.00 per piece · lead time 2 d');
});

test('a step that the plant lacks takes two taps, and an unsent question survives a reload', async ({
  page,
  start,
}) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  const [sleeve, question] = [region(page, '轴套'), '<img src=x onerror=alert(1)> 内孔公差？'];
  await openAs(page, cluster, PLANNER, `/enquiries/${ids[0]}`);

  await button(sleeve, 'Ask the buyer').click();
  await sleeve.getByLabel('Ask the buyer').fill(question);
  await page.reload();
  await button(sleeve, 'Send').click();
  await expect(sleeve.getByRole('listitem')).toContainText(question);

  await openAs(page, cluster, BUYER);
  await expect(await todo(page, 'A plant has a question')).toContainText(/轴套.*Reply/);
  await openAs(page, cluster, PLANNER, `/enquiries/${ids[0]}`);

  await addStep(page, 'Grinder', sleeve);
  await expect(sleeve.getByRole('alert')).toContainText('outside step');
  await button(sleeve, '2. Grinder (another plant)').click();
  await page.getByRole('menuitem', { name: 'Remove' }).click();

  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await button(region(page, '挡圈'), 'Later').click();
  const taps = await countTaps(page);
  await addStep(page, 'Mill', sleeve);
  expect(await taps()).toBe(2);
  await expect(sleeve.locator('.enquiry-step')).toHaveText(['1. Lathe', '2. Mill (another plant)']);
  await expect(page.getByLabel('Price of a delivery')).toHaveCount(1);
  await button(region(page, '销轴'), 'Later').click();
  await expect(page.getByLabel('Price of a delivery')).toHaveCount(0);

  await fill(sleeve, { 'Material per piece': '5', 'Price per piece at 20': '12' });
  await button(page, 'Send 1 of 3 parts').click();
  await expect(sleeve).toContainText(/Your share is ¥17.00 each.*Still unpricedMill/);
  expect((await answersTo(cluster, ids))[0]).toMatchObject({ openSteps: [1], awaitedClassIds: ['mill'] });
});

test('a form that release 0.3.0 stored is still sent', async ({ page, start }) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  const plant = cluster.client(EnquiryService, await tokenOf(cluster, PLANNER));
  const { groupId } = (await plant.getEnquiry({ enquiryId: ids[0] })).enquiry!;
  for (const enquiryId of ids.slice(2))
    await plant.answerEnquiry({ requestId: id(), enquiryId, plantId: 'jialing', decline: true, text: '产能已满' });

  const stored = readFileSync(new URL('support/answer-0.3.0.json', import.meta.url), 'utf8').replace('PART', ids[0]);
  await page.addInitScript(
    ([key, value]) => sessionStorage.setItem(key, value),
    [`millpool.answer.jialing.${groupId}`, stored],
  );
  await openAs(page, cluster, PLANNER, `/enquiries/${ids[0]}`);
  await expect(page.getByLabel('Price per piece at 20')).toHaveValue('20.66');
  await sendAnswer(page);

  expect((await answersTo(cluster, ids)).slice(0, 2)).toMatchObject([
    { fenPerPiece: 2066n, estimateFen: 58_320n },
    { fenPerPiece: 1700n, estimateFen: 231_000n },
  ]);
});

test('a plant declines a whole enquiry, and finds it under Work', async ({ page, start }) => {
  const cluster = await start();
  const ids = await seedEnquiry(cluster);
  await openAs(page, cluster, PLANNER, `/enquiries/${ids[2]}`);
  await button(page, 'Decline all').click();
  await button(page, 'Cannot make it').click();
  await confirm(page, 'Decline all');
  expect(await answersTo(cluster, ids)).toMatchObject(ids.map(() => ({ stage: EnquiryStage.DECLINED })));

  await page.goto(`${cluster.url}/work?stage=enquiries`);
  await expect(page.getByRole('listitem')).toHaveText([/PO-2703轴套 · 销轴 · 挡圈Declined/]);

  await openAs(page, cluster, BUYER);
  await expect((await todo(page, 'A part got no answer')).getByText('No price')).toHaveCount(3);
});
