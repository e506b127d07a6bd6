/**
 * What follows "accepted:" in the refusal of a field, as a whole sentence. Besides its key's placeholders, a translation can
 * use `{label}` (empty at the field), `{value}`, and `{given}`, which is "(it is VALUE)" away from the field.
 */

import type { Entry } from '../pattern';

export const ACCEPTED_ORDERS: readonly Entry[] = [
  // General
  [
    '{low} to {high}',
    '{label}应在 {low:unit} 至 {high:unit} 之间{given}',
    '{label} must be between {low} and {high}{given}',
  ],
  [
    '{least} to {most} characters without control characters',
    '{label}应为 {least:n} 至 {most:n} 个字符，且不含换行等控制字符',
    '{label} must have {least} to {most} characters, without line breaks or other control characters',
  ],
  ['a value', '{label}不能为空', '{label} is required'],
  ['at most {most}', '{label}不能超过 {most:unit}', '{label} must be at most {most}'],
  [
    'at most {bytes_max} bytes',
    '内容过多，超过 {bytes_max:bytes} 的上限，请分批提交',
    'this is more than the limit of {bytes_max}; submit it in parts',
  ],
  [
    '1 to 40 lower-case letters, digits and dashes',
    '{label}只能包含小写字母、数字和短横线，长度为 1 至 40 个字符{given}',
    '{label} must have 1 to 40 lower-case letters, digits and dashes{given}',
  ],
  [
    'the id of something that exists and that you may see',
    '{label}{value}不存在，或您无权查看',
    '{label} {value} does not exist, or you may not see it',
  ],
  [
    'a new id, or expected_revision to replace the existing one',
    '{label}{value}已被使用，请更换',
    '{label} {value} is already in use; choose another',
  ],
  ['after from_s ({from})', '{label}应晚于开始时间 {from:time}', '{label} must be after the start, {from}'],
  ['after {}', '{label}应晚于 {0:time}', '{label} must be after {0}'],
  [
    'an IANA time zone, e.g. Asia/Shanghai',
    '{label}应为 IANA 时区名称，如 Asia/Shanghai{given}',
    '{label} must be an IANA time zone, such as Asia/Shanghai{given}',
  ],
  ['a token of a {}', '只有{0:roles}可以执行此操作', 'only these roles may do this: {0}'],
  ['the next_page_token of an earlier response', '列表已失效，请刷新页面', 'the list is out of date; reload the page'],
  [
    "a request from Millpool's own pages",
    '该请求并非来自 Millpool 的页面，请从 Millpool 内重新操作',
    'this request did not come from Millpool’s own pages; open Millpool and try again',
  ],
  [
    'localhost or a loopback address, because insecure_dev is on',
    '服务器处于开发模式，只能通过 localhost 访问',
    'the server is in development mode; open it at localhost',
  ],
  [
    'fewer than 20,000: group by plant or by day, or choose a shorter period',
    '结果超过 20,000 条，请按工厂或按天汇总，或缩短时间范围',
    'there are more than 20,000 results; group by plant or by day, or choose a shorter period',
  ],

  // Orders
  [
    'a booking id, such as b000001',
    '{value}不是有效的订单编号，正确格式如 b000001',
    '{value} is not an order number; they look like b000001',
  ],
  [
    "the id of a booking that you may see, and that is not over for longer than the policy's history_keep_s",
    '订单{value}不存在、已过保留期，或您无权查看',
    'order {value} does not exist, is no longer kept, or is not yours to see',
  ],
  [
    'after {begin} ({why}) and at most {ahead}',
    '{label}应晚于 {begin:time}（{why:known}），且不晚于 {ahead:time}',
    '{label} must be after {begin} ({why}) and no later than {ahead}',
  ],
  [
    'from {} (due_s) to {ahead}, or 0 for none',
    '{label}应在期望交期 {0:time} 至 {ahead:time} 之间，也可留空',
    '{label} must be between the due date, {0}, and {ahead}, or be left empty',
  ],
  [
    'at least {}, the soonest completion on the live plan',
    '无法在 {value} 前完工，按当前排产最早 {0:time} 完工，请放宽交期',
    'it cannot be completed by {value}; the soonest completion is {0}, so allow a later date',
  ],
  [
    'at least {}, the lowest price on the live plan',
    '当前最低价为 {0:fen}，超出 {value} 的上限，请提高预算',
    'the lowest price is {0}, above your limit of {value}; raise the limit',
  ],
  [
    'at least {}, the soonest completion on the live plan, with {budget} at least {}, not {most}',
    '交期和预算都无法满足：最早 {0:time} 完工，价格为 {2:fen}（您的上限为 {most:fen}），请同时放宽交期和预算',
    'neither the date nor the price limit can be met: the soonest completion is {0}, for {2} (your limit is {most}); relax both',
  ],
  [
    'at least {total}, the price of this placement',
    '价格已变为 {total:fen}，超出 {value} 的上限，请重新报价',
    'the price is now {total}, above the limit of {value}; get a new quote',
  ],
  [
    'at least {completes_at}, when this placement completes',
    '完工时间已变为 {completes_at:time}，晚于要求的 {value}，请重新报价',
    'it would now complete on {completes_at}, later than {value}; get a new quote',
  ],
  [
    'at most {} holds at once: confirm or cancel one first',
    '最多同时预留 {0:n} 个订单，请先确认或取消已有预留',
    'you can have at most {0} holds at once; confirm or cancel one first',
  ],
  [
    'a held booking; this one is {status:?}',
    '只有预留中的订单可以确认，该订单{status:status}',
    'only a held order can be confirmed; this one is {status}',
  ],
  [
    'a held or confirmed booking with no work in progress; this one is {standing}',
    '无法取消：该订单{standing:statusOrText}',
    'this order cannot be cancelled: it is {standing}',
  ],
  [
    'a held or confirmed booking; this one {standing}, so book a new order',
    '该订单{standing:known}，不能修改，请另下新订单',
    'this order {standing} and cannot be amended; book a new order',
  ],
  [
    'a completed booking with a short delivery; this one {standing}',
    '该订单{standing:known}，没有待处理的短交',
    'this order {standing}, so there is no short delivery to resolve',
  ],
  [
    '{operations}, one per operation of the route',
    '所选方案与工艺路线的 {operations:n} 道工序不一致，请重新报价',
    'the option does not match the route’s {operations} operations; get a new quote',
  ],
  [
    "a machine class of the catalogue{} ('millpool catalogue show' lists them; an operator adds one with 'millpool catalogue add class NAME')",
    '目录中没有设备类型{value}，请从目录中选择，或请运营方添加{0:optional}',
    'the catalogue has no machine class {value}; choose one from it, or ask the operator to add it{0}',
  ],
  [
    'a machine class; {} is an outside step, which takes a wait and no run time',
    '{value}是外协工序而非设备类型，请改为外协工序并填写外协周期',
    '{value} is an outside step, not a machine class; add it as an outside step with a duration',
  ],
  [
    'lathe, mill, five-axis, grinder or cmm',
    '{label}未选择，请从目录中选择',
    '{label} is missing; choose one from the catalogue',
  ],
  [
    'a file name without a folder that ends in .{}',
    '不支持文件{value}，请上传 PDF、STEP、DXF 或图片文件',
    'the file {value} is not supported; upload a PDF, STEP, DXF or image file',
  ],
  [
    'a PDF, STEP, DXF or image file whose content matches its ending; export it again',
    '文件{value}的内容与扩展名不符，请重新导出为 PDF、STEP、DXF 或图片',
    'the content of {value} does not match its extension; export it again as PDF, STEP, DXF or an image',
  ],
  [
    'at most {DRAWING_BYTES_MAX} (100 MB); split the drawing, or export it with less detail',
    '文件超过 {0:bytes} 的上限，请拆分图纸或降低导出精度',
    'the file is larger than {0}; split the drawing, or export it with less detail',
  ],
  [
    'a file that you have uploaded; upload it again (in a cluster, all nodes need one `drawings` store)',
    '找不到已上传的图纸，请重新上传；如仍失败，请联系运营方',
    'an uploaded drawing cannot be found; upload it again, and contact the operator if that fails',
  ],
];
