import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useWrite } from '../../api/useWrite';
import { useT } from '../../i18n';
import { notify } from '../../ui/Notice';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { useZone } from '../plants/chosen';
import { reportStart } from './TaskDialogs';
import { hasNewDrawing, type Queue, runningTask, type Task } from './tasks';

interface Props {
  task: Task;
  /** Undefined while it loads. */
  queue: Queue | undefined;
  isMain: boolean;
  /** Opens the start dialog. */
  onAsk(): void;
}

/** Resumes paused work in one tap, unless there is something to warn of or to confirm. */
export function ResumeButton({ task, queue, isMain, onAsk }: Props): ReactNode {
  const t = useT();
  const zone = useZone();
  const resume = useWrite(
    async (_: void, requestId) => {
      await reportStart(task, requestId);
      notify(t('Resumed', '已继续加工'));
    },
    ({ field }) => field === 'confirmed' && onAsk(),
  );
  const mustAsk = !queue || queue.machine.down || runningTask(queue) || hasNewDrawing(task);

  return (
    <>
      <Button
        type={isMain ? 'primary' : 'default'}
        loading={resume.pending}
        onClick={mustAsk ? onAsk : () => void resume.run()}
      >
        {t('Resume', '继续加工')}
      </Button>
      {resume.problem?.field !== 'confirmed' && (
        <ProblemAlert problem={resume.problem} zone={zone} style={{ order: 1, width: '100%', margin: 0 }} />
      )}
    </>
  );
}
