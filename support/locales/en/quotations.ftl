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
accepted-purchase-id = this purchase does not exist; it may have expired or been deleted
accepted-purchase-number = { $number }, under which rows are booked already
quotation-row-changed = this part was changed or removed after the quotation; make a new quotation
accepted-purchase-row-id = a number from 1 that no other row has
accepted-list-line-repeated = a line that no earlier order with this reference has
accepted-purchase-number-unique = the number { $value } is already used by purchase { $purchase_id }
purchases-too-many = your company has { $most } unfinished purchases, which is the limit; delete one first
accepted-purchase-revision = { $revision }; someone has changed the purchase, so read it again
accepted-purchase-row = a row of this purchase that is not booked, each once
purchase-no-plant-left = Every plant that has a machine for this part has declined it, or none has one. Name the part’s steps, or choose a plant yourself.
repeat-needs-purchase = A plant has priced { $part }. Add it to a purchase to get its last price or a new one.
accepted-purchase-file = a file that you have uploaded; remove it and attach it again
accepted-answer-blank = the blank's size and mass, which the buyer has left to you
accepted-answer-fixed = a fixed price, because the answer has a period or its own prices for supplies
enquiry-price-firm = your fixed price holds until { TIME($until) }; you can lower the price per piece, but not change or withdraw the rest
enquiry-price-expired = the plant's price held until { TIME($until) }; ask it again
accepted-unbooked-row = a row that is not booked; this one is booking { $booking_id }
