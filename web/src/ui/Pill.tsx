import type { ReactNode } from 'react';

export type Tone = 'neutral' | 'info' | 'good' | 'warning' | 'bad';

/** A short status. Every tone passes the contrast check. */
export function Pill({ tone = 'neutral', children }: { tone?: Tone; children: ReactNode }): ReactNode {
  return <span className={`status-pill ${tone}`}>{children}</span>;
}
