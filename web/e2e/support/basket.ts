import { create } from '@bufbuild/protobuf';
import type { Page } from '@playwright/test';
import { AdminService } from '../../src/gen/millpool/v1/admin_pb';
import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { PartLibraryService } from '../../src/gen/millpool/v1/parts_pb';
import { PlantProfileService } from '../../src/gen/millpool/v1/plant_profile_pb';
import { Action, FulfilmentService } from '../../src/gen/millpool/v1/fulfilment_pb';
import { ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import { CommercialRulesSchema } from '../../src/gen/millpool/v1/terms_pb';
import type { Cluster } from './cluster';
import { addShop, BUYER, CONTACT, PLANNER, seedRules } from './jobs';
import { id, order, tokenOf } from './seed';
import { expect } from './test';

/** 13 % VAT, and one mill at 嘉陵精密. */
export async function seedMill(cluster: Cluster, classes = ['mill']) {
  await seedRules(cluster);
  const admin = cluster.client(AdminService);
  const policy = (await admin.getPolicy({})).policy!;
  policy.commercial = create(CommercialRulesSchema, {
    terms: { vatBp: 1300, lateCreditBpPerDay: 100, lateCreditMaxBp: 1000 },
  });
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });
  await addShop(cluster, 'jialing', '嘉陵精密', classes);
}

/** Aluminium by the kilogram, anodising at ¥4 a piece, and delivery for ¥60. */
export async function listPrices(cluster: Cluster, fenPerKg = 3000n) {
  const [service, plantId] = [cluster.client(PlantProfileService, await tokenOf(cluster, PLANNER)), 'jialing'];
  const priceList = {
    revision: (await service.getPriceList({ plantId })).priceList?.revision,
    materials: [{ name: '6061', fenPerKg, leadDays: 1 }],
    outsideSteps: [{ name: '阳极氧化', fenPerPiece: 400n, leadDays: 2 }],
    delivery: { name: '重庆主城区', minimumFen: 6000n },
  };
  await service.putPriceList({ requestId: id(), plantId, priceList });
}

/** Puts a part of 0.8 kg with supplied material into the buyer's library. */
export async function savePart(cluster: Cluster, part: string) {
  await cluster
    .client(PartLibraryService, await tokenOf(cluster, BUYER))
    .putPart({ requestId: id(), order: order({ details: { part }, supplies: { material: true } }) });
}

export async function select(page: Page, label: string, option: string) {
  await page.getByRole('combobox', { name: label }).click();
  await page.locator('.ant-select-item-option', { hasText: option }).filter({ visible: true }).click();
}

export async function fillContact(page: Page) {
  await page.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await page.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
}

/** Starts and finishes an order's only operation. */
export async function make(cluster: Cluster, bookingId: string, piecesGood: number) {
  const plant = await tokenOf(cluster, PLANNER);
  const [{ machineId }] = (await cluster.client(BookingService).getBooking({ bookingId })).booking!.assignments;
  for (const event of ['started', 'finished'] as const) {
    const report = { case: event, value: { bookingId, piecesGood } };
    await cluster.client(ShopFloorService, plant).reportWork({ requestId: id(), machineId, report, confirmed: true });
  }
}

/** Mills an order, takes it through any outside step, and delivers it. */
export async function makeAndDeliver(cluster: Cluster, bookingId: string, piecesGood: number) {
  const [plant, buyer] = [await tokenOf(cluster, PLANNER), await tokenOf(cluster, BUYER)];
  await make(cluster, bookingId, piecesGood);

  const transfersOf = async (token: string) =>
    (await cluster.client(FulfilmentService, token).getFulfilment({ bookingId })).fulfilment!.transfers;
  for (const { id: subjectId } of await transfersOf(buyer)) {
    for (const action of [Action.SEND, Action.RECEIVE]) {
      for (const token of [plant, buyer]) {
        if ((await transfersOf(token)).some(({ id, actions }) => id === subjectId && actions.includes(action)))
          await cluster.client(FulfilmentService, token).act({ requestId: id(), bookingId, action, subjectId });
      }
    }
  }
  expect((await transfersOf(buyer)).at(-1)!.receivedAtS).toBeGreaterThan(0);
}

const STORAGE_KEY = `millpool.basket.yubei.${BUYER}`;

export function storedBasket(page: Page): Promise<string | null> {
  return page.evaluate((key) => localStorage.getItem(key), STORAGE_KEY);
}

/** Replaces the buyer's stored basket, as another tab would. */
export function storeBasket(page: Page, text: string): Promise<void> {
  return page.evaluate(
    ([key, text]) => {
      localStorage.setItem(key, text);
      dispatchEvent(new StorageEvent('storage', { key }));
    },
    [STORAGE_KEY, text],
  );
}
