import type { ReactNode } from 'react';
import type { Indicators } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Chart } from '../../ui/Chart';
import { hoursByUse, measures } from './measures';

export interface Row {
  name: string;
  figures: Indicators;
}

const LAYOUT = { legend: { top: 0 }, grid: { top: 56, left: 8, right: 20, bottom: 8 } };
const USE_COLORS = ['#0b5cad', '#7db2e6', '#e0982b', '#d9dfe7'];
/** The table has the rest. */
const BARS_MAX = 40;
/** One outlier must not flatten the other values. */
const SHARE_MAX = 1.2;

export function HoursChart({ title, rows }: { title: string; rows: Row[] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const uses = [t('Producing', '加工'), t('Setup', '调机'), t('Other job time', '其他任务时间'), t('No job', '无任务')];
  const option = {
    ...LAYOUT,
    color: USE_COLORS,
    tooltip: { valueFormatter: (hours: number) => `${format.number(hours, 1)} ${t('h', '小时')}` },
    xAxis: { type: 'category', data: rows.map(({ name }) => name) },
    yAxis: { type: 'value', minInterval: 1 },
    series: uses.map((name, use) => ({
      name,
      type: 'bar',
      stack: 'lent',
      barMaxWidth: 36,
      data: rows.map(({ figures }) => hoursByUse(figures)[use]),
    })),
  };
  return (
    <section className="panel">
      <h2>{title}</h2>
      <Chart option={option} label={title} />
    </section>
  );
}

/** OEE, load and utilisation: lines over days, or bars that compare machines or members. */
export function SharesChart({ title, rows, kind }: { title: string; rows: Row[]; kind: 'line' | 'bar' }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const shown = kind === 'bar' ? rows.slice(0, BARS_MAX) : rows;
  const names = { type: 'category', data: shown.map(({ name }) => name) };
  const shares = {
    type: 'value',
    min: 0,
    max: ({ max }: { max: number }) => (max > 1 ? SHARE_MAX : 1),
    axisLabel: { formatter: (share: number) => format.percent(share), hideOverlap: true },
  };
  const option = {
    ...LAYOUT,
    tooltip: { valueFormatter: (share: number | null) => format.percent(share ?? undefined) },
    xAxis: kind === 'line' ? names : shares,
    yAxis: kind === 'line' ? shares : { ...names, inverse: true, axisLabel: { width: 110, overflow: 'truncate' } },
    series: measures(t)
      .slice(0, 3)
      .map(({ key, name }) => ({
        name,
        type: kind,
        barMaxWidth: 12,
        data: shown.map(({ figures }) => figures[key] ?? null),
      })),
  };
  return (
    <section className="panel">
      <h2>{title}</h2>
      <Chart option={option} label={title} height={kind === 'line' ? 300 : 100 + 46 * shown.length} />
      {shown.length < rows.length && (
        <div className="muted">
          {t(
            `The first ${BARS_MAX} of ${rows.length} are drawn; the table has all.`,
            `图中仅显示前 ${BARS_MAX} 项，全部 ${rows.length} 项见下表。`,
          )}
        </div>
      )}
    </section>
  );
}
