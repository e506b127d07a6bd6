import { PrinterOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { Link, useNavigate } from 'react-router';
import { problemOf } from '../api/problem';
import type { PricedLine, Quotation } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { useParam } from '../lib/useParam';
import { repeatOf } from '../purchase/model/repeat';
import { comparedOf, type RowSeed, withoutReference } from '../purchase/model/row';
import { openDraftOf } from '../purchase/model/stored';
import { useStartPurchase } from '../purchase/start';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Pill } from '../ui/Pill';
import { PlainTable } from '../ui/PlainTable';
import { ProblemAlert } from '../ui/ProblemAlert';
import { Section } from '../ui/Section';
import { quotationService, useQuotation } from './api';
import BookDialog from './BookDialog';
import { useLineWords } from './line';
import { PriceChange } from './PriceChange';
import { Sheet } from './Sheet';
import './quotations.css';

function Booked({ lines }: { lines: PricedLine[] }): ReactNode {
  const [t, format, words] = [useT(), useFormat(), useLineWords()];
  const rows = lines.flatMap(({ order, booking }) => (booking ? { ...booking, name: words.name(order!) } : []));
  if (rows.length === 0) return null;
  return (
    <Section title={t(`Booked: ${rows.length} of ${lines.length}`, `已下单 ${rows.length} 项，共 ${lines.length} 项`)}>
      <PlainTable
        label={t('Orders', '订单')}
        rows={rows}
        columns={[
          {
            title: t('Order', '订单'),
            cell: ({ bookingId, name }) => (
              <Link className="order-link" to={`/orders/${bookingId}`}>
                {name}
              </Link>
            ),
          },
          { title: t('Promised by', '承诺交期'), cell: (row) => format.dateTime(row.promisedByS), isExtra: true },
          { title: t('Pieces', '数量'), cell: (row) => format.number(row.quantity), isFigure: true },
          { title: t('Price', '下单金额'), cell: (row) => format.money(row.totalFen), isFigure: true },
        ]}
      />
    </Section>
  );
}

/** What the lines that are not booked would cost now. */
function CurrentPrice({
  number,
  isBooking,
  onBook,
}: {
  number: string;
  isBooking: boolean;
  onBook: () => void;
}): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { data, error, refetch } = useQuery({
    queryKey: ['quotation-price', number],
    queryFn: ({ signal }) => quotationService.repriceQuotation({ number }, { signal }),
    enabled: !isBooking,
    gcTime: 0,
  });
  const { totalFen = 0n, promisedByS = 0n, refusedLines = 0 } = data?.totals ?? {};
  const [title, date] = [t('Current price', '当前价格'), format.date(promisedByS)];
  return (
    <section className="panel quotation-now" aria-label={title}>
      <div className="row">
        {title}
        <strong className="figure">{promisedByS ? format.money(totalFen) : data ? '–' : '…'}</strong>
        <PriceChange lines={data?.lines ?? []} />
        {refusedLines > 0 && (
          <Pill tone="bad">{t(`Parts without a price: ${refusedLines}`, `${refusedLines} 项无法报价`)}</Pill>
        )}
        {promisedByS > 0 && <span className="muted">{t(`By ${date}`, `交期 ${date}`)}</span>}
      </div>
      <Button type="primary" onClick={onBook}>
        {t('Review and book', '按当前价格下单')}
      </Button>
      {error && <ProblemAlert problem={problemOf(error)} style={{ margin: 0 }} onRetry={() => void refetch()} />}
    </section>
  );
}

/** Copies the open lines, or all of them for a repeat once every line is booked. */
function CopyButton({ quotation }: { quotation: Quotation }): ReactNode {
  const t = useT();
  const start = useStartPurchase();
  const { lines, objective } = quotation.basket!;
  const isRepeat = lines.every(({ booking }) => booking);
  const copied = lines.filter(({ booking }) => isRepeat || !booking);

  function rowOf(line: PricedLine): RowSeed {
    const order = line.order!;
    const isFixed = line.confirmedUntilS > 0n;
    const isAsQuoted = !isRepeat && !isFixed && order.dueS >= nowS();
    const seed = isAsQuoted ? { draft: openDraftOf(order) } : repeatOf(order, isFixed);
    const quantities = line.prices.map(({ quantity }) => quantity);

    return {
      ...seed,
      draft: withoutReference({ ...seed.draft!, reference: order.reference }),
      compared: comparedOf(quantities, order.quantity),
      objective,
    };
  }

  return (
    <Button onClick={() => start({ rows: copied.map(rowOf) })}>
      {isRepeat ? t('Buy again', '再次采购') : t('Copy to a purchase', '复制为采购单')}
    </Button>
  );
}

/** A quotation's sheet, and what it would cost now. */
export default function QuotationView({ number }: { number: string }): ReactNode {
  const t = useT();
  const navigate = useNavigate();
  const [dialog, setDialog] = useParam('dialog');
  const query = useQuotation(number);
  const purchaseId = query.data?.purchaseId;
  const back = purchaseId ? `/purchases/${purchaseId}` : '/purchases';
  const close = (): void => setDialog(undefined);
  const isOpen = query.data?.basket!.lines.some(({ booking }) => !booking);
  const actions = query.data && (
    <>
      <Button icon={<PrinterOutlined aria-hidden />} data-prints onClick={() => print()}>
        {t('Print or save as PDF', '打印 / 存为 PDF')}
      </Button>
      {!purchaseId && <CopyButton quotation={query.data} />}
      <Button onClick={() => setDialog('delete')}>{t('Delete', '删除')}</Button>
    </>
  );
  return (
    <div className="job-page">
      <Page
        title={t(`Quotation ${number}`, `报价单 ${number}`)}
        hint={
          query.data && (
            <Link to={back}>
              {purchaseId ? t('Open the purchase', '返回采购单') : t('All purchases', '全部采购单')}
            </Link>
          )
        }
        actions={actions}
      >
        <Loaded query={query}>
          {(quotation) => (
            <div className="job">
              <div className="stack no-print">
                <Booked lines={quotation.basket!.lines} />
                {isOpen && (
                  <CurrentPrice number={number} isBooking={dialog === 'book'} onBook={() => setDialog('book')} />
                )}
              </div>
              <Sheet quotation={quotation} />
              {dialog === 'book' && isOpen && (
                <BookDialog
                  number={number}
                  onClose={close}
                  onBooked={purchaseId ? () => void navigate(back, { replace: true }) : close}
                />
              )}
            </div>
          )}
        </Loaded>
        {dialog === 'delete' && (
          <FormDialog
            danger
            title={t(`Delete ${number}?`, `删除报价单 ${number}？`)}
            action={t('Delete', '删除')}
            send={() => quotationService.deleteQuotation({ number })}
            onDone={() => void navigate(back, { replace: true })}
            onClose={close}
          >
            <p>{t('Orders that were booked from it stay as they are.', '已下的订单不受影响。')}</p>
          </FormDialog>
        )}
      </Page>
    </div>
  );
}
