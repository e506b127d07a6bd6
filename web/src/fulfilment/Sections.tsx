/** The parts of an order's or a job's page that follow its fulfilment. */

import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { Action, type Fulfilment, type Todo, TodoKind } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { Fold } from '../ui/Fold';
import { LinkButton } from '../ui/LinkButton';
import { Section } from '../ui/Section';
import { Actions, MoreActions } from './Actions';
import { notePath, useLotPath } from './paths';
import { Delays, Movements, Waits } from './Record';
import { Revisions } from './Revisions';
import { type Subject, targetOf } from './steps';
import { Summary } from './Summary';
import { Timeline } from './Timeline';
import { TodoList } from './TodoList';
import { choicesOf, choicesOn, isDisagreement, isWork } from './todos';

/** The order page has its own notice for a short delivery. */
function shownTodos({ todos }: Fulfilment): Todo[] {
  return todos.filter(
    (todo) => (!todo.isWaiting || isWork(todo) || isDisagreement(todo)) && todo.kind !== TodoKind.RESOLVE_SHORT,
  );
}

export function NextSteps({
  fulfilment,
  lotId = fulfilment.bookingId,
}: {
  fulfilment: Fulfilment;
  lotId?: string;
}): ReactNode {
  const t = useT();
  return <TodoList title={t('Next steps', '下一步')} todos={shownTodos(fulfilment)} within={lotId} />;
}

/** Subjects, with the actions that neither the next steps nor the timeline offer. */
function Subjects({
  title,
  subjects,
  fulfilment,
  children,
}: {
  title: string;
  subjects: Subject[];
  fulfilment: Fulfilment;
  children?: ReactNode;
}): ReactNode {
  const [t, pathOf] = [useT(), useLotPath()];
  const hasLots = fulfilment.jobs.some(({ bookingId }) => bookingId !== fulfilment.bookingId);
  const line = (subject: Subject): ReactNode => {
    const [{ id }, all] = [targetOf(subject), choicesOf(subject)];
    const lines = shownTodos(fulfilment).filter((todo) => todo.subjectId === id);
    const offered = lines.map(choicesOn).flatMap(({ actions, more }) => [...actions, ...more]);
    const isLeft = (action: Action): boolean => action !== Action.MESSAGE && !offered.includes(action);
    const [actions, more] = [all.actions.filter(isLeft), all.more.filter(isLeft)];
    // The next steps show all that there is to such a subject.
    const isRepeat = lines.length > 0 && actions.length + more.length === 0 && (subject.transfer ?? subject.rejection);
    if (fulfilment.hasFairOutcomes && isRepeat) return null;
    return (
      <li key={id} className={actions.length === 0 && !subject.transfer ? 'menu-only' : undefined}>
        <div className="subject">
          {hasLots && (
            <div className="small-print">
              <Link to={pathOf(subject.bookingId)}>
                {t('Lot', '批次')} {subject.bookingId}
              </Link>
            </div>
          )}
          <Summary subject={subject} withDisagreement={!lines.some(isDisagreement)} />
        </div>
        <div className="subject-actions">
          <Actions subject={subject} actions={actions} />
          {subject.transfer && <LinkButton to={notePath(subject.transfer)}>{t('Delivery note', '送货单')}</LinkButton>}
          <MoreActions subject={subject} actions={more} />
        </div>
      </li>
    );
  };
  const isQuiet = (subject: Subject): boolean =>
    fulfilment.hasFairOutcomes && Boolean(subject.transfer) && choicesOf(subject).actions.length === 0;
  const items = subjects
    .filter((subject) => !isQuiet(subject))
    .map(line)
    .filter(Boolean);
  const folded = subjects.filter(isQuiet).map(line).filter(Boolean);
  if (items.length + folded.length === 0 && !children) return null;
  return (
    <Section title={title}>
      {items.length > 0 && <ul className="subjects">{items}</ul>}
      {folded.length > 0 && (
        <Fold title={t(`Earlier and later ones (${folded.length})`, `已完成及后续的收发货（${folded.length}）`)}>
          <ul className="subjects">{folded}</ul>
        </Fold>
      )}
      {children}
    </Section>
  );
}

/** `withWaits` is for a page without a summary, which would show them. */
export function FulfilmentSections({
  fulfilment,
  withWaits,
}: {
  fulfilment: Fulfilment;
  withWaits?: boolean;
}): ReactNode {
  const t = useT();
  const { jobs, transfers, lots, rejections, heldReports, waits, delays, movements } = fulfilment;
  if (!fulfilment.isTracked) return null;
  const ofJob = (jobId: number): Subject => {
    const job = jobs.find(({ id }) => id === jobId);
    return { bookingId: (job ?? fulfilment).bookingId, job };
  };
  const section = (title: string, subjects: Subject[], children?: ReactNode): ReactNode => (
    <Subjects title={title} subjects={subjects} fulfilment={fulfilment}>
      {children}
    </Subjects>
  );
  const record = (withWaits ? waits.length : 0) + delays.length + movements.length > 0 && (
    <div className="subject lot-record">
      {withWaits && <Waits fulfilment={fulfilment} />}
      <Delays fulfilment={fulfilment} />
      <Movements fulfilment={fulfilment} />
    </div>
  );
  return (
    <>
      {section(
        t('Jobs', '加工任务'),
        jobs.map(({ id }) => ofJob(id)),
      )}
      {section(
        t('Held reports', '存疑报工'),
        heldReports.map((heldReport) => ({ ...ofJob(heldReport.jobId), heldReport })),
      )}
      {section(
        t('Pieces and acceptance', '零件与验收'),
        [
          ...lots.map((lot) => ({ bookingId: lot.bookingId, lot })),
          ...rejections.map((rejection) => ({ ...ofJob(rejection.jobId), rejection })),
        ],
        record,
      )}
      <Timeline fulfilment={fulfilment} />
      {section(
        t('Transfers', '收发货'),
        transfers.map((transfer) => ({ bookingId: transfer.bookingId, transfer })),
      )}
      <Revisions fulfilment={fulfilment} />
    </>
  );
}
