import type { MessageInitShape } from '@bufbuild/protobuf';
import { Handover } from '../../src/gen/millpool/v1/fulfilment_terms_pb';
import {
  type AnswerEnquiryRequestSchema,
  EnquiryMessageService,
  EnquiryService,
  EnquiryStage,
} from '../../src/gen/millpool/v1/parts_pb';
import { PurchaseService } from '../../src/gen/millpool/v1/purchase_pb';
import type { Cluster } from './cluster';
import { sample } from './files';
import { addShop, BUYER, CONTACT, drawing, seedRules } from './jobs';
import { id, inDays, order, tokenOf, upload } from './seed';
import { expect } from './test';

/**
 * Asks a plant with one lathe and no price list for finished parts: a sleeve at two quantities, a pin without a blank, and
 * a ring that is heat-treated. Returns the ids of the four records.
 */
export async function seedEnquiry(cluster: Cluster, sleeveRoute: { className: string }[] = []): Promise<string[]> {
  await seedRules(cluster);
  await addShop(cluster, 'jialing', '嘉陵精密', 'lathe');
  const buyer = await tokenOf(cluster, BUYER);
  const model = await upload(cluster, buyer, '轴套.step', Buffer.from(sample('tube.step')));
  const pdf = await upload(cluster, buyer, '图纸.pdf', drawing('A').buffer);

  const sleeve = { ...CONTACT, line: '1', part: '轴套', drawings: [model] };
  const rows = [
    { details: sleeve, route: sleeveRoute, massG: 2400n },
    { details: sleeve, route: sleeveRoute, massG: 2400n, quantity: 100 },
    {
      details: { ...CONTACT, line: '2', part: '销轴', drawings: [pdf], note: '<b>两端倒角</b>' },
      size: undefined,
      massG: 0n,
    },
    {
      details: { ...CONTACT, line: '10', part: '挡圈', drawings: [pdf] },
      route: [{ className: 'lathe', outsideStep: '热处理', waitS: 86_400 }],
      supplies: { material: true, delivery: true, outsideSteps: true },
    },
  ];

  const shared = {
    reference: 'PO-2703',
    material: '45钢',
    route: [],
    dueS: inDays(45),
    supplies: { material: true, delivery: true },
  };
  const ids: string[] = [];
  for (const row of rows) {
    const request = { requestId: id(), order: order({ ...shared, ...row }), plantIds: ['jialing'] };
    ids.push((await cluster.client(EnquiryService, buyer).openEnquiry(request)).enquiry!.id);
  }
  return ids;
}

/** Saves a purchase of plates with material and delivery, and sends it to the plants. Returns its path. */
export async function seedPurchase(cluster: Cluster, names: string[], plantIds: string[]): Promise<string> {
  const buyer = await tokenOf(cluster, BUYER);
  const service = cluster.client(PurchaseService, buyer);
  const drawings = [await upload(cluster, buyer, '图纸.pdf', drawing('A').buffer)];
  const shared = { route: [], quantity: 20, dueS: inDays(60), supplies: { material: true, delivery: true } };
  const rows = names.map((part, index) => ({
    id: index + 1,
    order: order({ ...shared, options: { handover: Handover.DELIVER }, details: { ...CONTACT, part, drawings } }),
  }));

  const { purchase } = await service.savePurchase({ requestId: id(), purchase: { rows } });
  await service.askPlants({ id: purchase!.id, rows: rows.map((row) => ({ rowId: row.id, plantIds })) });
  return `/purchases/${purchase!.id}`;
}

/** A plant's side of enquiries, through the API. */
export async function plantSide(cluster: Cluster, plantId: string) {
  const token = await tokenOf(cluster, `planner@${plantId}.example`);
  const service = cluster.client(EnquiryService, token);
  const messages = cluster.client(EnquiryMessageService, token);

  async function waiting(): Promise<string[]> {
    const { enquiries } = await service.listEnquiries({});
    return enquiries
      .filter(({ isOpen, plants }) => isOpen && plants[0].stage === EnquiryStage.ASKED)
      .map(({ id }) => id);
  }

  /** Answers every enquiry that waits, by default with ¥25 a piece and five days. */
  async function answer(changes: MessageInitShape<typeof AnswerEnquiryRequestSchema> = {}) {
    const terms = { fenPerPiece: 2500n, leadDays: 5, leadDaysConfirmed: true, confirmed: true, ...changes };
    const enquiryIds = await waiting();
    expect(enquiryIds).not.toEqual([]);
    for (const enquiryId of enquiryIds) await service.answerEnquiry({ ...terms, requestId: id(), enquiryId, plantId });
  }

  async function ask(text: string) {
    const [enquiryId] = await waiting();
    await messages.sendEnquiryMessage({ requestId: id(), enquiryId, plantId, text });
  }

  return { waiting, answer, ask };
}
