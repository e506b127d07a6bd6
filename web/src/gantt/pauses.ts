/** The parts of a bar in which its machine does not work. */

import type { Translate } from '../i18n';
import type { Bar, Span } from './model';

/** The gaps in `working` during a bar. `working` is in order, and complete only for `known`. */
export function pausesIn(bar: Span, working: Span[], known: Span): Span[] {
  const pauses: Span[] = [];
  const until = Math.min(bar.end, known.end);
  let from = Math.max(bar.start, known.start);

  for (const { start, end } of working) {
    if (start >= until) break;
    if (start > from) pauses.push({ start: from, end: start });
    from = Math.max(from, end);
  }

  if (from < until) pauses.push({ start: from, end: until });
  return pauses;
}

/** Empty for a bar without pauses. */
export function pauseText(bar: Bar, t: Translate): string {
  return bar.pauses?.length ? t('with pauses', '含暂停时段') : '';
}
