note-part-takes-longer = 该零件工序 { STEP($k) } 最近 { $lots } 批的实际工时比本次填报多 { $percent }%。价格仍按填报工时计算；建议修正工时，否则工厂可能提出议价。
note-times-too-short = 贵司最近 { $count } 道工序的实际工时通常比填报多 { $percent }%。交期已按较长工时安排，价格仍按填报工时计算。
note-times-adjusted = 根据以往完工记录，排产时间比填报工时更长。价格仍按填报工时计算。
note-times-below-estimate = 您填写的单件工时为 { DURATION($stated_s) }，而这个尺寸的零件用实心料加工大约需要 { $minutes } 分钟。请核对工时，或向工厂询价。按此工时下单须经工厂审核，工厂可能拒单或要求加价。
note-review-short-times = 工时需工厂审核：全部工序的单件工时只有 { DURATION($stated_s) }，而这个尺寸的零件用实心料加工大约需要 { $minutes } 分钟。
comparison-too-large = 未能在 10 秒内完成在制订单的对比，请在服务器较空闲时重试
