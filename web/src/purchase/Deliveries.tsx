import type { ReactNode } from 'react';
import { useLines } from '../fulfilment/delivery/api';
import { Delivery } from '../fulfilment/delivery/Delivery';
import { awaitsBuyer, deliveriesOf } from '../fulfilment/delivery/lines';
import { useT } from '../i18n';

/** The deliveries of a booking's purchase. They are folded until one is on its way or awaits inspection. */
export default function Deliveries({ bookingId }: { bookingId: string }): ReactNode {
  const t = useT();
  const lines = useLines(bookingId).data ?? [];
  const deliveries = deliveriesOf(lines);
  if (deliveries.length === 0) return null;

  const isDue = lines.some((line) => line.transfer.sentAtS > 0 && awaitsBuyer(line));
  return (
    <details className="draft-more purchase-deliveries" open={isDue}>
      <summary>{t(`Deliveries (${deliveries.length})`, `送货记录（${deliveries.length}）`)}</summary>
      <ul className="panel subjects">
        {deliveries.map((delivery, index) => (
          <Delivery key={index} lines={delivery} />
        ))}
      </ul>
    </details>
  );
}
