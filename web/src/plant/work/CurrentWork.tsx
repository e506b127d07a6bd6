import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useMay } from '../../auth/rights';
import { fulfilmentService } from '../../fulfilment/api';
import { TodoList, WorkButtons } from '../../fulfilment/TodoList';
import { isNotice } from '../../fulfilment/todos';
import type { Machine } from '../../gen/millpool/v1/capacity_pb';
import type { ListTodosResponse } from '../../gen/millpool/v1/fulfilment_pb';
import { Duty } from '../../gen/millpool/v1/people_pb';
import type { GetDispatchListResponse } from '../../gen/millpool/v1/shopfloor_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { matches } from '../../lib/search';
import { useParam } from '../../lib/useParam';
import { Loaded } from '../../ui/Loaded';
import { Pager } from '../../ui/Pager';
import { POLL_MS, shopFloorService } from '../common/data';
import { usePlant } from '../plants/chosen';
import { Evenings } from './Evenings';
import { NextStep } from './NextStep';
import { QueuePanel } from './QueuePanel';
import { entriesMatching, queuesOf, todosBeside } from './tasks';
import { TodoReports } from './TodoReports';

const TODOS_MAX = 1000;

interface Props {
  machines: Machine[];
  /** Empty for all machines. Answers and shipments belong to none, and are always shown. */
  machineId: string;
  search: string;
  onSearchAll(): void;
}

function Lists({
  machines,
  machineId,
  search,
  onSearchAll,
  dispatch,
  list,
}: Props & { dispatch: GetDispatchListResponse; list: ListTodosResponse }): ReactNode {
  const [t, now, mayReport] = [useT(), useNow(), useMay(Duty.PLANNER, Duty.SHOP_FLOOR)];
  const queues = queuesOf(machines, dispatch, list.todos);
  const todos = todosBeside(queues, list.todos).filter(({ bookingId, reference, part, job }) =>
    matches(search, bookingId, reference, part, job?.buyerName, job?.material),
  );
  const enquiries = list.enquiries.filter(({ title, part, buyerName, material }) =>
    matches(search, title, part, buyerName, material),
  );
  const unread = list.unread.filter(({ bookingId, reference, part, authorName }) =>
    matches(search, bookingId, reference, part, authorName),
  );
  const lines = (title: string, isWaiting: boolean): ReactNode => (
    <TodoList
      title={title}
      unread={isWaiting ? [] : unread}
      todos={todos.filter((todo) => todo.isWaiting === isWaiting)}
      enquiries={enquiries.filter((todo) => todo.isWaiting === isWaiting)}
    />
  );
  const yourTurn = lines(t('Your turn', '待我处理'), false);
  // Beside one machine, only a notice to stop or of a new drawing matters more than its queue.
  const isQueueFirst = machineId !== '' && !todos.some(isNotice);
  const shown = mayReport ? queues : [];
  const isIdle =
    !search &&
    unread.length === 0 &&
    [...todos, ...enquiries].every(({ isWaiting }) => isWaiting) &&
    shown.every(({ entries }) => entries.length === 0);
  return (
    <WorkButtons value={TodoReports}>
      {!isQueueFirst && yourTurn}
      {isIdle &&
        (mayReport && list.waitingCount === 0 ? (
          <NextStep hasMachines={machines.length > 0} />
        ) : (
          <div className="panel empty-note">{t('Nothing needs you at the moment.', '暂无需要您处理的事项。')}</div>
        ))}
      {!search && <Evenings jobs={dispatch.jobs} machineId={machineId} />}
      {shown
        .filter(({ machine }) => !machineId || machine.id === machineId)
        .filter((queue) => !search || entriesMatching(queue, search).length > 0)
        .map((queue) => (
          <QueuePanel key={queue.machine.id} queue={queue} now={now} search={search} />
        ))}
      {isQueueFirst && yourTurn}
      {lines(t('Waiting', '等待中'), true)}
      {search && <Button onClick={onSearchAll}>{t('Search past jobs too', '同时搜索历史任务')}</Button>}
      <Pager next={list.nextPageToken} />
    </WorkButtons>
  );
}

/** Answers and shipments, the overtime to staff, each machine's queue, and what the plant waits for. */
export function CurrentWork(props: Props): ReactNode {
  const [plantId, [token]] = [usePlant().id, useParam('page')];
  // One query reads both lists, so that they change together.
  const query = useQuery({
    queryKey: ['plant-work', plantId, token],
    queryFn: () =>
      Promise.all([
        shopFloorService.getDispatchList({ plantId }),
        fulfilmentService.listTodos({ plantId, page: { size: TODOS_MAX, token } }),
      ]),
    refetchInterval: POLL_MS,
  });
  return <Loaded query={query}>{([dispatch, list]) => <Lists {...props} dispatch={dispatch} list={list} />}</Loaded>;
}
