/** The screens of jobs that go wrong. */

import type { Page } from '@playwright/test';
import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { Action } from '../../src/gen/millpool/v1/fulfilment_pb';
import { midMonthClock } from '../support/cluster';
import { photo } from '../support/files';
import { amount, BUYER, chooseMore, OPERATOR, region, seedRules } from '../support/jobs';
import { audit, expect, test, visit } from '../support/screens';
import { id, openAs, report, upload } from '../support/seed';
import { button, confirm } from '../support/shop';
import { bookShafts, MILLER, TURNER } from '../support/steps';

const CLOCK = { insecureDev: true, args: midMonthClock(2) };

const line = (page: Page, name: string) => page.getByRole('listitem', { name });

test('a short receipt, a ruling and a remake', async ({ page, start }) => {
  const [cluster, dialog] = [await start(CLOCK), page.getByRole('dialog')];
  await seedRules(cluster);
  const { bookingId, buyer, turner, miller, perform, make } = await bookShafts(cluster);
  await openAs(page, cluster, BUYER, '/todo');
  await button(line(page, 'Send material'), 'Sent').click();
  await dialog.getByLabel('Pieces sent').fill('22');
  await audit(page, 'send-spares', 'buyer /todo', 'This includes 2 spare');
  await dialog.getByLabel('Pieces sent').fill('20');
  await confirm(page, 'Sent');
  await make(0);
  await perform(turner, Action.SEND);
  await perform(miller, Action.RECEIVE, { pieces: 17 });

  await openAs(page, cluster, TURNER, '/work');
  await audit(page, 'todo-disagreement', 'plant /work', 'the operator rules');
  await button(page, 'Concede').click();
  await amount(page).getByText('Breakdown').click();
  await audit(page, 'concede', 'plant /work', amount(page).getByRole('definition'));

  await openAs(page, cluster, OPERATOR, `/orders/${bookingId}`);
  await button(page, 'Rule').click();
  await dialog.getByLabel('Pieces that arrived').fill('19');
  await dialog.getByLabel('Reason').fill('按装车照片清点');
  await audit(page, 'ruling', 'operator /orders/:id', amount(page).getByText('earns'));
  await confirm(page, 'Rule');
  await make(1, 19);

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await button(page, 'Change delivery').click();
  await audit(page, 'change-delivery', 'buyer /orders/:id', dialog);
  await perform(miller, Action.SEND, { pieces: 19 });
  await perform(buyer, Action.REJECT_PARTS, { pieces: 2, text: '键槽超差' });
  await openAs(page, cluster, MILLER, '/work');
  await button(line(page, 'Answer a rejection'), 'Remake').click();
  await audit(page, 'remake-or-credit', 'plant /work', amount(page).getByRole('table'));
  await confirm(page, 'Remake');

  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await page.getByText('Account of pieces').click();
  await audit(page, 'order-remaking', 'buyer /orders/:id', region(page, 'Summary').getByText('Remake promised by'));
});

test('an outside step, a first article and a stop', async ({ page, start }) => {
  const [cluster, dialog] = [await start(CLOCK), page.getByRole('dialog')];
  await seedRules(cluster);

  const { bookingId, buyer, turner, miller, perform, work, make } = await bookShafts(cluster, {
    outsideStep: 'heat treatment',
    firstArticle: true,
  });
  await perform(buyer, Action.SEND);
  await make(0);
  await openAs(page, cluster, TURNER, '/work');
  await line(page, 'Send workpieces').getByRole('link', { name: 'Delivery note' }).click();
  await button(page, 'Name the processor').click();
  await dialog.getByLabel('Company').fill('<b>江津</b>热处理厂');
  await dialog.getByLabel('Address').fill('江津区工业园 5 号');
  await audit(page, 'processor', 'shell /delivery-notes/:booking/:id', dialog);
  await confirm(page, 'Name the processor');
  await expect(page.getByRole('article')).toContainText(/<b>江津<\/b>热处理厂.*江津区工业园 5 号/);
  await perform(turner, Action.SEND);

  await work(1, 'started');
  const files = [await upload(cluster, miller, '首件.png', await photo(page))];
  await perform(miller, Action.SUBMIT_FIRST_ARTICLE, { files });
  await perform(buyer, Action.REJECT_FIRST_ARTICLE, { text: '键槽超差' });
  await openAs(page, cluster, MILLER, '/work');
  await button(line(page, 'Submit the first article'), 'Object').click();
  await dialog.getByLabel('Reason').fill('三坐标复测合格');
  await confirm(page, 'Object');
  await visit(page, `/jobs/${bookingId}`);
  await audit(page, 'job-contested', 'plant /jobs/:id', 'first article not good');
  await chooseMore(page, region(page, 'Next steps'), 'Stop the job');
  await audit(page, 'stop-job', 'plant /jobs/:id', amount(page).getByText('earns'));
  await confirm(page, 'Cancel');

  await openAs(page, cluster, OPERATOR, `/orders/${bookingId}?dialog=cancel`);
  await audit(page, 'cancel-amounts', 'operator /orders/:id', amount(page).getByText('渝北机器人'));
});

test('a buyer stops and cancels after a breakdown, and the plant claims its pieces', async ({ page, start }) => {
  const [cluster, dialog] = [await start(CLOCK), page.getByRole('dialog')];
  await seedRules(cluster);
  const { bookingId, buyer, turner, stored, perform, work, make } = await bookShafts(cluster);
  await perform(buyer, Action.SEND);
  await make(0);
  await perform(turner, Action.SEND);
  await work(1, 'started');
  const started = await cluster.nowS();
  await cluster.skipAhead(500);
  const down = { reason: '主轴损坏', expectedUntilS: BigInt(started + 20 * 86_400) };
  await report(cluster, 'beibei-mill-1', { case: 'down', value: down });

  await openAs(page, cluster, BUYER, '/todo');
  await button(line(page, 'The job is held up'), 'Stop the job').click();
  await dialog.getByLabel('Reason').fill('等不了三周');
  await confirm(page, 'Stop the job');
  await openAs(page, cluster, MILLER, '/work');
  await audit(page, 'todo-stopped', 'plant /work', 'the last progress report counts');
  await cluster.client(BookingService, buyer).cancelBooking({ requestId: id(), bookingId });
  await visit(page, `/jobs/${bookingId}`);
  await button(page, 'Claim finished pieces').click();
  await dialog.getByLabel('Finished but not reported').fill('3');
  await audit(page, 'claim', 'plant /jobs/:id', dialog);
  await confirm(page, 'Claim finished pieces');
  await expect(page.getByRole('group', { name: 'Disagreement' })).toContainText('3 pcs finished');

  await openAs(page, cluster, OPERATOR, `/orders/${bookingId}`);
  await button(page, 'Rule').click();
  await dialog.getByLabel('Pieces that were finished').fill('1');
  await dialog.getByLabel('Reason').fill('按开机时长核定');
  await expect(amount(page)).toContainText(/渝北机器人 pays ¥[\d.]+ more/);
  await confirm(page, 'Rule');
  expect((await stored()).jobs.find((job) => job.disagreement)!.disagreement!.settledPieces).toBe(1);
});
