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
      cost: chart(format.number, [
        line(t('Score', '排产评分'), (point) => Number(point.costFen) / 100),
        line(t('Lower bound', '下界'), (point) => Number(point.boundFen) / 100, {
          lineStyle: { type: 'dashed' },
        }),
      ]),
      gap: chart(format.percent, [
        line(t('Gap', '差距'), gapOf, { color: SERIES_COLORS[2], areaStyle: { opacity: 0.15 } }),
      ]),
    };
  }, [points, t, format]);

  const last = points.at(-1);
  const [costTitle, gapTitle] = [t('Score and lower bound', '排产评分与下界'), t('Optimality gap', '最优性差距')];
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

  const score = (fen: bigint): string => format.number(Number(fen) / 100);
  const first = format.dateTime(points[0]!.atS);
  return (
    <div className="stack">
      <Figures
        figures={[
          { label: t('Latest score', '最新评分'), value: score(last.costFen), note: format.dateTime(last.atS) },
          {
            label: t('Lower bound', '下界'),
            value: score(last.boundFen),
            note: t('No plan can score lower', '任何排产方案都不会更低'),
          },
          { label: t('Gap', '差距'), value: format.percent(gapOf(last)) },
        ]}
      />
      <Section
        title={costTitle}
        hint={t(
          `Work that had not started, after each optimisation since ${first}. The score adds penalties for lateness to the cost, so lower is better.`,
          `自 ${first} 起，每次优化后未开工部分的评分，即成本加延期罚分，越低越好。`,
        )}
      >
        <Chart option={options.cost} label={costTitle} height={260} />
      </Section>
      <Section
        title={gapTitle}
        hint={t('The most by which a perfect plan could lower the score.', '理论最优方案最多还能降低的评分比例。')}
      >
        <Chart option={options.gap} label={gapTitle} height={180} />
      </Section>
    </div>
  );
}
