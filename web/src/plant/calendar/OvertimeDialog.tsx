import { Checkbox, Form } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { PERCENT } from '../../lib/units';
import { PlainTable } from '../../ui/PlainTable';
import { useConfirmation } from '../../ui/useConfirmation';
import { useMachines } from '../common/data';
import { Dialog } from '../common/Dialog';
import { MachinesField, NumberField } from '../common/fields';
import { scaled } from '../common/typed';
import { useValues, WriteForm } from '../common/WriteForm';
import { lend, NoticeField } from './lend';
import { overtimeRateFen, suggestedOvertime } from './overtime';
import { DAY_SHIFT, shiftsOf, shiftValues, type WeeklyShift } from './shifts';
import { ShiftsField } from './ShiftsField';

const PREMIUM_MAX_BP = 100_000;
const EVENING = { ...DAY_SHIFT, start: '17:00', end: '19:00' };

function Rates({ machineIds, premiumBp }: { machineIds: string[]; premiumBp: number }): ReactNode {
  const [t, { money }] = [useT(), useFormat()];
  const machines = useMachines().data?.filter(({ id }) => machineIds.includes(id));
  if (!machines?.length || !(premiumBp <= PREMIUM_MAX_BP)) return null;
  return (
    <PlainTable
      label={t('Hourly rates', '每小时单价')}
      rows={machines}
      columns={[
        { title: t('Machine', '设备'), cell: ({ name }) => name },
        { title: t('Usual hour', '平时每小时'), isFigure: true, cell: ({ rateFenPerHour }) => money(rateFenPerHour) },
        {
          title: t('Overtime hour', '加班每小时'),
          isFigure: true,
          cell: ({ rateFenPerHour }) => <b>{money(overtimeRateFen(rateFenPerHour, premiumBp))}</b>,
        },
      ]}
    />
  );
}

/** Creates standing offers of overtime, and suggests the hours after the plant's `shifts`. */
export function OvertimeDialog({ shifts, onClose }: { shifts: WeeklyShift[]; onClose(): void }): ReactNode {
  const [t, [confirmable, question]] = [useT(), useConfirmation()];
  const suggested = suggestedOvertime(shifts).map(shiftValues);
  const initial = {
    machineIds: [] as string[],
    shifts: suggested.length > 0 ? suggested : [EVENING],
    premium: '50',
    noticeHours: '4',
    forOwnOrders: false,
  };
  const [form] = Form.useForm<typeof initial>();
  const { machineIds, premium } = useValues(form, initial);

  function send(values: typeof initial, id: string): Promise<void> {
    const terms = {
      standing: true,
      shifts: shiftsOf(values.shifts),
      noticeS: scaled(values.noticeHours, 60) * 60,
      overtime: { premiumBp: PERCENT.read(values.premium), forOwnOrders: values.forOwnOrders },
    };
    return confirmable(id, ({ requestId, confirmed }) =>
      lend(values.machineIds, terms, requestId, (left) => form.setFieldValue('machineIds', left), confirmed),
    );
  }

  return (
    <Dialog title={t('Offer overtime', '设置可加班时段')} width={600} onClose={onClose}>
      <WriteForm
        form={form}
        initial={initial}
        fields={{ 'offer.notice_s': 'noticeHours', 'offer.overtime.premium_bp': 'premium' }}
        action={t('Offer overtime', '保存')}
        done={t('Overtime offered', '可加班时段已保存')}
        send={send}
        onClose={onClose}
      >
        <MachinesField isForLending />
        <ShiftsField fewest={1} />
        <div className="field-pair">
          <NumberField
            name="premium"
            label={t('Premium (%)', '加价比例（%）')}
            extra={t('On top of the machine’s hourly rate.', '在设备每小时单价上加收。')}
            min={0}
            max={PREMIUM_MAX_BP / 100}
          />
          <NoticeField
            extra={t('This long before it starts, overtime is firm and paid.', '进入通知期后，加班即确定并计费。')}
          />
        </div>
        <Rates machineIds={machineIds} premiumBp={PERCENT.read(premium)} />
        <Form.Item name="forOwnOrders" valuePropName="checked">
          <Checkbox>{t('Also use it for late own orders', '自有订单延期时也可安排加班')}</Checkbox>
        </Form.Item>
        {question}
      </WriteForm>
    </Dialog>
  );
}
