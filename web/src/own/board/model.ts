/** A plant's board as rows of bars. */

import { captionsOf } from '../../gantt/captions';
import { type Bar, type BarState, type Model, type Row, type Span, spanOf } from '../../gantt/model';
import { pausesIn } from '../../gantt/pauses';
import type {
  BoardBar,
  BoardMachine,
  GetPlanningBoardResponse,
  OwnOutsideView,
} from '../../gen/millpool/v1/own_work_pb';
import { matches } from '../../lib/search';
import { joined } from '../../lib/text';
import { piecesToMake } from '../pieces';
import { outsideKey, vendorRows } from './vendorRows';

export interface BoardModel extends Model {
  /** By row. */
  machineIds: string[];
  /** By a bar's key. */
  sources: Map<string, BoardBar>;
  /** By a bar's key. */
  outsideSources: Map<string, OwnOutsideView>;
}

export interface BoardFilter {
  /** Keeps the rows with a matching order or part, and fades their other bars. */
  search: string;
  /** Empty for all machines and vendors. */
  machineIds: string[];
}

export const NO_FILTER: BoardFilter = { search: '', machineIds: [] };

/** The small print beside the rows' names. */
interface Details {
  ofMachine(machine: BoardMachine): string;
  ofVendor: string;
  /** The caption of pool work whose order the plant cannot see yet. */
  unnamed: string;
}

function stateOf({ isOwn, late, running, paused, isAssumed }: BoardBar, isDown: boolean): BarState {
  if (isOwn && late) return 'atRisk';
  if (paused) return 'paused';
  if (running && isDown) return 'stopped';
  if (!isOwn) return 'pool';
  if (!running) return 'planned';
  return isAssumed ? 'assumed' : 'running';
}

/** A bar's captions, longest first. A plant knows its own work by number, and pool work by part. */
function labelsOf(bar: BoardBar, unnamed: string): string[] {
  if (!bar.isOwn) return bar.part || bar.reference ? captionsOf(bar.part, bar.reference) : [unnamed];

  const detail = joined(bar.stepLabel, bar.run > 0 && `×${piecesToMake(bar)}`);
  const name = joined(bar.reference, bar.part);
  // Without brackets, order 60108 at step 1 would look like order 60108-1.
  return [detail && `${name} (${detail})`, name, bar.reference].filter(Boolean);
}

/** A machine whose repair is overdue is still down now. */
function outageSpan({ start, end }: Span, now: number): Span {
  return { start, end: Math.max(end, now) };
}

/** An own step that pauses for pool work spans it. This cuts the step into the parts around that work. */
function aroundPoolWork(bars: BoardBar[]): BoardBar[] {
  const pool = bars.filter(({ isOwn }) => !isOwn).map(({ window }) => window!);
  const partsOf = (bar: BoardBar): BoardBar[] => {
    const window = bar.window!;
    const pause = bar.isOwn && pool.find(({ startS, endS }) => startS < window.endS && endS > window.startS);
    if (!pause) return [bar];
    return [
      { ...window, endS: pause.startS },
      { ...window, startS: pause.endS },
    ]
      .filter(({ startS, endS }) => startS < endS)
      .flatMap((part) => partsOf({ ...bar, window: part }));
  };
  return bars.flatMap(partsOf).sort((a, b) => Number(a.window!.startS - b.window!.startS));
}

export function byName(machines: BoardMachine[]): BoardMachine[] {
  const { compare } = new Intl.Collator('zh', { numeric: true });
  return [...machines].sort((a, b) => compare(a.machine!.name, b.machine!.name));
}

export function machineOptions(machines: BoardMachine[]): { value: string; label: string }[] {
  return byName(machines).map(({ machine }) => ({ value: machine!.id, label: machine!.name }));
}

export function buildModel(board: GetPlanningBoardResponse, details: Details, filter = NO_FILTER): BoardModel {
  const search = filter.search.trim();
  const showsAll = filter.machineIds.length === 0;
  const isFound = ({ reference, part, id }: BoardBar): boolean => !search || matches(search, reference || id, part);
  const isShown = ({ machine, bars }: BoardMachine): boolean =>
    showsAll ? !search || bars.some(isFound) : filter.machineIds.includes(machine!.id);

  const machines = byName(board.machines.filter(isShown));
  const working = machines.map((machine) => machine.working.map(spanOf));
  const lent = machines.map((machine) => machine.lent.map(spanOf));
  // The board has working time only for its period, and none for the past.
  const period = spanOf(board.window);
  const known = { ...period, start: Math.max(period.start, Number(board.nowS)) };
  const machineRows = [...machines.keys()];
  const machineIds = machines.map(({ machine }) => machine!.id);
  const rowOf = new Map(machineIds.map((id, row) => [id, row]));
  const sources = new Map<string, BoardBar>();

  function barOf(source: BoardBar, row: number): Bar {
    const span = spanOf(source.window);
    const state = stateOf(source, machines[row]!.down);
    const [step, place] = [`${source.id}/${source.step}/${Math.max(source.run, 1)}`, `${row}@${span.start}`];
    // Holds have no id, and a step that pauses for pool work has several bars.
    const key = source.id && !sources.has(step) ? step : `${step}/${place}`;
    sources.set(key, source);
    // A start that is only assumed can still be overruled.
    const isMovable = source.isOwn && !(source.running && board.plant?.reportsProgress);
    return {
      ...span,
      key,
      row,
      state,
      bookingId: source.id || place,
      operation: source.step + 1,
      // The chart joins the bars of a sub-lot with a line, and runs do not follow each other.
      subLot: Math.max(source.run - 1, 0),
      changeoverS: 0,
      labels: labelsOf(source, details.unnamed),
      isPinned: source.pinned,
      isTentative: !source.id || (source.running && source.isAssumed),
      isFaded: !isFound(source),
      pauses: pausesIn(span, source.isOwn ? working[row]! : lent[row]!, known),
      targets: isMovable ? machineRows : [],
      eligible: source.eligibleMachineIds.flatMap((id) => rowOf.get(id) ?? []),
    };
  }

  const rows = machines.map((machine, row): Row => ({
    name: machine.machine!.name,
    detail: details.ofMachine(machine),
    plantName: '',
    machines: 0,
    open: working[row]!,
    outage: machine.outage && outageSpan(spanOf(machine.outage), Number(board.nowS)),
    lent: lent[row],
    overtime: board.overtime.filter((time) => time.machine === machineIds[row]).map(({ window }) => spanOf(window)),
    changeovers: [],
    bars: aroundPoolWork(machine.bars).map((bar) => barOf(bar, row)),
  }));

  const outside = board.outsideSteps.filter(
    ({ reference, part, name }) => showsAll && matches(search, reference, part, name),
  );
  const orderIds = new Map(
    [...sources.values()].filter(({ isOwn }) => isOwn).map(({ reference, id }) => [reference, id]),
  );
  const outsideSources = new Map(outside.map((step) => [outsideKey(step), step]));
  rows.push(...vendorRows(outside, rows.length, details.ofVendor, orderIds));

  return {
    rows,
    bars: rows.flatMap((row) => row.bars),
    machines: machines.length,
    machineIds,
    sources,
    outsideSources,
  };
}
