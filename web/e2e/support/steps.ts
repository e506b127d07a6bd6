/** Takes a booking further through the API, so that a test spends its time on the step that it is about. */

import { Action, FulfilmentService } from '../../src/gen/millpool/v1/fulfilment_pb';
import { ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import type { Cluster } from './cluster';
import { addShop, BUYER, trackedOrder } from './jobs';
import { book, id, step, tokenOf } from './seed';
import { expect } from './test';

export const [TURNER, MILLER] = ['planner@jialing.example', 'planner@beibei.example'];

/** The steps of a booking that is turned at 嘉陵精密 and milled at 北碚机械. The parties are tokens. */
export function stepsOf(cluster: Cluster, bookingId: string, buyer: string, plants: [string, string]) {
  const stored = async (token = buyer) =>
    (await cluster.client(FulfilmentService, token).getFulfilment({ bookingId })).fulfilment!;

  /** Acts on the first subject that offers the action, as soon as one does. */
  const perform = async (token: string, action: Action, fields = {}) => {
    const find = async () => {
      const { jobs, transfers, rejections, lots } = await stored(token);
      return [...jobs, ...transfers, ...rejections, ...lots].find(({ actions }) => actions.includes(action))?.id;
    };
    await expect.poll(find, Action[action]).toBeDefined();
    const subjectId = await find();
    await cluster.client(FulfilmentService, token).act({ requestId: id(), bookingId, action, subjectId, ...fields });
    return subjectId;
  };
  const work = (operation: 0 | 1, event: 'started' | 'finished' | 'progress', piecesGood = 20) =>
    cluster.client(ShopFloorService, plants[operation]).reportWork({
      requestId: id(),
      machineId: ['jialing-lathe-1', 'beibei-mill-1'][operation],
      report: { case: event, value: { bookingId, operation, piecesGood } },
      confirmed: true,
    });
  return { stored, perform, work };
}

/** Adds the two plants, which accept by themselves, and books 20 shafts. */
export async function bookShafts(cluster: Cluster, { outsideStep = '', firstArticle = false } = {}) {
  const turner = await tokenOf(cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'lathe', 100));
  const miller = await tokenOf(cluster, await addShop(cluster, 'beibei', '北碚机械', 'mill', 90));
  const [buyer, order] = [await tokenOf(cluster, BUYER), trackedOrder()];
  const { id: bookingId } = await book(cluster, buyer, {
    ...order,
    options: { ...order.options, firstArticle },
    reference: 'PO-2701 传动轴',
    route: [{ ...step('lathe', 180), outsideStep, waitS: outsideStep ? 3600 : 0 }, step('mill', 360)],
  });
  const steps = stepsOf(cluster, bookingId, buyer, [turner, miller]);
  /** Starts and finishes an operation. */
  const make = async (operation: 0 | 1, pieces = 20) => {
    await steps.work(operation, 'started');
    await steps.work(operation, 'finished', pieces);
  };
  return { bookingId, buyer, turner, miller, make, ...steps };
}
