import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { PlanSummary } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { HOUR_S } from '../../plant/common/time';
import './headline.css';

function Figure({ label, value, children }: { label: string; value: string; children?: ReactNode }): ReactNode {
  return (
    <span role="group" aria-label={label}>
      {label} <strong>{value}</strong> {children}
    </span>
  );
}

/** The plan's figures in one line. Those at risk include the late orders, and not the tight ones. */
export function Headline({ summary }: { summary: PlanSummary }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { bookingsOpen, bookedS, bookingsAtRisk, bookingsLate, bookingsInDoubt } = summary;

  const causes = bookingsLate > 0 ? t(`${bookingsLate} late`, `${bookingsLate} 个延期`) : t('Why?', '查看原因');
  return (
    <div className="plan-headline">
      <Figure label={t('Open bookings', '在制订单')} value={format.number(bookingsOpen)} />
      <Figure label={t('Machine hours', '已排机时')} value={format.number(Number(bookedS) / HOUR_S)} />
      <Figure label={t('At risk', '交期有风险')} value={format.number(bookingsAtRisk)}>
        {bookingsAtRisk > 0 && (
          <>
            (<Link to="/orders">{causes}</Link>)
          </>
        )}
      </Figure>
      {bookingsInDoubt > 0 && <Figure label={t('Tight', '交期偏紧')} value={format.number(bookingsInDoubt)} />}
      <span>{t('Plants’ own work is private, and not drawn', '各厂自有任务保密，图中不显示')}</span>
    </div>
  );
}
