/** The open orders as planned, against first come, first served. */

import type { ReactNode } from 'react';
import type { ComparePlanResponse, PlanMeasures } from '../../gen/millpool/v1/results_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { DAY_S, HOUR_S } from '../../plant/common/time';
import { Fold } from '../../ui/Fold';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { usePlanComparison } from './api';
import { tradeOff } from './tradeOff';

interface PairProps {
  title: string;
  of: ComparePlanResponse;
  measure: Exclude<keyof PlanMeasures, `$${string}`>;
  show(value: number): string;
}

/** One measure of both plans, as two bars from zero. */
function Pair({ title, of, measure, show }: PairProps): ReactNode {
  const t = useT();
  const baseline = Number(of.firstCome![measure]);
  const planned = Number(of.planned![measure]);
  const widthOf = (value: number): string => `${(100 * value) / Math.max(baseline, planned, 1)}%`;

  return (
    <div className="results-pair" role="group" aria-label={title}>
      <h3>{title}</h3>
      <span className="muted">{t('First come', '先到先排')}</span>
      <i style={{ width: widthOf(baseline) }} />
      <b>{show(baseline)}</b>
      <span>Millpool</span>
      <i className="results-actual" style={{ width: widthOf(planned) }} />
      <strong>{show(planned)}</strong>
    </div>
  );
}

function Measures({ of }: { of: ComparePlanResponse }): ReactNode {
  const t = useT();
  const format = useFormat();
  const orders = of.orders - of.ordersUnplaced;
  if (orders === 0) return <div className="empty-note">{t('No work is waiting to start.', '暂无待开工的订单。')}</div>;

  const hours = (seconds: number): string =>
    format.number(seconds / HOUR_S, seconds < 10 * HOUR_S ? 1 : 0) + t(' h', ' 小时');
  const meanDays = (seconds: number): string => format.number(seconds / orders / DAY_S, 1) + t(' days', ' 天');
  const yuan = (fen: number): string => `¥${format.number(fen / 100)}`;
  const verdict = tradeOff(of.planned!, of.firstCome!, orders, t);

  return (
    <>
      <div className="results-measures">
        <Pair
          of={of}
          measure="ordersAfterDue"
          show={format.number}
          title={t('Orders later than the buyer asked', '晚于期望交期的订单')}
        />
        <Pair of={of} measure="flowS" show={meanDays} title={t('Mean time to finish', '平均完工用时')} />
        <Pair of={of} measure="changeoverS" show={hours} title={t('Changeover time', '换型时间')} />
        <Pair of={of} measure="costFen" show={yuan} title={t('Production cost', '生产成本')} />
      </div>
      {verdict && <p>{verdict}</p>}
      <Fold title={t('How they are compared', '对比方法')}>
        {t(
          `Both plans have the same ${orders} orders, machines and calendars. First come, first served takes them as they were booked, and gives each the cheapest free time that meets the buyer’s date, or else the earliest. Frozen work, accepted jobs’ plants and own orders stay as Millpool planned them. The cost includes changeovers, and no penalty for lateness.`,
          `两种方案使用相同的 ${orders} 个订单、设备和日历。先到先排按下单顺序安排：赶得上期望交期则选成本最低的空闲时段，否则选最早的时段。已锁定的工序、已接单任务的承制工厂和自有订单均沿用当前排产。成本含换型，不含延期罚分。`,
        )}
        {of.ordersUnplaced > 0 &&
          t(
            ` Both leave out ${of.ordersUnplaced} more, for which first come finds no time.`,
            `另有 ${of.ordersUnplaced} 个订单在先到先排时排不下，两边均未计入。`,
          )}
      </Fold>
    </>
  );
}

export function AgainstFirstCome(): ReactNode {
  const t = useT();
  const query = usePlanComparison();

  return (
    <Section title={t('Planned: against first come, first served', '计划：与先到先排对比')}>
      <Loaded query={query}>{(comparison) => <Measures of={comparison} />}</Loaded>
    </Section>
  );
}
