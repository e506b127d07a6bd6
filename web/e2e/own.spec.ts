import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { BookingService, Objective } from '../src/gen/millpool/v1/booking_pb';
import {
  OwnDraftSchema,
  OwnDraftStatus,
  OwnOrderStatus,
  OwnStepStatus,
  PlanOwnWorkResponseSchema,
} from '../src/gen/millpool/v1/own_work_pb';
import { select } from './support/basket';
import { drag } from './support/board';
import {
  allowBuying,
  block,
  button,
  chartPoint,
  confirm,
  describeOrder,
  describeStock,
  dialog,
  ownOrder,
  ownWork,
  pick,
  PLANNER,
  plantId,
  save,
  wall,
  workAroundTheClock,
} from './support/own';
import { expect, openTab, row, test, visit } from './support/screens';
import { book, id, inDays, openAs, order, seedAlliance, step, tokenOf } from './support/seed';

const HOUR = 3600n;
/** The board's rows. */
const [LATHE, MILL_1, MILL_2] = [1, 2, 3];

test('a planner links orders, pins a step through a failover, makes room for a buyer and buys a late order @main', async ({
  page,
  start,
}) => {
  const cluster = await start({ nodes: 3 });
  await seedAlliance(cluster);
  await workAroundTheClock(cluster);
  await allowBuying(cluster);
  await block(cluster, 'jialing-mill-1', 10);
  const node = ((await cluster.leader()) + 1) % 3;
  const own = await ownWork(cluster, node);
  await openAs(page, cluster, PLANNER, '/planning', node);

  await test.step('enter linked orders', async () => {
    const form = await describeOrder(page, 'SHAFT', 'LATHE 3');
    // Work that starts within the freeze would not move for the buyer.
    await form.getByText('Priority, material date').click();
    await form.getByLabel('Material arrives').fill(wall(inDays(0) + 4n * HOUR));
    await save(form);

    await describeOrder(page, 'SHAFT', 'Bench', 'Create the machine “Bench”');
    await button(form, 'Preview').click();
    await expect(form.getByText('An order has this reference')).toBeVisible();
    await form.getByLabel('Reference').fill('GEARBOX');
    await expect(form.getByText('An order has this reference')).toBeHidden();
    await form.getByText('Orders that it waits for').click();
    await button(form, 'Add a link').click();
    await pick(page, form.getByLabel('Waits for'), 'SHA', 'SHAFT');
    await form.getByLabel('Lag after it').fill('2');
    await save(form);
    const [shaft, gearbox] = [await own.view('SHAFT'), await own.view('GEARBOX')];
    expect(gearbox.steps[0]).toMatchObject({
      machineName: 'Bench',
      window: { startS: shaft.completesAtS + 2n * HOUR },
    });
  });

  const pinnedAt = wall(inDays(4));
  await test.step('pin a step while the leader dies', async () => {
    await openTab(page, 'Own orders');
    await button(page, 'GEARBOX').click();
    await button(page, 'Move or pin').click();
    const form = dialog(page, 'Pin GEARBOX');
    await form.getByLabel('Start').fill(pinnedAt);
    const leader = await cluster.leaderOtherThan(node);
    await button(form, 'Preview').click();
    await expect(form).toContainText('No own order becomes late');
    await cluster.kill(leader);
    expect(await cluster.leader()).not.toBe(leader);
    await button(form, 'Pin').click();
    await expect(form).toContainText('Check this new one');
    expect((await own.view('GEARBOX')).steps[0].pin).toBeUndefined();
    await confirm(form, 'Pin');
    await expect(dialog(page, 'Own order GEARBOX')).toContainText('Pinned');
    await button(page, 'Close').click();
  });

  await test.step('a booking moves own work, which stays on time', async () => {
    const before = await own.view('SHAFT');
    const buyer = cluster.client(BookingService, await tokenOf(cluster, 'buyer@yubei.example', node), node);
    const urgent = order({ route: [step('lathe', 1080)], dueS: inDays(0.6) });
    await buyer.book({ requestId: id(), order: urgent, terms: { objective: Objective.FASTEST } });
    const after = await own.view('SHAFT');
    expect(after.completesAtS).toBeGreaterThan(before.completesAtS);
    await expect(row(page, 'SHAFT')).toContainText(`${wall(after.completesAtS).slice(11)}On time`);
    await expect(row(page, 'GEARBOX')).toContainText('On time');
    expect(wall((await own.view('GEARBOX')).steps[0].window!.startS)).toBe(pinnedAt);
  });

  await test.step('buy a late order', async () => {
    await own.change({ orders: [ownOrder('HOUSING', ['MILL 1'], 3)] });
    await openTab(page, 'Board');
    const late = page.getByRole('region', { name: 'Late and unplanned orders' });
    await expect(late).toContainText(/HOUSING.*late.*MILL 1/);
    await button(late, 'Buy from the pool').click();
    const form = dialog(page, 'Buy HOUSING');
    await describeStock(form);
    await button(form, 'Get a quote').click();
    await expect(form.getByRole('radio', { checked: true })).toHaveAccessibleName(/¥.* \d+ d.* sooner On time/);
    await form.getByLabel('Phone or email').fill('023-6500 0000');
    await form.getByLabel('Delivery address').fill('沙坪坝区井口工业园');
    await form
      .locator('input[type=file]')
      .setInputFiles({ name: 'housing.pdf', mimeType: 'application/pdf', buffer: Buffer.from('%PDF-1.4\n') });
    await form.getByRole('button', { name: 'Book for' }).click();
    await expect(form).toContainText('Booked as');
    await expect(late).toBeHidden();
    const bought = await own.view('HOUSING');
    expect([bought.status, bought.steps[0].status]).toEqual([OwnOrderStatus.ON_TIME, OwnStepStatus.BOUGHT]);
    await form.getByRole('link', { name: bought.bookingId }).click();
    await expect(page).toHaveURL(new RegExp(`/orders/${bought.bookingId}$`));
    await expect(page.getByText('housing.pdf').first()).toBeVisible();
    await page.goBack();
    await expect(page.getByRole('group', { name: 'On time' })).toContainText('3');
  });
});

