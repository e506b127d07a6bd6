import { EntryKind, type LedgerItem } from '../../gen/millpool/v1/billing_pb';
import type { Amounts } from '../../orders/supplies';

const NOTE = /^含(?:(?:材料|外协|送货) [\d.]+、?)+ Includes ((?:[a-z ]+ \d+\.\d\d(?:, )?)+)(?:$|; )/;

/** The supplies within a machining charge, which the ledger lists only in its note, and the rest of that note. */
export function suppliesIn({ kind, note }: LedgerItem): { amounts?: Amounts; rest: string } {
  const [whole, list] = ([EntryKind.MACHINING, EntryKind.REVERSAL].includes(kind) && NOTE.exec(note)) || [];
  if (!whole || !list) return { rest: note };
  const fen = (name: string): bigint => BigInt(new RegExp(`${name} ([\\d.]+)`).exec(list)?.[1]?.replace('.', '') ?? 0);
  return {
    amounts: { materialFen: fen('material'), outsideStepsFen: fen('outside steps'), deliveryFen: fen('delivery') },
    rest: note.slice(whole.length),
  };
}
