import { Progress, type TableColumnsType } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { useMay } from '../auth/rights';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { Duty } from '../gen/millpool/v1/people_pb';
import { hoursOf, slotText } from '../hourly/words';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { amountOf, useAmountColumn } from '../orders/amountColumn';
import { isClosing, isOpen, NO_RISK, OrderStatus, shareDone } from '../orders/status';
import { partName } from '../parts/name';
import { purchaseIdOf } from '../purchase/paths';
import { type Entry, purchaseOf } from './entries';

/** The orders that are neither cancelled nor expired. */
function standing({ bookings }: Entry): Booking[] {
  return bookings.filter((booking) => isOpen(booking) || booking.status === BookingStatus.COMPLETED);
}

function promisedS(entry: Entry): number {
  return Math.max(0, ...standing(entry).map(({ promise }) => Number(promise?.byS ?? 0)));
}

function totalFen({ bookings }: Entry): number {
  return bookings.reduce((fen, booking) => fen + amountOf(booking), 0);
}

function percentDone(entry: Entry): number {
  const bookings = standing(entry);
  return Math.round((100 * bookings.reduce((sum, booking) => sum + shareDone(booking), 0)) / bookings.length);
}

function PurchaseName({ entry }: { entry: Entry }): ReactNode {
  const [first] = entry.bookings;
  const id = useMay(Duty.PLANNER) && purchaseIdOf(first.order);
  const number = purchaseOf(first);

  return <b>{id ? <Link to={`/purchases/${id}`}>{number}</Link> : number}</b>;
}

function OrderName({ entry }: { entry: Entry }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const { id, order, assignments } = entry.bookings[0];
  const { reference, details, options, material, quantity } = order!;

  const [name, ...others] = [!entry.isLine && reference, partName(details), id].filter(Boolean);
  const work = options?.slot
    ? slotText(hoursOf(options.slot, assignments), t, format)
    : joined(names.materialName(material), `${format.number(quantity)} ${t('pcs', '件')}`);
  return (
    <div className="order-name">
      <Link to={`/orders/${id}`} className="order-link">
        {name}
      </Link>
      <div className="muted">{joined(...others, work)}</div>
    </div>
  );
}

export function useOrderColumns(atRisk: Map<string, Booking>): TableColumnsType<Entry> {
  const t = useT();
  const format = useFormat();
  const amount = useAmountColumn();

  function status(entry: Entry): ReactNode {
    const [booking] = entry.bookings;
    if (entry.children) {
      const all = standing(entry);
      const done = all.filter((one) => !isOpen(one) && !isClosing(one)).length;
      const risks = all.filter(({ id }) => atRisk.has(id)).length;
      return joined(
        t(`${done} of ${all.length} done`, `已完成 ${done} / ${all.length}`),
        risks > 0 && t(`${risks} late or at risk`, `${risks} 项延期或有风险`),
      );
    }

    return (
      <>
        <OrderStatus booking={booking} risk={atRisk.get(booking.id) ?? NO_RISK} />
        {promisedS(entry) > 0 && (
          <div className="muted phone-only">
            {t('Promised', '承诺交期')} <span className="figure">{format.date(promisedS(entry))}</span>
          </div>
        )}
      </>
    );
  }

  return [
    {
      title: t('Order', '订单'),
      className: 'order-cell',
      render: (_, entry) => (entry.children ? <PurchaseName entry={entry} /> : <OrderName entry={entry} />),
    },
    { title: t('Status', '状态'), render: (_, entry) => status(entry) },
    {
      title: t('Progress', '进度'),
      width: 180,
      responsive: ['lg'],
      render: (_, entry) =>
        promisedS(entry) > 0 && (
          <Progress size="small" percent={percentDone(entry)} aria-label={t('Progress', '进度')} />
        ),
    },
    {
      title: t('Promised by', '承诺交期'),
      responsive: ['md'],
      sorter: (a, b) => promisedS(a) - promisedS(b),
      render: (_, entry) => <span className="figure">{format.dateTime(promisedS(entry))}</span>,
    },
    {
      title: t('Amount', '金额'),
      align: 'right',
      responsive: ['md'],
      sorter: (a, b) => totalFen(a) - totalFen(b),
      render: (_, entry, index) =>
        entry.children ? (
          <b className="figure">{format.money(totalFen(entry))}</b>
        ) : (
          (amount.render!(undefined, entry.bookings[0], index) as ReactNode)
        ),
    },
  ];
}