test('steps move by mouse, keyboard and form, and a cancelled replan changes nothing', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  const own = await ownWork(cluster);
  await own.change({ orders: [ownOrder('COVER', ['mill'], 12, 2)], pins: [{ reference: 'COVER', machine: 'MILL 1' }] });
  const cover = async () => (await own.view('COVER')).steps[0];
  // The chart scrolls on every hour.
  await page.clock.setFixedTime(Date.now());
  await openAs(page, cluster, PLANNER, '/planning');
  const [chart, form] = [page.getByRole('application'), dialog(page, 'Pin COVER')];

  const { startS } = (await cover()).window!;
  const from = await chartPoint(page, MILL_1, startS + 6n * HOUR);
  await drag(page, from, await chartPoint(page, LATHE, startS + 30n * HOUR));
  await expect(form.getByRole('row', { name: 'Step 1' })).toContainText(/MILL 1.*LATHE 3/);
  await expect(form).toContainText('The routing does not name LATHE 3');
  await button(form, 'Cancel').click();
  await drag(page, from, await chartPoint(page, MILL_2, startS + 54n * HOUR));
  await expect(form).toContainText('Orders that are no longer on time: 1');
  expect((await cover()).window!.startS).toBe(startS);
  await confirm(form, 'Pin');
  const dragged = (await cover()).pin!;
  expect(dragged.machine).toBe('jialing-mill-2');
  expect(Math.abs(Number(dragged.startS - startS - 48n * HOUR))).toBeLessThan(1800);

  await expect(page.getByRole('group', { name: 'Late' })).toContainText('1');
  for (const key of ['n', 'Shift+ArrowUp', 'Shift+ArrowRight', 'Shift+ArrowRight']) await chart.press(key);
  await expect(page.getByText('Move to MILL 1')).toBeVisible();
  await chart.press('Enter');
  await expect(button(form, 'Pin')).toBeEnabled();
  await button(form, 'Pin').press('Enter');
  await expect(chart).toBeFocused();
  const moved = await cover();
  expect(moved.pin).toMatchObject({ machine: 'jialing-mill-1', startS: dragged.startS + 1800n });

  // So small a plan is ready at once, so the responses are made to say that it is not. Both have the same fields.
  let draftId = '';
  await page.route(/PlanOwnWork|GetOwnDraft/, async (route) => {
    const response = fromBinary(PlanOwnWorkResponseSchema, await (await route.fetch()).body());
    draftId = response.draft!.id;
    response.draft = create(OwnDraftSchema, { id: draftId, status: OwnDraftStatus.PLANNING, progressPercent: 40 });
    await route.fulfill({
      contentType: 'application/proto',
      body: Buffer.from(toBinary(PlanOwnWorkResponseSchema, response)),
    });
  });
  await button(page, 'Replan').click();
  await expect(page.getByRole('progressbar')).toHaveAttribute('aria-valuenow', '40');
  await button(page, 'Cancel').click();
  await expect
    .poll(async () => (await own.service.getOwnDraft({ draftId })).draft!.status)
    .toBe(OwnDraftStatus.CANCELLED);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  expect(await cover()).toEqual(moved);

  await button(page, 'Move or pin').click();
  await form.getByLabel('Pin only the machine').check();
  await save(form, 'Pin');
  expect((await cover()).pin).toMatchObject({ machine: 'jialing-mill-1', startS: 0n });
  await button(page, 'Unpin').click();
  await confirm(dialog(page, 'Unpin COVER'), 'Unpin');
  expect((await cover()).pin).toBeUndefined();
  await button(page, 'Replan').click();
  await expect(dialog(page, 'Replan')).toContainText('no plan has less lateness');
});

