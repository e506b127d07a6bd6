import { useEffect, useState } from 'react';
import { load, save } from '../../lib/storage';
import type { PartForm, Terms } from './form';

interface Typed {
  /** By part. Only those that were touched have one. */
  forms: Partial<Record<string, PartForm>>;
  terms?: Terms;
}

export interface Edits extends Typed {
  setForm(partId: string, form: PartForm | undefined): void;
  setTerms(terms: Terms): void;
}

/** Unsent input. It is stored, because a phone may reload the page while a drawing is open in another app. */
export function useEdits(key: string): Edits {
  const [typed, setTyped] = useState(() => load<Typed>('sessionStorage', key) ?? { forms: {} });
  useEffect(() => save('sessionStorage', key, typed), [key, typed]);

  return {
    ...typed,
    setForm: (partId, form) => setTyped((old) => ({ ...old, forms: { ...old.forms, [partId]: form } })),
    setTerms: (terms) => setTyped((old) => ({ ...old, terms })),
  };
}
