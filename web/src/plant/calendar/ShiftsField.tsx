import { DeleteOutlined, PlusOutlined } from '@ant-design/icons';
import { Button, Checkbox, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { required, rule } from '../common/fields';
import { DAY_SHIFT, weekdayName, WEEKDAYS } from './shifts';

/** A list of `ShiftValues`, as `shifts`. It cannot be made shorter than `fewest`. */
export function ShiftsField({ fewest = 0 }: { fewest?: number }): ReactNode {
  const t = useT();
  return (
    <Form.List name="shifts">
      {(rows, { add, remove }) => (
        <>
          {rows.map(({ key, name }) => (
            <div key={key} className="shift-row" role="group" aria-label={t(`Shift ${name + 1}`, `班次 ${name + 1}`)}>
              <Form.Item
                name={[name, 'weekdays']}
                rules={[rule((days) => days.length === 0 && t('Choose at least one day.', '请至少选择一天。'))]}
              >
                <Checkbox.Group options={WEEKDAYS.map((value) => ({ value, label: weekdayName(t, value) }))} />
              </Form.Item>
              <div className="shift-times">
                <Form.Item name={[name, 'start']} rules={[required(t)]}>
                  <Input type="time" aria-label={t('Starts', '上班时间')} />
                </Form.Item>
                <span aria-hidden>–</span>
                <Form.Item name={[name, 'end']} rules={[required(t)]}>
                  <Input type="time" aria-label={t('Ends', '下班时间')} />
                </Form.Item>
                <Button
                  aria-label={t('Remove shift', '删除班次')}
                  icon={<DeleteOutlined aria-hidden />}
                  disabled={rows.length <= fewest}
                  onClick={() => remove(name)}
                />
              </div>
            </div>
          ))}
          <Form.Item
            extra={t(
              'For a lunch break, enter two shifts. An end at or before the start is on the next day.',
              '有午休请分成两个班次填写；下班时间不晚于上班时间的，按次日计。',
            )}
          >
            <Button icon={<PlusOutlined aria-hidden />} onClick={() => add(DAY_SHIFT)}>
              {t('Add a shift', '添加班次')}
            </Button>
          </Form.Item>
        </>
      )}
    </Form.List>
  );
}
