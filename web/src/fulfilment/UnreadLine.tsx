import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { Link } from 'react-router';
import { useWrite } from '../api/useWrite';
import type { UnreadMessages } from '../gen/millpool/v1/inbox_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { useOpenDialog } from '../ui/DialogHost';
import { ProblemAlert } from '../ui/ProblemAlert';
import { markRead } from './inbox';
import { MESSAGES_HASH, useLotPath } from './paths';
import { lotTitle } from './words';

const ReplyDialog = lazy(async () => ({ default: (await import('./ActDialog')).ReplyDialog }));

/** A job's unread messages on a to-do list. */
export default function UnreadLine({ unread }: { unread: UnreadMessages }): ReactNode {
  const [t, format, open, write] = [useT(), useFormat(), useOpenDialog(), useWrite(markRead)];
  const [{ count, authorName, text }, path] = [unread, useLotPath()(unread.bookingId) + MESSAGES_HASH];
  const heading =
    count > 1
      ? t(`${count} messages from ${authorName}`, `${authorName}发来 ${count} 条留言`)
      : t(`Message from ${authorName}`, `${authorName}发来留言`);
  return (
    <li aria-label={`${heading}: ${lotTitle(unread)}`}>
      <div className="subject">
        <h3>{heading}</h3>
        <Link to={path}>{lotTitle(unread)}</Link>
        {text && <div className="quoted">{text}</div>}
        <div className="row">
          <span className="muted">{format.dateTime(unread.atS)}</span>
          {count > 1 && <Link to={path}>{t(`Read all ${count}`, `查看全部 ${count} 条`)}</Link>}
          {!text && <Link to={path}>{t('See the files', '查看附件')}</Link>}
        </div>
        <ProblemAlert problem={write.problem} />
      </div>
      <div className="subject-actions">
        <Button type="primary" onClick={() => open((close) => <ReplyDialog unread={unread} onClose={close} />)}>
          {t('Reply', '回复')}
        </Button>
        <Button disabled={write.pending} onClick={() => void write.run(unread)}>
          {t('Mark as read', '标为已读')}
        </Button>
      </div>
    </li>
  );
}
