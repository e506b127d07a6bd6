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
