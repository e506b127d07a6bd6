import { lazy, type ReactNode, Suspense, useState } from 'react';
import { useT } from '../../i18n';
import { isProgram } from '../../inspect/files';
import { FileList } from '../../orders/form/DrawingFields';
import { DraftField, useDraftForm } from '../../orders/form/Field';
import { MaterialField } from '../../orders/form/MaterialField';
import { Loading } from '../../ui/Loaded';
import { useEditor, useRowEditor } from '../context';
import type { Row } from '../model/row';
import type { FoldName } from './FoldedFields';

const FoldedFields = lazy(() => import('./FoldedFields'));

function foldOf(field: string): FoldName | undefined {
  if (/^(part|material|quantity|due)$/.test(field)) return undefined;
  if (field.startsWith('quantities')) return 'quantities';
  return /^(steps|length|width|height|diameter|massKg)/.test(field) ? 'route' : 'requirements';
}

/** Offers this row's material and quantity to the rows that lack theirs. */
function FillOthers({ row }: { row: Row }): ReactNode {
  const t = useT();
  const editor = useEditor();
  const { material, quantity } = row.draft;
  const lacking = editor.rows.filter(({ draft }) => !draft.material || !draft.quantity);
  if (!material || !quantity || lacking.length === 0) return null;

  function fill(): void {
    for (const { key, draft } of lacking)
      editor.changeDraft(key, { material: draft.material || material, quantity: draft.quantity || quantity });
  }

  return (
    <div>
      <button type="button" className="text-button" onClick={fill}>
        {t('Use for the parts that are still empty', '未填的零件也用此材料和数量')}
      </button>
    </div>
  );
}

/** The few fields that every part needs. The rest is folded, and opens when it has an error or an NC program to read. */
export function RowFields({ row }: { row: Row }): ReactNode {
  const t = useT();
  const editor = useRowEditor(row.key);
  const { draft, change, errors } = useDraftForm();
  const [opened, setOpened] = useState<Partial<Record<FoldName, boolean>>>({});

  const programs = draft.drawings.filter(({ name }) => isProgram(name)).length;
  const [programsSeen, setProgramsSeen] = useState(0);
  if (programs !== programsSeen) setProgramsSeen(programs);

  const needed = [...Object.keys(errors).map(foldOf), programs > programsSeen && ('route' as const)];
  const closed = needed.find((name) => name && !opened[name]);
  if (closed) setOpened({ ...opened, [closed]: true });

  const folds: { name: FoldName; title: string }[] = [
    { name: 'requirements', title: t('Requirements and supply', '技术要求与供料') },
    { name: 'route', title: t('Blank, route and times', '毛坯、工艺和工时') },
    { name: 'quantities', title: t('Compare quantities', '阶梯价') },
  ];

  return (
    <>
      <div className="draft-grid row-fields">
        <DraftField name="part" label={t('Name or part number', '名称或图号')} maxLength={100} />
        <MaterialField />
        <DraftField name="quantity" label={t('Quantity', '数量')} kind="number" unit={t('pcs', '件')} />
        <DraftField name="due" label={t('Due date', '期望交期')} kind="date" />
      </div>
      <FillOthers row={row} />

      <div className="row-files">
        <FileList
          drawings={draft.drawings}
          uploads={editor.uploadsOf(row.key)}
          onChange={(drawings) => change({ drawings })}
        />
        <label className="text-button">
          <input
            type="file"
            multiple
            className="visually-hidden"
            onChange={({ target }) => {
              editor.uploadsOf(row.key).add([...(target.files ?? [])]);
              target.value = '';
            }}
          />
          {t('Attach files', '添加附件')}
        </label>
      </div>

      <div className="row-folds">
        {folds.map(({ name, title }) => (
          <button
            key={name}
            type="button"
            aria-expanded={!!opened[name]}
            onClick={() => setOpened({ ...opened, [name]: !opened[name] })}
          >
            {title}
          </button>
        ))}
      </div>
      <Suspense fallback={<Loading />}>
        {folds.map(({ name }) => opened[name] && <FoldedFields key={name} name={name} row={row} />)}
      </Suspense>
    </>
  );
}
