//! The part of an explanation that tries a booking or an amendment on a copy of the state.

use super::{Explanation, Question, Relaxation, measures};
use crate::search::{AllowedMoves, Candidate};
use crate::view::View;
use crate::{notes, orders};
use millpool_alliance::lots::Whole;
use millpool_alliance::{Caller, Order, State, Terms};
use millpool_messages::msg;
use std::sync::Arc;

/// Adds what sub-lots or moving other work would achieve for an order or a booking that is late.
pub(crate) fn with_search(
    state: &State,
    caller: &Caller,
    question: &Question,
    mut explanation: Explanation,
) -> Explanation {
    match question {
        Question::Order(order) => {
            let Ok(quoted) = orders::offers(View::of(state), caller, order, AllowedMoves::of(order)) else {
                return explanation;
            };
            let split = quoted.options.first().and_then(|option| notes::split(&option.candidate.sub_lots));
            let found = split.into_iter().chain(quoted.notes).map(|note| note.text);
            explanation.reasons.splice(0..0, found);
        }
        Question::Booking(booking) => {
            let lots = state.lots(&booking.id);
            let Some(whole) = Whole::of(&lots) else { return explanation };
            let Some(end) = whole.completes_at().filter(|end| *end > booking.order.due) else {
                return explanation;
            };
            let free = Arc::new(Order { machines_max: millpool_alliance::order::LOTS_MAX, ..whole.order() });
            let amended = orders::amendment(state, caller, booking.id, free, &Terms::default());
            let tried = amended
                .and_then(|amended| orders::Proposal::with_state_after(state, caller, amended.command));
            let Ok((amended, after)) = tried else { return explanation };

            let found = Candidate::of_lots(&amended.lots);
            if found.completes_at < end {
                let what = match found.sub_lots.len() {
                    0 => msg!("relax-reschedule", "an amendment that reschedules it"),
                    count => msg!(
                        "relax-split",
                        "machines_max: an amendment that splits it into {count} sub-lots",
                        count
                    ),
                };
                let (completes_at, price_fen) = measures(&found);
                explanation.relaxations.push(Relaxation {
                    what,
                    completes_at,
                    price_fen: price_fen + after.agreed_overtime_fen(booking.id),
                });
                explanation.relaxations.sort_by_key(|r| (r.price_fen, r.completes_at));
            }
        }
    }
    explanation
}
