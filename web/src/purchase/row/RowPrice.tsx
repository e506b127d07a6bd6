import type { ReactNode } from 'react';
import type { PricedLine } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Refusal } from '../../orders/Refusal';
import { promiseName } from '../../orders/supplies';
import { chosenOf } from '../../quotations/api';
import { Included, LineNotes, PartsAmount, QuotedPlants } from '../../quotations/line';
import { useRowEditor } from '../context';
import { readRow } from '../model/reading';
import { comparedOf, type Row } from '../model/row';
import { Tile } from './Tile';

/** What a row adds to the total, with its other quantities to choose from. */
export default function RowPrice({ row, line }: { row: Row; line: PricedLine }): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useRowEditor(row.key);
  const { asTyped, quantities } = readRow(row, editor.alliance, t);
  const all = [asTyped.quantity, ...quantities].sort((a, b) => a - b);
  const chosen = chosenOf(line);
  const isSent = editor.isSent(row);
  const cardsHaveNotes = !isSent && (!row.option || editor.rows.length === 1);

  function choose(quantity: number): void {
    editor.changeDraft(row.key, { quantity: `${quantity}` });
    editor.changeRow(row.key, { compared: comparedOf(all, quantity) });
  }

  return (
    <>
      {all.length > 1 && (
        <div className="price-tiles" role="radiogroup" aria-label={t('Pieces to buy', '采购数量')}>
          {all.map((quantity) => (
            <Tile
              key={quantity}
              group={`pieces-${row.key}`}
              title={`${format.number(quantity)} ${t('pcs', '件')}`}
              tier={line.prices.find((tier) => tier.quantity === quantity)}
              dueS={asTyped.dueS}
              isChosen={quantity === asTyped.quantity}
              onChoose={() => choose(quantity)}
            />
          ))}
        </div>
      )}
      {chosen.refusal && <Refusal refusal={chosen.refusal} />}
      {chosen.price && !isSent && (
        <div className="row-price">
          <div className="row">
            {t('In this purchase', '计入本单')}
            <PartsAmount tier={chosen} />
            <span>
              {promiseName(asTyped.supplies?.delivery, t)} {format.dateTime(chosen.promisedByS)}
            </span>
          </div>
          <div className="small-print">
            <Included order={line.order!} tier={chosen} />
            <QuotedPlants plants={chosen.plants} />
          </div>
        </div>
      )}
      {chosen.price && isSent && (
        <div className="small-print">
          <Included order={line.order!} tier={chosen} />
        </div>
      )}
      {!cardsHaveNotes && <LineNotes tier={chosen} />}
    </>
  );
}
