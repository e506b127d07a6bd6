import { useQuery } from '@tanstack/react-query';
import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { clientOf } from '../../api/client';
import { ClusterService, type GetStatusResponse } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Figures } from '../../ui/Figures';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { adminService } from '../data';
import { isLeading, type Verdict, verdictOf } from './health';
import { NodeFacts, Restorations } from './NodeFacts';
import { Nodes } from './Nodes';
import { Warnings } from './Warnings';

const clusterService = clientOf(ClusterService);

/** Longer than an election. */
const PATIENCE_MS = 5000;
const POLLING = { refetchInterval: 2000, gcTime: 0 };

/** A node that is cut off may still name a leader. A linearizable read shows whether there is a majority. */
function probeMajority(): Promise<boolean> {
  return adminService.getPolicy({}, { signal: AbortSignal.timeout(PATIENCE_MS) }).then(
    () => true,
    () => false,
  );
}

function Counts({ status }: { status: GetStatusResponse }): ReactNode {
  const [t, format, { counts }] = [useT(), useFormat(), status];
  const figure = (label: string, value = 0): { label: string; value: string } => ({
    label,
    value: format.number(value),
  });
  return (
    <Figures
      figures={[
        figure(t('Members', '成员企业'), counts?.members),
        figure(t('Plants', '工厂'), counts?.plants),
        figure(t('Machines', '设备'), counts?.machines),
        figure(t('Offers', '共享时段'), counts?.offers),
        figure(t('Bookings', '订单'), counts?.bookings),
        {
          ...figure(t('Connected agents', '在线采集代理'), status.agentsConnected),
          note: !isLeading(status) && t('On this node only', '仅统计本节点'),
        },
      ]}
    />
  );
}

export default function ClusterPage(): ReactNode {
  const t = useT();
  const query = useQuery({
    queryKey: ['operator', 'status'],
    queryFn: () => adminService.getStatus({}, { signal: AbortSignal.timeout(PATIENCE_MS) }),
    ...POLLING,
  });
  const hasMajority = useQuery({ queryKey: ['operator', 'majority'], queryFn: probeMajority, ...POLLING }).data;
  const leaderQuery = useQuery({
    queryKey: ['operator', 'leader-status'],
    queryFn: () => clusterService.getLeaderStatus({}, { signal: AbortSignal.timeout(PATIENCE_MS) }),
    ...POLLING,
  });
  // Only the leader knows the agents and the replication. Without one, this node's own view remains.
  const leader = leaderQuery.isError ? undefined : leaderQuery.data?.status;
  const node = query.data?.header?.nodeId;
  const unreachable: Verdict = {
    type: 'error',
    title: t(`Node ${node} does not respond`, `节点 ${node} 没有响应`),
    description: t(
      'This is its last report. The other nodes may still be running: open this page on one of them.',
      '以下是它最后一次上报的信息。其他节点可能仍在运行，请通过其他节点打开本页。',
    ),
  };
  return (
    <Page
      title={t('Cluster', '集群')}
      hint={node !== undefined && !leader && t(`As node ${node} sees it.`, `以下为节点 ${node} 掌握的情况。`)}
    >
      <Loaded query={query}>
        {(status) => (
          <div className="stack">
            <Alert showIcon {...(query.isError ? unreachable : verdictOf(leader ?? status, hasMajority, t))} />
            <Warnings />
            <Counts status={leader ?? status} />
            <Nodes status={leader ?? status} servingId={node} />
            <NodeFacts status={status} />
            <Restorations restorations={status.restorations} />
          </div>
        )}
      </Loaded>
    </Page>
  );
}
