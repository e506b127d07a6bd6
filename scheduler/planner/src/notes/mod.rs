//! Notes on quotes and bookings: what a buyer should know beyond date and price.

mod learned;
pub(crate) mod wording;

pub use learned::{learned_notes, of_review, with_learned_note};

use crate::view::View;
use millpool_alliance::lots::Whole;
use millpool_alliance::{Objective, Order, Refusal, State, Terms};
use millpool_messages::{List, Message, msg};
use wording::duration;

/// One note. The API's `Note` lists the codes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// What it is about.
    pub code: &'static str,
    /// One or two sentences.
    pub text: Message,
}

impl Note {
    pub(crate) fn new(code: &'static str, text: Message) -> Note {
        Note { code, text }
    }
}

/// For a booking that was just made or amended within `terms`.
pub fn of_booking(state: &State, whole: Whole<'_>, terms: &Terms) -> Vec<Note> {
    let earliest = View::of(state).earliest_promise(&whole.first.order);
    let (order, by) = (&whole.first.order, whole.promise().by);
    let Some(completes_at) = whole.completes_at() else { return Vec::new() };
    let sizes: Vec<i64> = whole.lots.iter().map(|lot| lot.order.quantity).collect();
    if let Some(note) = lead_time(order, completes_at, earliest) {
        return [split(&sizes), Some(note)].into_iter().flatten().collect();
    }

    let is_flexible = by == order.due && terms.objective != Objective::Fastest && terms.promised_by.is_none();
    let promise = if is_flexible {
        Some(msg!(
            "note-flexible-promise",
            "It is planned to complete {early} before its due date, and promised for the due date so that the pool can move it. \
             For the earlier promise that a quote shows, book the fastest option or the quoted option itself.",
            early = duration(by - completes_at)
        ))
    } else {
        (completes_at <= order.due && by > order.due).then(|| {
            msg!("note-promise-reserve", "It is planned on time, but promised {late} later than its due date, because a promise includes a reserve. \
                 Set a deadline to be promised the date itself.", late = duration(by - order.due))
        })
    };
    let promise = promise.map(|text| Note::new("PROMISE", text));
    [late(order, completes_at), split(&sizes), promise].into_iter().flatten().collect()
}

/// For an order whose `earliest` promise, and not its plan, misses the due date.
pub(crate) fn lead_time(order: &Order, completes_at: i64, earliest: Option<i64>) -> Option<Note> {
    let earliest = earliest.filter(|at| *at > order.due && *at >= completes_at)?;
    let text = msg!(
        "note-lead-time",
        "With the plant's lead time, the earliest promise is {late} after the due date.",
        late = duration(earliest - order.due)
    );
    Some(Note::new("PROMISE", text))
}

/// Why an order misses its due date: a plant's lead time, or else its plan.
pub fn of_date(order: &Order, completes_at: i64, earliest: Option<i64>) -> Option<Note> {
    lead_time(order, completes_at, earliest).or_else(|| late(order, completes_at))
}

/// For an order that completes at `completes_at` at the earliest; None if that is on time.
pub fn late(order: &Order, completes_at: i64) -> Option<Note> {
    let text = || {
        msg!(
            "note-late",
            "It is late: it completes {late} after its due date.",
            late = duration(completes_at - order.due)
        )
    };
    (completes_at > order.due).then(|| Note::new("LATE", text()))
}

/// For sub-lots of these sizes; None for one lot.
pub fn split(sizes: &[i64]) -> Option<Note> {
    let text = msg!(
        "note-split",
        "It is split into {count} sub-lots of {sizes} pieces. The price includes the setups of each.",
        count = sizes.len(),
        sizes = List::new(sizes, ", ")
    );
    (sizes.len() > 1).then(|| Note::new("SPLIT", text))
}

/// For an operation that was given no pause rule and fits no window.
pub fn pauses(operation: usize) -> Note {
    let text = msg!(
        "note-pauses",
        "Operation {operation} fits no open window in one go, so it pauses between pieces at breaks.",
        operation
    );
    Note::new("PAUSES", text)
}

pub(crate) fn moved_other_work() -> Note {
    let text = msg!(
        "note-moved-other-work",
        "To meet the date, booking it moves other work within that work's promises."
    );
    Note::new("MOVED_OTHER_WORK", text)
}

pub(crate) fn search_limit() -> Note {
    let text = msg!(
        "note-search-limit",
        "The search reached its limit in this busy plan. This is the soonest date that it found."
    );
    Note::new("SEARCH_LIMIT", text)
}

/// For an order that `lots` sub-lots would complete sooner, for `fen`.
pub(crate) fn split_would_help(order: &Order, lots: usize, promised_by: i64, fen: i64) -> Note {
    let result = match promised_by - order.due {
        ..=0 => msg!("note-split-on-time", "meet the due date"),
        late_s => msg!("note-split-late", "complete it {late} after the due date", late = duration(late_s)),
    };

    let text = msg!(
        "note-split-would-help",
        "Splitting it into {lots} sub-lots would {result}, for {yuan} CNY: allow that with --machines-max {lots} \
         (order.machines_max).",
        lots, result, yuan = format!("{}.{:02}", fen / 100, fen % 100); fen
    );
    Note::new("SPLIT_WOULD_HELP", text)
}

/// The refusal, followed by the advice if there is any.
pub(crate) fn advised(mut refusal: Refusal, advice: Option<&Note>) -> Refusal {
    if let Some(advice) = advice {
        refusal.message = msg!(
            "refusal-with-advice",
            "{refusal}. {advice}",
            refusal = refusal.message.clone(),
            advice = advice.text.clone()
        );
    }
    refusal
}
