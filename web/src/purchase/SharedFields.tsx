/** Inputs that apply to the whole purchase. */

import { Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../i18n';
import { useEditor } from './context';

/** Sets a supply for every row that plants do not have yet. */
export function SharedSupplies(): ReactNode {
  const t = useT();
  const editor = useEditor();
  const rows = editor.rows.filter((row) => !editor.isSent(row));
  if (rows.length === 0) return null;

  function set(supply: 'material' | 'delivery', isWanted: boolean): void {
    for (const { key, draft } of rows) editor.changeDraft(key, { supplies: { ...draft.supplies, [supply]: isWanted } });
  }

  const labels = { material: t('With material', '包工包料'), delivery: t('With delivery', '包送货') };
  return (
    <div className="row purchase-supplies">
      {(['material', 'delivery'] as const).map((supply) => (
        <label key={supply} className="purchase-check">
          <input
            type="checkbox"
            checked={rows.every(({ draft }) => draft.supplies[supply])}
            onChange={({ target }) => set(supply, target.checked)}
          />
          {labels[supply]}
        </label>
      ))}
    </div>
  );
}

export function NumberAndNote(): ReactNode {
  const t = useT();
  const editor = useEditor();
  const [isOpen, setOpen] = useState(false);
  const { content } = editor.get();

  return (
    <details className="draft-more" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{t('Number and note', '采购单号和备注')}</summary>
      {isOpen && (
        <div className="draft-fields">
          <label className="draft-field">
            <span>{t('Your order number', '采购单号')}</span>
            <Input
              maxLength={100}
              disabled={editor.hasBookings}
              value={content.number}
              onChange={({ target }) => editor.change({ number: target.value })}
            />
          </label>
          <label className="draft-field">
            <span>{t('Note on quotations (plants do not see it)', '报价单备注（工厂不可见）')}</span>
            <Input.TextArea
              rows={2}
              maxLength={1000}
              value={content.note}
              onChange={({ target }) => editor.change({ note: target.value })}
            />
          </label>
        </div>
      )}
    </details>
  );
}
