import { DownloadOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useMay } from '../../auth/rights';
import { BasketNotice } from '../../basket/BasketNotice';
import { Duty } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { browserZone } from '../../lib/format';
import { useBookings } from '../../orders/live';
import { NEW_PURCHASE } from '../../purchase/paths';
import { RecentLists } from '../../purchase/table/RecentLists';
import { LinkButton } from '../../ui/LinkButton';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { useBuying } from './api';
import { FilteredList } from './FilteredList';

/** The buyer's one list: every part, from its enquiry to its delivery. */
export default function PurchaseList(): ReactNode {
  const t = useT();
  const mayPlan = useMay(Duty.PLANNER);
  const bookings = useBookings();
  const buying = useBuying(mayPlan);

  const exported = `/tables/export/bookings.xlsx?lang=${t.language}&zone=${encodeURIComponent(browserZone)}`;
  const actions = (
    <>
      {!!bookings.data?.length && (
        <>
          <LinkButton to="/times">{t('Actual times', '实际工时')}</LinkButton>
          <Button icon={<DownloadOutlined aria-hidden />} href={exported} download>
            {t('Export', '导出 Excel')}
          </Button>
        </>
      )}
      {mayPlan && (
        <LinkButton type="primary" to={NEW_PURCHASE}>
          {t('New purchase', '新建采购')}
        </LinkButton>
      )}
    </>
  );

  return (
    <Page title={t('Purchases', '采购')} actions={actions}>
      {mayPlan && <BasketNotice />}
      <div className="stack">
        <section className="panel">
          <Loaded query={bookings}>
            {(orders) => (
              <Loaded query={buying}>{(others) => <FilteredList bookings={orders} buying={others} />}</Loaded>
            )}
          </Loaded>
        </section>
        {mayPlan && <RecentLists />}
      </div>
    </Page>
  );
}
