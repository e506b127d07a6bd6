/** What plants provide besides machining, in words. */

import type { Booking, Order } from '../gen/millpool/v1/booking_pb';
import type { Translate } from '../i18n';

/** What an order's price includes besides machining, and what it leaves to the buyer. */
export function scopeOf(order: Order, t: Translate): { included: string[]; excluded: string[] } {
  const { material, outsideSteps, delivery } = order.supplies ?? {};
  const [included, excluded]: [string[], string[]] = [[], []];
  const [hasFirst, hasLater] = [!!order.outsideStepBefore, order.route.some(({ outsideStep }) => outsideStep)];
  const outside = t('outside steps', '外协工序');
  if (material) included.push(t('material', '材料'));
  else excluded.push(t('material and its transport', '材料及其运费'));
  if (outsideSteps && (hasLater || (hasFirst && material))) {
    included.push(outside);
    if (hasFirst && !material) excluded.push(t('the outside step before machining', '加工前的外协工序'));
  } else if (hasFirst || hasLater) excluded.push(outside);
  if (delivery) included.push(t('delivery', '送货'));
  else excluded.push(t('final delivery', '成品运费'));
  return { included, excluded };
}

/** Whether a booking's promise is for the arrival of its parts. */
export function promisesArrival({ order, isExWorks }: Pick<Booking, 'order' | 'isExWorks'>): boolean {
  return Boolean(order?.supplies?.delivery) && !isExWorks;
}

export function promiseName(isArrival: boolean | undefined, t: Translate): string {
  return isArrival ? t('Arrives by', '承诺到货时间') : t('Promised by', '承诺完工时间');
}
