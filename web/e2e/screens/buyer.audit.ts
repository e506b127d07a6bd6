import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { SlotService } from '../../src/gen/millpool/v1/slot_pb';
import { listPrices, seedMill } from '../support/basket';
import { choose, describePart, unfold } from '../support/buyer';
import { midMonthClock } from '../support/cluster';
import { plantSide, seedPurchase } from '../support/enquiry';
import { file, pdf, sample } from '../support/files';
import { BUYER, CONTACT, OPERATOR, PLANNER, region } from '../support/jobs';
import { startPurchase } from '../support/purchase';
import { audit, expect, row, test, visit } from '../support/screens';
import { book, id, inDays, openAs, order, report, seedAlliance, step, tokenOf } from '../support/seed';
import { button, confirm } from '../support/shop';

test('quotes and a new order', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await audit(page, 'quote-empty', 'buyer /purchases/:id', 'Your price and date appear here');
  await page.getByLabel('Drop drawings').setInputFiles(pdf('支架 <img src=x>.pdf'));
  await unfold(page, 'Blank');
  await button(page, 'Add outside step').click();
  await page.getByLabel('Process').fill('阳极氧化');
  await page.getByLabel('Turnaround').fill('24');
  await describePart(page, { quantity: '60' });
  await audit(page, 'quote', 'buyer /purchases/:id', 'One option is the cheapest and greenest');
  await choose(page);
  await page.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await page.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await page.getByLabel('Your order number').fill('<b>支架</b> PO-2701');
  await audit(page, 'checkout', 'buyer /purchases/:id', page.getByRole('dialog'));
  await page.getByRole('button', { name: 'Book for' }).click();
  await audit(page, 'order', 'buyer /orders/:id', 'Your order is booked');

  await visit(page, '/purchases/new');
  await describePart(page);
  await page.getByText('Tolerance and other requirements').click();
  await page.getByLabel('Tolerance', { exact: true }).fill('0.002');
  await unfold(page, 'Requirements');
  await page.getByText('Budget, dates and plants').click();
  await audit(page, 'quote-obstacle', 'buyer /purchases/:id', 'Loosen the tolerance of operation 1');

  await startPurchase(page);
  const [main, subprogram] = sample('mill.nc').split('O2001');
  await page
    .getByLabel('Drop drawings')
    .setInputFiles([
      file('套筒.step', sample('tube.step')),
      file('O1001', main),
      file('套筒.stp', sample('tube.step').slice(0, 900)),
      file('O2001.txt', subprogram),
    ]);
  await expect(page.getByLabel('Diameter')).toHaveValue('44');
  await expect(page.getByLabel('Time per piece')).toHaveValue('3.05');
  await page.getByLabel('Material', { exact: true }).fill('6061');
  await page.getByLabel('Quantity').fill('20');
  await expect(page.getByRole('article', { name: 'Cheapest' })).toBeVisible();
  await audit(page, 'quote-from-files', 'buyer /purchases/:id', 'damaged or cut off');
});

test('orders that are held, amended, short or at risk', async ({ page, start }) => {
  const cluster = await start({ optimiseForMs: 200 });
  await seedAlliance(cluster);
  const token = await tokenOf(cluster, BUYER);
  const held = await cluster.client(BookingService, token).book({ requestId: id(), order: order(), holdS: 3600 });
  await openAs(page, cluster, BUYER, `/orders/${held.booking!.id}`);
  await audit(page, 'order-held', 'buyer /orders/:id', page.getByRole('timer'));
  await button(page, 'Confirm order').click();
  await expect(page.locator('.page-head .status-pill')).toHaveText('Confirmed');
  await button(page, 'Amend').click();
  await page.getByLabel('Quantity').fill('30');
  await audit(page, 'amend', 'buyer /orders/:id', 'Preview change');
  await button(page, 'Preview change').click();
  await audit(page, 'amend-preview', 'buyer /orders/:id', page.getByRole('row', { name: 'Quantity 20 30' }));

  const { id: bookingId } = await book(cluster, token, { reference: '电机端盖 PO-2688', route: [step('lathe')] });
  await report(cluster, 'jialing-lathe-3', { case: 'started', value: { bookingId } });
  await report(cluster, 'jialing-lathe-3', {
    case: 'finished',
    value: { bookingId, piecesGood: 17, piecesScrapped: 3 },
  });
  await visit(page, `/orders/${bookingId}`);
  await audit(page, 'order-short', 'buyer /orders/:id', 'A remake would be done by');

  const atRisk = await book(cluster, token, { reference: '液压阀块 PO-2702', route: [step('grinder')] });
  await report(cluster, 'beibei-grinder-2', {
    case: 'down',
    value: { reason: '主轴故障', expectedUntilS: inDays(10) },
  });
  await visit(page, '/purchases');
  await audit(page, 'orders', 'buyer /purchases', row(page, 'days late'));
  await visit(page, `/orders/${atRisk.id}`);
  await audit(page, 'order-at-risk', 'buyer /orders/:id', 'What would help');
});

