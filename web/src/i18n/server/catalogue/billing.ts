/** Billing and the audit log. */

import type { Entry } from '../pattern';

export const ACCEPTED_BILLING: readonly Entry[] = [
  [
    'at most {limit}, the credit limit; make a payment, or ask the operator to raise it',
    '欠款与未完工订单合计将达 {value}，超出信用额度 {limit:fen}。请先付款，或联系运营方提高额度',
    'the balance and open orders would come to {value}, above the credit limit of {limit}. Make a payment, or ask the operator to raise the limit',
  ],
  [
    'at least {fee}, the fee for the time that this amendment frees; preview it and accept the fee',
    '改单费已变为 {fee:fen}，订单未修改。请返回并重新预览',
    'the fee is now {fee}, and nothing was changed. Go back and preview the change again',
  ],
  ['each buyer once', '需求方{value}的信用额度重复，请只保留一条', 'the buyer {value} has two credit limits; keep one'],
  ['your own account', '只能查看本企业的账目', 'you may see only your own company’s account'],
  [
    'buyer, member, transport, fee, tax or bank',
    '该科目不存在，请从科目余额表中选择',
    'there is no such account; choose one from the balances',
  ],

  // Month end and payments
  [
    'a year and month, such as 2027-01',
    '账期{value}无效，请按 2027-01 的格式填写',
    '{value} is not a month; write it as 2027-01',
  ],
  [
    'an open month; this one is already closed',
    '账期{value}已结账，无需重复操作',
    'the month {value} is already closed',
  ],
  [
    'a month that has ended, or the current month if you close it early',
    '账期{value}尚未结束；只有当前自然月可以提前结账',
    'the month {value} has not ended, and only the current calendar month can be closed early',
  ],
  ['the oldest open month; close {} first', '请按顺序结账，先结 {0}', 'months are closed in order; close {0} first'],
  [
    'a new reference; this payment is already recorded as entry {}',
    '流水号{value}已登记（凭证号 {0}），本次未重复入账',
    'the payment {value} is already recorded as entry {0}, and was not posted again',
  ],
  [
    'a payment of this account that is not reversed',
    '流水号{value}的款项不存在，或已被冲销',
    'the payment {value} does not exist, or is already reversed',
  ],

  // Disputes and corrections
  ['a line that you have not disputed before', '本笔已提出过异议，不能重复提交', 'this line has already been disputed'],
  [
    'an open dispute; this one is already resolved',
    '该异议已处理，请刷新页面',
    'this dispute is already resolved; reload the page',
  ],
  [
    'at most {most}, which remains of the charge; or let the alliance pay the credit',
    '该笔费用最多还可减免 {most:fen}。请减少金额，或改由联盟承担',
    'only {most} remains of this charge. Credit less, or let the alliance bear it',
  ],
  [
    'a booking with this operation finished on your machine, closed at most 45 days ago; otherwise dispute the line',
    '只能更正本企业设备上已完工、且订单结束不超过 45 天的工序；其他情况请提出异议',
    'only an operation that was finished on your machine can be corrected, until 45 days after its order closed; dispute the line instead',
  ],
];

export const BILLING: readonly Entry[] = [
  ['the audit log is starting; try again', '审计日志正在初始化，请稍后重试'],
  [
    "this node cannot read the ledger's archive; try another node, and tell the operator",
    '当前节点无法读取账簿归档，请改用其他节点，并告知运营方',
  ],

  // Agent faults
  [
    "the alliance's audit log contradicts a kept checkpoint: {reason}",
    '联盟的审计日志与本厂保存的检查点不一致：{reason:text}',
  ],
  [
    "send {KEPT} and {REJECTED} from {} to the alliance's auditor; moving both away clears this alarm",
    '请将 {2} 中的 {KEPT} 和 {REJECTED} 交给联盟审计员；移走这两个文件即可解除告警',
  ],
  [
    'the alliance was restored from a backup, and its audit log declares a fork; witnessed records lost: {lost}',
    '联盟已从备份恢复，审计日志声明了分叉；本厂见证过的记录丢失 {lost:n} 条',
  ],
  [
    'confirm the restore with the operator and check your statement; restarting the agent clears this notice',
    '请向运营方确认此次恢复，并核对对账单；重启采集代理即可清除本提示',
  ],
  [
    'check the disk, or restore the file from a copy; move it away to start a new one',
    '请检查磁盘或从副本恢复该文件；移走该文件则会重新开始记录',
  ],
  ["the checkpoint's signature does not match its text", '检查点的签名与内容不符'],
  ['the checkpoint is signed by another key than the kept one', '签名密钥与已保存的检查点不同'],
  [
    'the checkpoint names another log than the kept one, and declares no restore from it',
    '检查点属于另一份日志，且未声明从备份恢复',
  ],
  [
    'the log has {size} records, but the kept checkpoint covers {kept}',
    '日志只有 {size:n} 条记录，而已保存的检查点涵盖 {kept:n} 条',
  ],
  ['the log does not begin with the {0} records that the kept checkpoint covers', '日志的前 {0:n} 条记录已被改动'],
];
