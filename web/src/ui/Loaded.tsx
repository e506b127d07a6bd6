import type { UseQueryResult } from '@tanstack/react-query';
import { Skeleton } from 'antd';
import type { ReactNode } from 'react';
import { problemOf } from '../api/problem';
import { useT } from '../i18n';
import { ProblemAlert } from './ProblemAlert';

export function Loading(): ReactNode {
  const t = useT();
  return (
    <div role="status" aria-label={t('Loading', '加载中')} className="loading">
      <Skeleton active title={false} paragraph={{ rows: 5 }} />
    </div>
  );
}

/** A query's loading and error states. Data that was loaded once stays on the page while the cluster is unreachable. */
export function Loaded<T>({
  query,
  children,
}: {
  query: UseQueryResult<T>;
  children: (data: T) => ReactNode;
}): ReactNode {
  if (query.data !== undefined) return children(query.data);
  if (query.error) return <ProblemAlert problem={problemOf(query.error)} onRetry={() => void query.refetch()} />;
  return <Loading />;
}
