import type { ReactNode } from 'react';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';

/** Why parts that are on their way are late. */
export function LateDispatch({ sentAtS }: { sentAtS: bigint }): ReactNode {
  const t = useT();
  const time = useFormat().dateTime(sentAtS);

  return (
    <section className="panel at-risk">
      <h2>{t('Why it is late', '为何延期')}</h2>
      {t(`The parts left only on ${time}.`, `零件 ${time} 才发出。`)}
    </section>
  );
}
