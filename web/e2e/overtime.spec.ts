/** Overtime from its offer to its bill, on a phone. The alliance's clock starts at 09:00. */

import { BookingService, Objective } from '../src/gen/millpool/v1/booking_pb';
import { CapacityService } from '../src/gen/millpool/v1/capacity_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { Cluster, midMonthClock } from './support/cluster';
import { amount, BUYER, CONTACT, PLANNER, region } from './support/jobs';
import { bookFastest, quoteLongJob, seedDayShift } from './support/overtime';
import { id, openAs, order, step, tokenOf } from './support/seed';
import { button, confirm } from './support/shop';
import { expect, test } from './support/test';

test.use({ viewport: { width: 390, height: 800 } });

let cluster: Cluster;
test.beforeEach(async () => {
  cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0, args: midMonthClock(2) });
  await seedDayShift(cluster);
});
test.afterEach(() => cluster.stop());

const offered = async () =>
  (await cluster.client(CapacityService).listOffers({})).offers.filter(({ overtime }) => overtime);

test('overtime is offered, booked and staffed, and is owed once firm', async ({ page }) => {
  await openAs(page, cluster, PLANNER, '/calendar?tab=offers');
  await button(page, 'Offer overtime').click();
  await button(page, 'Choose all machines').click();
  await expect(page.getByRole('table', { name: 'Hourly rates' })).toContainText('¥120.00¥180.00');
  await expect(page.getByLabel('Notice')).toHaveValue('4');
  await page.getByLabel('Notice').fill('6');
  await confirm(page, 'Offer overtime');
  await expect(region(page, 'Overtime')).toContainText('Every day 17:00–19:00');
  await expect(region(page, 'Lent time')).not.toContainText('17:00–19:00');
  expect(await offered()).toMatchObject([{ noticeS: 21_600, overtime: { premiumBp: 5000, forOwnOrders: false } }]);

  await openAs(page, cluster, BUYER, '/purchases/new');
  const fastest = await quoteLongJob(page);
  await expect(fastest).toContainText(/With overtime.*even if you cancel/);
  await expect(page.getByRole('article', { name: 'Cheapest' })).not.toContainText('overtime');
  const [premium] = /Overtime premium¥[\d,.]+/.exec((await fastest.textContent())!)!;
  await bookFastest(page, 'PO-加急');
  await expect(region(page, 'Overtime')).toContainText('Borne by the buyer');
  await expect(page.getByRole('main')).toContainText(premium);

  await openAs(page, cluster, PLANNER);
  const evening = region(page, 'Overtime to staff').getByRole('listitem').first();
  await expect(evening).toHaveText(/17:00–.*MILL 1May change until .* 11:00PO-加急.*Premium ¥.*Borne by the buyer/);
  await cluster.skipAhead(2 * 3600);
  await openAs(page, cluster, PLANNER);
  await expect(evening).toContainText('Firm');
  const [owed] = /¥[\d,.]+/.exec(await evening.innerText())!;

  await openAs(page, cluster, BUYER, '/orders/b000001?dialog=cancel');
  await expect(page.getByRole('dialog')).toContainText(`${owed} for firm overtime`);
  await expect(amount(page)).toContainText(`costs ${owed}`);
  await confirm(page, 'Cancel order');
  await expect(region(page, 'Charges')).toContainText(`Overtime premium${owed}`);
  await page.getByText('Itemised bill').click();
  await expect(page.getByRole('row', { name: 'Overtime premium' })).toContainText(owed);
});

test('a job that a standing rule accepts takes the free morning, and no overtime', async ({ page }) => {
  const [plantId, machineId] = ['jialing', 'jialing-mill-1'];
  const shifts = [{ weekdays: [1, 2, 3, 4, 5, 6, 7], startMinute: 17 * 60, endMinute: 19 * 60 }];
  const offer = { id: 'evenings', machineId, shifts, standing: true, noticeS: 4 * 3600, overtime: { premiumBp: 5000 } };
  await cluster.client(CapacityService).createOffer({ requestId: id(), offer });
  const priceList = { materials: [{ name: '6061', fenPerKg: 3000n }], delivery: { minimumFen: 6000n } };
  await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId, priceList });
  await cluster.skipAhead(11 * 3600);

  const blocks = order({
    quantity: 10,
    size: { xMm: 85, yMm: 84, zMm: 84 },
    route: [{ ...step('mill', 1800), setupS: 1800 }],
    dueS: BigInt((await cluster.nowS()) + 22 * 3600),
    details: CONTACT,
    supplies: { material: true, delivery: true },
  });
  const { booking } = await cluster
    .client(BookingService, await tokenOf(cluster, BUYER))
    .book({ requestId: id(), order: blocks, terms: { objective: Objective.FASTEST } });

  await openAs(page, cluster, BUYER, `/orders/${booking!.id}`);
  await expect(region(page, 'Progress')).toContainText(/Accepted.*08:00 – 13:30/);
  await expect(page.getByRole('main')).not.toContainText('Overtime premium');

  await openAs(page, cluster, PLANNER);
  await expect(region(page, 'MILL 1')).toContainText(/08:00.*13:30/);
  await expect(region(page, 'Overtime to staff')).toHaveCount(0);
});

test('an implausible premium is questioned, and overtime is not lent time', async ({ page }) => {
  await openAs(page, cluster, PLANNER, '/calendar?tab=offers');
  await button(page, 'Withdraw').click();
  await confirm(page, 'Withdraw');
  await button(page, 'Offer overtime').click();
  await button(page, 'Choose all machines').click();
  await page.getByLabel('Premium').fill('500');
  await page.getByLabel('late own orders').check();
  await button(page.getByRole('dialog'), 'Offer overtime').click();
  await expect(button(page, 'It is right')).toBeVisible();
  expect(await offered()).toEqual([]);
  await confirm(page, 'It is right');
  await expect(region(page, 'Overtime')).toContainText('500% more, ¥720.00 an hour · Also for own orders');

  await page.getByRole('tab', { name: 'Board' }).click();
  await button(page, 'Next day').click();
  await expect(page.getByTitle(/^Overtime on offer.* 16 .*17:00 – 19:00/)).toBeVisible();
  await expect(page.getByTitle(/^Lent/)).toHaveCount(0);
  await page.getByRole('link', { name: 'Work', exact: true }).click();
  await page.getByRole('link', { name: 'Lend other times' }).click();
  await button(region(page, 'Overtime'), 'Withdraw').click();
  await confirm(page, 'Withdraw');
  expect(await offered()).toEqual([]);
});
