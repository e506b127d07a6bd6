import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { Bar, Model } from '../../gantt/model';
import { STATES } from '../../gantt/palette';
import { useT } from '../../i18n';
import { DataTable, TwoLines } from '../parts/DataTable';
import { operationName, period } from './describe';

/** The chart's bars as text. */
export default function PlanTable({ model, booking }: { model: Model; booking: string }): ReactNode {
  const t = useT();
  return (
    <DataTable<Bar>
      label={t('Operations', '工序')}
      rows={booking ? model.bars.filter((bar) => bar.bookingId === booking) : model.bars}
      rowKey={(bar) => bar.key}
      pageSize={50}
      empty={t('No operations are planned here.', '暂无排产工序。')}
      columns={[
        {
          title: t('Machine', '设备'),
          render: (_, { row }) => <TwoLines first={model.rows[row]?.name} second={model.rows[row]?.plantName} />,
        },
        {
          title: t('Booking', '订单'),
          render: (_, bar) => (
            <TwoLines
              first={<Link to={`/orders/${bar.bookingId}`}>{bar.labels[0]}</Link>}
              second={operationName(bar, t)}
            />
          ),
        },
        { title: t('Time', '时间'), sorter: (a, b) => a.start - b.start, render: (_, bar) => period(bar, t) },
        { title: t('State', '状态'), render: (_, bar) => <span className="figure">{STATES[bar.state].name(t)}</span> },
      ]}
    />
  );
}
