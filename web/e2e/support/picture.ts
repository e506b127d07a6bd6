import { join } from 'node:path';
import type { Locator } from '@playwright/test';
import { expect, switchLanguage } from './test';

/** Narrow, so that a picture stays legible on a phone. A printed sheet needs its full width. */
export const WIDTH = { screen: 560, sheet: 800 };

/** Saves an element as NAME.png and NAME.zh-CN.png. Without MANUAL_PICTURES, it only checks that the element is there. */
export async function picture(name: string, target: Locator, width = WIDTH.screen, height = 1400) {
  await expect(target).toBeVisible();
  const [folder, page] = [process.env.MANUAL_PICTURES, target.page()];
  if (!folder) return;
  const size = page.viewportSize()!;
  await page.setViewportSize({ width, height });
  await page.mouse.move(0, 0);
  // A handle, because the locator's English name does not match in Chinese.
  const element = (await target.elementHandle())!;
  for (const suffix of ['', '.zh-CN']) {
    // Nothing signals that a language's server messages have loaded.
    await page.waitForTimeout(700);
    const style = '.bar nav, .toast, .purchase-next { visibility: hidden }';
    await element.screenshot({ path: join(folder, `${name}${suffix}.png`), animations: 'disabled', style });
    await switchLanguage(page);
  }
  await page.setViewportSize(size);
}
