import type { PlanSummary } from '../../gen/millpool/v1/plan_pb';
import type { Translate } from '../../i18n';
import { joined } from '../../lib/text';

/** The note under the number at risk. That number includes the late orders, and not the doubtful ones. */
export function promisesNote({ bookingsAtRisk, bookingsLate, bookingsInDoubt }: PlanSummary, t: Translate): string {
  const note = joined(
    bookingsLate > 0 && t(`${bookingsLate} late`, `其中 ${bookingsLate} 个延期`),
    bookingsAtRisk > 0 && t('See the causes', '查看原因'),
  );
  if (note || bookingsInDoubt > 0) return note;

  return t('Every promise is on track', '所有订单均可按承诺完工');
}
