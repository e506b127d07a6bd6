import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { problemOf } from '../../api/problem';
import type { DisturbedOperation } from '../../gen/millpool/v1/capacity_pb';
import type { DisturbanceCost, PlantImpact } from '../../gen/millpool/v1/impact_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { useZone } from '../plants/chosen';
import { useDispatchList, useMachineName } from './data';
import { DelayedOrders } from './DelayedOrders';
import { period } from './period';

interface Effects {
  disturbed: DisturbedOperation[];
  impact?: PlantImpact;
}

export type Preview = UseQueryResult<Effects>;

/** Asks what a change would displace. `change` is undefined while the form is incomplete. */
export function usePreview<C>(change: C | undefined, ask: (change: C) => Promise<Effects>): Preview {
  const key = JSON.stringify(change, (_, value: unknown) => (typeof value === 'bigint' ? `${value}` : value));
  return useQuery({
    queryKey: ['plant-preview', key],
    queryFn: () => ask(change!),
    enabled: change !== undefined,
    gcTime: 0,
  });
}

function Cost({ cost: { lostPayFen, chargesFen, unplacedLots } }: { cost: DisturbanceCost }): ReactNode {
  const t = useT();
  const format = useFormat();
  const lost = format.money(lostPayFen);
  const charges = format.money(chargesFen);

  return (
    <div>
      <b>
        {t(
          `Expected, without VAT: ${lost} of lost pay, and ${charges} for stand-ins and late credits.`,
          `预计本厂少收加工费 ${lost}，另承担转厂差价和延期赔偿 ${charges}（不含税）。`,
        )}
      </b>
      {unplacedLots > 0 &&
        t(
          ` Lots that have no new place yet, and may cost more: ${unplacedLots}.`,
          `另有 ${unplacedLots} 批暂时无处可排，费用尚未计入。`,
        )}
    </div>
  );
}

/** The booked work that a change would displace. */
export function Displaced({
  operations,
  cost,
}: {
  operations: DisturbedOperation[];
  cost?: DisturbanceCost;
}): ReactNode {
  const [t, format, zone, machineName] = [useT(), useFormat(), useZone(), useMachineName()];
  const jobs = useDispatchList().data?.jobs;
  const count = operations.length;
  if (count === 0)
    return <Alert type="success" showIcon title={t('No booked work is affected.', '不影响已排产的工序。')} />;
  const item = ({ bookingId, operation, machineId, window }: DisturbedOperation): ReactNode => {
    if (!window) return t("A later operation at another member's plant", '其他成员企业的一道后续工序');
    const job = jobs?.find((job) => job.bookingId === bookingId);
    const step = t(`operation ${operation + 1}`, `工序 ${operation + 1}`);
    return (
      <>
        <b>{[job?.order?.reference, bookingId].filter(Boolean).join(' · ')}</b> {job?.buyerName}
        <br />
        {machineName(machineId)} · {step} · {period(format, window, zone)}
      </>
    );
  };
  return (
    <Alert
      type="warning"
      title={t(
        `${count} booked ${count === 1 ? 'operation' : 'operations'} would be displaced`,
        `将影响 ${count} 道已排产的工序`,
      )}
      description={
        <>
          {t(
            'Displaced work is rescheduled, possibly at another plant, and may miss its promise. Undoing the change does not bring it back.',
            '这些工序将重新排产，可能转到其他工厂，也可能延误承诺完工时间；事后撤销本次更改也不会恢复原排产。',
          )}
          {cost && <Cost cost={cost} />}
          <ul className="plant-displaced" tabIndex={0} aria-label={t('Displaced work', '受影响的工序')}>
            {operations.map((operation, index) => (
              <li key={index}>{item(operation)}</li>
            ))}
          </ul>
        </>
      }
    />
  );
}

function Consequences({ of: { disturbed, impact } }: { of: Effects }): ReactNode {
  const displaced = <Displaced operations={disturbed} cost={impact?.cost} />;
  if (!impact?.ownOrders?.total) return displaced;

  return (
    <div className="stack">
      <DelayedOrders delays={impact.ownOrders} />
      {disturbed.length > 0 && displaced}
    </div>
  );
}

export function Impact({ preview }: { preview: Preview }): ReactNode {
  const [t, zone] = [useT(), useZone()];
  if (!preview.isEnabled) return null;
  return (
    <div className="plant-impact">
      {preview.data ? (
        <Consequences of={preview.data} />
      ) : preview.error ? (
        <ProblemAlert problem={problemOf(preview.error)} zone={zone} onRetry={() => void preview.refetch()} />
      ) : (
        <Alert type="info" showIcon title={t('Checking booked work…', '正在检查已排产的工序…')} />
      )}
    </div>
  );
}
