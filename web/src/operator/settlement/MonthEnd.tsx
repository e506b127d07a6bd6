import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { accountKindName } from '../../billing/accounts';
import { billingService } from '../../billing/api';
import { monthName, useStamp } from '../../billing/dates';
import { Download } from '../../billing/Download';
import { sum } from '../../billing/money';
import { AccountKind, type BillingMonth, type Settlement } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { type Figure, Figures } from '../../ui/Figures';
import { Loaded } from '../../ui/Loaded';
import { Pill } from '../../ui/Pill';
import { Section } from '../../ui/Section';
import { useCanWrite } from '../data';
import { Balances } from './Balances';
import { CloseDialog } from './CloseDialog';
import { Transfers } from './Transfers';

function Totals({ settlement, hasEnded }: { settlement: Settlement; hasEnded: boolean }): ReactNode {
  const [t, format, stamp, canWrite] = [useT(), useFormat(), useStamp(), useCanWrite()];
  const [isClosing, setClosing] = useState(false);
  const { month, provisional, accounts } = settlement;
  const total = (kind: AccountKind, label = accountKindName(kind, t)): Figure => ({
    label,
    value: format.money(sum(accounts, ({ account, totalFen }) => (account?.kind === kind ? totalFen : 0n))),
  });
  const progress = hasEnded
    ? t('The month has ended and can be closed.', '本月已结束，可以结账。')
    : t('The month has not ended.', '本月尚未结束。');
  const status = (
    <>
      <Pill tone={provisional ? 'warning' : 'good'}>
        {provisional ? t('Preview', '未结账') : t('Closed', '已结账')}
      </Pill>{' '}
      {provisional ? progress : stamp(settlement.closedAtS)}
    </>
  );
  const actions = (
    <>
      <Download file="settlement.xlsx" query={{ month }}>
        Excel
      </Download>
      <Download file="settlement.csv" query={{ month }}>
        CSV
      </Download>
      {canWrite && provisional && (
        <Button type={hasEnded ? 'primary' : 'default'} onClick={() => setClosing(true)}>
          {t('Close month', '结账')}
        </Button>
      )}
    </>
  );
  return (
    <Section title={monthName(month, t)} hint={status} actions={actions}>
      <Figures
        figures={[
          total(AccountKind.BUYER, t('Charged to buyers', '本期应收需求方')),
          total(AccountKind.MEMBER, t('Earned by members', '本期应付成员企业')),
          total(AccountKind.TRANSPORT),
          total(AccountKind.FEE),
          total(AccountKind.TAX),
        ]}
      />
      {isClosing && <CloseDialog settlement={settlement} hasEnded={hasEnded} onClose={() => setClosing(false)} />}
    </Section>
  );
}

export function MonthEnd({ period: { month, ended } }: { period: BillingMonth }): ReactNode {
  const query = useQuery({
    queryKey: ['billing', 'settlement', month],
    queryFn: async () => (await billingService.getSettlement({ month })).settlement!,
    refetchInterval: 30_000,
  });
  return (
    <Loaded query={query}>
      {(settlement) => (
        <>
          <Totals settlement={settlement} hasEnded={ended} />
          <Transfers settlement={settlement} />
          {settlement.accounts.length > 0 && <Balances settlement={settlement} />}
        </>
      )}
    </Loaded>
  );
}
