/** Sign-in, uploads, storage formats and cluster administration. */

import type { Entry } from '../pattern';

export const SERVICE: readonly Entry[] = [
  // Sign-in
  ['the login or the password is wrong', '账号或密码错误'],
  ['the current password is wrong', '当前密码错误'],
  [
    'nobody has this identity; ask the operator for an invitation',
    '该身份尚未关联账号，请联系运营方获取邀请',
    'no account has this identity; ask the operator for an invitation',
  ],
  [
    'this invitation is used or has expired; ask the operator for a new one',
    '邀请链接已使用或已过期，请联系运营方重新获取',
  ],
  [
    'too many attempts; try again in {seconds} s',
    '尝试次数过多，请 {seconds:seconds}后再试',
    'too many attempts; try again in {seconds}',
  ],
  [
    "too many applications are waiting for approval; contact the alliance's operator",
    '待审核的申请过多，请联系联盟运营方',
  ],
  ['another principal has this token', '该令牌已被其他账号使用，请重试', 'another account has this token; try again'],

  // Uploads and downloads
  [
    'your company has uploaded 2 GB of drawings within 24 hours, which is the limit; try again later',
    '贵公司 24 小时内上传的图纸已达 2 GB 上限，请稍后再试',
  ],
  ['the upload stalled; send it again', '上传中断，请重新上传'],
  ['the upload ended early: {e}', '上传中断，请重新上传', 'the upload was interrupted; upload the file again'],
  ['the request ended early: {error}', '传输中断，请重试', 'the request was interrupted; try again'],
  [
    'the request did not arrive in time',
    '传输超时，请检查网络后重试',
    'the request did not arrive in time; check your connection and try again',
  ],
  [
    "the store for drawings failed; try again, or ask the operator to look at the coordinator's log",
    '图纸存储出现故障，请重试；如仍失败，请联系运营方查看日志',
  ],
  [
    'the object store lacks {:?}; the operator must give every node the same `drawings` setting, or restore the file',
    '存储中找不到图纸{0:quoted}，请联系运营方恢复，或请需求方重新上传',
    'the drawing {0} is missing from the store; ask the operator to restore it, or the buyer to upload it again',
  ],
  [
    'the content of {sha256} is damaged',
    '图纸文件已损坏，请需求方重新上传',
    'the drawing is damaged; ask the buyer to upload it again',
  ],
  [
    'this node has no store for drawings',
    '服务器未配置图纸存储，请联系运营方',
    'the server has no store for drawings; contact the operator',
  ],
  [
    'the spreadsheet could not be processed; save it as xlsx or CSV and try again',
    '无法处理该表格，请另存为 xlsx 或 CSV 后重试',
  ],
  [
    '{field}: {cause}; /openapi.json describes the request',
    '{field:field}的格式有误或超出范围，请修改后重试',
    '{field} is malformed or out of range; correct it and try again',
  ],

  // Cluster
  [
    '{feature} needs storage format {format}, and the cluster writes {}; finish upgrading every coordinator and remove any --format-max setting',
    '集群升级尚未完成（当前存储格式 {2:n}，需要 {format:n}），暂不支持此功能，请联系运营方完成升级',
    'this needs storage format {format}, and the cluster still uses {2}; ask the operator to finish the upgrade',
  ],
  ['adding a node: {e}', '添加节点失败：{e:text}'],
  ['refused: {0}', '操作被拒绝：{0:known}'],
  ['timed out, and may still complete: {0}', '操作超时，但仍可能完成：{0:text}'],
  ['the deadline passed', '已超过时限'],
  ['this node already belongs to a cluster', '该节点已属于某个集群'],
  ['node {node} belongs to a cluster already', '节点 {node} 已属于某个集群'],
  ['node {node} is not a member', '节点 {node:digits} 不是集群成员'],
  ['node {node} is the last voter', '节点 {node} 是最后一个投票节点，不能移除'],
  ['there is no such other voter', '没有可接任的其他投票节点'],
  ['node {chosen} does not respond', '节点 {chosen:digits} 无响应'],
  ['node {node} at {address} does not respond: {reason}', '节点 {node}（{address}）无响应：{reason:text}'],
  ['node {node} has not caught up, and no longer responds', '节点 {node} 尚未完成同步，且已无响应'],
  [
    'node {leader} is now the leader: node {chosen} could not take over',
    '节点 {chosen} 未能接任，当前主节点为 {leader}',
  ],
  ['node {chosen} has not taken over yet', '节点 {chosen} 尚未接任'],
  ['the snapshot is not written yet', '快照尚未写入完成'],
  [
    '{address} is node {found_node} of cluster {found_cluster:?}, not node {node} of cluster {cluster:?}',
    '{address} 是集群{found_cluster:quoted}的节点 {found_node}，而不是集群{cluster:quoted}的节点 {node}',
  ],
  [
    'node {node} is a member already, at {peers} for its peers and {public} for clients; to change that, remove it, and add it with an empty data folder under a new id',
    '节点 {node} 已是集群成员（内部地址 {peers}，对外地址 {public}）；如需更改，请先移除，再用空数据目录和新编号添加',
  ],
  [
    'node {node} is a member with another store: its disk was replaced, and its votes and entries are lost; remove it and add the new one under an id never used before',
    '节点 {node} 的磁盘已更换，原有投票和日志已丢失；请先移除，再用从未使用过的编号添加',
  ],
  [
    'node {node} votes in a cluster of its own, or in this one as it was before the node was removed; stop it, and start it with an empty data folder, without initial_cluster and single, under an id never used before',
    '节点 {node} 已自成集群，或仍保留被移除前的数据；请将其停止，去掉 initial_cluster 和 single 设置，再用空数据目录和从未使用过的编号启动',
  ],
  [
    'node {node} supports formats up to {understood}, and the cluster writes {format}: upgrade it first',
    '节点 {node} 最高支持存储格式 {understood}，而集群使用 {format}，请先升级该节点',
  ],
  [
    'node {node} reads format {oldest} and later, and the cluster writes {format}: add a node of the same version as the others, or upgrade those first',
    '节点 {node} 要求存储格式不低于 {oldest}，而集群使用 {format}；请添加相同版本的节点，或先升级现有节点',
  ],
  [
    'the voters would be nodes {voters:?}, of which {silent:?} do not respond: without a majority nothing could be committed. Start the nodes that are down, or remove them first',
    '变更后的投票节点为 {voters}，其中 {silent} 无响应，无法形成多数；请先启动或移除故障节点',
  ],
];
