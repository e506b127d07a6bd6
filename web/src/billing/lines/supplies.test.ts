import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { EntryKind, LedgerItemSchema, StatementLineSchema } from '../../gen/millpool/v1/billing_pb';
import { translators } from '../../i18n';
import { suppliesIn } from './supplies';
import { netBill } from './totals';

const ALL = '含材料 512.00、外协 80.00、送货 60.05 Includes material 512.00, outside steps 80.00, delivery 60.05';
const item = (note: string, kind = EntryKind.MACHINING, refersTo = 0n) =>
  create(LedgerItemSchema, { kind, note, refersTo });

test('a note gives the supplies and a correction’s reason', () => {
  expect(suppliesIn(item('含送货 0.50 Includes delivery 0.50; material 9.00; 工时有误'))).toEqual({
    amounts: { materialFen: 0n, outsideStepsFen: 0n, deliveryFen: 50n },
    rest: 'material 9.00; 工时有误',
  });
  expect(suppliesIn(item('含材料费'))).toEqual({ rest: '含材料费' });
  expect(suppliesIn(item(ALL, EntryKind.DISPUTE_CREDIT))).toEqual({ rest: ALL });
});

test('a corrected charge counts its supplies once', () => {
  const lines = [
    { entryId: 1n, amountFen: 100_000n, item: item(ALL) },
    { entryId: 2n, amountFen: -100_000n, item: item(ALL, EntryKind.REVERSAL, 1n) },
    { entryId: 3n, amountFen: 90_000n, item: item(`${ALL}; typo`) },
  ].map((line) => create(StatementLineSchema, line));
  expect(netBill(lines, translators.en)).toEqual([
    ['Machining', 24_795n],
    ['Material', 51_200n],
    ['Outside steps', 8000n],
    ['Delivery', 6005n],
  ]);
});
