/** What a Gantt chart shows: rows of bars, with times as plain numbers. */

import type { Window } from '../gen/millpool/v1/common_pb';

export type BarState =
  | 'planned'
  | 'frozen'
  | 'running'
  | 'paused'
  | 'assumed'
  | 'stopped'
  | 'outside'
  | 'finished'
  | 'held'
  | 'pool'
  | 'atRisk';

export interface Span {
  start: number;
  end: number;
}

export interface Bar extends Span {
  /** The same across changes of the plan. */
  key: string;
  bookingId: string;
  /** From 1. */
  operation: number;
  subLot: number;
  changeoverS: number;
  state: BarState;
  row: number;
  /** Its possible captions, longest first. */
  labels: string[];
  isPinned?: boolean;
  /** It is only assumed or held, so it has a dashed outline. */
  isTentative?: boolean;
  /** The parts that are drawn pale, because no work is done in them. */
  pauses?: Span[];
  /** A search does not match it. */
  isFaded?: boolean;
  /** The rows that it can be moved to, in ascending order. Without any it cannot be moved. */
  targets?: number[];
  /** The targets that its routing names. Other rows are shaded while it moves. */
  eligible?: number[];
}

/** A machine, or the heading of a plant's machines. */
export interface Row {
  name: string;
  /** A machine's class. */
  detail: string;
  plantName: string;
  /** Of a heading: how many machines follow. 0 for a machine. */
  machines: number;
  open: Span[];
  /** Marked with a stripe, where `open` is the working time. */
  lent?: Span[];
  /** Tinted. */
  overtime?: Span[];
  /** Hatched. */
  outage?: Span;
  changeovers: Span[];
  /** By start. */
  bars: Bar[];
}

export interface Model {
  rows: Row[];
  /** By row and start. */
  bars: Bar[];
  machines: number;
}

export function spanOf(window: Window | undefined): Span {
  return { start: Number(window?.startS ?? 0), end: Number(window?.endS ?? 0) };
}

/** The time that the bars cover; undefined without any. */
export function extentOf(bars: Bar[]): Span | undefined {
  return bars.reduce<Span | undefined>(
    (all = { start: Infinity, end: -Infinity }, bar) => ({
      start: Math.min(all.start, bar.start),
      end: Math.max(all.end, bar.end),
    }),
    undefined,
  );
}
