import type { Locator, Page } from '@playwright/test';
import { todo } from './jobs';
import { button } from './shop';
import { expect } from './test';

export interface Answer {
  /** For each operation of each part. */
  minutes?: string | number;
  /** In yuan, for each part and quantity. By default, the suggestion stands. */
  piecePrice?: string | number;
}

/** What is typed where the page asks for a blank or for unlisted supplies. */
export const ASKED_FOR = {
  Diameter: '60',
  Length: '100',
  Width: '60',
  Height: '20',
  'Material per piece': '12',
  'Lead time': '0',
  'Price of a delivery': '60',
};

async function fillEach(fields: Locator, value: string | number) {
  for (const field of await fields.all()) await field.fill(`${value}`);
}

/** Opens the first enquiry on a planner's work page, and answers all of its parts at a fixed price. */
export async function answerEnquiry(page: Page, { minutes = 9, piecePrice }: Answer = {}) {
  await (await todo(page, 'Answer an enquiry')).first().getByRole('link').click();
  await expect(page.getByLabel('Prices hold for')).toBeVisible();

  const needed = page.locator('input:not([placeholder="As listed"])');
  for (const [label, value] of Object.entries(ASKED_FOR))
    await fillEach(page.getByLabel(label, { exact: true }).and(needed), value);
  await fillEach(page.getByLabel('Time per piece'), minutes);
  if (piecePrice) await fillEach(page.getByLabel('Price per piece'), piecePrice);

  await button(page, 'Send the answer').click();
  await expect(page.getByLabel('Time per piece')).toHaveCount(0);
}
