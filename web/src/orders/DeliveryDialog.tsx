import { Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { FormDialog } from '../ui/FormDialog';
import { amendmentService } from './api';

type Values = Record<'deliveryAddress' | 'contactName' | 'contactPhone', string>;

const FIELDS: Record<string, keyof Values> = {
  delivery_address: 'deliveryAddress',
  contact_name: 'contactName',
  contact_phone: 'contactPhone',
};

/** Changes where finished parts go, while they have not been sent. */
export function DeliveryDialog({ booking, onClose }: { booking: Booking; onClose: () => void }): ReactNode {
  const t = useT();
  // The server refuses the change if the order is no longer this one.
  const [baseOrder] = useState(booking.order!);
  const details = baseOrder.details!;
  const field = (name: keyof Values, label: string, maxLength: number): ReactNode => (
    <Form.Item
      name={name}
      label={label}
      rules={[{ required: Boolean(details[name]), whitespace: true, message: t('Fill this in.', '请填写此项。') }]}
    >
      <Input maxLength={maxLength} />
    </Form.Item>
  );
  return (
    <FormDialog
      title={t('Change delivery', '修改收货信息')}
      action={t('Save', '保存')}
      initialValues={details}
      send={(values: Values, requestId) =>
        amendmentService.amendBooking({
          requestId,
          bookingId: booking.id,
          baseOrder,
          order: { ...baseOrder, details: { ...details, ...values } },
        })
      }
      fieldOf={(problem) => FIELDS[problem.field.split('.').at(-1)!]}
      onClose={onClose}
    >
      <p>{t('It applies to parts that have not been sent yet.', '仅适用于尚未发出的成品。')}</p>
      {field('deliveryAddress', t('Delivery address', '收货地址'), 300)}
      {field('contactName', t('Contact', '联系人'), 100)}
      {field('contactPhone', t('Phone or email', '电话或邮箱'), 100)}
    </FormDialog>
  );
}
