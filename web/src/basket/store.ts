/** The basket that an earlier release has left in this browser. It stays until it becomes a purchase. */

import { newRequestId } from '../api/useWrite';
import { usePerson } from '../auth/session';
import { loadText, save } from '../lib/storage';
import { Store, useStore } from '../lib/store';
import { decode, EMPTY, type Line, type OpenedBasket, type SavedBasket, VERSION } from './format';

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
  remove(removed: Pick<Line, 'key'>[]): void {
    const basket = this.refresh();
    const lines = basket.lines.filter(({ key }) => !removed.some((line) => line.key === key));
    if (!basket.unreadable) this.write(lines.length > 0 ? { ...basket, lines, requestId: newRequestId() } : EMPTY);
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
