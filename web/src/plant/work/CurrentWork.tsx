import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useMay } from '../../auth/rights';
import { fulfilmentService } from '../../fulfilment/api';
import { rowsOf } from '../../fulfilment/delivery/todoGroups';
import { byEnquiry, enquiriesOfTurn } from '../../fulfilment/enquiryGroups';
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
import { Fold } from '../../ui/Fold';
import { Loaded } from '../../ui/Loaded';
import { Pager } from '../../ui/Pager';
import { POLL_MS, shopFloorService } from '../common/data';
import { usePlant } from '../plants/chosen';
import { NextStep } from '../setup/NextStep';
import { Evenings } from './Evenings';
import { firstTodos, LINES_AT_FIRST } from './folding';
import { NewOrders } from './NewOrders';
import { QueuePanel } from './QueuePanel';
import { awaitsFinish, awaitsReport, entriesMatching, isIdle, type Queue, queuesOf, todosBeside } from './tasks';
import { TodoReports } from './TodoReports';

const TODOS_MAX = 1000;

interface Props {
  machines: Machine[];
  /** Empty for all machines. Answers and shipments belong to none, and are always shown. */
  machineId: string;
  search: string;
  onSearchAll(): void;
}

/** The lines of the to-do list that no queue shows. */
type Lines = Pick<ListTodosResponse, 'todos' | 'enquiries' | 'unread'>;

function linesMatching({ todos, enquiries, unread }: Lines, search: string): Lines {
  return {
    todos: todos.filter(({ bookingId, reference, part, job }) =>
      matches(search, bookingId, reference, part, job?.buyerName, job?.material),
    ),
    enquiries: enquiries.filter(({ title, part, buyerName, material }) =>
      matches(search, title, part, buyerName, material),
    ),
    unread: unread.filter(({ bookingId, reference, part, authorName }) =>
      matches(search, bookingId, reference, part, authorName),
    ),
  };
}

function linesOfTurn({ todos, enquiries, unread }: Lines, isWaiting: boolean): Lines {
  return {
    todos: todos.filter((todo) => todo.isWaiting === isWaiting),
    enquiries: enquiriesOfTurn(enquiries, isWaiting),
    unread: isWaiting ? [] : unread,
  };
}

function countOf({ todos, enquiries, unread }: Lines): number {
  return rowsOf(todos).length + byEnquiry(enquiries).length + unread.length;
}

function YourTurn({ lines, isSearch }: { lines: Lines; isSearch: boolean }): ReactNode {
  const t = useT();
  const [isUnfolded, setUnfolded] = useState(false);
  const first = {
    todos: firstTodos(lines.todos),
    enquiries: byEnquiry(lines.enquiries).slice(0, LINES_AT_FIRST).flat(),
    unread: lines.unread.slice(0, LINES_AT_FIRST),
  };
  const shown = isUnfolded || isSearch ? lines : first;
  const folded = countOf(lines) - countOf(shown);

  return (
    <>
      <TodoList title={t('Your turn', '待我处理')} {...shown} />
      {folded > 0 && (
        <Button className="work-more" onClick={() => setUnfolded(true)}>
          {t(`Show ${folded} more to do`, `展开其余 ${folded} 项待办`)}
        </Button>
      )}
    </>
  );
}

function Waiting({ lines, isSearch }: { lines: Lines; isSearch: boolean }): ReactNode {
  const t = useT();
  const count = countOf(lines);
  const list = <TodoList title={t('Waiting', '等待中')} {...lines} />;

  if (isSearch || count <= LINES_AT_FIRST) return list;
  return <Fold title={t(`Waiting for others (${count})`, `等待对方处理（${count}）`)}>{list}</Fold>;
}

function Queues({ queues, search }: { queues: Queue[]; search: string }): ReactNode {
  const t = useT();
  const now = useNow();
  const idle = queues.filter(isIdle);
  const folded = idle.length > LINES_AT_FIRST ? idle : [];
  const panel = (queue: Queue): ReactNode => (
    <QueuePanel key={queue.machine.id} queue={queue} now={now} search={search} />
  );

  return (
    <>
      {queues.filter((queue) => !folded.includes(queue)).map(panel)}
      {folded.length > 0 && (
        <Fold title={t(`Machines without work (${folded.length})`, `暂无任务的设备（${folded.length}）`)}>
          <div className="stack">{folded.map(panel)}</div>
        </Fold>
      )}
    </>
  );
}

function Lists({
  machines,
  machineId,
  search,
  onSearchAll,
  dispatch,
  list,
}: Props & { dispatch: GetDispatchListResponse; list: ListTodosResponse }): ReactNode {
  const t = useT();
  const mayReport = useMay(Duty.PLANNER, Duty.SHOP_FLOOR);
  const isSearch = search !== '';

  const queues = queuesOf(machines, dispatch, list.todos);
  const allowed = mayReport ? queues : [];
  const shown = allowed
    .filter(({ machine }) => !machineId || machine.id === machineId)
    .filter((queue) => !isSearch || entriesMatching(queue, search).length > 0);

  const lines = linesMatching({ ...list, todos: todosBeside(queues, list.todos) }, search);
  const due = linesOfTurn(lines, false);
  const yourTurn = (
    <>
      <YourTurn lines={due} isSearch={isSearch} />
      {!isSearch && <NewOrders todos={list.todos} />}
    </>
  );
  const hasNothing = !isSearch && countOf(due) === 0 && allowed.every(({ entries }) => entries.length === 0);

  // Beside one machine, only a notice to stop or of a new drawing matters more than its report.
  const busy = shown.filter((queue) => !isIdle(queue));
  const isQueueFirst =
    busy.length === 1 && busy.some(machineId ? awaitsReport : awaitsFinish) && !due.todos.some(isNotice);

  return (
    <WorkButtons value={TodoReports}>
      {!isQueueFirst && yourTurn}
      {hasNothing &&
        (mayReport && list.waitingCount === 0 ? (
          <NextStep />
        ) : (
          <div className="panel empty-note">{t('Nothing needs you at the moment.', '暂无需要您处理的事项。')}</div>
        ))}
      <Queues queues={shown} search={search} />
      {isQueueFirst && yourTurn}
      {!isSearch && <Evenings jobs={dispatch.jobs} machineId={machineId} />}
      <Waiting lines={linesOfTurn(lines, true)} isSearch={isSearch} />
      {isSearch && <Button onClick={onSearchAll}>{t('Search past jobs too', '同时搜索历史任务')}</Button>}
      <Pager next={list.nextPageToken} />
    </WorkButtons>
  );
}

/** Answers and shipments, each machine's queue, the overtime to staff, and what the plant waits for. */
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
