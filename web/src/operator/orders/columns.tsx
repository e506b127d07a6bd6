import type { TableColumnType } from 'antd';
import { Link } from 'react-router';
import type { Booking } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { namer, useBuyers } from '../data';
import { TwoLines } from '../parts/DataTable';

/** The columns that both lists of bookings have. */
export function useColumns(): Record<'booking' | 'buyer' | 'promise', TableColumnType<Booking>> {
  const [t, format, buyerName] = [useT(), useFormat(), namer(useBuyers().data)];
  return {
    booking: {
      title: t('Booking', '订单'),
      render: (_, { id, order }) => (
        <TwoLines first={<Link to={`/orders/${id}`}>{id}</Link>} second={order?.reference} />
      ),
    },
    buyer: { title: t('Buyer', '需求方'), responsive: ['md'], render: (_, { buyer }) => buyerName(buyer) },
    promise: {
      title: t('Promised by', '承诺交期'),
      sorter: (a, b) => Number((a.promise?.byS ?? 0n) - (b.promise?.byS ?? 0n)),
      render: (_, { promise }) => format.dateTime(promise?.byS ?? 0),
    },
  };
}
