/** What the work page shows before it is unfolded. */

import { rowsOf } from '../../fulfilment/delivery/todoGroups';
import { isNotice } from '../../fulfilment/todos';
import type { Todo } from '../../gen/millpool/v1/fulfilment_pb';
import { isBegun, isProvisional, isReportable, isTask, type Queue, taskToStart } from './tasks';

export const LINES_AT_FIRST = 2;

/** A machine's begun work and what follows it, with the changeovers on the way. An offer has its own line. */
export function nowAndNext(queue: Queue): Queue['entries'] {
  const tasks = queue.entries.filter(isTask);
  const begun = tasks.filter(isBegun);
  const waiting = tasks.filter((task) => !isBegun(task) && !task.offered);
  const toStart = taskToStart(queue);

  const ranked = new Set([
    ...waiting.filter((task) => !isProvisional(task)).slice(0, 1),
    ...waiting.filter((task) => task === toStart),
    ...waiting.filter(isReportable).slice(0, 1),
    ...waiting,
  ]);
  const isRunning = begun.some(({ item }) => item.running);
  const next = [...ranked].slice(0, LINES_AT_FIRST - Number(isRunning));
  const shown = [...begun, ...next];

  const last = queue.entries.findLastIndex((entry) => isTask(entry) && shown.includes(entry));
  return queue.entries.filter((entry, index) => (isTask(entry) ? shown.includes(entry) : index < last));
}

/** The most urgent lines, every notice, and the first of each kind, so that no kind of deadline passes unseen. */
export function firstTodos(todos: Todo[]): Todo[] {
  const rows = rowsOf(todos);
  const isFirstOfKind = (todo: Todo): boolean => rows.find(([{ kind }]) => kind === todo.kind)?.[0] === todo;
  return rows.filter(([todo], index) => index < LINES_AT_FIRST || isNotice(todo) || isFirstOfKind(todo)).flat();
}
