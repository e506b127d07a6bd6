import { useQueries } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { PricePurchaseResponse } from '../gen/millpool/v1/purchase_pb';
import type { PricedLine } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { indicationQuery, rangeText } from '../indication/range';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { priceParts } from '../orders/unitPrice';
import { chosenOf } from '../quotations/api';
import { useEditor } from './context';
import { readRow } from './model/reading';
import { isUntouched, type Row } from './model/row';

/** The model has been measured, so it is one readable part. */
function mayHaveIndication({ isSolid, measured, draft }: Row): boolean {
  return isSolid && draft.drawings.some(({ sha256 }) => sha256 === measured);
}

function beforeFreightFen(line: PricedLine): bigint {
  const { price } = chosenOf(line);
  return price ? price.totalFen - priceParts(price).freightFen : 0n;
}

/** A range for the whole purchase: the prices that it has, and the other parts' last prices or indications. */
export default function IndicatedTotal({ prices }: { prices: PricePurchaseResponse | undefined }): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useEditor();
  const { lines = [], totals } = prices ?? {};

  const unbooked = editor.rows.filter((row) => !editor.storedRow(row)?.booking && !isUntouched(row));
  const unpriced = unbooked.filter((row) => !lines.some(({ rowId }) => rowId === row.id));
  const repeats = unpriced.flatMap((row) => {
    const { lastPrice, order } = editor.storedRow(row) ?? {};
    return lastPrice && order ? [lastPrice.unitPriceFen * BigInt(order.quantity)] : [];
  });
  const lots = unpriced
    .filter((row) => mayHaveIndication(row) && !editor.storedRow(row)?.lastPrice)
    .map((row) => readRow(row, editor.alliance, t))
    .filter(({ isAskable, hasTimes, asTyped }) => isAskable && !hasTimes && asTyped.size)
    .map(({ asTyped }) => asTyped);
  const results = useQueries({
    queries: lots.map(({ material, quantity, supplies, size, massG, details }) =>
      indicationQuery(
        { material, quantity, withMaterial: supplies?.material },
        { size: size!, massG, isRound: !!details?.diameterMm },
      ),
    ),
  });

  const found = results.flatMap(({ data }, index) => (data && !data.reason ? { data, lot: lots[index]! } : []));
  if (found.length + repeats.length === 0) return null;

  const knownFen = [...repeats, ...lines.map(beforeFreightFen)].reduce((sum, fen) => sum + fen, 0n);
  const sum = (end: 'lowFenPerPiece' | 'highFenPerPiece'): bigint =>
    found.reduce((fen, { data, lot }) => fen + data[end] * BigInt(lot.quantity), knownFen);
  const counted = found.length + repeats.length + lines.length - (totals?.refusedLines ?? 0);
  const share = `${counted} / ${unbooked.length}`;

  const amount =
    found.length > 0 ? rangeText(sum('lowFenPerPiece'), sum('highFenPerPiece'), format) : format.money(knownFen);
  const basis =
    found.length > 0
      ? t('Indication, before freight', '参考价，运费另计')
      : t('At the last prices, before freight', '按上次价格，运费另计');

  return (
    <div role="group" aria-label={t('Indication for the whole', '整单参考价')}>
      <div className="purchase-range figure">{amount}</div>
      <div className="small-print">
        {joined(basis, counted < unbooked.length && t(`${share} parts`, `含 ${share} 项`))}
      </div>
    </div>
  );
}
