import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OrderSchema } from '../../gen/millpool/v1/booking_pb';
import { OrderRowSchema } from '../../gen/millpool/web/v1/web_pb';
import { newRow } from '../model/row';
import { storedRowOf } from '../model/stored';
import { linesOf } from './lines';
import { commonNumber, isPricedByPlant, seedOf } from './repeats';

test('a line without minutes becomes a row without a route, with its quantity and date', () => {
  const known = { quantity: 20, material: '45钢', dueS: 1_900_000_000n, details: { part: '甲' } };
  const rows = [0, 60].map((runSPerPiece) =>
    create(OrderRowSchema, { order: { ...known, route: [{ className: 'lathe', runSPerPiece }] } }),
  );
  expect(linesOf(rows, [], []).map(isPricedByPlant)).toEqual([true, false]);

  const { order } = storedRowOf(newRow(1, seedOf(rows[0]!.order!)), { materials: [] });
  expect(order).toMatchObject({ ...known, route: [] });
});

test.each([
  [['PO 7'], 'PO 7'],
  [['PO 7 zx-1', 'PO 7 ZX-1 #20'], 'PO 7'],
  [['PO 7', 'PO 8'], ''],
  [['ZX-1-0a1b2c3d4e-1'], ''],
])('the references %j have the order number %j', (references, number) => {
  const orders = references.map((reference) => create(OrderSchema, { reference, details: { part: 'ZX-1' } }));
  expect(commonNumber(orders)).toBe(number);
});
