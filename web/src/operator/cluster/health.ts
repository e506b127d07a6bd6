import type { GetStatusResponse, Node } from '../../gen/millpool/v1/admin_pb';
import type { Translate } from '../../i18n';

/** A busy follower is always some log entries behind; more than this is worth a warning. */
export const LAG_WARNING = 100;

export interface Verdict {
  type: 'success' | 'info' | 'warning' | 'error';
  title: string;
  description: string;
}

export function isLeading(status: GetStatusResponse): boolean {
  return status.leaderId === status.header?.nodeId;
}

/** The log entries that a node lacks; undefined unless the responding node leads, as only the leader knows. */
export function lagOf(node: Node, status: GetStatusResponse): number | undefined {
  if (!isLeading(status)) return undefined;
  return node.id === status.leaderId ? 0 : Math.max(0, Number(status.lastLogIndex - node.matchedIndex));
}

/** `hasMajority`: whether a read that needs a majority has just succeeded; undefined until that is known. */
export function verdictOf(status: GetStatusResponse, hasMajority: boolean | undefined, t: Translate): Verdict {
  const voters = status.nodes.filter((node) => node.voter).length;
  const needed = Math.floor(voters / 2) + 1;
  if (status.leaderId === 0n || hasMajority === false) {
    return {
      type: 'error',
      title: t('No majority: bookings and changes are paused', '未达到多数节点：下单和修改已暂停'),
      description: t(
        `At least ${needed} of ${voters} voting nodes must run and reach each other. Start the stopped nodes or repair the network; service then resumes by itself.`,
        `${voters} 个投票节点中至少需要 ${needed} 个正常运行且网络互通。请启动已停止的节点或排查网络，之后服务会自动恢复。`,
      ),
    };
  }
  if (hasMajority === undefined) {
    return {
      type: 'info',
      title: t('Checking the cluster', '正在检查集群'),
      description: t('Waiting for a majority of the nodes to respond.', '正在等待多数节点响应。'),
    };
  }
  const behind = status.nodes.filter((node) => (lagOf(node, status) ?? 0) > LAG_WARNING).map((node) => node.id);
  if (behind.length > 0) {
    return {
      type: 'warning',
      title: t('Running, but not every node is up to date', '运行中，但有节点数据落后'),
      description: t(
        `Check that these nodes run and can reach the leader: ${behind.join(', ')}.`,
        `请检查节点 ${behind.join('、')} 是否在运行、能否连接主节点。`,
      ),
    };
  }
  return {
    type: 'success',
    title: t('The cluster is accepting bookings', '集群运行正常，可以下单'),
    description:
      voters === needed
        ? t(
            'Service stops if a node fails. Take regular backups, or run three nodes.',
            '任一节点故障都会导致服务中断。请定期备份，或部署三个节点。',
          )
        : t(
            `A majority has just responded. Service continues while ${needed} of the ${voters} voting nodes run.`,
            `多数节点响应正常。${voters} 个投票节点中只要有 ${needed} 个在运行，服务就不会中断。`,
          ),
  };
}
