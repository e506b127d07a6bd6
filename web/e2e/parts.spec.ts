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
  await openAs(page, cluster, BUYER, '/quote');
  await describePart(page);
  await page.getByLabel('Time per piece').clear();
  await page.locator('input[type=file]').setInputFiles(drawing('A'));
  await button(page, 'I do not know the times').click();
  await dialog.getByLabel('must be able to do my steps').check();
  await expect(dialog.getByLabel('嘉陵精密')).toBeChecked();
  await dialog.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await dialog.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await dialog.getByLabel('Part number').fill('ZX-105');
  await confirm(page, 'Send the enquiry');

  await openAs(page, cluster, planner, '/todo');
  await expect(await todo(page, 'Answer an enquiry')).toContainText(/渝北机器人 · .+ · ZX-105/);
  await (await todo(page, 'Answer an enquiry')).getByRole('link').click();
  await expect(page.getByRole('link', { name: '传动轴.pdf' })).toBeVisible();
  await button(page, 'State route and times').click();
  await expect(dialog.getByLabel('Setup time')).toHaveValue('30');
  await dialog.getByLabel('Time per piece').fill('9');
  await dialog.getByLabel('One-off cost').fill('180');
  await dialog.getByLabel('Remark').fill('需要软爪');
  await expect(dialog).toContainText('at your rates');
  await dialog.getByLabel('Fixed price').fill('20.05');
  const price = '¥581.00';
  await expect(dialog).toContainText(`${price} in all`);
  await confirm(page, 'Send the answer');

  await openAs(page, cluster, BUYER, '/todo');
  await (await todo(page, 'Choose an answer')).getByRole('link').click();
  await expect(region(page, '嘉陵精密')).toContainText(price);
  await button(page, 'Choose').click();
  await confirm(page, `Book for ${price}`);
  await expect(page).toHaveURL(/orders\/b000001/);
  await expect(region(page, 'Summary')).toContainText(`Price at most${price}`);
  await expect(region(page, 'Progress')).toContainText('¥20.05 per good piece');

  await page.getByRole('navigation').getByRole('link', { name: 'Parts' }).click();
  await expect(region(page, 'ZX-105')).toContainText('9 min');
  await page.getByRole('navigation').getByRole('link', { name: 'Quote' }).click();
  await page.getByLabel('Repeat a part').fill('zx');
  await page.locator('.ant-select-item-option:not(.ant-select-item-option-disabled)', { hasText: 'ZX-105' }).click();
  await page.getByLabel('Quantity').fill('50');
  await choose(page);
  await dialog.getByRole('button', { name: 'Book for' }).click();
  await expect(page).toHaveURL(/orders\/b000002/);
  await expect(page.getByRole('link', { name: '传动轴.pdf' }).first()).toBeVisible();
});
