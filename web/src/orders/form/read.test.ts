import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { BookingSchema, OrderSchema, PauseRule } from '../../gen/millpool/v1/booking_pb';
import { CatalogueEntrySchema } from '../../gen/millpool/v1/catalogue_pb';
import { MaterialSupply } from '../../gen/millpool/v1/fulfilment_terms_pb';
import { translators } from '../../i18n';
import { stockText } from '../stock';
import { type Draft, draftOf, emptyDraft, machineStep, referenceWithPart, reorderOf } from './draft';
import { estimateMassKg, searchCatalogue } from './materials';
import { fieldOf, readDraft } from './read';

const materials = [
  { id: 'aluminium', aliases: ['铝合金'] },
  { id: '6061', group: 'aluminium' },
  { id: 'steel', aliases: ['钢'] },
  { id: '10', group: 'steel' },
].map((entry) => create(CatalogueEntrySchema, entry));

const draft: Draft = {
  ...emptyDraft(),
  ...{ material: '6061-T6', length: '150', width: '80', height: '24.2', quantity: '１，２００' },
  steps: [
    { kind: 'outside', name: 'forging', waitHours: '24' },
    machineStep({ runMin: '0.125', toleranceMm: '0.02' }),
    { kind: 'outside', name: 'hardening', waitHours: '12' },
    { kind: 'outside', name: 'tempering', waitHours: '1.5' },
    machineStep({ className: 'grinder', lotMin: '10' }),
  ],
};
const read = (changes: Partial<Draft> = {}) => readDraft({ ...draft, ...changes }, materials, translators.en);

test('typed units become API units, and outside steps become waits', () => {
  expect(read().order).toMatchObject({
    quantity: 1200,
    size: { xMm: 150, yMm: 80, zMm: 25 },
    massG: 784n,
    waitBeforeS: 86_400,
    route: [
      { runMsPerPiece: 7500, setupS: 1800, toleranceUm: 20, waitS: 48_600, outsideStep: 'hardening + tempering' },
      { className: 'grinder', runSPerPiece: 0, runSPerLot: 600 },
    ],
  });
});

test('an order survives a round trip through a draft exactly', () => {
  const order = read().order!;
  order.dueS -= 12_345n;
  Object.assign(order.route[0], { setupS: 1001, runMsPerPiece: 7001, waitS: 61 });
  expect(readDraft(draftOf(order), materials, translators.en).order).toEqual(order);
});

test('missing and wrong fields are named, and give no order', () => {
  const { order, missing, errors } = read({ quantity: '2.5', width: '', budget: '-1' });
  expect([order, missing, Object.keys(errors)]).toEqual([undefined, ['width'], ['quantity', 'budget']]);
});

test('a field takes its own symbols, and names others', () => {
  const { order } = read({ shape: 'round', diameter: 'Φ60', quantity: '20件', budget: '120元' });
  expect(order).toMatchObject({ size: { yMm: 60 }, massG: 1145n, quantity: 20, budgetFen: 12_000n });
  expect(read({ width: 'Φ60' }).errors.width).toContain('“Φ”');
});

test('round stock of an unknown material weighs as steel', () => {
  expect(estimateMassKg({ ...draft, material: '?', shape: 'round', diameter: '60', length: '180' }, materials)).toBe(
    3.995,
  );
});

test('a stored operation that states no rule keeps the one that it has', () => {
  const { steps } = draftOf(create(OrderSchema, { route: [{}, { splittable: true }, { pause: PauseRule.NEVER }] }));
  const { ANYWHERE, NEVER } = PauseRule;

  expect(steps).toMatchObject([{ pause: NEVER }, { pause: ANYWHERE }, { pause: NEVER }]);
});

test('a search for a group finds its grades', () => {
  expect(searchCatalogue('铝', materials).map(({ id }) => id)).toEqual(['aluminium', '6061']);
});

test('API paths skip outside steps', () => {
  const paths = ['order.route[1].setup_s', 'order.route[0].wait_s', 'order.details.note', 'terms.price_max_fen'];
  expect(paths.map((path) => fieldOf(path, draft))).toEqual([
    'steps.4.setupMin',
    'steps.2.waitHours',
    'note',
    undefined,
  ]);
});

test('an amendment keeps round stock, the part number and the options', () => {
  const options = { firstArticle: true, excludedMembers: ['rival'] };
  const order = read({ shape: 'round', diameter: '60', lengthAxis: 2, part: 'Z-1', line: '20', options }).order!;
  expect(order).toMatchObject({ size: { xMm: 60, zMm: 150 }, details: { part: 'Z-1', line: '20' }, options });
  expect(stockText(order)).toBe('Φ60 × 150 mm');
  expect(readDraft(draftOf(order), materials, translators.en).order).toEqual(order);
});

test('supplies replace the buyer’s material, and survive a repeat', () => {
  const orderOf = (given: Draft) => readDraft(given, materials, translators.en).order!;
  const supplies = { material: true, outsideSteps: true, delivery: true };
  const supplied = { ...draft, supplies, options: { materialSupply: MaterialSupply.BUYER_SENDS } };
  expect(orderOf(supplied).options!.materialSupply).toBe(MaterialSupply.UNSPECIFIED);
  expect(orderOf(reorderOf(orderOf(supplied))).supplies).toMatchObject(supplies);
});

test.each([
  ['PO #1 底板', '盖板 ', 'PO #1 盖板'],
  ['PO #1 底板 #20', '盖板', 'PO #1 盖板 #20'],
  ['PO #1 底板', '', 'PO #1'],
])('the imported line %s stays in its purchase as part "%s"', (reference, part, expected) => {
  const booking = create(BookingSchema, { purchaseNumber: 'PO #1', order: { reference, details: { line: '20' } } });
  expect(referenceWithPart(booking, part)).toBe(expected);
});
