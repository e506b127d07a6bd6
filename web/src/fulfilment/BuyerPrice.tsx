import type { ReactNode } from 'react';
import type { PlantJob } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { useBooking } from '../orders/live';
import { unitPriceFen } from '../orders/unitPrice';
import { orderIdOf } from './paths';

/** The unit price of a job's order, and what the job's open counter would make of it. */
export function BuyerPrice({ job: { bookingId, counter } }: { job: PlantJob }): ReactNode {
  const t = useT();
  const { money } = useFormat();
  const { promise, order } = useBooking(orderIdOf(bookingId)).data ?? {};
  if (!promise?.price || !order) return null;

  const { price } = promise;
  const addedFen = counter ? counter.extraFen - counter.oneOffFen : 0n;
  const countered = { ...price, totalFen: price.totalFen + addedFen };

  return (
    <div>
      {t('Unit price', '单价')}{' '}
      <b className="figure">
        {money(unitPriceFen(price, order.quantity))}
        {addedFen !== 0n && ` → ${money(unitPriceFen(countered, order.quantity))}`}
      </b>
    </div>
  );
}
