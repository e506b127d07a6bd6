import type { Locator, Page } from '@playwright/test';
import { todo } from './jobs';
import { button } from './shop';
import { expect } from './test';

/** What is typed for each part and quantity. By default, the suggestions stand. */
export interface Answer {
  /** For each operation. */
  minutes?: string | number;
  /** In yuan. */
  piecePrice?: string | number;
  leadDays?: number;
}

/** What is typed where the page asks for a blank or for unlisted supplies. */
export const ASKED_FOR = {
  Diameter: '60',
  Length: '100',
  Width: '60',
  Height: '20',
  'Material per piece': '12',
  'Price of a delivery': '60',
};

async function fillEach(fields: Locator, value: string | number) {
  for (const field of await fields.all()) await field.fill(`${value}`);
}

/** Unfolds a part's minutes, blank and remark. */
export async function showMore(scope: Page | Locator) {
  await scope.locator('summary', { hasText: 'More:' }).click();
  await expect(scope.getByLabel('Remark for the buyer')).toBeVisible();
}

/** Opens the first enquiry on a planner's work page. */
export async function openEnquiry(page: Page) {
  await (await todo(page, 'Answer an enquiry')).first().getByRole('link').click();
  await expect(page.getByLabel('Lead time').first()).toBeVisible();
}

/** Adds a step to the route, by its name in the menu. */
export async function addStep(page: Page, name: string, scope: Page | Locator = page) {
  await button(scope, 'Add a step').click();
  await page.getByRole('menuitem', { name, exact: true }).click();
}

export async function sendAnswer(page: Page) {
  await button(page, 'Send the answer').click();
  await expect(page.getByLabel('Lead time')).toHaveCount(0);
}

/** Opens the first enquiry on a planner's work page, and answers all of its parts at a fixed price. */
export async function answerEnquiry(page: Page, { minutes, piecePrice, leadDays }: Answer = {}) {
  await openEnquiry(page);

  const needed = page.locator('input:not([placeholder="As listed"])');
  for (const [label, value] of Object.entries(ASKED_FOR))
    await fillEach(page.getByLabel(label, { exact: true }).and(needed), value);

  if (minutes) {
    for (const part of await page.locator('.enquiry-part', { hasText: 'More:' }).all()) await showMore(part);
    await fillEach(page.getByLabel('Time per piece'), minutes);
  }
  if (piecePrice) await fillEach(page.getByLabel('Price per piece'), piecePrice);
  if (leadDays) await fillEach(page.getByLabel('Lead time'), leadDays);

  await sendAnswer(page);
}
