import { TimesSource } from '../gen/millpool/v1/quotation_pb';
import { emptyDraft } from '../orders/form/draft';
import { comparedOf, type Content, hasProgramTimes, newRow, withoutReference } from '../purchase/model/row';
import type { SavedBasket } from './format';

/** A basket as a purchase. Its title becomes the number, and each row keeps its line's key. */
export function purchaseOf({ title, note, lines, objective }: SavedBasket): Content {
  const rows = lines.map(({ key, quantities, ...line }, index) => {
    const draft = withoutReference({ ...emptyDraft(), ...line.draft });
    const compared = comparedOf(quantities, Number(draft.quantity));
    const timesSource = hasProgramTimes(draft) ? TimesSource.NC_PROGRAM : TimesSource.BUYER;
    return newRow(index + 1, { key, draft, compared, objective, timesSource, suggestsRoute: true });
  });

  return { number: title, note, rows };
}
