import type { Translate } from '../i18n';
import type { BarState } from './model';

interface Look {
  fill: string;
  text: string;
  name: (t: Translate) => string;
}

/** In drawing order, so that work at risk is never covered. */
export const STATES: Record<BarState, Look> = {
  finished: { fill: '#c5ccd6', text: '#2b3440', name: (t) => t('Finished', '已完工') },
  held: { fill: '#dccff5', text: '#3b2670', name: (t) => t('On hold', '预留中') },
  pool: { fill: '#6f4fb8', text: '#ffffff', name: (t) => t('Pool work', '联盟任务') },
  planned: { fill: '#a3c9f0', text: '#10233c', name: (t) => t('Planned', '已排产') },
  frozen: { fill: '#2f6fb5', text: '#ffffff', name: (t) => t('Frozen', '已锁定') },
  running: { fill: '#1f8456', text: '#ffffff', name: (t) => t('Running', '加工中') },
  assumed: { fill: '#a9dfc3', text: '#10233c', name: (t) => t('Running (assumed)', '加工中（按计划推定）') },
  stopped: { fill: '#d9dde3', text: '#000000', name: (t) => t('Stopped by a breakdown', '因停机中断') },
  outside: { fill: '#e3c9a3', text: '#10233c', name: (t) => t('Outside step', '外协') },
  atRisk: { fill: '#d42a30', text: '#ffffff', name: (t) => t('At risk', '交期有风险') },
};

export const INK = {
  open: '#ffffff',
  closed: '#edf0f4',
  lent: '#cdbcf0',
  overtime: '#ffd98a',
  outage: '#a8200d',
  pause: 'rgba(237, 240, 244, 0.78)',
  heading: '#e1e9f3',
  grid: 'rgba(16, 35, 60, 0.07)',
  line: '#d3dae3',
  changeover: '#f0b54a',
  now: '#b34700',
  text: '#1b2430',
  muted: '#5a6472',
} as const;
