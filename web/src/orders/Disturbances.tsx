import type { ReactNode } from 'react';
import { disturbanceName } from '../disturbance/words';
import type { Disturbance } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';

/** What has disturbed an order, newest first. */
export function Disturbances({ disturbances }: { disturbances: Disturbance[] }): ReactNode {
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  if (disturbances.length === 0) return null;

  return (
    <section className="panel">
      <h2>{t('Disturbances', '异常记录')}</h2>
      <ul className="event-list">
        {disturbances
          .slice()
          .reverse()
          .map(({ kind, cause, atS, operation, reason, typedReason }, index) => (
            <li key={index}>
              <strong>{disturbanceName({ kind, cause }, t)}</strong>{' '}
              <span className="muted">
                {t(`Operation ${operation + 1}`, `工序 ${operation + 1}`)} · {format.dateTime(atS)}
              </span>
              <div>{server.text(reason, typedReason)}</div>
            </li>
          ))}
      </ul>
    </section>
  );
}
