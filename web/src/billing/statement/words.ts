import { AccountKind, type StatementPart } from '../../gen/millpool/v1/billing_pb';
import type { Translate } from '../../i18n';
import { joined } from '../../lib/text';

export function titleOf({ reference, part, bookingId }: StatementPart): string {
  // An imported order's reference has its part already.
  const namesPart = ` ${reference} `.includes(` ${part} `);
  return joined(reference, !namesPart && part) || bookingId;
}

/** A statement's headings, from the point of view of the account's holder. */
export function accountWords(kind: AccountKind, t: Translate): Record<'amount' | 'total' | 'paid', string> {
  if (kind === AccountKind.BUYER)
    return { amount: t('Amount', '应付金额'), total: t('Charges', '本期应付'), paid: t('Paid', '已付款') };
  if (kind === AccountKind.MEMBER)
    return { amount: t('Net income', '应收净额'), total: t('Income', '本期应收'), paid: t('Received', '已收款') };
  const paid = kind === AccountKind.BANK ? t('Net receipts', '收款净额') : t('Paid out', '已支付');
  return { amount: t('Amount', '金额'), total: t('Accrued', '本期发生额'), paid };
}

/** Who owes a company's balance to whom. */
export function balanceMeaning(kind: AccountKind, fen: bigint, t: Translate): string {
  if (fen === 0n) return t('Settled', '已结清');
  const owes = kind === AccountKind.BUYER ? fen > 0 : fen < 0;
  return owes ? t('Owed to the alliance', '应付联盟') : t('Owed by the alliance', '应向联盟收取');
}
