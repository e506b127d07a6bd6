import { type Booking, BookingStatus } from '../../gen/millpool/v1/booking_pb';
import type { PlanSummary } from '../../gen/millpool/v1/plan_pb';

/** The pool orders that buyers still wait for. */
export interface Punctuality {
  onTime: number;
  /** Those of `onTime` that have little time to spare. */
  tight: number;
  atRisk: number;
}

/** An order that is made but not sent can be at risk, although the plan no longer counts it as open. */
export function punctualityOf(summary: PlanSummary, atRisk: Booking[]): Punctuality {
  const openAtRisk = atRisk.filter(({ status }) => status !== BookingStatus.COMPLETED);

  return {
    // The two are read separately, and an order can be booked in between.
    onTime: Math.max(0, summary.bookingsOpen - openAtRisk.length),
    tight: summary.bookingsInDoubt,
    atRisk: atRisk.length,
  };
}
