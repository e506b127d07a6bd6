/** The stages of a shaft that is turned at one plant and milled at another. */

import type { Page } from '@playwright/test';
import { AmendmentService } from '../../src/gen/millpool/v1/amendment_pb';
import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { ReviewRule } from '../../src/gen/millpool/v1/company_pb';
import { Action } from '../../src/gen/millpool/v1/fulfilment_pb';
import { askForPlates, bookPlates, seedMill } from '../support/answered';
import { choose, describePart, describeShaft } from '../support/buyer';
import { type Cluster, midMonthClock } from '../support/cluster';
import { photo } from '../support/files';
import { addShop, BUYER, CONTACT, drawing, insist, OPERATOR, region, seedRules, trackedOrder } from '../support/jobs';
import { startPurchase } from '../support/purchase';
import { audit, expect, test, visit } from '../support/screens';
import { book, id, openAs, step, tokenOf, upload } from '../support/seed';
import { button, confirm } from '../support/shop';
import { MILLER, stepsOf, TURNER } from '../support/steps';

const REFERENCE = 'PO-2701 传动轴';
const CLOCK = { insecureDev: true, args: midMonthClock(2) };
const COUNTER = {
  text: '键槽需要专用夹具',
  amountFen: 15_000n,
  times: [{ operation: 1, setupS: 1200, runMsPerPiece: 480_000 }],
};

const line = (page: Page, name: string) => page.getByRole('listitem', { name });

/** Books the shaft, which the first turner declines, and returns the steps that take it further through the API. */
async function bookShaft(cluster: Cluster) {
  await seedRules(cluster);
  const decliner = await tokenOf(cluster, await addShop(cluster, 'bishan', '璧山五金', 'lathe', 80, ReviewRule.ALL));
  const turner = await tokenOf(cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 100));
  const miller = await tokenOf(cluster, await addShop(cluster, 'beibei', '北碚机械', 'mill', 90, ReviewRule.ALL));
  const buyer = await tokenOf(cluster, BUYER);
  const revision = (letter: string) => upload(cluster, buyer, '传动轴.pdf', drawing(letter).buffer);
  const { id: bookingId } = await book(cluster, buyer, {
    ...trackedOrder(),
    reference: REFERENCE,
    route: [step('lathe', 180), step('mill', 360)],
    details: { ...CONTACT, drawings: [await revision('A')] },
  });
  const { stored, perform, work } = stepsOf(cluster, bookingId, buyer, [turner, miller]);
  const agreeAndSend = async () => {
    await perform(miller, Action.COUNTER, COUNTER);
    const { extraFen } = (await stored()).jobs.find((job) => job.counter)!.counter!;
    await perform(buyer, Action.APPROVE_COUNTER, { amountFen: extraFen });
    await perform(buyer, Action.SEND, { pieces: 20 });
  };
  const reviseDrawing = async () => {
    const { order } = (await cluster.client(BookingService, buyer).getBooking({ bookingId })).booking!;
    Object.assign(order!.details!.drawings[0], await revision('B'));
    await cluster.client(AmendmentService, buyer).amendBooking({ requestId: id(), bookingId, order });
    await perform(buyer, Action.MESSAGE, { text: '<b>键槽</b>对称度按新图' });
    for (const plant of [turner, miller]) await perform(plant, Action.ACKNOWLEDGE, { drawingRevision: 2 });
  };
  await perform(decliner, Action.DECLINE_JOB, { text: '产能不足' });
  await expect.poll(async () => (await stored()).jobs.map(({ plantId }) => plantId)).toContain('jialing');
  return { bookingId, buyer, turner, miller, perform, work, agreeAndSend, reviseDrawing };
}

test('a review, a counter and a quote', async ({ page, start }) => {
  const [cluster, dialog] = [await start(CLOCK), page.getByRole('dialog')];
  await bookShaft(cluster);
  await openAs(page, cluster, MILLER, '/work');
  await audit(page, 'todo-review', 'plant /work', 'Counts as declined');
  await button(line(page, 'Review a new job'), 'Counter').click();
  await dialog.getByLabel('Time per piece').fill('8');
  await dialog.getByLabel('One-off cost').fill('150元');
  await dialog.getByLabel('Reason').fill(COUNTER.text);
  await audit(page, 'counter', 'plant /work', dialog);
  await confirm(page, 'Counter');

  await openAs(page, cluster, BUYER, '/todo');
  await audit(page, 'todo-buyer', 'buyer /todo', COUNTER.text);
  await button(line(page, 'Answer a counter'), 'Approve').click();
  await audit(page, 'counter-approval', 'buyer /todo', dialog.getByRole('row', { name: 'per piece 6 min 8 min' }));

  await visit(page, '/purchases/new');
  await page.getByLabel('Drop drawings').setInputFiles(drawing('A'));
  await describeShaft(page);
  await expect(page.getByRole('article', { name: 'Cheapest' })).toContainText(', 北碚机械');
  await audit(page, 'shaft-quote', 'buyer /purchases/:id', 'Not included: material');
  await startPurchase(page);
  await describePart(page);
  await choose(page);
  await page.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await page.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await page.getByLabel('Your order number').fill(REFERENCE);
  await page.getByRole('button', { name: 'Book for' }).click();
  await audit(
    page,
    'checkout-doubts',
    'buyer /purchases/:id',
    dialog.getByRole('alert').filter({ hasText: /No drawing is attached.*b000001/ }),
  );
});

