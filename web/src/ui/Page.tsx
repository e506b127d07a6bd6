import { type ReactNode, useEffect } from 'react';

interface Props {
  title: string;
  /** One line under the title. */
  hint?: ReactNode;
  actions?: ReactNode;
  /** Uses the whole width of the window. */
  wide?: boolean;
  children: ReactNode;
}

/** The frame of every screen, with its one h1. */
export function Page({ title, hint, actions, wide, children }: Props): ReactNode {
  useEffect(() => {
    document.title = `${title} · Millpool`;
  }, [title]);
  return (
    <div className={wide ? 'page wide' : 'page'}>
      <div className="page-head">
        <div>
          <h1>{title}</h1>
          {hint && <div className="muted">{hint}</div>}
        </div>
        {actions && <div className="row no-print">{actions}</div>}
      </div>
      {children}
    </div>
  );
}
