//! Notes on quotes and bookings: what a buyer should know beyond date and price.

use super::arrange::Fit;
use millpool_alliance::lots::Whole;
use millpool_alliance::{Objective, Order, Refusal, Terms, price};

/// One note. The API's `Note` lists the codes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// What it is about.
    pub code: &'static str,
    /// One or two sentences.
    pub text: String,
}

/// For a booking that was just made or amended within `terms`.
pub fn of_booking(whole: Whole<'_>, terms: &Terms) -> Vec<Note> {
    let (order, by) = (&whole.first.order, whole.promise().by);
    let Some(completes_at) = whole.completes_at() else { return Vec::new() };
    let sizes: Vec<i64> = whole.lots.iter().map(|lot| lot.order.quantity).collect();
    let is_flexible = by == order.due && terms.objective != Objective::Fastest && terms.promised_by.is_none();
    let promise = if is_flexible {
        Some(format!(
            "It is planned to complete {} before its due date, and promised for the due date so that the pool can move it. \
             For the earlier promise that a quote shows, book the fastest option or the quoted option itself.",
            duration(by - completes_at)
        ))
    } else {
        (completes_at <= order.due && by > order.due).then(|| {
            format!(
                "It is planned on time, but promised {} later than its due date, because a promise includes a reserve. \
                 Set a deadline to be promised the date itself.",
                duration(by - order.due)
            )
        })
    };
    let promise = promise.map(|text| Note { code: "PROMISE", text });
    [late(order, completes_at), split(&sizes), promise].into_iter().flatten().collect()
}

/// For an order that completes at `completes_at` at the earliest; None if that is on time.
pub fn late(order: &Order, completes_at: i64) -> Option<Note> {
    let text =
        || format!("It is late: it completes {} after its due date.", duration(completes_at - order.due));
    (completes_at > order.due).then(|| Note { code: "LATE", text: text() })
}

/// For sub-lots of these sizes; None for one lot.
pub fn split(sizes: &[i64]) -> Option<Note> {
    let listed: Vec<String> = sizes.iter().map(ToString::to_string).collect();
    let text = format!(
        "It is split into {} sub-lots of {} pieces. The price includes the setups of each.",
        sizes.len(),
        listed.join(", ")
    );
    (sizes.len() > 1).then_some(Note { code: "SPLIT", text })
}

/// For an operation that was given no pause rule and fits no window.
pub fn pauses(operation: usize) -> Note {
    let text = format!(
        "Operation {operation} fits no open window in one go, so it pauses between pieces at breaks."
    );
    Note { code: "PAUSES", text }
}

pub(super) fn moved_other_work() -> Note {
    let text = "To meet the date, booking it moves other work within that work's promises.".to_owned();
    Note { code: "MOVED_OTHER_WORK", text }
}

pub(super) fn split_would_help(order: &Order, fit: &Fit) -> Note {
    let result = match fit.completes_at - order.due {
        ..=0 => "meet the due date".to_owned(),
        late_s => format!("complete it {} after the due date", duration(late_s)),
    };
    let (lots, fen) = (fit.layout.lots.len(), fit.price_fen);
    let text = format!(
        "Splitting it into {lots} sub-lots would {result}, for {}.{:02} CNY: allow that with --machines-max {lots} \
         (order.machines_max).",
        fen / 100,
        fen % 100
    );
    Note { code: "SPLIT_WOULD_HELP", text }
}

/// The refusal, followed by the advice if there is any.
pub(super) fn advised(mut refusal: Refusal, advice: Option<&Note>) -> Refusal {
    if let Some(advice) = advice {
        refusal.message = format!("{}. {}", refusal.message, advice.text);
    }
    refusal
}

/// A length of time, rounded up to the minute, in its two largest units.
pub(super) fn duration(seconds: i64) -> String {
    let minutes = price::div_up(seconds.max(0), 60);
    match (minutes / 1440, minutes / 60 % 24, minutes % 60) {
        (0, 0, m) => format!("{m} min"),
        (0, h, m) => format!("{h} h {m} min"),
        (d, h, _) => format!("{d} d {h} h"),
    }
}
