import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Alert, Button, Modal } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { isTransient, type Problem, problemOf } from '../api/problem';
import { useWrite } from '../api/useWrite';
import { usePerson } from '../auth/session';
import { useCompany } from '../fulfilment/api';
import { Handover } from '../gen/millpool/v1/fulfilment_terms_pb';
import type { LineResult, PricedLine, Quotation } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import type { Draft } from '../orders/form/draft';
import { DraftContext, DraftField } from '../orders/form/Field';
import { freshDraft, rememberContact } from '../orders/form/savedDraft';
import { Refusal } from '../orders/Refusal';
import { Terms } from '../orders/Terms';
import { notify } from '../ui/Notice';
import { ProblemAlert } from '../ui/ProblemAlert';
import { chosenOf, quotationService } from './api';
import { BookLine } from './BookLine';
import { useLineWords } from './line';
import { PriceChange } from './PriceChange';

/** The order's name for each field of the form. */
const SAVED = { contactName: 'contactName', contactPhone: 'contactPhone', address: 'deliveryAddress' } as const;

/** The contact that is saved with the lines, or else that of the last order or the company, under what is typed. */
function useContact({ basket }: Quotation): [Draft, (changes: Partial<Draft>) => void] {
  const [last, site] = [freshDraft(usePerson()), useCompany().data?.company?.sites[0]];
  const [typed, setTyped] = useState<Partial<Draft>>({});
  const usual = site && !last.address && !last.contactPhone ? site : last;
  const initial = (name: keyof typeof SAVED): string => {
    const saved = new Set(basket!.lines.flatMap(({ order }) => order?.details?.[SAVED[name]] || []));
    // An empty field leaves each line its own.
    return saved.size > 1 ? '' : [...saved][0] || usual[name] || last[name];
  };
  const contact = {
    address: initial('address'),
    contactName: initial('contactName'),
    contactPhone: initial('contactPhone'),
  };
  return [{ ...last, ...contact, ...typed }, (changes) => setTyped({ ...typed, ...changes })];
}

function Failure({ problem }: { problem: Problem }): ReactNode {
  const t = useT();
  if (!isTransient(problem)) return <ProblemAlert problem={problem} style={{ margin: 0 }} />;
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

/** Books a quotation's open lines, at no more than the prices that it shows. The server books each line once. */
export function BookDialog({ quotation, onClose }: { quotation: Quotation; onClose: () => void }): ReactNode {
  const [t, format, person, [draft, change]] = [useT(), useFormat(), usePerson(), useContact(quotation)];
  const [{ number }, { lines }] = [quotation, quotation.basket!];
  const [quantities, setQuantities] = useState(
    lines.map(chosenOf).map(({ price, quantity }) => (price ? quantity : 0)),
  );
  const [[isTried, setTried], [results, setResults]] = [useState(false), useState<LineResult[]>()];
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
  const write = useWrite(
    ({ contactName, contactPhone, address }: Draft) =>
      quotationService.bookQuotation({
        number,
        offers,
        contactName: contactName.trim(),
        contactPhone: contactPhone.trim(),
        deliveryAddress: address.trim(),
      }),
    ({ reason }) => reason === 'REVISION_MISMATCH' && void query.refetch(),
  );
  const lacks = (name: keyof typeof SAVED, index: number): boolean => {
    const { options, details } = lines[index]!.order!;
    return (
      !details?.[SAVED[name]] && (name === 'address' ? options?.handover === Handover.DELIVER : !!options?.handover)
    );
  };
  const missing = (['contactName', 'contactPhone', 'address'] as const).filter(
    (name) => !draft[name].trim() && choices.some(({ index }) => lacks(name, index)),
  );
  const errors = isTried ? Object.fromEntries(missing.map((name) => [name, t('Required', '必填')])) : {};
  const body = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (write.problem || results) body.current?.firstElementChild?.scrollIntoView({ block: 'nearest' });
  }, [write.problem, results]);

  async function book(): Promise<void> {
    setTried(true);
    if (missing.length > 0) return body.current?.querySelector('.draft-grid')?.scrollIntoView({ block: 'center' });
    setResults(undefined);
    const response = await write.run(draft);
    if (!response) return;
    rememberContact(person, draft);
    if (response.results.some(({ refusal }) => refusal)) return setResults(response.results);
    notify(t('Your orders are booked.', '下单成功。'));
    onClose();
  }

  const total = format.money(current?.totals?.totalFen ?? 0);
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
        <div className="muted">
          {t(
            'These are the current prices. Each part becomes an order of its own.',
            '以下为当前价格，每个零件各生成一个订单。',
          )}
        </div>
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
        <DraftContext value={{ draft, change, missing, errors }}>
          <div className="draft-grid">
            <DraftField name="contactName" label={t('Contact', '联系人')} maxLength={100} />
            <DraftField name="contactPhone" label={t('Phone or email', '电话或邮箱')} maxLength={100} />
            <DraftField name="address" label={t('Delivery address', '收货地址')} maxLength={300} wide />
          </div>
        </DraftContext>
        {!draft.address.trim() && lines.some(({ order }) => order?.details?.deliveryAddress) && (
          <div className="small-print">
            {t('An empty field keeps what is saved with each part.', '留空的项目沿用各零件已保存的信息。')}
          </div>
        )}
        <Terms terms={query.data?.commercialTerms} />
      </div>
    </Modal>
  );
}
