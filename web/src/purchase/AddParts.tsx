import { Alert, Button } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { useT } from '../i18n';
import { useParam } from '../lib/useParam';
import { type Draft, emptyDraft, machineStep } from '../orders/form/draft';
import { objectionText } from '../orders/form/DrawingFields';
import { objectionTo } from '../orders/form/uploads';
import { FileDrop } from '../ui/FileDrop';
import { useEditor } from './context';
import { draftAfter, isUntouched, ROWS_MAX, type RowSeed } from './model/row';
import { SharedSupplies } from './SharedFields';
import type { Intake } from './useIntake';

const LibraryDialog = lazy(() => import('../parts/LibraryDialog'));

function exampleDraft(): Draft {
  const part = { material: '6061', length: '150', width: '80', height: '25', quantity: '60' };
  return { ...emptyDraft(), ...part, steps: [machineStep({ runMin: '7.5' })] };
}

function LeftOut({ files }: { files: File[] }): ReactNode {
  const t = useT();
  const full = t(
    `A purchase holds ${ROWS_MAX} parts. Start another, or use a spreadsheet.`,
    `一张采购单最多 ${ROWS_MAX} 个零件，请另建一张或改用表格。`,
  );
  const lines = files.map((file, index) => {
    const objection = objectionTo(file);
    return <div key={index}>{file.name + t(': ', '：') + (objection ? objectionText(objection, file, t) : full)}</div>;
  });

  return files.length > 0 && <Alert type="warning" showIcon title={lines} />;
}

/** The ways in which parts enter a purchase. */
export function AddParts({ intake }: { intake: Intake }): ReactNode {
  const t = useT();
  const editor = useEditor();
  const [view, setView] = useParam('view');
  const isFull = editor.rows.length >= ROWS_MAX;

  function add(seed: RowSeed): void {
    const row = editor.add(seed);
    if (view) setView(undefined);
    requestAnimationFrame(() => document.getElementById(`row-${row?.id}`)?.scrollIntoView({ block: 'nearest' }));
  }

  return (
    <div className="draft-fields">
      <FileDrop
        multiple
        title={t('Drop drawings here, or browse', '拖入图纸，或点击选择')}
        hint={t(
          'Each STEP file or PDF becomes a part. Also CAD files, NC programs and spreadsheets; up to 100 MB each',
          '每个 STEP 或 PDF 即一个零件；也可传 CAD 文件、数控程序或订单表格，单个不超过 100 MB',
        )}
        onFiles={(files) => void intake.take(files)}
      />
      <LeftOut files={intake.leftOut} />
      <div className="row">
        {editor.rows.every(isUntouched) && (
          <Button onClick={() => add({ draft: exampleDraft() })}>{t('Try an example', '填入示例')}</Button>
        )}
        {!editor.rows.some(isUntouched) && (
          <Button
            disabled={isFull}
            onClick={() => add({ draft: draftAfter(editor.rows.at(-1), editor.alliance.offered) })}
          >
            {t('Add a part', '添加零件')}
          </Button>
        )}
        <Button disabled={isFull} onClick={() => setView('library')}>
          {t('Part library', '零件库')}
        </Button>
        <Button onClick={() => setView('table')}>{t('Spreadsheet', '表格导入')}</Button>
        <SharedSupplies />
      </div>
      <Suspense>{view === 'library' && <LibraryDialog onAdd={add} onClose={() => setView(undefined)} />}</Suspense>
    </div>
  );
}
