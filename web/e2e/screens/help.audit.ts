import { BUYER, seedRules } from '../support/jobs';
import { openAs } from '../support/seed';
import { audit, expect, test, title, visit } from '../support/screens';
import { switchLanguage } from '../support/test';

test('the manual', async ({ page, start }) => {
  const cluster = await start();
  const follow = (name: string) => page.getByRole('link', { name, exact: true }).click();
  await page.goto(`${cluster.url}/sign-in`);
  await follow('Help');
  await audit(page, 'help-contents', 'src /help', title(page, 'Manual'));
  await follow('Concepts');
  await audit(page, 'help-reference', 'src /help/:folder?/:page', title(page, 'Concepts'));
  await visit(page, '/help/gone');
  await expect(title(page, 'Page not found')).toBeVisible();

  await seedRules(cluster);
  await openAs(page, cluster, BUYER, '/purchases?q=shaft');
  await expect(page.getByRole('navigation', { name: 'Main' })).toBeVisible();
  await follow('Help');
  await expect(page.getByRole('heading', { name: 'Follow and change orders' })).toBeInViewport();
  await switchLanguage(page);
  await expect(page.getByRole('heading', { name: '跟踪和修改订单' })).toBeInViewport();
  for (const picture of await page.getByRole('article').getByRole('img').all()) {
    await picture.scrollIntoViewIfNeeded();
    await expect(picture).not.toHaveJSProperty('naturalWidth', 0);
  }
  await switchLanguage(page);
  await audit(page, 'help-guide', 'src /help/:folder?/:page', title(page, "Buyer's guide"));
  await follow('Close the manual');
  await expect(page).toHaveURL(/\/purchases\?q=shaft$/);

  // The help link leaves room for the account in the narrowest bar of each layout.
  for (const width of [360, 992]) {
    await page.setViewportSize({ width, height: 800 });
    await expect(page.locator('.account svg')).toBeInViewport({ ratio: 1 });
  }
});