test('a machinist has one list, and the planner corrects, completes and deletes orders', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await workAroundTheClock(cluster);
  const own = await ownWork(cluster);
  const pin = { ...ownOrder('PIN', ['LATHE 3', 'Saw'], 1), note: 'Deburr both ends' };
  const bush = { ...ownOrder('BUSH', ['LATHE 3'], 1, 20), releaseS: inDays(10), links: [{ reference: 'PIN' }] };
  await own.change({ machines: [{ plantId, name: 'Saw' }], orders: [pin, bush] });
  await book(cluster, await tokenOf(cluster, 'buyer@yubei.example'), { route: [step('lathe')] });

  await openAs(page, cluster, PLANNER, '/work');
  const items = page.getByRole('region', { name: 'LATHE 3' }).getByRole('listitem');
  await button(page, 'Show 1 more').click();
  await expect(items).toHaveText([/PIN.*Own order.*No report needed/, /PO-1.*Start/, /BUSH.*Own order/]);
  await visit(page, '/planning?tab=settings');
  await page.getByRole('radio', { name: 'Reported' }).click();
  await confirm(dialog(page, 'Progress of own orders'));
  await visit(page, '/work');
  await button(items.first(), 'PIN').click();
  await expect(dialog(page, 'PIN')).toContainText('Deburr both ends');
  await button(page, 'Close').click();
  await expect(items.first()).toContainText('Can start now');
  await button(items.first(), 'Start').click();
  await button(page, 'Start now').click();
  await button(items.first(), 'Finish').click();
  await button(page, 'Finish now').click();
  await expect(items).toHaveText([/PO-1/, /BUSH/]);

  await visit(page, '/planning?tab=orders&order=PIN');
  await button(page, 'Correct progress').click();
  const progress = dialog(page, 'Progress of PIN');
  await progress.getByLabel('Pieces done').last().fill('11');
  await button(progress, 'Preview').click();
  await expect(progress.getByRole('alert')).toContainText(/PIN.*10/);
  await progress.getByLabel('Pieces done').last().fill('4');
  await save(progress);
  await button(page, 'Edit').click();
  await page.getByRole('radio', { name: 'High' }).check();
  await save(dialog(page, 'Edit order'));
  await expect(dialog(page, 'Own order PIN')).toContainText(/High.*10 done.*4 done/);
  await button(page, 'Delete').click();
  await expect(dialog(page, 'Delete: PIN').getByRole('alert')).toContainText('BUSH');
  await button(page, 'Cancel').click();
  await button(page, 'Mark complete').click();
  await confirm(dialog(page, 'Mark complete: PIN'), 'Mark complete');
  await expect(page.getByRole('dialog')).toBeHidden();

  await openTab(page, 'Settings');
  await button(row(page, 'MILL 1'), 'Edit').click();
  const settings = dialog(page, 'Groups and shifts');
  await settings.getByLabel('Groups').fill('Cell,');
  await save(settings);
  await expect(row(page, 'MILL 1')).toContainText('Cell');
  await openTab(page, 'Own orders');
  await button(page, 'BUSH').click();
  await button(page, 'Edit').click();
  await button(page, 'Add a step').click();
  const added = page.getByRole('group', { name: 'Step 2' });
  await pick(page, added.getByLabel('Machines', { exact: true }), 'Cell', 'Cell (group)');
  await button(page, 'Preview').click();
  await expect(added).toContainText('Fill this in');
  await added.getByLabel('Cycle time').fill('30');
  await expect(added).not.toContainText('Fill this in');
  await pick(page, added.getByLabel('Machines', { exact: true }), 'Saw');
  await added.getByText('Times that differ').click();
  await added.getByRole('group', { name: 'Saw' }).getByLabel('Cycle time').fill('0.5');
  await button(added, 'Move up').click();
  await expect(page.getByRole('group', { name: 'Step 1' }).getByRole('group', { name: 'Saw' })).toBeVisible();
  await save(dialog(page, 'Edit order'));
  expect((await own.view('BUSH')).order!.steps).toMatchObject([
    { cycleMs: 1_800_000, choices: [{ name: 'Cell' }, { cycleMs: 30_000 }] },
    { cycleMs: 360_000, choices: [{ name: 'jialing-lathe-3' }] },
  ]);
  await button(page, 'Delete').click();
  await confirm(dialog(page, 'Delete: BUSH'), 'Delete');
  await expect(page.getByText('No orders match')).toBeVisible();

  await visit(page, '/machines');
  await button(row(page, 'Saw'), 'Complete').click();
  const machine = dialog(page, 'Edit machine');
  await pick(page, machine.getByLabel('Machine class'), 'Lathe');
  for (const label of [/Turning diameter/, /Turning length/, /^Rate/]) await machine.getByLabel(label).fill('200');
  await confirm(machine);
  await expect(row(page, 'Saw')).toContainText('Φ200 × 200');
});

