import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { GetMachineIncomeResponse, MachineIncome } from '../gen/millpool/v1/billing_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { SERIES_COLORS } from '../shell/theme';
import { Chart } from '../ui/Chart';
import { Figures } from '../ui/Figures';
import { Loaded } from '../ui/Loaded';
import { type Column, PlainTable } from '../ui/PlainTable';
import { Section } from '../ui/Section';
import { amountColumn } from './Amount';
import { billingService } from './api';
import { sum } from './money';

const BARS_MAX = 20;
/** A share of less available time says nothing about a month. */
const AVAILABLE_MIN_S = 3600;

/** NaN, which shows as a dash, while too little time was available. */
function share(machines: MachineIncome[], part: 'ownS' | 'sharedS'): number {
  const availableS = Number(sum(machines, (row) => row.availableS));
  if (availableS < AVAILABLE_MIN_S) return NaN;

  return Number(sum(machines, (row) => row[part])) / availableS;
}

function Incomes({ income: { machines, totalFen } }: { income: GetMachineIncomeResponse }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (machines.length === 0) return <div className="panel empty-note">{t('No machines yet.', '暂无设备。')}</div>;
  const rows = machines.slice().sort((a, b) => Number(b.incomeFen - a.incomeFen));
  const nameOf = ({ name, machineId }: MachineIncome): string => name || machineId;
  const hours = (some: MachineIncome[]): string => format.number(Number(sum(some, (row) => row.chargedS)) / 3600, 1);
  const [own, gained, charged] = [t('Own work', '自用利用率'), t('Gained', '共享提升'), t('Hours charged', '计费工时')];
  const figure = (title: string, show: (some: MachineIncome[]) => string, isExtra = false): Column<MachineIncome> => ({
    title,
    isExtra,
    isFigure: true,
    cell: (row) => show([row]),
    total: show,
  });
  const columns: Column<MachineIncome>[] = [
    { title: t('Machine', '设备'), cell: nameOf, total: () => t('Total', '合计') },
    figure(charged, hours, true),
    figure(own, (some) => format.percent(share(some, 'ownS')), true),
    figure(gained, (some) => format.percent(share(some, 'sharedS'))),
    amountColumn(t('Net income', '净收入'), (row) => row.incomeFen),
  ];
  const bars = rows.slice(0, BARS_MAX);
  const bar = { type: 'bar', stack: 'utilisation', barMaxWidth: 18 };
  const option = {
    grid: { left: 8, right: 24, top: 36, bottom: 8 },
    legend: { top: 0 },
    tooltip: { valueFormatter: format.percent },
    xAxis: { type: 'value', axisLabel: { formatter: format.percent, hideOverlap: true } },
    yAxis: { type: 'category', inverse: true, data: bars.map(nameOf), axisLabel: { width: 110, overflow: 'truncate' } },
    series: [
      { ...bar, name: own, color: SERIES_COLORS[5], data: bars.map((row) => share([row], 'ownS')) },
      { ...bar, name: gained, color: SERIES_COLORS[0], data: bars.map((row) => share([row], 'sharedS')) },
    ],
  };
  const [before, gain] = [share(rows, 'ownS'), share(rows, 'sharedS')];
  const other = totalFen - sum(rows, (row) => row.incomeFen);
  const title = t('Income and utilisation by machine', '各设备的收入与利用率');
  return (
    <div className="stack">
      <Figures
        figures={[
          {
            label: t('Income from sharing', '共享净收入'),
            value: format.money(totalFen),
            note: t('After VAT, fee and credits', '已扣除税额、服务费和赔偿'),
          },
          { label: charged, value: `${hours(rows)} ${t('h', '小时')}` },
          {
            label: t('Utilisation', '设备利用率'),
            value: format.percent(before + gain),
            note: t(`${format.percent(before)} without sharing`, `不含共享为 ${format.percent(before)}`),
          },
        ]}
      />
      <Section
        title={title}
        hint={t(
          'Utilisation is a share of the time that a machine was lent, staffed for own orders or switched on. Own work comes from own orders or from an agent. Pool work counts once it is charged, without closed hours, breakdowns and pauses.',
          '利用率以设备的共享、自有订单排班或开机时间为基数。自用时间来自自有订单或采集代理；联盟任务在计费后计入，不含休息、停机和暂停。',
        )}
      >
        {before + gain > 0 && <Chart option={option} label={title} height={80 + 30 * bars.length} />}
        <PlainTable label={title} columns={columns} rows={rows} />
        {other !== 0n && (
          <p className="billing-note">
            {t(
              `A further ${format.money(other)} belongs to no single machine.`,
              `另有 ${format.money(other)} 不属于具体设备。`,
            )}
          </p>
        )}
      </Section>
    </div>
  );
}

/** What sharing brought each of a member's machines in a month. */
export default function MachineIncomes({ memberId, month }: { memberId: string; month: string }): ReactNode {
  const query = useQuery({
    queryKey: ['billing', 'income', memberId, month],
    queryFn: () => billingService.getMachineIncome({ memberId, month }),
  });
  return <Loaded query={query}>{(income) => <Incomes income={income} />}</Loaded>;
}
