/** What an order costs now: its parts, and each amount beside them by name. */

import { EntryKind, type StatementLine } from '../gen/millpool/v1/billing_pb';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import type { Translate } from '../i18n';
import type { Extra } from '../quotations/extras';
import { amountOf } from './amountColumn';
import { priceParts } from './unitPrice';

/** The ledger rounds each charge of a short delivery by itself. */
const ROUNDING_FEN = 5n;
const NO_PRICE = { partsFen: 0n, freightFen: 0n, oneOffFen: 0n, overtimeFen: 0n };

/** They add up to the order's total. */
export interface Amounts {
  /** The unit price times the pieces that are paid for. */
  partsFen: bigint;
  freightFen: bigint;
  oneOffFen: bigint;
  overtimeFen: bigint;
  lateCreditFen: bigint;
  otherFen: bigint;
}

/** The good pieces of a short delivery. */
export function piecesGoodOf({ status, delivery, order }: Booking): number | undefined {
  const isShort = status === BookingStatus.COMPLETED && delivery && delivery.piecesGood < order!.quantity;
  return isShort ? delivery.piecesGood : undefined;
}

function lateCreditOf(lines: StatementLine[]): bigint {
  const credits = lines.filter(({ item }) => item!.kind === EntryKind.LATE_CREDIT);
  const reversals = lines.filter(
    ({ item }) => item!.kind === EntryKind.REVERSAL && credits.some(({ entryId }) => entryId === item!.refersTo),
  );

  return [...credits, ...reversals].reduce((fen, { amountFen }) => fen + amountFen, 0n);
}

/** Without the order's ledger `lines`, a late credit is among the other amounts. */
export function amountsOf(booking: Booking, lines: StatementLine[] = []): Amounts {
  const isCalledOff = booking.status === BookingStatus.CANCELLED || booking.status === BookingStatus.EXPIRED;
  const price = isCalledOff ? undefined : booking.promise?.price;
  const agreed = price ? priceParts(price) : NO_PRICE;

  const ordered = BigInt(Math.max(booking.order!.quantity, 1));
  const good = BigInt(piecesGoodOf(booking) ?? ordered);
  const paidOf = (fen: bigint): bigint => (2n * fen * good + ordered) / (2n * ordered);
  const named = {
    ...agreed,
    partsFen: paidOf(agreed.partsFen),
    freightFen: paidOf(agreed.freightFen),
    lateCreditFen: lateCreditOf(lines),
  };

  const restFen = Object.values(named).reduce((rest, fen) => rest - fen, BigInt(amountOf(booking)));
  const isRounding = good < ordered && -ROUNDING_FEN <= restFen && restFen <= ROUNDING_FEN;
  return isRounding ? { ...named, partsFen: named.partsFen + restFen, otherFen: 0n } : { ...named, otherFen: restFen };
}

/** The sums beside the parts that are not zero, under the statement's names. */
export function namedExtras(all: Partial<Amounts>[], t: Translate): Extra[] {
  const names: [keyof Amounts, string][] = [
    ['freightFen', t('Freight', '运费')],
    ['oneOffFen', t('One-off costs', '一次性费用')],
    ['overtimeFen', t('Overtime', '加班费')],
    ['lateCreditFen', t('Late credit', '延期赔偿')],
    ['otherFen', t('Fees and credits', '其他增减')],
  ];

  return names
    .map(([kind, name]) => ({ name, fen: all.reduce((fen, amounts) => fen + (amounts[kind] ?? 0n), 0n) }))
    .filter(({ fen }) => fen !== 0n);
}
