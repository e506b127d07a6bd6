import { lazy, memo, type ReactNode, Suspense } from 'react';
import type { PricePurchaseResponse } from '../../gen/millpool/v1/purchase_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { isModel } from '../../inspect/files';
import { withDefaults } from '../../orders/form/draft';
import { DraftContext } from '../../orders/form/Field';
import { fieldOf } from '../../orders/form/read';
import type { Booked } from '../bookings';
import { useRowEditor } from '../context';
import { readRow } from '../model/reading';
import type { Row } from '../model/row';
import { differsFromCards } from '../quote/cards';
import { useQuote } from '../quote/useQuote';
import { RemoveButton, SentActions } from './RowActions';
import { RowCards } from './RowCards';
import { RowFields } from './RowFields';
import { RowStatus } from './RowStatus';
import { useDisclosure } from './useDisclosure';

const Answers = lazy(() => import('./Answers'));
const Conversations = lazy(() => import('./Conversations'));
const ModelEstimate = lazy(() => import('./ModelEstimate'));
const PartLine = lazy(async () => ({ default: (await import('./PartLine')).PartLine }));
const Picture = lazy(() => import('../picture/Picture'));
const RowNotes = lazy(() => import('./RowNotes'));
const RowPrice = lazy(() => import('./RowPrice'));
const SentPart = lazy(() => import('./SentPart'));

interface Props {
  row: Row;
  position: number;
  prices: PricePurchaseResponse | undefined;
  booked: Booked | undefined;
}

/** One part: a form, and a line with details once plants have it. The fields keep their place, and so their focus. */
export const PartRow = memo(function PartRow({ row, position, prices, booked }: Props): ReactNode {
  const t = useT();
  const server = useServerText();
  const editor = useRowEditor(row.key);
  const stored = editor.storedRow(row);
  const isBooked = !!stored?.booking;
  const isSent = editor.isSent(row);
  const { isExpanded, isChanging, toggle, setChanging, onFocus, onBlur } = useDisclosure(stored, isSent);

  const draft = withDefaults(row.draft);
  const reading = readRow(row, editor.alliance, t);
  const { missing, errors, order } = reading;
  const quote = useQuote(isSent ? undefined : order);
  const field = quote.problem && fieldOf(quote.problem.field, draft);
  if (quote.problem && field) errors[field] = server.problem(quote.problem, { atField: true });

  const name = draft.part.trim() || t(`Part ${position}`, `零件 ${position}`);
  const model = draft.drawings.find((file) => isModel(file.name));
  const line = isBooked ? undefined : prices?.lines.find(({ rowId }) => rowId === row.id);
  const hasHistory = stored?.hasOutdatedEnquiry || !!stored?.answerExpiredAtS || !!stored?.lastPrice;
  const mayHaveNotes = draft.drawings.length > 0 || hasHistory;
  const isPriced = !!line || !!stored?.lastPrice;
  const cardsSayAll = !isSent && editor.rows.length === 1 && !(line && differsFromCards(line));
  const sentOrder = booked?.booking?.order ?? line?.order ?? stored?.order;
  const enquiries = stored?.enquiries ?? [];

  const details = (
    <div className="row-details">
      <div className="row-picture">
        <Suspense>{draft.drawings.length > 0 ? <Picture row={row} /> : t('No drawing', '无图纸')}</Suspense>
      </div>
      <div className="row-head">
        {!isSent && (
          <>
            <h2>{name}</h2>
            <RowStatus row={row} hasTimes={reading.hasTimes} />
            <RemoveButton row={row} />
          </>
        )}
        <Suspense>{isSent && <SentPart order={sentOrder!} isChanging={isChanging} />}</Suspense>
      </div>
      <div className="row-body draft-fields">
        {(!isSent || isChanging) && <RowFields row={row} />}
        <Suspense>{!isSent && mayHaveNotes && <RowNotes row={row} />}</Suspense>
        <Suspense>
          {model && !isBooked && <ModelEstimate row={row} file={model} reading={reading} isPriced={isPriced} />}
        </Suspense>
        {!isSent && reading.hasTimes && <RowCards row={row} order={order} quote={quote} />}
        <Suspense>
          {enquiries.length > 0 && !isBooked && (
            <Answers row={row} enquiries={enquiries} line={line} answers={prices?.answers ?? []} />
          )}
          {line && (isSent || order) && !cardsSayAll && <RowPrice row={row} line={line} />}
          {enquiries.length > 0 && <Conversations stored={stored!} />}
        </Suspense>
        {isSent && !isBooked && <SentActions row={row} isChanging={isChanging} onChanging={setChanging} />}
      </div>
    </div>
  );

  return (
    <section id={`row-${row.id}`} className="purchase-row" aria-label={name} onFocus={onFocus} onBlur={onBlur}>
      <Suspense>
        {isSent && <PartLine {...{ name, line, booked, isExpanded }} stored={stored!} onToggle={toggle} />}
      </Suspense>
      <DraftContext value={{ draft, change: (changes) => editor.changeDraft(row.key, changes), missing, errors }}>
        {(!isSent || isExpanded) && details}
      </DraftContext>
    </section>
  );
});
