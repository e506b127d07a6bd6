import type { Locator, Page } from '@playwright/test';
import { fillContact } from './basket';
import { button } from './shop';
import { expect } from './test';

/** Opens folds of a purchase's row. A page stands for its only row. */
export async function unfold(row: Page | Locator, ...names: ('Requirements' | 'Blank' | 'Compare')[]): Promise<void> {
  for (const name of names) {
    const toggle = row.locator('.row-folds').getByRole('button', { name });
    // An uploaded program can open the fold just before the click, which then closes it.
    while ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
  }
}

/** Fills in what a row needs for a quote. */
export async function describePart(
  page: Page | Locator,
  { material = '6061-T6', quantity = '20' } = {},
): Promise<void> {
  await unfold(page, 'Blank');
  await page.getByLabel('Material', { exact: true }).fill(material);
  await page.getByLabel('Length', { exact: true }).fill('150');
  await page.getByLabel('Width').fill('80');
  await page.getByLabel('Height').fill('25');
  await page.getByLabel('Quantity').fill(quantity);
  await page.getByLabel('Time per piece').first().fill('7.5');
}

/** Chooses an option of a row. For the only row, that opens the dialog that books it. */
export async function choose(page: Page | Locator, objective = 'Cheapest'): Promise<void> {
  await page.getByRole('article', { name: objective }).getByRole('button', { name: 'Choose' }).click();
}

/** Books or holds in the open dialog, past the warning that no drawing is attached. */
export async function bookWithoutDrawing(page: Page, action: 'Book for' | 'Hold' = 'Book for'): Promise<void> {
  await fillContact(page);
  await page.getByRole('dialog').getByRole('button', { name: action }).click();
  await button(page, 'Continue anyway').click();
}

export async function signIn(page: Page, login: string, password: string): Promise<void> {
  await page.getByLabel('Email or phone').fill(login);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.keyboard.press('Enter');
}

export async function choosePassword(page: Page, password: string): Promise<void> {
  await page.getByLabel('New password').fill(password);
  await page.getByLabel('Repeat it').fill(password);
  await page.keyboard.press('Enter');
}

/** Fills the only row with a round part that is turned and then milled. */
export async function describeShaft(page: Page): Promise<void> {
  await unfold(page, 'Blank', 'Requirements');
  await page.getByText('Round', { exact: true }).click();
  for (const [label, text] of Object.entries({ Material: '40Cr', Diameter: '60', Length: '180', Quantity: '20' }))
    await page.getByLabel(label, { exact: true }).fill(text);
  await page.getByLabel('Keep the quoted plants').check();
  await page.getByLabel('Machine class').fill('lathe');
  await expect(page.locator('.ant-select-item-option-active', { hasText: 'Lathe' })).toBeVisible();
  await page.keyboard.press('Enter');
  await page.getByLabel('Time per piece').fill('3');
  await button(page, 'Add operation').click();
  await page.getByLabel('Time per piece').last().fill('6');
}
