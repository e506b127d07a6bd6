import { lazy, type ReactNode, Suspense } from 'react';
import { ForCompanyEditors } from '../auth/Only';
import { ExpiringTokens } from '../company/ExpiringTokens';
import { FailingChannels } from '../company/FailingChannels';
import { useT } from '../i18n';
import { useParam } from '../lib/useParam';
import { LinkButton } from '../ui/LinkButton';
import { Loaded, Loading } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Pager } from '../ui/Pager';
import { TODO_PAGE_SIZE, useTodos } from './api';
import { enquiriesOfTurn } from './enquiryGroups';
import './fulfilment.css';

// A new buyer has nothing to do, and its first page should stay small.
const TodoList = lazy(async () => ({ default: (await import('./TodoList')).TodoList }));

interface Props {
  actions?: ReactNode;
  /** Shown above the list. */
  notice?: ReactNode;
  /** The notice needs attention, so an empty list does not say that nothing does. */
  hasNotices?: boolean;
  /** Replaces the note that the list is empty. */
  empty?: ReactNode;
  /** Shown below the list. */
  children?: ReactNode;
}

/** A role's home: what it has to do, and then what it waits for. */
export function TodoPage({ actions, notice, hasNotices, empty, children }: Props): ReactNode {
  const [t, [token]] = [useT(), useParam('page')];
  const query = useTodos(TODO_PAGE_SIZE, { token });
  const nothing = !hasNotices && (
    <div className="panel empty-note">{t('Nothing needs you at the moment.', '暂无需要您处理的事项。')}</div>
  );
  return (
    <Page
      title={t('To do', '待办')}
      actions={
        <>
          {actions}
          <ForCompanyEditors>
            <LinkButton to="/company">{t('Company settings', '企业设置')}</LinkButton>
          </ForCompanyEditors>
        </>
      }
    >
      <Loaded query={query}>
        {({ todos, enquiries, unread, billing, failingChannels, dueCount, waitingCount, nextPageToken }) => (
          <div className="stack">
            {notice}
            <FailingChannels channels={failingChannels} />
            <ExpiringTokens tokens={query.data?.expiringTokens} />
            {dueCount === 0 && ((waitingCount === 0 && empty) || nothing)}
            {dueCount + waitingCount > 0 && (
              <Suspense fallback={<Loading />}>
                <TodoList
                  title={t(`Your turn (${dueCount})`, `待我处理（${dueCount}）`)}
                  todos={todos.filter(({ isWaiting }) => !isWaiting)}
                  unread={unread}
                  billing={billing}
                  enquiries={enquiriesOfTurn(enquiries, false)}
                />
                <TodoList
                  title={t(`Waiting (${waitingCount})`, `等待中（${waitingCount}）`)}
                  todos={todos.filter(({ isWaiting }) => isWaiting)}
                  enquiries={enquiriesOfTurn(enquiries, true)}
                />
              </Suspense>
            )}
            <Pager next={nextPageToken} />
            {children}
          </div>
        )}
      </Loaded>
    </Page>
  );
}
