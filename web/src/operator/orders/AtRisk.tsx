import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { disturbanceName } from '../../disturbance/words';
import type { Booking } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { lateText } from '../../orders/late';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { listBookings, namer, useMachines } from '../data';
import { DataTable } from '../parts/DataTable';
import { useColumns } from './columns';
import { riskOf } from './risk';

function Causes({ booking }: { booking: Booking }): ReactNode {
  const [t, format, server, now] = [useT(), useFormat(), useServerText(), useNow()];
  const machineName = namer(useMachines().data);
  const alarm = joined(booking.lateS > 0n && lateText(booking.lateS, t), riskOf(booking, now, t));

  return (
    <ul className="op-list">
      {alarm && <li className="op-alarm">{alarm}</li>}
      {booking.disturbances.slice(-2).map(({ kind, cause, machineId, atS, reason, typedReason }, index) => (
        <li key={index} className="small-print">
          {[
            disturbanceName({ kind, cause }, t),
            machineName(machineId),
            format.dateTime(atS),
            server.text(reason, typedReason),
          ]
            .filter(Boolean)
            .join(' · ')}
        </li>
      ))}
    </ul>
  );
}

export function AtRisk(): ReactNode {
  const [t, columns] = [useT(), useColumns()];
  const query = useQuery({
    queryKey: ['operator', 'at-risk'],
    queryFn: () => listBookings({ atRiskOnly: true }),
    refetchInterval: 5000,
  });
  const title = t('At risk', '交期有风险');
  return (
    <Section title={title} hint={t('The earliest promise comes first.', '按承诺交期由近到远排列。')}>
      <Loaded query={query}>
        {(bookings) => (
          <DataTable<Booking>
            label={title}
            rows={bookings.slice().sort((a, b) => Number((a.promise?.byS ?? 0n) - (b.promise?.byS ?? 0n)))}
            rowKey={({ id }) => id}
            pageSize={5}
            empty={t('No order is late or at risk.', '没有延期或交期有风险的订单。')}
            columns={[
              columns.booking,
              columns.buyer,
              { ...columns.promise, responsive: ['md'] },
              { title: t('Cause', '原因'), render: (_, booking) => <Causes booking={booking} /> },
              {
                title: t('Plan', '排产'),
                render: (_, { id, assignments }) =>
                  assignments.length > 0 && <Link to={`/plan?booking=${id}`}>{t('Show', '查看')}</Link>,
              },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}
