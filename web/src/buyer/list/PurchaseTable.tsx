import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { ForPlanners } from '../../auth/Only';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { amountsOf } from '../../orders/amounts';
import type { Cells } from './cells';
import type { Group } from './groups';
import { OrderAmount } from './OrderAmount';
import '../../ui/table.css';
import './list.css';

const LINES_AT_FIRST = 20;
const LINES_PER_STEP = 200;
/** The id of a purchase, quotation, booking or enquiry, which stands in for a missing order number. */
const MILLPOOL_ID = /^([PQ]\d{8}-\d+|[bq]\d{6,})$/;

export interface ShownGroup extends Omit<Group, 'lines'> {
  lines: Cells[];
  /** The amounts of all its orders, also of those that a filter hides. */
  totalFen: number;
  orders: number;
}

function NumberCell({ group, rows }: { group: ShownGroup; rows: number }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { number, purchaseId, totalFen, orders, lines } = group;
  const hasExtras = lines.some(({ order }) => order && Number(amountsOf(order).partsFen) !== totalFen);

  return (
    <th scope="rowgroup" rowSpan={rows} className={MILLPOOL_ID.test(number) ? 'bought-number is-id' : 'bought-number'}>
      {purchaseId ? <Link to={`/purchases/${purchaseId}`}>{number}</Link> : <span>{number}</span>}
      {(orders > 1 || hasExtras) && (
        <div className="small-print figure">{`${t('Total', '合计')} ${format.money(totalFen)}`}</div>
      )}
    </th>
  );
}

function LineCells({ cells }: { cells: Cells }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { path, part, material, quantity, piecesGood, unitFen, amountFen, order, dateS, againPath } = cells;
  const name = part || material || t('Unnamed part', '未命名零件');

  return (
    <>
      <td className="bought-part">
        <Link to={path} className="order-link">
          {name}
        </Link>{' '}
        {part && <span className="small-print">{material}</span>}
      </td>
      <td className="bought-quantity number">
        {piecesGood !== undefined && `${format.number(piecesGood)} / `}
        {!!quantity && format.number(quantity)}
        {!!quantity && <span className="phone-only">{unitFen === undefined ? t(' pcs', ' 件') : ' ×'}</span>}
      </td>
      <td className="bought-unit number">{unitFen !== undefined && format.money(unitFen)}</td>
      <td className="bought-amount number">
        {order ? <OrderAmount booking={order} /> : !!amountFen && format.money(amountFen)}
      </td>
      <td className="bought-date">
        {!!dateS && cells.isWanted && <span className="small-print">{t('wanted ', '期望 ')}</span>}
        {!!dateS && format.date(dateS)}
      </td>
      <td className="bought-state">{cells.state}</td>
      <td className="bought-again">
        {againPath && (
          <ForPlanners>
            <Link to={againPath} aria-label={t(`Buy again: ${name}`, `再次采购：${name}`)}>
              {t('Buy again', '再次采购')}
            </Link>
          </ForPlanners>
        )}
      </td>
    </>
  );
}

function GroupRows({ group }: { group: ShownGroup }): ReactNode {
  const t = useT();
  const [limit, setLimit] = useState(LINES_AT_FIRST);
  const shown = group.lines.slice(0, limit);
  const hidden = group.lines.length - shown.length;

  return (
    <tbody>
      {shown.map((cells, index) => (
        <tr key={index}>
          {index === 0 && <NumberCell group={group} rows={shown.length + Math.min(hidden, 1)} />}
          <LineCells cells={cells} />
        </tr>
      ))}
      {hidden > 0 && (
        <tr>
          <td colSpan={7} className="bought-more">
            <Button type="link" size="small" onClick={() => setLimit(limit + LINES_PER_STEP)}>
              {t(`Show more (${hidden})`, `显示更多（${hidden}）`)}
            </Button>
          </td>
        </tr>
      )}
    </tbody>
  );
}

/** A line for each part. On a phone, a line is a small card below its order number. */
export function PurchaseTable({ groups }: { groups: ShownGroup[] }): ReactNode {
  const t = useT();
  return (
    <div className="plain-table bought">
      <table aria-label={t('Purchases', '采购')}>
        <thead>
          <tr>
            <th scope="col">{t('Order number', '采购单号')}</th>
            <th scope="col">{t('Part', '零件')}</th>
            {[t('Quantity', '数量'), t('Unit price', '单价'), t('Amount', '金额')].map((title) => (
              <th key={title} scope="col" className="number">
                {title}
              </th>
            ))}
            <th scope="col" className="bought-date">
              {t('Date', '交期')}
            </th>
            <th scope="col" colSpan={2}>
              {t('Status', '状态')}
            </th>
          </tr>
        </thead>
        {groups.map((group) => (
          <GroupRows key={group.number} group={group} />
        ))}
      </table>
    </div>
  );
}
