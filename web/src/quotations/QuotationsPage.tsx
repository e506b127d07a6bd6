import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { listAll } from '../api/client';
import type { QuotationSummary } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { matches } from '../lib/search';
import { joined } from '../lib/text';
import { useFilter } from '../lib/useParam';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Pill } from '../ui/Pill';
import { type Column, PlainTable } from '../ui/PlainTable';
import { SearchBox } from '../ui/SearchBox';
import { quotationService } from './api';
import './quotations.css';

function useColumns(): Column<QuotationSummary>[] {
  const [t, format] = [useT(), useFormat()];
  return [
    {
      title: t('Quotation', '报价单'),
      cell: ({ number, title, parts, lines }) => (
        <div className="quotation-line">
          <Link className="order-link" to={`/quotations/${number}`}>
            {number}
          </Link>
          <div className="muted">
            {joined(title, parts.join(t(', ', '、')))}
            {lines > parts.length && t(` and ${lines - parts.length} more`, ` 等 ${lines} 项`)}
          </div>
        </div>
      ),
    },
    { title: t('Date', '报价时间'), cell: (row) => format.dateTime(row.createdAtS), isExtra: true },
    { title: t('Kept until', '保留至'), cell: (row) => format.date(row.keptUntilS), isExtra: true },
    {
      title: t('Status', '状态'),
      cell: ({ lines, bookedLines }) => {
        if (bookedLines === 0) return <Pill>{t('Not booked', '未下单')}</Pill>;
        if (bookedLines < lines) return <Pill tone="info">{t('Partly booked', '部分下单')}</Pill>;
        return <Pill tone="good">{t('Booked', '已下单')}</Pill>;
      },
    },
    { title: t('Quoted', '报价金额'), cell: (row) => format.money(row.totalFen), isFigure: true },
  ];
}

export default function QuotationsPage(): ReactNode {
  const [t, columns, [search, setSearch]] = [useT(), useColumns(), useFilter('q')];
  const query = useQuery({
    queryKey: ['quotations'],
    queryFn: () =>
      listAll(
        (page) => quotationService.listQuotations({ page }),
        ({ quotations }) => quotations,
      ),
  });
  const title = t('Quotations', '我的报价单');
  const actions = (
    <>
      <SearchBox label={t('Number, title or part', '编号、项目或零件')} value={search} onChange={setSearch} />
      <LinkButton to="/basket">{t('Basket', '采购清单')}</LinkButton>
    </>
  );
  const none = search
    ? t('No quotation matches.', '没有匹配的报价单。')
    : t(
        'No quotations yet. Create one from a quote or from the basket.',
        '还没有报价单，可在“在线报价”或“采购清单”中生成。',
      );
  return (
    <Page
      title={title}
      hint={t('Open one to print it, or to book it at the current price.', '打开报价单即可打印，或按当前价格下单。')}
      actions={actions}
    >
      <section className="panel">
        <Loaded query={query}>
          {(all) => {
            const rows = all.filter((row) => matches(search, row.number, row.title, ...row.parts));
            return rows.length > 0 ? (
              <PlainTable label={title} columns={columns} rows={rows} />
            ) : (
              <div className="empty-note">{none}</div>
            );
          }}
        </Loaded>
      </section>
    </Page>
  );
}
