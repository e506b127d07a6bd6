import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import { type PurchaseRow, PurchaseRowSchema, PurchaseSchema } from '../../gen/millpool/v1/purchase_pb';
import { TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { type Draft, emptyDraft, machineStep } from '../../orders/form/draft';
import { groupByPart } from './files';
import { merge } from './merge';
import { copyOf } from './repeat';
import { newRow, type Row, withDraft } from './row';
import { contentOf, storedRowOf } from './stored';

const ALLIANCE = { materials: [], rules: undefined };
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

test.each([
  [5000n, ''],
  [0n, '8'],
])('a row booked at a fixed price of %s fen is bought again with the minutes "%s"', (fenPerPiece, runMin) => {
  const order = { quantity: 20, route: [{ runSPerPiece: 480 }] };
  const stored = create(PurchaseRowSchema, {
    booking: {},
    enquiries: [{ plants: [{ stage: EnquiryStage.BOOKED, fenPerPiece, order }] }],
  });
  const booked = row(1, { quantity: '20', steps: [machineStep({ runMin: '1', lotMin: '5' })] });

  expect(copyOf(booked, stored).draft).toMatchObject({ quantity: '20', steps: [{ runMin, lotMin: '' }] });
});
