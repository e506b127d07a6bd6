import type { TableColumnType } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { lotTitle } from '../../fulfilment/words';
import type { Booking } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { namer, useBuyers } from '../data';
import { TwoLines } from '../parts/DataTable';

function BookingName({ booking: { id, order } }: { booking: Booking }): ReactNode {
  const name = lotTitle({ reference: order?.reference, part: order?.details?.part, bookingId: id });

  return <TwoLines first={<Link to={`/orders/${id}`}>{name}</Link>} second={name !== id && id} />;
}

/** The columns that both lists of bookings have. */
export function useColumns(): Record<'booking' | 'buyer' | 'promise', TableColumnType<Booking>> {
  const [t, format, buyerName] = [useT(), useFormat(), namer(useBuyers().data)];
  return {
    booking: {
      title: t('Booking', '订单'),
      render: (_, booking) => <BookingName booking={booking} />,
    },
    buyer: { title: t('Buyer', '需求方'), responsive: ['md'], render: (_, { buyer }) => buyerName(buyer) },
    promise: {
      title: t('Promised by', '承诺交期'),
      sorter: (a, b) => Number((a.promise?.byS ?? 0n) - (b.promise?.byS ?? 0n)),
      render: (_, { promise }) => format.dateTime(promise?.byS ?? 0),
    },
  };
}
