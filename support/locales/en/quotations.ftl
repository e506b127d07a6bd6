# Baskets and quotations.

accepted-basket-quantities = a part can be priced at up to { COUNT($most) } quantities, including the chosen one
accepted-quotation-number = this quotation does not exist; it may have expired or been deleted
accepted-quotation-request-id = this basket was saved before, and has since been changed or its quotation deleted; save it as a new quotation
accepted-quotation-size = a quotation can take up at most { BYTES($most) }; split the basket
accepted-quotation-line = choose among the quotation’s { COUNT($count) } lines, each at most once
accepted-quotation-quantity = choose one of the quantities in the quotation
accepted-quotation-offer = get the current prices before booking
quotation-without-prices = no part has a price; check the reasons in the basket
quotations-too-many = your company has reached the limit of { COUNT($most) } quotations; delete one first
quotation-terms-changed = the commercial terms have changed; get the current prices again

field-basket-lines-count = the number of parts in the basket
field-quantities-count = the number of quantities to compare
field-offers-count = the number of lines to book
field-title = the title
