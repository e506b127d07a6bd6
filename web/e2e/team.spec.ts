import { createHmac } from 'node:crypto';
import { Cluster } from './support/cluster';
import { book, openAs, PASSWORD, seedAlliance, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

const [OWNER, OPERATOR] = ['planner@jialing.example', 'operator@alliance.example'];
let cluster: Cluster;

test.beforeAll(async () => {
  cluster = await Cluster.start();
  await seedAlliance(cluster);
});
test.afterAll(() => cluster.stop());

/** RFC 6238, independently of the server's library. */
function codeOf(secret: string): string {
  const bits = [...secret].map((c) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(c).toString(2).padStart(5, '0'));
  const key = Buffer.from(
    bits
      .join('')
      .match(/.{8}/g)!
      .map((byte) => parseInt(byte, 2)),
  );
  const step = Math.floor(Date.now() / 30_000)
    .toString(16)
    .padStart(16, '0');
  const mac = createHmac('sha1', key).update(step, 'hex').digest();
  return String((mac.readUInt32BE(mac[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0');
}

test('an owner adds a machinist, who sees no rates and sets up two-step sign-in', async ({ page }) => {
  const dialog = page.getByRole('dialog');
  await openAs(page, cluster, OWNER, '/team');
  await button(page, 'Invite').click();
  await dialog.getByLabel('Name', { exact: true }).fill('一车间');
  await dialog.getByLabel('Login').fill('floor');
  await dialog.getByLabel('Set a password').check();
  await dialog.getByLabel('Initial password').fill(PASSWORD);
  await dialog.getByLabel('Shop floor').check();
  await confirm(page, 'Create account');

  await openAs(page, cluster, 'floor', '/machines');
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
  await expect(page.getByRole('navigation')).not.toContainText('Billing');
  await page.getByTitle('Your account').click();
  await button(page, 'Set up').click();
  await dialog.getByLabel('Your password').fill(PASSWORD);
  await dialog.getByLabel('Code from the app').fill(codeOf(await dialog.locator('code').innerText()));
  await button(dialog, 'Turn on').click();
  const [recovery] = (await dialog.locator('pre').innerText()).split('\n');
  await openAs(page, cluster, 'floor', '/account');
  await page.getByLabel('Code').fill(recovery);
  await button(page, 'Verify').click();
  await expect(page.getByText('Recovery codes left: 9')).toBeVisible();
});

test('a member also buys, is suspended after a preview, and keeps its statement', async ({ page }) => {
  const booking = await book(cluster, await tokenOf(cluster, 'buyer@yubei.example'), { excludedPlants: ['beibei'] });
  const choose = async (name: string) => {
    await button(page, 'Manage 嘉陵精密').first().click();
    await page.getByRole('menuitem', { name }).click();
  };
  await openAs(page, cluster, OPERATOR, '/people?tab=companies');
  await choose('Let it buy too');
  await confirm(page, 'Let it buy too');
  await openAs(page, cluster, OWNER);
  await page.getByRole('link', { name: 'Buy', exact: true }).click();
  await expect(page.getByRole('link', { name: 'New purchase' })).toBeVisible();
  await page.getByRole('navigation').getByRole('link', { name: 'Purchases' }).click();
  await expect(page.getByText('No purchases yet')).toBeVisible();

  await openAs(page, cluster, OPERATOR, '/people?tab=companies');
  await choose('Suspend');
  await expect(page.getByRole('row', { name: booking.id })).toContainText('Moves to another plant');
  await confirm(page, 'Suspend');
  await choose('Complete the exit');
  await confirm(page, 'Complete the exit');
  await openAs(page, cluster, OWNER);
  await expect(page.getByRole('tab', { name: 'Statement' })).toBeVisible();
  await expect(page.getByText('has left the alliance')).toHaveCount(1);
});
