import type { ReactNode } from 'react';
import type { Order } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { scopeOf } from './supplies';

/** What a price and date include. It holds under any policy, so it replaces the server's SCOPE note. */
export function Scope({
  order,
  isArrival = order.supplies?.delivery,
}: {
  order: Order;
  isArrival?: boolean;
}): ReactNode {
  const t = useT();
  const { included, excluded } = scopeOf(order, t);
  const always = t('setup, machining and transport between plants', '调机、加工和厂间运输');
  const [covered, left] = [[...included, always], excluded].map((items) => items.join(t(', ', '、')));
  return (
    <div className="muted">
      {t(`The price covers ${covered}. `, `价格包含${covered}。`)}
      {left && t(`Not included: ${left}. `, `不含${left}。`)}
      {order.supplies?.material && (
        <strong>{t('The plant supplies the material, so you send nothing. ', '包工包料，您无需发料。')}</strong>
      )}
      {isArrival
        ? t('The promised date is when the parts arrive.', '承诺时间指到货时间。')
        : t('The date is when the parts are ready to leave.', '承诺完工时间指成品可发货的时间。')}
    </div>
  );
}
