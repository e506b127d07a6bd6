import { Alert, Button, Radio, Table, type TableColumnsType } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { classId, useCatalogue } from '../../api/catalogue';
import { Objective, type Option } from '../../gen/millpool/v1/booking_pb';
import type { OrderRow } from '../../gen/millpool/web/v1/web_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { obstacleText } from '../../orders/advice';
import { Terms } from '../../orders/Terms';
import { Pill } from '../../ui/Pill';
import { bestOption, objectiveName, OBJECTIVES } from '../objectives';
import { type RowState, useRows } from './useRows';

function AlreadyBooked({ row: { bookingId, differences } }: { row: OrderRow }): ReactNode {
  const t = useT();
  const chinese: Record<string, string> = {
    quantity: '数量',
    material: '材料',
    size: '毛坯尺寸',
    mass: '单重',
    route: '工艺路线',
    release: '来料日期',
    'due date': '期望交期',
    deadline: '最迟交期',
    budget: '预算',
    'excluded plants': '排除的工厂',
  };
  return (
    <>
      <div className="row">
        <Pill>{t('Already booked', '此前已下单')}</Pill> <Link to={`/orders/${bookingId}`}>{bookingId}</Link>
      </div>
      {differences.length > 0 && (
        <div className="import-warning">
          {t(
            `The sheet differs in ${differences.join(', ')}. Amend the order to change it.`,
            `表格中的${differences.map((name) => chinese[name] ?? name).join('、')}与原订单不同；如需变更，请修改该订单。`,
          )}
        </div>
      )}
    </>
  );
}

interface ResultProps {
  row: OrderRow;
  state: RowState;
  option: Option | undefined;
  objective: Objective;
}

function RowResult({ row, state: { quote, booking, problem }, option, objective }: ResultProps): ReactNode {
  const [t, format, server, names] = [useT(), useFormat(), useServerText(), useCatalogue()];
  if (row.bookingId) return <AlreadyBooked row={row} />;
  if (problem && !booking) return <span className="import-error">{server.problem(problem)}</span>;
  const quoted = objective === Objective.FASTEST ? option?.promisedByS : option?.flexiblePromisedByS;
  const [byS, price] = booking ? [booking.promise?.byS, booking.promise?.price] : [quoted, option?.price];
  if (!byS || !price) {
    if (!quote) return <span className="muted">{t('Quoting…', '正在报价…')}</span>;
    const [obstacle] = quote.obstacles;
    return (
      <span className="import-error">
        {obstacle ? obstacleText(obstacle, t, names) : t('No machine has time on offer.', '暂无可用的共享时段。')}
      </span>
    );
  }
  return (
    <>
      <div className="row">
        <strong className="figure">{format.money(price.totalFen)}</strong>
        {byS > row.order!.dueS && <Pill tone="warning">{t('After the due date', '晚于期望交期')}</Pill>}
        {booking && <Pill tone="good">{t('Booked', '已下单')}</Pill>}
        {booking && <Link to={`/orders/${booking.id}`}>{booking.id}</Link>}
      </div>
      <span className="muted">
        {t('Promised by', '承诺交期')} <span className="figure">{format.dateTime(byS)}</span>
      </span>
    </>
  );
}

