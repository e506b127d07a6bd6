import type { Locator, Page } from '@playwright/test';
import { unfold } from './buyer';
import { fillContact } from './basket';
import { region } from './jobs';
import { button, confirm } from './shop';
import { expect } from './test';

export const parts = (page: Page): Locator => page.locator('.purchase-row');
export const bookButton = (page: Page): Locator => page.getByRole('button', { name: 'Book for' });
export const saved = (page: Page) => expect(page.locator('.save-status')).toHaveText(/Saved$/);

export async function startPurchase(page: Page) {
  await page.getByRole('navigation').getByRole('link', { name: 'Purchases' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Purchases');
  await page.getByRole('link', { name: 'New purchase' }).click();
}

export async function fill(scope: Page | Locator, fields: Record<string, string>) {
  for (const [label, text] of Object.entries(fields)) await scope.getByLabel(label, { exact: true }).fill(text);
}

/** Names the last row. The first quantity is the chosen one. */
export async function namePart(page: Page, name: string, [chosen, ...compared]: number[]) {
  const row = parts(page).last();
  await fill(row, { 'Name or part number': name, Quantity: `${chosen}` });

  if (compared.length > 0) await unfold(row, 'Compare');
  for (const [index, quantity] of compared.entries()) await row.getByLabel(`Quantity ${index + 2}`).fill(`${quantity}`);
}

/** Adds the library's only part. */
export async function addFromLibrary(page: Page, name: string, quantities: number[]) {
  await button(page, 'Part library').click();
  await confirm(page, 'Add to the purchase');
  await namePart(page, name, quantities);
}

export async function askPlants(page: Page, count: number) {
  await button(region(page, 'Total'), `Ask plants for prices (${count})`).click();
  await fillContact(page);
  await confirm(page, 'Send the enquiry');
}

/** Opens the details of a part that plants have. */
export async function openDetails(part: Locator) {
  const toggle = button(part, 'Details');
  if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
}

export async function changeQuantity(part: Locator, quantity: number) {
  await openDetails(part);
  await button(part, 'Change').click();
  await fill(part, { Quantity: `${quantity}` });
}

/** A line below the parts, such as the freight. */
export const extraLine = (page: Page, name: string): Locator => page.getByRole('group', { name, exact: true });

/** The line of a booked part, which links to its order. */
export const orderLinks = (page: Page): Locator => parts(page).getByRole('heading').getByRole('link');
