/** The form for holidays or a make-up workday, in a plant's, a buyer's or the alliance's calendar. */

import { Form, Input, Select } from 'antd';
import type { ReactNode } from 'react';
import { type Translate, useT } from '../../i18n';
import { rule } from '../common/fields';
import { dayCount, isDate } from '../common/time';
import { type Day, type DayRange, withRange } from './days';
import { weekdayName, WEEKDAYS } from './shifts';

function isRange(first: string, last: string): boolean {
  return isDate(first) && isDate(last) && first <= last && dayCount(first, last) <= 366;
}

export function addDaysTitle(isWorkday: boolean, t: Translate): string {
  return isWorkday ? t('Add a make-up workday', '添加调休上班日') : t('Add a holiday', '添加节假日');
}

export function emptyRange(isWorkday: boolean): DayRange {
  return { first: '', last: '', worksAsWeekday: isWorkday ? 1 : 0, name: '' };
}

/** The days with the form's; undefined while that is incomplete. */
export function withTyped(days: Day[], values: Partial<DayRange>): Day[] | undefined {
  const { first = '', worksAsWeekday = 0, name = '' } = values;
  const last = values.last || first;
  return isRange(first, last) ? withRange(days, { first, last, worksAsWeekday, name }) : undefined;
}

export function DayFields({ isWorkday }: { isWorkday: boolean }): ReactNode {
  const t = useT();
  const date = <Input type="date" max="2199-12-31" />;
  const wrongLast = t(
    'Choose a day from the first day on, within a year.',
    '结束日期不能早于开始日期，且须在一年之内。',
  );
  return (
    <>
      <div className="field-pair">
        <Form.Item
          name="first"
          label={isWorkday ? t('Date', '日期') : t('First day', '开始日期')}
          rules={[rule((text) => !isDate(text) && t('Choose a date.', '请选择日期。'))]}
        >
          {date}
        </Form.Item>
        {isWorkday ? (
          <Form.Item name="worksAsWeekday" label={t('Works the shifts of', '按哪天的班次上班')}>
            <Select options={WEEKDAYS.map((value) => ({ value, label: weekdayName(t, value) }))} />
          </Form.Item>
        ) : (
          <Form.Item
            name="last"
            label={t('Last day', '结束日期')}
            extra={t('Leave it empty for one day.', '只放一天可不填。')}
            dependencies={['first']}
            rules={[
              (form) =>
                rule((last) => Boolean(last) && !isRange(form.getFieldValue('first') as string, last) && wrongLast),
            ]}
          >
            {date}
          </Form.Item>
        )}
      </div>
      <Form.Item name="name" label={t('Name', '名称')}>
        <Input maxLength={100} placeholder={t('Spring Festival', '如：春节')} autoComplete="off" />
      </Form.Item>
    </>
  );
}
