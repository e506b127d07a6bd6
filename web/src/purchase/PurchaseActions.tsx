import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { newRequestId } from '../api/useWrite';
import type { PurchaseRow } from '../gen/millpool/v1/purchase_pb';
import { TimesSource } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { emptyDraft, reorderOf } from '../orders/form/draft';
import { useOpenDialog } from '../ui/DialogHost';
import { useEditor } from './context';
import type { Row, RowSeed } from './model/row';
import { bookedAnswerOf } from './model/stored';
import { useStartPurchase } from './start';

const DeleteDialog = lazy(() => import('./DeleteDialog'));

/** The same part with new dates. A booked one has the times of its order. */
function copyOf(row: Row, stored: PurchaseRow | undefined): RowSeed {
  const answer = bookedAnswerOf(stored);
  const timesSource = stored?.booking ? TimesSource.EARLIER_ORDER : row.timesSource;
  if (answer?.order) return { draft: reorderOf(answer.order, [answer.plantId]), timesSource };

  const draft = { ...row.draft, due: emptyDraft().due, release: '', deadline: '', exact: {} };
  return { ...row, key: newRequestId(), draft, timesSource, option: '', plantId: '' };
}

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
