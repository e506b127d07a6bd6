import type { Page } from '@playwright/test';
import { ReviewRule } from '../../src/gen/millpool/v1/company_pb';
import { PlantProfileService } from '../../src/gen/millpool/v1/plant_profile_pb';
import type { Cluster } from './cluster';
import { addShop, BUYER, CONTACT } from './jobs';
import { book, id, inDays, step, tokenOf } from './seed';
import { stepsOf } from './steps';

/** Fills in what the plant form needs besides a name. */
export async function fillSite(page: Page, position = '106.45，29.6') {
  await page.getByLabel('Address and gate').fill('重庆市沙坪坝区井口工业园 2 号门');
  await page.getByLabel('Contact', { exact: true }).fill('收发室');
  await page.getByLabel('Phone').fill('023-0000 0002');
  await page.getByLabel('Position').fill(position);
}

/** Adds a plant that reviews every job, and books 20 shafts there with material for ¥520 and delivery for ¥80. */
export async function bookSupplied(cluster: Cluster, outsideStep = '') {
  const plant = await tokenOf(cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 100, ReviewRule.ALL));
  const priceList = {
    materials: [{ name: '40Cr', fenPerKg: 650n }],
    outsideSteps: [{ name: '热处理', fenPerKg: 300n, minimumFen: 20_000n, leadDays: 2 }],
    delivery: { name: '重庆主城区', minimumFen: 8000n },
  };
  await cluster.client(PlantProfileService, plant).putPriceList({ requestId: id(), plantId: 'jialing', priceList });
  const buyer = await tokenOf(cluster, BUYER);
  const { id: bookingId } = await book(cluster, buyer, {
    reference: 'PO-2701 传动轴',
    material: '40Cr',
    size: { xMm: 180, yMm: 60, zMm: 60 },
    massG: 4000n,
    route: [{ ...step('lathe', 180), outsideStep, waitS: outsideStep ? 2 * 86_400 : 0 }],
    details: { ...CONTACT, diameterMm: 60 },
    options: { fixPlants: true },
    supplies: { material: true, outsideSteps: Boolean(outsideStep), delivery: true },
    dueS: inDays(45),
  });
  return { bookingId, buyer, plant, ...stepsOf(cluster, bookingId, buyer, [plant, plant]) };
}
