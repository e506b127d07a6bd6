/** A plant's form, price list and page, and its day with supplied material and messages. */

import { Role } from '../src/gen/millpool/v1/admin_pb';
import { CapacityService } from '../src/gen/millpool/v1/capacity_pb';
import { Action } from '../src/gen/millpool/v1/fulfilment_pb';
import { PlantProfileService } from '../src/gen/millpool/v1/plant_profile_pb';
import { act, addShop, BUYER, insist, OPERATOR, PLANNER, region, seedRules, todo, trackedOrder } from './support/jobs';
import { bookSupplied, fillSite } from './support/profile';
import { expect, test, title } from './support/screens';
import { addPerson, addPlant, book, id, openAs, tokenOf } from './support/seed';
import { button, chooseCsv, confirm } from './support/shop';
import { bookShafts } from './support/steps';

const MARKUP = '<img src=x onerror=alert(1)>';
const PHONE = { width: 390, height: 800 };

test('a draft gets no work until it is complete', async ({ page, start }) => {
  const cluster = await start();
  await seedRules(cluster);
  await cluster.client(CapacityService).putMember({ requestId: id(), member: { id: 'jialing', name: '嘉陵精密' } });
  await addPerson(cluster, PLANNER, Role.MEMBER, 'jialing');
  const buyer = await tokenOf(cluster, BUYER);
  await openAs(page, cluster, PLANNER);
  await page.context().grantPermissions(['geolocation']);
  await page.context().setGeolocation({ latitude: 29.5, longitude: 106.5, accuracy: 20 });
  await button(page, 'Use my location').click();
  await expect(page.getByLabel('Position')).toHaveValue('29.5, 106.5');
  await button(page, 'Save as draft').click();
  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [
    '设备编号,设备名称,设备类型,行程,单价,可加工材料,共享时段',
    'FX_01,一号立加,加工中心,800x500x500,120,铝合金,每天 00:00-24:00',
  ]);
  await confirm(page, 'Import');
  await expect(book(cluster, buyer, trackedOrder())).rejects.toThrow();

  const lines = region(page, 'Incomplete plants');
  for (const [login, path] of [
    [OPERATOR, '/todo'],
    [PLANNER, '/work'],
  ]) {
    await openAs(page, cluster, login, path);
    await expect(lines).toContainText(/嘉陵精密Draft.*address, contact, phone\./);
  }
  await button(lines, 'Complete').click();
  await fillSite(page);
  await confirm(page, 'Save');
  await expect(page.getByText('Draft')).toHaveCount(0);
  await book(cluster, buyer, trackedOrder());
  await page.getByRole('listitem', { name: 'Material not sent' }).getByRole('link', { name: 'Delivery note' }).click();
  await expect(page.getByRole('article')).toContainText('井口工业园');
});

test('a plant from the released RPC gets work, with a warning that it has no address', async ({ page, start }) => {
  const cluster = await start();
  await seedRules(cluster);
  await addPlant(cluster, 'jialing', '嘉陵精密', ['mill']);
  await book(cluster, await tokenOf(cluster, BUYER), trackedOrder());
  await openAs(page, cluster, BUYER);
  await expect(await todo(page, 'Send material')).toContainText('No address is given');
  await page.getByRole('link', { name: 'Delivery note' }).first().click();
  await expect(page.getByRole('article')).toContainText('No address is given');
});

test('prices are typed, questioned, pasted and removed', async ({ page, start }) => {
  const [cluster, dialog, materials] = [await start(), page.getByRole('dialog'), region(page, 'Material')];
  await seedRules(cluster);
  await openAs(page, cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'lathe'), '/plants');
  await page.getByRole('link', { name: 'Price list' }).click();
  await button(materials, 'Add a price').click();
  await dialog.getByLabel('Name').fill('40Cr');
  await dialog.getByLabel('Per kg').fill('6500');
  await dialog.getByLabel('Lead time').fill('2');
  await button(dialog, 'Save').click();
  await button(page, 'Correct it').click();
  await dialog.getByLabel('Per kg').fill('6.5');
  await expect(dialog).toContainText('80 kg × ¥6.50 = ¥520.00');
  await confirm(page, 'Save');

  await button(materials, 'Paste from Excel').click();
  await dialog.getByLabel('Rows').fill('材料\t单价\t天数\n6061\t面议');
  await expect(dialog).toContainText('Row 2. Per kg');
  await expect(button(dialog, 'Save')).toBeDisabled();
  await dialog.getByLabel('Rows').fill('材料\t单价\t天数\n40Cr\t7\n6061\t28\t0\nPEEK\t2400\t10');
  await button(dialog, 'Save').click();
  await confirm(page, 'It is right');
  await button(materials.getByRole('listitem').filter({ hasText: '6061' }), 'Remove').click();
  await confirm(page, 'Remove');
  await button(region(page, 'Delivery'), 'Add a price').click();
  await dialog.getByLabel('Per kg').fill('0.5');
  await dialog.getByLabel('Minimum').fill('80');
  await expect(dialog).toContainText('the minimum, ¥80.00');
  await confirm(page, 'Save');
  expect((await cluster.client(PlantProfileService).getPriceList({ plantId: 'jialing' })).priceList).toMatchObject({
    materials: [
      { name: '40Cr', fenPerKg: 700n, leadDays: 2 },
      { name: 'PEEK', fenPerKg: 240_000n, leadDays: 10 },
    ],
    delivery: { fenPerKg: 50n, minimumFen: 8000n },
  });
});

