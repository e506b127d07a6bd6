import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { repairText } from '../../own/outage';
import { useOpenDialog } from '../../ui/DialogHost';
import { StatePill } from '../machines/StatePill';
import { useZone } from '../plants/chosen';
import { CountRequest } from './CountRequest';
import { nowAndNext } from './folding';
import { DownDialog, UpDialog } from './MachineDialogs';
import { DIALOGS, type TaskAction } from './TaskDialogs';
import { ChangeoverRow, TaskRow } from './TaskRow';
import {
  entriesMatching,
  isReportable,
  isTask,
  lateOf,
  type Queue,
  startsFromOwnBlanks,
  type Task,
  taskToStart,
} from './tasks';

/** Names the folded work that needs attention before its turn. */
function moreText(folded: Queue['entries'], now: number, t: Translate): string {
  const tasks = folded.filter(isTask).filter(isReportable);
  const late = tasks.filter((task) => lateOf(task, now) > 0n).length;
  const supplied = tasks.filter(startsFromOwnBlanks).length;

  return joined(
    t(`Show ${folded.length} more`, `展开其余 ${folded.length} 项`),
    late > 0 && t(`${late} late`, `${late} 项延期`),
    supplied > 0 && t(`${supplied} with your material`, `${supplied} 项需备料`),
  );
}

/** One machine of the dispatch list. */
export function QueuePanel({ queue, now, search }: { queue: Queue; now: number; search: string }): ReactNode {
  const [t, format, zone] = [useT(), useFormat(), useZone()];
  const [{ machine }, entries] = [queue, entriesMatching(queue, search)];
  const [isUnfolded, setUnfolded] = useState(false);
  const openDialog = useOpenDialog();
  const open = (task: Task, action: TaskAction): void => {
    const TaskDialog = DIALOGS[action];
    openDialog((close) => <TaskDialog task={task} queue={queue} onClose={close} />);
  };
  const toStart = taskToStart(queue);
  const shown = isUnfolded || search ? entries : nowAndNext(queue);
  const folded = entries.filter((entry) => !shown.includes(entry));
  const repair = repairText(machine.downUntilS, now, (atS) => format.dateTime(atS, zone), t);
  return (
    <section className={machine.down ? 'work-queue down' : 'work-queue'} aria-label={machine.name}>
      <div className="work-machine">
        <div className="row">
          <h2>{machine.name}</h2>
          <StatePill machine={machine} />
          {machine.down && <span>{repair}</span>}
          {entries.length === 0 && <span className="muted">{t('No work', '暂无任务')}</span>}
        </div>
        <div className="work-actions">
          <Button onClick={() => openDialog((close) => <DownDialog machine={machine} onClose={close} />)}>
            {machine.down ? t('Change time', '修改时间') : t('Machine down', '报停机')}
          </Button>
          {machine.down && (
            <Button
              type="primary"
              onClick={() => openDialog((close) => <UpDialog machine={machine} onClose={close} />)}
            >
              {t('Machine up', '已恢复')}
            </Button>
          )}
        </div>
      </div>
      {entries.length > 0 && <CountRequest plantId={machine.plantId} machineId={machine.id} />}
      {shown.length > 0 && (
        <ol>
          {shown.map((entry) =>
            isTask(entry) ? (
              <TaskRow
                key={`${entry.item.bookingId}/${entry.item.operation}`}
                task={entry}
                queue={queue}
                isNext={entry === toStart && !machine.down}
                now={now}
                onAction={(action) => open(entry, action)}
              />
            ) : (
              <ChangeoverRow key={entry.window?.startS} changeover={entry} />
            ),
          )}
        </ol>
      )}
      {folded.length > 0 && (
        <Button type="link" block className="work-more" onClick={() => setUnfolded(true)}>
          {moreText(folded, now, t)}
        </Button>
      )}
    </section>
  );
}