test('a block names the own orders that it delays, and one stuck step is bought', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await workAroundTheClock(cluster);
  await allowBuying(cluster);
  const own = await ownWork(cluster);
  await own.change({ orders: [ownOrder('HUB', ['LATHE 3', 'MILL 1', 'LATHE 3'], 3)] });

  await openAs(page, cluster, PLANNER, '/calendar');
  await button(page, 'Block time').click();
  const time = dialog(page, 'Lend or block time');
  await pick(page, time.getByLabel('Machines'), 'MILL 1');
  await time.getByLabel('From').fill(wall(inDays(0)));
  await time.getByLabel('Until').fill(wall(inDays(10)));
  await expect(time.getByRole('list', { name: 'Delayed own orders' })).toContainText('HUB');
  await confirm(time, 'Block and delay own orders');

  await visit(page, '/planning');
  await button(page, 'Buy from the pool').click();
  const form = dialog(page, 'Buy HUB');
  await select(page, 'What to buy', 'From: Step 2');
  await select(page, 'Up to', 'Only this step');
  await describeStock(form);
  await button(form, 'Get a quote').click();
  await expect(form.getByRole('radio', { checked: true })).toHaveAccessibleName(/order complete on .* sooner On time/);
  await form.getByLabel('Phone or email').fill('023-6500 0000');
  await form.getByLabel('Delivery address').fill('沙坪坝区井口工业园');
  await form.getByRole('button', { name: 'Book for' }).click();
  await expect(form).toContainText('Booked as');
  expect((await own.view('HUB')).steps.slice(1)).toMatchObject([
    { status: OwnStepStatus.BOUGHT },
    { status: OwnStepStatus.WAITING, machineName: 'LATHE 3' },
  ]);
});

test('a rush order interrupts a running lot, and scrap leaves that lot short', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await workAroundTheClock(cluster);
  const own = await ownWork(cluster);
  const long = ownOrder('LONG', ['LATHE 3'], 100, 20);
  await own.change({
    orders: [{ ...long, steps: [{ ...long.steps[0], progress: { isRunning: true, piecesDone: 2 } }] }],
  });
  await own.change({ orders: [ownOrder('RUSH', ['LATHE 3'], 2, 1)] });

  await openAs(page, cluster, PLANNER, '/planning');
  await button(page, 'Interrupt LONG').click();
  await save(dialog(page, 'Interrupt LONG'), 'Interrupt');
  await expect(page.getByRole('group', { name: 'On time' })).toContainText('2');

  await openTab(page, 'Own orders');
  await button(page, 'LONG').click();
  await button(page, 'Correct progress').click();
  await expect(page.getByLabel('Pieces done')).toHaveValue('2');
  await page.getByLabel('Pieces done').fill('7');
  await page.getByLabel('Pieces scrapped').fill('3');
  await save(dialog(page, 'Progress of LONG'));
  await expect(dialog(page, 'Own order LONG')).toContainText(/Complete3 pcs short.*7 done · 3 scrapped/);
});
