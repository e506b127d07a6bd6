import { PrinterOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { AccountKind, type Statement } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Figures } from '../../ui/Figures';
import { Fold } from '../../ui/Fold';
import { Loaded } from '../../ui/Loaded';
import { Pill } from '../../ui/Pill';
import { SearchBox } from '../../ui/SearchBox';
import { Section } from '../../ui/Section';
import { accountKey, type AccountRef, CompanyNames, isCompany } from '../accounts';
import { billingService } from '../api';
import { Verification } from '../audit/Verification';
import { monthName, useStamp } from '../dates';
import { Download, downloadUrl, statementQuery } from '../Download';
import { Lines } from '../lines/Lines';
import { inCapitals } from '../money';
import { Advice } from './Advice';
import { Invoice } from './Invoice';
import { OrderTotals } from './OrderTotals';
import { Parts } from './Parts';
import { accountWords, balanceMeaning } from './words';

interface Props {
  account: AccountRef;
  month: string;
}

function Files({ account, month }: Props): ReactNode {
  const t = useT();
  const query = statementQuery(account, month);
  return (
    <>
      <Button
        href={downloadUrl('statement.html', query, t)}
        target="_blank"
        data-prints
        icon={<PrinterOutlined aria-hidden />}
      >
        {t('Print', '打印')}
      </Button>
      <Download file="statement.xlsx" query={query}>
        Excel
      </Download>
      <Download file="statement.csv" query={query}>
        CSV
      </Download>
    </>
  );
}

function Balances({ statement }: { statement: Statement }): ReactNode {
  const [t, { money }, stamp] = [useT(), useFormat(), useStamp()];
  const { month, taxFen, feeFen } = statement;
  const account = statement.account!;
  // Money in the clearing account is a debit, which the API counts as negative.
  const sign = account.kind === AccountKind.BANK ? -1n : 1n;
  const [openingFen, closingFen] = [sign * statement.openingFen, sign * statement.closingFen];
  const words = accountWords(account.kind, t);
  const parts =
    isCompany(account) &&
    joined(
      taxFen !== 0n && `${t('VAT', '税额')} ${money(taxFen)}`,
      feeFen !== 0n && `${t('fee', '服务费')} ${money(feeFen)}`,
    );
  const relation = account.kind === AccountKind.BUYER ? t('Includes ', '其中') : t('After ', '已扣除');
  const status = statement.provisional ? (
    <>
      <Pill tone="warning">{t('Provisional', '未结账')}</Pill>{' '}
      {t('Lines may be added until the month is closed.', '结账前金额仍可能变动。')}
    </>
  ) : (
    <>
      <Pill tone="good">{t('Closed', '已结账')}</Pill> {stamp(statement.closedAtS)}
    </>
  );
  return (
    <Section
      title={t(`Statement for ${monthName(month, t)}`, `${monthName(month, t)}对账单`)}
      hint={status}
      actions={isCompany(account) && <Files account={account} month={month} />}
    >
      <Figures
        figures={[
          { label: t('Opening balance', '期初余额'), value: money(openingFen) },
          { label: words.total, value: money(statement.totalFen), note: parts && relation + parts },
          { label: words.paid, value: money(statement.paidFen) },
          {
            label: t('Closing balance', '期末余额'),
            value: money(closingFen),
            note: isCompany(account) && balanceMeaning(account.kind, closingFen, t),
          },
        ]}
      />
      <p className="billing-note">
        {t(
          'Amounts are in CNY. This statement is not a tax invoice.',
          `期末余额（大写）：人民币${inCapitals(closingFen)}。本对账单不是发票，不能作为抵扣凭证。`,
        )}
      </p>
    </Section>
  );
}

/** Every entry of the month, folded if the parts sum them up. */
function Entries({ statement: { account, lines, parts } }: { statement: Statement }): ReactNode {
  const t = useT();
  const [search, setSearch] = useState('');
  const title = t('Lines', '往来明细');

  return (
    <Section title={title}>
      <Fold
        title={t(`All entries and payments (${lines.length})`, `全部账目及收付款（${lines.length}）`)}
        isOpen={parts.length === 0}
      >
        <SearchBox label={t('Order, company or entry', '订单、企业或凭证号')} value={search} onChange={setSearch} />
        <Lines label={title} account={account!} lines={lines} search={search} />
      </Fold>
    </Section>
  );
}

/** One account's month. */
export function StatementView({ account, month }: Props): ReactNode {
  const t = useT();
  const query = useQuery({
    queryKey: ['billing', 'statement', accountKey(account), month],
    queryFn: async () => (await billingService.getStatement({ account, month })).statement!,
  });
  return (
    <Loaded query={query}>
      {(statement) => (
        <CompanyNames value={statement}>
          <div className="stack">
            <Balances statement={statement} />
            {statement.invoice && <Invoice invoice={statement.invoice} />}
            {statement.advice && <Advice advice={statement.advice} />}
            {statement.parts.length > 0 && <Parts statement={statement} />}
            {statement.lines.length === 0 ? (
              <div className="panel empty-note">{t('Nothing was posted in this month.', '本期没有发生额。')}</div>
            ) : (
              <Entries key={month} statement={statement} />
            )}
            {isCompany(account) && statement.bookings.length > 0 && <OrderTotals statement={statement} />}
            {isCompany(account) && <Verification account={account} month={month} />}
          </div>
        </CompanyNames>
      )}
    </Loaded>
  );
}
