note-part-takes-longer = Operation { STEP($k) } of this part has taken { $percent }% longer than these times (lots measured: { $lots }). The price uses your times; correct them, or the plant may counter.
note-times-too-short = Your last { $count } operations typically took { $percent }% longer than stated. The dates allow for longer times, and the price uses yours.
note-times-adjusted = More time than stated is planned, because such work has taken longer. The price uses your times.
note-times-below-estimate = You entered { DURATION($stated_s) } a piece, but a part of this size takes roughly { $minutes } min from solid. Check the times, or ask plants for theirs. With these times the plant reviews the job, and may decline it or ask for more.
note-review-short-times = The times need the plant's review: the whole route has { DURATION($stated_s) } a piece, but a part of this size takes roughly { $minutes } min from solid.
comparison-too-large = the open orders could not be compared within 10 seconds; try again when the node is less busy
