import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { forbidsPauses, type Task, titleOf } from './tasks';

/** What another start does to the task that runs on the machine. */
export function PauseWarning({ running }: { running: Task }): ReactNode {
  const t = useT();
  const name = titleOf(running);

  function text(): string {
    if (running.item.isSlot)
      return t(
        `${name} has this machine by the hour, and cannot be paused. End that slot first.`,
        `该设备正由 ${name} 按时租用，不能暂停。请先结束该时段。`,
      );

    const effect = forbidsPauses(running.item)
      ? t(`This pauses ${name}, whose order does not allow a pause. `, `${name} 将因此暂停，但其订单不允许暂停。`)
      : t(`This pauses ${name}. `, `${name} 将因此暂停。`);
    return effect + t('Finish it first if it is done.', '如已做完，请先报完工。');
  }

  return <Alert type="warning" showIcon title={text()} />;
}
