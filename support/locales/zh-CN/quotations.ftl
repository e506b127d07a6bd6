# Baskets and quotations.

accepted-basket-quantities = 每个零件最多可对比 { COUNT($most) } 档数量（含选定数量）
accepted-quotation-number = 该报价单不存在，可能已过保存期或已被删除
accepted-quotation-request-id = 该清单曾保存过，之后内容有变或报价单已删除，请另存为新的报价单
accepted-quotation-size = 报价单内容不能超过 { BYTES($most) }，请分成多份保存
accepted-quotation-line = 请从报价单的 { COUNT($count) } 项中选择，每项只能选一次
accepted-quotation-quantity = 请选择报价单中已报价的数量
accepted-quotation-offer = 请先获取最新价格再下单
quotation-without-prices = 所有零件均无法报价，请查看各零件的原因
quotations-too-many = 贵公司的报价单已达 { COUNT($most) } 份上限，请先删除不再需要的报价单
quotation-terms-changed = 商务条款已变更，请重新获取最新价格

field-basket-lines-count = 零件项数
field-quantities-count = 对比数量的档数
field-offers-count = 下单项数
field-title = 标题
accepted-purchase-id = 该采购单不存在，可能已过保存期或已被删除
accepted-purchase-number = { $number }（已有零件按此单号下单）
quotation-row-changed = 该零件在报价后已被修改或删除，请重新生成报价单
accepted-purchase-row-id = 从 1 开始且不与其他行重复的数字
accepted-list-line-repeated = 不与同一单号的前面各行重复的行号
accepted-purchase-number-unique = 单号{ $value }已用于采购单 { $purchase_id }
purchases-too-many = 贵公司未完成的采购单已达 { $most } 张上限，请先删除一张
accepted-purchase-revision = { $revision }（采购单已被他人修改，请刷新）
accepted-purchase-row = 本采购单中尚未下单的行，每行只能出现一次
purchase-no-plant-left = 没有可询价的工厂：工厂或缺少所需设备，或已谢绝该零件。请注明工序，或自行选择工厂。
repeat-needs-purchase = { $part } 是工厂报过价的零件。请把它加入采购单，按上次价格复购或重新询价。
accepted-purchase-file = 已上传的文件，请移除后重新添加
accepted-answer-blank = 毛坯尺寸和重量（需求方未填写，请由贵厂确定）
accepted-answer-fixed = 固定单价（填写了有效期或材料、外协、送货价格时必填）
enquiry-price-firm = 贵厂的固定报价在 { TIME($until) } 前有效，只能降低单价，不能修改其他内容或撤回
enquiry-price-expired = 工厂报价已于 { TIME($until) } 到期，请重新询价
accepted-unbooked-row = 尚未下单的行（该行已生成订单 { $booking_id }）
