import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { SlotService } from '../src/gen/millpool/v1/slot_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { id, openAs, seedAlliance } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

let cluster: Cluster;
test.beforeAll(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedAlliance(cluster);
});
test.afterAll(() => cluster.stop());

test('a buyer books a slot, loses it to a breakdown, chooses another and extends it', async ({ page }) => {
  await openAs(page, cluster, 'planner@beibei.example', '/machines');
  await button(page.getByRole('row', { name: /FIVE-AXIS/ }), 'Not for hire').click();
  await page.getByLabel('Take bookings by the hour').check();
  await page.getByLabel('Allow remote operation').check();
  await confirm(page, 'Save');
  const machineId = 'jialing-five-axis-4';
  await cluster.client(SlotService).putHourlyMachine({ requestId: id(), machineId, enabled: true });

  await openAs(page, cluster, 'buyer@yubei.example', '/hourly?class=five-axis&minutes=240');
  const [first, second] = [page.getByRole('group', { name: /嘉陵/ }), page.getByRole('group', { name: /北碚/ })];
  await expect(first).toContainText('¥493.34');
  await button(first, '13:30').click();
  await page.getByLabel('Contact').fill('研发部');
  await page.getByLabel('Phone or email').fill('023-05550100');
  await confirm(page, 'Book');
  await expect(page.getByRole('region', { name: 'Summary' })).toContainText('13:30 – 17:30');

  const report = { case: 'down', value: { reason: '主轴故障' } } as const;
  await cluster.client(ShopFloorService).reportWork({ requestId: id(), machineId, report });
  await expect(page.getByText('The slot cannot be kept. Choose another')).toBeVisible();
  await expect(second).toContainText('¥813.34');
  await expect(button(first, '13:30')).toHaveCount(0);
  await button(second, '13:30').click();
  await confirm(page, 'Book');
  await expect(page.getByText(/Remote operation opens here on .* 13:20/)).toBeVisible();
  await button(page, 'Extend the slot').click();
  await expect(page.getByRole('status', { name: 'Amount' })).toContainText(/18:00.*¥100.00/);
  await confirm(page, 'Extend');
  await expect(page.getByRole('region', { name: 'Summary' })).toContainText(/13:30 – 18:00.*¥913.34/);
  await page.getByRole('link', { name: 'Book more time' }).click();
  await second.getByRole('button').last().click();
  await expect(page.getByLabel('Phone or email')).toHaveValue('023-05550100');

  await openAs(page, cluster, 'planner@beibei.example', '/jobs/b000002');
  await expect(page.getByRole('article')).toContainText('023-05550100');
  await expect(button(page, 'Hand over')).toBeVisible();
});
