import { once } from 'node:events';
import type { Server } from 'node:http';
import type { Page } from '@playwright/test';
import Provider from 'oidc-provider';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { PeopleService, PersonAction } from '../src/gen/millpool/v1/people_pb';
import { choosePassword, describePart, signIn } from './support/buyer';
import { Cluster, freePorts } from './support/cluster';
import { addPerson, addPlant, id, openAs, PASSWORD, tokenOf } from './support/seed';
import { expect, test } from './support/test';

let cluster: Cluster;
let provider: Server;

/** A real provider on loopback. Its sign-in page is replaced by one that signs `email` in at once. */
async function startProvider(port: number, email: () => string): Promise<Server> {
  const oidc = new Provider(`http://127.0.0.1:${port}`, {
    clients: [
      {
        client_id: 'millpool',
        token_endpoint_auth_method: 'none',
        redirect_uris: [`${cluster.url}/auth/oidc/callback`],
      },
    ],
    claims: { email: ['email', 'email_verified'] },
    features: { devInteractions: { enabled: false } },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, email: sub, email_verified: true }) }),
  });
  oidc.use(async (context, next) => {
    if (!context.path.startsWith('/interaction/')) return next();
    const grant = new oidc.Grant({ accountId: email(), clientId: 'millpool' });
    grant.addOIDCScope('openid email');
    const result = { login: { accountId: email() }, consent: { grantId: await grant.save() } };
    context.redirect(await oidc.interactionResult(context.req, context.res, result));
  });
  const server = oidc.listen(port, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

let providerEmail = '';

test.beforeAll(async () => {
  const [port] = await freePorts(1);
  const oidc = [
    '--oidc-issuer',
    `http://127.0.0.1:${port}`,
    '--oidc-client-id',
    'millpool',
    '--oidc-name',
    'Alliance ID',
  ];
  cluster = await Cluster.start({ args: (url) => ['--web-url', url, ...oidc] });
  provider = await startProvider(port, () => providerEmail);
  await addPlant(cluster, 'jialing', '嘉陵精密', ['mill']);
  await addPerson(cluster, 'operator@alliance.example', Role.OPERATOR);
  await addPerson(cluster, 'buyer@yubei.example', Role.BUYER, 'yubei', '渝北机器人');
});
test.afterAll(async () => {
  provider?.close().closeAllConnections();
  await cluster.stop();
});

async function addBuyer(name: string): Promise<string> {
  await addPerson(cluster, `${name}@yubei.example`, Role.BUYER, 'yubei');
  return `${name}@yubei.example`;
}

function update(login: string, action: PersonAction, companyId = '') {
  return cluster.client(PeopleService).updatePerson({ requestId: id(), login, action, companyId });
}

const heading = (page: Page, name: string) => page.getByRole('heading', { name, level: 1 });

test('an empty server asks for the operator token and creates the first operator', async ({ page }) => {
  const empty = await Cluster.start();
  try {
    await page.goto(empty.url);
    await page.getByLabel('Operator token').fill('not-the-token');
    await page.getByLabel('Your name').fill('运营中心');
    await page.getByLabel('Email or phone').fill('operator@alliance.example');
    await choosePassword(page, PASSWORD);
    await expect(page.getByText('This is not the operator token')).toBeVisible();
    await page.getByLabel('Operator token').fill(`${empty.operatorToken} `);
    await page.getByRole('button', { name: 'Create account' }).click();
    await expect(page.getByRole('heading', { name: 'First steps' })).toBeVisible();
    await page.getByTitle('Your account').click();
    await expect(page.getByRole('definition').filter({ hasText: /^Operator$/ })).toBeVisible();
  } finally {
    await empty.stop();
  }
});

test('sign-in returns to the requested page, and to no other site', async ({ page }) => {
  await page.goto(`${cluster.url}/nowhere`);
  await expect(heading(page, 'Sign in')).toBeVisible();
  await signIn(page, 'BUYER@yubei.example', PASSWORD);
  await expect(heading(page, 'Page not found')).toBeVisible();
  await page.goto(`${cluster.url}/sign-in?next=//elsewhere.invalid`);
  await expect(page).toHaveURL(`${cluster.url}/todo`);
  await page.getByTitle('Your account').click();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await expect(heading(page, 'Sign in')).toBeVisible();
});

test('five wrong passwords throttle the right one', async ({ page }) => {
  const login = await addBuyer('throttled');
  await page.goto(`${cluster.url}/sign-in`);
  for (let attempt = 1; attempt <= 5; attempt++) {
    const refusal = page.waitForResponse('**/auth/sign-in');
    await signIn(page, login, `wrong password ${attempt}`);
    expect((await refusal).status()).toBe(401);
    await expect(page.getByLabel('Password', { exact: true })).toHaveAttribute('aria-invalid', 'true');
    await expect(page.getByRole('button', { name: 'Sign in', exact: true })).toBeVisible();
  }
  const response = page.waitForResponse('**/auth/sign-in');
  await signIn(page, login, PASSWORD);
  expect((await response).status()).toBe(429);
  await expect(page.locator('.ant-alert-error')).toBeVisible();
  await expect(page.getByLabel('Email or phone')).toHaveValue(login);
});

test('an applicant can sign in once approved', async ({ page }) => {
  await page.goto(`${cluster.url}/sign-in`);
  await page.getByRole('link', { name: 'Apply for an account' }).click();
  await page.getByLabel('Company').fill('<b>两江</b>模具');
  await page.getByLabel('Your name').fill('采购部');
  await page.getByLabel('Email or phone').fill('buyer@yubei.example');
  await choosePassword(page, PASSWORD);
  await expect(page.getByLabel('Email or phone')).toHaveAttribute('aria-invalid', 'true');
  await page.getByLabel('Email or phone').fill('buyer@liangjiang.example');
  await page.getByRole('button', { name: 'Send application' }).click();
  await expect(page.getByText('Application sent')).toBeVisible();
  await page.getByRole('link', { name: 'Back to sign-in' }).click();
  await expect(heading(page, 'Sign in')).toBeVisible();
  await signIn(page, 'buyer@liangjiang.example', PASSWORD);
  await expect(page.locator('.ant-alert-error')).toBeVisible();
  await update('buyer@liangjiang.example', PersonAction.APPROVE, 'liangjiang');
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await expect(page.getByTitle('Your account')).toHaveText('<b>两江</b>模具');
});

test('an invitation works once, and the password can be changed', async ({ page }) => {
  const person = { login: 'invited@yubei.example', name: '计划科', role: Role.BUYER, companyId: 'yubei' };
  const { invitation } = await cluster.client(PeopleService).invitePerson({ requestId: id(), person });
  await page.goto(`${cluster.url}/invitation#${invitation}`);
  await expect(page.getByLabel('Your login')).toHaveValue(person.login);
  await choosePassword(page, 'first password');
  await expect(heading(page, 'To do')).toBeVisible();

  await page.getByTitle('Your account').click();
  await page.getByText('People and tokens').click();
  await expect(page.getByText('buyer@yubei.example')).toBeVisible();
  await page.getByTitle('Your account').click();
  await page.getByLabel('Current password').fill('not my password');
  await choosePassword(page, PASSWORD);
  await expect(page.getByLabel('Current password')).toHaveAttribute('aria-invalid', 'true');
  await page.getByLabel('Current password').fill('first password');
  await page.getByRole('button', { name: 'Change password' }).click();
  await expect(page.getByText('Password changed')).toBeVisible();
  expect(await tokenOf(cluster, person.login)).not.toBe('');

  await page.goto(`${cluster.url}/invitation#${invitation}`);
  await expect(page.locator('.ant-alert-error')).toBeVisible();
  await expect(page.getByLabel('New password')).toBeHidden();
});

test('what was typed survives an ended session and a reload', async ({ page }) => {
  const login = await addBuyer('ended');
  await openAs(page, cluster, login, '/purchases/new');
  await page.getByLabel('Quantity').fill('37');
  await update(login, PersonAction.SIGN_OUT);
  await page.getByRole('link', { name: 'Billing' }).dispatchEvent('click');
  const dialog = page.getByRole('dialog', { name: 'Sign in again' });
  await expect(dialog).toBeVisible();
  await page.goBack();
  await dialog.getByLabel('Password', { exact: true }).fill(PASSWORD);
  await page.keyboard.press('Enter');
  await expect(dialog).toBeHidden();
  await expect(page.getByLabel('Quantity')).toHaveValue('37');
  await describePart(page, { quantity: '38' });
  await page.reload();
  await expect(page.getByLabel('Quantity')).toHaveValue('38');
  await expect(page.getByRole('article', { name: 'Cheapest' })).toBeVisible();
});

test('going back finds a new purchase that was saved after its page was left', async ({ page }) => {
  await openAs(page, cluster, await addBuyer('back'), '/purchases/new');
  const billing = heading(page, 'Billing');
  await page.route('**/SavePurchase', (route) => billing.waitFor().then(() => route.continue()));
  const saved = page.waitForResponse('**/SavePurchase');

  await page.getByLabel('Quantity').fill('37');
  await page.getByRole('link', { name: 'Billing' }).click();
  await (await saved).finished();
  await page.goBack();

  await expect(page).toHaveURL(/\/purchases\/P/);
  await expect(page.getByLabel('Quantity')).toHaveValue('37');
});

test('OpenID Connect signs a known person in, and renews an ended session in a new tab', async ({ page, context }) => {
  providerEmail = 'stranger@elsewhere.example';
  await page.goto(`${cluster.url}/purchases`);
  await page.getByRole('link', { name: 'Continue with Alliance ID' }).click();
  await expect(page.getByText('No account has that login')).toBeVisible();

  await context.clearCookies();
  providerEmail = await addBuyer('single');
  await page.goto(`${cluster.url}/purchases`);
  await page.getByRole('link', { name: 'Continue with Alliance ID' }).click();
  await expect(heading(page, 'Purchases')).toBeVisible();

  await update(providerEmail, PersonAction.SIGN_OUT);
  await page.getByRole('link', { name: 'Billing' }).dispatchEvent('click');
  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'in a new tab' }).click();
  await expect(heading(await opened, 'Your account')).toBeVisible();
  await (await opened).close();
  await expect(page.getByRole('dialog')).toBeHidden();
  await expect(heading(page, 'Billing')).toBeVisible();
});
