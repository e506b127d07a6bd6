import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { usePerson } from '../../auth/session';
import { Role } from '../../gen/millpool/v1/admin_pb';
import type { BookingTotals, Statement } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import { usePartName } from '../accounts';
import { amountColumn } from '../Amount';
import { gridFactorText } from '../lines/describe';
import { sum } from '../money';
import { accountWords } from './words';

/** A statement's amount, energy and carbon per booking. */
export function OrderTotals({ statement }: { statement: Statement }): ReactNode {
  const [t, format, { role }] = [useT(), useFormat(), usePerson()];
  const partName = usePartName();
  const quantity = (title: string, valueOf: (row: BookingTotals) => bigint, scale: number): Column<BookingTotals> => {
    const show = (value: bigint): string => format.number(Number(value) / scale, 2);
    return { title, isFigure: true, cell: (row) => show(valueOf(row)), total: (rows) => show(sum(rows, valueOf)) };
  };
  const hasEnergy = statement.bookings.some((row) => row.energyWh !== 0n);
  if (!hasEnergy) return null;

  const nameOf = ({ bookingId, reference }: BookingTotals): string => joined(reference, partName(bookingId));

  const columns: Column<BookingTotals>[] = [
    {
      title: t('Order', '订单'),
      cell: (row) =>
        role === Role.MEMBER ? (
          <span className="billing-text">{nameOf(row)}</span>
        ) : (
          <Link className="billing-text" to={`/orders/${row.bookingId}`}>
            {nameOf(row)}
          </Link>
        ),
      total: () => t('Total', '合计'),
    },
    { ...quantity(t('Hours', '工时（小时）'), (row) => row.machineS, 3600), isExtra: true },
    quantity('kWh', (row) => row.energyWh, 1000),
    quantity('kg CO₂e', (row) => row.carbonG, 1000),
    amountColumn(accountWords(statement.account!.kind, t).amount, (row) => row.amountFen),
  ];
  const title = t('Energy and carbon by order', '各订单的用电量与碳排放');
  const factors = statement.gridFactors.map((factor) => gridFactorText(factor, t)).join(t('; ', '；'));
  return (
    <Section title={title}>
      <PlainTable label={title} columns={columns} rows={statement.bookings} />

      <p className="billing-note billing-text">
        {factors && t(`Grid factors used: ${factors}. `, `采用的电网排放因子：${factors}。`)}
        {t(
          'Electricity in a region without a grid factor counts as zero carbon.',
          '未设置排放因子的区域，其用电碳排放按零计。',
        )}
      </p>
    </Section>
  );
}
