import { BillingService } from '../../src/gen/millpool/v1/billing_pb';
import { PauseRule } from '../../src/gen/millpool/v1/booking_pb';
import { ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import type { Cluster } from './cluster';
import { addShop, BUYER, seedRules } from './jobs';
import { book, id, inDays, tokenOf } from './seed';

/** A part that ran 50% longer than booked. Returns its repeat order, and the login of the member that lost both on price. */
export async function seedOverrun(cluster: Cluster) {
  await seedRules(cluster);
  const plant = await tokenOf(cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'mill', 120));
  const costlier = await addShop(cluster, 'banan', '巴南机械', 'mill', 124);
  const buyer = await tokenOf(cluster, BUYER);
  const route = [{ className: 'mill', runSPerPiece: 180, pause: PauseRule.BETWEEN_PIECES }];
  const order = { route, details: { part: '支架 A-1' }, options: { fixPlants: true }, dueS: inDays(45) };
  const { id: bookingId, assignments } = await book(cluster, buyer, order);
  const { machineId, changeoverS } = assignments[0]!;
  const report = { case: 'finished', value: { bookingId, piecesGood: 20 } } as const;
  await cluster.client(ShopFloorService, plant).reportWork({ requestId: id(), machineId, report, confirmed: true });
  await cluster
    .client(BillingService, plant)
    .correctUsage({ requestId: id(), bookingId, setupS: changeoverS, runS: 5400, reason: '工时记录' });
  const repeat = await book(cluster, buyer, order);
  return { repeat, costlier };
}
