import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { sourceText } from '../../quotations/source';
import { Pill } from '../../ui/Pill';
import { useRowEditor } from '../context';
import type { Row } from '../model/row';

/** Where the times of a row that is not with plants come from. */
export function RowStatus({ row, hasTimes }: { row: Row; hasTimes: boolean }): ReactNode {
  const t = useT();
  const hasExpired = !!useRowEditor(row.key).storedRow(row)?.answerExpiredAtS;

  return (
    <div className="row row-status">
      {hasExpired && <Pill tone="warning">{t('Answer expired', '报价已过期')}</Pill>}
      {hasTimes && <Pill>{sourceText(row.timesSource, t)}</Pill>}
      {!hasTimes && !hasExpired && <Pill>{t('No price yet', '待报价')}</Pill>}
    </div>
  );
}
