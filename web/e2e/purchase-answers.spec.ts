/** The buyer's side of plants' answers: questions, prices, changed quantities and repeats. */

import type { Page } from '@playwright/test';
import { PurchaseService } from '../src/gen/millpool/v1/purchase_pb';
import { listPrices, makeAndDeliver, seedMill } from './support/basket';
import { type Cluster, midMonthClock, type Options } from './support/cluster';
import { plantSide, seedPurchase } from './support/enquiry';
import { pdf } from './support/files';
import { act, addShop, BUYER, region } from './support/jobs';
import { bookButton, changeQuantity, extraLine, fill, openDetails, orderLinks, parts, saved } from './support/purchase';
import { expect, test, visit } from './support/screens';
import { book, id, openAs, order, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';

const DAY_S = 86_400;
const TEN_PARTS_PX = 1200;
const MARKUP = '<img src=x onerror=alert(1)>';

/** ¥25.00 for the machining, and 0.8 kg at ¥30. */
const UNIT_PRICE = 'Unit price ¥49.00';

async function startMill(start: (options?: Options) => Promise<Cluster>): Promise<Cluster> {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster);
  await listPrices(cluster);
  return cluster;
}

async function bookAll(page: Page, count: number) {
  await button(page, 'Review and book').click();
  await bookButton(page).click();
  await expect(orderLinks(page)).toHaveCount(count);
}

test('ten answered parts fit in 1,200 pixels, and their lines add up to the total', async ({ page, start }) => {
  const cluster = await startMill(start);
  const names = Array.from({ length: 10 }, (_, index) => `01-01-${index}-adapterplate-planetary-gear`);
  const path = await seedPurchase(cluster, names, ['jialing']);
  await (await plantSide(cluster, 'jialing')).answer({ oneOffFen: 5000n, text: '需要软爪' });

  await openAs(page, cluster, BUYER, path);
  await expect(parts(page)).toContainText(Array(10).fill(`Plant 嘉陵精密${UNIT_PRICE}Amount ¥980.00`));
  await expect(extraLine(page, 'Freight')).toContainText('¥60.00');
  await expect(extraLine(page, 'One-off costs')).toContainText('¥500.00');
  await expect(region(page, 'Total').getByRole('status')).toHaveText('¥10,360.00');
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThanOrEqual(TEN_PARTS_PX);

  await test.step('only the terms that apply are shown, on request', async () => {
    await expect(page.getByText('You pay for the good pieces')).toBeHidden();
    await page.getByText('Terms', { exact: true }).click();
    await expect(page.getByText('You pay for the good pieces')).toBeVisible();
    await expect(page.getByText('Pay by use')).toHaveCount(0);
  });

  await test.step('the quotation and the booking dialog have the same lines, and no minutes', async () => {
    await button(page, 'Create quotation').click();
    const sheet = page.getByRole('article', { name: 'Quotation' });
    await expect(sheet).toContainText(/20¥49\.00¥980\.00.*Freight¥60\.00One-off costs¥500\.00/);
    await expect(sheet).not.toContainText(/\bmin\b|minutes/);

    await button(page, 'Review and book').click();
    await expect(page.getByRole('dialog')).toContainText(
      /20 × ¥49\.00 = ¥980\.00.*Freight¥60\.00One-off costs¥500\.00/,
    );
  });
});

