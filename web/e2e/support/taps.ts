import type { Page } from '@playwright/test';

/** Counts the presses of the pointer from now on, until the page is reloaded. Typing makes none. */
export async function countTaps(page: Page): Promise<() => Promise<number>> {
  const counter = await page.evaluateHandle(() => {
    const counted = { taps: 0 };
    addEventListener('pointerdown', () => counted.taps++, { capture: true });
    return counted;
  });
  return () => counter.evaluate(({ taps }) => taps);
}
