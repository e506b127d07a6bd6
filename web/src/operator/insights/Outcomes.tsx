/** What the pool means for its plants and buyers, in six figures. */

import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { FinishedSavings, OwnPunctuality, PlantEarnings } from '../../gen/millpool/v1/insight_pb';
import type { PromiseCount } from '../../gen/millpool/v1/learning_pb';
import type { MachineWeeks } from '../../gen/millpool/v1/own_work_pb';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineLoad } from '../../own/api';
import { totalOf, utilisationOf } from '../../own/load/totals';
import { type Figure, Figures } from '../../ui/Figures';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { useInsights, usePromiseHistory, usePunctuality } from './api';
import type { Punctuality } from './punctuality';

type Format = ReturnType<typeof useFormat>;

function utilisation(machines: MachineWeeks[], t: Translate, format: Format): Figure {
  const known = machines.filter(({ plansOwnWork }) => plansOwnWork);
  const load = totalOf((known.length > 0 ? known : machines).flatMap(({ weeks }) => weeks));
  const { alone, withPool } = utilisationOf(load);
  if (known.length === 0) return { label: t('Lent time booked', '共享时段预订率'), value: format.percent(withPool) };

  const percent = (share: number): string => (Number.isFinite(share) ? `${Math.round(100 * share)}%` : '–');
  return {
    label: t('Utilisation', '设备利用率'),
    value: `${percent(alone)} → ${percent(withPool)}`,
    note: t('Own work alone, and with pool work', '仅自有任务 → 加上联盟任务'),
  };
}

function earnings(plants: PlantEarnings[], t: Translate, format: Format): Figure {
  const label = t('A plant earns', '每厂共享收入');
  const amounts = plants.map(({ netFen }) => Number(netFen) / 100).sort((a, b) => a - b);
  if (amounts.length === 0) return { label, value: '–' };

  const middle = (amounts.length - 1) / 2;
  const median = (amounts[Math.floor(middle)]! + amounts[Math.ceil(middle)]!) / 2;
  const least = format.number(amounts[0]!);
  const most = format.number(amounts.at(-1)!);
  return {
    label,
    value: `¥${format.number(median)}`,
    note: t(
      `Median revenue from lending, after VAT and fee; ¥${least} to ¥${most}`,
      `中位数，已扣税和服务费；各厂 ¥${least} 至 ¥${most}`,
    ),
  };
}

function ownOrders(own: OwnPunctuality | undefined, t: Translate, format: Format): Figure {
  const label = t('Own orders on time', '自有订单可按期');
  if (!own) return { label, value: '–', note: t('Shown once three plants have some', '至少三家工厂有自有订单时显示') };

  const behind = own.membersBehind;
  return {
    label,
    value: `${format.number(own.onTime)} / ${format.number(own.orders)}`,
    note: behind > 0 && t(`Plants that are behind: ${behind}`, `${behind} 家工厂有延期`),
  };
}

function poolOrders(punctuality: Punctuality | undefined, t: Translate, format: Format): Figure {
  const label = t('Pool orders on time', '联盟订单可按期');
  if (!punctuality) return { label, value: '–' };

  const { onTime, tight, atRisk } = punctuality;
  return {
    label,
    value: `${format.number(onTime)} / ${format.number(onTime + atRisk)}`,
    note: (
      <>
        {joined(t('As promised', '对照承诺交期'), tight > 0 && t(`${tight} tight`, `${tight} 个偏紧`))}
        {atRisk > 0 && ' · '}
        {atRisk > 0 && <Link to="/orders">{t(`${atRisk} at risk`, `${atRisk} 个有风险`)}</Link>}
      </>
    ),
  };
}

function promisesKept(total: PromiseCount | undefined, t: Translate, format: Format): Figure {
  const label = t('Promises kept', '已按期完工');
  if (!total?.decided) return { label, value: '–', note: t('No order has closed yet', '暂无完工订单') };

  const since = format.date(total.dayS);
  return {
    label,
    value: `${format.number(total.kept)} / ${format.number(total.decided)}`,
    note: t(`Since ${since}`, `自 ${since} 起`),
  };
}

function saved(savings: FinishedSavings | undefined, t: Translate, format: Format): Figure {
  const label = t('Billed below the promised price', '比承诺价少收');
  if (!savings?.orders) return { label, value: '–' };

  const share = format.percent(Number(savings.savedFen) / Number(savings.promisedFen));
  return {
    label,
    value: `¥${format.number(Number(savings.savedFen) / 100)}`,
    note: t(`${share}, on orders finished in 30 days`, `近 30 天完工订单，占 ${share}`),
  };
}

export function Planned(): ReactNode {
  const t = useT();
  const format = useFormat();
  const load = useMachineLoad('', 1);
  const insights = useInsights();
  const punctuality = usePunctuality().data;

  return (
    <>
      <Section title={t('Planned: the next seven days', '计划：未来 7 天')}>
        <Loaded query={load}>
          {({ machines }) => (
            <Figures figures={[utilisation(machines, t, format), earnings(insights.data?.earnings ?? [], t, format)]} />
          )}
        </Loaded>
      </Section>
      <Section title={t('Planned: open orders', '计划：在制订单')}>
        <Loaded query={insights}>
          {(data) => <Figures figures={[ownOrders(data.ownOrders, t, format), poolOrders(punctuality, t, format)]} />}
        </Loaded>
      </Section>
    </>
  );
}

export function Finished(): ReactNode {
  const t = useT();
  const format = useFormat();
  const history = usePromiseHistory();
  const savings = saved(useInsights().data?.savings, t, format);

  return (
    <Section title={t('Finished', '实绩')}>
      <Loaded query={history}>{({ total }) => <Figures figures={[promisesKept(total, t, format), savings]} />}</Loaded>
    </Section>
  );
}
