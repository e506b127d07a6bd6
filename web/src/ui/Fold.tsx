import { type ReactNode, useState } from 'react';

/** A folded part of a page or a form. `isOpen` counts only at first. */
export function Fold({ title, isOpen, children }: { title: string; isOpen?: boolean; children: ReactNode }): ReactNode {
  const [open] = useState(isOpen);
  return (
    <details className="fold" open={open}>
      <summary>{title}</summary>
      {children}
    </details>
  );
}
