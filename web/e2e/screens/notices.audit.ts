import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { PeopleService } from '../../src/gen/millpool/v1/people_pb';
import { type Cluster, midMonthClock } from '../support/cluster';
import { addShop, BUYER, OPERATOR, seedRules, trackedOrder } from '../support/jobs';
import { audit, expect, test } from '../support/screens';
import { book, id, openAs, tokenOf } from '../support/seed';

async function seedJob(cluster: Cluster) {
  await seedRules(cluster);
  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await book(cluster, await tokenOf(cluster, BUYER), trackedOrder());
}

test('the demo’s banner', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: () => [...midMonthClock(2)(), '--demo', 'true'] });
  await seedJob(cluster);
  const banner = page.getByRole('complementary', { name: 'Demo' });
  await page.goto(cluster.url);
  await audit(page, 'demo-sign-in', 'src /sign-in', banner);
  await openAs(page, cluster, OPERATOR, '/plan');
  await audit(page, 'demo-plan', 'operator /plan', banner.getByRole('button', { name: 'Break a machine' }));

  const person = { login: 'operator', name: 'operator', role: Role.OPERATOR };
  await cluster.client(PeopleService).invitePerson({ requestId: id(), person, password: 'millpool-demo' });
  await banner.getByRole('button', { name: 'Kill the leader' }).click();
  await audit(page, 'demo-failover', 'operator /plan', 'Node 1 leads.');
});

test('the drill notice', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedJob(cluster);
  await cluster.restore(cluster.backUp(), 'copy', ['--drill']);
  await page.goto(cluster.url);
  await expect(page.getByLabel('Email or phone')).toBeVisible();
  await audit(page, 'drill-sign-in', 'src /sign-in', 'This is a drill copy');
  await openAs(page, cluster, BUYER, '/todo');
  await page.getByRole('listitem', { name: 'Send material' }).getByRole('link', { name: 'Delivery note' }).click();
  await expect(page.getByRole('article')).toBeVisible();
  await audit(page, 'drill-delivery-note', 'shell /delivery-notes/:booking/:id', 'This is a drill copy');
});
