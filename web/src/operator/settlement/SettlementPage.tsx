import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { ISSUER, useDisputes } from '../../billing/api';
import { AuditLog } from '../../billing/audit/AuditLog';
import { Disputes } from '../../billing/Disputes';
import { MonthPage } from '../../billing/MonthPage';
import { Profile } from '../../billing/Profile';
import type { Dispute } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { PageTabs } from '../../ui/PageTabs';
import { useCanWrite } from '../data';
import { Ageing } from './Ageing';
import { AllCompanies } from './AllCompanies';
import { EarlierBookings } from './EarlierBookings';
import { Journal } from './Journal';
import { MonthEnd } from './MonthEnd';
import { ResolveDialog } from './ResolveDialog';

/** The month end. It opens on the oldest month that is still to be closed. */
export default function SettlementPage(): ReactNode {
  const [t, canWrite] = [useT(), useCanWrite()];
  const [resolving, setResolving] = useState<Dispute>();
  const open = useDisputes().data?.filter(({ resolvedAtS }) => !resolvedAtS).length;
  return (
    <AllCompanies>
      <MonthPage
        title={t('Settlement', '结算')}
        hint={<Link to="/settings?tab=policy">{t('Commercial rules and credit limits', '商务规则与信用额度')}</Link>}
        preferred={(months) => months.findLast(({ closedAtS }) => !closedAtS)}
      >
        {(shown, { unbilledBookings }) => (
          <PageTabs
            tabs={[
              {
                key: 'month',
                label: t('Month end', '月结'),
                children: (
                  <div className="stack">
                    <MonthEnd period={shown} />
                    {unbilledBookings > 0 && <EarlierBookings count={unbilledBookings} />}
                  </div>
                ),
              },
              {
                key: 'disputes',
                label: t('Disputes', '异议') + (open ? ` (${open})` : ''),
                children: <Disputes onResolve={canWrite ? setResolving : undefined} />,
              },
              { key: 'ageing', label: t('Overdue', '账龄'), children: <Ageing /> },
              {
                key: 'bank',
                label: t('Bank details', '开户信息'),
                children: <Profile account={ISSUER} />,
              },
              { key: 'journal', label: t('Journal', '记账凭证'), children: <Journal month={shown.month} /> },
              { key: 'audit', label: t('Audit log', '审计日志'), children: <AuditLog month={shown.month} /> },
            ]}
          />
        )}
      </MonthPage>
      {resolving && <ResolveDialog dispute={resolving} onClose={() => setResolving(undefined)} />}
    </AllCompanies>
  );
}
