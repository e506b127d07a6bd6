import { type ReactNode, useState } from 'react';
import { IndicatorGroup } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { IndicationAccuracy } from '../../indication/IndicationAccuracy';
import { LearnedTimes } from '../../learning/LearnedTimes';
import { LostHours } from '../../learning/LostHours';
import { useFormat } from '../../lib/format';
import { useParam } from '../../lib/useParam';
import IndicatorsView from '../../plant/reports/IndicatorsView';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { namer, useBuyers, useMembers } from '../data';
import { useInsights } from './api';
import { CostTrend } from './CostTrend';
import { AgainstFirstCome } from './FirstCome';
import { Finished, Planned } from './Outcomes';
import { PoolGain } from './PoolGain';
import { Promises } from './Promises';
import { Proofs } from './Proofs';
import { Refused } from './Refused';
import './results.css';

function scrollTo(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'center' });
}

/** Details that load when they are unfolded. A link unfolds them with one of `names` in `?tab=`. */
function Topic({ title, names, children }: { title: string; names: string[]; children: ReactNode }): ReactNode {
  const [linked] = useParam('tab');
  const isLinked = names.includes(linked);
  const [isOpen, setOpen] = useState(isLinked);

  return (
    <details className="fold results-topic" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary ref={isLinked ? scrollTo : undefined}>{title}</summary>
      {isOpen && <div className="stack">{children}</div>}
    </details>
  );
}

function Demand(): ReactNode {
  const format = useFormat();
  const query = useInsights();
  const memberName = namer(useMembers().data);

  return (
    <>
      <Loaded query={query}>
        {({ refused, sinceS }) => <Refused rows={refused} since={format.dateTime(sinceS)} />}
      </Loaded>
      <LostHours memberName={memberName} />
    </>
  );
}

function Optimality(): ReactNode {
  const format = useFormat();
  const query = useInsights();

  return (
    <>
      <Loaded query={query}>
        {({ optimisations, sinceS }) => <CostTrend points={optimisations} since={format.dateTime(sinceS)} />}
      </Loaded>
      <Proofs />
    </>
  );
}

export default function ResultsPage(): ReactNode {
  const t = useT();
  const buyerName = namer(useBuyers().data);

  return (
    <Page title={t('Results', '运营成效')}>
      <div className="stack">
        <p className="results-purpose">
          {t(
            'Millpool sells machine shops’ idle hours to buyers at a promised price and date, around each shop’s own orders.',
            'Millpool 在排好各厂自有订单之余，把空闲机时卖给需求方，并承诺价格和交期。',
          )}
        </p>
        <div className="results">
          <Planned />
          <Finished />
          <AgainstFirstCome />
        </div>
        <div>
          <Topic names={['utilisation']} title={t('Utilisation and OEE by plant', '各厂利用率与 OEE')}>
            <PoolGain />
            <IndicatorsView group={IndicatorGroup.MEMBER} />
          </Topic>
          <Topic names={['promises']} title={t('Promises and their risks', '交期明细与风险')}>
            <Promises />
          </Topic>
          <Topic names={['refused', 'lost']} title={t('Refused demand and lost hours', '未承接需求与订单得失')}>
            <Demand />
          </Topic>
          <Topic names={['times']} title={t('Price indications and actual times', '参考价与实际工时')}>
            <IndicationAccuracy />
            <LearnedTimes buyerName={buyerName} />
          </Topic>
          <Topic names={['cost', 'proofs']} title={t('Gap, bound and proofs', '最优性差距、下界与验证')}>
            <Optimality />
          </Topic>
        </div>
      </div>
    </Page>
  );
}