test('a question is answered, and the price holds for a nearby quantity', async ({ page, start }) => {
  const cluster = await startMill(start);
  const plant = await plantSide(cluster, 'jialing');
  const part = region(page, '压板');
  const path = await seedPurchase(cluster, ['压板'], ['jialing']);
  await plant.ask(`${MARKUP}孔要倒角吗？`);

  await openAs(page, cluster, BUYER, path);
  await expect(part).toContainText('Question for you');
  await expect(part.getByText(`${MARKUP}孔要倒角吗？`)).toBeVisible();
  await part.getByLabel('Your reply').fill('倒角 C0.5');
  await button(part, 'Send').click();
  await expect(part).toContainText(/Waiting for plants.*倒角 C0\.5/);

  await plant.answer();
  await openDetails(part);
  await expect(part.getByRole('radio')).toHaveAccessibleName(/Lead time 5 days Holds for 16–24 pcs until/);

  await changeQuantity(part, 22);
  await expect(part).toContainText(`${UNIT_PRICE}Amount ¥1,078.00`);
  expect(await plant.waiting()).toEqual([]);

  await fill(part, { Quantity: '40' });
  await expect(part).toContainText('The enquiry does not cover this change');
  await expect(part.getByLabel('Quantity')).toBeFocused();
  await button(part, 'Ask 嘉陵精密 again').click();
  await expect(part).toContainText('Waiting for plants');
  expect(await plant.waiting()).toHaveLength(1);
});

test('two plants that share a route are one choice', async ({ page, start }) => {
  const cluster = await startMill(start);
  await addShop(cluster, 'beibei', '北碚机械', 'lathe');
  const part = region(page, '法兰');
  const path = await seedPurchase(cluster, ['法兰'], ['jialing']);
  const route = [{ className: 'mill' }, { className: 'lathe' }];
  await (await plantSide(cluster, 'jialing')).answer({ route, openSteps: [1] });

  await openAs(page, cluster, BUYER, path);
  await expect(part).toContainText('No price yet: Lathe');
  await expect(button(page, 'Review and book')).toHaveCount(0);

  const prices = { delivery: { minimumFen: 6000n } };
  await (await plantSide(cluster, 'beibei')).answer({ fenPerPiece: 1000n, leadDays: 3, prices });
  await expect(part).toContainText('Plant 嘉陵精密 + 北碚机械Unit price ¥59.00');
  await openDetails(part);
  await expect(part.getByRole('radio')).toHaveAccessibleName(/^嘉陵精密 \+ 北碚机械.*Lead time 8 days/);
  await expect(part.getByRole('radio')).toBeChecked();

  await bookAll(page, 1);
  await expect(part).toContainText('Plant 嘉陵精密 + 北碚机械Unit price ¥59.00');
});

test('the order, the purchase and the library all repeat a part at its last price', async ({ page, start }) => {
  const cluster = await startMill(start);
  const plant = await plantSide(cluster, 'jialing');
  const part = region(page, '压板');
  const path = await seedPurchase(cluster, ['压板'], ['jialing']);
  await plant.answer({ oneOffFen: 5000n, text: '需要软爪' });
  await openAs(page, cluster, BUYER, path);
  await bookAll(page, 1);

  await openAs(page, cluster, BUYER, path);

  async function expectLastPrice() {
    await expect(part).toContainText(new RegExp(`${UNIT_PRICE}.*Last price`));
    await expect(extraLine(page, 'Freight')).toBeVisible();
    await expect(extraLine(page, 'One-off costs')).toHaveCount(0);
    expect(await plant.waiting()).toEqual([]);
  }

  await test.step('the purchase', async () => {
    await button(page, 'Buy again').click();
    await expectLastPrice();
  });

  await test.step('the order', async () => {
    await openAs(page, cluster, BUYER, '/purchases/new?again=b000001');
    await expectLastPrice();
    await page.reload();
    await expect(parts(page)).toHaveCount(1);
  });

  await test.step('the library', async () => {
    await openAs(page, cluster, BUYER, '/purchases/new?view=library');
    await expect(page.getByRole('dialog')).toContainText('Last price ¥49.00 each for 20 pcs · 嘉陵精密');
    await expect(page.getByRole('dialog')).not.toContainText(/\bmin\b/);
    await confirm(page, 'Add to the purchase');
    await fill(part, { Quantity: '22' });
    await expectLastPrice();
    await expect(part.getByLabel('Quantity')).toBeFocused();
    await bookAll(page, 1);
  });

  await test.step('after it has expired, one press asks the plant', async () => {
    await cluster.skipAhead(20 * DAY_S);
    await openAs(page, cluster, BUYER, '/purchases/new?again=b000001');
    await expect(part).toContainText(/Last price ¥49\.00 each.*Needs confirming/);
    await button(part, 'Ask 嘉陵精密 to confirm').click();
    await expect(part).toContainText('Waiting for plants');
    expect(await (await plantSide(cluster, 'jialing')).waiting()).toHaveLength(1);
  });
});

