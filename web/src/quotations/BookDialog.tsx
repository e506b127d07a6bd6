import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Alert, Button, Modal } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { isUnconfirmed, type Problem, problemOf } from '../api/problem';
import { useWrite } from '../api/useWrite';
import type { Purchase } from '../gen/millpool/v1/purchase_pb';
import type { BookQuotationResponse, LineResult, PricedLine, Quotation } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Notes } from '../orders/Notes';
import { Refusal } from '../orders/Refusal';
import { purchaseService } from '../purchase/api';
import { useContactForm } from '../purchase/contact';
import { type Fact, Facts } from '../ui/Facts';
import { notify } from '../ui/Notice';
import { ProblemAlert } from '../ui/ProblemAlert';
import { chosenOf, quotationService, useQuotation } from './api';
import { BookLine } from './BookLine';
import { extrasOf } from './extras';
import { FoldedTerms } from './FoldedTerms';
import { deliveryAreas, useLineWords } from './line';
import { PriceChange } from './PriceChange';
import './quotations.css';

function Failure({ problem }: { problem: Problem }): ReactNode {
  const t = useT();
  if (!isUnconfirmed(problem)) return <ProblemAlert problem={problem} style={{ margin: 0 }} />;
  const title = t(
    'The server has not confirmed it. Try again: it will not be booked twice.',
    '尚未收到服务器确认。请重试，不会重复下单。',
  );
  return <Alert type="warning" showIcon title={title} />;
}

function Refused({ results, lines }: { results: LineResult[]; lines: PricedLine[] }): ReactNode {
  const [t, words] = [useT(), useLineWords()];
  const refused = results.filter(({ refusal }) => refusal);
  const booked = results.length - refused.length;
  return (
    <Alert
      type="warning"
      showIcon
      title={t(
        `Booked: ${booked} of ${results.length}. Check the new prices and dates of the rest, then book again.`,
        `已下单 ${booked} 项，${refused.length} 项未下单。请核对最新价格和交期后再下单。`,
      )}
      description={refused.map(({ index, refusal }) => (
        <div key={index}>
          {words.name(lines[index]!.order!)}
          {t(': ', '：')}
          <Refusal refusal={refusal!} />
        </div>
      ))}
    />
  );
}

interface Closing {
  onClose: () => void;
  /** By default the dialog closes. */
  onBooked?: () => void;
}

