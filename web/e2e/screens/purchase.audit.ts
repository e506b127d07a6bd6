import { join } from 'node:path';
import { answerEnquiry } from '../support/answering';
import { fillContact, listPrices, makeAndDeliver, savePart, seedMill, select, storeBasket } from '../support/basket';
import { choose, describePart, unfold } from '../support/buyer';
import { midMonthClock } from '../support/cluster';
import { plantSide } from '../support/enquiry';
import { pdf } from '../support/files';
import { addShop, BUYER, PLANNER, region } from '../support/jobs';
import { assembly, threeModels } from '../support/models';
import {
  addFromLibrary,
  bookButton,
  changeQuantity,
  fill,
  namePart,
  openDetails,
  orderLinks,
  parts,
} from '../support/purchase';
import { audit, expect, row, test, title, visit } from '../support/screens';
import { openAs } from '../support/seed';
import { button, confirm } from '../support/shop';
import { switchLanguage } from '../support/test';

test('supplies, a purchase and its quotation', async ({ page, start }) => {
  const [cluster, dialog] = [await start({ insecureDev: true, args: midMonthClock(2) }), page.getByRole('dialog')];
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/purchases');
  await audit(page, 'purchases-empty', 'buyer /purchases', 'No purchases yet');
  await visit(page, '/purchases/new');
  await unfold(page, 'Requirements', 'Blank');
  await select(page, 'Material supply', 'Plant supplies it');
  await select(page, 'Finished parts', 'Delivery included');
  await button(page, 'Add outside step').click();
  await page.getByLabel('Include outside steps').check();
  await page.getByLabel('Process').fill('阳极氧化');
  await describePart(page);
  await expect(page.getByText('No plant supplies material yet')).toBeVisible();
  await audit(page, 'supplies-unoffered', 'buyer /purchases/:id', region(page, 'Your quote').getByRole('alert'));
  await listPrices(cluster);
  await savePart(cluster, 'DB-300');
  await page.reload();
  await audit(page, 'supplies-quote', 'buyer /purchases/:id', 'you send nothing');
  await choose(page);
  await audit(page, 'supplies-checkout', 'buyer /purchases/:id', dialog.getByText('重庆主城区'));
  await confirm(page, 'Close');
  await namePart(page, '电机支架', [20, 50, 100, 200]);
  await button(page, 'Add a part').click();
  await describePart(parts(page).last());
  await namePart(page, '<b>端盖</b>', [10]);
  await addFromLibrary(page, '底板', [10, 1_000_000]);
  await page.getByText('Number and note').click();
  await page.getByLabel('Your order number').fill('PO-2701');
  await audit(page, 'purchase-timed', 'buyer /purchases/:id', 'No price');
  await button(page, 'Delete').click();
  await audit(page, 'purchase-delete', 'buyer /purchases/:id', dialog);
  await confirm(page, 'Cancel');

  await button(page, 'Create quotation').click();
  await expect(title(page, 'Quotation')).toBeVisible();
  await visit(page, '/purchases');
  await audit(page, 'purchases', 'buyer /purchases', 'Not booked');
  await listPrices(cluster, 3200n);
  await row(page, 'Not booked').getByRole('link').first().click();
  await page.getByRole('link', { name: /^Q\d{8}/ }).click();
  await audit(page, 'quotation', 'buyer /purchases/:id', 'more than quoted');
  for (const language of process.env.SHOTS ? ['en', 'zh'] : []) {
    await page.pdf({ path: join(process.env.SHOTS!, `quotation-${language}.pdf`), preferCSSPageSize: true });
    await switchLanguage(page);
  }
  await button(page, 'Review and book').click();
  await audit(page, 'quotation-book', 'buyer /purchases/:id', 'Book for');
  await dialog.getByRole('checkbox', { name: '底板' }).uncheck();
  await fillContact(page);
  await page.getByRole('button', { name: 'Book for' }).click();
  await page.getByRole('link', { name: /^Q\d{8}/ }).click();
  await audit(page, 'quotation-booked', 'buyer /purchases/:id', region(page, 'Booked: 2 of 3'));
  await button(page, 'Delete').click();
  await audit(page, 'quotation-delete', 'buyer /purchases/:id', dialog);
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
  await openAs(page, cluster, BUYER, '/purchases');

  await storeBasket(page, '{"version":1000}');
  await audit(page, 'basket-newer', 'buyer /purchases', 'A newer version of Millpool');

  await storeBasket(page, '{"lines":');
  await button(page, 'Discard the basket').click();
  await audit(page, 'basket-damaged', 'buyer /purchases', 'is damaged');
});

test('a purchase from drawings', async ({ page, newPage, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster, ['mill', 'lathe']);
  const second = await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await openAs(page, cluster, BUYER, '/purchases/new');
  await page
    .getByLabel('Drop drawings')
    .setInputFiles([...threeModels().slice(0, 2), pdf('压板.pdf'), assembly('总成.step')]);
  await fill(region(page, '转接板'), { Material: '6061', Quantity: '20' });
  await button(page, 'Use for the parts that are still empty').click();
  await expect(page.getByRole('img', { name: 'Picture of' })).toHaveCount(4);
  await audit(page, 'purchase-untimed', 'buyer /purchases/:id', 'It cannot be booked');

  await button(page, 'Ask plants for prices (4)').click();
  await page.getByText('Change the plants').first().click();
  await fillContact(page);
  await audit(page, 'purchase-ask', 'buyer /purchases/:id', 'Suggest these steps');
  await confirm(page, 'Send the enquiry');
  await audit(page, 'purchase-asked', 'buyer /purchases/:id', 'Waiting for plants');

  await (await plantSide(cluster, 'jialing')).ask('未注公差按 GB/T 1804-m 可以吗？');
  await audit(page, 'purchase-question', 'buyer /purchases/:id', page.getByLabel('Your reply'));
  await page.getByLabel('Your reply').fill('可以');
  await button(page, 'Send').click();

  const plant = await newPage();
  for (const [login, piecePrice] of Object.entries({ [PLANNER]: 25, [second]: 28 })) {
    await openAs(plant, cluster, login);
    await answerEnquiry(plant, { piecePrice });
  }
  await openDetails(region(page, '转接板'));
  await region(page, '转接板').getByRole('radio', { name: '北碚机械' }).check();
  await audit(page, 'purchase-answered', 'buyer /purchases/:id', region(page, 'Total').getByText('¥2,060.00'));

  await button(page, 'Review and book').click();
  await bookButton(page).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await audit(page, 'purchase-booked', 'buyer /purchases/:id', orderLinks(page));
  await button(page, 'Buy again').click();
  await expect(region(page, '压板')).toContainText('Last price');
  await changeQuantity(region(page, '压板'), 100);
  await audit(page, 'purchase-repeat', 'buyer /purchases/:id', button(page, 'Ask 嘉陵精密 to confirm'));
  await visit(page, '/purchases');
  await audit(page, 'purchases-booked', 'buyer /purchases', 'Total ¥');
});
