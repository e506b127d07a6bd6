import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { ChargeKind, EntryKind, StatementLineSchema } from '../../gen/millpool/v1/billing_pb';
import { LineKind } from '../../gen/millpool/v1/booking_pb';
import { translators } from '../../i18n';
import { netAmounts, netBill, reversedEntries, splitOf, standingLines } from './totals';

const line = (entryId: bigint, kind: EntryKind, memberId: string, amountFen: bigint, refersTo = 0n) =>
  create(StatementLineSchema, { entryId, amountFen, item: { kind, memberId, refersTo } });

const lines = [
  line(1n, EntryKind.MACHINING, 'a', 1000n),
  line(2n, EntryKind.TRANSPORT, 'b', 300n),
  line(3n, EntryKind.MACHINING, 'b', 2000n),
  line(4n, EntryKind.REVERSAL, 'a', -1000n, 1n),
  line(5n, EntryKind.MACHINING, 'a', 800n, 1n),
  line(6n, EntryKind.DISPUTE_CREDIT, 'b', -100n, 2n),
  line(7n, EntryKind.LATE_CREDIT, '', -50n),
];

test('adjustments count towards the work or trip that they adjust', () => {
  expect(splitOf(lines)).toEqual({
    members: new Map([
      ['a', 800n],
      ['b', 2000n],
    ]),
    transportFen: 200n,
    otherFen: -50n,
  });
});

test('a credit does not mark its line as reversed', () => {
  expect([...reversedEntries(lines)]).toEqual([1n]);
});

test('only an exact reversal is left out with its entry', () => {
  const partial = line(8n, EntryKind.REVERSAL, 'b', -200n, 2n);
  expect(standingLines([...lines, partial]).map(({ entryId }) => entryId)).toEqual([2n, 3n, 5n, 6n, 7n, 8n]);
});

test('a bill names precise kinds, and counts the supplies of a corrected charge once', () => {
  const detail = { kind: ChargeKind.MACHINING, included: [{ kind: LineKind.MATERIAL, fen: 512n }] };
  const entries = [
    { entryId: 1n, amountFen: 1000n, item: { kind: EntryKind.MACHINING }, detail },
    { entryId: 2n, amountFen: -1000n, item: { kind: EntryKind.REVERSAL, refersTo: 1n }, detail },
    { entryId: 3n, amountFen: 900n, item: { kind: EntryKind.MACHINING }, detail },
    { entryId: 4n, amountFen: 120n, item: { kind: EntryKind.ONE_OFF_COST }, detail: { kind: ChargeKind.OVERTIME } },
    { entryId: 5n, amountFen: 70n, item: { kind: EntryKind.ONE_OFF_COST, note: '加班费另议' } },
    { entryId: 6n, amountFen: -50n, item: { kind: EntryKind.SCRAP_CREDIT }, detail: { kind: ChargeKind.MATERIAL } },
  ].map((entry) => create(StatementLineSchema, entry));

  expect(netBill(entries, translators.en)).toEqual([
    ['Machining', 388n],
    ['Material', 512n],
    ['Overtime premium', 120n],
    ['One-off cost', 70n],
    ['Credit for scrap · Material', -50n],
  ]);
});

test('a net bill has no line for a reversal', () => {
  expect(netAmounts(lines, ({ item }) => EntryKind[item!.kind])).toEqual([
    ['MACHINING', 2800n],
    ['TRANSPORT', 300n],
    ['DISPUTE_CREDIT', -100n],
    ['LATE_CREDIT', -50n],
  ]);
});
