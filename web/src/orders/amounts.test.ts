import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { EntryKind, StatementLineSchema } from '../gen/millpool/v1/billing_pb';
import { BookingSchema, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { translators } from '../i18n';
import { amountsOf, namedExtras } from './amounts';

const CREDITS = [
  { entryId: 1n, amountFen: -4000n, item: { kind: EntryKind.LATE_CREDIT } },
  { entryId: 2n, amountFen: 4000n, item: { kind: EntryKind.REVERSAL, refersTo: 1n } },
  { entryId: 3n, amountFen: -1625n, item: { kind: EntryKind.LATE_CREDIT } },
].map((fields) => create(StatementLineSchema, fields));

/** The parts and the named amounts of 20 flanges for ¥907.36 and ¥108.13 of freight. */
function shown(status: BookingStatus, chargedFen?: bigint, piecesGood = 20, lines = CREDITS): unknown[] {
  const promise: MessageInitShape<typeof BookingSchema>['promise'] = {
    price: { totalFen: 101_549n, transportFen: 10_813n },
  };
  const booking = { status, chargedFen, promise, order: { quantity: 20 }, delivery: { piecesGood } };
  const amounts = amountsOf(create(BookingSchema, booking), lines);

  return [amounts.partsFen, ...namedExtras([amounts], translators.en).map(({ name, fen }) => `${name} ${fen}`)];
}

test('freight and a late credit stand beside the parts, before and after billing', () => {
  expect(shown(BookingStatus.CONFIRMED, undefined, 20, [])).toEqual([90_736n, 'Freight 10813']);
  expect(shown(BookingStatus.COMPLETED, 99_924n)).toEqual([90_736n, 'Freight 10813', 'Late credit -1625']);
});

test('refunded pieces leave the amount, and are not taken for a late credit', () => {
  expect(shown(BookingStatus.COMPLETED, 89_770n, 18)).toEqual([81_663n, 'Freight 9732', 'Late credit -1625']);
});

test('a cancelled order has only its fee', () => {
  expect(shown(BookingStatus.CANCELLED, 5000n, 0, [])).toEqual([0n, 'Fees and credits 5000']);
});
