/** What a job provides besides machining. */

import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { Order } from '../gen/millpool/v1/booking_pb';
import { JobStage, type PlantJob } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { linesText } from '../orders/priceLines';
import { stockText } from '../orders/stock';
import { fulfilmentService } from './api';

interface Props {
  job: PlantJob;
  /** It has the blank and the names of the outside steps. It is loaded if it is not given. */
  order?: Order;
}

export function hasSupplies({ supplies, stage }: PlantJob): boolean {
  return stage !== JobStage.ENDED && Boolean(supplies?.material || supplies?.outsideSteps || supplies?.delivery);
}

function outsideStepsOf({ supplies, operations }: PlantJob, order: Order | undefined): string[] {
  const steps = [
    supplies?.material && order?.outsideStepBefore,
    ...operations.map((k) => order?.route[k]?.outsideStep),
  ];
  return steps.flatMap((step) => (step ? step.split(' + ') : []));
}

/** The plant's duties, one per line. It shows no amounts, because the job sheet prints it. */
export function Duties({ job, order: given, withAddress = true }: Props & { withAddress?: boolean }): ReactNode {
  const [t, format, names, { bookingId, supplies, quantity }] = [useT(), useFormat(), useCatalogue(), job];
  const loaded = useQuery({
    queryKey: ['job-order', bookingId],
    queryFn: async () => (await fulfilmentService.getFulfilment({ bookingId })).fulfilment!.order!,
    refetchInterval: 60_000,
    enabled: !given,
  });
  const order = given ?? loaded.data;
  const kg = format.number((Number(order?.massG) * quantity) / 1000, 3);
  const blanks =
    order && joined(stockText(order), t(`${quantity} pcs, ${kg} kg in all`, `${quantity} 件，共 ${kg} kg`));
  return (
    <>
      {supplies?.material && (
        <div>
          <b>{t('You provide the material: ', '本厂备料（包工包料）：')}</b>
          {joined(names.materialName(job.material), blanks)}
          {job.stage < JobStage.ACCEPTED && t('. Buy it only once the job is accepted.', '。请在接单后再采购。')}
        </div>
      )}
      {supplies?.outsideSteps && (
        <div>
          <b>{t('You arrange and pay for: ', '本厂安排外协并付费：')}</b>
          {outsideStepsOf(job, order).map(names.outsideStepName).join(t(', ', '、')) || t('outside steps', '外协工序')}
        </div>
      )}
      {supplies?.delivery && (
        <div>
          <b>{t('You deliver the finished parts', '本厂负责送货上门')}</b>
          {withAddress && order?.details?.deliveryAddress && t(': ', '：') + order.details.deliveryAddress}
        </div>
      )}
    </>
  );
}

/** One line of what the job includes, with the amounts that the reader may see. */
export function Included({ job }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const { supplies, supplyAmounts: amounts, payLines } = job;
  if (payLines.length > 1) {
    const lines = linesText(payLines, t, format);
    return <div className="muted">{t(`Includes ${lines}`, `含${lines}`)}</div>;
  }

  if (!hasSupplies(job)) return null;
  const item = (name: string, fen = 0n): string => (fen > 0 ? `${name} ${format.money(fen)}` : name);
  const list = [
    supplies?.material && item(t('material', '材料'), amounts?.materialFen),
    supplies?.outsideSteps && item(t('outside steps', '外协'), amounts?.outsideStepsFen),
    supplies?.delivery && item(t('delivery', '送货'), amounts?.deliveryFen),
  ]
    .filter(Boolean)
    .join(t(', ', '、'));
  return <div className="muted">{t(`Includes ${list}`, `含${list}`)}</div>;
}

/** Follows a job's pay: what that includes, and for the plant, what it has to provide. */
export function SuppliesNote({ job, order }: Props): ReactNode {
  const isDue = usePerson().role === Role.MEMBER && job.stage < JobStage.FINISHED && hasSupplies(job);
  return (
    <>
      {(!isDue || job.payFen > 0) && <Included job={job} />}
      {isDue && (
        <div className="quoted">
          <Duties job={job} order={order} />
        </div>
      )}
    </>
  );
}
