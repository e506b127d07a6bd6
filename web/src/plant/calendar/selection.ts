import type { Span } from '../common/period';

export type TimeAction = 'lend' | 'block' | 'unblock';

/** Machines and a period that were picked on the board. */
export interface Selection {
  machineIds: string[];
  startS: number;
  endS: number;
}

/** The period between two moments, widened to whole steps from the start of `view` and kept within it. */
export function snapped(
  a: number,
  b: number,
  view: { startS: number; endS: number },
  stepS: number,
): { startS: number; endS: number } {
  const steps = (at: number): number => (at - view.startS) / stepS;
  const first = Math.max(0, Math.min(Math.floor(steps(Math.min(a, b))), Math.ceil(steps(view.endS)) - 1));
  const last = Math.max(first + 1, Math.ceil(steps(Math.max(a, b))));
  return { startS: view.startS + first * stepS, endS: Math.min(view.endS, view.startS + last * stepS) };
}

/** What a planner most likely wants to do with a selection, from the lent and blocked time of its machines. */
export function likelyAction({ machineIds, startS, endS }: Selection, lent: Span[], blocked: Span[]): TimeAction {
  const overlap = (span: Span): number =>
    Math.max(0, Math.min(endS, Number(span.endS)) - Math.max(startS, Number(span.startS)));
  const share = (spans: Span[]): number =>
    spans.reduce((sum, span) => sum + overlap(span), 0) / ((endS - startS) * machineIds.length);
  if (share(blocked) > share(lent)) return 'unblock';
  // Whole days of one shift are a quarter lent; overtime that grazes a shift is less.
  return share(lent) >= 0.2 ? 'block' : 'lend';
}
