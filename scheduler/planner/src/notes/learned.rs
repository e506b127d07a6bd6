//! What a buyer is told about learned times.

use crate::failure::Failure;
use crate::notes::{Note, advised};
use crate::view::View;
use millpool_alliance::learning::SeriesKind;
use millpool_alliance::learning::indication::ShortTimes;
use millpool_alliance::{Order, PrincipalId, Reason, State};
use millpool_messages::msg;

/// Own work that took this much longer is worth a note, per cent.
const OVERRUN_MIN_PERCENT: i64 = 5;
/// Finished operations from which a buyer's times count as too short in general.
const OPERATIONS_MIN: usize = 3;

/// The notes for a new order. Their figures come from the buyer's own work only.
pub fn learned_notes(state: &State, buyer: &PrincipalId, order: &Order) -> Vec<Note> {
    let state = View::of(state);
    short_times_note(state, buyer, order).into_iter().chain(overrun_notes(state, buyer, order)).collect()
}

/// Warns of times that are far below what the order's blank suggests.
fn short_times_note(state: View<'_>, buyer: &PrincipalId, order: &Order) -> Option<Note> {
    let times = state.short_times(buyer, order)?;
    let text = msg!(
        "note-times-below-estimate",
        "You entered {stated_s} s a piece, but a part of this size takes roughly {minutes} min from solid. Check the times, or \
         ask plants for theirs. With these times the plant reviews the job, and may decline it or ask for more.",
        stated_s = times.stated_s(),
        minutes = times.estimated_minutes()
    );
    Some(Note::new("TIMES_BELOW_ESTIMATE", text))
}

/// Why a job with such times waits for its plant.
pub fn of_review(times: ShortTimes) -> Note {
    let text = msg!(
        "note-review-short-times",
        "The times need the plant's review: the whole route has {stated_s} s a piece, but a part of this size takes roughly \
         {minutes} min from solid.",
        stated_s = times.stated_s(),
        minutes = times.estimated_minutes()
    );
    Note::new("TIMES_BELOW_ESTIMATE", text)
}

fn overrun_notes(state: View<'_>, buyer: &PrincipalId, order: &Order) -> Vec<Note> {
    let overrun =
        |permille: i64| Some((permille - 995) / 10).filter(|percent| *percent >= OVERRUN_MIN_PERCENT);
    let of_part = |k: usize| {
        let measured = state.measured_times(buyer, &order.details.as_ref()?.part, k, &order.route[k])?;
        let text = msg!(
            "note-part-takes-longer",
            "Operation {k} of this part has taken {percent} % longer than these times (lots measured: {lots}). The price uses \
             your times; correct them, or the plant may counter.",
            k,
            percent = overrun(measured.ratio_permille)?,
            lots = measured.lots
        );
        Some(Note::new("TIMES_TOO_SHORT", text))
    };
    let of_buyer = || {
        let own = state
            .time_series(SeriesKind::Buyer, buyer.as_str())
            .filter(|own| own.samples.len() >= OPERATIONS_MIN)?;
        let text = msg!(
            "note-times-too-short",
            "Your last {count} operations typically took {percent} % longer than stated. The dates allow for longer times, and \
             the price uses yours.",
            count = own.samples.len(),
            percent = overrun(own.estimate_permille)?
        );
        Some(Note::new("TIMES_TOO_SHORT", text))
    };
    let adjusted = || {
        let text = msg!(
            "note-times-adjusted",
            "More time than stated is planned, because such work has taken longer. The price uses your times."
        );
        Note::new("TIMES_ADJUSTED", text)
    };
    let mut notes: Vec<Note> = (0..order.route.len()).filter_map(of_part).collect();
    if notes.is_empty() && (0..order.route.len()).any(|k| order.planned_permille(k) > 1000) {
        notes.push(of_buyer().unwrap_or_else(adjusted));
    }
    notes
}

/// A refusal for lack of time also says that more than the stated time was looked for.
pub fn with_learned_note(state: &State, buyer: &PrincipalId, order: &Order, failure: Failure) -> Failure {
    match failure {
        Failure::Refused(refusal)
            if matches!(refusal.reason, Reason::NoCapacity | Reason::LaterThanTerms) =>
        {
            Failure::Refused(advised(refusal, overrun_notes(View::of(state), buyer, order).first()))
        }
        other => other,
    }
}
