import type { Translate } from '../../i18n';
import type { Part } from './parts';

/** Each part is priced as if it travelled alone, so totals with delivery do not add up. */
export function totalText(total: string, { order }: Part, t: Translate): string {
  return order.supplies?.delivery
    ? t(`${total} in all, with delivery (paid once per trip)`, `合计 ${total}（含送货费，合并送货只收一次）`)
    : t(`${total} in all`, `合计 ${total}`);
}
