import { Select } from 'antd';
import { type ReactNode, useState } from 'react';
import type { BillingMonth, ListMonthsResponse } from '../gen/millpool/v1/billing_pb';
import { useT } from '../i18n';
import { useParam } from '../lib/useParam';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { useMonths } from './api';
import { monthName } from './dates';
import './billing.css';

interface Props {
  title: string;
  hint?: ReactNode;
  /** The month to open on, if not the newest. */
  preferred?: (months: BillingMonth[]) => BillingMonth | undefined;
  children: (month: BillingMonth, overview: ListMonthsResponse) => ReactNode;
}

/** A page about one billing month; `?month=` names it. */
export function MonthPage({ title, hint, preferred, children }: Props): ReactNode {
  const [t, query, [named, choose]] = [useT(), useMonths(), useParam('month')];
  const months = query.data?.months ?? [];
  // The first month shown stays, also when closing it opens the next.
  const [first, setFirst] = useState<string>();
  if (!first && months[0]) setFirst((preferred?.(months) ?? months[0]).month);
  const find = (name?: string): BillingMonth | undefined => months.find(({ month }) => month === name);
  const shown = find(named) ?? find(first) ?? months[0];
  const picker = shown && (
    <Select
      className="billing-month"
      aria-label={t('Billing month', '账期')}
      value={shown.month}
      options={months.map(({ month, closedAtS }) => ({
        value: month,
        label: `${monthName(month, t)} · ${closedAtS ? t('closed', '已结账') : t('open', '未结账')}`,
      }))}
      onChange={(month) => choose(month)}
    />
  );
  return (
    <Page title={title} hint={hint} actions={picker}>
      <Loaded query={query}>{(overview) => shown && children(shown, overview)}</Loaded>
    </Page>
  );
}
