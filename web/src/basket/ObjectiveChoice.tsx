import { Radio } from 'antd';
import type { ReactNode } from 'react';
import { Objective } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';

export function ObjectiveChoice({
  value,
  onChange,
}: {
  value: Objective;
  onChange: (value: Objective) => void;
}): ReactNode {
  const t = useT();
  return (
    <>
      <Radio.Group
        block
        optionType="button"
        aria-label={t('Priority', '排产目标')}
        value={value}
        options={[
          { value: Objective.CHEAPEST, label: t('Cheapest', '价格优先') },
          { value: Objective.FASTEST, label: t('Fastest', '交期优先') },
        ]}
        onChange={({ target }) => onChange(target.value as Objective)}
      />
      {value === Objective.CHEAPEST && (
        <div className="small-print">
          {t(
            'The promise is for your due date. For an earlier one, choose Fastest.',
            '按您的期望交期承诺完工；如需尽早完工，请选“交期优先”。',
          )}
        </div>
      )}
    </>
  );
}
