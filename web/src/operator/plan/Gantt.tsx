import type { ReactNode } from 'react';
import { GanttChart } from '../../gantt/GanttChart';
import type { Model } from '../../gantt/model';
import { INK, STATES } from '../../gantt/palette';
import { useT } from '../../i18n';
import { BarTip, Selection } from './BarDetails';

interface Props {
  model: Model;
  /** The booking that the plan is filtered by. */
  booking: string;
  toolbar: ReactNode;
}

export function Gantt(props: Props): ReactNode {
  const [t, machines, bars] = [useT(), props.model.machines, props.model.bars.length];
  const { planned, running, atRisk, finished } = STATES;
  return (
    <GanttChart
      {...props}
      label={t(
        `Gantt chart. Machines: ${machines}. Operations: ${bars}. The table view lists the same plan.`,
        `甘特图：${machines} 台设备，${bars} 道工序。表格视图列出相同内容。`,
      )}
      legend={[
        ...[planned, running, atRisk, finished].map((state) => ({ ...state, name: state.name(t) })),
        { name: t('Changeover', '换型'), fill: INK.changeover },
      ]}
      help={t(
        'White is lent time, and the dark line is now. A dashed bar is only held, and ‖ marks the rest of a paused job.',
        '白底是共享时段，深色竖线是当前时间，虚线框表示仅为预留，‖ 表示已暂停任务的剩余部分。',
      )}
      tip={(bar, row) => <BarTip bar={bar} row={row} />}
      selection={(bar, row, clear) => <Selection bar={bar} row={row} onClear={clear} />}
    />
  );
}
