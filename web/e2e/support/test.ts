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

export async function switchLanguage(page: Page) {
  // Dispatched, because a dialog may cover the button.
  await page.locator('.bar-end button').dispatchEvent('click');
}
