import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { useWrite } from '../../api/useWrite';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { purchaseService } from '../api';
import { useEditor } from '../context';
import { readRow } from '../model/reading';
import type { Row } from '../model/row';

const AskDialog = lazy(() => import('../AskDialog'));

/** Sends a row to its preselected plants with one press. It names them, because they get the drawings. */
export function AskAgain({ row, isRepeat }: { row: Row; isRepeat: boolean }): ReactNode {
  const t = useT();
  const editor = useEditor();
  const open = useOpenDialog();
  const { id, revision } = editor.get().purchase!;
  const { isAskable } = readRow(row, editor.alliance, t);

  const preview = useQuery({
    queryKey: ['row-plants', id, `${revision}`, row.id],
    queryFn: () => purchaseService.askPlants({ id, rows: [{ rowId: row.id }], preview: true }),
    enabled: isAskable,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const { plantIds = [], eligible = [] } = preview.data?.rows[0] ?? {};
  const chosen = eligible.filter(({ plantId }) => plantIds.includes(plantId));
  const names = chosen.map(({ name }) => name).join(t(', ', '、'));

  const openDialog = (): void => open((close) => <AskDialog keys={[row.key]} onClose={close} />);
  const write = useWrite<void, void>(async () => {
    await editor.flush();
    const { rows } = await purchaseService.askPlants({ id, rows: [{ rowId: row.id, plantIds }] });

    // The dialog gives the reason, and has fields for a missing contact.
    if (rows[0]?.refusal) openDialog();
    await editor.refresh();
  });

  function label(): string {
    if (!names) return t('Ask again', '重新询价');
    return isRepeat ? t(`Ask ${names} to confirm`, `请${names}确认`) : t(`Ask ${names} again`, `向${names}重新询价`);
  }

  if (!isAskable) return null;
  return (
    <>
      <Button
        className="ask-again"
        disabled={preview.isPending || write.pending || editor.uploadsOf(row.key).isBusy}
        onClick={names ? () => void write.run() : openDialog}
      >
        {label()}
      </Button>
      <ProblemAlert problem={write.problem} style={{ marginBottom: 0 }} />
    </>
  );
}
