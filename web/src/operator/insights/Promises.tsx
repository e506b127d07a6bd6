import { type ReactNode, useMemo } from 'react';
import type { GetPromiseHistoryResponse, PromiseCount } from '../../gen/millpool/v1/learning_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Chart } from '../../ui/Chart';
import { Figures } from '../../ui/Figures';
import { Loaded } from '../../ui/Loaded';
import { PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import { usePromiseHistory } from './api';
import { Risks } from './Risks';

function achieved({ kept, decided }: PromiseCount): number | undefined {
  return decided ? kept / decided : undefined;
}

function stated({ statedConfidenceBp }: PromiseCount): number | undefined {
  return statedConfidenceBp / 10_000 || undefined;
}

function History({ history }: { history: GetPromiseHistoryResponse }): ReactNode {
  const [t, format, { days, overdue }, total] = [useT(), useFormat(), history, history.total!];
  const [keptLabel, statedLabel] = [t('Promises kept', '按期完工率'), t('Stated confidence', '承诺把握')];
  const option = useMemo(
    () => ({
      grid: { left: 8, right: 16, top: 40, bottom: 8 },
      legend: { top: 0 },
      tooltip: { valueFormatter: format.percent },
      xAxis: { type: 'category', data: days.map((day) => format.date(day.dayS)) },
      yAxis: { type: 'value', max: 1, axisLabel: { formatter: format.percent } },
      series: [
        { name: keptLabel, type: 'line', data: days.map(achieved) },
        { name: statedLabel, type: 'line', data: days.map(stated), lineStyle: { type: 'dashed' } },
      ],
    }),
    [days, format, keptLabel, statedLabel],
  );
  const [title, level] = [
    t('Promises by day', '每日交期达成'),
    format.percent(history.serviceLevelBp / 10_000 || undefined),
  ];
  return (
    <div className="stack">
      <Figures
        figures={[
          {
            label: statedLabel,
            value: format.percent(stated(total)),
            note: t(`Service level: ${level}`, `目标按期率 ${level}`),
          },
          {
            label: t('Overdue and still open', '已逾期未交付'),
            value: format.number(overdue),
            note: t('Counted once they close', '交付或取消后计入'),
            isAlarming: overdue > 0,
          },
          {
            label: t('Time spread', '工时波动'),
            value: format.percent(history.spreadPermille / 1000),
            note: t('Assumed for new promises', '用于计算新订单的交期余量'),
          },
        ]}
      />
      {history.risks && <Risks risks={history.risks} />}
      <Section
        title={title}
        hint={t(
          'An order that is cancelled while overdue or at risk counts as broken.',
          '逾期或交期有风险时取消的订单计为未按期。',
        )}
      >
        {days.length > 1 && <Chart option={option} label={title} height={240} />}
        {days.length === 0 ? (
          <div className="empty-note">{t('No order has been completed yet.', '暂无完工订单。')}</div>
        ) : (
          <PlainTable
            label={title}
            rows={[...days].reverse()}
            columns={[
              { title: t('Day', '日期'), cell: (day) => format.date(day.dayS) },
              { title: t('Orders', '订单数'), isFigure: true, cell: (day) => format.number(day.decided) },
              { title: keptLabel, isFigure: true, cell: (day) => format.percent(achieved(day)) },
              { title: statedLabel, isFigure: true, cell: (day) => format.percent(stated(day)) },
            ]}
          />
        )}
      </Section>
    </div>
  );
}

/** Achieved against stated confidence. */
export function Promises(): ReactNode {
  const query = usePromiseHistory();
  return <Loaded query={query}>{(history) => <History history={history} />}</Loaded>;
}
