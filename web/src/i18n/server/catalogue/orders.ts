/** Quotes and bookings: notes, explanations, obstacles, refusals and disturbances. */

import type { Entry } from '../pattern';

export const ORDERS: readonly Entry[] = [
  // Joining
  ['{}. {}', '{0:known}。{1:known}'],
  ['; did you mean {}?', '。您要找的是不是 {0:choices}？', '. Did you mean {0}?'],

  // Notes
  [
    'It is planned to complete {} before its due date, and promised for the due date so that the pool can move it. For the earlier promise that a quote shows, book the fastest option or the quoted option itself.',
    '计划比期望交期提前 {0:span}完工；为便于联盟调整排产，承诺交期仍为期望交期。如需报价中更早的承诺交期，请选择最快方案或直接按报价方案下单。',
  ],
  [
    'It is planned on time, but promised {} later than its due date, because a promise includes a reserve. Set a deadline to be promised the date itself.',
    '计划可按期完工，但承诺交期含有余量，比期望交期晚 {0:span}。如需按期望交期承诺，请设置最迟交期。',
    'It is planned on time, but promised {0} later than its due date, because a promise includes a reserve. Set a latest acceptable date to be promised the date itself.',
  ],
  ['It is late: it completes {} after its due date.', '无法按期完工：将比期望交期晚 {0:span}。'],
  [
    'It is split into {} sub-lots of {} pieces. The price includes the setups of each.',
    '订单拆分为 {0:n} 个子批次，数量分别为 {1} 件。价格已包含各子批次的调机费。',
  ],
  [
    'Operation {operation} fits no open window in one go, so it pauses between pieces at breaks.',
    '工序 {operation:op} 无法在一个共享时段内完成，休息时间将在两件之间暂停。',
  ],
  [
    "To meet the date, booking it moves other work within that work's promises.",
    '为满足交期，下单后将调整其他订单的排产，但不影响其承诺交期。',
  ],
  [
    'Splitting it into {lots} sub-lots would {result}, for {}.{:02} CNY: allow that with --machines-max {lots} (order.machines_max).',
    '拆分为 {lots:n} 个子批次后{result:known}，价格为 ¥{2:n}.{3}。如可接受，请允许拆分为 {lots} 个子批次。',
    'Splitting it into {lots} sub-lots would {result}, for ¥{2}.{3}. To get that, allow {lots} sub-lots.',
  ],
  ['meet the due date', '可按期完工'],
  ['complete it {} after the due date', '可缩短至比期望交期晚 {0:span}完工'],

  // Explain
  [
    'it has {count} sub-lots; the rest is about sub-lot {number}, which completes last',
    '订单有 {count:n} 个子批次，以下说明针对最后完工的子批次 {number:n}。',
    'It has {count} sub-lots. The rest is about sub-lot {number}, which completes last.',
  ],
  [
    'operation {} was displaced: {:?}, {}',
    '工序 {0:op} 因{1:disturbance}需重新排产：{2:text}',
    'Operation {0} was displaced by {1}: {2}',
  ],
  ['it completes {} before its promise', '预计比承诺交期提前 {0:span}完工。', 'It completes {0} before its promise.'],
  ['it completes {} after its promise', '预计比承诺交期晚 {0:span}完工。', 'It completes {0} after its promise.'],
  [
    "an operation's planned time has passed, and no plant has reported its start",
    '有工序已过计划时间，但工厂尚未报告开工。',
    'An operation’s planned time has passed, and no plant has reported its start.',
  ],
  [
    'its promised time passed {} ago, and no plant has reported it finished',
    '承诺交期已过 {0:span}，工厂尚未报告完工。',
    'Its promised time passed {0} ago, and no plant has reported it finished.',
  ],
  [
    'its longest wait is {}, before operation {k}',
    '最长的等待在工序 {k:op} 之前，为 {0:span}。',
    'Its longest wait is {0}, before operation {k}.',
  ],
  [
    'as one lot, with nothing moved, the soonest completion is {} after the due date',
    '若不拆分、不调整其他订单，最早完工时间比期望交期晚 {0:span}。',
    'As one lot, with nothing moved, the soonest completion is {0} after the due date.',
  ],
  [
    'it fits: the soonest completion is {} before the due date',
    '可以排产，最早可比期望交期提前 {0:span}完工。',
    'It fits: the soonest completion is {0} before the due date.',
  ],
  [
    'operation {k} ({}) is the bottleneck: {percent} % of the open time of its eligible machines is booked until then',
    '工序 {k:op}（{1:class}）是瓶颈：交期之前，可用设备 {percent:n}% 的共享时间已被订出。',
    'Operation {k} ({1}) is the bottleneck: {percent}% of the open time of its eligible machines is booked until the due date.',
  ],
  [
    'on an empty pool it would take {} from its release',
    '若设备全部空闲，从可开工到完工需要 {0:span}。',
    'With all machines free, it would take {0} from its earliest start.',
  ],
  ['an amendment that reschedules it', '修改订单，重新排产', 'Amend the order to reschedule it'],
  [
    'machines_max: an amendment that splits it into {count} sub-lots',
    '修改订单，拆分为 {count:n} 个子批次',
    'Amend the order to split it into {count} sub-lots',
  ],
  ['{name} of operation {k}', '工序 {k:op} 的{name:requirement}'],

  // Obstacles
  ['at least {}', '至少 {0:n}'],
  ['at most {}', '至多 {0:n}'],
  ['not in {}', '不在 {0:ids}'],
  ['excluded by the order', '已被订单排除'],
  ['no machine of this class', '没有该类型的设备'],
  ['none', '无'],
  ['operation {index} ({class}): {why}', '工序 {index:op}（{class:class}）：{why:known}'],
  ['there is no {class} in the alliance', '联盟暂无{class:class}类设备'],
  [
    'no {class} that can do it has open windows',
    '能加工的{class:class}类设备均没有共享时段',
    'no {class} that can do it has any time lent',
  ],
  ['no machine meets all its requirements at once', '没有设备能同时满足全部要求'],
  ['no machine meets {}', '没有设备满足{0:requirements}要求', 'no machine meets the requirement for {0}'],

  // No capacity
  ['operation {k} ({}) {cause}', '工序 {k:op}（{1:class}）{cause:known}'],
  [
    'has no machine with open time left after the release; a plant has to lend more time, or come back online',
    '在最早开工时间之后没有可用的共享时段，需要工厂增加共享时段或恢复在线',
    'has no machine with time left after the earliest start; a plant has to lend more time, or come back online',
  ],
  [
    'takes {work}, and no machine that can do it has more than {} of open time; {may_split}',
    '需要 {work:span}，而单台可用设备最多只有 {1:span}的共享时间；{may_split:known}',
  ],
  [
    'takes {piece} for one piece, and the longest open window is {longest}; let it pause anywhere (pause=anywhere)',
    '单件需要 {piece:span}，而最长的共享时段只有 {longest:span}；请允许该工序随时暂停',
    'takes {piece} for one piece, and the longest open period is {longest}; let it pause at any time',
  ],
  [
    'takes {work} and may not pause, and the longest open window is {longest}; let it pause between pieces (pause=pieces)',
    '需要 {work:span}且不允许暂停，而最长的共享时段只有 {longest:span}；请允许该工序在两件之间暂停',
    'takes {work} and may not pause, and the longest open period is {longest}; let it pause between pieces',
  ],
  [
    'takes {work}, and no machine has that much open time in whole pieces; {may_split}',
    '需要 {work:span}，按整件加工计算，没有设备有足够的共享时间；{may_split:known}',
  ],
  [
    'split it across machines (--machines-max), order fewer pieces, or ask the plants to lend more time',
    '请允许拆分子批次、减少数量，或请工厂增加共享时段',
    'allow sub-lots, order fewer pieces, or ask the plants to lend more time',
  ],
  [
    'the open time that would fit it is booked by other work; allow pauses or sub-lots, order fewer pieces, or ask the plants to lend more time',
    '合适的时段已被其他订单占用；请允许暂停或拆分子批次、减少数量，或请工厂增加共享时段',
  ],
  [
    'its route, with changeovers, waits and transport, does not end within the time that is lent; allow pauses or sub-lots, or ask the plants to lend more time',
    '计入换型、等待和运输后，整条工艺路线无法在共享时段内完成；请允许暂停或拆分子批次，或请工厂增加共享时段',
  ],
  [
    'No free time fits between {} and {latest}, when the last offer ends',
    '从 {0:time} 到最后一个共享时段结束（{latest:time}），没有合适的空闲时间',
  ],
  [
    '; {plants} plants are offline, and get no new work until they are back',
    '；另有 {plants:n} 家工厂离线，恢复前不接新订单',
  ],
  [
    "; it would begin after a hold of {hold_s} s and the plants' notice",
    '；预留 {hold_s:seconds}后，还需经过工厂的提前通知时间才能开工',
    '; it would begin after a hold of {hold_s} and the plants’ notice',
  ],
  [
    'one lot can have at most {most} of these pieces, because an operation may take at most 30 days',
    '单道工序最长 30 天，因此每批最多 {most:n} 件；请允许拆分子批次或减少数量',
    'one lot can have at most {most} of these pieces, because an operation may take at most 30 days; allow sub-lots, or order fewer',
  ],
  ['as one lot it is later than its due date', '不拆分则无法按期望交期完工'],
  ['the release', '最早开工时间', 'the earliest start'],
  ['a year ago', '一年前'],

  // Confirming, amending and cancelling
  ['is {status:?}', '{status:status}'],
  ['has been delivered short', '已短交'],
  ['was delivered in full', '已足量交付'],
  ['was accepted as it is', '已按实际数量接收'],
  ['has started, or is past its planned start', '已开工或已过计划开工时间'],
  ['is on the dispatch list of a plant that is offline', '已派给一家当前离线的工厂'],
  [
    '{} {why}: its reference, details, due date, deadline and budget can still change and its quantity can rise, but nothing else',
    '订单 {0} {why:known}，只能修改订单号、图纸与收货信息、交期和预算，或增加数量',
    'order {0} {why}: you can only change its reference, drawings, contact, dates and budget, or raise its quantity',
  ],
  ['in progress', '正在加工，如需取消请联系运营方', 'in progress; contact the operator to cancel it'],
  [
    'due at its plant and may already be in production, so only an operator can cancel it',
    '已到或临近开工时间，工厂可能已投产，如需取消请联系运营方',
  ],
  [
    '{id} is being rescheduled after a disturbance; amend it once it is scheduled again',
    '订单 {id} 因异常正在重新排产，请在排定后再修改',
    'order {id} is being rescheduled after a disturbance; amend it once it is scheduled again',
  ],
  [
    'a disturbance has displaced the work that {id} held; it is being rescheduled, and can be confirmed once it is on time again',
    '订单 {id} 预留的时段受到异常影响，正在重新排产，恢复按期后即可确认',
  ],
  [
    '{} is planned at a plant that is offline, and nothing else is free within its promise; it can be confirmed when the plant is back online, if its hold lasts until then',
    '订单 {0} 排在一家当前离线的工厂，承诺交期内没有其他空闲设备；若预留未过期，可在工厂恢复在线后确认',
  ],
  [
    '{booking} is planned at a plant that is offline and may still make it; it can be cancelled or amended when the plant is back online, or by an operator',
    '订单 {booking} 排在一家当前离线的工厂，该厂可能仍会加工；请待其恢复在线后再取消或修改，或联系运营方处理',
  ],

  // Conflicts with the plan
  ['a plant cannot be notified of this in time', '来不及通知工厂'],
  [
    '{machine} takes new work from {soonest} on, not at {start}',
    '设备 {machine} 从 {soonest:time} 起才能接新任务，无法在 {start:time} 开工',
  ],
  [
    '{machine} needs {} s of notice for work at {}',
    '设备 {machine} 在 {2:time} 开工需提前 {1:seconds}通知',
    '{machine} needs {1} of notice for work on {2}',
  ],
  [
    '{machine} does not meet {unmet} of operation {operation}',
    '设备 {machine} 不满足工序 {operation:op} 的{unmet:requirement}要求',
    '{machine} does not meet the {unmet} of operation {operation}',
  ],
  ['{machine}: {}', '设备 {machine}：{1:phrase}'],
  ['the machine is taken', '该时段已被占用'],
  ['the machine is not open long enough', '共享时段不够长'],
  ['other work has begun in its time', '该时段已有其他任务开工'],
  ['start {start} is not a whole minute', '开始时间 {start:time} 不是整分钟'],
  ['operation {operation} of {id} {how}', '订单 {id:id} 的工序 {operation:op} {how:known}'],
  ['starts before its release', '早于最早开工时间', 'starts before the order’s earliest start'],
  [
    'starts at {}, its part arrives at {arrives}',
    '计划 {0:time} 开工，但工件 {arrives:time} 才能到达',
    'starts on {0}, but its part arrives on {arrives}',
  ],
  ['{} would get other work inside its freeze period', '设备 {0} 的计划已冻结，不能插入其他任务'],
  ['other work cannot make room for it within its promises', '其他订单无法在不影响承诺交期的前提下让出时间'],
  ['other work that was to make room has changed or is frozen', '原本可让出时间的订单已变更或已冻结'],
  ['the lots of {} do not make the amended order', '订单 {0} 的子批次与修改后的内容不一致'],
  [
    'the lots must add up to the quantity, and each must place every operation',
    '各子批次的数量之和应等于订单数量，且每道工序都须排产',
  ],
  ['a placement must name one machine per operation', '每道工序都须指定一台设备'],
  ['{id} is promised by {} and would not be completed by then', '订单 {id} 将无法在承诺交期 {1:time} 前完工'],
  ['{id} would cost more than its promised price', '订单 {id} 的成本将超过承诺价格'],
  [
    '{id} was booked as the greenest option, and would emit {now_g} g instead of {allowed}',
    '订单 {id} 按最低碳方案下单，碳排放将由 {allowed:grams} 增至 {now_g:grams}',
    '{id} was booked as the greenest option, and would emit {now_g} instead of {allowed}',
  ],

  // Disturbances
  ['the operation takes longer than planned', '加工时间超出计划'],
  ['the operation ended later than planned', '工序完工晚于计划'],
  [
    'work began later than planned, or elsewhere',
    '开工晚于计划，或改在其他设备上加工',
    'work started later than planned, or on another machine',
  ],
  ['the machine came back', '设备已恢复', 'the machine is available again'],
  ['its member took the offer back', '工厂撤回了共享时段', 'the plant withdrew its offer'],
  ['the plant changed its calendar', '工厂调整了日历'],
  ["the plant changed the machine's shifts", '工厂调整了设备班次'],
  ['the plant blocked this time', '工厂占用了该时段'],
  [
    'the plant was cut off before it could hear of this',
    '工厂在收到该任务前已离线',
    'the plant went offline before it received this work',
  ],
  ['no piece was good', '没有合格件'],
  ['the machine is down', '设备停机'],
  ['blocked; the machine reports no reason', '设备故障，未报告原因'],
  ['breakdown (simulated)', '设备故障（模拟）'],
  ['emergency stop', '急停'],
  ['pieces out of tolerance (simulated)', '工件超差（模拟）'],
  ['told at the console', '现场人工报告', 'reported at the console'],
];
