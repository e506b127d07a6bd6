import { Alert, Button, Radio } from 'antd';
import { type ReactNode, useMemo, useState } from 'react';
import { Link } from 'react-router';
import type { Booking } from '../../gen/millpool/v1/booking_pb';
import type { TablePreview } from '../../gen/millpool/web/v1/web_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { useBookings } from '../../orders/live';
import type { Table } from '../../tables/useTable';
import { Loaded } from '../../ui/Loaded';
import { PlainTable } from '../../ui/PlainTable';
import { SearchBox } from '../../ui/SearchBox';
import { AmendLines } from './AmendLines';
import { isActionable, type Line, linesOf } from './lines';
import { LineTable, type Selection } from './LineTable';
import { PlanLines } from './PlanLines';
import { RepeatLines } from './RepeatLines';
import { isPricedByPlant } from './repeats';

function Missing({ bookings }: { bookings: Booking[] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  return (
    <>
      <div className="muted">
        {t(
          'These open orders are not in the table. They stay booked; open one to cancel it.',
          '以下在途订单不在本次表格中，仍然有效；如不再需要，请打开订单取消。',
        )}
      </div>
      <PlainTable
        label={t('Missing orders', '表中缺少的订单')}
        rows={bookings}
        columns={[
          {
            title: t('Order', '订单'),
            cell: ({ id, order }) => <Link to={`/orders/${id}`}>{order?.reference || id}</Link>,
          },
          { title: t('Promised by', '承诺交期'), cell: ({ promise }) => format.dateTime(promise?.byS ?? 0) },
          { title: t('Quantity', '数量'), cell: ({ order }) => format.number(order?.quantity ?? 0), isFigure: true },
        ]}
      />
    </>
  );
}

function UnmatchedDrawings({ preview, drawings }: Pick<Props, 'preview' | 'drawings'>): ReactNode {
  const t = useT();
  const matched = new Set(preview.orders.flatMap(({ drawingNames }) => drawingNames));
  const names = drawings.map(({ name }) => name).filter((name) => !matched.has(name));
  if (names.length === 0) return null;
  return (
    <Alert
      type="warning"
      showIcon
      title={t(
        `Drawings that match no order: ${names.length}. Begin their names with the part number.`,
        `${names.length} 张图纸没有对应的订单，不会上传。请让文件名以图号开头。`,
      )}
      description={names.slice(0, 20).join(t(', ', '、')) + (names.length > 20 ? '…' : '')}
    />
  );
}

interface Props extends Selection {
  name: string;
  table: Table;
  preview: TablePreview;
  drawings: File[];
  onPlanning(listId: string): void;
}

/** The orders of a table as they were read. The new ones can be planned, and the changed ones amended. */
export function ImportedOrders({ name, table, preview, drawings, onPlanning, ...selection }: Props): ReactNode {
  const [t, bookings] = [useT(), useBookings()];
  const lines = useMemo(
    () => linesOf(preview.orders, bookings.data ?? [], drawings),
    [preview, bookings.data, drawings],
  );
  const [filter, setFilter] = useState('all');
  const [search, setSearch] = useState('');
  const [amending, setAmending] = useState<Line[]>();
  const having = (standing: string): Line[] => lines.filter((line) => standing === 'all' || line.standing === standing);
  const isSelected = (line: Line): boolean => isActionable(line) && !selection.skipped.has(line.key);
  const timed = having('new').filter((line) => !isPricedByPlant(line));
  const repeated = having('new').filter(isPricedByPlant).filter(isSelected);
  const changed = having('changed').filter(isSelected);
  // Drawings that were just added are not matched yet.
  const isStale = table.query.isPlaceholderData;
  const labels = {
    all: t('All', '全部'),
    new: t('New', '新增'),
    changed: t('Changed', '有变更'),
    unchanged: t('Unchanged', '无变化'),
    missing: t('Missing', '表中缺少'),
  };
  const filters = Object.entries(labels).flatMap(([value, label]) => {
    const { length } = value === 'missing' ? preview.missing : having(value);
    return length > 0 ? { value, label: `${label} ${length}` } : [];
  });
  const closeAmending = (): void => {
    setAmending(undefined);
    void bookings.refetch();
    table.reread();
  };
  if (!bookings.data) return <Loaded query={bookings}>{() => null}</Loaded>;
  return (
    <section className="panel stack">
      {!isStale && <UnmatchedDrawings preview={preview} drawings={drawings} />}
      <div className="list-tools">
        <Radio.Group
          aria-label={t('Show', '筛选')}
          value={filter}
          options={filters}
          onChange={({ target }) => setFilter(target.value as string)}
        />
        <SearchBox label={t('Search orders', '搜索订单')} value={search} onChange={setSearch} />
      </div>
      {filter === 'missing' ? (
        <Missing bookings={preview.missing.filter(({ order }) => matches(search, order?.reference))} />
      ) : (
        <LineTable lines={having(filter).filter(({ row }) => matches(search, row.order!.reference))} {...selection} />
      )}
      <div className="import-actions">
        {changed.length > 0 && (
          <Button disabled={isStale} onClick={() => setAmending(changed)}>
            {t(`Preview changes (${changed.length})`, `预览变更（${changed.length} 个）`)}
          </Button>
        )}
        {repeated.length > 0 && (
          <RepeatLines
            lines={repeated}
            disabled={isStale}
            isPrimary={timed.length === 0}
            saveMapping={table.saveMapping}
          />
        )}
        {timed.length > 0 ? (
          <PlanLines
            name={name}
            lines={timed.filter(isSelected)}
            disabled={isStale}
            saveMapping={table.saveMapping}
            onPlanning={onPlanning}
          />
        ) : (
          having('new').length + changed.length === 0 && (
            <span className="muted">{t('There is nothing new to book.', '没有需要下单的新订单。')}</span>
          )
        )}
      </div>
      {amending && <AmendLines lines={amending} saveMapping={table.saveMapping} onClose={closeAmending} />}
    </section>
  );
}
