import { type ComponentType, createContext, lazy, type ReactNode, Suspense, use } from 'react';
import { Link } from 'react-router';
import type { BillingTodo } from '../gen/millpool/v1/billing_pb';
import { Cargo, type EnquiryTodo, JobStage, type Todo, TodoKind } from '../gen/millpool/v1/fulfilment_pb';
import type { UnreadMessages } from '../gen/millpool/v1/inbox_pb';
import { slotText } from '../hourly/words';
import { useT } from '../i18n';
import { useNow } from '../lib/clock';
import { useFormat } from '../lib/format';
import { useMachineName } from '../orders/api';
import { usePermissions } from '../orders/permissions';
import { LinkButton } from '../ui/LinkButton';
import { Actions, MoreActions } from './Actions';
import { DeliveryTodo } from './delivery/DeliveryTodo';
import { awaitsReceipt } from './delivery/lines';
import { ReceiveButton } from './delivery/ReceiveButton';
import { rowsOf } from './delivery/todoGroups';
import { UnmadeNote } from './delivery/UnmadeNote';
import { DisagreementNote } from './DisagreementNote';
import { EnquiryLines } from './EnquiryLine';
import { notePath, useLotPath } from './paths';
import { Place } from './Place';
import { Summary } from './Summary';
import { choicesOn, deadlineOf, dueOf, headingOf, isDisagreement, isNotice, isWork, subjectOf } from './todos';
import { hasLapsed, lotTitle } from './words';

const BillingLine = lazy(() => import('./BillingLine'));
const UnreadLine = lazy(() => import('./UnreadLine'));

/** The buttons that report a start or a finish. The plant's pages provide them. */
export const WorkButtons = createContext<ComponentType<{ todo: Todo }>>(() => null);

function WorkFacts({ todo }: { todo: Todo }): ReactNode {
  const [t, machineName] = [useT(), useMachineName()];
  const isNamedInDuties = todo.transfer?.cargo === Cargo.PARTS && todo.job?.supplies?.delivery;

  return (
    <>
      <div className="place">
        <span className="muted">{t('On', '设备')}</span>
        <b>{machineName(todo.machineId)}</b>
      </div>
      {todo.transfer && !isNamedInDuties && <Place label={t('Then', '送往')} stop={todo.transfer.to} />}
    </>
  );
}

/** Steps that are taken on another page. */
function Elsewhere({ todo: { kind, bookingId, isWaiting, job, lot } }: { todo: Todo }): ReactNode {
  const [t, path, { isBuyer }] = [useT(), useLotPath()(bookingId), usePermissions()];
  // A remake is dropped by itself, without cancelling its order.
  const mayCancel = isBuyer && !(lot ?? job)?.isRemake;
  if (mayCancel && (kind === TodoKind.ANSWER_COUNTER || kind === TodoKind.DECIDE_UNPLACED))
    return (
      <LinkButton to={`${path}?dialog=cancel`}>
        {job?.stage === JobStage.RUNNING ? t('Cancel order', '取消订单') : t('Cancel free', '免费取消')}
      </LinkButton>
    );
  const to =
    kind === TodoKind.RESOLVE_SHORT
      ? path
      : [TodoKind.RESOLVE_DISPUTE, TodoKind.ANSWER_DISPUTE].includes(kind) && '/billing?tab=disputes';
  return (
    to &&
    !isWaiting && (
      <LinkButton type="primary" to={to}>
        {kind === TodoKind.ANSWER_DISPUTE ? t('Answer', '去答复') : t('Decide', '去处理')}
      </LinkButton>
    )
  );
}

interface LineProps {
  todo: Todo;
  now: number;
  hasTitle: boolean;
  /** The line above it is about the same job, on that job's page. */
  isRepeat: boolean;
}

