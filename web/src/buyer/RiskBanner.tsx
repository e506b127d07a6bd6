import { WarningFilled } from '@ant-design/icons';
import type { ReactNode } from 'react';
import { Link, useLocation } from 'react-router';
import { useT } from '../i18n';
import { useBookingsAtRisk } from '../orders/live';

/** Stands above every page while a promise is at risk. */
export function RiskBanner(): ReactNode {
  const [t, { pathname }, { data: bookings = [] }] = [useT(), useLocation(), useBookingsAtRisk()];
  const [first, count] = [bookings[0], bookings.length];
  if (!first) return null;
  const name = first.order?.reference || first.id;
  const target = count === 1 ? `/orders/${first.id}` : '/orders?status=at-risk';
  return (
    <div role="alert" className="risk-banner no-print">
      <WarningFilled aria-hidden />{' '}
      {count === 1
        ? t(`The promised date of ${name} is at risk.`, `订单 ${name} 交期有风险。`)
        : t(`The promised dates of ${count} orders are at risk.`, `${count} 个订单交期有风险。`)}{' '}
      {pathname !== target && <Link to={target}>{t('See why', '查看原因')}</Link>}
    </div>
  );
}
