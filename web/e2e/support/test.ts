import { test as base, expect, type Page } from '@playwright/test';

export { expect };

/**
 * Runs in the page. The app's refreshes of every 30 s or more would happen only on a slow machine, and would hide a live update
 * that never came.
 */
function stopSlowRefreshes() {
  const { setInterval } = window;
  Object.assign(window, {
    setInterval: (handler: TimerHandler, everyMs = 0, ...args: unknown[]) =>
      setInterval(everyMs < 30_000 ? handler : () => {}, everyMs, ...args),
  });
}

async function prepare(page: Page, errors: string[]): Promise<Page> {
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => {
    if (message.text().includes('Content Security Policy')) errors.push(message.text());
  });
  await page.context().addInitScript(stopSlowRefreshes);

  if (process.env.CPU_SLOWDOWN) {
    const browser = await page.context().newCDPSession(page);
    await browser.send('Emulation.setCPUThrottlingRate', { rate: Number(process.env.CPU_SLOWDOWN) });
  }

  return page;
}

/**
 * A test that fails on an uncaught exception or a breach of the content security policy. `newPage` opens another person's
 * browser. CPU_SLOWDOWN=4 makes the pages four times as slow, which brings out races.
 */
export const test = base.extend<{ newPage: () => Promise<Page> }>({
  page: async ({ page }, use) => {
    const errors: string[] = [];
    await use(await prepare(page, errors));
    expect(errors).toEqual([]);
  },

  newPage: async ({ browser }, use) => {
    const errors: string[] = [];
    const pages: Page[] = [];
    await use(async () => {
      const page = await browser.newPage();
      pages.push(page);
      return prepare(page, errors);
    });

    await Promise.all(pages.map((page) => page.close()));
    expect(errors).toEqual([]);
  },
});

export async function switchLanguage(page: Page) {
  // Dispatched, because a dialog may cover the button.
  await page.locator('.bar-end button').dispatchEvent('click');
}
