import { join } from 'node:path';
import AxeBuilder from '@axe-core/playwright';
import { test as base, expect, type Page } from '@playwright/test';

export { expect };

/** A test that fails on an uncaught exception or a breach of the content security policy. */
export const test = base.extend({
  page: async ({ page }, use) => {
    const errors: string[] = [];
    page.on('pageerror', (error) => errors.push(error.message));
    page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) errors.push(message.text());
    });
    await use(page);
    expect(errors).toEqual([]);
  },
});

const VIEWS = { desktop: { width: 1360, height: 860 }, phone: { width: 390, height: 800 } };

async function switchLanguage(page: Page) {
  // Dispatched, because a dialog may cover the button.
  await page.locator('.bar-end button').dispatchEvent('click');
}

/**
 * Checks the screen as it is: nothing serious from axe, and no sideways scrolling. It runs in English on a desktop and in
 * Chinese on a phone. With SHOTS=FOLDER it also saves NAME-LANGUAGE-WIDTH.png for all four combinations.
 */
export async function audit(page: Page, name: string) {
  const shots = process.env.SHOTS;
  for (const language of ['en', 'zh']) {
    for (const [view, size] of Object.entries(VIEWS)) {
      const isChecked = (language === 'en') === (view === 'desktop');
      if (!isChecked && !shots) continue;
      await page.setViewportSize(size);
      await expect(page.locator('.loading')).toHaveCount(0);
      await page.evaluate(async () => {
        await new Promise((resolve) => setTimeout(resolve, 150));
        const finite = document
          .getAnimations()
          .filter((animation) => animation.effect?.getTiming().iterations !== Infinity);
        await Promise.allSettled(finite.map((animation) => animation.finished));
      });
      if (shots) await page.screenshot({ path: join(shots, `${name}-${language}-${view}.png`), fullPage: true });
      const overflow = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
      expect.soft(overflow, `${name} scrolls sideways (${language}, ${view})`).toBeLessThanOrEqual(0);
      if (!isChecked) continue;
      const { violations } = await new AxeBuilder({ page })
        .setLegacyMode()
        .options({ resultTypes: ['violations'] })
        .analyze();
      const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
      const found = serious.flatMap((rule) =>
        rule.nodes.map((node) => `${rule.id}: ${node.html.slice(0, 200)} ${node.failureSummary}`),
      );
      expect.soft(found, `${name} (${language}, ${view})`).toEqual([]);
    }
    await switchLanguage(page);
  }
  await page.setViewportSize(VIEWS.desktop);
}
