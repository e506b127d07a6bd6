import { ALLOWANCE_MM } from '../inspect/fill';
import type { Finding, Model } from '../inspect/findings';

/** A blank, as in an order. */
export interface Blank {
  size: { xMm: number; yMm: number; zMm: number };
  isRound: boolean;
  massG?: bigint;
}

export type ModelFault = 'unreadable' | 'assembly' | 'incomplete';

/** Why a file gives no size to price. */
export function faultOf({ model }: Finding): ModelFault | undefined {
  if (!model) return 'unreadable';
  if (model.assembly) return 'assembly';
  return model.incomplete ? 'incomplete' : undefined;
}

function edge(mm: number): number {
  // A hundredth of a millimetre is noise, and must not cost a whole one.
  return Math.ceil(mm + 2 * ALLOWANCE_MM - 0.01);
}

/** The block or bar around a model. */
export function blankOf({ round, bar, box_mm }: Model): Blank {
  const [x, y, z] = round ? [bar.length_mm, bar.diameter_mm, bar.diameter_mm] : box_mm;
  return { size: { xMm: edge(x), yMm: edge(y), zMm: edge(z) }, isRound: round };
}
