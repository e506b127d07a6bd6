import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { PlanSummary } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Figures } from '../../ui/Figures';
import { promisesNote } from './promises';

export function Headline({ summary }: { summary: PlanSummary }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { bookingsOpen, bookingsAtRisk, assignments, costFen, bookedS, bookingsInDoubt } = summary;
  const [operations, hours] = [format.number(assignments), format.number(Number(bookedS) / 3600)];
  const promises = promisesNote(summary, t);
  return (
    <Figures
      figures={[
        {
          label: t('Open bookings', '在制订单'),
          value: format.number(bookingsOpen),
          note: t(`${operations} operations, ${hours} machine hours`, `${operations} 道工序，${hours} 机时`),
        },
        {
          label: t('At risk', '交期有风险'),
          value: format.number(bookingsAtRisk),
          isAlarming: bookingsAtRisk > 0,
          note: bookingsAtRisk ? <Link to="/orders">{promises}</Link> : promises,
        },
        {
          label: t('In doubt', '按期把握不足'),
          value: format.number(bookingsInDoubt),
          note: t('On time as planned, with too little reserve', '按计划可按期，但余量不足'),
        },
        {
          label: t('Plan cost', '计划成本'),
          value: format.money(costFen),
          note: (
            <Link to="/insights">{t('With a penalty for lateness. See the results', '含延期罚分，查看运营成效')}</Link>
          ),
        },
      ]}
    />
  );
}
