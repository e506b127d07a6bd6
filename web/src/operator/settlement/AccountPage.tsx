import type { ReactNode } from 'react';
import { Link, useParams } from 'react-router';
import { accountOf, useAccountName } from '../../billing/accounts';
import { accountTabs } from '../../billing/accountTabs';
import { MonthPage } from '../../billing/MonthPage';
import { useT } from '../../i18n';
import { useParam } from '../../lib/useParam';
import { PageTabs } from '../../ui/PageTabs';
import { AllCompanies } from './AllCompanies';

function AccountMonth(): ReactNode {
  const [t, accountName, [month]] = [useT(), useAccountName(), useParam('month')];
  const account = accountOf(useParams().account ?? '');
  const back = <Link to={`/billing?${new URLSearchParams({ month })}`}>{t('Back to the settlement', '返回结算')}</Link>;
  return (
    <MonthPage title={accountName(account) || t('Statement', '对账单')} hint={back}>
      {(shown) => <PageTabs tabs={accountTabs(account, shown.month, t)} />}
    </MonthPage>
  );
}

/** Any account's statement, as its holder sees it. */
export default function AccountPage(): ReactNode {
  return (
    <AllCompanies>
      <AccountMonth />
    </AllCompanies>
  );
}