/** The orders of a spreadsheet, each with its quote, to be selected and booked. */
export function ImportedOrders({ orders }: { orders: OrderRow[] }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const { states, isBooking, termsChanged, book } = useRows(orders);
  const [objective, setObjective] = useState(Objective.CHEAPEST);
  const [skipped, setSkipped] = useState<ReadonlySet<OrderRow>>(new Set());
  const optionOf = (row: OrderRow): Option | undefined =>
    bestOption(states.get(row)?.quote?.options ?? [], objective, row.order!.dueS);
  const isBookable = (row: OrderRow): boolean => optionOf(row) !== undefined && !states.get(row)?.booking;
  const selected = orders.filter((row) => isBookable(row) && !skipped.has(row));
  const terms = selected[0] && optionOf(selected[0])?.commercialTerms;
  const total = format.money(selected.reduce((sum, row) => sum + Number(optionOf(row)?.price?.totalFen), 0));
  const booked = orders.filter((row) => states.get(row)?.booking).length;
  const waiting = orders.filter((row) => row.requestId && !states.has(row)).length;
  const nameOf = ({ order, row }: OrderRow): string => order!.reference || t(`Row ${row}`, `第 ${row} 行`);
  const columns: TableColumnsType<OrderRow> = [
    { title: t('Row', '行'), dataIndex: 'row', width: 64, responsive: ['md'] },
    {
      title: t('Order', '订单'),
      render: (_, row) => (
        <>
          <strong>{nameOf(row)}</strong>
          <div className="muted">
            {names.materialName(row.order!.material)} · {format.number(row.order!.quantity)} {t('pcs', '件')}
          </div>
        </>
      ),
    },
    {
      title: t('Route', '工艺路线'),
      responsive: ['lg'],
      render: (_, { order }) => order!.route.map((operation) => names.className(classId(operation))).join(' → '),
    },
    { title: t('Due date', '期望交期'), responsive: ['md'], render: (_, { order }) => format.date(order!.dueS) },
    {
      title: t('Quote', '报价'),
      width: '45%',
      render: (_, row) => (
        <RowResult row={row} state={states.get(row) ?? {}} option={optionOf(row)} objective={objective} />
      ),
    },
  ];
  return (
    <section className="panel stack">
      {booked > 0 && !isBooking && (
        <Alert type="success" showIcon title={t(`Orders booked: ${booked}`, `已成功下单 ${booked} 个`)} />
      )}
      {termsChanged && (
        <Alert
          type="warning"
          showIcon
          title={t(
            'The terms have changed. Check them below, then book the remaining orders.',
            '商务条款已变更。请核对下方的最新条款，再提交其余订单。',
          )}
        />
      )}
      <div className="list-tools">
        <Radio.Group
          aria-label={t('Prefer', '优先方案')}
          optionType="button"
          disabled={isBooking}
          value={objective}
          options={OBJECTIVES.map((value) => ({ value, label: objectiveName(value, t) }))}
          onChange={({ target }) => setObjective(target.value as Objective)}
        />
        <div className="row">
          <span role="status">
            {waiting > 0
              ? t(`Quoting, ${waiting} to go…`, `正在报价，还剩 ${waiting} 个…`)
              : selected.length > 0 && t(`About ${total}`, `合计约 ${total}`)}
          </span>
          <Button
            type="primary"
            disabled={selected.length === 0 || waiting > 0}
            loading={isBooking}
            onClick={() => book(selected, objective, terms)}
          >
            {t(`Book selected (${selected.length})`, `下单（已选 ${selected.length} 个）`)}
          </Button>
        </div>
      </div>
      <Table
        rowKey="row"
        size="middle"
        columns={columns}
        dataSource={orders}
        pagination={{ pageSize: 50, hideOnSinglePage: true, showSizeChanger: false }}
        rowSelection={{
          selectedRowKeys: selected.map(({ row }) => row),
          getCheckboxProps: (row) => ({ disabled: isBooking || !isBookable(row), 'aria-label': nameOf(row) }),
          onChange: (keys) => setSkipped(new Set(orders.filter((row) => isBookable(row) && !keys.includes(row.row)))),
        }}
      />
      <div className="muted">
        {t(
          'Each order is quoted on its own. Orders that need the same machines may be promised later or cost more; a budget or deadline column sets a limit.',
          '各订单为单独报价。多个订单争用同一设备时，实际交期或价格可能变化；可在表格中增加“预算”或“最迟交期”列加以限制。',
        )}
      </div>
      <Terms terms={terms} />
    </section>
  );
}
