import type { ReactNode } from 'react';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { Dialog } from '../common/Dialog';
import { ImportDialog } from '../common/ImportDialog';
import { CalendarForm } from './CalendarForm';
import { addDaysTitle, DayFields, emptyRange, withTyped } from './DayFields';
import { type DayRange, rangesOf, without } from './days';
import { DayTable } from './DayTable';
import { DAY_SHIFT, shiftsOf, shiftsText, shiftValues } from './shifts';
import { ShiftsField } from './ShiftsField';

interface Props {
  calendar: Calendar;
  onClose(): void;
}

export function ShiftsDialog(props: Props): ReactNode {
  const t = useT();
  const { shifts } = props.calendar;
  return (
    <Dialog title={t('Weekly shifts', '每周班次')} width={600} onClose={props.onClose}>
      <CalendarForm
        {...props}
        initial={{ shifts: shifts.length > 0 ? shifts.map(shiftValues) : [DAY_SHIFT] }}
        change={(values) => {
          const next = shiftsOf(values.shifts);
          return next && { shifts: next };
        }}
        action={t('Save', '保存')}
      >
        <ShiftsField />
      </CalendarForm>
    </Dialog>
  );
}

export function AddDaysDialog({ isWorkday, ...props }: Props & { isWorkday: boolean }): ReactNode {
  const t = useT();
  return (
    <Dialog title={addDaysTitle(isWorkday, t)} onClose={props.onClose}>
      <CalendarForm
        {...props}
        initial={emptyRange(isWorkday)}
        change={(values) => {
          const days = withTyped(props.calendar.days, values);
          return days && { days };
        }}
        action={t('Save', '保存')}
      >
        <DayFields isWorkday={isWorkday} />
      </CalendarForm>
    </Dialog>
  );
}

export function RemoveDaysDialog({ range, ...props }: Props & { range: DayRange }): ReactNode {
  const t = useT();
  return (
    <Dialog
      title={t('Go back to the weekly shifts on these days?', '这些日期恢复为正常班次？')}
      onClose={props.onClose}
    >
      <CalendarForm
        {...props}
        initial={{}}
        change={() => ({ days: without(props.calendar.days, range) })}
        action={t('Remove', '删除')}
      >
        <DayTable ranges={[range]} />
      </CalendarForm>
    </Dialog>
  );
}

export function CalendarImport({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  return (
    <ImportDialog kind="calendar" title={t('Import shifts and holidays', '导入班次与节假日')} onClose={onClose}>
      {({ calendar }, saveMapping) =>
        calendar && (
          <CalendarForm
            calendar={calendar}
            initial={{}}
            change={() => ({})}
            action={t('Import', '导入')}
            afterSend={saveMapping}
            onClose={onClose}
          >
            <p className="plant-help">
              <b>{t('Shifts after the import: ', '导入后的班次：')}</b>
              {shiftsText(t, calendar.shifts) || t('none', '无')}
            </p>
            {calendar.days.length > 0 && <DayTable ranges={rangesOf(calendar.days)} />}
          </CalendarForm>
        )
      }
    </ImportDialog>
  );
}
