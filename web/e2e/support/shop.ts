import { setTimeout } from 'node:timers/promises';
import type { Locator, Page } from '@playwright/test';
import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { CapacityService } from '../../src/gen/millpool/v1/capacity_pb';
import { PlanService } from '../../src/gen/millpool/v1/plan_pb';
import { ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import { Cluster } from './cluster';
import { addPerson, addPlant, book, id, openAs, type Report, report, tokenOf } from './seed';
import { expect, test } from './test';

type Changes = Parameters<typeof book>[2];

/** A cluster with one buyer, in which every test adds a member of its own. */
export class Pool {
  private members = 0;

  private constructor(
    readonly cluster: Cluster,
    readonly buyerToken: string,
  ) {}

  static async start(): Promise<Pool> {
    // An agent needs certificates otherwise.
    const cluster = await Cluster.start({ insecureDev: true, optimiseForMs: 0 });
    await addPerson(cluster, 'buyer@yubei.example', Role.BUYER, 'yubei', '渝北机器人');
    return new Pool(cluster, await tokenOf(cluster, 'buyer@yubei.example'));
  }

  /** A member with a plant whose machines are lent around the clock; without `classes`, a member with no plant. */
  async shop(classes?: string[], name = '嘉陵精密'): Promise<Shop> {
    const shop = new Shop(this, `jialing${++this.members}`);
    const capacity = this.cluster.client(CapacityService);
    if (classes) await addPlant(this.cluster, shop.id, name, classes);
    else await capacity.putMember({ requestId: id(), member: { id: shop.id, name } });
    await addPerson(this.cluster, shop.login, Role.MEMBER, shop.id);
    return shop;
  }
}

export class Shop {
  constructor(
    private readonly pool: Pool,
    readonly id: string,
  ) {}

  get login() {
    return `planner@${this.id}.example`;
  }

  get floor() {
    return this.pool.cluster.client(ShopFloorService);
  }

  open(page: Page, path = '/') {
    return openAs(page, this.pool.cluster, this.login, path);
  }

  /** Books an order that only this plant may make. */
  async book(changes: Changes = {}) {
    const { plants } = await this.pool.cluster.client(CapacityService).listPlants({});
    const excludedPlants = plants.map((plant) => plant.id).filter((plant) => plant !== this.id);
    return book(this.pool.cluster, this.pool.buyerToken, { excludedPlants, ...changes });
  }

  async booking(bookingId: string) {
    return (await this.pool.cluster.client(BookingService).getBooking({ bookingId })).booking!;
  }

  /** Reports on the plant's first machine, which must be a mill. */
  report(what: Report) {
    return report(this.pool.cluster, `${this.id}-mill-1`, what);
  }
}

export function button(scope: Page | Locator, name: string): Locator {
  return scope.getByRole('button', { name, exact: true });
}

/** Presses a button of the open dialog, and waits for the dialog to close. */
export async function confirm(page: Page, name: string) {
  await button(page.getByRole('dialog'), name).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
}

/** Unfolds a statement's entries. */
export function showEntries(page: Page) {
  return page.getByText('All entries and payments').click();
}

export function chooseCsv(page: Page, lines: string[]) {
  const file = { name: '台账.csv', mimeType: 'text/csv', buffer: Buffer.from(lines.join('\r\n')) };
  return page.getByRole('dialog').getByLabel('Choose files').setInputFiles(file);
}

/** Waits for Monday in China if it may come during the test, so that the test and its pages agree on which week is next. */
export async function stayInOneWeek(): Promise<void> {
  const { timeout } = test.info();
  const leftMs = Number(chinaTime(nextWeek(1), '00:00')) * 1000 - Date.now();
  if (leftMs >= timeout) return;

  test.setTimeout(timeout + leftMs);
  await setTimeout(leftMs + 1000);
}

/** A machine has no indicators in its first second, and a page reads them only every 30 s. */
export async function waitForIndicators(cluster: Cluster, plantId: string): Promise<void> {
  const read = () => cluster.client(PlanService).getIndicators({ plantId });
  await expect.poll(async () => (await read()).indicators).not.toEqual([]);
}

/** A date of next week in China; 1 is Monday. */
export function nextWeek(weekday: number): string {
  const today = new Date(Date.now() + 8 * 3_600_000);
  today.setUTCDate(today.getUTCDate() + 7 + weekday - (today.getUTCDay() || 7));
  return today.toISOString().slice(0, 10);
}

export function chinaTime(date: string, time: string): bigint {
  return BigInt(Date.parse(`${date}T${time}+08:00`) / 1000);
}
