import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { OrderListRow } from '../../gen/millpool/v1/order_list_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { usePlants } from '../../orders/api';
import { Refusal } from '../../orders/Refusal';
import { Pill } from '../../ui/Pill';
import { PlainTable } from '../../ui/PlainTable';

function promisedByS({ booking, option }: OrderListRow): bigint {
  return booking?.promise?.byS ?? option?.promisedByS ?? 0n;
}

/** Each order's promise or refusal. Refused orders come first, then late ones. */
export function ListRows({ rows, isPreview }: { rows: OrderListRow[]; isPreview: boolean }): ReactNode {
  const [t, format, { plantName }] = [useT(), useFormat(), usePlants()];
  const shown = isPreview ? rows : rows.map((row) => ({ ...row, option: undefined }));
  const rank = (row: OrderListRow): number => (row.refusal ? 0 : promisedByS(row) > row.dueS ? 1 : 2);
  const order = ({ reference, index, booking, alreadyBooked }: OrderListRow): ReactNode => (
    <div className="row">
      <span className="order-link">{reference || `#${index + 1}`}</span>
      {booking && <Link to={`/orders/${booking.id}`}>{booking.id}</Link>}
      {alreadyBooked && <Pill>{t('Already booked', '此前已下单')}</Pill>}
    </div>
  );
  const promise = (row: OrderListRow): ReactNode => {
    if (row.refusal) return <Refusal refusal={row.refusal} />;
    const byS = promisedByS(row);
    const late = byS > row.dueS && format.duration(byS - row.dueS);
    return (
      <>
        {byS ? format.dateTime(byS) : t('Not booked', '未下单')}
        {late && <div className="import-warning">{t(`${late} after your due date`, `比期望交期晚 ${late}`)}</div>}
      </>
    );
  };
  const plants = ({ booking, option }: OrderListRow): string =>
    [...new Set((booking ?? option)?.assignments.map(({ plantId }) => plantName(plantId)))].join(t(', ', '、'));
  const price = ({ booking, option }: OrderListRow): string => {
    const fen = (booking?.promise ?? option)?.price?.totalFen;
    return fen === undefined ? '–' : format.money(fen);
  };
  return (
    <PlainTable
      label={t('Promises', '承诺交期与价格')}
      rows={[...shown].sort((a, b) => rank(a) - rank(b))}
      columns={[
        { title: t('Order', '订单'), cell: order },
        { title: t('Due date', '期望交期'), cell: ({ dueS }) => format.dateTime(dueS), isExtra: true },
        { title: t('Promised by', '承诺交期'), cell: promise },
        { title: t('Made at', '承制工厂'), cell: plants, isExtra: true },
        { title: t('Price', '总价'), cell: price, isFigure: true },
      ]}
    />
  );
}
