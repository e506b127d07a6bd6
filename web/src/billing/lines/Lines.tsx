import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { AccountKind, type StatementLine } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { matches } from '../../lib/search';
import { Pill } from '../../ui/Pill';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { accountKey, type AccountRef, useAccountName, usePartName } from '../accounts';
import { Amount, amountColumn } from '../Amount';
import { useDisputes } from '../api';
import { useStamp } from '../dates';
import { DisputeStatus } from '../Disputes';
import { accountWords } from '../statement/words';
import { entryName } from './describe';
import { ItemSummary } from './ItemSummary';
import { LineDialog } from './LineDialog';
import { reversedEntries } from './totals';

interface Props {
  label: string;
  account: AccountRef;
  lines: StatementLine[];
  search?: string;
  /** Leaves out the columns for VAT and the fee. */
  isNarrow?: boolean;
}

/** An account's lines, each of which opens its details. */
export function Lines({ label, account, lines, search, isNarrow }: Props): ReactNode {
  const [t, stamp, accountName] = [useT(), useStamp(), useAccountName()];
  const partName = usePartName();
  const [opened, setOpened] = useState<StatementLine>();
  const all = useDisputes().data;
  const against = all?.filter(({ respondentId }) => account.kind === AccountKind.MEMBER && respondentId === account.id);
  const own = all?.filter((dispute) => accountKey(dispute.account!) === accountKey(account));
  const disputes = new Map(own?.map((dispute) => [dispute.line!.entryId, dispute]));
  const [reversed, words] = [reversedEntries(lines), accountWords(account.kind, t)];
  const [isBuyer, isMember] = [account.kind === AccountKind.BUYER, account.kind === AccountKind.MEMBER];

  function otherParty({ item }: StatementLine): string {
    const [buyer, member] = [
      accountName({ kind: AccountKind.BUYER, id: item!.buyerId }),
      accountName({ kind: AccountKind.MEMBER, id: item!.memberId }),
    ];
    return (!isBuyer && buyer) || (isMember ? '' : member);
  }
  function isFound(line: StatementLine): boolean {
    const { reference, bookingId } = line.item!;
    return (
      !search ||
      matches(
        search,
        reference,
        bookingId,
        partName(bookingId),
        entryName(line.item!.kind, line.detail, t),
        otherParty(line),
        `${line.entryId}`,
      )
    );
  }

  const hasTax = !isNarrow && (isBuyer || isMember) && lines.some(({ taxFen }) => taxFen);
  const hasFee = !isNarrow && lines.some(({ feeFen }) => feeFen);
  const column = amountColumn<StatementLine>;
  const columns: (Column<StatementLine> | false)[] = [
    {
      title: t('Date', '日期'),
      isExtra: true,
      cell: (line) => <span className="figure">{stamp(line.postedAtS).slice(0, 10)}</span>,
    },
    { title: t('Entry', '凭证号'), isExtra: true, cell: (line) => `${line.entryId}` },
    {
      title: t('Description', '摘要'),
      cell: (line) => (
        <ItemSummary item={line.item!} detail={line.detail} company={otherParty(line)}>
          {line.paidFen !== 0n && (
            <span className="phone-only">
              <Amount fen={line.paidFen} />
            </span>
          )}
          {reversed.has(line.entryId) && <Pill tone="bad">{t('Reversed', '已冲销')}</Pill>}
          <DisputeStatus
            dispute={disputes.get(line.entryId) ?? against?.find((it) => it.line!.entryId === line.entryId)}
          />
        </ItemSummary>
      ),
      total: () => (search ? t('Total of the matches', '筛选结果合计') : t('Total', '合计')),
    },
    isBuyer && hasTax && column(t('Before VAT', '不含税金额'), (line) => line.amountFen - line.taxFen, true),
    isMember &&
      (hasTax || hasFee) &&
      column(t('Gross', '价税合计'), (line) => line.amountFen + line.taxFen + line.feeFen, true),
    hasTax && column(t('VAT', '税额'), (line) => line.taxFen, true),
    hasFee && column(t('Alliance fee', '联盟服务费'), (line) => line.feeFen, true),
    column(words.amount, (line) => line.amountFen),
    lines.some(({ paidFen }) => paidFen) && column(words.paid, (line) => line.paidFen, true),
    {
      title: t('Action', '操作'),
      isFigure: true,
      cell: (line) => (
        <Button size="small" onClick={() => setOpened(line)}>
          {t('Details', '详情')}
        </Button>
      ),
    },
  ];
  return (
    <>
      <PlainTable label={label} columns={columns.filter((shown) => shown !== false)} rows={lines.filter(isFound)} />
      {opened && (
        <LineDialog
          account={account}
          line={opened}
          dispute={disputes.get(opened.entryId)}
          isReversed={reversed.has(opened.entryId)}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  );
}
