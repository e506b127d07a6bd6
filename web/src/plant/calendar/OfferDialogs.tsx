import { Alert, Form, Radio } from 'antd';
import type { ReactNode } from 'react';
import type { Offer } from '../../gen/millpool/v1/capacity_pb';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { capacityService } from '../common/data';
import { Dialog } from '../common/Dialog';
import { MachinesField } from '../common/fields';
import { usePreview } from '../common/Impact';
import { scaled } from '../common/typed';
import { useValues, WriteForm } from '../common/WriteForm';
import { lend, NoticeField } from './lend';
import { DAY_SHIFT, shiftsOf, shiftsText } from './shifts';
import { ShiftsField } from './ShiftsField';

/** Creates standing offers. */
export function WeeklyOfferDialog({ calendar, onClose }: { calendar: Calendar; onClose(): void }): ReactNode {
  const t = useT();
  const initial = { machineIds: [] as string[], hasOwnShifts: false, shifts: [DAY_SHIFT], noticeHours: '0' };
  const [form] = Form.useForm<typeof initial>();
  const { hasOwnShifts } = useValues(form, initial);

  function send(values: typeof initial, requestId: string): Promise<void> {
    const shifts = values.hasOwnShifts ? shiftsOf(values.shifts) : [];
    const terms = { standing: true, shifts, noticeS: scaled(values.noticeHours, 60) * 60 };
    return lend(values.machineIds, terms, requestId, (left) => form.setFieldValue('machineIds', left));
  }

  const plantShifts = shiftsText(t, calendar.shifts);
  return (
    <Dialog title={t('Lend every week', '长期共享')} width={600} onClose={onClose}>
      <WriteForm
        form={form}
        initial={initial}
        fields={{ 'offer.notice_s': 'noticeHours' }}
        action={t('Lend', '共享')}
        done={t('Machines lent', '设备已共享')}
        send={send}
        onClose={onClose}
      >
        <MachinesField isForLending />
        <Form.Item name="hasOwnShifts" extra={!hasOwnShifts && plantShifts}>
          <Radio.Group
            aria-label={t('When', '共享时间')}
            options={[
              { value: false, label: t("In the plant's shifts", '按工厂班次') },
              { value: true, label: t('In other shifts', '另设班次') },
            ]}
          />
        </Form.Item>
        {hasOwnShifts && <ShiftsField fewest={1} />}
        {!hasOwnShifts && !plantShifts && (
          <Alert
            type="warning"
            showIcon
            title={t(
              'The plant has no shifts yet. Nothing is lent until you set them.',
              '本厂尚未设置班次，设置后共享才会生效。',
            )}
          />
        )}
        <NoticeField />
      </WriteForm>
    </Dialog>
  );
}

interface WithdrawProps {
  offer: Offer;
  /** The offer in words. */
  summary: string;
  onClose(): void;
}

export function WithdrawDialog({ offer, summary, onClose }: WithdrawProps): ReactNode {
  const t = useT();
  const offerId = offer.id.includes('/') ? offer.id : `${offer.machineId}/${offer.id}`;
  const preview = usePreview({ offerId }, (change) => capacityService.withdrawOffer({ ...change, preview: true }));
  return (
    <Dialog
      title={
        offer.overtime
          ? t('Withdraw this overtime?', '撤回该可加班时段？')
          : t('Withdraw this offer?', '撤回该共享时段？')
      }
      onClose={onClose}
    >
      <WriteForm
        preview={preview}
        action={t('Withdraw', '撤回')}
        isDangerous
        done={t('Offer withdrawn', '时段已撤回')}
        send={(_, requestId, acceptDisturbance) =>
          capacityService.withdrawOffer({ offerId, requestId, acceptDisturbance })
        }
        onClose={onClose}
      >
        <p>{summary}</p>
      </WriteForm>
    </Dialog>
  );
}
