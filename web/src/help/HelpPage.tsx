import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { Link, Navigate, useLocation, useParams, useSearchParams } from 'react-router';
import { session } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import { useT } from '../i18n';
import { useStore } from '../lib/store';
import { Frame } from '../shell/Frame';
import { NotFound } from '../shell/NotFound';
import { Loading } from '../ui/Loaded';
import { Article } from './Article';
import { INDEX, loadPage, PAGES } from './pages';
import { type Reader, topicOf } from './topics';
import './help.css';

const READERS: Partial<Record<Role, Reader>> = {
  [Role.BUYER]: 'buyer',
  [Role.MEMBER]: 'plant',
  [Role.OPERATOR]: 'operator',
  [Role.AUDITOR]: 'operator',
};

/** The contents. With `?for=PATH` it leads on to that screen's task, so the frame need not load the table of tasks. */
function Contents(): ReactNode {
  const [query] = useSearchParams();
  const role = useStore(session)?.person?.role;
  const topic = topicOf(READERS[role ?? Role.UNSPECIFIED] ?? 'visitor', query.get('for') ?? '');

  return topic ? <Navigate to={`/help/${topic}`} replace /> : <LoadedArticle page={INDEX} />;
}

function LoadedArticle({ page }: { page: string }): ReactNode {
  const { data } = useQuery({
    queryKey: ['help', page],
    queryFn: () => loadPage(page),
    staleTime: 'static',
    throwOnError: true,
  });
  return data ? <Article {...data} /> : <Loading />;
}

/** The manual, which needs no session. */
export default function HelpPage(): ReactNode {
  const t = useT();
  const { folder, page: name = '' } = useParams();
  const page = folder ? `${folder}/${name}` : name;
  const { state } = useLocation();
  const [origin] = useState<string>(state ?? '/');

  const links = (
    <div className="manual-bar no-print">
      <Link to={origin}>{t('Close the manual', '关闭手册')}</Link>
      {page && <Link to="/help">{t('All pages', '手册目录')}</Link>}
    </div>
  );
  return (
    <Frame banner={links}>
      {!page ? <Contents /> : PAGES.includes(page) ? <LoadedArticle page={page} /> : <NotFound />}
    </Frame>
  );
}
