import { AccessService, CompanyStatus } from '../../src/gen/millpool/v1/access_pb';
import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { AccountKind } from '../../src/gen/millpool/v1/billing_pb';
import { PeopleService, PersonAction } from '../../src/gen/millpool/v1/people_pb';
import { choosePassword } from '../support/buyer';
import { freePorts } from '../support/cluster';
import { BUYER, OPERATOR, PLANNER } from '../support/jobs';
import { audit, expect, invalid, test, visit } from '../support/screens';
import { id, openAs, PASSWORD, seedAlliance } from '../support/seed';
import { button } from '../support/shop';

test('setup and the public pages', async ({ page, start }) => {
  // The provider only adds its link to the page, so nothing listens there.
  const issuer = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const cluster = await start({
    args: (url) => [
      '--web-url',
      url,
      '--oidc-issuer',
      issuer,
      '--oidc-client-id',
      'millpool',
      '--oidc-name',
      'Alliance ID',
    ],
  });
  await page.goto(cluster.url);
  await page.getByLabel('Operator token').fill('not-the-token');
  await page.getByLabel('Your name').fill('运营中心');
  await page.getByLabel('Email or phone').fill(OPERATOR);
  await choosePassword(page, PASSWORD);
  await audit(page, 'setup', 'src /setup', 'This is not the operator token');
  await page.getByLabel('Operator token').fill(cluster.operatorToken);
  await button(page, 'Create account').click();
  await audit(page, 'first-steps', 'operator /plan', 'First steps');

  await page.getByTitle('Your account').click();
  await button(page, 'Sign out').click();
  await audit(page, 'sign-in', 'src /sign-in', 'Continue with Alliance ID');
  await visit(page, '/forgot');
  await audit(page, 'forgot', 'src /forgot', 'Reset your password');
  await visit(page, '/apply');
  await page.getByLabel('Company').fill('<b>两江</b>模具');
  await page.getByLabel('Your name').fill('采购部');
  await page.getByLabel('Email or phone').fill(OPERATOR);
  await choosePassword(page, PASSWORD);
  await audit(page, 'apply', 'src /apply', invalid(page, 'Email or phone'));

  const people = cluster.client(PeopleService);
  const person = { login: BUYER, name: '计划科', role: Role.BUYER, companyId: 'yubei', companyName: '渝北机器人' };
  const { invitation } = await people.invitePerson({ requestId: id(), person });
  await visit(page, `/invitation#${invitation}`);
  await audit(page, 'invitation', 'src /invitation', page.getByLabel('Your login'));
  await choosePassword(page, 'first password');
  await expect(page).toHaveURL(/\/todo$/);
  await page.getByTitle('Your account').click();
  await page.getByLabel('Current password').fill('first password');
  await choosePassword(page, PASSWORD);
  await audit(page, 'account', 'shell /account', 'Password changed');

  await visit(page, '/purchases/new');
  await page.getByLabel('Quantity').fill('37');
  await people.updatePerson({ requestId: id(), login: BUYER, action: PersonAction.SIGN_OUT });
  // The buyer returns to the tab, which reads its data again.
  await page.evaluate(() => dispatchEvent(new Event('visibilitychange')));
  await expect(page.getByRole('dialog', { name: 'Sign in again' })).toBeVisible();
  await expect(page.getByLabel('Quantity')).toHaveValue('37');
  await audit(page, 'sign-in-again', 'buyer /purchases/:id', page.getByRole('dialog', { name: 'Sign in again' }));
});

test('a company’s people, and a company that has left', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  await seedAlliance(cluster);
  await openAs(page, cluster, PLANNER, '/team');
  await button(page, 'Invite').click();
  await dialog.getByLabel('Name', { exact: true }).fill('一车间');
  await dialog.getByLabel('Login').fill('floor');
  await dialog.getByLabel('Set a password').check();
  await dialog.getByLabel('Initial password').fill(PASSWORD);
  await dialog.getByLabel('Shop floor').check();
  await audit(page, 'invite-colleague', 'shell /team', dialog);
  await visit(page, '/nowhere');
  await audit(page, 'not-found', 'shell *', 'Page not found');
  await visit(page, '/account');
  await button(page, 'Set up').click();
  await audit(page, 'two-step', 'shell /account', dialog.locator('code'));

  const account = { kind: AccountKind.MEMBER, id: 'jialing' };
  for (const status of [CompanyStatus.SUSPENDED, CompanyStatus.LEFT])
    await cluster.client(AccessService).setCompanyStatus({ requestId: id(), account, status });
  await openAs(page, cluster, PLANNER, '/billing');
  await audit(page, 'former-billing', 'access /billing', page.getByRole('tab', { name: 'Statement' }));
  await visit(page, '/account');
  await audit(page, 'former-account', 'access /account', 'has left the alliance');
});
