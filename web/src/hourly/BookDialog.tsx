import { Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { usePerson } from '../auth/session';
import { useCompany } from '../fulfilment/api';
import type { BookSlotResponse, FreeSlots, ListSlotsResponse } from '../gen/millpool/v1/slot_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { lastContact, rememberContact } from '../orders/form/lastContact';
import { Terms } from '../orders/Terms';
import { Facts } from '../ui/Facts';
import { FormDialog } from '../ui/FormDialog';
import { notify } from '../ui/Notice';
import { slotService } from './api';
import { hoursText } from './words';
import '../orders/orders.css';

/** What the buyer looks for. A replaced slot supplies what is left out. */
export interface Search {
  className?: string;
  lengthS?: number;
  material?: string;
  replacesBookingId?: string;
}

interface Props {
  free: FreeSlots;
  startS: bigint;
  found: ListSlotsResponse;
  search: Search;
  onClose: () => void;
}

type Values = Partial<Record<'reference' | 'contactName' | 'contactPhone' | 'note', string>>;

export function BookDialog({
  free,
  startS,
  found,
  search: { material, replacesBookingId },
  onClose,
}: Props): ReactNode {
  const [t, format, navigate, company] = [useT(), useFormat(), useNavigate(), useCompany()];
  const { lengthS, commercialTerms, cancellationFeeFen } = found;
  const { totalFen = 0n, setupFen = 0n } = free.price ?? {};
  const [person, site] = [usePerson(), company.data?.company?.sites[0]];
  const last = lastContact(person);
  const { contactName, contactPhone } = site?.contactPhone ? site : last;
  const rules = [
    { required: true, whitespace: true, message: t('The plant needs this to reach you.', '请填写，以便工厂联系您。') },
  ];

  function send({ reference, ...details }: Values, requestId: string): Promise<BookSlotResponse> {
    const slot = {
      machineId: free.machine?.machineId,
      startS,
      lengthS,
      priceMaxFen: totalFen + cancellationFeeFen || 1n,
    };
    const own = replacesBookingId ? { replacesBookingId } : { reference, material, details };
    return slotService.bookSlot({ requestId, commercialTerms, slot: { ...slot, ...own } });
  }

  function open({ booking }: BookSlotResponse): void {
    const details = booking?.order?.details;
    if (details) rememberContact(person, { ...details, address: last.address || (site?.address ?? '') });
    notify(t('The slot is booked', '时段预订成功'));
    void navigate(`/orders/${booking?.id}`);
  }

  if (company.isPending) return null;
  return (
    <FormDialog
      title={replacesBookingId ? t('Change to this slot?', '改订该时段？') : t('Book this slot?', '预订该时段？')}
      action={t('Book', '确认预订')}
      initialValues={{ contactName, contactPhone }}
      send={send}
      onDone={open}
      onClose={onClose}
    >
      <div className="stack" style={{ marginBottom: 16 }}>
        <Facts
          items={[
            [t('Machine', '设备'), `${free.machineName} · ${free.plantName}`],
            [t('Time', '时段'), hoursText({ startS, endS: startS + lengthS }, format)],
            [t('Price', '价格'), format.money(totalFen)],
            [t('Of which changeover', '其中换型准备'), setupFen > 0 && format.money(setupFen)],
            [t('Fee for the old slot', '原时段取消费'), replacesBookingId && format.money(cancellationFeeFen)],
          ]}
        />
        <Terms terms={commercialTerms} isHourly />
      </div>
      {!replacesBookingId && (
        <>
          <Form.Item name="contactName" label={t('Contact', '联系人')} rules={rules}>
            <Input maxLength={100} />
          </Form.Item>
          <Form.Item name="contactPhone" label={t('Phone or email', '联系方式')} rules={rules}>
            <Input maxLength={100} />
          </Form.Item>
          <Form.Item name="reference" label={t('Your reference (optional)', '内部单号（选填）')}>
            <Input maxLength={100} />
          </Form.Item>
          <Form.Item name="note" label={t('Tools or help that you need (optional)', '所需刀具或协助（选填）')}>
            <Input.TextArea maxLength={1000} />
          </Form.Item>
        </>
      )}
    </FormDialog>
  );
}
