import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { useT } from '../i18n';
import { useOpenDialog } from '../ui/DialogHost';
import { useEditor } from './context';
import { copyOf } from './model/repeat';
import { useStartPurchase } from './start';

const DeleteDialog = lazy(() => import('./DeleteDialog'));

export function PurchaseActions(): ReactNode {
  const t = useT();
  const editor = useEditor();
  const open = useOpenDialog();
  const start = useStartPurchase();
  const { purchase } = editor.get();

  return (
    <>
      <Button
        disabled={!purchase}
        onClick={() => start({ rows: editor.rows.map((row) => copyOf(row, editor.storedRow(row))) })}
      >
        {editor.hasBookings ? t('Buy again', '再次采购') : t('Copy', '复制')}
      </Button>
      <Button disabled={!purchase} onClick={() => open((close) => <DeleteDialog onClose={close} />)}>
        {t('Delete', '删除')}
      </Button>
    </>
  );
}
