import type { ReactNode } from 'react';
import type { PricedLine } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { namedExtras } from '../orders/amounts';
import { priceParts } from '../orders/unitPrice';
import { useAmounts } from '../orders/useAmounts';
import { chosenOf } from '../quotations/api';
import type { Booked } from './bookings';
import './row/line.css';

/** What the purchase costs besides its parts. With them, it adds up to the total. */
export default function ExtraLines({ lines, booked }: { lines: PricedLine[]; booked: Booked[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const offered = lines.flatMap((line) => chosenOf(line).price ?? []).map(priceParts);
  const ordered = useAmounts(booked.flatMap(({ booking }) => booking ?? []));

  return namedExtras([...offered, ...ordered], t).map(({ name, fen }) => (
    <div key={name} role="group" aria-label={name} className="part-line extra-line">
      <span className="line-name">{name}</span>
      <span className="line-amount">{format.money(fen)}</span>
    </div>
  ));
}
