import { useIsFetching, type UseQueryResult } from '@tanstack/react-query';
import { Button } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { Link, useNavigate } from 'react-router';
import { isTransient, problemOf } from '../api/problem';
import { useWrite } from '../api/useWrite';
import {
  type PricePurchaseResponse,
  type Purchase,
  type QuotePurchaseResponse,
  RowStage,
} from '../gen/millpool/v1/purchase_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { dayOf } from '../orders/form/units';
import { FoldedTerms } from '../quotations/FoldedTerms';
import { useOpenDialog } from '../ui/DialogHost';
import { Facts } from '../ui/Facts';
import { ProblemAlert } from '../ui/ProblemAlert';
import { purchaseService } from './api';
import type { Booked } from './bookings';
import { useEditor } from './context';
import { isSaved } from './model/autosave';
import { readRow } from './model/reading';
import { isUntouched } from './model/row';
import { NumberAndNote } from './SharedFields';

const AskDialog = lazy(() => import('./AskDialog'));
const BookDialog = lazy(() => import('../quotations/BookDialog'));
const IndicatedTotal = lazy(() => import('./IndicatedTotal'));

interface Props {
  prices: UseQueryResult<PricePurchaseResponse>;
}

/** The same offer on the same day stays one quotation, however often it is opened. */
function quotationRequestId({ id, revision }: Purchase, { lines, totals }: PricePurchaseResponse): string {
  const confirmed = lines.filter(({ confirmedUntilS }) => confirmedUntilS).length;
  const days = [nowS(), Number(totals?.promisedByS)].map((time) => dayOf(time).slice(5));
  return [id, revision, lines.length, confirmed, totals?.totalFen, ...days].join('-');
}

/** The usual request id is refused once its quotation has been deleted. */
async function saveQuotation(id: string, usualId: string, freshId: string): Promise<QuotePurchaseResponse> {
  try {
    return await purchaseService.quotePurchase({ id, requestId: usualId });
  } catch (error) {
    if (isTransient(problemOf(error))) throw error;
    return purchaseService.quotePurchase({ id, requestId: freshId });
  }
}

/** Sends every row without times to plants. */
function AskButton(): ReactNode {
  const t = useT();
  const editor = useEditor();
  const open = useOpenDialog();
  const isAnalysing = useIsFetching({ queryKey: ['inspection'] }) > 0;
  const untimed = editor.rows
    .filter((row) => !editor.isSent(row) && !isUntouched(row))
    .map((row) => ({ key: row.key, ...readRow(row, editor.alliance, t) }))
    .filter(({ hasTimes }) => !hasTimes);
  if (untimed.length === 0) return null;

  const keys = untimed.filter(({ isAskable }) => isAskable).map(({ key }) => key);
  const incomplete = untimed.length - keys.length;
  const isBusy = isAnalysing || keys.some((key) => editor.uploadsOf(key).isBusy);
  return (
    <>
      <Button
        type="primary"
        className="purchase-next"
        disabled={keys.length === 0 || isBusy}
        onClick={() => open((close) => <AskDialog keys={keys} onClose={close} />)}
      >
        {t(`Ask plants for prices (${keys.length})`, `向工厂询价（${keys.length} 项）`)}
      </Button>
      <div className="small-print">
        {incomplete > 0
          ? t(`Parts that need a material or a quantity: ${incomplete}`, `还有 ${incomplete} 项未填好材料或数量`)
          : t('Asking is free, and needs no times.', '询价免费，无需填写工时。')}
      </div>
    </>
  );
}

