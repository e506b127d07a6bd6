import type { ReactNode } from 'react';
import type { AccountKind, ListMonthsResponse } from '../gen/millpool/v1/billing_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { PageTabs } from '../ui/PageTabs';
import { accountTabs } from './accountTabs';
import { useMonths, useOwnAccount } from './api';
import { Disputes } from './Disputes';
import { MonthPage } from './MonthPage';
import { balanceMeaning } from './statement/words';

function Position({ kind, overview }: { kind: AccountKind; overview: ListMonthsResponse }): ReactNode {
  const [t, { money }] = [useT(), useFormat()];
  const { balanceFen, committedFen, creditLimitFen: limit } = overview;
  const balance = balanceFen ? ` ${money(balanceFen < 0 ? -balanceFen : balanceFen)}` : '';
  const left = money(Math.max(0, Number((limit ?? 0n) - balanceFen - committedFen)));
  return joined(
    t('Today: ', '截至目前：') + balanceMeaning(kind, balanceFen, t).toLowerCase() + balance,
    committedFen > 0 && t(`open orders ${money(committedFen)}`, `未完工订单 ${money(committedFen)}`),
    limit !== undefined && t(`credit left ${left} of ${money(limit)}`, `信用额度 ${money(limit)}，可用 ${left}`),
  );
}

/** A buyer's or member's own billing. It opens on the newest month with charges. */
export default function BillingPage(): ReactNode {
  const [t, account, overview] = [useT(), useOwnAccount()!, useMonths().data];
  return (
    <MonthPage
      preferred={(months) => months.find(({ totalFen }) => totalFen !== 0n)}
      title={t('Billing', '对账结算')}
      hint={overview && <Position kind={account.kind} overview={overview} />}
    >
      {({ month }) => (
        <PageTabs
          tabs={[
            ...accountTabs(account, month, t),
            { key: 'disputes', label: t('Disputes', '异议'), children: <Disputes /> },
          ]}
        />
      )}
    </MonthPage>
  );
}
