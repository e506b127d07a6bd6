import { useQueries } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { PricePurchaseResponse } from '../gen/millpool/v1/purchase_pb';
import { useT } from '../i18n';
import { indicationQuery, rangeText } from '../indication/range';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { useEditor } from './context';
import { readRow } from './model/reading';
import { isUntouched, type Row } from './model/row';

/** The model has been measured, so it is one readable part. */
function mayHaveIndication({ isSolid, measured, draft }: Row): boolean {
  return isSolid && draft.drawings.some(({ sha256 }) => sha256 === measured);
}

/** A range for the whole purchase: the prices that it has, and the indications of the other parts. */
export default function IndicatedTotal({ prices }: { prices: PricePurchaseResponse | undefined }): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useEditor();
  const { lines = [], totals } = prices ?? {};

  const unbooked = editor.rows.filter((row) => !editor.storedRow(row)?.booking && !isUntouched(row));
  const lots = unbooked
    .filter((row) => mayHaveIndication(row) && !lines.some(({ rowId }) => rowId === row.id))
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
  if (found.length === 0) return null;

  const sum = (end: 'lowFenPerPiece' | 'highFenPerPiece'): bigint =>
    found.reduce((fen, { data, lot }) => fen + data[end] * BigInt(lot.quantity), totals?.totalFen ?? 0n);
  const counted = found.length + lines.length - (totals?.refusedLines ?? 0);
  const share = `${counted} / ${unbooked.length}`;

  return (
    <div role="group" aria-label={t('Indication for the whole', '整单参考价')}>
      <div className="purchase-range figure">{rangeText(sum('lowFenPerPiece'), sum('highFenPerPiece'), format)}</div>
      <div className="small-print">
        {joined(
          t('Indication, before freight', '参考价，运费另计'),
          counted < unbooked.length && t(`${share} parts`, `含 ${share} 项`),
        )}
      </div>
    </div>
  );
}
