import { Button } from 'antd';
import { lazy, memo, type ReactNode, Suspense, useState } from 'react';
import type { PricePurchaseResponse } from '../../gen/millpool/v1/purchase_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { isModel } from '../../inspect/files';
import { withDefaults } from '../../orders/form/draft';
import { DraftContext } from '../../orders/form/Field';
import { fieldOf } from '../../orders/form/read';
import { useRowEditor } from '../context';
import { readRow } from '../model/reading';
import { isUntouched, type Row } from '../model/row';
import { useQuote } from '../quote/useQuote';
import { RowCards } from './RowCards';
import { RowFields } from './RowFields';
import { RowStatus } from './RowStatus';

const Answers = lazy(() => import('./Answers'));
const ModelEstimate = lazy(() => import('./ModelEstimate'));
const Picture = lazy(() => import('../picture/Picture'));
const RowNotes = lazy(() => import('./RowNotes'));
const RowPrice = lazy(() => import('./RowPrice'));
const SentPart = lazy(() => import('./SentPart'));

interface Props {
  row: Row;
  position: number;
  prices: PricePurchaseResponse | undefined;
  isCancelled: boolean;
}

function RemoveButton({ row }: { row: Row }): ReactNode {
  const t = useT();
  const editor = useRowEditor(row.key);
  const [isAsking, setAsking] = useState(false);

  return (
    <Button
      size="small"
      danger={isAsking}
      onBlur={() => setAsking(false)}
      onClick={() => (isAsking || isUntouched(row) ? editor.remove(row) : setAsking(true))}
    >
      {isAsking ? t('Remove for good', '确认移除') : t('Remove part', '移除')}
    </Button>
  );
}

/** One part: its picture, its fields, where its times come from, and its price. */
export const PartRow = memo(function PartRow({ row, position, prices, isCancelled }: Props): ReactNode {
  const t = useT();
  const server = useServerText();
  const editor = useRowEditor(row.key);
  const stored = editor.storedRow(row);
  const isBooked = !!stored?.booking;
  const isSent = editor.isSent(row);

  // One keystroke could withdraw an enquiry, so the fields of a sent row open only on request.
  const enquiryIds = stored?.enquiries.map(({ id }) => id).join() ?? '';
  const [openedFor, setOpenedFor] = useState<string>();
  const isChanging = !isBooked && openedFor === enquiryIds;

  const draft = withDefaults(row.draft, editor.alliance.rules);
  const reading = readRow(row, editor.alliance, t);
  const { missing, errors, order } = reading;
  const quote = useQuote(isSent ? undefined : order);
  const field = quote.problem && fieldOf(quote.problem.field, draft);
  if (quote.problem && field) errors[field] = server.problem(quote.problem, { atField: true });

  const name = draft.part.trim() || t(`Part ${position}`, `零件 ${position}`);
  const model = draft.drawings.find((file) => isModel(file.name));
  const line = isBooked ? undefined : prices?.lines.find(({ rowId }) => rowId === row.id);
  const mayHaveNotes = draft.drawings.length > 0 || stored?.hasOutdatedEnquiry || !!stored?.answerExpiredAtS;
  const sharesTrip = order?.supplies?.delivery && line?.chosenOption?.assignments.some(({ subLot }) => subLot > 1);
  const cardsSayAll = !isSent && !sharesTrip && editor.rows.length === 1 && reading.quantities.length === 0;

  return (
    <section id={`row-${row.id}`} className="panel purchase-row" aria-label={name}>
      <DraftContext value={{ draft, change: (changes) => editor.changeDraft(row.key, changes), missing, errors }}>
        <div className="row-picture">
          <Suspense>{draft.drawings.length > 0 ? <Picture row={row} /> : t('No drawing', '无图纸')}</Suspense>
        </div>
        <div className="row-head">
          <h2>{name}</h2>
          <RowStatus row={row} hasTimes={reading.hasTimes} line={line} isCancelled={isCancelled} />
          <div className="row">
            {isSent && !isBooked && (
              <Button size="small" onClick={() => setOpenedFor(isChanging ? undefined : enquiryIds)}>
                {isChanging ? t('Done', '完成') : t('Change', '修改')}
              </Button>
            )}
            {!isBooked && <RemoveButton row={row} />}
          </div>
        </div>
        <div className="row-body draft-fields">
          <Suspense>
            {isSent && <SentPart stored={stored!} line={line} isChanging={isChanging} isCancelled={isCancelled} />}
          </Suspense>
          {(!isSent || isChanging) && <RowFields row={row} />}
          <Suspense>{!isSent && mayHaveNotes && <RowNotes row={row} />}</Suspense>
          <Suspense>
            {model && !isBooked && <ModelEstimate row={row} file={model} reading={reading} isPriced={!!line} />}
          </Suspense>
          {!isSent && reading.hasTimes && <RowCards row={row} order={order} quote={quote} />}
          <Suspense>
            {!!stored?.enquiries.length && !isBooked && (
              <Answers row={row} enquiries={stored.enquiries} line={line} answers={prices?.answers ?? []} />
            )}
            {line && (isSent || order) && !cardsSayAll && <RowPrice row={row} line={line} />}
          </Suspense>
        </div>
      </DraftContext>
    </section>
  );
});
