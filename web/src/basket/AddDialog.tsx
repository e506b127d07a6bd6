import { Alert } from 'antd';
import { type ReactNode, useState } from 'react';
import { newRequestId } from '../api/useWrite';
import { useT } from '../i18n';
import type { Draft } from '../orders/form/draft';
import { notify } from '../ui/Notice';
import { ItemDialog } from './ItemDialog';
import { LINES_MAX, useBasket } from './store';
import { UnreadableAlert } from './UnreadableAlert';

interface Props {
  draft: Draft;
  onAdded?: () => void;
  onClose: () => void;
}

export default function AddDialog({ draft, onAdded, onClose }: Props): ReactNode {
  const [t, [{ lines, unreadable }, store], [key]] = [useT(), useBasket(), useState(newRequestId)];
  const [title, isFull] = [t('Add to basket', '加入采购清单'), lines.length >= LINES_MAX];
  function done(): void {
    if (store.get().unreadable) return;

    const count = store.get().lines.length;
    notify(t(`Added. Parts in the basket: ${count}`, `已加入，采购清单共 ${count} 项`));
    onClose();
    onAdded?.();
  }
  return (
    <ItemDialog
      title={title}
      action={title}
      initial={{ draft, quantities: [] }}
      disabled={isFull || !!unreadable}
      send={(item) => store.put(item, key)}
      onDone={done}
      onClose={onClose}
    >
      {unreadable && <UnreadableAlert unreadable={unreadable} />}
      {isFull && (
        <Alert
          type="warning"
          showIcon
          title={t(
            `The basket holds ${LINES_MAX} parts. Create its quotation first, or import a spreadsheet.`,
            `采购清单最多 ${LINES_MAX} 项。请先生成报价单，或改用 Excel 导入。`,
          )}
        />
      )}
    </ItemDialog>
  );
}
