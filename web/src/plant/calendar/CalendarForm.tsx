import { Form } from 'antd';
import type { ReactNode } from 'react';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { plantService } from '../common/data';
import { usePreview } from '../common/Impact';
import { useValues, WriteForm } from '../common/WriteForm';
import { usePlant } from '../plants/chosen';
import type { Day } from './days';
import type { WeeklyShift } from './shifts';

interface Props<V> {
  /** The calendar as the user saw it. The change is refused if somebody else has changed it since. */
  calendar: Calendar;
  initial: V;
  /** What changes; undefined while the form is incomplete. */
  change(values: V): { shifts?: WeeklyShift[]; days?: Day[] } | undefined;
  action: string;
  afterSend?: () => Promise<void>;
  onClose?: () => void;
  /** Gets all values after each edit. */
  onEdit?: (values: V) => void;
  children: ReactNode;
}

/** Previews a change of the plant's shifts or holidays, and makes it. */
export function CalendarForm<V extends object>({ calendar, initial, change, onEdit, ...rest }: Props<V>): ReactNode {
  const [t, plantId] = [useT(), usePlant().id];
  const [form] = Form.useForm<V>();
  const expectedRevision = calendar.revision;
  const changed = (values: V) => {
    const parts = change(values);
    return parts && { plantId, shifts: parts.shifts ?? calendar.shifts, days: parts.days ?? calendar.days };
  };
  const next = changed(useValues(form, initial));
  // Names displace nothing, so typing one needs no new preview.
  const unnamed = next && { ...next, days: next.days.map(({ date, worksAsWeekday }) => ({ date, worksAsWeekday })) };
  const preview = usePreview(unnamed, (asked) =>
    plantService.putCalendar({ calendar: asked, expectedRevision, preview: true }),
  );
  return (
    <WriteForm
      {...rest}
      form={form}
      initial={initial}
      preview={preview}
      onChange={() => onEdit?.(form.getFieldsValue(true) as V)}
      done={t('Calendar saved', '日历已保存')}
      send={(values, requestId, acceptDisturbance) =>
        plantService.putCalendar({ calendar: changed(values), expectedRevision, requestId, acceptDisturbance })
      }
    />
  );
}
