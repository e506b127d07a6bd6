import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../i18n';
import { Loaded } from '../ui/Loaded';

const PAGE_SIZE = 50;

interface Props<R> {
  /** Identifies the list. */
  name: string;
  list: (page: { size: number; token: string }) => Promise<R>;
  children: (response: R) => ReactNode;
}

/** A list that is too long to load whole, one page at a time. */
export function Paged<R extends { nextPageToken: string }>({ name, list, children }: Props<R>): ReactNode {
  const t = useT();
  const [position, setPosition] = useState({ name, tokens: [''] });
  const tokens = position.name === name ? position.tokens : [''];
  const token = tokens.at(-1)!;
  const query = useQuery({ queryKey: ['billing', name, token], queryFn: () => list({ size: PAGE_SIZE, token }) });
  const next = query.data?.nextPageToken ?? '';
  return (
    <div className="stack">
      <Loaded query={query}>{children}</Loaded>
      {(token || next) && (
        <div className="row row-end">
          <Button disabled={!token} onClick={() => setPosition({ name, tokens: tokens.slice(0, -1) })}>
            {t('Previous', '上一页')}
          </Button>
          {t(`Page ${tokens.length}`, `第 ${tokens.length} 页`)}
          <Button disabled={!next} onClick={() => setPosition({ name, tokens: [...tokens, next] })}>
            {t('Next', '下一页')}
          </Button>
        </div>
      )}
    </div>
  );
}
