import type { ReactNode } from 'react';
import type { MemberInvoice, MemberInvoiceRate } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import { amountColumn } from '../Amount';

/** What a member invoices to the alliance for a month, by VAT rate. */
export function Invoice({ invoice: { rates, unpostedVatFen } }: { invoice: MemberInvoice }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (rates.length === 0) return null;
  const [title, unposted] = [t('To invoice to the alliance', '应向联盟开票'), format.money(unpostedVatFen)];
  const columns: Column<MemberInvoiceRate>[] = [
    {
      title: t('Rate', '税率'),
      cell: ({ vatBp }) => `${format.number(vatBp / 100, 2)}%`,
      total: () => t('Total', '合计'),
    },
    amountColumn(t('Net', '不含税金额'), ({ netFen }) => netFen),
    amountColumn(t('VAT', '税额'), ({ vatFen }) => vatFen),
    amountColumn(t('Gross', '价税合计'), ({ netFen, vatFen }) => netFen + vatFen),
  ];
  return (
    <Section
      title={title}
      hint={
        unpostedVatFen !== 0n &&
        t(`${unposted} of VAT is added to the balance at the close.`, `税额 ${unposted} 将在结账时计入余额。`)
      }
    >
      <PlainTable
        label={title}
        rows={rates}
        columns={rates.length > 1 ? columns : columns.map((column) => ({ ...column, total: undefined }))}
      />
    </Section>
  );
}
