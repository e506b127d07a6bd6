import type { ReactNode } from 'react';
import { usePerson } from '../auth/session';
import { POLL_MS, useCompany } from '../fulfilment/api';
import { Role } from '../gen/millpool/v1/admin_pb';
import { HolidaySection } from '../holidays/HolidaySection';
import { useT } from '../i18n';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Section } from '../ui/Section';
import { BuyerAddress } from './BuyerAddress';
import { Channels } from './Channels';
import { Suppliers } from './Suppliers';

export default function CompanyPage(): ReactNode {
  const [t, { role, companyId, companyName }, query] = [useT(), usePerson(), useCompany(POLL_MS)];
  return (
    <Page title={t('Company settings', '企业设置')} hint={companyName}>
      <Loaded query={query}>
        {({ company }) =>
          company && (
            <div className="stack" style={{ maxWidth: 760 }}>
              {role === Role.MEMBER && (
                <Section title={t('Plants', '工厂')}>
                  <LinkButton to="/plants">
                    {t('Addresses, review rules and prices', '地址、接单方式与价目表')}
                  </LinkButton>
                </Section>
              )}
              {role === Role.BUYER && <BuyerAddress company={company} />}
              {role === Role.BUYER && <Suppliers company={company} />}
              {role === Role.BUYER && <HolidaySection buyerId={companyId} mayEdit />}
              <Channels company={company} />
            </div>
          )
        }
      </Loaded>
    </Page>
  );
}
