import { type Booking, BookingStatus, OperationState } from '../../gen/millpool/v1/booking_pb';
import type { Translate } from '../../i18n';

/** The one reason why a booking is at risk, unless that is a disturbance. */
export function riskOf({ status, completesAtS, assignments }: Booking, now: number, t: Translate): string | undefined {
  if (status === BookingStatus.COMPLETED) return t('The parts have not arrived', '零件尚未到货');
  if (completesAtS === 0n) return t('An operation has no machine time', '有工序尚未排入设备');

  const overdue = assignments.find(({ state, endS }) => state !== OperationState.FINISHED && endS <= now);
  if (!overdue) return undefined;

  return overdue.state === OperationState.PLANNED
    ? t('The plant has not started', '工厂未开工')
    : t('The plant has not finished', '工厂未完工');
}