test('a plant’s page keeps markup as text, and names no buyer', async ({ page, start }) => {
  const [cluster, main] = [await start(), page.getByRole('main')];
  await seedRules(cluster);
  await addShop(cluster, 'jialing', MARKUP, 'mill');
  const capacity = cluster.client(CapacityService);
  const [machine] = (await capacity.listMachines({})).machines;
  await capacity.putMachine({
    requestId: id(),
    machine: { ...machine, name: '<i>立加</i>', certificates: ['<i>9001</i>'] },
    expectedRevision: machine.revision,
  });
  const priceList = { delivery: { name: '<i>主城</i>', minimumFen: 8000n } };
  await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId: 'jialing', priceList });
  const booking = await book(cluster, await tokenOf(cluster, BUYER), trackedOrder());
  for (const login of [PLANNER, BUYER, OPERATOR]) {
    await openAs(page, cluster, login, login === PLANNER ? '/plants' : `/orders/${booking.id}`);
    if (login === PLANNER) await page.getByRole('link', { name: 'Preview page' }).click();
    else await region(page, 'Progress').getByRole('link', { name: MARKUP }).click();
    await expect(title(page, MARKUP)).toBeVisible();
    await expect(main).toContainText(/too few jobs.*<i>9001<\/i>.*<i>主城<\/i>.*<i>立加<\/i>/i);
    await expect(main.locator('img, i')).toHaveCount(0);
    await expect(main).not.toContainText(/渝北|¥/);
  }
});

test('a message counts as work until it is marked or seen', async ({ page, start }) => {
  const [cluster, badge] = [await start(), page.locator('.nav-count')];
  await seedRules(cluster);
  const { bookingId, buyer, turner, perform, stored } = await bookShafts(cluster);
  await page.setViewportSize(PHONE);
  await perform(turner, Action.MESSAGE, { text: MARKUP });
  await openAs(page, cluster, BUYER);
  const line = await todo(page, 'Message from 嘉陵精密');
  await expect(line).toContainText(MARKUP);
  await expect(badge).toHaveText('2');
  await button(line, 'Mark as read').click();
  await expect(badge).toHaveText('1');
  await perform(turner, Action.MESSAGE, { text: '请走 2 号门' });
  await line.getByRole('link').click();
  await expect(region(page, 'Timeline').getByText('请走 2 号门')).toBeInViewport();
  await expect.poll(async () => (await stored()).unread).toEqual([]);

  await perform(buyer, Action.MESSAGE, { text: '下午送到' });
  await openAs(page, cluster, PLANNER, `/jobs/${bookingId}`);
  await expect(page.getByText('下午送到')).toBeVisible();
  expect((await stored(turner)).unread, 'it is below the screen').toHaveLength(1);
  await page.getByRole('link', { name: 'Unread messages (1)' }).click();
  await expect(page.getByText('Unread messages')).toHaveCount(0);
  await expect(page.getByText('下午送到')).toBeInViewport();
});

test('a plant’s day on a phone, with its own material', async ({ page, start }) => {
  const [cluster, dialog, main] = [await start(), page.getByRole('dialog'), page.getByRole('main')];
  await seedRules(cluster);
  const { buyer, perform, stored } = await bookSupplied(cluster);
  const blanks = /You provide the material: 40Cr · Φ60 × 180 mm · 20 pcs, 80 kg in all/;
  const waiting = /Waits for parts|Material not sent|Material missing|Buyer provides|Waiting for 渝北/;
  for (const text of ['请附材质证明', '两端倒角 C1']) await perform(buyer, Action.MESSAGE, { text });
  await page.setViewportSize(PHONE);
  await openAs(page, cluster, PLANNER);

  await button(await todo(page, '2 messages from 渝北机器人'), 'Reply').click();
  await expect(dialog).toContainText(/请附材质证明.*两端倒角/);
  await dialog.getByLabel('Message', { exact: true }).fill('好的');
  await confirm(page, 'Send message');
  await expect(main).not.toContainText('两端倒角');
  expect((await stored()).unread).toMatchObject([{ text: '好的' }]);
  await act(page, 'Review a new job', 'Accept', async () => {
    await expect(dialog).toContainText(blanks);
    await expect(dialog).toContainText(/Includes machining .*, material ¥520.00, delivery ¥80.00/);
  });
  const task = await todo(page, 'Start operation 1');
  await expect(task).toContainText(blanks);
  await expect(main).not.toContainText(waiting);
  await task.getByRole('link', { name: 'PO-2701' }).click();
  await expect(page.getByRole('article')).toContainText(blanks);
  await expect(main).not.toContainText(waiting);

  await act(page, 'Start operation 1', 'Start');
  await act(page, 'Finish operation 1', 'Finish', insist);
  await act(page, 'Send finished parts', 'Sent');
  await perform(buyer, Action.RECEIVE, { pieces: 20 });
  await perform(buyer, Action.REJECT_PARTS, { pieces: 2, text: '尺寸超差', jobId: (await stored()).jobs[0].id });
  await act(page, 'Answer a rejection', 'Remake', () => expect(dialog).toContainText('The buyer sends no material'));
  await expect(main).toContainText('2 pcs, 8 kg in all');
  await expect(main).not.toContainText(waiting);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
});
