import { Pagination, Select } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { Booking } from '../../gen/millpool/v1/booking_pb';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { useFilter, usePageNumber, useParam } from '../../lib/useParam';
import { useBookingsAtRisk } from '../../orders/live';
import { SearchBox } from '../../ui/SearchBox';
import { type Cells, cellsOf, type Filter } from './cells';
import { type Buying, groupsOf } from './groups';
import { PurchaseTable, type ShownGroup } from './PurchaseTable';

const GROUPS_PER_PAGE = 25;

interface Props {
  bookings: Booking[];
  buying: Buying;
}

interface Sorting {
  value: string;
  label: string;
  /** The lowest comes first. */
  rankOf: (group: ShownGroup) => number;
}

function filterNames(t: Translate): [Filter | '', string][] {
  return [
    ['', t('All', '全部')],
    ['decide', t('Waiting for you', '待我处理')],
    ['unbooked', t('Not booked yet', '尚未下单')],
    ['confirmed', t('In progress', '进行中')],
    ['at-risk', t('Late or at risk', '延期或有风险')],
    ['completed', t('Completed', '已完成')],
    ['cancelled', t('Cancelled or expired', '已取消或过期')],
  ];
}

function passes({ filters }: Cells, filter: Filter | ''): boolean {
  return !filter || filters.includes(filter);
}

/** The earliest date of the lines that are not finished. */
function nextDateS({ lines }: ShownGroup): number {
  const open = lines.filter((line) => line.dateS && !passes(line, 'completed') && !passes(line, 'cancelled'));
  return open.reduce((first, { dateS }) => Math.min(first, Number(dateS)), Number.MAX_SAFE_INTEGER);
}

function sortings(t: Translate): [Sorting, ...Sorting[]] {
  return [
    { value: '', label: t('Newest first', '最新在前'), rankOf: ({ atS }) => -Number(atS) },
    { value: 'date', label: t('Next due first', '交期最近在前'), rankOf: nextDateS },
    { value: 'amount', label: t('Largest amount first', '金额最大在前'), rankOf: ({ totalFen }) => -totalFen },
  ];
}

function useGroups({ bookings, buying }: Props): ShownGroup[] {
  const t = useT();
  const format = useFormat();
  const { materialName } = useCatalogue();
  const risks = new Map(useBookingsAtRisk().data?.map((booking) => [booking.id, booking]));

  return groupsOf(bookings, buying).map((group) => {
    const lines = group.lines.map((line) => cellsOf(line, { t, format, materialName, risks }));
    const orders = lines.filter((line) => !passes(line, 'unbooked'));
    const totalFen = orders.reduce((sum, { amountFen = 0 }) => sum + amountFen, 0);
    return { ...group, lines, totalFen, orders: orders.length };
  });
}

/** A group with only the lines that pass the filter and the search. */
function narrowed(group: ShownGroup, filter: Filter | '', search: string): ShownGroup {
  const isFound = matches(search, group.number, ...group.ids);
  const lines = group.lines.filter(
    (line) => passes(line, filter) && (isFound || matches(search, line.part, line.material, ...(line.keywords ?? []))),
  );

  return { ...group, lines };
}

/** The list with its search, filter, sorting and pages, which are all kept in the address. */
export function FilteredList(props: Props): ReactNode {
  const t = useT();
  const groups = useGroups(props);
  const [search, setSearch] = useFilter('q');
  const [status, setStatus] = useParam('status');
  const [sort, setSort] = useParam('sort');
  const paging = usePageNumber();

  function choose(set: (value: string) => void, value: string): void {
    set(value);
    paging.onChange(1);
  }

  if (groups.length === 0)
    return (
      <div className="empty-note">
        {t('No purchases yet. Drawings are enough to begin.', '还没有采购单，有图纸即可开始。')}
      </div>
    );

  const all = groups.flatMap(({ lines }) => lines);
  const filters = filterNames(t).map(([value, name]) => ({
    value,
    label: `${name} (${all.filter((line) => passes(line, value)).length})`,
  }));
  const filter = filters.find(({ value }) => value === status)?.value ?? '';
  const orders = sortings(t);
  const sorting = orders.find(({ value }) => value === sort) ?? orders[0];

  const found = groups
    .map((group) => narrowed(group, filter, search))
    .filter(({ lines }) => lines.length > 0)
    .sort((a, b) => sorting.rankOf(a) - sorting.rankOf(b));
  const page = Math.min(paging.current, Math.ceil(found.length / GROUPS_PER_PAGE));

  return (
    <div className="stack">
      <div className="row bought-tools no-print">
        <SearchBox label={t('Number, part or material', '单号、零件或材料')} value={search} onChange={setSearch} />
        <Select
          aria-label={t('Status', '状态')}
          value={filter}
          options={filters}
          onChange={(value) => choose(setStatus, value)}
        />
        <Select
          aria-label={t('Sort', '排序')}
          value={sorting.value}
          options={orders.map(({ value, label }) => ({ value, label }))}
          onChange={(value) => choose(setSort, value)}
        />
      </div>
      {found.length === 0 ? (
        <div className="empty-note">{t('Nothing matches.', '没有符合条件的零件。')}</div>
      ) : (
        <PurchaseTable groups={found.slice((page - 1) * GROUPS_PER_PAGE, page * GROUPS_PER_PAGE)} />
      )}
      <Pagination
        align="end"
        current={page}
        total={found.length}
        pageSize={GROUPS_PER_PAGE}
        hideOnSinglePage
        showLessItems
        showSizeChanger={false}
        onChange={(next) => {
          paging.onChange(next);
          window.scrollTo(0, 0);
        }}
      />
    </div>
  );
}
