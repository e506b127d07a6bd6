import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useWrite } from '../../api/useWrite';
import { useT } from '../../i18n';
import { useParam } from '../../lib/useParam';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { useEditor } from '../context';
import { isUntouched, ROWS_MAX } from '../model/row';
import { uploadAll, withDrawings } from './drawings';
import type { Line } from './lines';
import { commonNumber, seedOf } from './repeats';

interface Props {
  lines: Line[];
  disabled: boolean;
  isPrimary: boolean;
  saveMapping(): Promise<void>;
}

/** Adds lines to the purchase, where they get their last price or ask their plant. */
export function RepeatLines({ lines, disabled, isPrimary, saveMapping }: Props): ReactNode {
  const t = useT();
  const editor = useEditor();
  const [, setView] = useParam('view');
  const room = ROWS_MAX - editor.rows.filter((row) => !isUntouched(row)).length;
  const fits = lines.length <= room;

  const add = useWrite<void, void>(async () => {
    const files = lines.flatMap(({ drawings }) => drawings);
    await uploadAll(files, new AbortController().signal);
    await saveMapping();

    const orders = lines.map(({ row, drawings }) => withDrawings(row.order!, drawings));
    if (room === ROWS_MAX && !editor.get().content.number) editor.change({ number: commonNumber(orders) });
    orders.forEach((order) => editor.add(seedOf(order)));
    setView();
  });

  return (
    <>
      <ProblemAlert problem={add.problem} style={{ width: '100%', margin: 0 }} />
      {!fits && (
        <span className="import-warning">
          {t(
            `This purchase has room for ${room} more parts. Select fewer repeats.`,
            `本采购单还能加入 ${room} 种零件，请少选一些复购零件。`,
          )}
        </span>
      )}
      <Button
        type={isPrimary ? 'primary' : 'default'}
        disabled={disabled || !fits}
        loading={add.pending}
        onClick={() => void add.run()}
      >
        {t(`Add repeats to the purchase (${lines.length})`, `复购零件加入采购单（${lines.length} 个）`)}
      </Button>
    </>
  );
}
