/** A flange is turned at one plant and milled at another, and then bought again. Nobody types a minute. */

import type { Page } from '@playwright/test';
import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { FulfilmentService } from '../src/gen/millpool/v1/fulfilment_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { addStep, openEnquiry, sendAnswer } from './support/answering';
import { type Cluster, midMonthClock } from './support/cluster';
import { act, addShop, BUYER, insist, region, seedRules, todo } from './support/jobs';
import { ring } from './support/models';
import { picture } from './support/picture';
import { askPlants, bookButton, extraLine, fill, openDetails, orderLinks } from './support/purchase';
import { expect, test } from './support/screens';
import { id, openAs } from './support/seed';
import { button } from './support/shop';
import { MILLER, TURNER } from './support/steps';
import { countTaps } from './support/taps';

const DAY_S = 86_400;
const PHONE = { width: 390, height: 800 };
const [TURNING_DAYS, MILLING_DAYS] = [4, 3];
const [QUESTION, REPLY] = ['六个孔要攻丝吗？', '不攻丝，Φ6.6 通孔。'];

/** Turning for ¥12, material for ¥8 and milling for ¥15. */
const BOTH_PRICES = 'Plant 嘉陵精密 + 北碚机械Unit price ¥35.00Amount ¥700.00';
const PARTS_FEN = 70_000n;
const DELIVERY_FEN = 6000n;

const yuan = (fen: bigint): string => `¥${(Number(fen) / 100).toFixed(2)}`;

/** Books the purchase, and checks that its order has the price on the page and is promised no sooner than the plants said. */
async function book(buyer: Page, cluster: Cluster, bookingId: string): Promise<bigint> {
  const total = await region(buyer, 'Total').getByRole('status').filter({ hasText: '¥' }).innerText();
  const freight = await extraLine(buyer, 'Freight').innerText();
  const beforeS = await cluster.nowS();
  await button(buyer, 'Review and book').click();
  await bookButton(buyer).click();
  await expect(orderLinks(buyer)).toHaveCount(1);

  const { booking } = await cluster.client(BookingService).getBooking({ bookingId });
  const { fulfilment } = await cluster.client(FulfilmentService).getFulfilment({ bookingId });
  const { priceFen, promisedByS } = fulfilment!;
  expect(booking!.assignments.map(({ machineId }) => machineId)).toEqual(['jialing-lathe-1', 'beibei-mill-1']);
  expect(total).toBe(yuan(priceFen));
  expect(freight).toContain(yuan(priceFen - PARTS_FEN));
  expect(priceFen).toBeGreaterThan(PARTS_FEN + DELIVERY_FEN);

  const promisedDays = (Number(promisedByS) - beforeS) / DAY_S;
  expect(promisedDays).toBeGreaterThanOrEqual(TURNING_DAYS + MILLING_DAYS);
  expect(promisedDays).toBeLessThan(TURNING_DAYS + MILLING_DAYS + 4);
  return priceFen;
}

async function make(plant: Page, operation: number) {
  await act(plant, `Start operation ${operation}`, 'Start');
  await act(plant, `Finish operation ${operation}`, 'Finish', insist);
}