test('work, transport and a cancellation', async ({ page, start }) => {
  const [cluster, dialog] = [await start(CLOCK), page.getByRole('dialog')];
  const { bookingId, turner, perform, work, agreeAndSend, reviseDrawing } = await bookShaft(cluster);
  await agreeAndSend();
  await openAs(page, cluster, TURNER, '/work');
  await audit(page, 'todo-plant', 'plant /work', line(page, 'Start operation 1'));
  await work(0, 'started');
  await reviseDrawing();
  await visit(page, `/jobs/${bookingId}`);
  await expect(page.getByRole('img', { name: /page 1/ })).toHaveAttribute('aria-busy', 'false');
  await audit(page, 'job-tracked', 'plant /jobs/:id', 'Drawings, revision 2');
  await visit(page, '/work');
  await button(line(page, 'Finish operation 1'), 'Finish').click();
  await insist(dialog);
  await audit(page, 'finish-doubted', 'plant /work', dialog.getByText('北碚工业园'));
  await confirm(page, 'Finish now');
  const transfer = await perform(turner, Action.SEND, { pieces: 20, carrier: '<i>厂车</i>' });
  await visit(page, `/delivery-notes/${bookingId}/${transfer}`);
  await audit(page, 'delivery-note', 'shell /delivery-notes/:booking/:id', '<i>厂车</i>');
  await visit(page, '/work?stage=all');
  await page.getByRole('searchbox').fill('渝北 传动轴');
  await audit(page, 'job-search', 'plant /work', page.getByRole('listitem').getByText('Finished'));

  await openAs(page, cluster, MILLER, `/receipts/${bookingId}/${transfer}`);
  await audit(page, 'receipt', 'shell /receipts/:booking/:id', button(page, 'Received'));
  await work(1, 'started');
  await cluster.client(BookingService).cancelBooking({ requestId: id(), bookingId });
  await visit(page, '/work');
  await audit(page, 'work-cancelled', 'plant /work', line(page, 'Stop work'));
});

test('a booked answer, and a part without a price', async ({ page, start }) => {
  const cluster = await start(CLOCK);
  await seedMill(cluster);
  await askForPlates(cluster);
  await cluster.skipAhead(3 * 86_400);
  await openAs(page, cluster, OPERATOR, '/todo');
  await audit(page, 'todo-unanswered', 'operator /todo', 'no answer from');

  const bookingId = await bookPlates(cluster);
  await openAs(page, cluster, TURNER, '/work');
  await audit(page, 'work-new-order', 'plant /work', 'You have a new order');
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await audit(page, 'order-answered', 'buyer /orders/:id', 'Messages before the order');
});

test('a rejection and the finished order', async ({ page, start }) => {
  const [cluster, dialog] = [await start(CLOCK), page.getByRole('dialog')];
  const { bookingId, buyer, turner, miller, perform, work, agreeAndSend, reviseDrawing } = await bookShaft(cluster);
  await agreeAndSend();
  await work(0, 'started');
  await reviseDrawing();
  const { sha256 } = (await cluster.client(BookingService).getBooking({ bookingId })).booking!.order!.details!
    .drawings[0];
  await fetch(`${cluster.url}/drawings/${bookingId}/${sha256}`, { headers: { authorization: `Bearer ${miller}` } });
  await work(0, 'finished');
  await perform(turner, Action.SEND, { pieces: 20, carrier: '<i>厂车</i>' });
  await perform(miller, Action.RECEIVE, { pieces: 20 });
  await work(1, 'started');
  await work(1, 'finished');
  await perform(miller, Action.SEND, { pieces: 20 });
  await perform(buyer, Action.RECEIVE, { pieces: 20 });

  const buffer = await photo(page);
  await openAs(page, cluster, BUYER, '/todo');
  await button(line(page, 'Inspect the parts'), 'Reject pieces').click();
  await dialog.getByLabel('Rejected pieces').fill('2');
  await dialog.getByLabel('No, credit them').check();
  await dialog.getByLabel('Reason').fill('键槽宽度超差');
  await dialog.getByLabel('Add photos').setInputFiles({ name: '键槽.png', mimeType: 'image/png', buffer });
  await audit(page, 'reject', 'buyer /todo', '键槽.png');
  await confirm(page, 'Reject pieces');
  await perform(miller, Action.CREDIT);
  await visit(page, `/orders/${bookingId}`);
  await expect(region(page, 'Drawing revisions')).toContainText('Opened by 北碚机械');
  await page.locator('summary', { hasText: 'Workpieces' }).click();
  await page.getByText('Itemised bill').click();
  await audit(page, 'order-tracked', 'buyer /orders/:id', region(page, 'Charges').getByRole('row', { name: 'credit' }));
});
