import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { isOpen, OrderStatus } from '../orders/status';
import { promiseName, promisesArrival } from '../orders/supplies';
import { partName } from '../parts/name';
import { usePurchaseBookings } from '../purchase/bookings';
import { Loaded } from '../ui/Loaded';
import { Section } from '../ui/Section';
import { useLines } from './delivery/api';
import { Delivery } from './delivery/Delivery';
import { deliveriesOf, noteNumber } from './delivery/lines';

function BookedLine({ booking }: { booking: Booking }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { id, order, promise, status } = booking;
  const isPromised = isOpen(booking) || status === BookingStatus.COMPLETED;

  return (
    <li className="booked-line">
      <Link to={`/orders/${id}`}>{partName(order?.details) || id}</Link>
      <OrderStatus booking={booking} />
      <span className="muted">
        {joined(
          t(`${order?.quantity} pcs`, `${order?.quantity} 件`),
          isPromised && `${promiseName(promisesArrival(booking), t)} ${format.dateTime(promise?.byS ?? 0)}`,
        )}
      </span>
    </li>
  );
}

/** The booked lines of a purchase, and its deliveries. It shows nothing until a line is booked. */
export function PurchaseProgress({ reference }: { reference: string }): ReactNode {
  const t = useT();
  const query = usePurchaseBookings(reference);
  const lines = useLines(query.data?.find(({ stage }) => stage)?.id ?? '').data ?? [];
  if (!query.data?.length && !query.error) return null;

  return (
    <Section title={t('Progress', '生产与交付')}>
      <Loaded query={query}>
        {(bookings) => (
          <ul className="subjects">
            {bookings.map((booking) => (
              <BookedLine key={booking.id} booking={booking} />
            ))}
            {deliveriesOf(lines).map((delivery) => (
              <Delivery key={noteNumber(delivery[0].transfer)} lines={delivery} />
            ))}
          </ul>
        )}
      </Loaded>
    </Section>
  );
}
