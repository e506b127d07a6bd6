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
import { AddParts } from './AddParts';
import { useCancelledRows } from './bookings';
import { useEditor, usePrices } from './context';
import { isSaved } from './model/autosave';
import { PurchaseActions } from './PurchaseActions';
import { PartRow } from './row/PartRow';
import { Summary } from './Summary';
import { useIntake } from './useIntake';
import './purchase.css';

const TableOrders = lazy(() => import('./table/TableOrders'));
const PurchaseProgress = lazy(async () => ({
  default: (await import('../fulfilment/PurchaseProgress')).PurchaseProgress,
}));

function SaveStatus(): ReactNode {
  const t = useT();
  const state = useEditor().get();

  if (state.problem) return t('Not saved yet, but kept in this browser', '尚未保存，内容已暂存在本浏览器');
  if (!isSaved(state)) return t('Saving…', '正在保存…');
  if (!state.purchase) return t('Files, material and quantity are enough to begin', '有图纸、材料和数量即可开始');
  return joined(state.content.number && state.purchase.id, t('Saved', '已保存'));
}

function Parts(): ReactNode {
  const editor = useEditor();
  const { purchase, problem } = editor.get();
  const prices = usePrices(purchase);
  const cancelled = useCancelledRows(purchase);
  const intake = useIntake();
  const booked = editor.rows.filter((row) => editor.storedRow(row)?.booking).length;
  const isComplete = booked > 0 && booked === editor.rows.length;

  return (
    <div
      className="stack"
      onDragOver={(event) => event.dataTransfer.types.includes('Files') && event.preventDefault()}
      onDrop={(event) => {
        if (event.dataTransfer.files.length === 0) return;
        event.preventDefault();
        void intake.take([...event.dataTransfer.files]);
      }}
    >
      <ProblemAlert problem={problem} style={{ margin: 0 }} />
      <Suspense>{purchase && booked > 0 && <PurchaseProgress reference={purchase.number || purchase.id} />}</Suspense>
      <div className="purchase-columns">
        <div className="stack">
          {!isComplete && <AddParts intake={intake} />}
          {editor.rows.map((row, index) => (
            <PartRow
              key={row.key}
              row={row}
              position={index + 1}
              prices={prices.data}
              isCancelled={cancelled.includes(row.id)}
            />
          ))}
          {isComplete && <AddParts intake={intake} />}
        </div>
        <Summary prices={prices} cancelledRows={cancelled} />
      </div>
    </div>
  );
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
