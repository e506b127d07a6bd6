import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { Page } from '../../ui/Page';
import { ExportButton } from '../parts/ExportButton';
import { AllBookings } from './AllBookings';
import { AtRisk } from './AtRisk';

export default function OrdersPage(): ReactNode {
  const t = useT();
  return (
    <Page title={t('Bookings', '订单')} actions={<ExportButton list="bookings" />}>
      <div className="stack">
        <AtRisk />
        <AllBookings />
      </div>
    </Page>
  );
}
