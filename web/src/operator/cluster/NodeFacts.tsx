import type { ReactNode } from 'react';
import type { GetStatusResponse, Restoration } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Section } from '../../ui/Section';
import { DataTable } from '../parts/DataTable';

export function NodeFacts({ status }: { status: GetStatusResponse }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const [applied, stored] = [format.number(status.appliedIndex), format.number(status.lastLogIndex)];
  const snapshot = format.number(status.snapshotIndex);
  const facts = [
    [t('Version', '软件版本'), status.version],
    [t('Commit', '代码提交'), status.commit || t('Unknown', '未知')],
    [
      t('Storage format', '存储格式'),
      status.format < status.formatMax
        ? t(
            `${status.format}; moves to ${status.formatMax} when every node supports it`,
            `${status.format}；所有节点都支持后将升级到 ${status.formatMax}`,
          )
        : t(`${status.format}, the newest that this node accepts`, `${status.format}（本节点支持的最新格式）`),
    ],
    [t('Log', '日志'), t(`${applied} of ${stored} entries applied`, `共 ${stored} 条，已应用 ${applied} 条`)],
    [
      t('Last snapshot', '最近快照'),
      status.snapshotIndex ? t(`At entry ${snapshot}`, `第 ${snapshot} 条日志处`) : t('None yet', '暂无'),
    ],
    [t('Election term', '选举任期'), format.number(status.header?.term ?? 0)],
    [t('Cluster id', '集群标识'), status.header?.clusterId],
  ];
  return (
    <Section title={t('This node', '当前节点')}>
      <dl className="op-facts">
        {facts.map(([term, value]) => (
          <div key={term}>
            <dt>{term}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </Section>
  );
}

export function Restorations({ restorations }: { restorations: Restoration[] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const title = t('Restorations', '数据恢复记录');
  return (
    <Section title={title}>
      <DataTable<Restoration>
        label={title}
        rows={restorations.slice().reverse()}
        rowKey={({ clusterId, atS }) => `${clusterId}/${atS}`}
        empty={t('The data has never been restored to an earlier state.', '数据从未恢复到较早的状态。')}
        columns={[
          { title: t('Restored on', '恢复时间'), render: (_, { atS }) => format.dateTime(atS) },
          { title: t('To the state of', '恢复到'), render: (_, { stateAtS }) => format.dateTime(stateAtS) },
          { title: t('Reason', '原因'), dataIndex: 'reason' },
        ]}
      />
    </Section>
  );
}
