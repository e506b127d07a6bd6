import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { Action, type Todo, TodoKind } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { LinkButton } from '../../ui/LinkButton';
import { Actions } from '../Actions';
import { notePath, useLotPath } from '../paths';
import { OtherEnd } from '../Summary';
import { answersTo, deadlineOf, headingOf } from '../todos';
import { withLotNumber } from '../words';
import { ReceiveButton } from './ReceiveButton';
import { purchaseOf } from './todoGroups';
import { UnmadeNote } from './UnmadeNote';

function Part({ todo: { part, bookingId, transfer, lot } }: { todo: Todo }): ReactNode {
  const t = useT();
  const pathOf = useLotPath();
  const pieces = transfer?.pieces ?? lot?.piecesThere;

  return (
    <div>
      <Link to={pathOf(bookingId)}>{withLotNumber(part, bookingId)}</Link> · {t(`${pieces} pcs`, `${pieces} 件`)}
    </div>
  );
}

/** The lines of one delivery as one row of a to-do list. The first is the most urgent. */
export function DeliveryTodo({ todos, now }: { todos: [Todo, ...Todo[]]; now: number }): ReactNode {
  const t = useT();
  const format = useFormat();
  const [first] = todos;
  const { kind, transfer, dueS, isWaiting } = first;
  const reference = purchaseOf(first);
  const heading = headingOf(first, t);
  const anchors = todos.map((todo) => ({ bookingId: todo.bookingId, id: todo.transfer?.id }));

  const answer =
    kind === TodoKind.SEND ? (
      <Actions subject={first} actions={[Action.SEND]} isDue={!isWaiting} />
    ) : (
      <ReceiveButton anchors={anchors} isReceived={kind === TodoKind.INSPECT_PARTS} isDue={!isWaiting} />
    );
  return (
    <li aria-label={`${heading}: ${reference}`}>
      <div className="subject">
        <h3>{heading}</h3>
        <b>{reference}</b>
        {todos.map((todo) => (
          <Part key={`${todo.bookingId} ${todo.subjectId}`} todo={todo} />
        ))}
        {transfer && <OtherEnd transfer={transfer} kind={kind} />}
        <UnmadeNote todo={first} />
        {dueS > 0 && (
          <div className={dueS < now ? 'overdue' : 'muted'}>{deadlineOf(first, format.dateTime(dueS), t)}</div>
        )}
      </div>
      <div className="subject-actions">
        {answersTo(first).length > 0 && answer}
        {transfer && <LinkButton to={notePath(transfer)}>{t('Delivery note', '送货单')}</LinkButton>}
      </div>
    </li>
  );
}
