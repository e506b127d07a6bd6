import { WarningFilled } from '@ant-design/icons';
import type { ReactNode } from 'react';
import { Link, useLocation } from 'react-router';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { type Translate, useT } from '../i18n';
import { lateText } from '../orders/late';
import { useBookingsAtRisk } from '../orders/live';

function aboutOne({ id, order, lateS }: Booking, t: Translate): string {
  const part = order?.details?.part;
  const name = (order?.reference || id) + (part ? t(` (${part})`, `（${part}）`) : '');
  if (lateS === 0n) return t(`The promised date of ${name} is at risk.`, `订单 ${name} 交期有风险。`);

  const late = lateText(lateS, t);
  return t(`${name} is ${late}.`, `订单 ${name} ${late}。`);
}

function aboutSeveral(bookings: Booking[], t: Translate): string {
  const late = bookings.filter(({ lateS }) => lateS > 0n).length;
  const rest = bookings.length - late;

  if (late === 0) return t(`The promised dates of ${rest} orders are at risk.`, `${rest} 个订单交期有风险。`);
  if (rest === 0) return t(`${late} orders are late.`, `${late} 个订单延期。`);
  return t(`Your orders: ${late} late, and ${rest} more at risk.`, `${late} 个订单延期，另有 ${rest} 个交期有风险。`);
}

/** Stands above every page while a promise is at risk. */
export function RiskBanner(): ReactNode {
  const [t, { pathname }, { data: bookings = [] }] = [useT(), useLocation(), useBookingsAtRisk()];
  const [first, count] = [bookings[0], bookings.length];
  if (!first) return null;
  const target = count === 1 ? `/orders/${first.id}` : '/purchases?status=at-risk';
  return (
    <div role="alert" className="risk-banner no-print">
      <WarningFilled aria-hidden /> {count === 1 ? aboutOne(first, t) : aboutSeveral(bookings, t)}{' '}
      {pathname !== target && <Link to={target}>{t('See why', '查看原因')}</Link>}
    </div>
  );
}
