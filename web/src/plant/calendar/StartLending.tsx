import { type ReactNode, useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { newRequestId } from '../../api/useWrite';
import type { Machine, Offer } from '../../gen/millpool/v1/capacity_pb';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { useUnsent } from '../../lib/unsent';
import { CalendarForm } from './CalendarForm';
import { lend } from './lend';
import { DAY_SHIFT, shiftsOf, type ShiftValues, shiftValues, type WeeklyShift } from './shifts';
import { ShiftsField } from './ShiftsField';
import './calendar.css';

const NAMES_SHOWN = 5;

interface Props {
  /** Those that can be lent. */
  machines: Machine[];
  offers: Offer[];
  calendar: Calendar;
}

function changeOf(values: { shifts: ShiftValues[] }): { shifts: WeeklyShift[] } | undefined {
  const shifts = shiftsOf(values.shifts);
  return shifts && { shifts };
}

/** Sets the plant's shifts and lends machines in them: those that were marked for it, or else all. */
export default function StartLending({ machines, offers, calendar }: Props): ReactNode {
  const t = useT();
  const navigate = useNavigate();
  const [requestId] = useState(newRequestId);
  const unsent = useUnsent<{ shifts: ShiftValues[] }>(`shifts.${calendar.plantId}`);

  const standing = offers.filter((offer) => offer.standing && !offer.overtime);
  const marked = machines.filter(({ id }) => standing.some(({ machineId }) => machineId === id));
  const lent = marked.length > 0 ? marked : machines;
  const names =
    lent.length > NAMES_SHOWN
      ? t(`${lent.length} machines`, ` ${lent.length} 台设备`)
      : lent.map(({ name }) => name).join(t(', ', '、'));

  async function lendAndGoOn(): Promise<void> {
    const unmarkedIds = lent.filter((machine) => !marked.includes(machine)).map(({ id }) => id);
    await lend(unmarkedIds, { standing: true, noticeS: 0 }, requestId, () => undefined);
    unsent.drop();
    await navigate('/work');
  }

  return (
    <CalendarForm
      calendar={calendar}
      initial={unsent.values ?? { shifts: calendar.shifts.length > 0 ? calendar.shifts.map(shiftValues) : [DAY_SHIFT] }}
      onEdit={(values) => unsent.keep(values)}
      change={changeOf}
      action={t('Start lending', '开始共享')}
      afterSend={lendAndGoOn}
    >
      <p>
        {t(`Buyers can book ${names} in these shifts. `, `以下班次内，需求方可预订${names}。`)}
        <Link to="/calendar?tab=offers">{t('Lend other times', '另选时段')}</Link>
      </p>
      <ShiftsField fewest={1} />
    </CalendarForm>
  );
}
