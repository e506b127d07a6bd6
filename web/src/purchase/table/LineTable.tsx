import { PaperClipOutlined } from '@ant-design/icons';
import { Checkbox, Table, type TableColumnsType } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { isOpen, OrderStatus } from '../../orders/status';
import { Pill } from '../../ui/Pill';
import { Differences, LineDetails, workS } from './LineDetails';
import { isActionable, type Line, nameOf } from './lines';
import { isPricedByPlant } from './repeats';

function Standing({ line }: { line: Line }): ReactNode {
  const [t, { standing, booking, row }] = [useT(), line];
  if (isPricedByPlant(line)) return <Pill tone="good">{t('Repeat', '复购')}</Pill>;
  if (standing === 'new') return <Pill tone="good">{t('New', '新增')}</Pill>;
  return (
    <>
      <div className="row">
        {standing === 'changed' ? (
          <Pill tone="warning">{t('Changed', '有变更')}</Pill>
        ) : (
          <Pill>{t('Unchanged', '无变化')}</Pill>
        )}
        {booking && !isOpen(booking) && <OrderStatus booking={booking} />}
        <Link to={`/orders/${row.bookingId}`}>{row.bookingId}</Link>
      </div>
      <Differences line={line} />
    </>
  );
}

export interface Selection {
  /** The keys of the lines that the user has unticked. */
  skipped: ReadonlySet<string>;
  setSkipped(keys: ReadonlySet<string>): void;
}

export function LineTable({ lines, skipped, setSkipped }: Selection & { lines: Line[] }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const keys = lines.filter(isActionable).map(({ key }) => key);
  const selected = keys.filter((key) => !skipped.has(key));
  const select = (chosen: unknown[]): void => {
    const ticked = new Set(chosen);
    setSkipped(new Set([...skipped, ...keys].filter((key) => !ticked.has(key))));
  };
  const columns: TableColumnsType<Line> = [
    {
      title: t('Order', '订单'),
      render: (_, line) => (
        <>
          <strong>{nameOf(line, t)}</strong>
          <div className="muted">
            {joined(
              `${format.number(line.row.order!.quantity)} ${t('pcs', '件')}`,
              workS(line.row.steps) > 0 && format.duration(workS(line.row.steps)),
            )}
          </div>
          <div className="muted phone-only">{format.date(line.row.order!.dueS)}</div>
          {line.row.drawingNames.map((name) => (
            <div key={name} className="small-print">
              <PaperClipOutlined aria-hidden /> {name}
            </div>
          ))}
        </>
      ),
    },
    {
      title: t('Route', '工艺路线'),
      responsive: ['lg'],
      render: (_, { row }) => row.steps.flatMap(({ classId }) => (classId ? names.className(classId) : [])).join(' → '),
    },
    {
      title: t('Due date', '期望交期'),
      width: 150,
      responsive: ['md'],
      render: (_, { row }) => format.date(row.order!.dueS),
    },
    { title: t('Status', '状态'), width: '28%', render: (_, line) => <Standing line={line} /> },
  ];
  return (
    <Table
      size="middle"
      tableLayout="fixed"
      columns={columns}
      dataSource={lines}
      pagination={{ pageSize: 50, hideOnSinglePage: true, showSizeChanger: false }}
      expandable={{
        columnWidth: 34,
        columnTitle: <span className="visually-hidden">{t('Steps', '工序')}</span>,
        defaultExpandedRowKeys: keys.slice(0, 1),
        expandedRowRender: (line) => <LineDetails line={line} />,
      }}
      rowSelection={{
        // The built-in box covers one page only.
        columnTitle: (
          <Checkbox
            aria-label={t('Select all', '全选')}
            disabled={keys.length === 0}
            checked={keys.length > 0 && selected.length === keys.length}
            indeterminate={selected.length > 0 && selected.length < keys.length}
            onChange={({ target }) => select(target.checked ? keys : [])}
          />
        ),
        selectedRowKeys: selected,
        getCheckboxProps: (line) => ({ disabled: !isActionable(line), 'aria-label': nameOf(line, t) }),
        onChange: select,
      }}
    />
  );
}
