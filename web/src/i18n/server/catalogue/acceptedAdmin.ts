/** Refused fields of people, the catalogue, the policy and the cluster; see `accepted.ts`. */

import type { Entry } from '../pattern';

export const ACCEPTED_ADMIN: readonly Entry[] = [
  // People
  [
    'an email address, phone number or user name: 3 to 80 letters, digits and @._+-',
    '{label}应为邮箱、手机号或用户名：3 至 80 个字符，只能包含英文字母、数字和 @._+-',
    '{label} must be an email address, phone number or user name: 3 to 80 letters, digits and @._+-',
  ],
  ['a login that is not in use', '账号{value}已被使用，请更换', 'the login {value} is already in use; choose another'],
  [
    '{LENGTH_MIN} to {LENGTH_MAX} characters, at least {DISTINCT_MIN} of them different',
    '{label}应为 {0:n} 至 {1:n} 个字符，且至少包含 {2:n} 个不同的字符',
    '{label} must have {0} to {1} characters, at least {2} of them different',
  ],
  [
    'buyer, member, operator or auditor',
    '{label}应为需求方、成员企业、运营方或审计员',
    '{label} must be buyer, member, operator or auditor',
  ],
  ['buyer, member, agent, operator or auditor', '请选择角色', 'choose a role'],
  [
    'a person who has applied and is not approved yet',
    '该人员没有待审核的申请，请刷新页面',
    'this person has no pending application; reload the page',
  ],
  [
    'an approved person; approve or remove an applicant',
    '该人员尚未通过审核，请先批准或拒绝其申请',
    'this person is not approved yet; approve or decline the application first',
  ],
  [
    'a new id, or no company_name to add the person to the company that has this one',
    '企业编号{value}已存在，请更换编号，或选择加入该企业',
    'a company with the ID {value} exists; choose a new ID, or add the person to that company',
  ],
  [
    'a new id, or join_existing to add the person to that company',
    '企业编号{value}已存在，请更换编号，或选择加入该企业',
    'a company with the ID {value} exists; choose a new ID, or add the person to that company',
  ],
  [
    'a principal other than the caller; create a second operator first, and use its token',
    '不能更换或吊销自己正在使用的令牌，请由另一个运营方账号操作',
    'you cannot replace or revoke your own token; have another operator do it',
  ],

  // Catalogue, policy and cluster
  [
    'a name with a letter or a digit',
    '名称{value}至少应包含一个文字或数字',
    'the name {value} needs a letter or a digit',
  ],
  [
    'a name that is used once; this one already stands for {}',
    '名称{value}已用于 {0}，请更换',
    'the name {value} already stands for {0}; choose another',
  ],
  [
    'nothing: only materials have groups',
    '只有材料可以设置所属类别，请清空',
    'only materials have a group; leave it empty',
  ],
  [
    'a material of the catalogue, as the group of {}{hint}',
    '{0:id} 的所属类别{value}不在材料目录中{hint:optional}',
    'the group {value} of {0} is not a material of the catalogue{hint}',
  ],
  [
    'at most {} groups above {}, and no cycle',
    '{1} 之上最多 {0:n} 级类别，且类别不能循环嵌套',
    '{1} can have at most {0} groups above it, and groups must not form a cycle',
  ],
  [
    'a list with lathe, mill, five-axis, grinder and cmm, which are built in',
    '车床、铣床、五轴、磨床和三坐标是内置设备类型，不能删除',
    'lathe, mill, five-axis, grinder and CMM are built in and cannot be removed',
  ],
  [
    '0, or {HISTORY_KEEP_MIN_S} to {HISTORY_KEEP_MAX_S}',
    '{label}应为 0，或在 {0:seconds}至 {1:seconds}之间',
    '{label} must be 0, or between {0} and {1}',
  ],
  [
    'whole minutes, 0 to {}',
    '{label}应为整分钟，且不超过 {0:seconds}',
    '{label} must be whole minutes, and at most {0}',
  ],
  [
    '0, or {SHIFT_MIN_S} to {DAY_S} of which a day is a multiple',
    '{label}应在 {0:seconds}至 {1:seconds}之间，且能整除一天',
    '{label} must be between {0} and {1}, and divide a day evenly',
  ],
  [
    '1 or more, never used before',
    '节点编号应不小于 1，且从未使用过',
    'the node ID must be 1 or more, and never used before',
  ],
  ['host:port', '{label}的格式应为“主机:端口”{given}', '{label} must have the form host:port{given}'],
];
