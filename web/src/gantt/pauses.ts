/** The parts of a bar in which its machine does not work. */

import type { Translate } from '../i18n';
import { formatFor } from '../lib/format';
import type { Bar, Span } from './model';

/** The gaps in `working`, which is in order, during a bar. Working time is known from `knownFrom` on. */
export function pausesIn(bar: Span, working: Span[], knownFrom: number): Span[] {
  const pauses: Span[] = [];
  let from = Math.max(bar.start, knownFrom);

  for (const { start, end } of working) {
    if (start >= bar.end) break;
    if (start > from) pauses.push({ start: from, end: start });
    from = Math.max(from, end);
  }

  if (from < bar.end) pauses.push({ start: from, end: bar.end });
  return pauses;
}

/** The seconds of `spans` that fall within a bar. */
export function secondsDuring(bar: Span, spans: Span[] = []): number {
  const shared = ({ start, end }: Span): number => Math.max(0, Math.min(end, bar.end) - Math.max(start, bar.start));
  return spans.reduce((sum, span) => sum + shared(span), 0);
}

/** Empty for a bar without pauses. */
export function pauseText(bar: Bar, t: Translate): string {
  const pausedS = secondsDuring(bar, bar.pauses);
  if (pausedS === 0) return '';

  const paused = formatFor(t).duration(pausedS);
  return t(`pauses for ${paused}`, `暂停 ${paused}`);
}
