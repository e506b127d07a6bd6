import type { DispatchItem } from '../../gen/millpool/v1/agent_pb';
import type { Machine, PlannedChangeover } from '../../gen/millpool/v1/capacity_pb';
import type { GetDispatchListResponse, Job } from '../../gen/millpool/v1/shopfloor_pb';

/** An item of the dispatch list, with its order. */
export interface Task {
  item: DispatchItem;
  job: Job | undefined;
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
  return item.running || item.overtaken;
}

export function titleOf({ item, job }: Task): string {
  return job?.order?.reference || item.bookingId;
}

/** The good pieces that were last reported. */
export function piecesSoFar({ item, job }: Task): number {
  return job?.assignments.find(({ operation }) => operation === item.operation)?.piecesGood ?? 0;
}

/** A queue for every machine; those with work, or that are down, come first. */
export function queuesOf(machines: Machine[], { list, jobs }: GetDispatchListResponse): Queue[] {
  const jobOf = new Map(jobs.map((job) => [job.bookingId, job]));
  const listed = list?.items ?? [];
  // The server moves overtaken work to its own list only later. Until then a machine has several running items.
  const lastBegun = new Map(listed.filter(({ running }) => running).map((item) => [item.machineId, item]));
  const items = listed.map((item) => ({ ...item, overtaken: item.running && lastBegun.get(item.machineId) !== item }));
  const tasks = [...(list?.overtaken ?? []), ...items].map((item) => ({
    item,
    job: jobOf.get(item.bookingId),
  }));
  const rank = (entry: Task | PlannedChangeover): number => {
    if (!isTask(entry)) return Number(entry.window?.startS);
    return entry.item.overtaken ? 0 : entry.item.running ? 1 : Number(entry.item.startS);
  };
  const queues = machines.map((machine) => ({
    machine,
    entries: [
      ...tasks.filter(({ item }) => item.machineId === machine.id),
      ...(list?.changeovers ?? []).filter(({ machineId }) => machineId === machine.id),
    ].sort((a, b) => rank(a) - rank(b)),
  }));
  const isQuiet = ({ machine, entries }: Queue): number => Number(entries.length === 0 && !machine.down);
  return queues.sort((a, b) => isQuiet(a) - isQuiet(b));
}
