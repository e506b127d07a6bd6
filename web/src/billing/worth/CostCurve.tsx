import type { ReactNode } from 'react';
import type { CompareOwnershipResponse, OwnershipPoint } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { SERIES_COLORS } from '../../shell/theme';
import { Chart } from '../../ui/Chart';
import { Figures } from '../../ui/Figures';
import { PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';

const TABLE_HOURS = [100, 250, 500, 1000, 2000, 4000, 6000];

/** The cost of a five-axis hour, shared and owned, over the hours used a year. */
export function CostCurve({ comparison, hours }: { comparison: CompareOwnershipResponse; hours: number }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { points, sharedFenPerHour, breakEvenHours } = comparison;
  const chosen = points.find(({ hoursPerYear }) => hoursPerYear === hours)!;
  const ifPriced = (text: string): string => (sharedFenPerHour ? text : '–');
  function difference({ savingBp }: OwnershipPoint): string {
    const share = format.percent(Math.abs(Number(savingBp)) / 10_000);
    return ifPriced(savingBp < 0 ? t(`${share} more`, `高 ${share}`) : t(`${share} less`, `低 ${share}`));
  }
  const [shared, owned, versus] = [
    t('Shared hour', '共享每小时成本'),
    t('Owned hour', '自购每小时成本'),
    t('Sharing costs', '共享比自购'),
  ];
  const [title, axis] = [t('Cost of a five-axis hour', '五轴加工每小时成本'), t('Hours a year', '年使用工时')];
  const line = (name: string, color: number, fenOf: (point: OwnershipPoint) => bigint): object => ({
    name,
    type: 'line',
    color: SERIES_COLORS[color],
    showAllSymbol: true,
    symbolSize: ([at]: number[]) => (at === hours ? 10 : 0),
    // A logarithmic axis has no zero.
    data: points.filter(fenOf).map((point) => [point.hoursPerYear, Number(fenOf(point)) / 100]),
  });
  const option = {
    grid: { left: 8, right: 24, top: 40, bottom: 8 },
    legend: { top: 0 },
    tooltip: { valueFormatter: (yuan: number) => format.money(Math.round(yuan * 100)) },
    xAxis: {
      type: 'value',
      max: 'dataMax',
      name: axis,
      nameLocation: 'middle',
      nameGap: 28,
      axisLabel: { hideOverlap: true },
      axisPointer: { label: { precision: 0 } },
    },
    yAxis: {
      type: 'log',
      minorSplitLine: { show: true },
      axisLabel: { formatter: (yuan: number) => `¥${format.number(yuan, 2)}` },
    },
    series: [line(owned, 2, (point) => point.ownedFenPerHour), line(shared, 0, () => sharedFenPerHour)],
  };
  const [use, fixed] = [
    t(`At ${format.number(hours)} h a year`, `按每年 ${format.number(hours)} 小时`),
    format.money(comparison.ownedFenPerYear),
  ];
  return (
    <>
      <Figures
        figures={[
          { label: shared, value: ifPriced(format.money(sharedFenPerHour)) },
          { label: owned, value: format.money(chosen.ownedFenPerHour), note: use },
          { label: versus, value: difference(chosen), note: use },
          {
            label: t('Break-even', '成本平衡点'),
            value: ifPriced(
              breakEvenHours ? `${format.number(breakEvenHours)} ${t('h/year', '小时/年')}` : t('None', '无'),
            ),
            note:
              sharedFenPerHour > 0 &&
              (breakEvenHours
                ? t('Above it, owning is cheaper', '超过此用量，自购更划算')
                : t('Sharing is cheaper at any use', '任何用量下共享都更划算')),
          },
        ]}
      />
      <Section
        title={title}
        hint={t(
          `Owning costs ${fixed} a year before the machine runs. The cost axis is logarithmic.`,
          `自购设备每年的固定成本为 ${fixed}。纵轴为对数刻度。`,
        )}
      >
        <Chart option={option} label={title} />
        <details>
          <summary>{t('Show as a table', '以表格查看')}</summary>
          <PlainTable
            label={title}
            rows={points.filter((point) => point === chosen || TABLE_HOURS.includes(point.hoursPerYear))}
            columns={[
              { title: axis, cell: (point) => format.number(point.hoursPerYear) },
              { title: owned, isFigure: true, cell: (point) => format.money(point.ownedFenPerHour) },
              { title: versus, isFigure: true, cell: difference },
            ]}
          />
        </details>
      </Section>
    </>
  );
}
