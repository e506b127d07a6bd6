import { type Booking, OperationState } from '../../gen/millpool/v1/booking_pb';
import type { Translate } from '../../i18n';
import { lateText } from '../../orders/late';

/** Why a booking counts as at risk now. */
export function symptomsOf(booking: Booking, now: number, t: Translate): string[] {
  const [promised, completes] = [Number(booking.promise?.byS ?? 0), Number(booking.completesAtS)];
  const unstarted = booking.assignments.find(({ state, endS }) => state === OperationState.PLANNED && endS <= now);
  const operation = (unstarted?.operation ?? 0) + 1;
  return [
    booking.lateS > 0n && lateText(booking.lateS, t),
    completes === 0 && t('An operation has no machine time', '有工序尚未排入设备'),
    unstarted && t(`Operation ${operation} was not reported as started`, `工序 ${operation} 到期未报开工`),
    promised < now && t('The promised date has passed', '已超过承诺交期'),
  ].filter((symptom) => typeof symptom === 'string');
}
