import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { listAll } from '../api/client';
import { BasketNotice } from '../basket/BasketNotice';
import { enquiryService } from '../enquiries/api';
import { EnquiryStatus } from '../enquiries/status';
import type { Enquiry } from '../gen/millpool/v1/parts_pb';
import type { PurchaseSummary } from '../gen/millpool/v1/purchase_pb';
import type { QuotationSummary } from '../gen/millpool/v1/quotation_pb';
import { type Translate, useT } from '../i18n';
import { useFormat } from '../lib/format';
import { matches } from '../lib/search';
import { joined } from '../lib/text';
import { useFilter } from '../lib/useParam';
import { partName } from '../parts/name';
import { quotationService } from '../quotations/api';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Pill } from '../ui/Pill';
import { type Column, PlainTable } from '../ui/PlainTable';
import { SearchBox } from '../ui/SearchBox';
import { purchaseService } from './api';
import { bookedMark, type Mark, purchaseMarks } from './marks';
import { NEW_PURCHASE, purchaseIdOf } from './paths';
import { RecentLists } from './table/RecentLists';

const PARTS_SHOWN = 4;

/** A purchase, or a quotation or an enquiry that belongs to none. */
interface Entry {
  id: string;
  name: string;
  parts: string[];
  atS: bigint;
  status: ReactNode;
  fen?: bigint;
  quotationNumbers?: string[];
}

function Marks({ of }: { of(t: Translate): Mark[] }): ReactNode {
  return (
    <div className="row">
      {of(useT()).map(({ tone, text }) => (
        <Pill key={text} tone={tone}>
          {text}
        </Pill>
      ))}
    </div>
  );
}

function purchaseEntry(purchase: PurchaseSummary, quotations: QuotationSummary[]): Entry {
  const { id, number, parts, updatedAtS, bookedFen } = purchase;
  const quotationNumbers = quotations.filter(({ purchaseId }) => purchaseId === id).map((one) => one.number);
  const status = <Marks of={(t) => purchaseMarks(purchase, t)} />;
  return { id, name: number, parts, atS: updatedAtS, status, fen: bookedFen, quotationNumbers };
}

function quotationEntry({ number, title, parts, createdAtS, lines, bookedLines, totalFen }: QuotationSummary): Entry {
  const status = <Marks of={(t) => [bookedMark(bookedLines, lines, t)]} />;
  return { id: number, name: title, parts, atS: createdAtS, status, fen: totalFen };
}

function enquiryEntry(enquiry: Enquiry): Entry {
  const { reference, details, material } = enquiry.order!;
  const status = <EnquiryStatus enquiry={enquiry} />;
  return { id: enquiry.id, name: reference, parts: [partName(details) || material], atS: enquiry.askedAtS, status };
}

async function listEntries(): Promise<Entry[]> {
  const [purchases, quotations, enquiries] = await Promise.all([
    listAll(
      (page) => purchaseService.listPurchases({ page }),
      (response) => response.purchases,
    ),
    listAll(
      (page) => quotationService.listQuotations({ page }),
      (response) => response.quotations,
    ),
    listAll(
      (page) => enquiryService.listEnquiries({ page }),
      (response) => response.enquiries,
    ),
  ]);

  return [
    ...purchases.map((purchase) => purchaseEntry(purchase, quotations)),
    ...quotations.filter(({ purchaseId }) => !purchases.some(({ id }) => id === purchaseId)).map(quotationEntry),
    ...enquiries.filter(({ order }) => !purchaseIdOf(order)).map(enquiryEntry),
  ].sort((a, b) => Number(b.atS - a.atS));
}

function useColumns(): Column<Entry>[] {
  const t = useT();
  const format = useFormat();
  return [
    {
      title: t('Purchase', '采购单'),
      cell: ({ id, name, parts }) => (
        <div className="purchase-entry">
          <Link className="order-link" to={`/purchases/${id}`}>
            {name || id}
          </Link>
          <div className="muted">
            {joined(name && id, parts.slice(0, PARTS_SHOWN).filter(Boolean).join(t(', ', '、')))}
            {parts.length > PARTS_SHOWN && t(` and ${parts.length - PARTS_SHOWN} more`, ` 等 ${parts.length} 项`)}
          </div>
        </div>
      ),
    },
    { title: t('Changed', '更新时间'), cell: ({ atS }) => format.dateTime(atS), isExtra: true },
    { title: t('Status', '状态'), cell: ({ status }) => status },
    { title: t('Amount', '金额'), cell: ({ fen }) => (fen ? format.money(fen) : '–'), isFigure: true, isExtra: true },
  ];
}

export default function PurchaseList(): ReactNode {
  const t = useT();
  const columns = useColumns();
  const [search, setSearch] = useFilter('q');
  const query = useQuery({ queryKey: ['purchases'], queryFn: listEntries, structuralSharing: false });

  const title = t('Purchases', '采购');
  const actions = (
    <>
      <SearchBox label={t('Number or part', '单号或零件')} value={search} onChange={setSearch} />
      <LinkButton type="primary" to={NEW_PURCHASE}>
        {t('New purchase', '新建采购')}
      </LinkButton>
    </>
  );
  const none = search
    ? t('No purchase matches.', '没有匹配的采购单。')
    : t('No purchases yet. Drawings are enough to begin.', '还没有采购单，有图纸即可开始。');

  function table(entries: Entry[]): ReactNode {
    const rows = entries.filter(({ id, name, parts, quotationNumbers = [] }) =>
      matches(search, id, name, ...parts, ...quotationNumbers),
    );
    if (rows.length === 0) return <div className="empty-note">{none}</div>;
    return <PlainTable label={title} columns={columns} rows={rows} />;
  }

  return (
    <Page
      title={title}
      hint={t('Your company’s parts, from drawing to order.', '本企业的询价、报价单和下单都在这里。')}
      actions={actions}
    >
      <BasketNotice />
      <div className="stack">
        <section className="panel">
          <Loaded query={query}>{table}</Loaded>
        </section>
        <RecentLists />
      </div>
    </Page>
  );
}
