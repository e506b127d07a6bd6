import { create, fromJsonString } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { Handover, MaterialSupply, OrderOptionsSchema } from '../../gen/millpool/v1/fulfilment_terms_pb';
import { PurchaseSchema } from '../../gen/millpool/v1/purchase_pb';
// A purchase as the code of release 0.3.0 (3c73d27) saves it. Never edit it.
import RELEASED from './fixtures/release-0.3.0.json?raw';
import { SuppliesSchema } from '../../gen/millpool/v1/supplies_pb';
import { contentOf, storedRowOf } from './stored';

const purchase = fromJsonString(PurchaseSchema, RELEASED);

test('the rows of release 0.3.0 open as they were typed', () => {
  const { rows } = contentOf(purchase);

  expect(rows).toMatchObject(purchase.rows.map(({ form }) => JSON.parse(form).row));
  expect(rows[3]).toMatchObject({ draft: { quantity: '约20' }, requirements: { roughness: 'Ra 1.6' } });
});

test('the rows of release 0.3.0 still mean the same orders', () => {
  const saved = contentOf(purchase).rows.map((row) => storedRowOf(row, { materials: [] }));

  // The stored orders leave out the supplies that were ticked, and who sends the material and the parts.
  const ticked = [
    { material: true, delivery: true, outsideSteps: true },
    { material: true, delivery: true },
    { material: true },
  ];
  const orders = purchase.rows.map(({ order }, index) => {
    const supplies = ticked[index] && create(SuppliesSchema, ticked[index]);
    const materialSupply = supplies ? MaterialSupply.UNSPECIFIED : MaterialSupply.BUYER_SENDS;
    const options = { ...create(OrderOptionsSchema, order!.options), materialSupply, handover: Handover.DELIVER };

    // A typed date is read in the browser's time zone.
    return { ...order, options, supplies, dueS: expect.any(BigInt) };
  });
  expect(saved.map(({ order }) => order)).toEqual(orders);
  expect(saved.map(({ quantities }) => quantities)).toEqual(purchase.rows.map(({ quantities }) => quantities));
});
