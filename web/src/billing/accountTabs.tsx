import { lazy, Suspense } from 'react';
import { AccountKind } from '../gen/millpool/v1/billing_pb';
import type { Translate } from '../i18n';
import { Loading } from '../ui/Loaded';
import type { Tab } from '../ui/PageTabs';
import { type AccountRef, isCompany } from './accounts';
import { Profile } from './Profile';
import { StatementView } from './statement/StatementView';

// It brings in the chart library.
const MachineIncomes = lazy(() => import('./MachineIncomes'));

/** An account's statement, a member's income by machine, and a company's bank details. */
export function accountTabs(account: AccountRef, month: string, t: Translate): [Tab, ...Tab[]] {
  const statement = {
    key: 'statement',
    label: t('Statement', '对账单'),
    children: <StatementView account={account} month={month} />,
  };
  if (!isCompany(account)) return [statement];

  const bank = { key: 'bank', label: t('Bank details', '开户信息'), children: <Profile account={account} /> };
  if (account.kind === AccountKind.BUYER) return [statement, bank];

  const incomes = (
    <Suspense fallback={<Loading />}>
      <MachineIncomes memberId={account.id} month={month} />
    </Suspense>
  );
  return [statement, { key: 'worth', label: t('By machine', '共享收益'), children: incomes }, bank];
}
