import type { Person } from '../../gen/millpool/v1/people_pb';
import { load, save } from '../../lib/storage';
import { Store } from '../../lib/store';
import { type Contact, type Draft, emptyDraft } from './draft';

const stores = new Map<string, Store<Draft>>();

/** An empty draft with the contact and address of the person's last order. */
export function freshDraft({ login, name }: Person): Draft {
  return { ...emptyDraft(), contactName: name, ...load<Contact>('localStorage', `contact.${login}`) };
}

export function rememberContact({ login }: Person, { contactName, contactPhone, address }: Contact): void {
  save('localStorage', `contact.${login}`, { contactName, contactPhone, address });
}

/** The draft on a person's quote page. It lasts as long as the browser tab. */
export function savedDraft(person: Person): Store<Draft> {
  const key = `draft.${person.login}`;
  const known = stores.get(key);
  if (known) return known;
  const store = new Store({ ...freshDraft(person), ...load<Draft>('sessionStorage', key) });
  store.subscribe(() => save('sessionStorage', key, store.get()));
  stores.set(key, store);
  return store;
}
