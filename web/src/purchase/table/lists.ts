/** Lists of orders, which the server plans and books without this tab. */

import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf, listAll } from '../../api/client';
import {
  type OrderList,
  type OrderListRow,
  OrderListService,
  OrderListStatus,
} from '../../gen/millpool/v1/order_list_pb';
import type { Translate } from '../../i18n';

export const listService = clientOf(OrderListService, 'binary');

export function isRunning({ status }: OrderList): boolean {
  return status === OrderListStatus.PLANNING || status === OrderListStatus.BOOKING;
}

/** A list's progress, and its rows once it has stopped running. */
export function useList(listId: string): UseQueryResult<{ list: OrderList; rows: OrderListRow[] }> {
  return useQuery({
    queryKey: ['order-list', listId],
    queryFn: async ({ signal }) => {
      const list = (await listService.getOrderList({ listId, waitMs: 400 }, { signal })).list!;
      if (isRunning(list)) return { list, rows: [] };
      return {
        list,
        rows: await listAll(
          (page) => listService.getOrderList({ listId, page }, { signal }),
          ({ rows }) => rows,
        ),
      };
    },
    refetchInterval: ({ state: { data, error } }) => data && isRunning(data.list) && (error ? 5000 : 200),
    structuralSharing: false,
    gcTime: 0,
  });
}

/** The company's lists, without discarded previews. */
export function useRecentLists(): OrderList[] {
  const { data = [] } = useQuery({
    queryKey: ['order-lists'],
    queryFn: async () => (await listService.listOrderLists({})).lists,
    refetchInterval: ({ state }) => state.data?.some(isRunning) && 2000,
  });
  return data.filter(({ status, booked }) => status !== OrderListStatus.CANCELLED || booked > 0);
}

export function statusText({ status, orders, booked }: OrderList, t: Translate): string {
  switch (status) {
    case OrderListStatus.PLANNING:
      return t(`Planning the orders together (${orders})…`, `正在对 ${orders} 个订单统一排产…`);
    case OrderListStatus.PLANNED:
      return t('Planned, not booked yet', '已排产，尚未下单');
    case OrderListStatus.BOOKING:
      return t(`Booking: ${booked} of ${orders}…`, `正在下单：${booked} / ${orders}…`);
    case OrderListStatus.BOOKED:
      return t(`Orders booked: ${booked} of ${orders}`, `已成功下单 ${booked} 个，共 ${orders} 个`);
    default:
      return t(`Stopped. Orders booked: ${booked} of ${orders}`, `已停止。已下单 ${booked} 个，共 ${orders} 个`);
  }
}
