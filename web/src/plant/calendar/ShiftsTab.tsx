import { UploadOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { useHolidays } from '../../holidays/api';
import { nowS } from '../../lib/clock';
import { wallDate } from '../common/time';
import { useZone } from '../plants/chosen';
import { AddDaysDialog, CalendarImport, RemoveDaysDialog, ShiftsDialog } from './CalendarDialogs';
import { rangesOf } from './days';
import { DayTable } from './DayTable';
import { shiftText } from './shifts';

export function ShiftsTab({ calendar }: { calendar: Calendar }): ReactNode {
  const [t, today] = [useT(), wallDate(nowS(), useZone())];
  // A dialog keeps the calendar as it was when it opened.
  const [dialog, setDialog] = useState<ReactNode>();
  const props = { calendar, onClose: () => setDialog(undefined) };
  const ranges = rangesOf(calendar.days).filter(({ last }) => last >= today);
  const allianceDays = useHolidays('').data?.holidays?.days;
  const hasShifts = calendar.shifts.length > 0;
  return (
    <div className="stack">
      <section className="panel">
        <div className="plant-head">
          <h2>{t('Weekly shifts', '每周班次')}</h2>
          <div className="row">
            <Button type={hasShifts ? 'default' : 'primary'} onClick={() => setDialog(<ShiftsDialog {...props} />)}>
              {hasShifts ? t('Edit shifts', '编辑班次') : t('Set shifts', '设置班次')}
            </Button>
            <Button
              icon={<UploadOutlined aria-hidden />}
              onClick={() => setDialog(<CalendarImport onClose={props.onClose} />)}
            >
              {t('Import from Excel', '从 Excel 导入')}
            </Button>
          </div>
        </div>
        {hasShifts && (
          <ul className="shift-list">
            {calendar.shifts.map((shift, index) => (
              <li key={index}>{shiftText(t, shift)}</li>
            ))}
          </ul>
        )}
        <div className="muted">
          {hasShifts
            ? t(
                "Machines that are lent in the plant's shifts can be booked at these times.",
                '“按工厂班次”共享的设备，在以上时间可以接单。',
              )
            : t(
                "None yet. Machines that are lent in the plant's shifts cannot be booked until you set them.",
                '尚未设置。设置之前，“按工厂班次”共享的设备无法接单。',
              )}
        </div>
      </section>
      <section className="panel">
        <div className="plant-head">
          <h2>{t('Holidays and make-up workdays', '节假日与调休')}</h2>
          <div className="row">
            <Button onClick={() => setDialog(<AddDaysDialog {...props} isWorkday={false} />)}>
              {t('Add a holiday', '添加节假日')}
            </Button>
            <Button onClick={() => setDialog(<AddDaysDialog {...props} isWorkday />)}>
              {t('Add a workday', '添加调休上班日')}
            </Button>
          </div>
        </div>
        {ranges.length > 0 ? (
          <DayTable
            ranges={ranges}
            allianceDays={allianceDays}
            onRemove={(range) => setDialog(<RemoveDaysDialog {...props} range={range} />)}
          />
        ) : (
          <div className="muted">
            {t(
              'None to come. Add holidays early, so that no work is booked on them.',
              '暂无安排。请尽早添加节假日，避免假期被排产。',
            )}
          </div>
        )}
      </section>
      {dialog}
    </div>
  );
}
