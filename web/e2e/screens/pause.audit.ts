import { midMonthClock } from '../support/cluster';
import { addShop, BUYER, PLANNER, region, seedRules } from '../support/jobs';
import { audit, expect, test, visit } from '../support/screens';
import { book, openAs, step, tokenOf } from '../support/seed';
import { button, confirm } from '../support/shop';

test('a pool job is paused for another, and then resumes and finishes', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedRules(cluster);
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const buyer = await tokenOf(cluster, BUYER);
  const dueS = BigInt((await cluster.nowS()) + 7 * 86_400);
  // With 30 minutes of setup each, they take 110 and 40 minutes.
  const flange = await book(cluster, buyer, { reference: 'PO-法兰', quantity: 8, route: [step('mill', 600)], dueS });
  await book(cluster, buyer, { reference: 'PO-端盖', route: [step('mill', 30)], dueS });

  const dialog = page.getByRole('dialog');
  const task = (hasText: string) => region(page, 'MILL 1').getByRole('listitem').filter({ hasText });
  const [first, second] = [task('PO-法兰'), task('PO-端盖')];

  /** The page is loaded again, to read the new time. */
  async function work(minutes: number) {
    await cluster.skipAhead(minutes * 60);
    await openAs(page, cluster, PLANNER, '/work');
  }

  await test.step('another start would pause the running job', async () => {
    await openAs(page, cluster, PLANNER, '/work');
    await button(first, 'Start').click();
    await confirm(page, 'Start now');
    await work(50);
    await button(second, 'Start').click();
    await audit(page, 'start-pauses', 'plant /work', 'This pauses PO-法兰');
    await confirm(page, 'Cancel');
  });

  await test.step('it is paused with its count', async () => {
    await button(first, 'Pause').click();
    await dialog.getByLabel('Good pieces so far', { exact: true }).fill('2');
    await audit(page, 'pause-dialog', 'plant /work', 'The job keeps its price');
    await confirm(page, 'Pause now');
    await expect(first).toContainText('Paused, 2 of 8 made');
    await button(second, 'Start').click();
    await expect(dialog).toContainText('PO-端盖');
    await expect(dialog).not.toContainText('This pauses');
    await confirm(page, 'Start now');
    await expect(second).toContainText('Running');
    await audit(page, 'work-paused', 'plant /work', 'Paused, 2 of 8 made');
  });

  await test.step('its job page and its buyer show the pause', async () => {
    await visit(page, `/jobs/${flange.id}`);
    await audit(page, 'job-paused', 'plant /jobs/:id', button(region(page, 'Next steps'), 'Resume'));
    await openAs(page, cluster, BUYER, `/orders/${flange.id}`);
    await expect(region(page, 'Progress')).toContainText(/Paused.*2 of 8 good/);
  });

  await test.step('the other job finishes, and the first resumes in one tap', async () => {
    await work(40);
    await button(second, 'Finish').click();
    await confirm(page, 'Finish now');
    await expect(second).toHaveCount(0);
    await button(first, 'Resume').click();
    await expect(button(first, 'Pause')).toBeVisible();
    await expect(first).toContainText('2 / 8');
  });

  await test.step('neither the pause nor the second setup counts as worked', async () => {
    await work(70);
    await button(first, 'Finish').click();
    await expect(dialog).toContainText(/Paid time1 h [34]\d min/);
    await expect(dialog).not.toContainText('Time beyond the plan');
    await audit(page, 'finish-after-pause', 'plant /work', 'Your net pay');
    await confirm(page, 'Finish now');
    await expect(first).toHaveCount(0);
  });
});
