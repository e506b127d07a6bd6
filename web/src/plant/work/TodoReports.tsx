import { Button } from 'antd';
import type { ReactNode } from 'react';
import { type Todo, TodoKind } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useOpenDialog } from '../../ui/DialogHost';
import { useDispatchList, useMachines } from '../common/data';
import { CountRequest } from './CountRequest';
import { SlotReports } from './SlotReports';
import { DIALOGS, type TaskAction } from './TaskDialogs';
import { queuesOf, taskOf } from './tasks';

function TodoDialog({ todo, action, onClose }: { todo: Todo; action: TaskAction; onClose(): void }): ReactNode {
  const [machines, list] = [useMachines(todo.job?.plantId).data, useDispatchList(todo.job?.plantId).data];
  const queue = machines && list && queuesOf(machines, list).find(({ machine }) => machine.id === todo.machineId);
  const Dialog = DIALOGS[action];
  return <Dialog task={taskOf(todo)} queue={queue} onClose={onClose} />;
}

/** The dispatch list's reports, for a line of a to-do list. */
export function TodoReports({ todo }: { todo: Todo }): ReactNode {
  const [t, open] = [useT(), useOpenDialog()];
  const button = (action: TaskAction, label: string, isMain = false): ReactNode => (
    <Button
      type={isMain && !todo.isWaiting ? 'primary' : 'default'}
      onClick={() => open((close) => <TodoDialog todo={todo} action={action} onClose={close} />)}
    >
      {label}
    </Button>
  );
  if (todo.slot) return <SlotReports of={todo} isInUse={todo.kind === TodoKind.FINISH} />;
  return todo.kind === TodoKind.START ? (
    <>
      {button('start', t('Start', '开工'), true)}
      {taskOf(todo).item.startS < nowS() && button('finish', t('Already done', '补报完工'))}
    </>
  ) : (
    <>
      {button('finish', t('Finish', '完工'), true)}
      {button('progress', t('Progress', '报进度'))}
      <CountRequest plantId={todo.job?.plantId ?? ''} machineId={todo.machineId} />
    </>
  );
}