function Review({
  quotation,
  purchase,
  onClose,
  onBooked = onClose,
}: Closing & { quotation: Quotation; purchase?: Purchase }): ReactNode {
  const t = useT();
  const format = useFormat();
  const [{ number }, { lines }] = [quotation, quotation.basket!];
  const [quantities, setQuantities] = useState(
    lines.map(chosenOf).map(({ price, quantity }) => (price ? quantity : 0)),
  );
  const [results, setResults] = useState<LineResult[]>();
  const choices = quantities.flatMap((quantity, index) =>
    quantity && !lines[index]!.booking ? { index, quantity } : [],
  );
  const query = useQuery({
    queryKey: ['quotation-offers', number, choices],
    queryFn: ({ signal }) => quotationService.repriceQuotation({ number, choices }, { signal }),
    enabled: choices.length > 0,
    placeholderData: keepPreviousData,
    // The price must not change under the buyer's finger.
    staleTime: Infinity,
    gcTime: 0,
  });
  const current = choices.length > 0 && !query.isFetching && !query.error ? query.data : undefined;
  const offers = current?.lines.flatMap(({ offer }) => offer ?? []) ?? [];
  const chosen = choices.map(({ index }) => lines[index]!);
  const orders = chosen.map(({ order }) => order!);
  const hasBookings = !!purchase?.rows.some(({ booking }) => booking);
  const form = useContactForm(orders, purchase?.number ?? '', hasBookings, purchase?.id ?? number);
  const write = useWrite<void, BookQuotationResponse>(
    send,
    ({ reason }) => reason === 'REVISION_MISMATCH' && void query.refetch(),
  );
  const body = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (write.problem || results) body.current?.firstElementChild?.scrollIntoView({ block: 'nearest' });
  }, [write.problem, results]);

  async function send(): Promise<BookQuotationResponse> {
    const { address: deliveryAddress, ...contact } = form.contact;
    const response = await quotationService.bookQuotation({
      number,
      offers,
      reference: form.number,
      deliveryAddress,
      ...contact,
    });
    await form.keep();
    return response;
  }

  async function book(): Promise<void> {
    if (!form.check()) return;
    setResults(undefined);
    const response = await write.run();
    if (!response) return;
    if (response.results.some(({ refusal }) => refusal)) return setResults(response.results);
    notify(t('Your orders are booked.', '下单成功。'));
    onBooked();
  }

  const total = format.money(current?.totals?.totalFen ?? 0);
  const prices = current?.lines.map((line) => line.current?.price) ?? [];
  const extras = extrasOf(prices, t).map(({ name, fen }): Fact => [name, format.money(fen)]);
  const footer = (
    <div className="row row-end">
      <PriceChange lines={current?.lines ?? []} />
      <Button type="primary" disabled={offers.length === 0} loading={write.pending || query.isFetching} onClick={book}>
        {offers.length > 0 ? t(`Book for ${total}`, `确认下单 ${total}`) : t('Book', '确认下单')}
      </Button>
    </div>
  );
  return (
    <Modal
      open
      title={t('Review and book', '确认订单')}
      width={640}
      className="draft-dialog"
      mask={{ closable: false }}
      closable={!write.pending}
      footer={footer}
      onCancel={() => write.pending || onClose()}
    >
      <div className="draft-fields" ref={body}>
        {write.problem && <Failure problem={write.problem} />}
        {results && <Refused results={results} lines={lines} />}
        {query.error && <ProblemAlert problem={problemOf(query.error)} onRetry={() => void query.refetch()} />}
        {query.data?.termsChanged && (
          <Alert
            type="warning"
            showIcon
            title={t(
              'The terms have changed since the quotation. Check them below.',
              '商务条款与报价单不同，请核对下方的最新条款。',
            )}
          />
        )}
        {form.fields}
        <Notes notes={deliveryAreas(query.data?.lines.flatMap((line) => line.current ?? []) ?? [])} />
        {lines.map(
          (line, index) =>
            !line.booking && (
              <BookLine
                key={index}
                line={line}
                quantity={quantities[index]!}
                repriced={query.data?.lines.find(({ choice }) => choice!.index === index)}
                onChange={(quantity) => setQuantities(quantities.map((other, at) => (at === index ? quantity : other)))}
              />
            ),
        )}
        {extras.length > 0 && <Facts items={extras} />}
        <FoldedTerms terms={query.data?.commercialTerms} lines={chosen} isOpen={query.data?.termsChanged} />
      </div>
    </Modal>
  );
}

/** Books a quotation's open lines, at no more than the prices that it shows. The server books each line once. */
export default function BookDialog({ number, ...closing }: Closing & { number: string }): ReactNode {
  const t = useT();
  const { data: quotation, error, refetch } = useQuotation(number);
  const id = quotation?.purchaseId;
  const purchase = useQuery({
    queryKey: ['quoted-purchase', id],
    queryFn: () => purchaseService.getPurchase({ id }),
    enabled: !!id,
    gcTime: 0,
  });

  if (quotation)
    return (
      (!id || purchase.isFetched) && <Review quotation={quotation} purchase={purchase.data?.purchase} {...closing} />
    );
  return (
    error && (
      <Modal open title={t('Review and book', '确认订单')} footer={null} onCancel={closing.onClose}>
        <ProblemAlert problem={problemOf(error)} onRetry={() => void refetch()} />
      </Modal>
    )
  );
}
