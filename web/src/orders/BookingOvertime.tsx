import type { ReactNode } from 'react';
import { operationsName } from '../fulfilment/words';
import { hoursText } from '../hourly/words';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { useOvertime } from '../overtime/api';
import { OvertimeLine } from '../overtime/OvertimeLine';
import { Section } from '../ui/Section';
import { useMachineName, usePlants } from './api';

export function BookingOvertime({ bookingId }: { bookingId: string }): ReactNode {
  const [t, format, machineName, { plantName }] = [useT(), useFormat(), useMachineName(), usePlants()];
  const all = useOvertime({ bookingId });
  if (all.length === 0) return null;
  return (
    <Section
      title={t('Overtime', '加班安排')}
      hint={t(
        'The buyer’s premium is part of the promised price. Once firm, it is owed even after a cancellation.',
        '需求方承担的加班费已含在承诺价内。加班一经确定，即使取消订单也须支付。',
      )}
    >
      <ul className="overtime-list">
        {all.map((overtime, index) => (
          <OvertimeLine key={index} overtime={overtime} title={hoursText(overtime.window!, format)}>
            {joined(
              operationsName([overtime.operation], t),
              plantName(overtime.plantId),
              machineName(overtime.machineId),
            )}
          </OvertimeLine>
        ))}
      </ul>
    </Section>
  );
}
