import type { ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { useT } from '../i18n';
import { FormDialog } from '../ui/FormDialog';
import { purchaseService } from './api';
import { useEditor } from './context';

export default function DeleteDialog({ onClose }: { onClose: () => void }): ReactNode {
  const t = useT();
  const navigate = useNavigate();
  const editor = useEditor();

  function leave(): void {
    editor.discard();
    void navigate('/purchases', { replace: true });
  }

  return (
    <FormDialog
      danger
      title={t('Delete this purchase?', '删除此采购单？')}
      action={t('Delete', '删除')}
      send={() => purchaseService.deletePurchase({ id: editor.get().purchase?.id })}
      onDone={leave}
      onClose={onClose}
    >
      <p>{t('Its enquiries end. Booked orders stay as they are.', '其中的询价将一并关闭，已下的订单不受影响。')}</p>
    </FormDialog>
  );
}
