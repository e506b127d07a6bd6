/** Refusals of changes to machines, plants and the catalogue, and of shop-floor reports. */

import type { Entry } from '../pattern';

export const PLANTS: readonly Entry[] = [
  // Changes that conflict with booked work
  [
    "{booking} has work in {}; change the plant's position after that booking is completed",
    '订单 {booking} 在工厂 {1} 有加工任务，请在该订单完成后再修改工厂位置',
  ],
  [
    'this change conflicts with work planned on {id}: {how}',
    '此修改与设备 {id} 上已排产的任务冲突：{how:text}。请在相关任务完成后再修改',
    'this change conflicts with work planned on {id}: {how}. Make it after that work is finished',
  ],
  ['{booking} is planned on it, in {}', '订单 {booking} 已排在该设备上（工厂 {1}）'],
  [
    'it would not meet {unmet} of operation {operation} of {}',
    '设备将不再满足订单 {2} 工序 {operation:op} 的{unmet:requirement}要求',
    'it would not meet the {unmet} of operation {operation} of {2}',
  ],
  ['the duration of operation {operation} of {} would change', '订单 {1} 工序 {operation:op} 的工时将发生变化'],
  [
    'with this transport tariff, operation {operation} of {id} {how}',
    '按新的运输参数，订单 {id:id} 的工序 {operation:op} {how:known}。请缩短运输时间，或在该订单完成后再修改',
    'with this transport tariff, operation {operation} of {id} {how}. Shorten the transport time, or wait until that order is completed',
  ],
  ['while offer {} has shifts: withdraw it first', '共享时段 {0} 仍有班次，请先撤回'],
  [
    "the plant's time zone or offers changed while this request was handled; send it again",
    '处理期间工厂的时区或共享时段发生了变化，请重新提交',
  ],
  ['the catalogue entry is in use: {why}', '该目录项正在使用：{why:text}'],
  ['machine {id} has the class {class}; change the machine first', '设备 {id} 的类型为{class:class}，请先修改该设备'],
  [
    'machine {id} lists the material {name}; change the machine first',
    '设备 {id} 的可加工材料包含 {name}，请先修改该设备',
  ],
  [
    'machine {id} would no longer take {} for {}; edit it after that booking is completed',
    '设备 {id} 将无法加工订单 {2} 的材料 {1}，请在该订单完成后再修改',
  ],

  // Shop-floor reports
  [
    'operation {operation} of {id} ({:?}) is not to be done',
    '订单 {id}（{2:status}）的工序 {operation:op} 无需加工，请刷新派工单',
    'operation {operation} of {id} is not to be made, because the order is {2}; reload the dispatch list',
  ],
  [
    'operation {operation} of {id} has begun before',
    '订单 {id} 的工序 {operation:op} 已经开工',
    'operation {operation} of {id} has already started',
  ],
  [
    'operation {operation} of {id} is not in work',
    '订单 {id} 的工序 {operation:op} 不在加工中，请先报告开工',
    'operation {operation} of {id} is not in progress; report its start first',
  ],
  [
    'operation {operation} of {id} is finished already',
    '订单 {id} 的工序 {operation:op} 已经完工',
    'operation {operation} of {id} is already finished',
  ],
  [
    'the pieces of operation {operation} of {} were lost since',
    '订单 {1} 工序 {operation:op} 的工件此后已报废，请刷新派工单',
    'the pieces of operation {operation} of {1} have since been scrapped; reload the dispatch list',
  ],
  ['only an agent can make this report', '该报告只能由采集代理提交'],
];
