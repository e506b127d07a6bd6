import { create } from '@bufbuild/protobuf';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { type Company, SiteSchema } from '../gen/millpool/v1/company_pb';
import { useT } from '../i18n';
import { positionText } from '../lib/position';
import { joined } from '../lib/text';
import { useOpenDialog } from '../ui/DialogHost';
import { Facts } from '../ui/Facts';
import { Section } from '../ui/Section';
import { AddressFields, addressOf, type AddressValues, addressValues } from './AddressFields';
import { CompanyDialog, type Editing } from './CompanyDialog';

function AddressDialog(editing: Editing): ReactNode {
  const t = useT();
  return (
    <CompanyDialog
      {...editing}
      title={t('Your address', '企业地址')}
      initialValues={addressValues(editing.company.sites[0])}
      change={(values: AddressValues) => ({ sites: [create(SiteSchema, addressOf(values))] })}
    >
      <AddressFields positionUse={t('It is optional.', '此项选填。')} />
    </CompanyDialog>
  );
}

export function BuyerAddress({ company }: { company: Company }): ReactNode {
  const [t, open, [site]] = [useT(), useOpenDialog(), company.sites];
  const edit = (): void => open((close) => <AddressDialog company={company} onClose={close} />);
  return (
    <Section title={t('Your address', '企业地址')} actions={<Button onClick={edit}>{t('Edit', '编辑')}</Button>}>
      <Facts
        items={[
          [t('Address', '地址'), site?.address || t('Not set', '未填写')],
          [t('Contact', '联系人'), joined(site?.contactName, site?.contactPhone)],
          [t('Position', '经纬度'), positionText(site?.position)],
        ]}
      />
    </Section>
  );
}
