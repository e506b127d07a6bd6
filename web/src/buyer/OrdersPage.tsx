import { DownloadOutlined, SearchOutlined } from '@ant-design/icons';
import { Button, Empty, Input, Select, Table } from 'antd';
import { type ReactNode, useState } from 'react';
import { useNavigate } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { type Booking, BookingStatus, OrderStage } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { browserZone } from '../lib/format';
import { useFilter, usePageNumber, useParam } from '../lib/useParam';
import { useBookings, useBookingsAtRisk } from '../orders/live';
import { isClosing, isShort } from '../orders/status';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { byPurchase } from './entries';
import { useOrderColumns } from './orderColumns';

/** A purchase with more orders starts folded. */
const LINES_SHOWN_MAX = 20;

function fold(text: string): string {
  return text.normalize('NFKC').toLowerCase().trim();
}

function OrderList({ bookings }: { bookings: Booking[] }): ReactNode {
  const [t, names, [wanted, setWanted], paging] = [useT(), useCatalogue(), useParam('status'), usePageNumber()];
  const [search, setSearch] = useFilter('q');
  const atRisk = new Map(useBookingsAtRisk().data?.map((booking) => [booking.id, booking]));
  const columns = useOrderColumns(atRisk);
  const filters: [string, string, (booking: Booking) => boolean][] = [
    ['all', t('All', '全部'), () => true],
    [
      'confirmed',
      t('In progress', '进行中'),
      (booking) => booking.status === BookingStatus.CONFIRMED || isClosing(booking),
    ],
    ['at-risk', t('Late or at risk', '延期或有风险'), ({ id }) => atRisk.has(id)],
    [
      'decide',
      t('Waiting for you', '待我确认'),
      (booking) => booking.status === BookingStatus.HELD || booking.stage === OrderStage.TO_INSPECT || isShort(booking),
    ],
    [
      'completed',
      t('Completed', '已完成'),
      (booking) => booking.status === BookingStatus.COMPLETED && !isClosing(booking),
    ],
    [
      'cancelled',
      t('Cancelled or expired', '已取消或过期'),
      ({ status }) => status === BookingStatus.CANCELLED || status === BookingStatus.EXPIRED,
    ],
  ];
  const [status, , hasStatus] = filters.find(([value]) => value === wanted) ?? filters[0]!;
  const isFound = ({ id, order }: Booking): boolean =>
    fold(
      `${id} ${order!.reference} ${order!.details?.part ?? ''} ${order!.material} ${names.materialName(order!.material)}`,
    ).includes(fold(search));
  const searchLabel = t('Search by number, part or material', '搜索单号、零件或材料');

  const [unfolded, setUnfolded] = useState<Record<string, boolean>>({});
  const entries = byPurchase(bookings.filter(hasStatus).filter(isFound));
  const shown = entries.filter((entry) => unfolded[entry.key] ?? entry.bookings.length <= LINES_SHOWN_MAX);
  return (
    <div className="stack">
      <div className="list-tools">
        <Input
          allowClear
          prefix={<SearchOutlined aria-hidden />}
          aria-label={searchLabel}
          placeholder={searchLabel}
          value={search}
          onChange={({ target }) => setSearch(target.value)}
        />
        <Select
          aria-label={t('Status', '状态')}
          value={status}
          options={filters.map(([value, label, test]) => ({
            value,
            label: `${label} (${bookings.filter(test).length})`,
          }))}
          onChange={(value) => {
            setWanted(value);
            paging.onChange(1);
          }}
        />
      </div>
      <Table
        size="middle"
        columns={columns}
        dataSource={entries}
        rowClassName={({ children }) => (children ? 'order-group' : '')}
        expandable={{
          expandedRowKeys: shown.map(({ key }) => key),
          onExpand: (isOpen, { key }) => setUnfolded({ ...unfolded, [key]: isOpen }),
        }}
        showSorterTooltip={false}
        locale={{ emptyText: <p className="muted">{t('No order matches.', '没有符合条件的订单。')}</p> }}
        pagination={{ ...paging, pageSize: 25, hideOnSinglePage: true, showSizeChanger: false }}
      />
    </div>
  );
}

export default function OrdersPage(): ReactNode {
  const [t, query, navigate] = [useT(), useBookings(), useNavigate()];
  const exported = `/tables/export/bookings.xlsx?lang=${t.language}&zone=${encodeURIComponent(browserZone)}`;
  const actions = !!query.data?.length && (
    <>
      <Button onClick={() => navigate('/times')}>{t('Actual times', '实际工时')}</Button>
      <Button icon={<DownloadOutlined aria-hidden />} href={exported} download>
        {t('Export to Excel', '导出 Excel')}
      </Button>
    </>
  );
  const empty = (
    <Empty
      image={Empty.PRESENTED_IMAGE_SIMPLE}
      description={t('No orders yet. A quote takes a minute.', '还没有订单，一分钟即可获得报价。')}
    >
      <Button type="primary" onClick={() => navigate('/purchases/new')}>
        {t('New purchase', '新建采购')}
      </Button>
    </Empty>
  );
  return (
    <Page
      title={t('Orders', '我的订单')}
      hint={t('Your company’s orders, updated live.', '本企业的全部订单，实时更新。')}
      actions={actions}
    >
      <section className="panel">
        <Loaded query={query}>{(bookings) => (bookings.length ? <OrderList bookings={bookings} /> : empty)}</Loaded>
      </section>
    </Page>
  );
}
