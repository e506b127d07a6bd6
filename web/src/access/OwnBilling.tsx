import { Select } from 'antd';
import { type ReactNode, useState, lazy } from 'react';
import { useMay, usePlantLimit } from '../auth/rights';
import { usePerson } from '../auth/session';
import { Duty } from '../gen/millpool/v1/people_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { Disputes } from '../billing/Disputes';
import { Page } from '../ui/Page';
import dayjs from 'dayjs';
import BillingPage from '../billing/BillingPage';

const MachineIncomes = lazy(() => import('../billing/MachineIncomes'));

function PlantIncome(): ReactNode {
  const [t, { companyId }] = [useT(), usePerson()];
  const [months] = useState(() =>
    Array.from({ length: 24 }, (_, back) => dayjs.unix(nowS()).subtract(back, 'month').format('YYYY-MM')),
  );
  const [month, setMonth] = useState(months[0]!);
  return (
    <Page
      title={t('Income by machine', '共享收益')}
      actions={
        <Select
          aria-label={t('Month', '月份')}
          value={month}
          options={months.map((value) => ({ value }))}
          onChange={setMonth}
        />
      }
    >
      <MachineIncomes memberId={companyId} month={month} />
    </Page>
  );
}

/** As much of a company's billing as the person may see. */
export default function OwnBilling(): ReactNode {
  const [t, isFinance, plant] = [useT(), useMay(Duty.FINANCE), usePlantLimit()];
  if (isFinance) return plant ? <PlantIncome /> : <BillingPage />;
  return (
    <Page
      title={t('Disputes', '异议')}
      hint={t('Statements are for finance and administrators.', '对账单仅财务和管理员可查看。')}
    >
      {plant ? (
        t(
          'Disputes concern the whole company, and your access is limited to one plant.',
          '异议涉及整个企业，而您的权限仅限一个工厂。',
        )
      ) : (
        <Disputes />
      )}
    </Page>
  );
}
