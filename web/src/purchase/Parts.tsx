import { lazy, type ReactNode, Suspense, useState } from 'react';
import { useT } from '../i18n';
import { ProblemAlert } from '../ui/ProblemAlert';
import { AddParts } from './AddParts';
import { useBookedRows } from './bookings';
import { useEditor, usePrices } from './context';
import { differsFromCards } from './quote/cards';
import { PartRow } from './row/PartRow';
import { Summary } from './Summary';
import { type Intake, useIntake } from './useIntake';

const Deliveries = lazy(() => import('./Deliveries'));
const ExtraLines = lazy(() => import('./ExtraLines'));
const LineTitles = lazy(async () => ({ default: (await import('./row/PartLine')).LineTitles }));

function FoldedAddParts({ intake }: { intake: Intake }): ReactNode {
  const t = useT();

  return (
    <details className="draft-more" open={intake.leftOut.length > 0}>
      <summary>{t('More parts', '继续添加零件')}</summary>
      <AddParts intake={intake} />
    </details>
  );
}

/** A purchase's parts beside its total. */
export function Parts(): ReactNode {
  const editor = useEditor();
  const { purchase, problem } = editor.get();
  const prices = usePrices(purchase);
  const booked = useBookedRows(purchase);
  const intake = useIntake();

  // The drop zone moves away on the next visit, and not while parts are being added.
  const [wasSent] = useState(() => editor.rows.length > 0 && editor.rows.every((row) => editor.isSent(row)));
  const isAdding = !wasSent && booked.length === 0;

  const lines = prices.data?.lines.filter(({ rowId }) => booked.every((row) => row.rowId !== rowId)) ?? [];
  const hasLines = editor.rows.some((row) => editor.isSent(row));
  const hasExtras = hasLines || lines.some((line) => editor.rows.length > 1 || differsFromCards(line));
  const tracked = booked.find(({ booking }) => booking?.stage)?.booking;

  return (
    <div
      className="stack"
      onDragOver={(event) => event.dataTransfer.types.includes('Files') && event.preventDefault()}
      onDrop={(event) => {
        if (event.dataTransfer.files.length === 0) return;
        event.preventDefault();
        void intake.take([...event.dataTransfer.files]);
      }}
    >
      <ProblemAlert problem={problem} style={{ margin: 0 }} />
      <div className="purchase-columns">
        <div className="stack">
          {isAdding && <AddParts intake={intake} />}
          <div className="panel purchase-parts">
            <Suspense>{hasLines && <LineTitles />}</Suspense>
            {editor.rows.map((row, index) => (
              <PartRow
                key={row.key}
                row={row}
                position={index + 1}
                prices={prices.data}
                booked={booked.find(({ rowId }) => rowId === row.id)}
              />
            ))}
            <Suspense>{hasExtras && <ExtraLines lines={lines} booked={booked} />}</Suspense>
          </div>
          <Suspense>{tracked && <Deliveries bookingId={tracked.id} />}</Suspense>
          {!isAdding && <FoldedAddParts intake={intake} />}
        </div>
        <Summary prices={prices} booked={booked} />
      </div>
    </div>
  );
}
