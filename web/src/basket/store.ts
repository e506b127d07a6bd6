/** A person's basket. It stays in this browser, shared by its tabs, until it becomes a quotation. */

import { newRequestId } from '../api/useWrite';
import { usePerson } from '../auth/session';
import { Objective } from '../gen/millpool/v1/booking_pb';
import { load, save } from '../lib/storage';
import { Store, useStore } from '../lib/store';
import type { Draft } from '../orders/form/draft';

export const LINES_MAX = 20;

export interface Item {
  draft: Draft;
  /** The quantities to compare, with the draft's own. */
  quantities: number[];
}

export interface Line extends Item {
  key: string;
}

export interface SavedBasket {
  /** It changes with the content, so one basket becomes one quotation, even after a lost response and a reload. */
  requestId: string;
  lines: Line[];
  objective: Objective;
  title: string;
  note: string;
}

const EMPTY: SavedBasket = { requestId: '', lines: [], objective: Objective.CHEAPEST, title: '', note: '' };

export class BasketStore extends Store<SavedBasket> {
  constructor(private readonly key: string) {
    const read = (): SavedBasket => ({ ...EMPTY, ...load<SavedBasket>('localStorage', key) });
    super(read());
    window.addEventListener('storage', () => this.set(read()));
  }

  change(changes: Partial<SavedBasket>): void {
    this.set({ ...this.get(), ...changes, requestId: newRequestId() });
    save('localStorage', this.key, this.get());
  }

  /** Replaces the line with this key, or else adds one. */
  put(item: Item, key = newRequestId()): Line {
    const [lines, line] = [[...this.get().lines], { ...item, key }];
    const index = lines.findIndex((other) => other.key === key);
    lines[index < 0 ? lines.length : index] = line;
    this.change({ lines });
    return line;
  }

  remove(removed: Line[]): void {
    const lines = this.get().lines.filter(({ key }) => !removed.some((line) => line.key === key));
    this.change(lines.length > 0 ? { lines } : EMPTY);
  }
}

const stores = new Map<string, BasketStore>();

export function useBasket(): [SavedBasket, BasketStore] {
  const { companyId, login } = usePerson();
  const key = `basket.${companyId}.${login}`;
  const store = storeOf(key);
  return [useStore(store), store];
}

function storeOf(key: string): BasketStore {
  if (!stores.has(key)) stores.set(key, new BasketStore(key));
  return stores.get(key)!;
}
