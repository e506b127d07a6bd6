import { WarningFilled } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link, useLocation } from 'react-router';
import { clientOf } from '../api/client';
import { RemoteService } from '../gen/millpool/v1/remote_pb';
import { useT } from '../i18n';
import { listMachines, POLL_MS } from './common/data';

const remote = clientOf(RemoteService);

/** Shown on every page while a buyer has a session open on a machine of any of the member's plants. */
export function SessionAlert(): ReactNode {
  const [t, { pathname }] = [useT(), useLocation()];
  const sessions = useQuery({
    queryKey: ['plant-open-sessions'],
    queryFn: async () => (await remote.listSessions({ openOnly: true })).sessions,
    refetchInterval: POLL_MS,
  }).data;
  const first = sessions?.[0];
  const machines = useQuery({
    queryKey: ['plant-machines', first?.plantId],
    queryFn: () => listMachines(first!.plantId),
    enabled: Boolean(first),
  }).data;
  if (!first) return null;
  const [name, count] = [machines?.find(({ id }) => id === first.machineId)?.name ?? first.machineId, sessions.length];
  const target = count === 1 ? `/sessions/${first.id}` : '/sessions';
  return (
    <div role="alert" className="plant-sessions no-print">
      <WarningFilled aria-hidden />{' '}
      {count === 1
        ? t(`A buyer has opened remote operation of ${name}.`, `需求方已对 ${name} 发起远程操作。`)
        : t(`Remote operation is open on ${count} machines.`, `${count} 台设备已被发起远程操作。`)}{' '}
      {pathname !== target && <Link to={target}>{t('Review', '查看详情')}</Link>}
    </div>
  );
}
