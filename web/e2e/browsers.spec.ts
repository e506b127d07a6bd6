import { describePart, signIn } from './support/buyer';
import { Cluster } from './support/cluster';
import { book, openAs, PASSWORD, seedAlliance, tokenOf } from './support/seed';
import { expect, test } from './support/test';

let cluster: Cluster;

test.beforeAll(async () => {
  cluster = await Cluster.start();
  await seedAlliance(cluster);
  await book(cluster, await tokenOf(cluster, 'buyer@yubei.example'));
});
test.afterAll(() => cluster.stop());

/** The lint covers our own code. This also covers the libraries. */
function removeWhatIos15Lacks() {
  const newer = [
    [Array.prototype, 'at findLast findLastIndex toReversed toSorted toSpliced with'],
    [String.prototype, 'at isWellFormed toWellFormed'],
    [Object, 'hasOwn groupBy'],
    [Map, 'groupBy'],
    [Set.prototype, 'union intersection difference'],
    [Promise, 'withResolvers try'],
    [URL, 'canParse parse'],
    [URLSearchParams.prototype, 'size'],
    [AbortSignal, 'timeout any'],
    [AbortSignal.prototype, 'reason throwIfAborted'],
    [Uint8Array, 'fromBase64'],
    [Uint8Array.prototype, 'toBase64 setFromBase64'],
    [CanvasRenderingContext2D.prototype, 'roundRect'],
    [Crypto.prototype, 'randomUUID'],
    [Intl, 'supportedValuesOf'],
    [window, 'structuredClone requestIdleCallback BroadcastChannel'],
  ];
  for (const [owner, names] of newer) for (const name of names.split(' ')) delete owner[name];
}

test('the quote form and every role’s pages work without newer built-ins', async ({ page }) => {
  await page.addInitScript(removeWhatIos15Lacks);
  await openAs(page, cluster, 'buyer@yubei.example', '/purchases/new');
  await describePart(page);
  await expect(page.getByRole('article', { name: 'Cheapest' })).toBeVisible();
  for (const login of ['buyer@yubei.example', 'planner@jialing.example', 'operator@alliance.example']) {
    await openAs(page, cluster, login);
    const links = page.getByRole('navigation', { name: 'Main' }).getByRole('link');
    await expect(links.first()).toBeVisible();
    for (const link of await links.all()) {
      await link.click();
      await expect(link).toHaveAttribute('aria-current', 'page');
      await expect(page.locator('.loading')).toHaveCount(0);
      await expect(page.getByRole('heading', { level: 1 })).not.toHaveText('This page could not be loaded');
      await expect(page.locator('.ant-alert-error')).toHaveCount(0);
    }
  }
});

test('an older browser gets a notice in Chinese', async ({ page }) => {
  await page.addInitScript(() => (CSS.supports = () => false));
  await page.goto(cluster.url);
  await expect(page.getByRole('heading')).toHaveText('浏览器版本过低');
});

test.describe('in WeChat', () => {
  test.use({ userAgent: 'Mozilla/5.0 (iPhone) MicroMessenger/8.0' });

  test('a download points to the browser, where it follows signing in', async ({ page, context }) => {
    await openAs(page, cluster, 'buyer@yubei.example', '/purchases');
    const link = page.locator('a[download]');
    await link.click();
    await expect(page.getByRole('alert')).toContainText('Open in browser');
    const url = cluster.url + (await link.getAttribute('href'));
    await context.clearCookies();
    await page.goto(url);
    await signIn(page, 'buyer@yubei.example', PASSWORD);
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Download' }).click(),
    ]);
    expect(download.suggestedFilename()).toMatch(/xlsx$/);
  });
});
