/** Plays docs/operators/guide.md. With MANUAL_PICTURES=FOLDER it also takes its pictures. */

import { CapacityService } from '../../src/gen/millpool/v1/capacity_pb';
import { HolidayService } from '../../src/gen/millpool/v1/holidays_pb';
import { ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { midMonthClock } from '../support/cluster';
import { addShop, BUYER, OPERATOR, region } from '../support/jobs';
import { picture, WIDTH } from '../support/picture';
import { audit, expect, invalid, row, test, title, visit } from '../support/screens';
import { addPerson, book, id, openAs, tokenOf } from '../support/seed';
import { button, confirm } from '../support/shop';
import { switchLanguage } from '../support/test';

test('the first steps and the month’s end', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const dialog = page.getByRole('dialog');
  const follow = (name: string) => page.getByRole('link', { name, exact: true }).click();
  await addPerson(cluster, OPERATOR, Role.OPERATOR);
  await openAs(page, cluster, OPERATOR);
  await picture('first-steps', region(page, 'First steps'), WIDTH.sheet);

  await test.step('holidays', async () => {
    const year = new Date().getFullYear() + 1;
    await follow('Enter the holidays');
    await button(page, 'Paste the year').click();
    await dialog.getByRole('textbox').fill('春节 2月30日');
    await expect(dialog.getByRole('alert')).toContainText('Write a valid date');
    await expect(button(dialog, 'Save')).toBeDisabled();

    await dialog
      .getByRole('textbox')
      .fill(`${year}年节假日安排\n一、国庆节：10月1日至2日放假调休，共2天。10月8日上班。`);
    await expect(button(dialog, 'Save')).toBeEnabled();
    await audit(page, 'holidays-pasted', 'operator /settings', row(page, '国庆节'));
    await confirm(page, 'Save');
    expect((await cluster.client(HolidayService).getHolidays({})).holidays!.days).toMatchObject([
      { date: `${year}-10-01`, worksAsWeekday: 0 },
      { date: `${year}-10-02`, worksAsWeekday: 0 },
      { date: `${year}-10-08`, worksAsWeekday: 1 },
    ]);

    await follow('Help');
    await expect(page.getByRole('heading', { name: 'Enter the holidays' })).toBeInViewport();
    await switchLanguage(page);
    await expect(page.getByRole('heading', { name: '设置节假日' })).toBeInViewport();
    await switchLanguage(page);
    await follow('Close the manual');
  });

  await test.step('details and terms', async () => {
    await follow('Plan');
    await follow('Enter bank and tax details');
    await button(page, 'Edit').click();
    const details = {
      'Registered name': '示例联盟',
      'Tax number': '500100000000001',
      'Address and phone': '示例路 1 号 023-0000 0000',
      Bank: '示例银行',
      'Account number': '1000000001',
    };
    for (const [label, text] of Object.entries(details)) await dialog.getByLabel(label, { exact: true }).fill(text);
    await confirm(page, 'Save');

    await follow('Plan');
    await follow('Set the commercial terms');
    await confirm(page, 'Use these terms');
  });

  await test.step('a refused invitation does not add its member twice', async () => {
    await follow('Invite a member');
    await dialog.getByLabel('Company name').fill('北碚机械');
    await dialog.getByLabel('Name', { exact: true }).fill('计划科');
    await dialog.getByLabel('Login').fill(OPERATOR);
    await button(dialog, 'Create invitation').click();
    await audit(page, 'invite-member', 'operator /people', invalid(page, 'Login'));

    await dialog.getByLabel('Company name').fill('北碚机械厂');
    await dialog.getByLabel('Login').fill('planner@beibei.example');
    await button(dialog, 'Create invitation').click();
    await confirm(page, 'Done');
    const { members } = await cluster.client(CapacityService).listMembers({});
    expect(members).toMatchObject([{ id: 'bbjx', name: '北碚机械厂' }]);

    await follow('Plan');
    await expect(region(page, 'First steps').getByLabel('Done')).toHaveCount(4);
  });

  await test.step('the policy shows the terms and the working hours', async () => {
    await visit(page, '/settings?tab=policy');
    await audit(page, 'policy-folded', 'operator /settings', 'Working hours');
    await expect(page.getByRole('textbox')).toHaveCount(11);
  });

  await test.step('one charge of 450.00', async () => {
    const planner = await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
    await addPerson(cluster, BUYER, Role.BUYER, 'yubei', '渝北机器人');
    const { id: bookingId, assignments } = await book(cluster, await tokenOf(cluster, BUYER), {
      route: [{ className: 'mill', runSPerPiece: 675 }],
      dueS: BigInt((await cluster.nowS()) + 7 * 86_400),
    });
    await cluster.client(ShopFloorService, await tokenOf(cluster, planner)).reportWork({
      requestId: id(),
      machineId: assignments[0].machineId,
      report: { case: 'finished', value: { bookingId, piecesGood: 20 } },
      confirmed: true,
    });
  });

  await test.step('the month’s end', async () => {
    await cluster.skipAhead(18 * 86_400);
    await openAs(page, cluster, OPERATOR, '/todo');
    await follow('Review and close');
    await button(page, 'Close month').click();
    await dialog.getByRole('link', { name: '嘉陵精密' }).click();
    await button(page, 'Edit').click();
    await dialog.getByLabel('VAT rate').fill('13');
    await dialog.getByLabel('Applies from').click();
    await page.locator('.ant-select-item-option').last().click();
    await confirm(page, 'Save');

    await visit(page, '/billing');
    await button(page, 'Close month').click();
    await confirm(page, 'Close month');
    await expect(page.getByText('Closed', { exact: true })).toBeVisible();
    await expect(row(page, '渝北机器人 → Alliance')).toContainText('¥450.00');
    await expect(row(page, 'Alliance → 嘉陵精密')).toContainText('¥436.51');
    await expect(row(page, 'Alliance → Tax office')).toContainText('¥1.55');

    await button(row(page, '渝北机器人 → Alliance'), 'Record').click();
    await dialog.getByLabel('Bank reference').fill('CQ-0001');
    await confirm(page, 'Record payment');
    await expect(row(page, '渝北机器人 → Alliance')).toContainText('Settled');
    await picture('month-end', region(page, 'Who pays whom'), WIDTH.sheet);
  });

  await visit(page, '/help/how-it-works/money#charges');
  await audit(page, 'help-money', 'src /help/:folder?/:page', title(page, 'Prices and payment'));
});
