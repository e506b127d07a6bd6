/** The purchase order number and the contact, as enquiries and bookings ask for them. */

import { create } from '@bufbuild/protobuf';
import { Checkbox } from 'antd';
import { type ReactNode, useRef, useState } from 'react';
import { useWrite } from '../api/useWrite';
import { useMayEditCompany } from '../auth/rights';
import { usePerson } from '../auth/session';
import { fulfilmentService, useCompany } from '../fulfilment/api';
import type { Order } from '../gen/millpool/v1/booking_pb';
import { SiteSchema } from '../gen/millpool/v1/company_pb';
import { Handover } from '../gen/millpool/v1/fulfilment_terms_pb';
import { useT } from '../i18n';
import { load, save } from '../lib/storage';
import { DETAILS } from '../orders/form/bindings';
import { type Contact, type Draft, emptyDraft } from '../orders/form/draft';
import { DraftContext, DraftField } from '../orders/form/Field';
import { lastContact, rememberContact } from '../orders/form/lastContact';

const NAMES = ['contactName', 'contactPhone', 'address'] as const;

export interface ContactForm {
  number: string;
  /** The fields that are filled in. An empty one leaves each order its own. */
  contact: Partial<Contact>;
  fields: ReactNode;
  /** Whether the orders have what they need. If not, the missing fields are marked. */
  check(): boolean;
  /** Gives the company the fields that it lacks, or all of them if the buyer asked for that. */
  keep(): Promise<void>;
}

function savedIn({ details }: Order, name: keyof Contact): string {
  return details?.[DETAILS[name].api] ?? '';
}

function lacks(order: Order, name: keyof Contact): boolean {
  const handover = order.options?.handover;
  return !savedIn(order, name) && (name === 'address' ? handover === Handover.DELIVER : !!handover);
}

async function saveForCompany(changes: Partial<Contact>, requestId: string): Promise<unknown> {
  const company = (await fulfilmentService.getCompany({})).company!;
  const site = { ...(company.sites[0] ?? create(SiteSchema)), ...changes };
  return fulfilmentService.putCompany({ requestId, company: { ...company, sites: [site] } });
}

/** What was typed and not sent yet. */
interface Unsent {
  typed: Partial<Draft>;
  /** The purchase's number at the time. If it has been edited since, the edit wins. */
  number: string;
}

function loadUnsent(key: string, number: string): Partial<Draft> {
  const unsent = load<Unsent>('sessionStorage', key);
  if (!unsent) return {};

  return unsent.number === number ? unsent.typed : { ...unsent.typed, reference: number };
}

/** It starts from what the orders have, or else from the company's contact. Input outlasts a reload, under `purchaseId`. */
export function useContactForm(
  orders: Order[],
  number: string,
  isNumberFixed: boolean,
  purchaseId = 'new',
): ContactForm {
  const t = useT();
  const person = usePerson();
  const company = useCompany().data?.company;
  const mayEdit = useMayEditCompany();
  const saving = useWrite(saveForCompany);
  const grid = useRef<HTMLDivElement>(null);
  const storageKey = `unsent-contact.${person.login}.${purchaseId}`;
  const [typed, setTyped] = useState(() => loadUnsent(storageKey, number));
  const [isTried, setTried] = useState(false);
  const [replacesUsual, setReplacesUsual] = useState(false);
  const site = company?.sites[0];

  function initial(name: keyof Contact): string {
    const saved = new Set(orders.map((order) => savedIn(order, name)).filter(Boolean));
    return saved.size > 1 ? '' : [...saved][0] || site?.[name] || lastContact(person)[name];
  }

  const initials = Object.fromEntries(NAMES.map((name) => [name, initial(name)]));
  const draft: Draft = { ...emptyDraft(), ...initials, reference: number, ...typed };
  const pick = (names: (keyof Contact)[]): Partial<Contact> =>
    Object.fromEntries(names.map((name) => [name, draft[name].trim()]));

  const filled = NAMES.filter((name) => draft[name].trim());
  const empty = NAMES.filter((name) => !filled.includes(name));
  const missing = empty.filter((name) => orders.some((order) => lacks(order, name)));
  const errors = isTried ? Object.fromEntries(missing.map((name) => [name, t('Required', '必填')])) : {};
  const differs = filled.some((name) => site?.[name] && site[name] !== draft[name].trim());

  function change(changes: Partial<Draft>): void {
    const unsent: Unsent = { typed: { ...typed, ...changes }, number };
    setTyped(unsent.typed);
    save('sessionStorage', storageKey, unsent);
  }

  function check(): boolean {
    setTried(true);
    if (missing.length > 0) grid.current?.scrollIntoView({ block: 'center' });
    return missing.length === 0;
  }

  async function keep(): Promise<void> {
    save('sessionStorage', storageKey, undefined);
    rememberContact(person, draft);
    const kept = filled.filter((name) => replacesUsual || !site?.[name]);
    if (mayEdit && company && kept.length > 0) await saving.run(pick(kept));
  }

  const fields = (
    <DraftContext value={{ draft, change, missing, errors }}>
      <div className="draft-grid" ref={grid}>
        {!isNumberFixed && (
          <DraftField
            name="reference"
            label={t('Your order number (optional)', '采购单号（选填）')}
            hint={t('Your purchase order, as shown on delivery notes and statements', '将印在送货单和对账单上')}
            maxLength={100}
            wide
          />
        )}
        <DraftField name="contactName" label={t('Contact', '联系人')} maxLength={100} />
        <DraftField name="contactPhone" label={t('Phone or email', '电话或邮箱')} maxLength={100} />
        <DraftField name="address" label={t('Delivery address', '收货地址')} maxLength={300} wide />
      </div>
      {empty.some((name) => orders.some((order) => savedIn(order, name))) && (
        <div className="small-print">
          {t('An empty field keeps what is saved with each part.', '留空的项目沿用各零件已保存的信息。')}
        </div>
      )}
      {mayEdit && differs && (
        <Checkbox checked={replacesUsual} onChange={({ target }) => setReplacesUsual(target.checked)}>
          {t('Make these the company’s defaults', '设为本企业的默认收货信息')}
        </Checkbox>
      )}
    </DraftContext>
  );

  return { number: isNumberFixed ? number : draft.reference.trim(), contact: pick(filled), fields, check, keep };
}