test('parts that are not booked yet', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await listPrices(cluster);
  const plant = await plantSide(cluster, 'jialing');
  await seedPurchase(cluster, ['转接板'], ['jialing']);
  await plant.answer();
  await seedPurchase(cluster, ['压板'], ['jialing']);
  await plant.ask('孔是通孔吗？');
  await seedPurchase(cluster, ['支架'], ['jialing']);

  await openAs(page, cluster, BUYER, '/purchases');
  const states = page.locator('.bought .status-pill');
  await expect(states).toHaveText(['Waiting for a price', 'Reply to the plant', 'Ready to book']);
  await audit(page, 'purchases-unbooked', 'buyer /purchases', 'Ready to book');

  await page.getByRole('combobox', { name: 'Status' }).click();
  await page.getByTitle('Waiting for you (2)').click();
  await expect(page.locator('.order-link')).toHaveText(['压板', '转接板']);
});

test('machines by the hour', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedAlliance(cluster);
  for (const machineId of ['jialing-five-axis-4', 'beibei-five-axis-3'])
    await cluster
      .client(SlotService)
      .putHourlyMachine({ requestId: id(), machineId, enabled: true, allowsRemote: true });
  const slotAt = (name: string) => button(page.getByRole('group', { name }), '13:30');
  await openAs(page, cluster, BUYER, '/hourly?class=five-axis&minutes=240');
  await audit(page, 'hourly', 'buyer /hourly', slotAt('嘉陵'));
  await slotAt('嘉陵').click();
  await page.getByLabel('Contact').fill(CONTACT.contactName);
  await page.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await confirm(page, 'Book');
  await button(page, 'Extend the slot').click();
  await audit(page, 'extend-slot', 'buyer /orders/:id', 'Added to the price');
  await confirm(page, 'Cancel');
  await report(cluster, 'jialing-five-axis-4', { case: 'down', value: { reason: '主轴故障' } });
  await expect(page.getByText('The slot cannot be kept. Choose another')).toBeVisible();
  await audit(page, 'hourly-alternatives', 'buyer /orders/:id', slotAt('北碚'));
  await visit(page, '/purchases');
  await audit(page, 'purchases-hourly', 'buyer /purchases', row(page, 'By the hour'));
});

test('a remote session from each side', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  const { id: bookingId } = await book(cluster, await tokenOf(cluster, BUYER), { route: [step('lathe')] });
  await report(cluster, 'jialing-lathe-3', { case: 'started', value: { bookingId } });
  const trail = region(page, 'Audit trail').getByRole('listitem');
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await button(page, 'Operate remotely').click();
  await page.getByLabel('Drop an NC program').setInputFiles(file('O1001.nc', 'G0 X0\n'));
  await expect(trail).toHaveCount(1);
  await button(page, 'Allow start').click();
  await button(page.getByRole('dialog'), 'Allow start').click();
  await expect(trail).toHaveCount(2);
  await button(page, 'Stop').click();
  await audit(page, 'session-buyer', 'buyer /sessions/:id', trail.nth(2));
  const path = new URL(page.url()).pathname;
  await visit(page, '/sessions');
  await audit(page, 'sessions', 'buyer /sessions', row(page, bookingId));

  await openAs(page, cluster, PLANNER, path);
  await button(page, 'Withdraw consent').click();
  await audit(page, 'session-member', 'plant /sessions/:id', trail.nth(3));
  await visit(page, '/sessions');
  await audit(page, 'sessions-member', 'plant /sessions', row(page, bookingId));

  await openAs(page, cluster, OPERATOR, path);
  await audit(page, 'session-operator', 'operator /sessions/:id', trail.nth(3));
});
