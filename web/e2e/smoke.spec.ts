import { Cluster } from './support/cluster';
import { book, openAs, seedAlliance, tokenOf } from './support/seed';
import { audit, expect, test } from './support/test';

test('an unknown page says so', async ({ page }) => {
  const cluster = await Cluster.start();
  await seedAlliance(cluster);
  await book(cluster, await tokenOf(cluster, 'buyer@yubei.example'));
  await openAs(page, cluster, 'buyer@yubei.example', '/nowhere');
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
  await audit(page, 'not-found');
  await cluster.stop();
});
