/** Buying a part again. */

import { newRequestId } from '../../api/useWrite';
import type { PurchaseRow } from '../../gen/millpool/v1/purchase_pb';
import { TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { emptyDraft, reorderOf, untimed } from '../../orders/form/draft';
import type { Row, RowSeed } from './row';
import { bookedAnswerOf } from './stored';

/** The same part with new dates. A booked one has the times of its order, unless its price was fixed. */
export function copyOf(row: Row, stored: PurchaseRow | undefined): RowSeed {
  const answer = bookedAnswerOf(stored);
  const timesSource = stored?.booking ? TimesSource.EARLIER_ORDER : row.timesSource;
  const draft = { ...row.draft, due: emptyDraft().due, release: '', deadline: '', exact: {} };
  const copy = { ...row, key: newRequestId(), draft, timesSource, option: '', plantId: '' };

  if (answer?.fenPerPiece) return { ...copy, draft: untimed(draft), timesSource: TimesSource.BUYER };
  return answer?.order ? { draft: reorderOf(answer.order, [answer.plantId]), timesSource } : copy;
}
