import { Fragment, type ReactNode } from 'react';
import { Link } from 'react-router';
import { lotTitle, operationsName } from '../../fulfilment/words';
import type { Overtime } from '../../gen/millpool/v1/overtime_pb';
import type { Job } from '../../gen/millpool/v1/shopfloor_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useOvertime } from '../../overtime/api';
import { OvertimeLine } from '../../overtime/OvertimeLine';
import { Fold } from '../../ui/Fold';
import { Section } from '../../ui/Section';
import { useMachineName } from '../common/data';
import { usePlant } from '../plants/chosen';

const DAYS_AT_FIRST = 2;

/** The overtime to staff, by day. An empty `machineId` stands for all machines. */
export function Evenings({ jobs, machineId }: { jobs: Job[]; machineId: string }): ReactNode {
  const [t, format, machineName] = [useT(), useFormat(), useMachineName()];
  const all = useOvertime({ plantId: usePlant().id }).filter((one) => !machineId || one.machineId === machineId);
  if (all.length === 0) return null;
  const dayOf = ({ window }: Overtime): string => format.date(window!.startS);

  function line(overtime: Overtime, index: number): ReactNode {
    const { bookingId, operation, window } = overtime;
    const hours = `${format.time(window!.startS)}–${format.time(window!.endS)}`;
    const order = jobs.find((job) => job.bookingId === bookingId)?.order;
    const name = lotTitle({ reference: order?.reference, part: order?.details?.part, bookingId });
    return (
      <OvertimeLine key={index} overtime={overtime} title={joined(hours, machineName(overtime.machineId))}>
        {bookingId ? (
          <Link to={`/jobs/${bookingId}`}>{joined(name, operationsName([operation], t))}</Link>
        ) : (
          t('Own orders', '自有订单')
        )}
      </OvertimeLine>
    );
  }

  const days = [...new Set(all.map(dayOf))].map((day) => (
    <Fragment key={day}>
      <h3 className="overtime-day">{day}</h3>
      <ul className="overtime-list">{all.filter((one) => dayOf(one) === day).map(line)}</ul>
    </Fragment>
  ));
  const later = days.slice(DAYS_AT_FIRST);
  return (
    <Section
      title={t('Overtime to staff', '加班安排')}
      hint={t(
        'Staff the firm hours. Their premium is paid even if the work does not come.',
        '请为已确定的加班安排人员；即使任务未到，加班费也照付。',
      )}
    >
      {days.slice(0, DAYS_AT_FIRST)}
      {later.length > 0 && (
        <Fold title={t(`Later days (${later.length})`, `之后还有 ${later.length} 天`)}>{later}</Fold>
      )}
    </Section>
  );
}
