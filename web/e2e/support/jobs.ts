import type { Locator, Page } from '@playwright/test';
import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { ReviewRule } from '../../src/gen/millpool/v1/company_pb';
import { FulfilmentService } from '../../src/gen/millpool/v1/fulfilment_pb';
import { Handover, MaterialSupply } from '../../src/gen/millpool/v1/fulfilment_terms_pb';
import type { Cluster } from './cluster';
import { drawingPdf } from './pdf';
import { addPerson, addPlant, id, inDays, tokenOf, workEveryDay } from './seed';
import { button, confirm } from './shop';
import { expect } from './test';

export const [BUYER, OPERATOR] = ['buyer@yubei.example', 'operator@alliance.example'];
export const PLANNER = 'planner@jialing.example';
export const CONTACT = {
  contactName: '采购部',
  contactPhone: '023-0000 0001',
  deliveryAddress: '重庆市渝北区工业园 8 号',
};

/** An operator and a buyer, in an alliance that works every day. */
export async function seedRules(cluster: Cluster) {
  await workEveryDay(cluster);
  await addPerson(cluster, OPERATOR, Role.OPERATOR);
  await addPerson(cluster, BUYER, Role.BUYER, 'yubei', '渝北机器人');
}

/** Adds a member with machines and an address, and returns its planner's login. */
export async function addShop(
  cluster: Cluster,
  plantId: string,
  name: string,
  classes: string | string[],
  rateYuan = 120,
  review = ReviewRule.UNSPECIFIED,
) {
  const login = `planner@${plantId}.example`;
  await addPlant(cluster, plantId, name, [classes].flat(), rateYuan);
  await addPerson(cluster, login, Role.MEMBER, plantId);
  const site = {
    plantId,
    review,
    address: `重庆市${name.slice(0, 2)}工业园 2 号门`,
    contactName: '收发室',
    contactPhone: '023-0000 0002',
  };
  await cluster
    .client(FulfilmentService, await tokenOf(cluster, login))
    .putCompany({ requestId: id(), company: { sites: [site] } });
  return login;
}

/** What makes an order a job at fixed plants, with material to send and parts to deliver. */
export function trackedOrder(allowedMembers: string[] = []) {
  const options = { materialSupply: MaterialSupply.BUYER_SENDS, handover: Handover.DELIVER, fixPlants: true };
  return { details: CONTACT, options: { ...options, allowedMembers }, dueS: inDays(45) };
}

export function drawing(revision: string) {
  return {
    name: '传动轴.pdf',
    mimeType: 'application/pdf',
    buffer: Buffer.concat([drawingPdf(), Buffer.from(`%${revision}\n`)]),
  };
}

export const region = (page: Page, name: string): Locator => page.getByRole('region', { name });

/** Makes the page read its data now instead of at its next poll, as it does for a person who returns to its tab. */
function returnToTab(page: Page) {
  return page.evaluate(() => dispatchEvent(new Event('visibilitychange')));
}

/** Goes to the to-do list or a plant's work page, and returns the line with this heading. */
export async function todo(page: Page, heading: string): Promise<Locator> {
  await page
    .getByRole('navigation')
    .getByRole('link', { name: /^(To do|Work)/ })
    .click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(/^(To do|Work)$/);

  const line = page.getByRole('listitem', { name: heading });
  if ((await line.count()) === 0) await returnToTab(page);
  return line;
}

/** Presses a button of a to-do line, fills in its dialog and confirms. */
export async function act(page: Page, heading: string, action: string, fill?: (dialog: Locator) => Promise<unknown>) {
  await button(await todo(page, heading), action).click();
  await fill?.(page.getByRole('dialog'));
  await confirm(page, ['Start', 'Finish'].includes(action) ? `${action} now` : action);
}

/** Chooses an action from the menu of a line or a section. */
export async function chooseMore(page: Page, scope: Locator, action: string) {
  await button(scope, 'More actions').click();
  await page.getByRole('menuitem', { name: action }).click();
}

/** The previewed amount in the open dialog. */
export const amount = (page: Page): Locator => page.getByRole('dialog').getByRole('status', { name: 'Amount' });

/** Sends a report that the server doubts, and ticks that it is right. */
export async function insist(dialog: Locator) {
  await dialog.locator('[type=submit]').click();
  await dialog.getByLabel('the report is right').check();
}
