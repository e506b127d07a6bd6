import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { accountKey, accountKindName, isCompany, useAccountName } from '../../billing/accounts';
import { Amount } from '../../billing/Amount';
import { sum } from '../../billing/money';
import { AccountKind, type AccountTotals, type Settlement } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { SearchBox } from '../../ui/SearchBox';
import { Section } from '../../ui/Section';

/** A balance as a debit. The API counts a buyer's debit as positive, and any other account's credit. */
function debitOf({ account }: AccountTotals, fen: bigint): bigint {
  return account?.kind === AccountKind.BUYER ? fen : -fen;
}

/** The trial balance, with a link to each account's statement. */
export function Balances({ settlement: { accounts, month } }: { settlement: Settlement }): ReactNode {
  const [t, { money }, accountName] = [useT(), useFormat(), useAccountName()];
  const [search, setSearch] = useState('');
  const sided = (debit: bigint): string => {
    if (debit === 0n) return t('–', '平');
    return debit > 0 ? `${t('Dr', '借')} ${money(debit)}` : `${t('Cr', '贷')} ${money(-debit)}`;
  };
  const detail = { isFigure: true, isExtra: true };
  const columns: Column<AccountTotals>[] = [
    {
      title: t('Account', '科目 / 往来单位'),
      cell: ({ account }) => (
        <>
          <Link className="billing-text" to={`/billing/${accountKey(account!)}?month=${month}`}>
            {accountName(account!)}
          </Link>
          {isCompany(account!) && <div className="small-print">{accountKindName(account!.kind, t)}</div>}
        </>
      ),
    },
    { ...detail, title: t('Opening balance', '期初余额'), cell: (row) => sided(debitOf(row, row.openingFen)) },
    { ...detail, title: t('Charged or earned', '本期发生额'), cell: (row) => <Amount fen={row.totalFen} /> },
    { ...detail, title: t('Payments', '本期收付款'), cell: (row) => <Amount fen={row.paidFen} /> },
    { isFigure: true, title: t('Closing balance', '期末余额'), cell: (row) => sided(debitOf(row, row.closingFen)) },
  ];
  const closing = accounts.map((row) => debitOf(row, row.closingFen));
  const debits = money(sum(closing, (fen) => (fen > 0 ? fen : 0n)));
  const credits = money(sum(closing, (fen) => (fen < 0 ? -fen : 0n)));
  const title = t('Balances', '科目余额表');
  return (
    <Section
      title={title}
      hint={t(
        'Open an account for its statement, corrections and payment reversals.',
        '点击名称可查看对账单；更正工时、冲销收付款均在对账单中办理。',
      )}
      actions={<SearchBox label={t('Find an account', '查找往来单位')} value={search} onChange={setSearch} />}
    >
      <PlainTable
        label={title}
        columns={columns}
        rows={accounts.filter(({ account }) => matches(search, accountName(account!), account!.id))}
      />
      <p className="billing-note">
        {t(
          `All closing balances: debit ${debits}, credit ${credits}.`,
          `试算平衡：期末借方合计 ${debits}，贷方合计 ${credits}。`,
        )}
      </p>
    </Section>
  );
}
