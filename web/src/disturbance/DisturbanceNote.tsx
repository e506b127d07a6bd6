import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { lotTitle } from '../fulfilment/words';
import type { LastDisturbance, MovedStep, PlannedStart } from '../gen/millpool/v1/plan_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Fold } from '../ui/Fold';
import { type Column, PlainTable } from '../ui/PlainTable';
import { disturbanceName, effectOf, outcomeOf } from './words';

interface Props {
  last: LastDisturbance | undefined;
  zone?: string;
  /** The words for a place that is missing, or that the reader may not see. */
  nowhere: string;
  machineName(id: string): string;
  /** The buyer's number and the part, where the reader knows them. */
  namesOf(lotId: string): { reference?: string; part?: string } | undefined;
  pathOf(lotId: string): string;
}

/** The last disturbance in one line, which unfolds to the operations that it moved. */
export function DisturbanceNote({ last, zone, nowhere, machineName, namesOf, pathOf }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  if (!last) return null;

  const place = (at: PlannedStart | undefined): ReactNode =>
    at ? (
      <>
        <div>{machineName(at.machineId)}</div>
        {format.dateTime(at.startS, zone)}
      </>
    ) : (
      nowhere
    );
  const columns: Column<MovedStep>[] = [
    {
      title: t('Order', '订单'),
      cell: ({ bookingId }) => <Link to={pathOf(bookingId)}>{lotTitle({ ...namesOf(bookingId), bookingId })}</Link>,
    },
    { title: t('Operation', '工序'), cell: ({ operation }) => operation + 1, isExtra: true },
    { title: t('Before', '调整前'), cell: ({ from }) => place(from) },
    { title: t('After', '调整后'), cell: ({ to }) => place(to) },
    { title: t('Promise', '交期'), cell: (step) => outcomeOf(step, t) },
  ];

  const kind = last.kind || last.cause ? disturbanceName(last, t) : t('Work had to wait', '工序顺延');
  const title = joined(
    t(`Last disturbance: ${kind}`, `最近一次异常：${kind}`),
    format.dateTime(last.atS, zone),
    effectOf(last, t),
  );
  return (
    <Fold title={title}>
      <PlainTable label={t('Moved operations', '已调整的工序')} columns={columns} rows={last.steps} />
    </Fold>
  );
}
