import { useQuery } from '@tanstack/react-query';
import { Button, Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { billingService } from '../../billing/api';
import { useBillingOffset } from '../../billing/dates';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Facts } from '../../ui/Facts';
import { FormDialog } from '../../ui/FormDialog';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { useCanWrite } from '../data';

/** The server bills a batch at a time. Batch ids derive from the request's, so a retry resumes. */
async function billAll(sinceS: bigint, requestId: string): Promise<object> {
  for (let batch = 0; ; batch++) {
    const response = await billingService.billEarlierBookings({ requestId: `${requestId}-${batch}`, sinceS });
    if (response.remaining === 0 || response.bookings === 0) return response;
  }
}

function BillDialog({ onClose }: { onClose: () => void }): ReactNode {
  const [t, format, offsetS, [form]] = [useT(), useFormat(), useBillingOffset(), Form.useForm<{ since?: string }>()];
  const since = Form.useWatch('since', form);
  const sinceS = BigInt(Math.max(0, Date.parse(`${since}T00:00Z`) / 1000 - offsetS || 0));
  const preview = useQuery({
    queryKey: ['billing', 'earlier', `${sinceS}`],
    queryFn: () => billingService.billEarlierBookings({ sinceS, preview: true }),
    gcTime: 0,
  });
  return (
    <FormDialog
      danger
      form={form}
      title={t('Bill earlier bookings', '补记历史订单')}
      action={t('Post charges', '确认补记')}
      disabled={!preview.data?.bookings}
      send={(_, requestId) => billAll(sinceS, requestId)}
      onClose={onClose}
    >
      <p>
        {t(
          'They are charged in the open month at today’s rates, within their promises, without fee or VAT. Leave out those that were paid in another way: this cannot be undone.',
          '按现行单价计入未结账的当期，不超过承诺价，不计服务费和增值税。补记后不能撤销，请排除已在线下结算的订单。',
        )}
      </p>
      <Form.Item
        name="since"
        label={t('Closed on or after', '订单结束日期不早于')}
        extra={t('Leave it empty for all.', '留空表示全部。')}
      >
        <Input type="date" max="9999-12-31" />
      </Form.Item>
      <Loaded query={preview}>
        {({ bookings, totalFen }) => (
          <div className="billing-box">
            <Facts
              items={[
                [t('Bookings', '订单数'), bookings],
                [t('Charges', '补记金额'), format.money(totalFen)],
              ]}
            />
          </div>
        )}
      </Loaded>
    </FormDialog>
  );
}

/** Bookings that closed before the ledger began. */
export function EarlierBookings({ count }: { count: number }): ReactNode {
  const [t, canWrite] = [useT(), useCanWrite()];
  const [isOpen, setOpen] = useState(false);
  return (
    <Section
      title={t('Earlier bookings', '历史订单')}
      actions={canWrite && <Button onClick={() => setOpen(true)}>{t('Bill earlier bookings', '补记历史订单')}</Button>}
    >
      {t(
        `Bookings that closed before billing began: ${count}. They are billed only if an operator asks for it.`,
        `有 ${count} 个订单在启用计费前已结束。除非运营方补记，否则不会计费。`,
      )}
      {isOpen && <BillDialog onClose={() => setOpen(false)} />}
    </Section>
  );
}
