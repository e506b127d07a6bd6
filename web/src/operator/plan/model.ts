/** The pool's plan as rows of bars. */

import { classId } from '../../api/catalogue';
import { type Bar, type BarState, type Model, type Row, type Span, spanOf } from '../../gantt/model';
import { pausesIn } from '../../gantt/pauses';
import { FIRST_SPAN_S } from '../../gantt/viewport';
import { OperationState } from '../../gen/millpool/v1/booking_pb';
import { type Machine, MachineState } from '../../gen/millpool/v1/capacity_pb';
import type { GetPlanResponse, Optimisation, PlanEntry, PlanRow } from '../../gen/millpool/v1/plan_pb';
import { captioner } from './names';

export interface PlanData {
  plan: GetPlanResponse;
  /** The start of the time that `plan` covers. */
  fromS: number;
  atRisk: Set<string>;
  held: Set<string>;
}

/** When machines are down, by their ids. */
export type Outages = Map<string, Span>;

export interface Filter {
  plant: string;
  machineClass: string;
  booking: string;
}

export type Namers = Record<'plant' | 'machine' | 'machineClass', (id: string) => string>;

function grouped<T>(items: T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group) group.push(item);
    else groups.set(keyOf(item), [item]);
  }
  return groups;
}

function stateOf({ assignment, bookingId, frozen }: PlanEntry, data: PlanData): BarState {
  if (assignment?.state === OperationState.FINISHED) return 'finished';
  if (data.atRisk.has(bookingId)) return 'atRisk';
  if (assignment?.state === OperationState.RUNNING) return assignment.pausedAtS > 0n ? 'paused' : 'running';
  if (data.held.has(bookingId)) return 'held';
  return frozen ? 'frozen' : 'planned';
}

function barOf(entry: PlanEntry, data: PlanData, row: number, open: Span[], labels: string[]): Bar {
  const { operation, subLot, changeoverS, startS, endS } = entry.assignment!;
  const span = { start: Number(startS), end: Number(endS) };
  const closed = pausesIn(span, open, { start: data.fromS, end: Infinity });

  return {
    key: `${entry.bookingId}/${subLot}/${operation}`,
    bookingId: entry.bookingId,
    operation: operation + 1,
    subLot,
    changeoverS,
    start: span.start,
    end: span.end,
    state: stateOf(entry, data),
    row,
    labels,
    isTentative: data.held.has(entry.bookingId),
    // Closed time at either end is work that began early or ran over.
    pauses: closed.filter(({ start, end }) => start > span.start && end < span.end),
  };
}

/** Each machine's booked seconds in the time that the chart shows at first. */
export function loadsOf({ entries }: GetPlanResponse, nowS: number): Map<string, number> {
  const loads = new Map<string, number>();
  for (const { machineId, assignment } of entries) {
    if (!assignment) continue;
    const start = Math.max(Number(assignment.startS), nowS);
    const end = Math.min(Number(assignment.endS), nowS + FIRST_SPAN_S);
    loads.set(machineId, (loads.get(machineId) ?? 0) + Math.max(0, end - start));
  }
  return loads;
}

/** A machine whose repair is overdue is still down now. */
export function outagesOf(machines: Machine[], nowS: number): Outages {
  const outageOf = ({ state, stateSinceS, downUntilS }: Machine): Span => ({
    start: state === MachineState.MAINTENANCE ? Number(stateSinceS) : nowS,
    end: Math.max(Number(downUntilS), nowS),
  });

  return new Map(machines.filter(({ down }) => down).map((machine) => [machine.id, outageOf(machine)]));
}

/**
 * The machines that pass the filter, grouped by plant, the busiest by `loads` first. A booking filter keeps the machines that
 * work on it. A machine that is neither lent nor booked shows only under its plant's filter.
 */
export function buildModel(
  data: PlanData,
  filter: Filter,
  names: Namers,
  loads: Map<string, number>,
  outages: Outages,
): Model {
  const placed = data.plan.entries.filter((entry) => entry.assignment);
  const entries = grouped(placed, (entry) => entry.machineId);
  const changeovers = grouped(data.plan.changeovers, (changeover) => changeover.machineId);
  const { compare } = new Intl.Collator('zh', { numeric: true });
  const loadOf = (rows: PlanRow[]): number =>
    rows.reduce((sum, row) => sum + (loads.get(row.machineId) ?? 0), 0) / rows.length;
  const isPooled = (row: PlanRow): boolean => row.open.length > 0 || entries.has(row.machineId);

  const machines = data.plan.rows
    .filter((row) => (filter.plant ? row.plantId === filter.plant : isPooled(row)))
    .filter((row) => !filter.machineClass || classId(row) === filter.machineClass)
    .filter((row) => !filter.booking || entries.get(row.machineId)?.some((entry) => entry.bookingId === filter.booking))
    .sort((a, b) => loadOf([b]) - loadOf([a]) || compare(names.machine(a.machineId), names.machine(b.machineId)));
  const plants = [...grouped(machines, (row) => row.plantId)];
  plants.sort(([a, ofA], [b, ofB]) => loadOf(ofB) - loadOf(ofA) || compare(names.plant(a), names.plant(b)));

  const captionsOf = captioner(data.plan);
  const rows: Row[] = [];
  for (const [plantId, group] of plants) {
    const plantName = names.plant(plantId);
    rows.push({ name: plantName, detail: '', plantName, machines: group.length, open: [], changeovers: [], bars: [] });
    for (const machine of group) {
      const open = machine.open.map(spanOf);
      rows.push({
        name: names.machine(machine.machineId),
        detail: names.machineClass(classId(machine)),
        plantName,
        machines: 0,
        open,
        outage: outages.get(machine.machineId),
        changeovers: (changeovers.get(machine.machineId) ?? []).map(({ window }) => spanOf(window)),
        bars: (entries.get(machine.machineId) ?? []).map((entry) =>
          barOf(entry, data, rows.length, open, captionsOf(entry.bookingId)),
        ),
      });
    }
  }
  return { rows, bars: rows.flatMap((row) => row.bars), machines: machines.length };
}

/** The share of a plan's cost that a perfect plan could save at most. */
export function gapOf(optimisation: Optimisation | undefined): number | undefined {
  if (!optimisation || optimisation.costFen <= 0n) return undefined;
  return Math.max(0, 1 - Number(optimisation.boundFen) / Number(optimisation.costFen));
}
