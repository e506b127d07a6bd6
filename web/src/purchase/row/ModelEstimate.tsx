import { type ReactNode, useEffect, useEffectEvent } from 'react';
import { useT } from '../../i18n';
import { faultOf } from '../../indication/blank';
import { PriceIndication } from '../../indication/PriceIndication';
import { isProgram } from '../../inspect/files';
import { ALLOWANCE_MM, stockOf } from '../../inspect/fill';
import type { Finding } from '../../inspect/findings';
import { Remarks, Unfinished } from '../../inspect/Status';
import { useInspection } from '../../inspect/useInspection';
import { type DraftDrawing, machineStep } from '../../orders/form/draft';
import { useLineWords } from '../../quotations/line';
import { useRowEditor } from '../context';
import { isSame } from '../model/merge';
import { readRow, type RowReading } from '../model/reading';
import type { Row } from '../model/row';

interface Props {
  row: Row;
  file: DraftDrawing;
  reading: RowReading;
  /** It has a price, or had one. */
  isPriced: boolean;
}

/** What a row's STEP file gives: a blank, a suggested route, and a rough price until there is a real one. */
export default function ModelEstimate({ row, file, reading, isPriced }: Props): ReactNode {
  const t = useT();
  const words = useLineWords();
  const editor = useRowEditor(row.key);
  const inspection = useInspection('/inspections', { drawings: [file] });
  const finding = inspection.findings?.[0];
  const isSent = editor.isSent(row);

  const fill = useEffectEvent((found: Finding) => {
    // A program may have filled in the route since this render.
    const current = editor.rows.find(({ key }) => key === row.key);
    if (!current || row.measured === file.sha256 || faultOf(found)) return;

    const { draft, suggestsRoute } = current;
    const model = found.model!;
    const hasBlank = draft.length || draft.width || draft.height || draft.diameter;
    const stock = { ...stockOf(model, model.round ? 'round' : 'block', ALLOWANCE_MM), massKg: draft.massKg };
    const steps = [machineStep({ className: model.round ? 'lathe' : 'mill' })];
    const isReplacement = row.measured !== '';

    if (!hasBlank || isReplacement) editor.changeDraft(row.key, stock);
    const hasProgram = draft.drawings.some(({ name }) => isProgram(name));
    if (!hasProgram && isSame(draft.steps, [machineStep()])) editor.changeDraft(row.key, { steps });
    // A round part may be milled too, so its suggestion rules out no plant.
    if (model.round) editor.changeRow(row.key, { suggestsRoute });
    editor.changeRow(row.key, { measured: file.sha256 });
  });

  useEffect(() => {
    if (finding && !isSent) fill(finding);
  }, [finding, isSent]);

  if (isPriced || reading.hasTimes) return null;
  if (!finding) return <Unfinished inspection={inspection} />;

  const { size, massG, details, material, quantity, supplies } = reading.asTyped;
  const suggestsRoute = row.suggestsRoute || !!finding.model?.round;
  const suggestion = !isSent && words.making(readRow({ ...row, suggestsRoute }, editor.alliance, t).asTyped);
  return (
    <>
      {!isSent && <Remarks finding={finding} />}
      {suggestion && <div className="muted">{t(`Suggested: ${suggestion}`, `建议：${suggestion}`)}</div>}
      <PriceIndication
        {...{ finding, material, quantity }}
        blank={size && { size, massG, isRound: !!details?.diameterMm }}
        withMaterial={supplies?.material}
        isSolid={row.isSolid}
        onSolidChange={(isSolid) => editor.changeRow(row.key, { isSolid })}
      />
    </>
  );
}
