/** One overrun, as the buyer, a more expensive member and the operator see it. */

import { AdminService } from '../src/gen/millpool/v1/admin_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { BUYER, OPERATOR, region } from './support/jobs';
import { seedOverrun } from './support/learning';
import { openAs } from './support/seed';
import { button } from './support/shop';
import { expect, test } from './support/test';

let cluster: Cluster;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
});
test.afterEach(() => cluster.stop());

test('each role sees what was learned from finished work', async ({ page }) => {
  const { repeat, costlier } = await seedOverrun(cluster);

  await openAs(page, cluster, BUYER, `/orders/${repeat.id}`);
  await expect(region(page, 'Summary')).toContainText(/Chance of being on time\s*95%\s*Likely completion/);
  await page.getByRole('navigation').getByRole('link', { name: 'Purchases' }).click();
  await page.getByRole('link', { name: 'Actual times' }).click();
  await expect(region(page, 'Parts')).toContainText(/支架 A-1.*50% longer/);

  await openAs(page, cluster, costlier, '/reports?tab=lost');
  await expect(page.getByRole('group', { name: 'Lost on price' })).toContainText('2 h');
  await expect(page.getByRole('main')).not.toContainText('嘉陵');
  await expect(region(page, 'Hours that are wanted')).toContainText('None is known to be short of hours');

  await openAs(page, cluster, OPERATOR, '/insights?tab=promises');
  await expect(page.getByRole('group', { name: 'Promises kept' })).toContainText('1 / 1');
  await expect(page.getByRole('group', { name: 'Billed below the promised price' })).toContainText(/¥[\d,]+[\d.]+%/);
  await expect(region(page, 'Learned risks')).toContainText(/Long overruns[\d.]+×.*None on record/);
  await page.getByText('Gap, bound and proofs').click();
  await button(page, 'Check the plan').click();
  await expect(region(page, 'Each plant’s next day')).toContainText('All other work is fixed');

  await page.goto(`${cluster.url}/settings?tab=policy`);
  await page.getByText('Advanced settings').click();
  await page.getByLabel('Service level').fill('90');
  await page.getByLabel('Plan with learned times').uncheck();
  await expect(page.getByLabel('Overtime limit')).toHaveValue('500');
  await page.getByLabel('Overtime limit').fill('0');
  await button(page, 'Save policy').click();
  await expect(page.getByText('Saved.')).toBeVisible();
  const { policy } = await cluster.client(AdminService).getPolicy({});
  expect(policy!.fulfilment).toMatchObject({ serviceLevelBp: 9000, learnTimes: false, ownWorkBreaksSetup: true });
  expect(policy!.fulfilment!.overtimeLimitFen).toBeFalsy();
});