/** The total of the priced rows, and the way to their quotation and bookings. */
function Total({ prices }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const navigate = useNavigate();
  const editor = useEditor();
  const open = useOpenDialog();
  const { purchase } = editor.get();
  const quoting = useWrite((usualId: string, freshId) => saveQuotation(purchase!.id, usualId, freshId));

  const { lines = [], totals } = prices.data ?? {};
  const priced = lines.length - (totals?.refusedLines ?? 0);
  if (!totals || priced === 0) return null;

  const unbooked = editor.rows.filter((row) => !editor.storedRow(row)?.booking && !isUntouched(row));
  const included = unbooked.filter(({ id }) => lines.some(({ rowId }) => rowId === id));
  const hasErrors = included.some((row) => Object.keys(readRow(row, editor.alliance, t).errors).length > 0);
  const isCurrent = isSaved(editor.get()) && !prices.isPlaceholderData;
  const isUploading = included.some(({ key }) => editor.uploadsOf(key).isBusy);
  const disabled = !isCurrent || hasErrors || isUploading || quoting.pending;
  const confirmed = lines.filter(({ confirmedUntilS }) => confirmedUntilS).length;

  async function quote(next: 'book' | 'print'): Promise<void> {
    const number = (await quoting.run(quotationRequestId(purchase!, prices.data!)))?.quotation?.number;
    if (!number) return;

    if (next === 'print') await navigate(`/purchases/${number}`);
    else open((close) => <BookDialog number={number} onClose={close} />);
  }

  return (
    <>
      <div className="purchase-total figure" role="status">
        {isCurrent ? format.money(totals.totalFen) : '…'}
      </div>
      <Facts
        items={[
          [t('Parts in this total', '已计入的零件'), priced < unbooked.length && `${priced} / ${unbooked.length}`],
          [t('VAT included', '其中税额'), totals.vatFen > 0 && format.money(totals.vatFen)],
          [t('All promised by', '最晚承诺交期'), format.date(totals.promisedByS)],
        ]}
      />
      {hasErrors && <div className="import-error">{t('Correct the fields marked in red.', '请更正标红的内容。')}</div>}
      <ProblemAlert problem={quoting.problem} style={{ margin: 0 }} />
      <Button
        className={editor.rows.length > 1 || confirmed > 0 ? 'purchase-next' : undefined}
        type={priced < unbooked.length ? 'default' : 'primary'}
        disabled={disabled}
        onClick={() => quote('book')}
      >
        {t('Review and book', '核对并下单')}
        <span aria-hidden className="purchase-next-total" data-total={format.money(totals.totalFen)} />
      </Button>
      <Button disabled={disabled} onClick={() => quote('print')}>
        {t('Create quotation', '生成报价单')}
      </Button>
    </>
  );
}

/** Where the purchase stands, and its next step. */
export function Summary({ prices, booked }: Props & { booked: Booked[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useEditor();
  const { rows = [], quotationNumbers = [] } = editor.get().purchase ?? {};

  const title = t('Total', '合计');
  const waiting = rows.filter(({ stage }) => stage === RowStage.ASKED).length;
  const bookedFen = booked.reduce((fen, { totalFen }) => fen + totalFen, 0n);
  const isComplete = booked.length > 0 && booked.length === editor.rows.length;
  const hasEstimates = editor.rows.some(({ measured }) => measured) || rows.some(({ lastPrice }) => lastPrice);
  const quotations = quotationNumbers.map((number) => (
    <div key={number} className="purchase-quotation">
      <Link to={`/purchases/${number}`}>{number}</Link>
    </div>
  ));

  return (
    <section className="panel draft-fields purchase-summary" aria-label={title}>
      <h2>{title}</h2>
      {editor.rows.every(isUntouched) && (
        <div className="muted">{t('Your price and date appear here', '添加零件后，这里显示价格和交期')}</div>
      )}
      {isComplete && (
        <div className="purchase-total figure" role="status">
          {format.money(bookedFen)}
        </div>
      )}
      <Suspense>{hasEstimates && !isComplete && <IndicatedTotal prices={prices.data} />}</Suspense>
      <AskButton />
      {prices.error && (
        <ProblemAlert problem={problemOf(prices.error)} style={{ margin: 0 }} onRetry={() => void prices.refetch()} />
      )}
      <Total prices={prices} />
      <Facts
        items={[
          [t('Parts awaiting an answer', '等待报价的零件'), waiting > 0 && waiting],
          [t('Booked', '已下单'), !isComplete && bookedFen > 0 && format.money(bookedFen)],
          [t('Quotations', '报价单'), quotations.length > 0 && quotations],
        ]}
      />
      <NumberAndNote />
      {prices.data && <FoldedTerms terms={prices.data.commercialTerms} lines={prices.data.lines} />}
    </section>
  );
}
