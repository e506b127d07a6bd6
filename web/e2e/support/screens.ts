/** Tools for the accessibility audits in ../screens. */

import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { seriousViolations } from './axe';
import { Cluster, type Options } from './cluster';
import { test as base, expect, switchLanguage } from './test';

export { expect };

/** A test whose `start` starts a cluster that is stopped after the test. */
export const test = base.extend<{ start: (options?: Options) => Promise<Cluster> }>({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
  start: async ({}, use) => {
    const clusters: Cluster[] = [];
    await use(async (options) => {
      const cluster = await Cluster.start({ optimiseForMs: 0, ...options });
      clusters.push(cluster);
      return cluster;
    });
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  },
});

const VIEWS = { desktop: { width: 1360, height: 860 }, phone: { width: 390, height: 800 } };

export const title = (page: Page, name: string): Locator => page.getByRole('heading', { name, level: 1 });
export const row = (page: Page, hasText: string | RegExp): Locator => page.locator('tr', { hasText });
export const invalid = (page: Page, label: string): Locator =>
  page.getByLabel(label).and(page.locator('[aria-invalid=true]'));

/** Goes to another path as a link would, which keeps the app and axe loaded. Returns when the old page is gone. */
export async function visit(page: Page, path: string) {
  const old = await page.locator('h1').first().elementHandle();
  await page.evaluate((path) => {
    history.pushState({ key: String(Math.random()) }, '', path);
    dispatchEvent(new PopStateEvent('popstate'));
  }, path);
  await old!.waitForElementState('hidden');
}

export const openTab = (page: Page, name: string) => page.getByRole('tab', { name }).click();

/** Resizes the window, and waits until the page has drawn itself at that size. */
async function resize(page: Page, size: { width: number; height: number }) {
  await page.setViewportSize(size);
  await expect(page.locator('.loading')).toHaveCount(0);
  await page.evaluate(async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
  });
}

/** Charts and live data change a page at any time, so a check is repeated until it passes. */
const settled = expect.configure({ soft: true });

/**
 * Checks the screen once the text or element `shown` is visible: nothing serious from axe, and no sideways scrolling. It runs in
 * English on a desktop and in Chinese on a phone. With SHOTS=FOLDER it also saves NAME-LANGUAGE-WIDTH.png for all four
 * combinations.
 *
 * `route` is the folder that declares the page's route, and its path, as in 'buyer /orders/:id'. Write it and `name` as
 * literals, because coverage.audit.ts reads them from the source.
 */
export async function audit(page: Page, name: string, route: string, shown: string | Locator) {
  const marker = typeof shown === 'string' ? page.getByText(shown) : shown;
  await expect(marker.filter({ visible: true }).first(), name).toBeVisible();
  const path = route.split(' ')[1].replace('*', '.*').replace(/:\w+/g, '[^/]+');
  expect(new URL(page.url()).pathname, name).toMatch(new RegExp(`^${path}$`));

  const shots = process.env.SHOTS;
  const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
  for (const language of ['en', 'zh']) {
    for (const [view, size] of Object.entries(VIEWS)) {
      const isChecked = (language === 'en') === (view === 'desktop');
      if (!isChecked && !shots) continue;
      await resize(page, size);
      await settled.poll(overflow, `${name} scrolls sideways (${language}, ${view})`).toBeLessThanOrEqual(0);
      if (isChecked) await settled.poll(() => seriousViolations(page), `${name} (${language}, ${view})`).toEqual([]);
      if (shots) await page.screenshot({ path: join(shots, `${name}-${language}-${view}.png`), fullPage: true });
    }
    await switchLanguage(page);
  }
  await resize(page, VIEWS.desktop);
}
