import type { ReactNode } from 'react';
import { OwnPriority } from '../gen/millpool/v1/own_order_pb';
import { OwnOrderStatus } from '../gen/millpool/v1/own_work_pb';
import { type Translate, useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Pill } from '../ui/Pill';

export const BEHIND: OwnOrderStatus[] = [OwnOrderStatus.UNPLANNED, OwnOrderStatus.LATE];

interface Props {
  of: { status: OwnOrderStatus; completesAtS: bigint; isAssumedDone?: boolean; piecesShort?: number };
  dueS: bigint;
}

function Status({ of, dueS }: Props): ReactNode {
  const [t, late] = [useT(), useFormat().duration(of.completesAtS - dueS)];
  switch (of.status) {
    case OwnOrderStatus.ON_TIME:
      return <Pill tone="good">{t('On time', '按期')}</Pill>;
    case OwnOrderStatus.LATE:
      return <Pill tone="bad">{t(`${late} late`, `延期 ${late}`)}</Pill>;
    case OwnOrderStatus.UNPLANNED:
      return <Pill tone="warning">{t('Unplanned', '未排入')}</Pill>;
    case OwnOrderStatus.HELD:
      return <Pill tone="info">{t('On hold', '已暂停')}</Pill>;
    default:
      if (of.isAssumedDone) return <Pill tone="warning">{t('Assumed complete', '推定完工，待确认')}</Pill>;
      return <Pill>{t('Complete', '已完工')}</Pill>;
  }
}

export function StatusPill({ of, dueS }: Props): ReactNode {
  const t = useT();
  const short = of.piecesShort ?? 0;

  return (
    <span className="own-pills">
      <Status of={of} dueS={dueS} />
      {short > 0 && <Pill tone="warning">{t(`${short} pcs short`, `缺 ${short} 件`)}</Pill>}
    </span>
  );
}

export function priorityName(priority: OwnPriority, t: Translate): string {
  if (priority === OwnPriority.HIGH) return t('High', '高');
  return priority === OwnPriority.LOW ? t('Low', '低') : t('Normal', '普通');
}

/** `label` starts with the shop's own number. Without one, the step is named by its `index`, which counts from 0. */
export function stepTitle(t: Translate, index: number, label: string | undefined): string {
  return `${t('Step', '工序')} ${label || index + 1}`;
}
