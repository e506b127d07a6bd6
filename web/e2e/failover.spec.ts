import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { bookWithoutDrawing, choose, describePart } from './support/buyer';
import { Cluster } from './support/cluster';
import { id, openAs, seedAlliance } from './support/seed';
import { expect, test } from './support/test';

let cluster: Cluster;
test.beforeAll(async () => {
  cluster = await Cluster.start({ nodes: 3 });
  await seedAlliance(cluster);
});
test.afterAll(() => cluster.stop());

test('killing the leader during a booking books once, and live progress resumes @main', async ({ page }) => {
  const follower = ((await cluster.leader()) + 1) % 3;
  await openAs(page, cluster, 'buyer@yubei.example', '/purchases/new', follower);
  await describePart(page);
  await choose(page);

  const leader = await cluster.leaderOtherThan(follower);
  const other = [0, 1, 2].find((node) => node !== leader && node !== follower);

  // The worst moment: the leader has committed the booking and dies, and the response never arrives.
  await page.route(
    '**/Book',
    async (route) => {
      await route.fetch();
      await cluster.kill(leader);
      await route.abort('connectionreset');
    },
    { times: 1 },
  );
  await bookWithoutDrawing(page);
  // On a slow machine the election can outlast the automatic retries; the user then clicks again.
  const unconfirmed = page.getByText('it will not be booked twice');
  await expect(page.getByText('Your order is booked').or(unconfirmed)).toBeVisible();
  if (await unconfirmed.isVisible()) await page.getByRole('button', { name: 'Book for' }).click();
  await expect(page.locator('.page-head .status-pill')).toHaveText('Confirmed');

  const { bookings } = await cluster.client(BookingService, cluster.operatorToken, other).listBookings({});
  expect(bookings).toHaveLength(1);
  const [{ id: bookingId, assignments }] = bookings;
  await expect(page).toHaveURL(new RegExp(`/orders/${bookingId}$`));

  // The list never polls its orders, so only the watch can change them. Its own node restarts too, which breaks the stream.
  await page.getByRole('navigation').getByRole('link', { name: 'Purchases' }).click();
  const line = page.getByRole('row').filter({ has: page.locator(`a[href="/orders/${bookingId}"]`) });
  await expect(line).toContainText('Confirmed');
  cluster.startNode(leader);
  await cluster.kill(follower);
  await expect(page.getByText('Connection lost')).toBeVisible();
  const report = { case: 'started', value: { bookingId } } as const;
  // The material is not due yet, so the start needs confirmation.
  const request = { requestId: id(), machineId: assignments[0].machineId, report, confirmed: true };
  await expect(() => cluster.client(ShopFloorService, cluster.operatorToken, other).reportWork(request)).toPass();
  cluster.startNode(follower);
  await expect(line).toContainText('In production');
  await expect(page.getByText('Connection lost')).toBeHidden();
});