test('a turned and milled part is priced by two plants, delivered and repeated @main', async ({
  page: buyer,
  newPage,
  start,
}) => {
  test.slow();
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedRules(cluster);
  await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 90);
  await addShop(cluster, 'beibei', '北碚机械', 'mill', 120);

  // The turning plant lists another steel than the flange's.
  const lists = {
    jialing: { materials: [{ name: '40Cr', fenPerKg: 650n }] },
    beibei: { delivery: { minimumFen: DELIVERY_FEN } },
  };
  for (const [plantId, priceList] of Object.entries(lists))
    await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId, priceList });

  const [turner, miller] = [await newPage(), await newPage()];
  for (const plant of [turner, miller]) await plant.setViewportSize(PHONE);
  const flange = region(buyer, '法兰');

  await test.step('the buyer asks about a model', async () => {
    await openAs(buyer, cluster, BUYER, '/purchases/new');
    await buyer.getByLabel('Drop drawings').setInputFiles(ring('法兰.step', 90, 30, 14));
    await fill(flange, { Material: '45钢', Quantity: '20' });
    await expect(flange).toContainText('Lathe');
    await askPlants(buyer, 1);
    await expect(flange).toContainText('Waiting for plants');
  });
  const purchasePath = new URL(buyer.url()).pathname;

  await test.step('the turning plant asks about the drawing, and the buyer replies', async () => {
    await openAs(turner, cluster, TURNER);
    await openEnquiry(turner);
    await button(turner, 'Ask the buyer').click();
    await turner.getByLabel('Ask the buyer').fill(QUESTION);
    await button(turner, 'Send').click();
    await expect(turner.getByRole('list', { name: 'Messages' })).toContainText(QUESTION);

    await (await todo(buyer, 'A plant has a question')).getByRole('link').click();
    await expect(flange).toContainText(QUESTION);
    await flange.getByLabel('Your reply').fill(REPLY);
    await button(flange, 'Send').click();
    await expect(flange.getByRole('listitem').last()).toContainText(REPLY);
  });

  await test.step('it answers for turning and material, and leaves the milling open', async () => {
    await openAs(turner, cluster, TURNER);
    await openEnquiry(turner);
    await expect(turner.getByRole('list', { name: 'Messages' })).toContainText(REPLY);
    await expect(turner.getByLabel('Price per piece')).toHaveValue(/^[1-9]/);
    await expect(turner.getByLabel('Lead time')).toHaveValue(/^[1-9]/);

    await button(turner, 'Add a step').click();
    await expect(turner.getByRole('menuitem')).toHaveCount(8);
    await turner.getByLabel('Find another step').fill('增材');
    await expect(turner.getByRole('menuitem')).toHaveText(['3D printer']);
    await button(turner, 'Add a step').click();
    await expect(turner.getByRole('menuitem')).toHaveCount(0);

    await addStep(turner, 'Mill');
    await fill(turner, { 'Material per piece': '8', 'Price per piece': '12', 'Lead time': `${TURNING_DAYS}` });
    await expect(turner.getByLabel('Price of a delivery')).toHaveCount(0);
    await expect(turner.getByText('Your share is ¥20.00 each')).toBeVisible();
    await picture('answer', region(turner, '法兰'));
    await sendAnswer(turner);

    await openAs(buyer, cluster, BUYER, purchasePath);
    await expect(flange).toContainText('No price yet: Mill');
    await expect(button(buyer, 'Review and book')).toHaveCount(0);
  });

  await test.step('the pool asks the other plant, which answers for milling and delivery', async () => {
    await openAs(miller, cluster, MILLER);
    await openEnquiry(miller);
    await expect(miller.locator('.enquiry-step')).toHaveText(['1. Lathe (another plant)', '2. Mill']);
    await expect(region(miller, '法兰')).toContainText(/Price only: Mill.*From when the pieces reach you/);
    await expect(miller.getByLabel('Material per piece')).toHaveCount(0);
    await expect(miller.getByRole('main')).not.toContainText(QUESTION);

    await fill(miller, { 'Price per piece': '15', 'Lead time': `${MILLING_DAYS}` });
    await expect(miller.getByText('Your share is ¥15.00 each')).toBeVisible();
    await sendAnswer(miller);
  });

  await test.step('the buyer passes its reply on to the second plant', async () => {
    const withMiller = flange.getByRole('group', { name: '北碚机械' });
    await openAs(buyer, cluster, BUYER, purchasePath);
    await expect(flange).toContainText('To pass on');
    await openDetails(flange);
    await expect(withMiller).toContainText('北碚机械 has not seen');

    await button(flange, 'Pass it on').click();
    await expect(withMiller.getByRole('textbox')).toHaveValue(`${QUESTION}\n${REPLY}`);
    await button(withMiller, 'Send').click();
    await expect(withMiller.getByRole('listitem')).toContainText(REPLY);
    await expect(flange).not.toContainText(/pass (it )?on/i);
  });

  const priceFen = await test.step('the buyer sees one price and one date, and books', async () => {
    await openAs(buyer, cluster, BUYER, purchasePath);
    await expect(flange).toContainText(BOTH_PRICES);
    await expect(extraLine(buyer, 'Freight')).toBeVisible();
    await openDetails(flange);
    await expect(flange.getByRole('radio')).toHaveAccessibleName(/Lead time 7 days/);
    return book(buyer, cluster, 'b000001');
  });

  await test.step('the pieces are turned, taken across, milled and delivered', async () => {
    await openAs(buyer, cluster, BUYER, '/orders/b000001');
    await expect(region(buyer, 'Progress')).toContainText('No pieces yet');
    await expect(region(buyer, 'Progress')).not.toContainText('pcs at');
    await expect(region(buyer, 'Messages before the order').locator('.small-print')).toHaveText([
      /· 嘉陵精密$/,
      /→ 嘉陵精密$/,
      /→ 北碚机械$/,
    ]);

    await make(turner, 1);
    await act(turner, 'Send workpieces', 'Sent');
    await make(miller, 2);
    await act(miller, 'Send finished parts', 'Sent');
    await act(buyer, 'Receive finished parts', 'Received');
    await act(buyer, 'Inspect the parts', 'Accept parts');

    await openAs(buyer, cluster, BUYER, purchasePath);
    await expect(flange).toContainText(BOTH_PRICES);
    await expect(flange).toContainText('Completed');
  });

  await test.step('a repeat order is booked at the held price, without asking', async () => {
    await button(buyer, 'Buy again').click();
    await expect(flange).toContainText(/Unit price ¥35.00.*Last price/);
    expect(await book(buyer, cluster, 'b000002')).toBe(priceFen);

    for (const plant of [turner, miller]) await expect(await todo(plant, 'Answer an enquiry')).toHaveCount(0);
    await make(turner, 1);
    await act(turner, 'Send workpieces', 'Sent');
    await make(miller, 2);
    await act(miller, 'Send finished parts', 'Sent');
  });

  await test.step('after the price has expired, each plant confirms it in two taps', async () => {
    await cluster.skipAhead(8 * DAY_S);
    await openAs(buyer, cluster, BUYER, purchasePath);
    await button(buyer, 'Buy again').click();
    await expect(region(buyer, 'Total')).toContainText('¥700.00At the last prices, before freight');
    await buyer.getByRole('button', { name: /^Ask plants/ }).click();
    await expect(buyer.getByRole('dialog')).toContainText(/→.*北碚机械/);
    await expect(buyer.getByRole('dialog')).not.toContainText('Lacks a machine');
    await buyer.keyboard.press('Escape');

    await flange.getByRole('button', { name: /^Ask .* to confirm/ }).click();
    await expect(flange).toContainText('Waiting for plants');

    const answers = [
      [turner, TURNER, `¥12.00 per piece · lead time ${TURNING_DAYS} d`],
      [miller, MILLER, `¥15.00 per piece · lead time ${MILLING_DAYS} d`],
    ] as const;
    for (const [plant, login, answer] of answers) {
      await openAs(plant, cluster, login);
      const taps = await countTaps(plant);
      await plant.getByRole('listitem', { name: 'Answer an enquiry' }).getByRole('link').click();
      await expect(region(plant, '法兰')).toContainText('Last time: ');
      await sendAnswer(plant);
      await expect(region(plant, '法兰')).toContainText(answer);
      expect(await taps()).toBe(2);
    }

    await expect(flange).toContainText(BOTH_PRICES);
    expect(await book(buyer, cluster, 'b000003')).toBe(priceFen);
  });
});
