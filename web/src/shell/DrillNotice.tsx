import type { ReactNode } from 'react';
import { session } from '../auth/session';
import { useT } from '../i18n';
import { useStore } from '../lib/store';

/** Marks every screen of a drill copy, and every sheet that is printed from it. */
export function DrillNotice(): ReactNode {
  const t = useT();
  if (!useStore(session)?.isDrill) return null;
  return (
    <div role="note" aria-label={t('Drill', '演练')} className="drill-notice">
      <b>{t('This is a drill copy.', '这是恢复演练副本。')}</b>
      {t(' It sends no webhook, mail or remote command.', '不会发送任何群消息、Webhook、邮件或远程指令。')}
    </div>
  );
}
