import { create } from '@bufbuild/protobuf';
import { isWork } from '../../fulfilment/todos';
import { lotTitle } from '../../fulfilment/words';
import { type DispatchItem, DispatchItemSchema, DispatchNotice } from '../../gen/millpool/v1/agent_pb';
import type { Assignment } from '../../gen/millpool/v1/booking_pb';
import type { Machine, PlannedChangeover } from '../../gen/millpool/v1/capacity_pb';
import { Action, type Fulfilment, JobStage, type PlantJob, type Todo } from '../../gen/millpool/v1/fulfilment_pb';
import { type GetDispatchListResponse, type Job, JobSchema } from '../../gen/millpool/v1/shopfloor_pb';
import { matches } from '../../lib/search';

/** An item of the dispatch list, with its order. */
export interface Task {
  item: DispatchItem;
  job: Job | undefined;
  /** Its start or finish on the to-do list. */
  todo?: Todo;
  /** Its job, while the plant has not accepted it. */
  offered?: PlantJob;
  /** When the lead time that the plant has stated ends. */
  finishByS?: bigint;
}

/** One machine's work in the order in which it needs attention: overtaken, running, and then by start. */
export interface Queue {
  machine: Machine;
  entries: (Task | PlannedChangeover)[];
}

export function isTask(entry: Task | PlannedChangeover): entry is Task {
  return 'item' in entry;
}

export function isBegun({ item }: Task): boolean {
  return item.running || item.paused;
}

/** Its job has not been offered to the plant yet, and may still move to another. */
export function isProvisional(task: Task): boolean {
  return !isBegun(task) && task.item.notices.includes(DispatchNotice.PROVISIONAL);
}

/** It waits for a report of its start or its finish. */
export function isReportable(task: Task): boolean {
  return !task.offered && !isProvisional(task) && !task.item.own?.isAssumed;
}

/** The plant's job that a task belongs to. */
export function jobOf({ item }: Task, { jobs }: Fulfilment): PlantJob | undefined {
  return jobs.find(
    ({ bookingId, operations, stage }) =>
      bookingId === item.bookingId && operations.includes(item.operation) && stage !== JobStage.ENDED,
  );
}

/** The lead time that its plant has stated has not ended. */
export function isInLeadTime({ finishByS = 0n }: Pick<Task, 'finishByS'>, now: number): boolean {
  return finishByS > now;
}

/** By how much a task misses its promise, in seconds. Within its lead time, a plant is not late. */
export function lateOf(task: Pick<Task, 'item' | 'finishByS'>, now: number): bigint {
  return isInLeadTime(task, now) ? 0n : task.item.lateS;
}

/** A task's item in its queue. A task that is made from a to-do line knows less. */
export function listedItem(task: Task, queue: Queue | undefined): DispatchItem | undefined {
  return queue?.entries.filter(isTask).find(({ item }) => isSameOperation(item, task.item))?.item;
}

/** The task whose Start stands out: the first that can start now, or else the next in turn. */
export function taskToStart(queue: Queue): Task | undefined {
  return queue.entries.filter(isTask).find(({ item }) => item.canStartNow && !item.own?.isAssumed) ?? nextTask(queue);
}

/** The first task that is running or is next in turn. A start that is only assumed holds up nothing. */
export function nextTask({ entries }: Queue): Task | undefined {
  return entries.filter(isTask).find((task) => !task.item.overtaken && !(task.item.own?.isAssumed && isBegun(task)));
}

/** The task that was reported to run on the machine. Any other start pauses it. */
export function runningTask(queue: Queue | undefined): Task | undefined {
  return queue?.entries.filter(isTask).find(({ item }) => item.running && !item.own?.isAssumed);
}

export function forbidsPauses(item: DispatchItem): boolean {
  return !item.own && !item.splittable;
}

/** The pool work for which an own step must be interrupted. */
export function pauseOf({ item: own }: Task, { entries }: Queue): Task | undefined {
  if (!own.own || own.paused) return undefined;

  return entries
    .filter(isTask)
    .find(({ item }) => !item.own && !item.overtaken && item.startS < own.endS && item.endS > own.startS);
}

export function titleOf({ item, job }: Task): string {
  const { reference, details } = job?.order ?? {};

  return item.own?.reference || lotTitle({ reference, part: details?.part, bookingId: item.bookingId });
}

