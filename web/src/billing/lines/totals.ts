import { ChargeKind, EntryKind, type StatementLine } from '../../gen/millpool/v1/billing_pb';
import type { Translate } from '../../i18n';
import { lineName } from '../../orders/priceLines';
import { entryName, kindName } from './describe';

const REVERSALS = [EntryKind.REVERSAL, EntryKind.PAYMENT_REVERSAL, EntryKind.CREDIT_REVERSAL];

/** The entries that a later one of these lines takes back. */
export function reversedEntries(lines: StatementLine[]): Set<bigint> {
  return new Set(lines.filter(({ item }) => REVERSALS.includes(item!.kind)).map(({ item }) => item!.refersTo));
}

/** The lines without each pair of an entry and its exact reversal. They have the same total. */
export function standingLines(lines: StatementLine[]): StatementLine[] {
  const amounts = new Map(lines.map(({ entryId, amountFen }) => [entryId, amountFen]));
  const pairs = lines
    .filter(({ item, amountFen }) => item!.kind === EntryKind.REVERSAL && amounts.get(item!.refersTo) === -amountFen)
    .flatMap(({ entryId, item }) => [entryId, item!.refersTo]);
  return lines.filter(({ entryId }) => !pairs.includes(entryId));
}

/** The net amount under each name. A reversal counts under the name of the entry that it takes back. */
export function netAmounts(lines: StatementLine[], nameOf: (line: StatementLine) => string): [string, bigint][] {
  const entries = new Map(lines.map((line) => [line.entryId, line]));
  const amounts = new Map<string, bigint>();
  for (const line of lines) {
    const { item, amountFen } = line;
    const name = nameOf((REVERSALS.includes(item!.kind) && entries.get(item!.refersTo)) || line);
    amounts.set(name, (amounts.get(name) ?? 0n) + amountFen);
  }
  return [...amounts].filter(([, fen]) => fen !== 0n);
}

/** The net amounts by name, with supplies apart from the machining charges that contain them. */
export function netBill(lines: StatementLine[], t: Translate): [string, bigint][] {
  const machining = kindName(EntryKind.MACHINING, t);
  const bill = new Map([[machining, 0n]]);
  const add = (name: string, fen: bigint): void => void bill.set(name, (bill.get(name) ?? 0n) + fen);
  for (const { detail } of standingLines(lines).filter(({ item }) => item!.kind === EntryKind.MACHINING)) {
    for (const { kind, fen } of detail?.included ?? []) {
      add(lineName(kind, t), fen);
      add(machining, -fen);
    }
  }
  const nameOf = ({ item, detail }: StatementLine): string => entryName(item!.kind, detail, t);
  for (const [name, fen] of netAmounts(lines, nameOf)) add(name, fen);
  return [...bill].filter(([, fen]) => fen !== 0n);
}

export interface Split {
  members: Map<string, bigint>;
  transportFen: bigint;
  /** Credits that name no member. */
  otherFen: bigint;
}

/** A booking's charges by whose work they are for. An adjustment of a trip counts as transport. */
export function splitOf(lines: StatementLine[]): Split {
  const split: Split = { members: new Map(), transportFen: 0n, otherFen: 0n };
  const trips = new Set<bigint>();
  for (const { entryId, amountFen, item, detail } of lines) {
    const { kind, refersTo, memberId } = item!;
    const isTrip = kind === EntryKind.TRANSPORT && detail?.kind !== ChargeKind.DELIVERY;
    if (isTrip || trips.has(refersTo)) {
      trips.add(entryId);
      split.transportFen += amountFen;
    } else if (memberId) split.members.set(memberId, (split.members.get(memberId) ?? 0n) + amountFen);
    else split.otherFen += amountFen;
  }
  return split;
}
