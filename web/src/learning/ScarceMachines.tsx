/** The machines that recent orders would have used for more hours than they are lent. */

import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import type { ScarceMachine } from '../gen/millpool/v1/learning_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { type Column, PlainTable } from '../ui/PlainTable';
import { Section } from '../ui/Section';

/** In a busy pool, nearly every machine has a price. The scarcest come first. */
const SHOWN_AT_FIRST = 10;

interface Props {
  machines: ScarceMachine[];
  /** They are the reader's own machines, which come without prices. */
  areOwn: boolean;
}

export function ScarceMachines({ machines, areOwn }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const { className } = useCatalogue();

  const title = areOwn ? t('Hours that are wanted', '供不应求的机时') : t('Scarce machines', '紧缺设备');
  const hint = t(
    'The last two weeks’ orders would have used more hours of these machines than are lent for the next two.',
    '按近两周的订单量，这些设备未来两周的共享机时不够用。',
  );

  const machine: Column<ScarceMachine> = {
    title: t('Machine', '设备'),
    cell: (row) => (
      <>
        {row.machineName || row.machineId}
        <div className="small-print">{joined(row.plantName || row.plantId, className(row.className))}</div>
      </>
    ),
  };
  const price: Column<ScarceMachine> = {
    title: t('Bid price an hour', '每小时排产参考价'),
    isFigure: true,
    cell: (row) => `¥${format.number(Math.ceil(Number(row.bidFenPerHour) / 100))}`,
  };
  const columns = areOwn ? [machine] : [machine, price];
  const priceHint = t(
    ' The bid price only steers where orders go, and nobody pays it. Near ¥240, some orders have no other machine with hours to spare.',
    '参考价只用于排产，不向任何一方收取；接近 ¥240 表示部分订单已没有其他设备可用。',
  );

  return (
    <Section title={title} hint={areOwn ? hint : hint + priceHint}>
      {machines.length > 0 ? (
        <PlainTable label={title} rows={machines} columns={columns} rowsAtFirst={SHOWN_AT_FIRST} />
      ) : (
        <div className="empty-note">
          {t(
            'None is known to be short of hours. This takes at least two days of orders.',
            '暂未发现机时不足的设备。至少需要两天的订单才能判断。',
          )}
        </div>
      )}
    </Section>
  );
}
