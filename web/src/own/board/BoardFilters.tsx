import { Select } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { usePlant } from '../../plant/plants/chosen';
import { SearchBox } from '../../ui/SearchBox';
import { type Board, useOwnOrders } from '../api';
import { OrderLink } from '../orders/OrderLink';
import { type BoardFilter, machineOptions } from './model';

const LINKS_MAX = 8;

/** Links to the matching orders, which may have no step in the chart's period. */
function Found({ search }: { search: string }): ReactNode {
  const t = useT();
  const { data } = useOwnOrders({ plantId: usePlant().id, search, includesAssumedDone: true, pageSize: LINKS_MAX });
  if (!data) return null;

  return (
    <div className="row own-found" role="status">
      <span className="muted">{t(`Own orders found: ${data.total}`, `找到 ${data.total} 张自有订单`)}</span>
      {data.orders.map(({ id, order }) => (
        <OrderLink key={id} reference={order!.reference} />
      ))}
      {data.total > data.orders.length && '…'}
    </div>
  );
}

interface Props {
  board: Board;
  filter: BoardFilter;
  onChange(filter: BoardFilter): void;
}

export function BoardFilters({ board, filter, onChange }: Props): ReactNode {
  const t = useT();
  const wanted = filter.search.trim();

  return (
    <>
      <div className="row own-filters">
        <SearchBox
          label={t('Order or part', '订单号或零件')}
          value={filter.search}
          onChange={(search) => onChange({ ...filter, search })}
        />
        <Select
          allowClear
          mode="multiple"
          maxTagCount={1}
          aria-label={t('Rows to show', '筛选设备')}
          placeholder={t('All machines', '全部设备')}
          showSearch={{ optionFilterProp: 'label' }}
          options={machineOptions(board.machines)}
          value={filter.machineIds}
          onChange={(machineIds) => onChange({ ...filter, machineIds })}
        />
      </div>
      {wanted && <Found search={wanted} />}
    </>
  );
}
