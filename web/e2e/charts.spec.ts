/** What the plan calls its bars, and the planning board on a phone. */

import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { PlanService } from '../src/gen/millpool/v1/plan_pb';
import { PlantService } from '../src/gen/millpool/v1/plant_pb';
import { DAY_S } from '../src/plant/common/time';
import { midMonthClock } from './support/cluster';
import { addShop, BUYER, OPERATOR, seedRules } from './support/jobs';
import { button, dialog, ownOrder, ownWork, PLANNER, plantId } from './support/own';
import { expect, test } from './support/screens';
import { book, id, inDays, openAs, order, seedAlliance, step, tokenOf } from './support/seed';

test('the plan names a part only to those who may see its order', async ({ start }) => {
  const cluster = await start();
  await seedRules(cluster);
  const plant = await addShop(cluster, plantId, '嘉陵精密', 'mill');
  const otherPlant = await addShop(cluster, 'beibei', '北碚机械', 'lathe');
  const buyer = await tokenOf(cluster, BUYER);

  const details = (part: string) => ({ details: { part } });
  await book(cluster, buyer, { ...details('法兰'), dueS: inDays(1) });
  await book(cluster, buyer, { ...details('端盖'), releaseS: inDays(30), dueS: inDays(40) });
  await cluster.client(BookingService, buyer).book({ requestId: id(), order: order(details('轴套')), holdS: 600 });

  async function seenBy(login: string) {
    const { entries, labels } = await cluster.client(PlanService, await tokenOf(cluster, login)).getPlan({});
    return { bars: entries.length, parts: labels.map(({ part }) => part) };
  }

  expect(await seenBy(OPERATOR)).toEqual({ bars: 3, parts: ['法兰', '端盖', '轴套'] });
  expect(await seenBy(BUYER)).toEqual({ bars: 3, parts: ['法兰', '端盖', '轴套'] });
  // The second job is not offered yet, and the third is only held.
  await expect.poll(() => seenBy(plant)).toEqual({ bars: 3, parts: ['法兰'] });
  expect(await seenBy(otherPlant)).toEqual({ bars: 0, parts: [] });
});

test('on a phone the board starts with today’s work, and keeps its chart and actions', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedAlliance(cluster);
  const shifts = [{ weekdays: [1, 2, 3, 4, 5, 6, 7], startMinute: 480, endMinute: 1080 }];
  await cluster.client(PlantService).putCalendar({ requestId: id(), calendar: { plantId, shifts } });

  const nowS = await cluster.nowS();
  const after = (days: number) => BigInt(nowS + days * DAY_S);
  const poolOrder = { details: { part: '法兰' }, route: [step('lathe')], dueS: after(1) };
  await book(cluster, await tokenOf(cluster, 'buyer@yubei.example'), poolOrder);
  const own = await ownWork(cluster);
  await own.change({
    orders: [
      { ...ownOrder('MO-1', ['锯床'], 12), part: '输出轴', dueS: after(1) },
      { ...ownOrder('MO-2', ['钳台'], 2), part: '端盖', releaseS: after(1), dueS: after(5) },
    ],
    machines: ['锯床', '钳台'].map((name) => ({ plantId, name })),
  });

  await page.setViewportSize({ width: 390, height: 800 });
  await openAs(page, cluster, PLANNER, '/planning');
  const machine = (name: string) => page.getByRole('region', { name });
  await expect(machine('锯床')).toContainText(/MO-1 · 输出轴.*Late.*10 pcs/);
  await expect(machine('锯床')).toBeInViewport();
  await expect(machine('LATHE 3').getByRole('link')).toHaveText('PO-1 · 法兰');
  await expect(page.getByText(/^No work: .*钳台/)).toBeVisible();
  await expect(page.getByRole('application')).toBeHidden();

  await page.getByText('Tomorrow').click();
  await page.reload();
  await expect(machine('锯床')).toContainText('Continue');
  await button(machine('钳台'), 'MO-2 · 端盖').click();
  await button(dialog(page, 'Own order MO-2'), 'Close').click();

  await page.getByText('Chart', { exact: true }).click();
  await expect(page.getByRole('list', { name: 'Legend' }).getByRole('listitem')).toHaveCount(6);
  await page.getByRole('application').press('n');
  await expect(page.locator('.gantt-selection')).toContainText(/MO-1.*Late.*with pauses/);

  await expect(button(page, 'Add an order')).toBeHidden();
  await button(page, 'Actions').click();
  await button(page, 'Add an order').click();
  await expect(dialog(page, 'Add an order')).toBeVisible();
});
