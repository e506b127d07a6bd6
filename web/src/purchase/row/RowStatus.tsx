import type { ReactNode } from 'react';
import { RowStage } from '../../gen/millpool/v1/purchase_pb';
import { type PricedLine, TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { sourceText } from '../../quotations/source';
import { Pill } from '../../ui/Pill';
import { useRowEditor } from '../context';
import type { Row } from '../model/row';
import { bookedAnswerOf } from '../model/stored';

interface Props {
  row: Row;
  hasTimes: boolean;
  line?: PricedLine;
  isCancelled: boolean;
}

/** Where a row's times come from, and how far it has come. */
export function RowStatus({ row, hasTimes, line, isCancelled }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const stored = useRowEditor(row.key).storedRow(row);
  const stage = stored?.stage;
  const hasExpired = !!stored?.answerExpiredAtS;

  const isFromPlant = stage === RowStage.ANSWERED || bookedAnswerOf(stored);
  const source = isFromPlant ? TimesSource.PLANT : hasTimes && row.timesSource;
  const until = !!line?.confirmedUntilS && format.dateTime(line.confirmedUntilS);

  return (
    <div className="row row-status">
      {isCancelled && <Pill>{t('Cancelled', '已取消')}</Pill>}
      {stage === RowStage.BOOKED && !isCancelled && <Pill tone="good">{t('Booked', '已下单')}</Pill>}
      {stage === RowStage.ASKED && <Pill tone="info">{t('Waiting for plants', '等待工厂报价')}</Pill>}
      {hasExpired && <Pill tone="warning">{t('Answer expired', '报价已过期')}</Pill>}
      {until && <Pill tone="good">{t(`Confirmed until ${until}`, `已确认，有效至 ${until}`)}</Pill>}
      {source && <Pill>{sourceText(source, t)}</Pill>}
      {!source && !hasExpired && stage !== RowStage.ASKED && (
        <Pill>{t('A plant will state the times', '工时待工厂核定')}</Pill>
      )}
    </div>
  );
}
