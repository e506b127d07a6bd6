import type { ReactNode } from 'react';
import { HolidaySection } from '../../holidays/HolidaySection';
import { useT } from '../../i18n';
import { Page } from '../../ui/Page';
import { PageTabs } from '../../ui/PageTabs';
import { useCanWrite } from '../data';
import { CatalogueEditor } from './CatalogueEditor';
import { PolicyEditor } from './PolicyEditor';

export default function SettingsPage(): ReactNode {
  const [t, canWrite] = [useT(), useCanWrite()];
  return (
    <Page title={t('Settings', '设置')}>
      <PageTabs
        tabs={[
          { key: 'catalogue', label: t('Catalogue', '目录'), children: <CatalogueEditor /> },
          { key: 'policy', label: t('Policy', '规则'), children: <PolicyEditor /> },
          { key: 'holidays', label: t('Holidays', '节假日'), children: <HolidaySection mayEdit={canWrite} /> },
        ]}
      />
    </Page>
  );
}
