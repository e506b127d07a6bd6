import type { ReactNode } from 'react';

export type Fact = [label: string, value: ReactNode];

/** Labelled values, one per line; or with `large`, side by side. Empty values are left out. */
export function Facts({ items, large }: { items: Fact[]; large?: boolean }): ReactNode {
  return (
    <dl className={large ? 'fact-list large' : 'fact-list'}>
      {items
        .filter(([, value]) => value || value === 0)
        .map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
