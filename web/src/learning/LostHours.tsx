import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Segmented } from 'antd';
import { type ReactNode, useState } from 'react';
import { useCatalogue } from '../api/catalogue';
import type { GetLostHoursResponse, LostHours as Row } from '../gen/millpool/v1/learning_pb';
import { type Translate, useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Figures } from '../ui/Figures';
import { Loaded } from '../ui/Loaded';
import { type Column, PlainTable } from '../ui/PlainTable';
import { Section } from '../ui/Section';
import { learningService } from './api';
import { requirementName } from './requirements';
import { ScarceMachines } from './ScarceMachines';

function outcomes(t: Translate): Record<string, [name: string, meaning?: string]> {
  return {
    won: [t('Won', '已获订单')],
    price: [
      t('Lost on price', '因价格未获'),
      t('A machine was free, but machining and setup cost more.', '设备有空，但加工费与调机费合计较高。'),
    ],
    capability: [t('Lost on capability', '因加工能力未获')],
    opening_times: [
      t('Lost on opening times', '因共享时段未获'),
      t('Too little time was lent, or the notice was too long.', '共享时段不足，或提前通知期过长。'),
    ],
    fully_booked: [t('Fully booked', '已排满'), t('Other work had the lent time.', '共享时段已被其他订单占用。')],
    transport: [
      t('Lost on transport', '因运费未获'),
      t('The trip from or to another operation cost more.', '与前后工序之间的运费较高。'),
    ],
    other: [
      t('Other', '其他'),
      t(
        'A tie, or the buyer preferred speed, low carbon or a known plant.',
        '价格相同，或需求方优先考虑交期、低碳或做过该零件的工厂。',
      ),
    ],
  };
}

/** The hours that a member won and lost. `memberName` is for those who see all members. */
export function LostHours({ memberName }: { memberName?: (id: string) => string }): ReactNode {
  const [t, format, { className }, [days, setDays]] = [useT(), useFormat(), useCatalogue(), useState(30)];
  const query = useQuery({
    queryKey: ['learning', 'hours', days],
    queryFn: () => learningService.getLostHours({ days }),
    placeholderData: keepPreviousData,
  });
  const [title, names] = [t('Hours won and lost', '订单机时得失'), outcomes(t)];
  const hours = (rows: Row[]): string => format.number(rows.reduce((sum, row) => sum + Number(row.workS), 0) / 3600, 1);
  const columns: Column<Row>[] = [
    ...(memberName ? [{ title: t('Member', '成员企业'), cell: (row: Row) => memberName(row.memberId) }] : []),
    { title: t('Machine class', '设备类型'), cell: (row) => className(row.className) },
    {
      title: t('Outcome', '结果'),
      cell: ({ outcome, requirement }) => (
        <>
          {names[outcome]?.[0] ?? outcome}
          <div className="small-print">{requirementName(requirement, t) ?? names[outcome]?.[1]}</div>
        </>
      ),
    },
    { title: t('Operations', '工序数'), isFigure: true, isExtra: true, cell: (row) => format.number(row.operations) },
    { title: t('Hours', '机时'), isFigure: true, cell: (row) => hours([row]) },
  ];
  const show = ({ rows }: GetLostHoursResponse): ReactNode => (
    <div className="stack">
      {!memberName && (
        <Figures
          figures={['won', 'price', 'capability', 'opening_times'].map((outcome) => ({
            label: names[outcome]![0],
            value: `${hours(rows.filter((row) => row.outcome === outcome))} ${t('h', '小时')}`,
          }))}
        />
      )}
      {rows.length > 0 ? (
        <PlainTable label={title} rows={rows} columns={columns} />
      ) : (
        <div className="empty-note">{t('No such work was booked in this period.', '此期间没有相关订单。')}</div>
      )}
    </div>
  );
  const periods = [7, 30, 90].map((value) => ({ value, label: t(`${value} days`, `近 ${value} 天`) }));
  return (
    <div className="stack">
      {query.data && <ScarceMachines machines={query.data.scarceMachines} areOwn={!memberName} />}
      <Section
        title={title}
        hint={t(
          'Work for the company’s machine classes at all its plants, as first booked. Each order is judged alone, so not all lost hours would have fitted together.',
          '按下单时的分配，统计企业各工厂现有设备类型的订单。每个订单单独判断，未获机时不一定能全部同时排入。',
        )}
        actions={<Segmented aria-label={t('Period', '统计周期')} options={periods} value={days} onChange={setDays} />}
      >
        <Loaded query={query}>{show}</Loaded>
      </Section>
    </div>
  );
}
