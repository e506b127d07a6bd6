/** The machines that recent orders would have used for more hours than they are lent. */

import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import type { ScarceMachine } from '../gen/millpool/v1/learning_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { type Column, PlainTable } from '../ui/PlainTable';
import { Section } from '../ui/Section';

interface Props {
  machines: ScarceMachine[];
  /** They are the reader's own machines. */
  areOwn: boolean;
}

export function ScarceMachines({ machines, areOwn }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const { className } = useCatalogue();

  const title = areOwn ? t('Hours that are wanted', '供不应求的机时') : t('Scarce machines', '紧缺设备');
  const hint = t(
    'The last two weeks’ orders would have used more hours of these machines than are lent. The amount only steers where orders go, and nobody pays it.',
    '按近两周的订单，这些设备的共享机时不够用，多共享就能多接单。金额仅供排产参考，不向任何一方收取。',
  );

  const columns: Column<ScarceMachine>[] = [
    {
      title: t('Machine', '设备'),
      cell: (row) => (
        <>
          {row.machineName || row.machineId}
          <div className="small-print">{joined(row.plantName || row.plantId, className(row.className))}</div>
        </>
      ),
    },
    {
      title: t('One more hour would save buyers', '多共享 1 小时，需求方可省'),
      isFigure: true,
      cell: (row) => `¥${format.number(Math.ceil(Number(row.bidFenPerHour) / 100))}`,
    },
  ];

  return (
    <Section title={title} hint={hint}>
      {machines.length > 0 ? (
        <PlainTable label={title} rows={machines} columns={columns} />
      ) : (
        <div className="empty-note">
          {t(
            'No machine is short of hours, or the pool has had orders for less than two days.',
            '暂无紧缺设备。联盟接单满两天后才开始统计。',
          )}
        </div>
      )}
    </Section>
  );
}
