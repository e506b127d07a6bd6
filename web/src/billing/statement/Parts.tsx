import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { AccountKind, type Statement, type StatementPart } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { Pill } from '../../ui/Pill';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { SearchBox } from '../../ui/SearchBox';
import { Section } from '../../ui/Section';
import { amountColumn } from '../Amount';
import { Lines } from '../lines/Lines';
import { extrasOf } from './partAmounts';
import { accountWords, titleOf } from './words';

const byNumber = new Intl.Collator('zh', { numeric: true });

/** On a phone, this cell also holds the columns that do not fit. */
function PartCell({ part, buyer, isNet }: { part: StatementPart; buyer?: string; isNet: boolean }): ReactNode {
  const t = useT();
  const { money } = useFormat();
  const { quantity, piecePriceFen, workFen, deliveries, piecesUnsent } = part;
  const each = isNet ? t('net income per piece ', '每件净收入 ') : '';
  const work = piecePriceFen === undefined ? t('Subtotal', '货款') : `${quantity} × ${each}${money(piecePriceFen)} =`;

  return (
    <div className="billing-text billed-part">
      {titleOf(part)}
      <div className="phone-only muted">
        {workFen !== 0n && <div>{`${work} ${money(workFen)}`}</div>}
        {extrasOf([part], t).map(({ title, fenOf }) => (
          <div key={title}>{`${title} ${money(fenOf(part))}`}</div>
        ))}
      </div>
      <div className="small-print">{buyer}</div>
      {deliveries.map(({ number, pieces }) => (
        <div key={number} className="small-print">
          {t('Delivery note ', '送货单 ')}
          <span className="billed-note">{number}</span> {t(`(${pieces} pcs)`, `（${pieces} 件）`)}
        </div>
      ))}
      {piecesUnsent > 0 && (
        <Pill tone="warning">{t(`${piecesUnsent} not sent yet`, `${piecesUnsent} 件尚未发货`)}</Pill>
      )}
    </div>
  );
}

/** One line per part, to match against purchase orders and delivery notes. Each opens its entries. */
export function Parts({ statement }: { statement: Statement }): ReactNode {
  const t = useT();
  const format = useFormat();
  const [search, setSearch] = useState('');
  const [opened, setOpened] = useState<StatementPart>();
  const { lines, buyerNames } = statement;
  const parts = [...statement.parts].sort((a, b) => byNumber.compare(a.reference, b.reference));
  const account = statement.account!;
  const isNet = account.kind === AccountKind.MEMBER;

  function buyerOf({ buyerId }: StatementPart): string {
    return account.kind === AccountKind.BUYER ? '' : (buyerNames[buyerId] ?? buyerId);
  }

  function isFound(part: StatementPart): boolean {
    return (
      !search ||
      matches(search, titleOf(part), part.bookingId, buyerOf(part), ...part.deliveries.map(({ number }) => number))
    );
  }

  const extras = extrasOf(parts, t);
  const amounts =
    extras.length > 0
      ? [{ title: t('Subtotal', '货款'), fenOf: (part: StatementPart) => part.workFen }, ...extras]
      : [];
  const columns: Column<StatementPart>[] = [
    {
      title: t('Purchase and part', '采购单号与图号'),
      cell: (part) => <PartCell part={part} buyer={buyerOf(part)} isNet={isNet} />,
      total: () => (search ? t('Total of the matches', '筛选结果合计') : t('Total', '合计')),
    },
    { title: t('Quantity', '数量'), isExtra: true, isFigure: true, cell: (part) => part.quantity || '–' },
    {
      title: isNet ? t('Net income per piece', '每件净收入') : t('Unit price', '单价'),
      isExtra: true,
      isFigure: true,
      cell: ({ piecePriceFen }) => (piecePriceFen === undefined ? '–' : format.money(piecePriceFen)),
    },
    ...amounts.map(({ title, fenOf }) => amountColumn(title, fenOf, true)),
    amountColumn(accountWords(account.kind, t).amount, (part) => part.amountFen),
    {
      title: t('Action', '操作'),
      isFigure: true,
      cell: (part) => (
        <Button size="small" onClick={() => setOpened(part)}>
          {t('Entries', '明细')}
        </Button>
      ),
    },
  ];

  const title = t('Parts', '零件汇总');
  const otherFen = parts.reduce((rest, { amountFen }) => rest - amountFen, statement.totalFen);
  const other = format.money(otherFen);
  return (
    <Section
      title={title}
      actions={
        <SearchBox
          label={t('Purchase, part or delivery note', '采购单号、图号或送货单号')}
          value={search}
          onChange={setSearch}
        />
      }
    >
      <PlainTable label={title} columns={columns} rows={parts.filter(isFound)} />
      {parts.some(({ differenceFen }) => differenceFen !== 0n) && (
        <p className="billing-note">
          {t(
            'The difference is the rounding of the unit price, and work that cost less than quoted.',
            '差额为单价的舍入尾差，以及实际费用低于报价的部分。',
          )}
        </p>
      )}
      {otherFen !== 0n && (
        <p className="billing-note">{t(`Entries without an order add ${other}.`, `另有不属于订单的账目 ${other}。`)}</p>
      )}
      {opened && (
        <Modal open width={860} title={titleOf(opened)} footer={null} onCancel={() => setOpened(undefined)}>
          <Lines
            label={titleOf(opened)}
            account={account}
            lines={lines.filter(({ item }) => item!.bookingId === opened.bookingId)}
          />
        </Modal>
      )}
    </Section>
  );
}
