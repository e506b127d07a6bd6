/** The real times of a start, a pause or a finish, and the confirmation of a report that the server doubts. */

import { Alert, Checkbox, Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Problem } from '../../api/problem';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { nowS } from '../../lib/clock';
import { rule } from '../common/fields';
import { secondsOf } from '../common/time';
import { useZone } from '../plants/chosen';

export interface Times {
  at?: string;
  startedAt?: string;
  confirmed?: boolean;
}

export const TIME_FIELDS: Record<string, keyof Times> = { at_s: 'at', started_at_s: 'startedAt' };

/** The server's doubt about a report, and the form's `onRefusal` that catches it. */
export function useDoubt(): [Problem | undefined, (refusal: Problem) => boolean] {
  const [doubt, setDoubt] = useState<Problem>();
  return [
    doubt,
    (refusal) => {
      if (refusal.field === 'confirmed') setDoubt(refusal);
      return refusal.field === 'confirmed';
    },
  ];
}

export function ReportTimes({
  isFinish,
  atLabel,
  isOpen,
  doubt,
}: {
  isFinish?: boolean;
  /** Names the time of a report that is neither a start nor a finish. */
  atLabel?: string;
  isOpen?: boolean;
  doubt?: Problem;
}): ReactNode {
  const [t, server, zone] = [useT(), useServerText(), useZone()];
  const past = rule(
    (text) =>
      Boolean(text) && !(secondsOf(text, zone) <= nowS()) && t('Enter a time in the past.', '请填写不晚于当前的时间。'),
  );
  const field = (name: keyof Times, label: string): ReactNode => (
    <Form.Item
      name={name}
      label={label}
      rules={[past]}
      extra={name === 'at' && t('Empty means now.', '留空表示现在。')}
    >
      <Input type="datetime-local" max="2199-12-31T23:59" />
    </Form.Item>
  );
  return (
    <>
      {doubt && <Alert type="warning" showIcon title={server.problem(doubt, { zone })} />}
      {doubt && (
        <Form.Item name="confirmed" valuePropName="checked">
          <Checkbox autoFocus>{t('I have checked it, and the report is right', '已核实，报工无误')}</Checkbox>
        </Form.Item>
      )}
      <details className="plant-notes" open={isOpen || Boolean(doubt)}>
        <summary>{t('Enter the real time', '补录实际时间')}</summary>
        {field(isFinish ? 'startedAt' : 'at', atLabel ?? t('Started at', '实际开工时间'))}
        {isFinish && field('at', t('Finished at', '实际完工时间'))}
      </details>
    </>
  );
}
