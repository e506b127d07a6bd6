import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { useWrite } from '../api/useWrite';
import { type Assignment, OperationState } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useNow } from '../lib/clock';
import { ProblemAlert } from '../ui/ProblemAlert';
import { lotId, remoteService } from './api';

/** Leads to an operation's remote session, during the operation's time on its machine. */
export function OpenSessionButton({
  bookingId,
  assignment,
  isMain,
}: {
  bookingId: string;
  assignment: Assignment;
  isMain?: boolean;
}): ReactNode {
  const [t, now, navigate] = [useT(), useNow(), useNavigate()];
  const { operation, subLot, state, startS, endS, pausedAtS } = assignment;
  const open = useWrite(async (lot: string, requestId) => {
    // Opening a second session would end the first, which a colleague may be using.
    const { sessions } = await remoteService.listSessions({ bookingId: lot, openOnly: true });
    const existing = sessions.find((session) => session.operation === operation);
    const session = existing ?? (await remoteService.openSession({ requestId, bookingId: lot, operation })).session;
    if (session) void navigate(`/sessions/${session.id}`);
  });
  if (pausedAtS > 0n || (state !== OperationState.RUNNING && (now < startS || now >= endS))) return null;
  return (
    <div>
      <Button
        size={isMain ? undefined : 'small'}
        type={isMain ? 'primary' : 'default'}
        loading={open.pending}
        onClick={() => open.run(lotId(bookingId, subLot))}
      >
        {t('Operate remotely', '远程操作')}
      </Button>
      <ProblemAlert problem={open.problem} style={{ margin: '8px 0 0' }} />
    </div>
  );
}
