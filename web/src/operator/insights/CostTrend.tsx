import { type ReactNode, useMemo } from 'react';
import type { Optimisation } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { SERIES_COLORS } from '../../shell/theme';
import { Chart } from '../../ui/Chart';
import { Figures } from '../../ui/Figures';
import { Section } from '../../ui/Section';
import { gapOf } from '../plan/model';

export function CostTrend({ points, since }: { points: Optimisation[]; since: string }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const options = useMemo(() => {
    const line = (name: string, valueOf: (point: Optimisation) => number | undefined, more = {}): object => ({
      name,
      type: 'line',
      showSymbol: points.length < 40,
      data: points.map((point) => [Number(point.atS) * 1000, valueOf(point)]),
      ...more,
    });
    const chart = (label: (value: number) => string, series: object[]): Record<string, unknown> => ({
      grid: { left: 8, right: 16, top: series.length > 1 ? 40 : 16, bottom: 8 },
      legend: { show: series.length > 1, top: 0 },
      tooltip: { valueFormatter: label },
      xAxis: { type: 'time', axisLabel: { hideOverlap: true, formatter: { day: '{M}/{d}', month: '{M}/{d}' } } },
      yAxis: { type: 'value', axisLabel: { formatter: label } },
      series,
    });
    return {
      cost: chart(
        (yuan) => `¥${format.number(yuan)}`,
        [
          line(t('Cost', '成本'), (point) => Number(point.costFen) / 100),
          line(t('Lower bound', '成本下界'), (point) => Number(point.boundFen) / 100, {
            lineStyle: { type: 'dashed' },
          }),
        ],
      ),
      gap: chart(format.percent, [
        line(t('Gap', '差距'), gapOf, { color: SERIES_COLORS[2], areaStyle: { opacity: 0.15 } }),
      ]),
    };
  }, [points, t, format]);

  const last = points.at(-1);
  const [costTitle, gapTitle] = [t('Cost and lower bound', '成本与下界'), t('Optimality gap', '最优性差距')];
  if (!last) {
    return (
      <Section title={costTitle}>
        <div className="empty-note">
          {t(
            `The optimiser has reported no result since ${since}. Each result will add a point here.`,
            `自 ${since} 起尚无优化记录。每次优化后，这里会增加一个数据点。`,
          )}
        </div>
      </Section>
    );
  }
  const first = format.dateTime(points[0]!.atS);
  return (
    <div className="stack">
      <Figures
        figures={[
          { label: t('Latest cost', '最新成本'), value: format.money(last.costFen), note: format.dateTime(last.atS) },
          {
            label: t('Lower bound', '成本下界'),
            value: format.money(last.boundFen),
            note: t('No plan can cost less', '任何排产方案都不会更低'),
          },
          { label: t('Gap', '差距'), value: format.percent(gapOf(last)) },
        ]}
      />
      <Section
        title={costTitle}
        hint={t(
          `Work that had not started, after each optimisation since ${first}. The cost rises with new orders, and includes a penalty for lateness that nobody pays.`,
          `自 ${first} 起，每次优化后未开工部分的成本。该成本随新订单增加，且含延期罚分，罚分无需任何一方支付。`,
        )}
      >
        <Chart option={options.cost} label={costTitle} height={260} />
      </Section>
      <Section
        title={gapTitle}
        hint={t(
          'The share of the cost that a perfect plan could save at most.',
          '理论最优方案最多还能节省的成本比例。',
        )}
      >
        <Chart option={options.gap} label={gapTitle} height={180} />
      </Section>
    </div>
  );
}
