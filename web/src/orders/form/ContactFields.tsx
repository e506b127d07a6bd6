import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { DraftField } from './Field';

/** What the plant needs besides the part. None of it affects the quote. */
export function ContactFields(): ReactNode {
  const t = useT();
  return (
    <div className="draft-grid">
      <DraftField name="contactName" label={t('Contact', '联系人')} maxLength={100} />
      <DraftField name="contactPhone" label={t('Phone or email', '电话或邮箱')} maxLength={100} />
      <DraftField name="address" label={t('Delivery address', '收货地址')} maxLength={300} wide />
      <DraftField
        name="reference"
        label={t('Your order number or part name', '您的订单号或零件名称')}
        maxLength={100}
        wide
      />
      <DraftField
        name="part"
        label={t('Part number (optional)', '图号（选填）')}
        maxLength={100}
        hint={t('With a number, you can order it again', '填写图号，下次可直接复购')}
      />
      <DraftField name="partRevision" label={t('Revision (optional)', '版本（选填）')} maxLength={20} />
      <DraftField name="note" label={t('Note for the plant', '给工厂的备注')} kind="lines" maxLength={1000} wide />
    </div>
  );
}
