import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { type Translate, useT } from '../i18n';
import { saveFile } from '../lib/download';
import type { Unreadable } from './format';
import { useBasket } from './store';

function wordsOf({ reason }: Unreadable, t: Translate): { title: string; advice: string } {
  if (reason === 'newer') {
    return {
      title: t('A newer version of Millpool saved this basket', '此采购清单由较新版本的 Millpool 保存'),
      advice: t(
        'The basket is kept unchanged. Reload the page to open it. If this message stays, try again after the upgrade, or discard the basket.',
        '清单已原样保留，请刷新页面后打开。如仍有此提示，请等系统升级完成后再试，或丢弃清单。',
      ),
    };
  }

  return {
    title: t('The basket in this browser is damaged', '当前浏览器中的采购清单已损坏'),
    advice: t(
      'It cannot be opened, and is kept unchanged. You can download a copy and discard the basket. Your quotations and orders are not affected.',
      '清单无法打开，已原样保留。可先下载副本，再丢弃清单。已有的报价单和订单不受影响。',
    ),
  };
}

/** Says why the stored basket does not open, and lets the buyer keep a copy and start again. */
export default function UnreadableAlert({ unreadable }: { unreadable: Unreadable }): ReactNode {
  const t = useT();
  const [, store] = useBasket();
  const [isDiscarding, setDiscarding] = useState(false);
  const { title, advice } = wordsOf(unreadable, t);

  function download(): void {
    saveFile(t('basket.txt', '采购清单.txt'), new Blob([unreadable.text]));
  }

  const description = (
    <div className="stack">
      <div>{advice}</div>
      <div className="row">
        {unreadable.reason === 'newer' && (
          <Button type="primary" onClick={() => location.reload()}>
            {t('Reload', '刷新页面')}
          </Button>
        )}
        <Button onClick={download}>{t('Download a copy', '下载副本')}</Button>
        <Button onClick={() => setDiscarding(!isDiscarding)}>
          {isDiscarding ? t('Keep the basket', '保留清单') : t('Discard the basket', '丢弃清单')}
        </Button>
      </div>
      {isDiscarding && (
        <div className="row">
          {t('This cannot be undone.', '丢弃后无法恢复。')}
          <Button danger onClick={() => store.discardUnreadable()}>
            {t('Discard for good', '确认丢弃')}
          </Button>
        </div>
      )}
    </div>
  );
  return <Alert type="warning" showIcon title={title} description={description} style={{ marginBottom: 16 }} />;
}
