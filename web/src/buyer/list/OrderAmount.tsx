import type { ReactNode } from 'react';
import type { Booking } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { namedExtras } from '../../orders/amounts';
import { useAmounts } from '../../orders/useAmounts';

/** The amount of an order's parts, as on its purchase. What comes on top is named below it. */
export function OrderAmount({ booking }: { booking: Booking }): ReactNode {
  const t = useT();
  const format = useFormat();
  const amounts = useAmounts([booking])[0]!;

  return (
    <>
      {amounts.partsFen !== 0n && format.money(amounts.partsFen)}
      {namedExtras([amounts], t).map(({ name, fen }) => (
        <div key={name} className="small-print">{` ${name} ${fen > 0n ? '+' : ''}${format.money(fen)}`}</div>
      ))}
    </>
  );
}
