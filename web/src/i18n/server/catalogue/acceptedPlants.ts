/** Refused fields of machines, offers, calendars, reports and remote operation; see `accepted.ts`. */

import type { Entry } from '../pattern';

export const ACCEPTED_PLANTS: readonly Entry[] = [
  // Machines, offers and calendars
  [
    'families of other machines, and at most {SETUP_FAMILIES_MAX} in the alliance',
    '联盟的换型族已达 {0:n} 个的上限，无法新增{value}，请使用已有的换型族',
    'the alliance has reached its limit of {0} setup families, so {value} cannot be added; use an existing one',
  ],
  ['each pair of families once', '同一对换型族只能填写一次', 'list each pair of setup families only once'],
  [
    'a multiple of {TICK_S} from 0 to {CHANGEOVER_MAX_S}',
    '{label}应为整分钟，且不超过 {1:seconds}{given}',
    '{label} must be whole minutes, and at most {1}{given}',
  ],
  [
    '{}, or a plant with the same calendar, until offer {} is withdrawn',
    '请先撤回共享时段 {1}，才能将设备移至日历不同的工厂',
    'withdraw offer {1} before you move the machine to a plant with a different calendar',
  ],
  [
    '{was}, or another one in its time zone, {}',
    '不能将设备移至其他时区的工厂：{1:known}',
    'the machine cannot move to a plant in another time zone {1}',
  ],
  ['{was}, {}', '时区须保持为 {was}：{1:known}', 'the time zone must stay {was} {1}'],
  [
    'each id in one row',
    '设备编号{value}重复，每台设备只能占一行',
    'the machine ID {value} appears twice; give each machine one row',
  ],
  [
    'another id: a machine of another plant has this one, and {prefixed} is taken too or longer than {ID_LENGTH_MAX} characters',
    '设备编号{value}已被其他工厂使用，{prefixed} 也已被使用或超过 {1:n} 个字符，请更换编号',
    'another plant uses the machine ID {value}, and {prefixed} is taken too or longer than {1} characters; choose another ID',
  ],
  [
    'at most {most}: split the machine list, and import each part',
    '设备清单超过 {most:bytes} 的上限，请拆分后分别导入',
    'the machine list is larger than {most}; split it, and import each part',
  ],
  ['at least one window or shift', '请至少添加一个时段或班次', 'add at least one period or shift'],
  [
    'at least one window that ends after {}',
    '所选时段均已过去，请选择 {0:time} 之后的时段',
    'all of this time is in the past; choose a period that ends after {0}',
  ],
  [
    'a window that ends after {}',
    '该时段已过去，结束时间应晚于 {0:time}',
    'this period is in the past; it must end after {0}',
  ],
  [
    'after from_s ({}) and at most {OFFER_SPAN_MAX_S} s later',
    '{label}应晚于开始时间 {0:time}，且跨度不超过 {1:seconds}',
    '{label} must be after the start, {0}, and at most {1} later',
  ],
  [
    'start_s before end_s, both seconds since 1970, before the year 10000',
    '结束时间应晚于开始时间',
    'the end must be after the start',
  ],
  [
    'seconds since 1970, before the year 9999',
    '{label}超出了支持的日期范围',
    '{label} is outside the supported range of dates',
  ],
  [
    'an offer that is not withdrawn',
    '该共享时段已撤回，请刷新页面',
    'this offer is already withdrawn; reload the page',
  ],
  [
    'an id that no offer has',
    '编号{value}已被其他共享时段使用，请更换',
    'another offer has the ID {value}; choose another',
  ],
  [
    "an id that none of this member's offers has",
    '编号{value}已被本企业的其他共享时段使用，请更换',
    'another of your offers has the ID {value}; choose another',
  ],
  [
    'MACHINE/ID, as {} offers have this id: e.g. {}',
    '有 {0:n} 个共享时段使用该编号，请指明设备，如 {1}',
    '{0} offers have this ID; name the machine too, such as {1}',
  ],
  [
    'true, to displace {} planned operations',
    '此变更会影响 {0:n} 道已排产的工序，请查看影响并确认后再提交',
    'this change would displace planned operations ({0}); review them and confirm',
  ],
  [
    'a date as YYYY-MM-DD, from 1970 on',
    '{label}应为有效日期，如 2027-01-15{given}',
    '{label} must be a valid date, such as 2027-01-15{given}',
  ],
  ['each date once', '日期{value}重复，请只保留一条', 'the date {value} appears twice; keep one'],
  ['a name that ends in .xlsx or .csv', '文件名应以 .xlsx 或 .csv 结尾', 'the file name must end in .xlsx or .csv'],

  // Shop floor and remote operation
  [
    'a time in the future, or 0 if it is unknown',
    '{label}应晚于当前时间，不确定可留空',
    '{label} must be in the future; leave it empty if you do not know',
  ],
  [
    '{last}, which has had the pieces of {id} since',
    '订单 {id} 的工件已流转到工序 {last:op}，请在该工序上报废',
    'the pieces of order {id} have moved on to operation {last}; report the scrap there',
  ],
  [
    'a session id, such as s000001',
    '{value}不是有效的会话编号，正确格式如 s000001',
    '{value} is not a session number; they look like s000001',
  ],
  [
    'fewer than {SESSIONS_MAX}',
    '每个订单最多可开启 {0:n} 次远程会话，已达上限，请联系工厂',
    'this order has reached its limit of {0} remote sessions; contact the plant',
  ],
  [
    'fewer than {COMMANDS_MAX}: open another session',
    '每次会话最多发送 {0:n} 条指令，请开启新的会话',
    'this session has reached its limit of {0} commands; open another session',
  ],
  ["the session's holder", '只有开启会话的需求方可以执行此操作', 'only the buyer who opened the session may do this'],
  ['the member that owns the plant', '只有设备所在的工厂可以执行此操作', 'only the machine’s plant may do this'],
  [
    'none, because this verb takes no program',
    '该指令不需要程序，请将{label}留空',
    'this command takes no program; leave it empty',
  ],
  [
    "the program's name, because its SHA-256 is given",
    '填写校验值时，请同时填写程序名',
    'enter the program’s name with its checksum',
  ],
  [
    '64 hexadecimal digits, the SHA-256 of the content',
    '{label}应为程序内容的 SHA-256（64 位十六进制）',
    '{label} must be the SHA-256 of the content, 64 hexadecimal digits',
  ],
  [
    "64 hexadecimal digits, the SHA-256 of the program's content",
    '{label}应为程序内容的 SHA-256（64 位十六进制）',
    '{label} must be the SHA-256 of the content, 64 hexadecimal digits',
  ],
  [
    '1 to {FILE_NAME_LENGTH_MAX} letters, digits, dots, dashes and underscores, with no dot or dash in front and no dot at the end',
    '{label}最多 {0:n} 个字符，只能包含英文字母、数字、点、短横线和下划线，且不能以点或短横线开头、以点结尾{given}',
    '{label} must have 1 to {0} letters, digits, dots, dashes and underscores, and must not start with a dot or dash or end with a dot{given}',
  ],
  [
    '{received}, the number of bytes received so far',
    '程序上传在 {received:bytes} 处中断，请重新上传',
    'the upload was interrupted after {received}; upload the program again',
  ],
  [
    '{found}, the SHA-256 of the received content',
    '程序在传输中损坏，请重新上传',
    'the program was damaged in transit; upload it again',
  ],
  [
    'the SHA-256 of a program of this length that was completely uploaded in this session',
    '该程序尚未在本次会话中上传完成，请重新上传',
    'this program was not completely uploaded in this session; upload it again',
  ],
];