type OperationId = Pick<DispatchItem, 'bookingId' | 'operation'>;

export function isSameOperation(a: OperationId, b: OperationId): boolean {
  return a.bookingId === b.bookingId && a.operation === b.operation;
}

/** A start or a finish as a task. An operation that waits for rescheduling is on no dispatch list, but can be reported. */
export function taskOf(todo: Todo): Task {
  const { bookingId, operation, machineId, pieces, reference, part } = todo;
  const assignments = todo.job?.assignments;
  const { startS, endS, piecesGood, pausedAtS } = assignments?.find((one) => one.operation === operation) ?? {};
  const progress = { piecesMade: piecesGood, paused: Boolean(pausedAtS) };
  return {
    item: create(DispatchItemSchema, { bookingId, operation, machineId, pieces, startS, endS, ...progress }),
    job: create(JobSchema, { order: { reference, details: { part } }, assignments }),
    todo,
    finishByS: todo.job?.finishByS,
  };
}

export function assignmentOf({ item, job }: Task): Assignment | undefined {
  return job?.assignments.find(({ operation }) => operation === item.operation);
}

export function isIdle({ machine, entries }: Queue): boolean {
  return entries.length === 0 && !machine.down;
}

export function awaitsFinish({ entries }: Queue): boolean {
  return entries.filter(isTask).some((task) => isReportable(task) && isBegun(task) && !task.todo?.isWaiting);
}

export function awaitsReport({ entries }: Queue): boolean {
  return entries.filter(isTask).some((task) => isReportable(task) && (isBegun(task) || !task.todo?.isWaiting));
}

/** A queue for every machine. Those that await a report come first, and idle ones last. */
export function queuesOf(machines: Machine[], { list, jobs }: GetDispatchListResponse, todos: Todo[] = []): Queue[] {
  const jobsById = new Map(jobs.map((job) => [job.bookingId, job]));
  const plantJobs = todos.flatMap(({ job }) => (job && job.stage !== JobStage.ENDED ? [job] : []));
  const tasks = [...(list?.overtaken ?? []), ...(list?.items ?? [])].map((item) => {
    const plantJob = plantJobs.find(
      (job) => job.bookingId === item.bookingId && job.operations.includes(item.operation),
    );

    return {
      item,
      job: jobsById.get(item.bookingId),
      todo: todos.find((todo) => isWork(todo) && isSameOperation(todo, item)),
      offered: plantJob?.stage === JobStage.OFFERED ? plantJob : undefined,
      finishByS: plantJob?.finishByS,
    };
  });
  const rank = (entry: Task | PlannedChangeover): number => {
    if (!isTask(entry)) return Number(entry.window?.startS);
    if (entry.item.overtaken) return 0;
    if (entry.item.running) return 1;
    return Number(entry.item.startS);
  };
  const queues = machines.map((machine) => ({
    machine,
    entries: [
      ...tasks.filter(({ item }) => item.machineId === machine.id),
      ...(list?.changeovers ?? []).filter(({ machineId }) => machineId === machine.id),
    ].sort((a, b) => rank(a) - rank(b)),
  }));
  return queues.sort(
    (a, b) => Number(awaitsReport(b)) - Number(awaitsReport(a)) || Number(isIdle(a)) - Number(isIdle(b)),
  );
}

/** The lines of a to-do list that no queue shows. */
export function todosBeside(queues: Queue[], todos: Todo[]): Todo[] {
  const queued = new Set(queues.flatMap(({ entries }) => entries.filter(isTask).map(({ todo }) => todo)));
  return todos.filter((todo) => !queued.has(todo));
}

export function entriesMatching({ entries }: Queue, search: string): Queue['entries'] {
  if (!search.trim()) return entries;
  return entries
    .filter(isTask)
    .filter(({ item, job }) =>
      matches(
        search,
        item.bookingId,
        item.material,
        job?.buyerName,
        job?.order?.reference,
        job?.order?.details?.part,
        item.own?.reference,
        item.own?.part,
      ),
    );
}

/** It is the first operation on blanks that the plant itself provides, so nothing is sent to it. */
export function startsFromOwnBlanks({ item, todo }: Task): boolean {
  return item.operation === 0 && Boolean(todo?.job?.supplies?.material);
}

export function hasNewDrawing({ todo }: Task): boolean {
  return todo?.job?.actions.includes(Action.ACKNOWLEDGE) ?? false;
}
