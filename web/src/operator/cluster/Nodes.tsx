import type { ReactNode } from 'react';
import type { GetStatusResponse, Node } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Pill } from '../../ui/Pill';
import { Section } from '../../ui/Section';
import { DataTable, TwoLines } from '../parts/DataTable';
import { useFindings } from './findings';
import { isLeading, LAG_WARNING, lagOf } from './health';

export function Nodes({ status, servingId }: { status: GetStatusResponse; servingId?: bigint }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const reports = useFindings().data?.nodes;
  function versionOf({ id }: Node): ReactNode {
    const report = reports?.find(({ nodeId }) => nodeId === id);
    if (!report?.version) return <span className="muted">{t('Unknown', '未知')}</span>;
    return <TwoLines first={report.version} second={report.commit} />;
  }
  function roleOf({ id, voter }: Node): ReactNode {
    if (id === status.leaderId) return <Pill tone="info">{t('Leader', '主节点')}</Pill>;
    return <Pill tone="neutral">{voter ? t('Follower', '从节点') : t('Joining', '加入中')}</Pill>;
  }
  function replicationOf(node: Node): ReactNode {
    const lag = lagOf(node, status);
    if (lag === undefined) return <span className="muted">{t('Unknown here', '本节点无法得知')}</span>;
    if (lag === 0) return <Pill tone="good">{t('Up to date', '已同步')}</Pill>;
    const count = format.number(lag);
    return <Pill tone={lag > LAG_WARNING ? 'bad' : 'warning'}>{t(`Behind by ${count}`, `落后 ${count} 条`)}</Pill>;
  }
  const title = t('Nodes', '节点');
  const hint = isLeading(status)
    ? t(
        'Lag is counted in log entries. A stopped node shows as behind once there are new changes.',
        '落后程度按日志条数计。已停止的节点在有新的变更后才会显示为落后。',
      )
    : t(
        'Only the leader knows how far each node has copied the log, and it has not responded.',
        '只有主节点知道各节点的同步进度，目前尚未收到主节点的响应。',
      );
  return (
    <Section title={title} hint={hint}>
      <DataTable<Node>
        label={title}
        rows={status.nodes}
        rowKey={({ id }) => `${id}`}
        empty={t('This node has not joined a cluster yet.', '本节点尚未加入集群。')}
        columns={[
          {
            title: t('Node', '节点'),
            render: (_, { id }) => (
              <TwoLines
                first={t(`Node ${id}`, `节点 ${id}`)}
                second={id === servingId && t('Serves this page', '当前访问的节点')}
              />
            ),
          },
          { title: t('Role', '角色'), render: (_, node) => roleOf(node) },
          { title: t('Replication', '同步状态'), render: (_, node) => replicationOf(node) },
          { title: t('Version', '版本'), render: (_, node) => versionOf(node) },
          { title: t('API address', '接口地址'), responsive: ['md'], dataIndex: 'publicAddress' },
          { title: t('Peer address', '节点间通信地址'), responsive: ['md'], dataIndex: 'peerAddress' },
        ]}
      />
    </Section>
  );
}
