import { EnquiryService } from '../../src/gen/millpool/v1/parts_pb';
import type { Cluster } from './cluster';
import { sample } from './files';
import { addShop, BUYER, CONTACT, drawing, seedRules } from './jobs';
import { id, inDays, order, tokenOf, upload } from './seed';

/**
 * Asks a plant with one lathe and no price list for finished parts: a sleeve at two quantities, a pin without a blank, and
 * a ring that is heat-treated. Returns the ids of the four records.
 */
export async function seedEnquiry(cluster: Cluster): Promise<string[]> {
  await seedRules(cluster);
  await addShop(cluster, 'jialing', '嘉陵精密', 'lathe');
  const buyer = await tokenOf(cluster, BUYER);
  const model = await upload(cluster, buyer, '轴套.step', Buffer.from(sample('tube.step')));
  const pdf = await upload(cluster, buyer, '图纸.pdf', drawing('A').buffer);

  const sleeve = { ...CONTACT, line: '1', part: '轴套', drawings: [model] };
  const rows = [
    { details: sleeve },
    { details: sleeve, quantity: 100 },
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
