/** An enquiry, and a repeat of its part. */

import { choose, describePart } from './support/buyer';
import { Cluster } from './support/cluster';
import { addShop, BUYER, CONTACT, drawing, region, seedRules, todo } from './support/jobs';
import { openAs } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

let cluster: Cluster;
test.beforeAll(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0 });
  await seedRules(cluster);
});
test.afterAll(() => cluster.stop());

test('a plant states the times, and the buyer books and repeats the part', async ({ page }) => {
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
  await expect(dialog.getByLabel('Only plants that can do these steps: Mill')).toBeChecked();
  await expect(dialog.getByLabel('嘉陵精密')).toBeChecked();
  await dialog.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await dialog.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await confirm(page, 'Send the enquiry');

  await openAs(page, cluster, planner, '/todo');
  await expect(await todo(page, 'Answer an enquiry')).toContainText(/渝北机器人 · .+ZX-105/);
  await (await todo(page, 'Answer an enquiry')).getByRole('link').click();
  await page.getByText('Drawings (1)').click();
  await expect(page.getByRole('link', { name: '传动轴.pdf' })).toBeVisible();
  await confirm(page, 'Close');
  await expect(page.getByLabel('Setup time')).toHaveValue('30');
  await page.getByLabel('Time per piece').fill('9');
  await page.locator('summary', { hasText: 'One-off cost' }).click();
  await page.getByLabel('One-off cost').fill('180');
  await page.getByLabel('Remark').fill('需要软爪');
  await expect(page.getByRole('main')).toContainText('at your rates');
  await page.getByLabel('Price per piece').fill('20.05');
  const price = '¥581.00';
  await expect(page.getByRole('main')).toContainText(`${price} in all`);
  await button(page, 'Send the answer').click();
  await expect(page.getByLabel('Time per piece')).toHaveCount(0);

  await openAs(page, cluster, BUYER, '/todo');
  await (await todo(page, 'Choose an answer')).getByRole('link').click();
  await expect(page.getByRole('radio', { name: '嘉陵精密' })).toHaveAccessibleName(/¥581.00.*¥180.00.*需要软爪/);
  await button(page, 'Review and book').click();
  await confirm(page, `Book for ${price}`);
  await page.getByRole('link', { name: 'Open the order' }).click();
  await expect(page).toHaveURL(/orders\/b000001/);
  await expect(region(page, 'Summary')).toContainText(`Price at most${price}`);
  await expect(region(page, 'Progress')).toContainText('¥20.05 per good piece');

  await openAs(page, cluster, BUYER, '/parts?q=zx');
  await expect(region(page, 'ZX-105')).toContainText('9 min');
  await confirm(page, 'Add to the purchase');
  await expect(region(page, 'ZX-105')).toContainText('Times from an earlier order');
  await page.getByLabel('Quantity').fill('50');
  await choose(page);
  await dialog.getByRole('button', { name: 'Book for' }).click();
  await expect(page).toHaveURL(/orders\/b000002/);
  await expect(page.getByRole('link', { name: '传动轴.pdf' }).first()).toBeVisible();
});
