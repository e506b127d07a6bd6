import { Button } from 'antd';
import type { ReactNode } from 'react';
import type { Holidays } from '../gen/millpool/v1/holidays_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { browserZone } from '../lib/format';
import { addDaysTitle, DayFields, emptyRange, withTyped } from '../plant/calendar/DayFields';
import { type DayRange, rangesOf, without } from '../plant/calendar/days';
import { DayTable } from '../plant/calendar/DayTable';
import { wallDate } from '../plant/common/time';
import { useOpenDialog } from '../ui/DialogHost';
import { Loaded } from '../ui/Loaded';
import { Section } from '../ui/Section';
import { useHolidays } from './api';
import { HolidaysDialog } from './HolidaysDialog';
import { PasteDialog } from './PasteDialog';

interface Editing {
  holidays: Holidays;
  onClose(): void;
}

function AddDialog({ isWorkday, ...props }: Editing & { isWorkday: boolean }): ReactNode {
  const t = useT();
  return (
    <HolidaysDialog
      {...props}
      title={addDaysTitle(isWorkday, t)}
      action={t('Save', '保存')}
      initial={emptyRange(isWorkday)}
      change={(values) => withTyped(props.holidays.days, values)}
    >
      <DayFields isWorkday={isWorkday} />
    </HolidaysDialog>
  );
}

function RemoveDialog({ range, ...props }: Editing & { range: DayRange }): ReactNode {
  const t = useT();
  return (
    <HolidaysDialog
      {...props}
      title={t('Go back to the working week on these days?', '这些日期恢复为正常作息？')}
      action={t('Remove', '删除')}
      change={() => without(props.holidays.days, range)}
    >
      <div style={{ marginBottom: 16 }}>
        <DayTable ranges={[range]} />
      </div>
    </HolidaysDialog>
  );
}

/** The holidays to come of a buyer, or without one of the alliance. */
export function HolidaySection({ buyerId = '', mayEdit }: { buyerId?: string; mayEdit: boolean }): ReactNode {
  const [t, open, query] = [useT(), useOpenDialog(), useHolidays(buyerId)];
  const add = (holidays: Holidays, isWorkday: boolean): void =>
    open((close) => <AddDialog holidays={holidays} isWorkday={isWorkday} onClose={close} />);
  const remove = (holidays: Holidays, range: DayRange): void =>
    open((close) => <RemoveDialog holidays={holidays} range={range} onClose={close} />);
  const holidays = query.data?.holidays;
  const ranges = rangesOf(holidays?.days ?? []).filter(({ last }) => last >= wallDate(nowS(), browserZone));
  return (
    <Section
      title={t('Holidays and make-up workdays', '节假日与调休')}
      hint={
        buyerId
          ? t(
              'Your deadlines to answer, send and inspect do not run on holidays.',
              '本企业的答复、发料和验收时限在节假日暂停计算。',
            )
          : t(
              'Every plant and buyer inherits these days, and can change its own. No work is planned and no deadline runs on a holiday.',
              '各工厂和需求方默认沿用，也可自行调整。节假日不排产，各项时限暂停计算。',
            )
      }
      actions={
        mayEdit &&
        holidays && (
          <>
            <Button
              type={buyerId ? 'default' : 'primary'}
              onClick={() => open((close) => <PasteDialog holidays={holidays} onClose={close} />)}
            >
              {t('Paste the year', '粘贴全年安排')}
            </Button>
            <Button onClick={() => add(holidays, false)}>{t('Add a holiday', '添加节假日')}</Button>
            <Button onClick={() => add(holidays, true)}>{t('Add a workday', '添加调休上班日')}</Button>
          </>
        )
      }
    >
      <Loaded query={query}>
        {({ allianceDays }) =>
          ranges.length > 0 ? (
            <DayTable
              ranges={ranges}
              allianceDays={buyerId ? allianceDays : []}
              onRemove={mayEdit ? (range) => remove(holidays!, range) : undefined}
            />
          ) : (
            <div className="muted">{t('None to come.', '暂无安排。')}</div>
          )
        }
      </Loaded>
    </Section>
  );
}
