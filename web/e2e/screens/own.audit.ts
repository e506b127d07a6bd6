import {
  allowBuying,
  block,
  button,
  describeOrder,
  describeStock,
  dialog,
  ownOrder,
  ownWork,
  pick,
  PLANNER,
  plantId,
  reportDown,
  wall,
  workAroundTheClock,
} from '../support/own';
import { audit, expect, openTab, row, test, visit } from '../support/screens';
import { book, inDays, openAs, seedAlliance, step, tokenOf } from '../support/seed';

test('a first own order', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await openAs(page, cluster, PLANNER, '/planning');
  await audit(page, 'planning-empty', 'plant /planning', 'Plan your own orders here');
  const form = await describeOrder(page, 'MO-2701', 'MILL 1');
  await pick(page, form.getByLabel('Machines', { exact: true }), 'Bench', 'Create the machine “Bench”');
  await expect(form.locator('summary')).toHaveCount(5);
  for (const fold of await form.locator('summary').all()) await fold.click();
  await button(form, 'Add a link').click();
  await audit(page, 'planning-order-form', 'plant /planning', 'Lag after it');
  await button(form, 'Cancel').click();
  await openTab(page, 'Settings');
  await audit(page, 'planning-settings', 'plant /planning', 'Progress of own orders');
  await button(row(page, 'MILL 1'), 'Edit').click();
  await button(page, 'Add a shift').click();
  await audit(page, 'planning-machine', 'plant /planning', 'Type a name to create a group');
});

test('a plant with own and pool work', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await workAroundTheClock(cluster);
  const buyer = await tokenOf(cluster, 'buyer@yubei.example');
  await book(cluster, buyer, { route: [step('lathe', 1800)], dueS: inDays(0.6) });
  const own = await ownWork(cluster);
  await own.change({
    plants: [{ plantId, reportsProgress: true }],
    machines: [{ plantId, name: '装配台' }],
    orders: [
      { ...ownOrder('MO-2701', ['MILL 1', 'MILL 2'], 8, 3), part: '减速机壳体', customer: '江津农机' },
      { ...ownOrder('MO-2702', ['LATHE 3', '装配台'], 20), part: '输出轴' },
      { ...ownOrder('MO-2703', ['装配台'], 4), releaseS: inDays(900) },
    ],
    pins: [{ reference: 'MO-2701', machine: 'MILL 1', startS: inDays(1) }],
  });
  await block(cluster, 'jialing-mill-1', 5);

  await openAs(page, cluster, PLANNER, '/planning');
  await page.getByRole('application').press('n');
  await expect(page.getByRole('region', { name: 'Pins that cannot hold' })).toContainText('MO-2701');
  await button(page, 'Buy from the pool').last().click();
  await expect(page.getByText('no buyer account yet')).toBeVisible();
  await button(page, 'Close').click();
  await allowBuying(cluster);
  await audit(page, 'planning-board', 'plant /planning', 'Late and unplanned orders');
  await button(page, 'Replan').click();
  await audit(page, 'planning-replan', 'plant /planning', 'Total lateness');
  await button(page, 'Close').click();
  await openTab(page, 'Load');
  await audit(page, 'planning-load', 'plant /planning', 'Hours by machine and week');

  await page.goto(`${cluster.url}/planning?tab=orders`);
  await audit(page, 'planning-orders', 'plant /planning', '输出轴');
  await button(page, 'MO-2701').click();
  await audit(page, 'planning-order', 'plant /planning', 'Its pin cannot hold');
  await button(page, 'Correct progress').click();
  await audit(page, 'planning-progress', 'plant /planning', 'Pieces done');
  await button(page, 'Cancel').click();
  await button(page, 'Buy from the pool').click();
  await describeStock(dialog(page, 'Buy MO-2701'));
  await audit(page, 'planning-buy', 'plant /planning', 'What to buy');
  await button(page, 'Get a quote').click();
  await audit(page, 'planning-checkout', 'plant /planning', 'Book for');

  await visit(page, '/work');
  await audit(page, 'work-with-own-orders', 'plant /work', 'Own order');
  await visit(page, '/planning?tab=orders&order=MO-2702');
  await button(page, 'Move or pin').first().click();
  await page.getByLabel('Start', { exact: true }).fill(wall(inDays(0.2)));
  await button(page, 'Preview').click();
  await audit(page, 'planning-pin-refused', 'plant /planning', 'Take back time from pool work');
  await page.getByLabel('Take back time').click();
  await expect(button(page, 'Pin and take back time')).toBeEnabled();
  await expect(page.getByText(/¥[\d,.]+ of lost pay/)).toBeVisible();
  await audit(page, 'planning-preview', 'plant /planning', 'would be displaced');

  await openAs(page, cluster, 'operator@alliance.example', '/insights?tab=utilisation');
  const gain = page.getByRole('table', { name: 'With and without the pool' }).getByRole('row');
  await expect(gain.filter({ hasText: '嘉陵精密' }).getByRole('cell').nth(3), 'own hours').toHaveText('56');
  await expect(gain.filter({ hasText: '北碚机械' }).getByRole('cell').nth(1)).toHaveText('–');
});

test('a breakdown, a vendor and the day’s sheets', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await workAroundTheClock(cluster);
  await book(cluster, await tokenOf(cluster, 'buyer@yubei.example'), { route: [step('lathe')] });
  const own = await ownWork(cluster);
  const housing = ownOrder('MO-2701', ['MILL 1'], 8, 3);
  const plated = { ...housing.steps[0], outsideStep: '电镀', waitS: 86_400, progress: { isRunning: true } };
  await own.change({
    orders: [
      { ...housing, steps: [plated] },
      { ...ownOrder('MO-2702', ['MILL 2'], 40, 2), part: '输出轴', note: '首件送检' },
    ],
  });
  await reportDown(cluster, 'jialing-mill-1', 4);

  await openAs(page, cluster, PLANNER, '/planning');
  await audit(page, 'planning-outage', 'plant /planning', 'MILL 1 is down');
  await button(page, 'Name a stand-in').first().click();
  await pick(page, page.getByLabel('Stand-in', { exact: true }), 'LATHE 3');
  await button(page, 'Preview').click();
  await audit(page, 'planning-stand-in', 'plant /planning', 'Running steps that are interrupted');
  await button(page, 'Close').click();

  await button(page, 'When can you deliver?').click();
  await pick(page, page.getByLabel('Part, or an order'), '输出', '输出轴');
  await page.getByLabel('Quantity').fill('5');
  await button(page, 'Find a date').click();
  await audit(page, 'planning-delivery', 'plant /planning', 'No other order becomes late');
  await button(page, 'Close').click();

  await button(page, 'MO-2701').click();
  await button(page, 'Update outside step').click();
  await audit(page, 'planning-outside', 'plant /planning', 'Sent on');
  await button(page, 'Cancel').click();
  await visit(page, '/work/sheets');
  // Just before midnight, today has no work left.
  await page.getByLabel('Date').fill(wall(inDays(1)).slice(0, 10));
  await audit(page, 'work-sheets', 'plant /work/sheets', '首件送检');
});
