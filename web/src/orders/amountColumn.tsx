import type { TableColumnType } from 'antd';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { isOpen } from './status';

/** What a closed booking was charged; undefined while it is open, or if its work was never billed. */
function chargeOf(booking: Booking): bigint | undefined {
  if (isOpen(booking)) return undefined;
  return booking.chargedFen ?? (booking.status === BookingStatus.COMPLETED ? undefined : 0n);
}

export function amountOf(booking: Booking): number {
  return Number(chargeOf(booking) ?? booking.promise?.price?.totalFen ?? 0);
}

/** The charge of a closed booking, or else its price cap. The list must be requested with its charges. */
export function useAmountColumn(): TableColumnType<Booking> {
  const [t, format] = [useT(), useFormat()];
  return {
    title: t('Amount', '金额'),
    align: 'right',
    responsive: ['md'],
    sorter: (a, b) => amountOf(a) - amountOf(b),
    render: (_, booking) => (
      <>
        <span className="figure">{format.money(amountOf(booking))}</span>
        <div className="muted">
          {chargeOf(booking) === undefined ? t('at most', '价格上限') : t('charged', '结算金额')}
        </div>
      </>
    ),
  };
}
