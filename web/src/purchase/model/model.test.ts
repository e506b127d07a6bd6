import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OrderSchema } from '../../gen/millpool/v1/booking_pb';
import { type PurchaseRow, PurchaseSchema } from '../../gen/millpool/v1/purchase_pb';
import { TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { type Draft, emptyDraft, machineStep } from '../../orders/form/draft';
import { purchaseIdOf } from '../paths';
import { groupByPart } from './files';
import { merge } from './merge';
import { repeatOf } from './repeat';
import { newRow, type Row, withDraft } from './row';
import { contentOf, storedRowOf } from './stored';

const ALLIANCE = { materials: [] };
const row = (id: number, draft: Partial<Draft> = {}) => newRow(id, { draft: { ...emptyDraft(), ...draft } });
const content = (...rows: Row[]) => ({ number: '', note: '', rows });
const reread = (stored: PurchaseRow) => contentOf(create(PurchaseSchema, { rows: [stored] })).rows[0];
const drawing = (name: string) => ({ name, sha256: name, bytes: 1 });

test.each([
  ['a.step b.step Ａ.PDF', ['a.step Ａ.PDF', 'b.step']],
  ['v1.2.step v1.3.step v1.2.prt.7', ['v1.2.step v1.2.prt.7', 'v1.3.step']],
  ['O1001 a.step O2001.nc', ['a.step O1001 O2001.nc']],
  ['a.step ab.step ab-op1.nc O1 O2', ['a.step', 'ab.step ab-op1.nc', 'O1 O2']],
])('the files %s are grouped by part', (names, parts) => {
  const groups = groupByPart(names.split(' ').map((name) => ({ name })));
  expect(groups.map((group) => group.map(({ name }) => name).join(' '))).toEqual(parts);
});

test('edits of one row merge by field and by file', () => {
  const base = row(1);
  const mine = withDraft(base, { quantity: '5', note: 'mine', drawings: [drawing('a')] });
  const theirs = withDraft(base, { material: '6061', note: 'theirs', drawings: [drawing('b')] });

  expect(merge(content(base), content(mine), content(theirs)).rows).toMatchObject([
    { draft: { quantity: '5', material: '6061', note: 'mine', drawings: [drawing('b'), drawing('a')] } },
  ]);
});

test('rows that were added under one id both stay, and so does a removed row that was edited', () => {
  const [removed, edited, mine, theirs] = [1, 2, 3, 3].map((id) => row(id));
  const changed = withDraft(edited, { quantity: '7' });

  expect(merge(content(removed, edited), content(removed, changed, mine), content(theirs)).rows).toEqual([
    theirs,
    changed,
    { ...mine, id: 4 },
  ]);
});

test('unfinished input comes back as typed, and stays out of the order', () => {
  const typed = row(1, { quantity: '二十', length: '15' });
  const stored = storedRowOf(typed, ALLIANCE);

  expect(reread(stored)).toEqual(typed);
  expect(stored.order).toMatchObject({ quantity: 0, route: [], size: undefined });
});

test('another client’s order wins over an outdated or foreign form, and is sent back unchanged', () => {
  const stored = storedRowOf(row(1, { quantity: '20' }), ALLIANCE);
  for (const form of [stored.form, '', 'null', '{"version":1}']) {
    const changed = { ...stored, form, order: { ...stored.order!, quantity: 30 } };
    expect(reread(changed).draft.quantity).toBe('30');
    expect(storedRowOf(reread(changed), ALLIANCE, changed)).toEqual(changed);
  }
});

test('requirements reach the plant, and a tolerance limits the last operation', () => {
  const steps = [machineStep({ runMin: '3' }), machineStep({ runMin: '4' })];
  const requirements = { finish: '发黑', roughness: '', threads: '', tolerance: '0.02 mm' };

  expect(storedRowOf({ ...row(1, { steps, note: '去毛刺' }), requirements }, ALLIANCE).order).toMatchObject({
    details: { note: '表面处理 Finish: 发黑\n公差 Tolerance: 0.02 mm\n去毛刺' },
    route: [{ toleranceUm: 0 }, { toleranceUm: 20 }],
  });
});

test('a program’s time becomes the buyer’s when it is typed over', () => {
  const step = machineStep({ runMin: '3', program: { name: 'O1', cycleMs: 150_000 } });
  const read = withDraft(row(1), { steps: [step] });

  expect(withDraft(read, { quantity: '9' }).timesSource).toBe(TimesSource.NC_PROGRAM);
  expect(withDraft(read, { steps: [{ ...step, runMin: '1' }] }).timesSource).toBe(TimesSource.BUYER);
});

const BOOKED = create(OrderSchema, {
  quantity: 20,
  route: [{ className: 'mill', runSPerPiece: 480 }],
  details: { note: '去毛刺', contactPhone: '023', drawings: [{ name: 'a.step', sha256: 'a' }] },
  options: { firstArticle: true, preferredPlantIds: ['jialing'], answer: { plantId: 'jialing' } },
  supplies: { material: true, delivery: true },
});

test('a part that a plant priced is bought again with the same work, and no route or plant', () => {
  const repeated = newRow(1, repeatOf(BOOKED, true));

  expect(repeated.measured).toBe('a');
  expect(storedRowOf(repeated, ALLIANCE).order).toMatchObject({
    quantity: 20,
    route: [],
    details: { note: '去毛刺', contactPhone: '023', drawings: [{ sha256: 'a' }] },
    options: { firstArticle: true, preferredPlantIds: [] },
    supplies: { material: true, delivery: true },
  });
});

test('any other part is bought again with its minutes', () => {
  expect(repeatOf(BOOKED, false)).toMatchObject({
    draft: { steps: [{ runMin: '8' }], options: { preferredPlantIds: ['jialing'] } },
    timesSource: TimesSource.EARLIER_ORDER,
  });
});

test.each([
  ['P20270104-001/2', 'PO-1', 'P20270104-001'],
  ['10', 'P20270104-001', 'P20270104-001'],
  ['', 'P20270104-001', undefined],
  ['10', 'PO-1', undefined],
])('an order with the line "%s" and the reference "%s" belongs to %s', (line, reference, id) => {
  expect(purchaseIdOf(create(OrderSchema, { reference, details: { line } }))).toBe(id);
});
