accepted-own-holidays = you can change only your own company’s holidays; an operator changes the alliance’s
disturbance-alliance-holidays = the alliance changed its holidays
holidays-too-many = the calendar of { $owner } would have { COUNT($count) } days, and the limit is { COUNT($most) }; remove some of its days or of the alliance’s
