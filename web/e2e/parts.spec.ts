/** An enquiry, and a repeat of its part. */

import { openEnquiry, sendAnswer, showMore } from './support/answering';
import { describePart } from './support/buyer';
import { Cluster } from './support/cluster';
import { addShop, BUYER, CONTACT, drawing, region, seedRules, todo } from './support/jobs';
import { openDetails, orderLinks } from './support/purchase';
import { openAs } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

let cluster: Cluster;
test.beforeAll(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0 });
  await seedRules(cluster);
});
test.afterAll(() => cluster.stop());

test('a plant states a price, and the buyer books and repeats the part', async ({ page }) => {
  const planner = await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const dialog = page.getByRole('dialog');
  await openAs(page, cluster, BUYER, '/purchases/new');
  await describePart(page);
  await page.getByLabel('Time per piece').clear();
  await page.getByLabel('Drop drawings').setInputFiles(drawing('A'));
  await expect(page.getByLabel('Name or part number')).toHaveValue('传动轴');
  await page.getByLabel('Name or part number').fill('ZX-105');
  await button(page, 'Ask plants for prices (1)').click();
  await dialog.getByText('Change the plants').click();
  await expect(dialog.getByLabel('Suggest these steps: Mill')).toBeChecked();
  await expect(dialog.getByLabel('嘉陵精密')).toBeChecked();
  await dialog.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await dialog.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await confirm(page, 'Send the enquiry');

  await openAs(page, cluster, planner, '/work');
  await expect(await todo(page, 'Answer an enquiry')).toContainText(/渝北机器人 · .+ZX-105/);
  await openEnquiry(page);
  await showMore(page);
  await page.getByLabel('One-off cost').fill('180');
  await page.getByLabel('Remark').fill('需要软爪');
  await page.getByLabel('Price per piece').fill('20.05');
  await sendAnswer(page);

  const price = '¥581.00';
  const part = region(page, 'ZX-105');
  await openAs(page, cluster, BUYER, '/todo');
  await (await todo(page, 'Choose an answer')).getByRole('link').click();
  await openDetails(part);
  await expect(page.getByRole('radio', { name: '嘉陵精密' })).toHaveAccessibleName(
    /¥20.05.*¥581.00.*¥180.00.*需要软爪/,
  );
  await button(page, 'Review and book').click();
  await confirm(page, `Book for ${price}`);
  await orderLinks(page).click();
  await expect(page).toHaveURL(/orders\/b000001/);
  for (const text of [price, '¥20.05']) await expect(page.getByRole('main')).toContainText(text);

  await openAs(page, cluster, BUYER, '/purchases/new?view=library&q=zx');
  await expect(part).toContainText('Last price ¥20.05 each for 20 pcs');
  await confirm(page, 'Add to the purchase');
  await page.getByLabel('Quantity').fill('24');
  await button(page, 'Review and book').click();
  await confirm(page, 'Book for ¥481.20');
  await orderLinks(page).click();
  await expect(page).toHaveURL(/orders\/b000002/);
  await expect(page.getByRole('link', { name: '传动轴.pdf' }).first()).toBeVisible();
});
