import { useQuery } from '@tanstack/react-query';
import { lazy, type ReactNode, Suspense, useEffect } from 'react';
import { Link, useLocation, useNavigate } from 'react-router';
import { isTransient, problemOf } from '../api/problem';
import { BasketNotice } from '../basket/BasketNotice';
import { POLL_MS } from '../fulfilment/api';
import { useT } from '../i18n';
import { joined } from '../lib/text';
import { useParam } from '../lib/useParam';
import { DialogHost } from '../ui/DialogHost';
import { Loaded, Loading } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { ProblemAlert } from '../ui/ProblemAlert';
import { useEditor } from './context';
import { isSaved } from './model/autosave';
import { Parts } from './Parts';
import { PurchaseActions } from './PurchaseActions';
import './purchase.css';

const TableOrders = lazy(() => import('./table/TableOrders'));

function SaveStatus(): ReactNode {
  const t = useT();
  const state = useEditor().get();

  if (state.problem) return t('Not saved yet, but kept in this browser', '尚未保存，内容已暂存在本浏览器');
  if (!isSaved(state)) return t('Saving…', '正在保存…');
  if (!state.purchase) return t('Files, material and quantity are enough to begin', '有图纸、材料和数量即可开始');
  return joined(state.content.number && state.purchase.id, t('Saved', '已保存'));
}

export function PurchaseView({ id }: { id: string }): ReactNode {
  const t = useT();
  const navigate = useNavigate();
  const editor = useEditor();
  const visit = useLocation().key;
  const [view] = useParam('view');
  const { purchase, content, problem } = editor.get();
  const savedId = purchase?.id;
  const isStored = id.startsWith('P');

  const query = useQuery({
    queryKey: ['purchase', id],
    queryFn: ({ signal }) => editor.refresh(signal).then(() => id),
    enabled: isStored,
    refetchInterval: purchase && POLL_MS,
    gcTime: 0,
  });

  useEffect(() => {
    // This page stays on the screen while the next one loads.
    const isShown = location.pathname === `/purchases/${id}`;
    if (savedId && savedId !== id && isShown)
      void navigate(`/purchases/${savedId}${location.search}`, { replace: true });
  }, [savedId, id, visit, navigate]);

  const name = content.number.trim() || savedId || (isStored && id);
  const failure = query.error && problemOf(query.error);
  const isReady = !isStored || purchase !== undefined;
  const showsParts = isReady && view !== 'table';
  const hint = (
    <>
      <Link to="/purchases">{t('All purchases', '全部采购单')}</Link>
      {showsParts && ' · '}
      <span className="save-status">{showsParts && <SaveStatus />}</span>
    </>
  );

  return (
    <DialogHost>
      <Page
        title={name ? t(`Purchase ${name}`, `采购单 ${name}`) : t('New purchase', '新建采购')}
        hint={hint}
        actions={showsParts && <PurchaseActions />}
      >
        {id !== 'basket' && <BasketNotice />}
        {!isReady && <Loaded query={query}>{() => null}</Loaded>}
        {purchase && failure && !isTransient(failure) && !problem && <ProblemAlert problem={failure} />}
        {showsParts && <Parts />}
        <Suspense fallback={<Loading />}>{view === 'table' && <TableOrders />}</Suspense>
      </Page>
    </DialogHost>
  );
}
