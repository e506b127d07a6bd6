import { join } from 'node:path';
import {
  addToBasket,
  fillContact,
  listPrices,
  makeAndDeliver,
  nameItem,
  savePart,
  seedMill,
  select,
  storeBasket,
} from '../support/basket';
import { choose, describePart } from '../support/buyer';
import { midMonthClock } from '../support/cluster';
import { BUYER, region } from '../support/jobs';
import { audit, expect, row, test, title, visit } from '../support/screens';
import { openAs } from '../support/seed';
import { button, confirm } from '../support/shop';
import { switchLanguage } from '../support/test';

test('supplies, a basket and its quotation', async ({ page, start }) => {
  const [cluster, dialog] = [await start({ insecureDev: true, args: midMonthClock(2) }), page.getByRole('dialog')];
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/basket');
  await audit(page, 'basket-empty', 'buyer /basket', 'The basket is empty');
  await visit(page, '/quote');
  await select(page, 'Material supply', 'Plant supplies it');
  await select(page, 'Finished parts', 'Delivery included');
  await button(page, 'Add outside step').click();
  await page.getByLabel('Include outside steps').check();
  await page.getByLabel('Process').fill('阳极氧化');
  await describePart(page);
  await expect(page.getByText('No plant supplies material yet')).toBeVisible();
  await audit(page, 'supplies-unoffered', 'buyer /quote', region(page, 'Your quote').getByRole('alert'));
  await listPrices(cluster);
  await savePart(cluster, 'DB-300');
  await page.reload();
  await audit(page, 'supplies-quote', 'buyer /quote', 'you send nothing');
  await choose(page);
  await audit(page, 'supplies-checkout', 'buyer /quote', dialog.getByText('重庆主城区'));
  await confirm(page, 'Close');
  await button(page, 'Create quotation').click();
  await nameItem(page, '电机支架', [20, 50]);
  await audit(page, 'quotation-single', 'buyer /quote', dialog);
  await confirm(page, 'Cancel');
  await addToBasket(page, '电机支架', [20, 50, 100, 200]);
  await describePart(page);
  await addToBasket(page, '<b>端盖</b>', [10]);
  await visit(page, '/parts');
  await button(page, 'Add to basket').click();
  await nameItem(page, '底板', [10, 1_000_000]);
  await dialog.getByText('Material, route and drawings').click();
  await audit(page, 'basket-item', 'buyer /parts', dialog);
  await confirm(page, 'Add to basket');

  await visit(page, '/basket');
  await page.getByText('Title and note').click();
  await page.getByLabel('Title', { exact: true }).fill('六轴机械臂试制');
  await audit(page, 'basket', 'buyer /basket', 'No price');
  await button(region(page, '底板'), 'Remove').click();
  await audit(page, 'basket-removal', 'buyer /basket', dialog);
  await confirm(page, 'Cancel');
  await button(page, 'Create quotation').click();
  await page.getByRole('link', { name: 'All quotations' }).click();
  await audit(page, 'quotations', 'buyer /quotations', 'Not booked');
  await listPrices(cluster, 3200n);
  await row(page, 'Not booked').getByRole('link').click();
  await audit(page, 'quotation', 'buyer /quotations/:number', 'more than quoted');
  for (const language of process.env.SHOTS ? ['en', 'zh'] : []) {
    await page.pdf({ path: join(process.env.SHOTS!, `quotation-${language}.pdf`), preferCSSPageSize: true });
    await switchLanguage(page);
  }
  await button(page, 'Review and book').click();
  await audit(page, 'quotation-book', 'buyer /quotations/:number', 'Book for');
  await dialog.getByRole('checkbox', { name: '底板' }).uncheck();
  await fillContact(page);
  await page.getByRole('button', { name: 'Book for' }).click();
  await audit(page, 'quotation-booked', 'buyer /quotations/:number', region(page, 'Booked: 2 of 3'));
  await button(page, 'Delete').click();
  await audit(page, 'quotation-delete', 'buyer /quotations/:number', dialog);
  await confirm(page, 'Cancel');

  const link = page.getByRole('link', { name: '电机支架' });
  await makeAndDeliver(cluster, (await link.getAttribute('href'))!.split('/')[2], 20);
  await link.click();
  await page.getByText('Itemised bill').click();
  await audit(page, 'supplies-order', 'buyer /orders/:id', row(page, 'Material'));
  await page.getByRole('link', { name: '嘉陵精密' }).first().click();
  await audit(page, 'plant-page', 'buyer /plants/:plantId', title(page, '嘉陵精密'));
  await visit(page, '/billing');
  await button(page, 'Entries').click();
  await audit(page, 'supplies-line', 'buyer /billing', row(page, 'Material'));
});

test('a basket that does not open', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/basket');

  await storeBasket(page, '{"version":1000}');
  await audit(page, 'basket-newer', 'buyer /basket', 'A newer version of Millpool');

  await storeBasket(page, '{"lines":');
  await button(page, 'Discard the basket').click();
  await audit(page, 'basket-damaged', 'buyer /basket', 'is damaged');
});
