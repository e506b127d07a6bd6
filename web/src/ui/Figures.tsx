import type { ReactNode } from 'react';

export interface Figure {
  label: string;
  value: ReactNode;
  note?: ReactNode;
  isAlarming?: boolean;
}

/** A row of headline figures. */
export function Figures({ figures }: { figures: Figure[] }): ReactNode {
  return (
    <div className="key-figures">
      {figures.map(({ label, value, note, isAlarming }) => (
        <div key={label} role="group" aria-label={label} className={isAlarming ? 'panel alarming' : 'panel'}>
          <div className="muted">{label}</div>
          <strong className="figure">{value}</strong>
          {note && <div className="small-print">{note}</div>}
        </div>
      ))}
    </div>
  );
}
