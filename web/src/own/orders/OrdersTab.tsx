import { DownloadOutlined } from '@ant-design/icons';
import { Button, Pagination, Segmented } from 'antd';
import type { ReactNode } from 'react';
import { OwnOrderStatus, type OwnOrderView, OwnStepStatus } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useFilter, usePageNumber } from '../../lib/useParam';
import { usePlant } from '../../plant/plants/chosen';
import { Loaded } from '../../ui/Loaded';
import { PlainTable } from '../../ui/PlainTable';
import { SearchBox } from '../../ui/SearchBox';
import { useOwnOrders } from '../api';
import { isCarrier } from '../outside/carrier';
import { BEHIND, priorityName, StatusPill } from '../status';
import { OrderLink } from './OrderLink';

const PAGE_SIZE = 25;
const STATUSES = new Map([
  ['behind', BEHIND],
  ['held', [OwnOrderStatus.HELD]],
  ['done', [OwnOrderStatus.DONE]],
]);

function OrderTable({ orders }: { orders: OwnOrderView[] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (orders.length === 0) return <div className="empty-note">{t('No orders match.', '没有符合条件的订单。')}</div>;
  const progress = (view: OwnOrderView): string => {
    const steps = view.steps.filter((_, index) => !isCarrier(view, index));
    return joined(
      `${steps.filter(({ status }) => status === OwnStepStatus.DONE).length} / ${steps.length}`,
      steps.some(({ status, isAssumed }) => status === OwnStepStatus.DONE && isAssumed) && t('assumed', '含推定'),
      view.bookingId && t('bought', '已外购'),
    );
  };

  return (
    <PlainTable
      label={t('Own orders', '自有订单')}
      rows={orders.map((view) => ({ ...view.order!, view }))}
      columns={[
        {
          title: t('Order', '订单'),
          cell: ({ reference, part, customer }) => (
            <>
              <OrderLink reference={reference} />
              <div className="small-print">{joined(part, customer)}</div>
            </>
          ),
        },
        { title: t('Quantity', '数量'), cell: (row) => format.number(row.quantity), isExtra: true },
        { title: t('Priority', '优先级'), cell: (row) => priorityName(row.priority, t), isExtra: true },
        { title: t('Steps done', '已完成工序'), cell: (row) => progress(row.view), isExtra: true },
        { title: t('Due', '交期'), cell: (row) => format.dateTime(row.dueS) },
        { title: t('Completion', '完工时间'), cell: (row) => format.dateTime(row.view.completesAtS), isExtra: true },
        { title: t('Status', '状态'), cell: (row) => <StatusPill of={row.view} dueS={row.dueS} /> },
      ]}
    />
  );
}

function ExportButton(): ReactNode {
  const t = useT();
  const plant = usePlant();
  const query = new URLSearchParams({ plant: plant.id, zone: plant.timeZone, lang: t.language });

  return (
    <Button icon={<DownloadOutlined aria-hidden />} href={`/tables/export/own-orders.xlsx?${query}`} download>
      {t('Export all with dates', '导出订单交期表')}
    </Button>
  );
}

export function OrdersTab(): ReactNode {
  const [t, [search, setSearch], [status, setStatus], paging] = [
    useT(),
    useFilter('q'),
    useFilter('status'),
    usePageNumber(),
  ];
  const offset = (paging.current - 1) * PAGE_SIZE;
  const query = useOwnOrders({
    plantId: usePlant().id,
    statuses: STATUSES.get(status),
    includesAssumedDone: !STATUSES.has(status),
    search: search.trim(),
    offset,
    pageSize: PAGE_SIZE,
  });
  return (
    <div className="panel stack">
      <div className="row">
        <SearchBox label={t('Order, part or customer', '订单号、零件或客户')} value={search} onChange={setSearch} />
        <Segmented
          aria-label={t('Status', '状态')}
          value={status}
          onChange={setStatus}
          options={[
            { value: '', label: t('Open', '未完工') },
            { value: 'behind', label: t('Late or unplanned', '延期或未排入') },
            { value: 'held', label: t('On hold', '暂停') },
            { value: 'done', label: t('Complete', '已完工') },
          ]}
        />
        <ExportButton />
      </div>
      <Loaded query={query}>{({ orders }) => <OrderTable orders={orders} />}</Loaded>
      <Pagination
        {...paging}
        align="end"
        // A page that has become empty keeps its way back.
        total={Math.max(query.data?.total ?? 0, offset + 1)}
        pageSize={PAGE_SIZE}
        hideOnSinglePage
        showLessItems
        showSizeChanger={false}
      />
    </div>
  );
}
