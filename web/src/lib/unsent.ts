import { useState } from 'react';
import { load, save } from './storage';

/** A form's input, which outlives a reload until it is sent or cancelled. */
export interface Unsent<V> {
  /** What was there when the form appeared. */
  values: V | undefined;
  keep(values: V): void;
  drop(): void;
}

export function useUnsent<V>(key: string): Unsent<V> {
  const [values] = useState(() => load<V>('sessionStorage', key));

  return {
    values,
    keep: (typed) => save('sessionStorage', key, typed),
    drop: () => save('sessionStorage', key, undefined),
  };
}
