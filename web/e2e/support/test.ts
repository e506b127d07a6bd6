import { join } from 'node:path';
import AxeBuilder from '@axe-core/playwright';
import { test as base, expect, type Page } from '@playwright/test';

export { expect };

/**
 * A test that fails on an uncaught exception or a breach of the content security policy. CPU_SLOWDOWN=4 makes its page four
 * times as slow, which brings out races.
 */
export const test = base.extend({
  page: async ({ page }, use) => {
    const errors: string[] = [];
    page.on('pageerror', (error) => errors.push(error.message));
    page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) errors.push(message.text());
    });
    if (process.env.CPU_SLOWDOWN) {
      const browser = await page.context().newCDPSession(page);
      await browser.send('Emulation.setCPUThrottlingRate', { rate: Number(process.env.CPU_SLOWDOWN) });
    }
    await use(page);
    expect(errors).toEqual([]);
  },
});

const VIEWS = { desktop: { width: 1360, height: 860 }, phone: { width: 390, height: 800 } };

export async function switchLanguage(page: Page) {
  // Dispatched, because a dialog may cover the button.
  await page.locator('.bar-end button').dispatchEvent('click');
}

/** Resizes the window, and waits until the page has drawn itself at that size. */
async function resize(page: Page, size: { width: number; height: number }) {
  await page.setViewportSize(size);
  await expect(page.locator('.loading')).toHaveCount(0);
  await page.evaluate(async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
  });
}

async function seriousViolations(page: Page): Promise<string[]> {
  const { violations } = await new AxeBuilder({ page })
    .setLegacyMode()
    .options({ resultTypes: ['violations'] })
    .analyze();
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap((rule) => rule.nodes.map((node) => `${rule.id}: ${node.html.slice(0, 200)} ${node.failureSummary}`));
}

/** Charts and live data change a page at any time, so a check is repeated until it passes. */
const settled = expect.configure({ soft: true, timeout: 40_000 });

/**
 * Checks the screen as it is: nothing serious from axe, and no sideways scrolling. It runs in English on a desktop and in
 * Chinese on a phone. With SHOTS=FOLDER it also saves NAME-LANGUAGE-WIDTH.png for all four combinations.
 */
export async function audit(page: Page, name: string) {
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
