/** The tables of a preview. */

import type { ReactNode } from 'react';
import type { Window } from '../../gen/millpool/v1/common_pb';
import type { OwnDemand, OwnDraft, OwnMove, OwnOrderEffect, OwnTotals } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineName } from '../../plant/common/data';
import { HOUR_S } from '../../plant/common/time';
import { type Compared, Comparison } from '../../ui/Comparison';
import { PlainTable } from '../../ui/PlainTable';
import { StatusPill, stepTitle } from '../status';

/** A longer list starts folded. */
export const OPEN_ROWS_MAX = 6;

export function Counts({ draft: { before, after } }: { draft: OwnDraft }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const row = (label: string, key: keyof OwnTotals, show: (value: number) => string = format.number): Compared[] => {
    const [was, is] = [Number(before?.[key] ?? 0), Number(after?.[key] ?? 0)];
    return was || is || key === 'late' ? [[label, was ? show(was) : '0', is ? show(is) : '0']] : [];
  };
  return (
    <Comparison
      rows={[
        ...row(t('Orders on time', '按期订单'), 'onTime'),
        ...row(t('Late orders', '延期订单'), 'late'),
        ...row(t('Unplanned orders', '未排入订单'), 'unplanned'),
        ...row(t('Orders on hold', '暂停订单'), 'held'),
        ...row(t('Overdue at vendors', '外协逾期未回'), 'overdueOutsideSteps'),
        ...row(t('Total lateness', '累计延期'), 'latenessS', format.duration),
        ...row(t('Pins that cannot hold', '无法满足的锁定'), 'brokenPins'),
      ]}
    />
  );
}

export function EffectTable({ label, orders }: { label: string; orders: OwnOrderEffect[] }): ReactNode {
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  const completion = ({ completesAtS, completedBeforeS, cause, typedCause }: OwnOrderEffect): ReactNode => (
    <>
      {cause ? server.text(cause, typedCause) : format.dateTime(completesAtS)}
      {completedBeforeS > 0n && completedBeforeS !== completesAtS && (
        <div className="small-print">
          {t('was', '原为')} {format.dateTime(completedBeforeS)}
        </div>
      )}
    </>
  );
  return (
    <PlainTable
      label={label}
      rows={orders}
      columns={[
        { title: t('Order', '订单'), cell: ({ reference, part }) => joined(reference, part) },
        { title: t('Due', '交期'), cell: ({ dueS }) => format.dateTime(dueS), isExtra: true },
        { title: t('Completion', '计划完工'), cell: completion },
        { title: t('Status', '状态'), cell: (order) => <StatusPill of={order} dueS={order.dueS} /> },
      ]}
    />
  );
}

/** `nowhere` stands for a new place that the draft does not give. */
export function MoveTable({ label, moves, nowhere }: { label: string; moves: OwnMove[]; nowhere: string }): ReactNode {
  const [t, format, machineName] = [useT(), useFormat(), useMachineName()];
  const place = (machineId: string, window?: Window): string | undefined =>
    window && joined(machineName(machineId), format.dateTime(window.startS));
  return (
    <PlainTable
      label={label}
      rows={moves}
      columns={[
        {
          title: t('Step', '工序'),
          cell: ({ reference, step, stepLabel }) =>
            reference ? joined(reference, stepTitle(t, step, stepLabel)) : t('A hold', '预留'),
        },
        { title: t('From', '调整前'), cell: (move) => place(move.fromMachineId, move.from) ?? '–' },
        { title: t('To', '调整后'), cell: (move) => place(move.toMachineId, move.to) ?? nowhere },
      ]}
    />
  );
}

/** The busiest machines first. */
export function DemandTable({ label, demand }: { label: string; demand: OwnDemand[] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const hours = (seconds: bigint): string => format.number(Number(seconds) / HOUR_S, 1);
  const weeks = ({ workS, weeklyS }: OwnDemand): number => Number(workS) / Math.max(1, Number(weeklyS));
  return (
    <PlainTable
      label={label}
      rows={[...demand].sort((a, b) => weeks(b) - weeks(a))}
      columns={[
        { title: t('Machine', '设备'), cell: (row) => row.machineName },
        { title: t('Work (h)', '待加工小时'), cell: (row) => hours(row.workS), isFigure: true },
        { title: t('Hours a week', '每周小时'), cell: (row) => hours(row.weeklyS), isFigure: true },
        {
          title: t('Weeks', '折合周数'),
          cell: (row) => (row.weeklyS ? format.number(weeks(row), 2) : t('No shifts', '无班次')),
          isFigure: true,
        },
      ]}
    />
  );
}
