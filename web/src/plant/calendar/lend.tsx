import type { ReactNode } from 'react';
import { isTransient, problemOf } from '../../api/problem';
import { useT } from '../../i18n';
import { capacityService } from '../common/data';
import { NumberField } from '../common/fields';
import type { WeeklyShift } from './shifts';

interface Terms {
  noticeS: number;
  windows?: { startS: bigint; endS: bigint }[];
  shifts?: WeeklyShift[];
  standing?: boolean;
  overtime?: { premiumBp: number; forOwnOrders: boolean };
}

/** Creates one offer per machine. If one is refused, `onPartial` gets the machines that are left, so that a retry doubles none. */
export async function lend(
  machineIds: string[],
  terms: Terms,
  requestId: string,
  onPartial: (left: string[]) => void,
  confirmed = false,
): Promise<void> {
  for (const [index, machineId] of machineIds.entries()) {
    const offer = { ...terms, machineId, id: `web-${requestId.slice(0, 10)}-${index + 1}` };
    try {
      await capacityService.createOffer({ requestId: `${requestId}-${index}`, offer, confirmed });
    } catch (error) {
      if (index > 0 && !isTransient(problemOf(error))) onPartial(machineIds.slice(index));
      throw error;
    }
  }
}

export function NoticeField({ extra }: { extra?: string }): ReactNode {
  const t = useT();
  return (
    <NumberField
      name="noticeHours"
      label={t('Notice (hours)', '提前通知（小时）')}
      extra={
        extra ??
        t('New work starts no sooner than this after it is assigned.', '新任务派给本厂后，至少间隔这么久才开工。')
      }
      min={0}
      max={744}
    />
  );
}
