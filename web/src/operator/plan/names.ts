/** What the plan calls a booking: its part, or else the buyer's reference, or else its id. */

import type { GetPlanResponse } from '../../gen/millpool/v1/plan_pb';
import { joined } from '../../lib/text';

/** The letters that a narrow bar keeps of a name. */
const SHORT_LENGTHS = [16, 10, 6, 4, 2];

function captionsOf(part: string, reference: string): string[] {
  const name = part || reference;
  const letters = [...name];
  const shortened = SHORT_LENGTHS.filter((length) => length < letters.length - 1).map(
    (length) => `${letters.slice(0, length).join('').trimEnd()}…`,
  );
  return [joined(part, reference), name, ...shortened];
}

/** Looks up a booking's captions, longest first. The first has both part and reference. */
export function captioner({ labels }: GetPlanResponse): (bookingId: string) => string[] {
  const captions = new Map(labels.map(({ bookingId, part, reference }) => [bookingId, captionsOf(part, reference)]));
  return (bookingId) => captions.get(bookingId) ?? [bookingId];
}
