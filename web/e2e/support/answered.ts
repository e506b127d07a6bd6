/** An enquiry about plates, and the booking of its answer, through the API. */

import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { EnquiryMessageService, EnquiryService } from '../../src/gen/millpool/v1/parts_pb';
import { PlantProfileService } from '../../src/gen/millpool/v1/plant_profile_pb';
import type { Cluster } from './cluster';
import { addShop, BUYER, CONTACT, PLANNER, seedRules } from './jobs';
import { id, order, step, tokenOf } from './seed';

export const LEAD_DAYS = 8;
export const [QUESTION, REPLY] = ['<b>M6</b> 是通孔吗？', '是通孔，两端倒角。'];
const plantId = 'jialing';

/** One plant with a mill, which sells 6061 at ¥30 a kg and delivers for ¥60. */
export async function seedMill(cluster: Cluster) {
  await seedRules(cluster);
  await addShop(cluster, plantId, '嘉陵精密', 'mill');

  const priceList = { materials: [{ name: '6061', fenPerKg: 3000n }], delivery: { minimumFen: 6000n } };
  await cluster.client(PlantProfileService).putPriceList({ requestId: id(), plantId, priceList });
}

/** Asks about 20 plates of 0.8 kg, with material and delivery. */
export async function askForPlates(cluster: Cluster): Promise<string> {
  const plates = order({
    reference: 'PO-2701',
    details: { ...CONTACT, part: '转接板', note: '铣六面，攻四个 M6 螺孔' },
    route: [],
    dueS: BigInt((await cluster.nowS()) + 14 * 86_400),
    supplies: { material: true, delivery: true },
  });
  const ofBuyer = cluster.client(EnquiryService, await tokenOf(cluster, BUYER));

  return (await ofBuyer.openEnquiry({ requestId: id(), order: plates, plantIds: [plantId] })).enquiry!.id;
}

/** After a question, the plant answers with ¥18 for each piece and a fixture of ¥150, and the buyer books that. */
export async function bookPlates(cluster: Cluster): Promise<string> {
  const enquiryId = await askForPlates(cluster);
  const buyer = await tokenOf(cluster, BUYER);
  const ofBuyer = cluster.client(EnquiryService, buyer);
  const planner = await tokenOf(cluster, PLANNER);
  const ofPlant = cluster.client(EnquiryService, planner);

  const say = (token: string, text: string) =>
    cluster.client(EnquiryMessageService, token).sendEnquiryMessage({ requestId: id(), enquiryId, plantId, text });
  await say(planner, QUESTION);
  await say(buyer, REPLY);

  const answer = { route: [step('mill', 480)], fenPerPiece: 1800n, oneOffFen: 15_000n, leadDays: LEAD_DAYS };
  await ofPlant.answerEnquiry({ requestId: id(), enquiryId, plantId, text: '需做一套夹具', ...answer });

  const answered = (await ofBuyer.getEnquiry({ enquiryId })).enquiry!.plants[0].order;
  return (await cluster.client(BookingService, buyer).book({ requestId: id(), order: answered })).booking!.id;
}
