import type { MessageInitShape } from '@bufbuild/protobuf';
import { expect, type Locator, type Page } from '@playwright/test';
import { AXIS_HEIGHT, ROW_HEIGHT, Viewport } from '../../src/gantt/viewport';
import { AccessService } from '../../src/gen/millpool/v1/access_pb';
import type { OwnChangeSchema } from '../../src/gen/millpool/v1/own_order_pb';
import { OwnDraftStatus, OwnWorkService } from '../../src/gen/millpool/v1/own_work_pb';
import { PlantService } from '../../src/gen/millpool/v1/plant_pb';
import { ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import { addDays, DAY_S, secondsOf, wallTime } from '../../src/plant/common/time';
import type { Cluster } from './cluster';
import { id, inDays, tokenOf } from './seed';

export const PLANNER = 'planner@jialing.example';
export const plantId = 'jialing';

export const wall = (seconds: bigint | number) => wallTime(seconds, 'Asia/Shanghai');
export const button = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true });
export const dialog = (page: Page, name: string) => page.getByRole('dialog', { name });

/** The own work of `seedAlliance`'s first member, through the API. */
export async function ownWork(cluster: Cluster, node = 0) {
  const service = cluster.client(OwnWorkService, await tokenOf(cluster, PLANNER, node), node);
  return {
    service,
    view: async (reference: string) => (await service.getOwnOrder({ reference })).order!,
    async change(change: MessageInitShape<typeof OwnChangeSchema>) {
      const draftId = id();
      await service.planOwnWork({ draftId, change, seconds: 1 });
      const draft = async () => (await service.getOwnDraft({ draftId })).draft!;
      await expect
        .poll(async () => (await draft()).status, { timeout: 120_000, intervals: [100] })
        .not.toBe(OwnDraftStatus.PLANNING);
      expect((await draft()).refusal).toBeUndefined();
      await service.applyOwnDraft({ draftId });
    },
  };
}

/** An order of ten pieces, with a step of `hours` on each machine, group or class. */
export function ownOrder(reference: string, machines: string[], hours: number, dueDays = 6) {
  const steps = machines.map((name) => ({ choices: [{ name }], cycleMs: hours * 360_000 }));
  return { reference, plantId, quantity: 10, dueS: inDays(dueDays), steps };
}

/** Makes the plan independent of the time of day. */
export function workAroundTheClock(cluster: Cluster) {
  const shifts = [{ weekdays: [1, 2, 3, 4, 5, 6, 7], startMinute: 0, endMinute: 1440 }];
  return cluster.client(PlantService).putCalendar({ requestId: id(), calendar: { plantId, shifts } });
}

export function block(cluster: Cluster, machineId: string, days: number) {
  const windows = [{ startS: inDays(0), endS: inDays(days) }];
  return cluster.client(PlantService).blockTime({ requestId: id(), machineIds: [machineId], windows });
}

export async function reportDown(cluster: Cluster, machineId: string, days: number) {
  const value = { reason: '主轴异响', expectedUntilS: BigInt((await cluster.nowS()) + days * DAY_S) };
  await cluster
    .client(ShopFloorService, await tokenOf(cluster, PLANNER))
    .reportWork({ requestId: id(), machineId, report: { case: 'down', value } });
}

export function allowBuying(cluster: Cluster) {
  return cluster.client(AccessService).linkCompany({ requestId: id(), memberId: plantId, buyerId: 'jialing-buys' });
}

export async function pick(page: Page, field: Locator, typed: string, option = typed) {
  await field.fill(typed);
  await page.locator('.ant-select-dropdown:visible .ant-select-item').getByText(option, { exact: true }).click();
}

/** Opens the form, and fills in an order of ten pieces with one step of ten hours. */
export async function describeOrder(page: Page, reference: string, machine: string, option = machine) {
  await button(page, 'Add an order').click();
  const form = dialog(page, 'Add an order');
  await form.getByLabel('Reference').fill(reference);
  await form.getByLabel('Quantity').fill('10');
  await form.getByLabel('Due date').fill(wall(inDays(7)).slice(0, 10));
  await pick(page, form.getByLabel('Machines', { exact: true }), machine, option);
  await form.getByLabel('Cycle time').fill('60');
  return form;
}

export async function describeStock(form: Locator) {
  const values = { Material: 'steel', length: '200', width: '120', height: '60', Mass: '9' };
  for (const [label, value] of Object.entries(values)) await form.getByLabel(label).fill(value);
}

/** Applies a dialog's preview. */
export async function confirm(form: Locator, action = 'Save') {
  await button(form, action).click();
  await expect(form).toBeHidden();
}

export async function save(form: Locator, action?: string) {
  await button(form, 'Preview').click();
  await confirm(form, action);
}

/** A point of the Gantt chart, in the page. */
export async function chartPoint(page: Page, row: number, time: bigint) {
  const chart = page.locator('canvas[data-drawn]');
  await chart.scrollIntoViewIfNeeded();
  const { x, y, width } = (await chart.boundingBox())!;
  const shown = await chart.evaluate(({ dataset }) => ({ start: Number(dataset.start), span: Number(dataset.span) }));
  const view = Object.assign(new Viewport(), { width, ...shown });
  return { x: x + view.x(Number(time)), y: y + AXIS_HEIGHT + (row + 0.5) * ROW_HEIGHT };
}

const TODAY = wall(inDays(0)).slice(0, 10);

/** A time of day in the plant, `days` after the start of the test run. */
export const at = (days: number, time: string) => BigInt(secondsOf(`${addDays(TODAY, days)}T${time}`, 'Asia/Shanghai'));

/** Machines that are not lent, and work from 08:00 to 16:00 every day. */
export function dayMachines(...names: string[]) {
  const shifts = [{ weekdays: [1, 2, 3, 4, 5, 6, 7], startMinute: 480, endMinute: 960 }];
  return names.map((name) => ({ plantId, name, shifts }));
}

/** An order that has only the day after tomorrow. */
export function oneDayOrder(reference: string, machine: string, hours: number) {
  return { ...ownOrder(reference, [machine], hours), releaseS: at(2, '08:00'), dueS: at(2, '23:00') };
}
