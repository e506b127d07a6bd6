import { AccessService } from '../../src/gen/millpool/v1/access_pb';
import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { BUYER, OPERATOR, region } from '../support/jobs';
import { audit, expect, invalid, openTab, row, test, title, visit } from '../support/screens';
import {
  addPerson,
  addPlant,
  apply,
  book,
  id,
  inDays,
  openAs,
  order,
  PASSWORD,
  report,
  seedAlliance,
  step,
  tokenOf,
} from '../support/seed';
import { button, confirm } from '../support/shop';

test('the plan, bookings and insights', async ({ page, start }) => {
  const cluster = await start({ optimiseForMs: 200 });
  await seedAlliance(cluster);
  const buyer = await tokenOf(cluster, BUYER);
  const shaft = await book(cluster, buyer, { reference: 'PO-SHAFT', route: [step('lathe'), step('mill')] });
  await book(cluster, buyer, { reference: 'PO-SPINDLE', route: [step('grinder')] });
  for (const quantity of [10, 20, 30])
    await book(cluster, buyer, { quantity, route: [step('mill'), step('five-axis')] });
  await report(cluster, 'beibei-grinder-2', {
    case: 'down',
    value: { reason: '主轴轴承损坏', expectedUntilS: inDays(8) },
  });
  const bookings = cluster.client(BookingService, buyer);
  await bookings.quote({ order: order({ route: [step('wire-edm')] }) });
  await expect(bookings.quote({ order: order({ budgetFen: 100n }) })).rejects.toThrow();

  await openAs(page, cluster, OPERATOR, '/plan');
  await expect(page.getByRole('application')).toHaveAttribute('data-drawn', /^[1-9]/);
  await audit(page, 'plan', 'operator /plan', page.getByRole('group', { name: 'At risk' }).getByText('1 late'));
  await page.getByText('Table', { exact: true }).click();
  await page.getByRole('combobox', { name: 'Booking' }).fill(shaft.id);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('row')).toHaveCount(3);
  await audit(page, 'plan-table', 'operator /plan', row(page, 'LATHE 3'));
  await visit(page, '/orders');
  await audit(page, 'all-orders', 'operator /orders', row(page, 'Machine breakdown'));
  await visit(page, `/orders/${shaft.id}`);
  await audit(page, 'order-operator', 'operator /orders/:id', title(page, 'PO-SHAFT'));
  await visit(page, '/insights');
  await audit(page, 'results', 'operator /insights', 'Production cost');
  await page.getByText('Gap, bound and proofs').click();
  await audit(page, 'insights-cost', 'operator /insights', region(page, 'Score and lower bound'));
  await page.getByText('Refused demand and lost hours').click();
  await audit(page, 'insights-refused', 'operator /insights', row(page, 'Over budget'));
  await page.getByText('Price indications and actual times').click();
  await page.getByText('Utilisation and OEE by plant').click();
  await audit(page, 'insights-utilisation', 'operator /insights', 'What the measures mean');
});

test('people and applications', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  await seedAlliance(cluster);
  await apply(cluster, 'second@yubei.example', '渝北机器人');
  await apply(cluster, 'sales@unknown.example', '未知贸易');
  await openAs(page, cluster, OPERATOR, '/people');
  await audit(page, 'people', 'operator /people', row(page, 'second@yubei.example'));
  await button(row(page, 'second@yubei.example'), 'Approve').click();
  await dialog.getByRole('radio', { name: 'Existing company' }).check();
  await dialog.getByRole('combobox').click();
  await page.getByTitle('渝北机器人 (yubei)').click();
  await audit(page, 'approve', 'operator /people', dialog.getByText('渝北机器人 (yubei)'));
  await confirm(page, 'Approve');

  await button(page, 'Invite').click();
  await dialog.getByRole('radio', { name: 'Buyer' }).check();
  await dialog.getByLabel('Company name').fill('巴南泵业有限公司');
  await expect(dialog.getByLabel('Company id')).toHaveValue('bnby');
  await dialog.getByLabel('Name', { exact: true }).fill('采购部');
  await dialog.getByLabel('Login').fill(OPERATOR);
  await dialog.getByLabel('Set a password').check();
  await dialog.getByLabel('Initial password').fill(PASSWORD);
  await button(dialog, 'Create account').click();
  await audit(page, 'invite', 'operator /people', invalid(page, 'Login'));
  await confirm(page, 'Cancel');

  await button(page, `Manage ${BUYER}`).click();
  await page.getByRole('menuitem', { name: 'Reset password' }).click();
  await button(dialog, 'Reset password').click();
  await audit(page, 'invitation-link', 'operator /people', button(dialog, 'Copy'));
});

