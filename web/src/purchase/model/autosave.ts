import { equals } from '@bufbuild/protobuf';
import { isTransient, type Problem, problemOf } from '../../api/problem';
import { newRequestId } from '../../api/useWrite';
import { type Purchase, type PurchaseRow, PurchaseSchema } from '../../gen/millpool/v1/purchase_pb';
import { load, save } from '../../lib/storage';
import { Store } from '../../lib/store';
import { purchaseService } from '../api';
import { isSame, merge } from './merge';
import type { Alliance } from './reading';
import { type Content, draftAfter, newRow, type Row } from './row';
import { contentOf, storedRowOf } from './stored';

const TYPING_MS = 500;
const RETRY_MS = 3000;

/** What the browser keeps until the server has it. */
interface Edits {
  /** Creates the purchase once. */
  requestId: string;
  /** The last content that the server is known to have had. */
  base: Content;
  content: Content;
  /** A save whose outcome is unknown. It is repeated before any later edit is sent. */
  sent?: Content;
}

export interface SaveState extends Edits {
  /** Absent until it is created or loaded. */
  purchase?: Purchase;
  problem?: Problem;
}

export function isSaved({ base, content, sent }: Edits): boolean {
  return !sent && isSame(base, content);
}

function storageKey(owner: string, slot: string): string {
  return `purchase.v1.${owner}.${slot}`;
}

function blankEdits({ offered }: Alliance): Edits {
  const content = { number: '', note: '', rows: [newRow(1, { draft: draftAfter(undefined, offered) })] };
  return { requestId: newRequestId(), base: content, content };
}

/** Takes booked rows, and with them the number, from the server, since neither can change any more. */
function withBooked(content: Content, theirs: Content, purchase: Purchase): Content {
  const booked = theirs.rows.filter((_, index) => purchase.rows[index]!.booking);
  if (booked.length === 0) return content;

  const rows = new Map([...content.rows, ...booked].map((row) => [row.key, row]));
  return { ...content, number: theirs.number, rows: [...rows.values()] };
}

/** A purchase that saves itself shortly after each edit. Edits outlast a reload, an outage and a colleague's save. */
export class Autosave extends Store<SaveState> {
  private timer?: ReturnType<typeof setTimeout>;
  private running?: Promise<void>;
  private savesStarted = 0;

  /** `slot` is the purchase's id, or a name for one that has none yet. */
  constructor(
    private readonly owner: string,
    private slot: string,
    public alliance: Alliance,
  ) {
    super(load<Edits>('localStorage', storageKey(owner, slot)) ?? blankEdits(alliance));
    if (!slot.startsWith('P')) this.saveAfter(TYPING_MS);
  }

  change(changes: Partial<Content>): void {
    this.update({ content: { ...this.get().content, ...changes } });
    this.saveAfter(TYPING_MS);
  }

  /** Fills a purchase that has no edits yet. */
  begin(content: Content, requestId: string): void {
    if (this.get().purchase || !isSaved(this.get())) return;

    this.update({ requestId });
    this.change(content);
  }

  /** Drops the edits that the server does not have. */
  discard(): void {
    this.update({ requestId: newRequestId(), content: this.get().base, sent: undefined, problem: undefined });
  }

  storedRow({ id }: Row): PurchaseRow | undefined {
    return this.get().purchase?.rows.find((stored) => stored.id === id);
  }

  /** Resolves when the server has every edit. */
  flush(): Promise<void> {
    this.running ??= this.saveAll().finally(() => (this.running = undefined));
    return this.running;
  }

  /** Reads answers, bookings and colleagues' edits. A response that a save has overtaken is ignored. */
  async refresh(signal?: AbortSignal): Promise<void> {
    await this.running?.catch(() => undefined);
    const { savesStarted } = this;
    const { purchase } = await purchaseService.getPurchase({ id: this.slot }, { signal });
    if (savesStarted !== this.savesStarted) return;

    const known = this.get().purchase;
    if (!known || !equals(PurchaseSchema, known, purchase!)) this.adopt(purchase!);
    if (!this.get().problem) this.saveAfter(TYPING_MS);
  }

  private update(changes: Partial<SaveState>): void {
    const state = { ...this.get(), ...changes };
    const { requestId, base, content, sent } = state;
    const key = storageKey(this.owner, this.slot);

    // A tab without edits leaves those of another tab alone.
    if (!isSaved(state)) save('localStorage', key, { requestId, base, content, sent });
    else if (!isSaved(this.get())) save('localStorage', key, undefined);
    this.set(isSaved(state) ? { ...state, problem: undefined } : state);
  }

  private saveAfter(ms: number): void {
    clearTimeout(this.timer);
    // The page shows a failure from `problem`.
    if (!isSaved(this.get())) this.timer = setTimeout(() => this.flush().catch(() => undefined), ms);
  }

  private adopt(purchase: Purchase): void {
    const { base, content, sent, purchase: known } = this.get();
    const theirs = contentOf(purchase);
    if (known?.revision === purchase.revision) {
      return this.update({
        purchase,
        base: withBooked(base, theirs, purchase),
        content: withBooked(content, theirs, purchase),
      });
    }

    const merged = merge(isSame(sent, theirs) ? theirs : base, content, theirs);
    this.update({ purchase, base: theirs, content: withBooked(merged, theirs, purchase), sent: undefined });
  }

  private async saveAll(): Promise<void> {
    try {
      while (!isSaved(this.get())) await this.saveOnce();
    } catch (error) {
      const problem = problemOf(error);
      const { sent, content } = this.get();
      const isInDoubt = isTransient(problem);
      this.update(isInDoubt ? { problem } : { problem, sent: undefined, requestId: newRequestId() });
      if (isInDoubt || !isSame(sent, content)) this.saveAfter(RETRY_MS);
      throw error;
    }
  }

  private async saveOnce(): Promise<void> {
    const { requestId, content, sent = content, purchase: known } = this.get();
    const rows = sent.rows.map((row) => storedRowOf(row, this.alliance, this.storedRow(row)));
    this.savesStarted++;
    this.update({ sent });

    try {
      const { purchase } = await purchaseService.savePurchase({
        requestId: known ? '' : requestId,
        purchase: { id: known?.id, revision: known?.revision, number: sent.number, note: sent.note, rows },
      });
      save('localStorage', storageKey(this.owner, this.slot), undefined);
      this.slot = purchase!.id;
      this.update({ base: sent, sent: undefined, problem: undefined, ...(known && { purchase }) });

      // A repeated creation returns the purchase as it is by now.
      if (!known) this.adopt(purchase!);
    } catch (error) {
      if (!known || isTransient(problemOf(error))) throw error;

      const { purchase } = await purchaseService.getPurchase({ id: known.id });
      if (purchase!.revision === known.revision) throw error;
      this.adopt(purchase!);
    }
  }
}
