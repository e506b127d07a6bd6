import type { ReactNode } from 'react';
import { sum } from '../billing/money';
import type { RepricedLine } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Pill } from '../ui/Pill';

/** How the lines that had a price and still have one differ from the quotation. */
export function PriceChange({ lines }: { lines: RepricedLine[] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const priced = lines.filter(({ current, quoted }) => current?.price && quoted?.price);
  if (priced.length === 0) return null;
  const fen = sum(priced, ({ current, quoted }) => current!.price!.totalFen - quoted!.price!.totalFen);
  const hasLostPrice = lines.some(({ current, quoted }) => current?.refusal && quoted?.price);
  if (fen === 0n) return !hasLostPrice && <Pill>{t('Price as quoted', '价格未变')}</Pill>;
  const amount = format.money(fen < 0 ? -fen : fen);
  return fen > 0 ? (
    <Pill tone="warning">{t(`${amount} more than quoted`, `比报价单高 ${amount}`)}</Pill>
  ) : (
    <Pill tone="good">{t(`${amount} less than quoted`, `比报价单低 ${amount}`)}</Pill>
  );
}
