import type { ReactNode } from 'react';
import type { PricedLine } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { chosenOf } from '../quotations/api';
import { extrasOf } from '../quotations/extras';
import type { Booked } from './bookings';
import './row/line.css';

/** What the purchase costs besides its parts. With them, it adds up to the total. */
export default function ExtraLines({ lines, booked }: { lines: PricedLine[]; booked: Booked[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const prices = [...lines.map((line) => chosenOf(line).price), ...booked.map(({ price }) => price)];
  const extras = extrasOf(prices, t);

  const adjustedFen = booked.reduce((fen, { price, totalFen }) => fen + (price ? totalFen - price.totalFen : 0n), 0n);
  if (adjustedFen !== 0n) extras.push({ name: t('Credits and adjustments', '减免与调整'), fen: adjustedFen });

  return extras.map(({ name, fen }) => (
    <div key={name} role="group" aria-label={name} className="part-line extra-line">
      <span className="line-name">{name}</span>
      <span className="line-amount">{format.money(fen)}</span>
    </div>
  ));
}
