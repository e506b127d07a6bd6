import type { Translate } from '../i18n';
import type { BarState } from './model';

/** A bar's colour. All are light, so that one dark ink is legible on work and on pauses. */
export interface Look {
  fill: string;
  /** The same during a pause. */
  pale: string;
  /** Precedes the caption, and says the same as the colour. */
  mark: string;
}

const BLUE: Look = { fill: '#9cc5f0', pale: '#dbe8f6', mark: '' };
const GREEN: Look = { fill: '#74cf9f', pale: '#d3eadf', mark: '►' };
const RED: Look = { fill: '#f5837a', pale: '#f6d9d8', mark: '!' };
const PURPLE: Look = { fill: '#bfa3f0', pale: '#e5def5', mark: '◆' };
const GREY: Look = { fill: '#c5ccd6', pale: '#e2e6eb', mark: '✓' };

/**
 * States share colours, and a bar's details name its state. They are in drawing order, so that work
 * at risk is never covered.
 */
export const STATES: Record<BarState, Look & { name: (t: Translate) => string }> = {
  finished: { ...GREY, name: (t) => t('Finished', '已完工') },
  pool: { ...PURPLE, name: (t) => t('Pool work', '联盟任务') },
  held: { ...BLUE, name: (t) => t('On hold', '预留中') },
  planned: { ...BLUE, name: (t) => t('Planned', '已排产') },
  frozen: { ...BLUE, name: (t) => t('Frozen', '已锁定') },
  outside: { ...BLUE, name: (t) => t('Outside step', '外协') },
  stopped: { ...BLUE, mark: '×', name: (t) => t('Stopped by a breakdown', '因停机中断') },
  paused: { ...BLUE, mark: '‖', name: (t) => t('Paused, to resume', '已暂停，待继续') },
  running: { ...GREEN, name: (t) => t('Running', '加工中') },
  assumed: { ...GREEN, name: (t) => t('Running (assumed)', '加工中（按计划推定）') },
  atRisk: { ...RED, name: (t) => t('At risk', '交期有风险') },
};

export const INK = {
  open: '#ffffff',
  closed: '#f0f2f5',
  lent: PURPLE.fill,
  overtime: '#ffd98a',
  changeover: '#ffd98a',
  alarm: '#b3261e',
  heading: '#e6e8ec',
  grid: 'rgba(16, 35, 60, 0.07)',
  line: '#d3dae3',
  text: '#1b2430',
  muted: '#5a6472',
} as const;
