import type { OwnOrderView } from '../../gen/millpool/v1/own_work_pb';

/** An import puts an empty, finished step before a route that begins at a vendor. Only its outside step is real. */
export function isCarrier({ order, steps }: OwnOrderView, index: number): boolean {
  const step = order!.steps[index]!;
  return Boolean(steps[index]!.outside) && step.isCarrier && step.setupS + step.cycleMs + step.lotS === 0;
}
