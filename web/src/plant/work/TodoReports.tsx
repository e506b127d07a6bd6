import { Button } from 'antd';
import type { ReactNode } from 'react';
import { type Todo, TodoKind } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useOpenDialog } from '../../ui/DialogHost';
import { useDispatchList, useMachines } from '../common/data';
import { CountRequest } from './CountRequest';
import { ResumeButton } from './ResumeButton';
import { SlotReports } from './SlotReports';
import { DIALOGS, type TaskAction } from './TaskDialogs';
import { type Queue, queuesOf, runningTask, taskOf } from './tasks';

function useQueue({ job, machineId }: Todo): Queue | undefined {
  const [machines, list] = [useMachines(job?.plantId).data, useDispatchList(job?.plantId).data];
  return machines && list && queuesOf(machines, list).find(({ machine }) => machine.id === machineId);
}

function TodoDialog({ todo, action, onClose }: { todo: Todo; action: TaskAction; onClose(): void }): ReactNode {
  const Dialog = DIALOGS[action];
  return <Dialog task={taskOf(todo)} queue={useQueue(todo)} onClose={onClose} />;
}

/** The dispatch list's reports, for a line of a to-do list. */
export function TodoReports({ todo }: { todo: Todo }): ReactNode {
  const [t, open, queue, task] = [useT(), useOpenDialog(), useQueue(todo), taskOf(todo)];
  const running = runningTask(queue);
  const ask = (action: TaskAction): void => open((close) => <TodoDialog todo={todo} action={action} onClose={close} />);
  const button = (action: TaskAction, label: string, isMain = false): ReactNode => (
    <Button type={isMain && !todo.isWaiting ? 'primary' : 'default'} onClick={() => ask(action)}>
      {label}
    </Button>
  );
  if (todo.slot) return <SlotReports of={todo} isInUse={todo.kind === TodoKind.FINISH} running={running} />;
  return todo.kind === TodoKind.START ? (
    <>
      {button('start', t('Start', '开工'), true)}
      {task.item.startS < nowS() && button('finish', t('Already done', '补报完工'))}
    </>
  ) : (
    <>
      {button('finish', t('Finish', '完工'), !task.item.paused)}
      {task.item.paused ? (
        <ResumeButton task={task} queue={queue} isMain={!running} onAsk={() => ask('start')} />
      ) : (
        button('pause', t('Pause', '暂停'))
      )}
      {button('progress', t('Progress', '报进度'))}
      <CountRequest plantId={todo.job?.plantId ?? ''} machineId={todo.machineId} />
    </>
  );
}