function Line({ todo, now, hasTitle, isRepeat }: LineProps): ReactNode {
  const [t, format, pathOf, Work] = [useT(), useFormat(), useLotPath(), use(WorkButtons)];
  const [subject, heading] = [subjectOf(todo), headingOf(todo, t)];
  const { actions, more } = choicesOn(todo);
  const isUrgent = !todo.isWaiting && isNotice(todo) && !hasLapsed(todo.job);
  const dueS = dueOf(todo);
  const isOverdue = dueS < now && !hasLapsed(todo.job);
  const isDelivery = todo.kind === TodoKind.RECEIVE && awaitsReceipt(todo.transfer);

  return (
    <li aria-label={`${heading}: ${lotTitle(todo)}`} className={isUrgent ? 'urgent' : undefined}>
      <div className="subject">
        <h3>{heading}</h3>
        {hasTitle && todo.bookingId && <Link to={pathOf(todo.bookingId)}>{lotTitle(todo)}</Link>}
        {todo.slot && todo.lot ? (
          <div>{slotText(todo.slot, t, format)}</div>
        ) : (
          !isRepeat && <Summary subject={subject} withDisagreement={isDisagreement(todo)} kind={todo.kind} />
        )}
        {isRepeat && isDisagreement(todo) && <DisagreementNote disagreement={todo.job?.disagreement} />}
        {isWork(todo) && <WorkFacts todo={todo} />}
        <UnmadeNote todo={todo} />
        {todo.dispute && <div>{todo.dispute.name + t(': ', '：') + todo.dispute.reason}</div>}
        {dueS > 0 && !isDisagreement(todo) && (
          <div className={isOverdue ? 'overdue' : 'muted'}>{deadlineOf(todo, format.dateTime(dueS), t)}</div>
        )}
      </div>
      <div className="subject-actions">
        {isWork(todo) && <Work todo={todo} />}
        {isDelivery && <ReceiveButton anchors={[todo.transfer!]} isDue={!todo.isWaiting} />}
        <Actions subject={subject} actions={actions} isDue={!todo.isWaiting && !isWork(todo) && !isDelivery} />
        {subject.transfer && <LinkButton to={notePath(subject.transfer)}>{t('Delivery note', '送货单')}</LinkButton>}
        {todo.slot && todo.lot && (
          <LinkButton type="primary" to={pathOf(todo.bookingId)}>
            {t('Choose another slot', '改选时段')}
          </LinkButton>
        )}
        {!isDisagreement(todo) && <Elsewhere todo={todo} />}
        {!isRepeat && <MoreActions subject={subject} actions={more} />}
      </div>
    </li>
  );
}

function keyOf({ bookingId, kind, subjectId, operation, dispute }: Todo): string {
  return `${bookingId} ${kind} ${subjectId} ${operation} ${dispute?.line?.entryId} ${dispute?.account?.kind}`;
}

interface Props {
  title: string;
  todos: Todo[];
  enquiries?: EnquiryTodo[];
  unread?: UnreadMessages[];
  billing?: BillingTodo[];
  /** The lot that the page is about, whose lines need not name it. */
  within?: string;
}

export function TodoList({ title, todos, enquiries = [], unread = [], billing = [], within }: Props): ReactNode {
  const now = useNow(30_000);
  if (todos.length + enquiries.length + unread.length + billing.length === 0) return null;
  return (
    <section className="panel no-print" aria-label={title}>
      <h2>{title}</h2>
      <ul className="subjects">
        {rowsOf(todos).map((row, index, rows) => {
          const [todo] = row;
          if (row.length > 1) return <DeliveryTodo key={keyOf(todo)} todos={row} now={now} />;

          const isOwnJob = todo.bookingId === within && todo.job?.id === todo.subjectId;
          const isRepeat = isOwnJob && rows[index - 1]?.[0].subjectId === todo.subjectId;
          return (
            <Line key={keyOf(todo)} todo={todo} now={now} hasTitle={todo.bookingId !== within} isRepeat={isRepeat} />
          );
        })}
        <Suspense>
          {billing.map((todo) => (
            <BillingLine key={todo.month} todo={todo} />
          ))}
          {unread.map((messages) => (
            <UnreadLine key={`${messages.bookingId} ${messages.jobId}`} unread={messages} />
          ))}
        </Suspense>
        <EnquiryLines todos={enquiries} />
      </ul>
    </section>
  );
}
