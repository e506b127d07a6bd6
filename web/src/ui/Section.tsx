import type { ReactNode } from 'react';

interface Props {
  title: string;
  hint?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}

export function Section({ title, hint, actions, children }: Props): ReactNode {
  return (
    <section className="panel" aria-label={title}>
      <div className="section-head">
        <div>
          <h2>{title}</h2>
          {hint && <div className="muted">{hint}</div>}
        </div>
        {actions && <div className="row">{actions}</div>}
      </div>
      {children}
    </section>
  );
}
