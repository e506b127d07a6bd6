import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { useWrite } from '../api/useWrite';
import { useT } from '../i18n';
import { useOpenDialog } from '../ui/DialogHost';
import { ProblemAlert } from '../ui/ProblemAlert';
import { useEditor } from './context';
import type { Editor } from './model/editor';
import type { RowSeed } from './model/row';
import { useStartPurchase } from './start';

const DeleteDialog = lazy(() => import('./DeleteDialog'));

async function rowsAgain(editor: Editor): Promise<RowSeed[]> {
  const { copyOf, repeatOfBooking } = await import('./model/repeat');
  const rows = editor.rows.map(async (row) => {
    const stored = editor.storedRow(row);
    return stored?.booking ? repeatOfBooking(stored.booking.bookingId, stored.order) : copyOf(row);
  });

  return Promise.all(rows);
}

export function PurchaseActions(): ReactNode {
  const t = useT();
  const editor = useEditor();
  const open = useOpenDialog();
  const start = useStartPurchase();
  const copying = useWrite<void, void>(async () => start({ rows: await rowsAgain(editor) }));
  const { purchase } = editor.get();

  return (
    <>
      <ProblemAlert problem={copying.problem} style={{ margin: 0 }} />
      <Button disabled={!purchase || copying.pending} onClick={() => void copying.run()}>
        {editor.hasBookings ? t('Buy again', '再次采购') : t('Copy', '复制')}
      </Button>
      <Button disabled={!purchase} onClick={() => open((close) => <DeleteDialog onClose={close} />)}>
        {t('Delete', '删除')}
      </Button>
    </>
  );
}
