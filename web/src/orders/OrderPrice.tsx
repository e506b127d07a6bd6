import type { ReactNode } from 'react';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Facts } from '../ui/Facts';
import { isKnown } from './carbon';
import { priceParts, unitPriceFen } from './unitPrice';

/** An order's promised price: the parts at their unit price, and a line for every other amount. */
export function OrderPrice({ booking: { promise, order } }: { booking: Booking }): ReactNode {
  const t = useT();
  const format = useFormat();
  if (!promise?.price || !order) return null;

  const { partsFen, freightFen, oneOffFen, overtimeFen } = priceParts(promise.price);
  const pieces = `${format.number(order.quantity)} ${t('pcs', '件')}`;
  const each = format.money(unitPriceFen(promise.price, order.quantity));
  const amount = (fen: bigint): string | false => fen !== 0n && format.money(fen);

  return (
    <Facts
      items={[
        [`${pieces} × ${each}`, format.money(partsFen)],
        [t('Freight', '运费'), amount(freightFen)],
        [t('One-off cost', '一次性费用'), amount(oneOffFen)],
        [t('Overtime premium', '加班费'), amount(overtimeFen)],
        [t('Carbon', '碳排放'), isKnown(promise.carbon) && format.carbon(promise.carbon.totalG)],
      ]}
    />
  );
}
