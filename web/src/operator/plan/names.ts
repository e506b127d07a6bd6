/** What the plan calls a booking: its part, or else the buyer's reference, or else its id. */

import { captionsOf } from '../../gantt/captions';
import type { GetPlanResponse } from '../../gen/millpool/v1/plan_pb';

/** Looks up a booking's captions, longest first. The first has both part and reference. */
export function captioner({ labels }: GetPlanResponse): (bookingId: string) => string[] {
  const captions = new Map(labels.map(({ bookingId, part, reference }) => [bookingId, captionsOf(part, reference)]));
  return (bookingId) => captions.get(bookingId) ?? [bookingId];
}
