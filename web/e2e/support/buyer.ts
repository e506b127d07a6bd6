import type { Page } from '@playwright/test';

/** Fills the quote page's required fields. */
export async function describePart(page: Page, { material = '6061-T6', quantity = '20' } = {}): Promise<void> {
  await page.getByLabel('Material', { exact: true }).fill(material);
  await page.getByLabel('Length', { exact: true }).fill('150');
  await page.getByLabel('Width').fill('80');
  await page.getByLabel('Height').fill('25');
  await page.getByLabel('Quantity').fill(quantity);
  await page.getByLabel('Time per piece').first().fill('7.5');
}

/** Chooses an option of the quote, which opens the dialog that books it. */
export async function choose(page: Page, objective = 'Cheapest'): Promise<void> {
  await page.getByRole('article', { name: objective }).getByRole('button', { name: 'Choose' }).click();
}

export async function signIn(page: Page, login: string, password: string): Promise<void> {
  await page.getByLabel('Email or phone').fill(login);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.keyboard.press('Enter');
}
