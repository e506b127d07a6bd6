/** A person's basket. It stays in this browser, shared by its tabs, until it becomes a quotation. */

import { newRequestId } from '../api/useWrite';
import { usePerson } from '../auth/session';
import { loadText, save } from '../lib/storage';
import { Store, useStore } from '../lib/store';
import { decode, EMPTY, type Item, type Line, type OpenedBasket, type SavedBasket, VERSION } from './format';

export const LINES_MAX = 20;

export class BasketStore extends Store<OpenedBasket> {
  /** What the storage held when this page last looked. */
  private storedText: string | undefined;

  constructor(private readonly key: string) {
    super(EMPTY);
    this.refresh();
    window.addEventListener('storage', () => this.refresh());
  }

  /** Takes over what another tab has stored. Every change starts here, because a suspended tab misses events. */
  private refresh(): OpenedBasket {
    const text = loadText('localStorage', this.key);
    if (text !== this.storedText) {
      this.storedText = text;
      this.set(decode(text));
    }

    return this.get();
  }

  private write(basket: SavedBasket): void {
    save('localStorage', this.key, { ...basket, version: VERSION });

    // Read back, because a full storage keeps its old text.
    this.storedText = loadText('localStorage', this.key);
    this.set(basket);
  }

  /** Does nothing to an unreadable basket. */
  change(changes: Partial<SavedBasket>): void {
    const basket = this.refresh();
    if (!basket.unreadable) this.write({ ...basket, ...changes, requestId: newRequestId() });
  }

  /** Replaces the line with this key, or else adds one. */
  put(item: Item, key = newRequestId()): Line {
    const line = { ...item, key };
    const lines = [...this.refresh().lines];
    const index = lines.findIndex((other) => other.key === key);
    lines[index < 0 ? lines.length : index] = line;

    this.change({ lines });
    return line;
  }

  remove(removed: Line[]): void {
    const lines = this.refresh().lines.filter(({ key }) => !removed.some((line) => line.key === key));
    this.change(lines.length > 0 ? { lines } : EMPTY);
  }

  /** Replaces an unreadable basket with an empty one. */
  discardUnreadable(): void {
    if (this.refresh().unreadable) this.write(EMPTY);
  }
}

const stores = new Map<string, BasketStore>();

export function useBasket(): [OpenedBasket, BasketStore] {
  const { companyId, login } = usePerson();
  const key = `basket.${companyId}.${login}`;
  const store = storeOf(key);
  return [useStore(store), store];
}

function storeOf(key: string): BasketStore {
  if (!stores.has(key)) stores.set(key, new BasketStore(key));
  return stores.get(key)!;
}
