import type { Person } from '../../gen/millpool/v1/people_pb';
import { load, save } from '../../lib/storage';
import type { Contact } from './draft';

/** The contact and address of the person's last order in this browser, for a company that has none. */
export function lastContact({ login, name }: Person): Contact {
  return { contactName: name, contactPhone: '', address: '', ...load<Contact>('localStorage', `contact.${login}`) };
}

export function rememberContact({ login }: Person, { contactName, contactPhone, address }: Contact): void {
  save('localStorage', `contact.${login}`, { contactName, contactPhone, address });
}
