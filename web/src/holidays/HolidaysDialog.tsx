import { Alert, Form } from 'antd';
import type { ReactNode } from 'react';
import { useStepPreview } from '../fulfilment/preview';
import type { Holidays } from '../gen/millpool/v1/holidays_pb';
import { useT } from '../i18n';
import type { Day, DayRange } from '../plant/calendar/days';
import { FormDialog } from '../ui/FormDialog';
import { notify } from '../ui/Notice';
import { ProblemAlert } from '../ui/ProblemAlert';
import { holidayService } from './api';

const BOOKINGS_NAMED_MAX = 10;

interface Props {
  /** As the user saw them. The change is refused if somebody else has changed them since. */
  holidays: Holidays;
  title: string;
  action: string;
  initial?: DayRange;
  disabled?: boolean;
  /** The new days; undefined while the form is incomplete. */
  change(values: Partial<DayRange>): Day[] | undefined;
  onClose(): void;
  children: ReactNode;
}

/** Changes the alliance's or a buyer's days, after showing the booked work that this displaces. */
export function HolidaysDialog(props: Props): ReactNode {
  const { holidays, title, action, initial, disabled, change, onClose, children } = props;
  const [t, [form], { buyerId, revision: expectedRevision }] = [useT(), Form.useForm<DayRange>(), holidays];
  const typed = change({ ...initial, ...(Form.useWatch([], form) as Partial<DayRange> | undefined) });
  // Neither names nor a buyer's days displace anything.
  const asked = buyerId ? undefined : typed?.map(({ date, worksAsWeekday }) => ({ date, worksAsWeekday }));
  const preview = useStepPreview(asked, (days) =>
    holidayService.putHolidays({ holidays: { days }, expectedRevision, preview: true }),
  );
  const disturbed = preview.result?.disturbed ?? [];
  const bookings = [...new Set(disturbed.map(({ bookingId }) => bookingId))];
  const named = bookings.slice(0, BOOKINGS_NAMED_MAX).join(', ') + (bookings.length > BOOKINGS_NAMED_MAX ? ' …' : '');
  const displaces = disturbed.length > 0;
  return (
    <FormDialog
      title={title}
      action={displaces ? t(`${action} and reschedule`, `${action}并重排工序`) : action}
      danger={displaces}
      disabled={disabled || preview.blocks}
      form={form}
      initialValues={initial}
      send={(values: DayRange, requestId) =>
        holidayService.putHolidays({
          requestId,
          holidays: { buyerId, days: change(values) },
          expectedRevision,
          acceptDisturbance: displaces,
        })
      }
      fieldOf={({ reason }) => void (reason === 'WOULD_DISTURB' && preview.retry())}
      onDone={() => {
        notify(t('Calendar saved', '日历已保存'));
        onClose();
      }}
      onClose={onClose}
    >
      {children}
      <ProblemAlert problem={preview.problem} onRetry={preview.retry} />
      {displaces && (
        <Alert
          type="warning"
          style={{ margin: '16px 0' }}
          title={t(
            `Booked operations that would be displaced: ${disturbed.length}`,
            `将影响 ${disturbed.length} 道已排产的工序`,
          )}
          description={t(
            `They are rescheduled, and may miss their promises: ${named}`,
            `这些工序将重新排产，可能延误承诺完工时间：${named}`,
          )}
        />
      )}
    </FormDialog>
  );
}
