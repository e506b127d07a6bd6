import type { Page } from '@playwright/test';
import { CapacityService } from '../../src/gen/millpool/v1/capacity_pb';
import { PlantService } from '../../src/gen/millpool/v1/plant_pb';
import { choose, describePart } from './buyer';
import type { Cluster } from './cluster';
import { addShop, CONTACT, drawing, seedRules } from './jobs';
import { id } from './seed';

/** One plant whose mill, at ¥120 an hour, is lent from 08:00 to 17:00 every day. */
export async function seedDayShift(cluster: Cluster) {
  await seedRules(cluster);
  await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const [capacity, plants, plantId] = [cluster.client(CapacityService), cluster.client(PlantService), 'jialing'];
  const [{ id: offerId, machineId }] = (await capacity.listOffers({})).offers;
  await capacity.withdrawOffer({ requestId: id(), offerId });
  const shifts = [{ weekdays: [1, 2, 3, 4, 5, 6, 7], startMinute: 480, endMinute: 1020 }];
  const expectedRevision = (await plants.getCalendar({ plantId })).calendar?.revision;
  await plants.putCalendar({ requestId: id(), calendar: { plantId, shifts }, expectedRevision });
  await capacity.createOffer({ requestId: id(), offer: { id: 'days', machineId, standing: true } });
}

/** Quotes three days of milling, and returns the card of the fastest option. */
export async function quoteLongJob(page: Page) {
  await page.getByLabel('Drop drawings').setInputFiles(drawing('A'));
  await describePart(page, { quantity: '200' });
  return page.getByRole('article', { name: 'Fastest' });
}

export async function bookFastest(page: Page, reference: string) {
  await choose(page, 'Fastest');
  await page.getByLabel('Phone or email').fill(CONTACT.contactPhone);
  await page.getByLabel('Delivery address').fill(CONTACT.deliveryAddress);
  await page.getByLabel('Your order number').fill(reference);
  await page.getByRole('button', { name: 'Book for' }).click();
}