test('companies, tokens and settings', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  await seedAlliance(cluster);
  await addPlant(cluster, 'markup', '<img src=x onerror=alert(1)>', ['cmm']);
  await book(cluster, await tokenOf(cluster, BUYER), { excludedPlants: ['beibei'] });
  await cluster.client(AccessService).linkCompany({ requestId: id(), memberId: 'jialing', buyerId: 'jialing' });
  await openAs(page, cluster, OPERATOR, '/people?tab=companies');
  await audit(page, 'companies', 'operator /people', row(page, 'Manual reports'));
  await button(page, 'Manage 嘉陵精密').first().click();
  await page.getByRole('menuitem', { name: 'Suspend' }).click();
  await audit(page, 'suspend', 'operator /people', row(page, 'Moves to another plant'));
  await confirm(page, 'Cancel');

  await openTab(page, 'Tokens');
  await button(page, 'New token').click();
  await dialog.getByRole('combobox').click();
  await page.getByTitle('北碚机械 (beibei)').click();
  await audit(page, 'new-token', 'operator /people', dialog.getByText('北碚机械 (beibei)'));
  await button(dialog, 'Create token').click();
  await confirm(page, 'Done');
  await button(row(page, '北碚机械'), 'Revoke').click();
  await confirm(page, 'Revoke');
  await audit(page, 'tokens', 'operator /people', row(page, 'Revoked'));

  await visit(page, '/settings');
  await audit(page, 'catalogue', 'operator /settings', row(page, 'cnc lathe'));
  await page.getByText('Materials', { exact: true }).click();
  await button(page, 'Add entry').click();
  await dialog.getByLabel('Standard name').fill('7A99');
  await dialog.getByLabel('Group').fill('aluminium');
  await page.getByTitle('Aluminium', { exact: true }).click();
  await dialog.getByLabel('Aliases').fill('超硬九九，铝合金');
  await button(dialog, 'Save').click();
  await audit(page, 'catalogue-entry', 'operator /settings', invalid(page, 'Aliases'));
});

test('system warnings and the policy', async ({ page, start }) => {
  const cluster = await start();
  await addPerson(cluster, OPERATOR, Role.OPERATOR);
  const warning = region(page, 'System warnings').getByRole('listitem', { name: 'Backups' });
  await openAs(page, cluster, OPERATOR, '/todo');
  await audit(page, 'system-warnings', 'operator /todo', warning);
  await visit(page, '/cluster');
  await expect(region(page, 'Nodes')).toBeVisible();
  await audit(page, 'cluster-warnings', 'operator /cluster', warning);

  await visit(page, '/settings?tab=policy');
  await page.getByText('Advanced settings').click();
  await page.getByLabel('Price per km').fill('-2');
  await button(page, 'Save policy').click();
  await audit(page, 'policy', 'operator /settings', invalid(page, 'Price per km'));
  await page.getByLabel('Price per km').fill('3.5');
  await button(page, 'Restore the recommended settings').click();
  await confirm(page, 'Restore the recommended settings');
  await page.getByLabel('Time to review a job').fill('2');
  await button(page, 'Save policy').click();
  await audit(page, 'policy-fulfilment', 'operator /settings', page.getByText('Saved.', { exact: true }));
});

test('a cluster of three', async ({ page, start }) => {
  const cluster = await start({ nodes: 3 });
  await addPerson(cluster, OPERATOR, Role.OPERATOR);
  await openAs(page, cluster, OPERATOR, '/cluster', await cluster.leader());
  await audit(page, 'cluster', 'operator /cluster', page.getByText('Up to date', { exact: true }).nth(2));
});
