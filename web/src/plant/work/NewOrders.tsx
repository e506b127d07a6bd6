import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { usePerson } from '../../auth/session';
import { lotTitle } from '../../fulfilment/words';
import { Acceptance, JobStage, type PlantJob, type Todo, TodoKind } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { load, save } from '../../lib/storage';
import { joined } from '../../lib/text';
import { usePlant } from '../plants/chosen';

/** More would push the next action off a phone's first screen. */
const NAMED_MAX = 2;

/** The unstarted jobs that the plant's answer or standing rule has accepted, the newest first. */
function wonJobs(todos: Todo[]): PlantJob[] {
  return todos
    .flatMap(({ kind, job }) => (kind === TodoKind.START && job ? [job] : []))
    .filter(({ stage, acceptance }) => stage === JobStage.ACCEPTED && acceptance === Acceptance.AUTOMATIC)
    .sort((a, b) => Number(b.offerAtS - a.offerAtS));
}

/** An amended job is offered again, and is then new again. */
function keyOf({ bookingId, id, offerAtS }: PlantJob): string {
  return `${bookingId} ${id} ${offerAtS}`;
}

function NewOrder({ job }: { job: PlantJob }): ReactNode {
  const t = useT();
  const format = useFormat();
  const facts = joined(t(`${job.quantity} pcs`, `${job.quantity} 件`), job.payFen > 0 && format.money(job.payFen));

  return (
    <li>
      <Link to={`/jobs/${job.bookingId}`}>{lotTitle(job)}</Link> · {facts}
    </li>
  );
}

/** Announces the orders that nobody at the plant had to accept, until this reader dismisses them or they start. */
export function NewOrders({ todos }: { todos: Todo[] }): ReactNode {
  const t = useT();
  const storageKey = `seen-jobs.${usePerson().login}.${usePlant().id}`;
  const [dismissed, setDismissed] = useState<string[]>([]);

  const seen = new Set([...(load<string[]>('localStorage', storageKey) ?? []), ...dismissed]);
  const won = wonJobs(todos);
  const unseen = won.filter((job) => !seen.has(keyOf(job)));
  if (unseen.length === 0) return null;

  function dismiss(): void {
    save('localStorage', storageKey, won.map(keyOf));
    setDismissed(won.map(keyOf));
  }

  const count = unseen.length;
  const title = t(count > 1 ? `You have ${count} new orders` : 'You have a new order', `本厂接到 ${count} 个新订单`);
  return (
    <Alert
      role="status"
      type="success"
      className="work-new-orders no-print"
      title={
        <>
          <b>{title}</b>
          <ul>
            {unseen.slice(0, NAMED_MAX).map((job) => (
              <NewOrder key={keyOf(job)} job={job} />
            ))}
          </ul>
        </>
      }
      action={<Button onClick={dismiss}>{t('Got it', '知道了')}</Button>}
    />
  );
}
