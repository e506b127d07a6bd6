import { useQuery } from '@tanstack/react-query';
import { Select } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { type Booking, BookingStatus } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { useFilter, usePageNumber } from '../../lib/useParam';
import { useAmountColumn } from '../../orders/amountColumn';
import { OrderStatus } from '../../orders/status';
import { Loaded } from '../../ui/Loaded';
import { SearchBox } from '../../ui/SearchBox';
import { Section } from '../../ui/Section';
import { listBookings, namer, useBuyers } from '../data';
import { DataTable } from '../parts/DataTable';
import { useColumns } from './columns';

export function AllBookings(): ReactNode {
  const [t, format, columns, catalogue] = [useT(), useFormat(), useColumns(), useCatalogue()];
  const buyerName = namer(useBuyers().data);
  const [search, setSearch] = useFilter('q');
  const amount = useAmountColumn();
  const [[wanted, setWanted], paging] = [useFilter('status'), usePageNumber()];
  const status: BookingStatus | undefined = Number(wanted) || undefined;
  const query = useQuery({
    queryKey: ['operator', 'bookings', status],
    queryFn: () => listBookings({ status, withCharges: true }),
    refetchInterval: 30_000,
    structuralSharing: false,
  });
  const title = t('All bookings', '全部订单');
  const isFound = ({ id, order, buyer }: Booking): boolean =>
    matches(search, id, order?.reference, order?.details?.part, order?.material, buyer, buyerName(buyer));
  const filters = (
    <>
      <SearchBox label={t('Search bookings', '搜索订单')} value={search} onChange={setSearch} />
      <Select<BookingStatus>
        className="op-select"
        aria-label={t('Status', '状态')}
        placeholder={t('Any status', '全部状态')}
        allowClear
        value={status}
        onChange={(value) => setWanted(`${value ?? ''}`)}
        options={[
          { value: BookingStatus.HELD, label: t('On hold', '预留中') },
          { value: BookingStatus.CONFIRMED, label: t('Confirmed', '已确认') },
          { value: BookingStatus.COMPLETED, label: t('Completed', '已完成') },
          { value: BookingStatus.CANCELLED, label: t('Cancelled', '已取消') },
          { value: BookingStatus.EXPIRED, label: t('Hold expired', '预留已过期') },
        ]}
      />
    </>
  );
  return (
    <Section title={title} actions={filters}>
      <Loaded query={query}>
        {(bookings) => (
          <DataTable<Booking>
            label={title}
            rows={(search ? bookings.filter(isFound) : bookings).slice().reverse()}
            paging={paging}
            rowKey={({ id }) => id}
            empty={
              search || status
                ? t('No booking matches.', '没有符合条件的订单。')
                : t('Nobody has booked yet.', '还没有订单。')
            }
            columns={[
              columns.booking,
              columns.buyer,
              {
                title: t('Parts', '零件'),
                responsive: ['lg'],
                render: (_, { order }) =>
                  order?.options?.slot
                    ? t('By the hour', '按时租用')
                    : order && `${format.number(order.quantity)} × ${catalogue.materialName(order.material)}`,
              },
              { title: t('Status', '状态'), render: (_, booking) => <OrderStatus booking={booking} /> },
              columns.promise,
              amount,
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}
