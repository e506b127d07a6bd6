import type { Page } from '@playwright/test';

/** A point on a machine's track, `hour` hours into a board that shows `hours`. */
export async function pointAt(page: Page, machine: string, hour: number, hours = 168) {
  const track = page.getByRole('group', { name: machine, exact: true });
  await track.scrollIntoViewIfNeeded();
  const box = (await track.boundingBox())!;
  return { x: box.x + (box.width * hour) / hours, y: box.y + box.height / 2 };
}

export async function drag(page: Page, from: { x: number; y: number }, to: { x: number; y: number }) {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 4 });
  await page.mouse.up();
}
