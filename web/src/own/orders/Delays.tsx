import type { ReactNode } from 'react';
import type { OwnOrderView } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { Fold } from '../../ui/Fold';

const LINKS_AT_FIRST = 3;

/** Why an order is unplanned, or the chain that makes it late. */
export function Delays({ view: { cause, typedCause, delays } }: { view: OwnOrderView }): ReactNode {
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  if (cause) return <div>{server.text(cause, typedCause)}</div>;
  const chain = (from: number, to?: number): ReactNode => (
    <ol className="own-chain" start={from + 1}>
      {delays.slice(from, to).map(({ text, typedText, untilS }, index) => (
        <li key={index}>
          {server.text(text, typedText)}
          {untilS > 0n && (
            <span className="muted">
              {t(` (until ${format.dateTime(untilS)})`, `（至 ${format.dateTime(untilS)}）`)}
            </span>
          )}
        </li>
      ))}
    </ol>
  );
  return (
    delays.length > 0 && (
      <div>
        {chain(0, LINKS_AT_FIRST)}
        {delays.length > LINKS_AT_FIRST && (
          <Fold title={t('Earlier causes', '更早的原因')}>{chain(LINKS_AT_FIRST)}</Fold>
        )}
      </div>
    )
  );
}