test('a booked purchase lists each part once, as it is now', async ({ page, start }) => {
  const cluster = await startMill(start);
  const path = await seedPurchase(cluster, ['压板'], ['jialing']);
  const part = region(page, '压板');
  await (await plantSide(cluster, 'jialing')).answer();
  await openAs(page, cluster, BUYER, path);
  await bookAll(page, 1);
  await expect(page.getByText('Drop drawings')).toBeHidden();

  await makeAndDeliver(cluster, 'b000001', 20);
  await act(page, 'Inspect the parts', 'Reject pieces', async (dialog) => {
    await dialog.getByLabel('Rejected pieces').fill('2');
    await dialog.getByLabel('No, credit them').check();
    await button(dialog, 'Out of tolerance').click();
  });
  await openAs(page, cluster, 'planner@jialing.example');
  await act(page, 'Answer a rejection', 'Credit');

  await openAs(page, cluster, BUYER, path);
  await expect(part).toContainText(/Pieces 18 \/ 20.*Amount ¥882\.00Date .*Status Completed/);
  await expect(part).toContainText(UNIT_PRICE);
  await expect(extraLine(page, 'Fees and credits')).toHaveCount(0);
  await expect(page.getByRole('main').getByText('压板').filter({ visible: true })).toHaveCount(1);

  const total = await region(page, 'Total').getByRole('status').innerText();
  await visit(page, '/purchases');
  await expect(page.getByRole('main')).toContainText(total);
  await expect(page.locator('.bought-amount')).toContainText(/^¥882\.00/);
});

test('an order with the buyer’s own number and line links to its purchase', async ({ page, start }) => {
  const cluster = await startMill(start);
  const buyer = await tokenOf(cluster, BUYER);
  const rows = [{ id: 1, order: order({ details: { line: '10' } }) }];
  const { purchase } = await cluster
    .client(PurchaseService, buyer)
    .savePurchase({ requestId: id(), purchase: { number: 'PO-7', rows } });
  await book(cluster, buyer, purchase!.rows[0].order);

  await openAs(page, cluster, BUYER, '/orders/b000001');
  await page.locator(`a[href="/purchases/${purchase!.id}"]`).click();
  await expect(orderLinks(page)).toHaveCount(1);
});

test('the enquiry dialog names a silent plant, and keeps its input over a reload', async ({ page, start }) => {
  const cluster = await startMill(start);
  const dialog = page.getByRole('dialog');
  const typed = {
    'Your order number (optional)': 'PO-2701',
    'Phone or email': '023-1',
    'Delivery address': '渝北 3 号门',
  };
  await openAs(page, cluster, BUYER, '/purchases/new');
  await page.getByLabel('Drop drawings').setInputFiles(pdf('压板.pdf'));
  await fill(page, { Material: '7075', Quantity: '20' });
  await saved(page);

  await button(page, 'Ask plants for prices (1)').click();
  await expect(dialog).toContainText('嘉陵精密: Does not list this material');
  await fill(dialog, typed);
  await page.reload();
  await button(page, 'Ask plants for prices (1)').click();
  for (const [label, text] of Object.entries(typed)) await expect(dialog.getByLabel(label)).toHaveValue(text);
  await confirm(page, 'Send the enquiry');

  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await cluster.skipAhead(6 * DAY_S);
  await openAs(page, cluster, BUYER, new URL(page.url()).pathname);
  await button(page, 'Ask plants for prices (1)').click();
  await expect(dialog).toContainText('压板 → 北碚机械');
  await expect(dialog).toContainText('嘉陵精密: Did not answer last time');
});
