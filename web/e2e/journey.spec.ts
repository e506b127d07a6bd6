/** From an empty server to a finished order, by pages alone. Each person has a browser of their own. */

import type { Page } from '@playwright/test';
import { choose, describePart, signIn } from './support/buyer';
import { Cluster } from './support/cluster';
import { act, insist } from './support/jobs';
import { drawingPdf } from './support/pdf';
import { fillSite } from './support/profile';
import { PASSWORD } from './support/seed';
import { button, chooseCsv, confirm } from './support/shop';
import { expect, test } from './support/test';

const [PLANNER, BUYER, REFERENCE] = ['planner@jialing.example', 'buyer@yubei.example', 'PO-2701 法兰盘'];

let cluster: Cluster;
test.beforeAll(async () => {
  cluster = await Cluster.start();
});
test.afterAll(() => cluster.stop());

async function choosePassword(page: Page, submit: string) {
  await page.getByLabel('New password').fill(PASSWORD);
  await page.getByLabel('Repeat it').fill(PASSWORD);
  await button(page, submit).click();
}

test('an empty server becomes an alliance that finishes an order @first', async ({ page: operator, newPage }) => {
  const [planner, buyer] = [await newPage(), await newPage()];

  await test.step('the operator sets up the server', async () => {
    await operator.goto(cluster.url);
    await expect(operator).toHaveURL(`${cluster.url}/setup`);
    await operator.getByLabel('Operator token').fill(cluster.operatorToken);
    await operator.getByLabel('Your name').fill('联盟运营部');
    await operator.getByLabel('Email or phone').fill('operator@alliance.example');
    await choosePassword(operator, 'Create account');
    await expect(operator.getByRole('heading', { name: 'First steps' })).toBeVisible();
  });

  await test.step('a member is invited, and its planner accepts', async () => {
    await operator.getByRole('link', { name: 'Invite a member' }).click();
    const dialog = operator.getByRole('dialog');
    await dialog.getByLabel('Company name').fill('嘉陵精密');
    await expect(dialog.getByLabel('Company id')).toHaveValue('jljm');
    await dialog.getByLabel('Name', { exact: true }).fill('生产计划科');
    await dialog.getByLabel('Login').fill(PLANNER);
    await button(dialog, 'Create invitation').click();
    await planner.goto(await dialog.getByLabel('Invitation link').inputValue());
    await confirm(operator, 'Done');
    await expect(planner.getByLabel('Your login')).toHaveValue(PLANNER);
    await choosePassword(planner, 'Save and sign in');
  });

  await test.step('the planner creates the plant and imports its machines', async () => {
    await planner.getByLabel('Plant name').fill('沙坪坝一厂');
    await fillSite(planner);
    await button(planner, 'Create plant').click();
    await button(planner, 'Import from Excel').click();
    await chooseCsv(planner, [
      '设备编号,设备名称,设备类型,行程,单价,可加工材料,共享时段',
      'FX_01,一号立加,加工中心,800x500x500,120,铝合金,每天 00:00-24:00',
      'CK_02,二号数车,数控车床,Φ320x750,90,铝合金,每天 00:00-24:00',
    ]);
    await confirm(planner, 'Import');
    await expect(planner.getByText('Your machines are lent')).toBeVisible();
  });

  await test.step('a buyer applies, and the operator approves', async () => {
    await buyer.goto(cluster.url);
    await buyer.getByRole('link', { name: 'Apply for an account' }).click();
    await buyer.getByLabel('Company').fill('渝北机器人');
    await buyer.getByLabel('Your name').fill('采购部');
    await buyer.getByLabel('Email or phone').fill(BUYER);
    await choosePassword(buyer, 'Send application');
    await expect(buyer.getByText('Application sent')).toBeVisible();
    await operator.goto(cluster.url);
    await operator.getByRole('link', { name: '1 application is waiting' }).click();
    await button(operator, 'Approve').click();
    await confirm(operator, 'Approve');
    await expect(operator.getByRole('row', { name: BUYER })).toContainText('渝北机器人Active');
  });

  const status = buyer.locator('.page-head .status-pill');
  await test.step('the buyer books with a drawing, and sends the material', async () => {
    await buyer.getByRole('link', { name: 'Back to sign-in' }).click();
    await signIn(buyer, BUYER, PASSWORD);
    await buyer.getByRole('link', { name: 'New purchase' }).click();
    const drawing = { name: '法兰盘.pdf', mimeType: 'application/pdf', buffer: drawingPdf() };
    await buyer.getByLabel('Drop drawings').setInputFiles(drawing);
    await describePart(buyer);
    await choose(buyer);
    await buyer.getByLabel('Phone or email').fill('023-6800 0000');
    await buyer.getByLabel('Delivery address').fill('重庆市渝北区工业园 8 号');
    await buyer.getByLabel('Your order number').fill(REFERENCE);
    await buyer.getByRole('button', { name: 'Book for' }).click();
    await expect(buyer.getByRole('heading', { level: 1 })).toHaveText(REFERENCE);
    await expect(status).toHaveText('Confirmed');
    await button(buyer, 'Sent').click();
    await confirm(buyer, 'Sent');
    await operator.getByRole('link', { name: 'Plan', exact: true }).click();
    await expect(operator.getByRole('application')).toHaveAccessibleName(/Machines: 2\. Operations: 1\./);
  });

  await test.step('the plant reads the job sheet, starts and finishes', async () => {
    await act(planner, 'Review a new job', 'Accept');
    await planner.getByRole('region', { name: '一号立加' }).getByRole('link', { name: REFERENCE }).click();
    await expect(planner.getByRole('article')).toContainText(/渝北机器人.*重庆市渝北区工业园 8 号/);
    await expect(planner.getByRole('img', { name: /法兰盘\.pdf, page 1/ })).toHaveAttribute('aria-busy', 'false');
    await button(planner, 'All work').click();
    // The job sheet has a Start button too.
    await expect(planner.getByRole('heading', { name: 'Work', level: 1 })).toBeVisible();
    await button(planner, 'Start').click();
    await confirm(planner, 'Start now');
    await expect(status).toHaveText('In production');
    await button(planner, 'Finish').click();
    await insist(planner.getByRole('dialog'));
    await confirm(planner, 'Finish now');
    await expect(status).toHaveText('In delivery');
  });

  await test.step('the parts are delivered and accepted', async () => {
    await act(planner, 'Send finished parts', 'Sent');
    await button(buyer.getByRole('listitem', { name: 'Receive finished parts' }), 'Received').click();
    await confirm(buyer, 'Received');
    await button(buyer.getByRole('listitem', { name: 'Inspect the parts' }), 'Accept parts').click();
    await confirm(buyer, 'Accept parts');
  });

  await test.step('the buyer and the operator see it completed', async () => {
    await expect(status).toHaveText('Completed');
    await expect(buyer.getByRole('region', { name: 'Summary' })).toContainText('Good pieces20');
    await expect(operator.getByRole('group', { name: 'Open bookings' }).locator('strong')).toHaveText('0');
  });
});
