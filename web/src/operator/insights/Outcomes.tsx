/** The three results at the top of the page. */

import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { MachineWeeks } from '../../gen/millpool/v1/own_work_pb';
import type { ComparePlanResponse, PlanMeasures } from '../../gen/millpool/v1/results_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineLoad } from '../../own/api';
import { totalOf, utilisationOf } from '../../own/load/totals';
import { HOUR_S } from '../../plant/common/time';
import { Figures } from '../../ui/Figures';
import { Fold } from '../../ui/Fold';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { usePlanComparison, usePlanSummary, usePromiseHistory } from './api';

function UtilisationFigures({ machines }: { machines: MachineWeeks[] }): ReactNode {
  const t = useT();
  const format = useFormat();

  const known = machines.filter(({ plansOwnWork }) => plansOwnWork);
  const load = totalOf((known.length > 0 ? known : machines).flatMap(({ weeks }) => weeks));
  const { alone, withPool } = utilisationOf(load);
  const plants = new Set(known.map(({ plantId }) => plantId)).size;
  const hours = format.number(load.poolS / HOUR_S);

  return (
    <Figures
      figures={[
        {
          label: t('Without the pool', '不含联盟订单'),
          value: format.percent(plants > 0 ? alone : undefined),
          note:
            plants > 0
              ? t(`Plants with own orders here: ${plants}`, `统计已排自有订单的 ${plants} 家工厂`)
              : t('Known once a plant plans its own orders here', '工厂在系统中安排自有订单后显示'),
        },
        {
          label: plants > 0 ? t('With the pool', '含联盟订单') : t('Lent time booked', '共享时段预订率'),
          value: format.percent(withPool),
          note: t(`The pool adds ${hours} machine hours`, `联盟带来 ${hours} 机时`),
        },
      ]}
    />
  );
}

export function Utilisation(): ReactNode {
  const t = useT();
  const query = useMachineLoad('', 1);

  return (
    <Section title={t('Utilisation in the next seven days', '未来 7 天设备利用率')}>
      <Loaded query={query}>{({ machines }) => <UtilisationFigures machines={machines} />}</Loaded>
    </Section>
  );
}

export function PromisesKept(): ReactNode {
  const t = useT();
  const format = useFormat();
  const history = usePromiseHistory();
  const summary = usePlanSummary().data;

  const { bookingsOpen = 0, bookingsAtRisk = 0, bookingsInDoubt = 0 } = summary ?? {};
  const worries = joined(
    bookingsAtRisk > 0 && t(`${bookingsAtRisk} at risk`, `${bookingsAtRisk} 个有风险`),
    bookingsInDoubt > 0 && t(`${bookingsInDoubt} in doubt`, `${bookingsInDoubt} 个把握不足`),
  );
  const open = {
    label: t('Open orders on track', '在制订单可按期'),
    value: summary
      ? `${format.number(bookingsOpen - bookingsAtRisk - bookingsInDoubt)} / ${format.number(bookingsOpen)}`
      : '–',
    note: bookingsAtRisk > 0 ? <Link to="/orders">{worries}</Link> : worries,
  };

  const { kept = 0, decided = 0 } = history.data?.total ?? {};
  const share = format.percent(kept / decided);
  const closed = {
    label: t('Promises kept', '已按期完工'),
    value: decided > 0 ? `${format.number(kept)} / ${format.number(decided)}` : '–',
    note:
      decided > 0
        ? t(`${share} of closed orders`, `按期完工率 ${share}`)
        : t('No order has closed yet', '暂无完工订单'),
  };

  return (
    <Section title={t('Promises', '交期达成')}>
      <Loaded query={history}>{() => <Figures figures={[closed, open]} />}</Loaded>
    </Section>
  );
}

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
      <span>{t('As planned', '当前排产')}</span>
      <i className="results-actual" style={{ width: widthOf(planned) }} />
      <strong>{show(planned)}</strong>
    </div>
  );
}

function Measures({ of }: { of: ComparePlanResponse }): ReactNode {
  const t = useT();
  const format = useFormat();
  if (of.orders === 0)
    return <div className="empty-note">{t('No work is waiting to start.', '暂无待开工的订单。')}</div>;

  const hours = (seconds: number): string =>
    format.number(seconds / HOUR_S, seconds < 10 * HOUR_S ? 1 : 0) + t(' h', ' 小时');
  const yuan = (fen: number): string => `¥${format.number(fen / 100)}`;

  return (
    <>
      <div className="results-measures">
        <Pair
          of={of}
          measure="ordersAfterPromise"
          show={format.number}
          title={t('Orders that miss their promise', '晚于承诺交期的订单')}
        />
        <Pair
          of={of}
          measure="afterDueS"
          show={hours}
          title={t('Total delay past the buyers’ due dates', '超出期望交期的总时长')}
        />
        <Pair of={of} measure="changeoverS" show={hours} title={t('Changeover time', '换型时间')} />
        <Pair of={of} measure="costFen" show={yuan} title={t('Production cost', '生产成本')} />
      </div>
      {of.ordersUnplaced > 0 && (
        <p>
          {t(
            `First come, first served finds no time for ${of.ordersUnplaced} of the orders. Both plans’ figures leave them out.`,
            `先到先排时有 ${of.ordersUnplaced} 个订单排不下，两种方案均未计入这些订单。`,
          )}
        </p>
      )}
      <Fold title={t('How they are compared', '对比方法')}>
        {t(
          'First come, first served takes the orders as they were booked. Each gets the cheapest free time that keeps its promise, or else the earliest, and never moves again. Both plans have the same machines, times and rules, and leave frozen work and accepted jobs’ plants as they are. The promises and the plants’ own work were set for the real plan, which favours it. The cost covers machining, setups, supplies and transport, with no penalty for lateness. It compares two plans at this moment, and is not money that anybody has saved.',
          '先到先排按下单顺序逐单安排：能按期则选成本最低的空闲时段，否则选最早的时段，排定后不再调整。两种方案的设备、工时和规则相同，已锁定的工序和已接单任务的承制工厂均不变。承诺交期和各厂自有订单是按当前排产确定的，这一点对当前排产有利。生产成本含加工、调机、代料外协和运输，不含延期罚分。这只是两种方案此刻的对比，并非实际节省的金额。',
        )}
      </Fold>
    </>
  );
}

export function AgainstFirstCome(): ReactNode {
  const t = useT();
  const format = useFormat();
  const query = usePlanComparison();

  const orders = format.number(query.data?.orders ?? 0);
  const at = format.dateTime(query.data?.atS ?? 0);
  return (
    <Section
      title={t('Open orders against first come, first served', '在制订单：当前排产与先到先排对比')}
      hint={
        query.data &&
        t(
          `${orders} with work still to start, as of ${at}. Shorter bars are better.`,
          `截至 ${at}，${orders} 个订单有待开工的工序。各项均越小越好。`,
        )
      }
    >
      <Loaded query={query}>{(comparison) => <Measures of={comparison} />}</Loaded>
    </Section>
  );
}
