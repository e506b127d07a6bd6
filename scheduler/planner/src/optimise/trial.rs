//! Trying moves on a copy of the state, to see what they save and whose reserve they use.

use super::SAVING_MIN_FEN;
use crate::cost::{self, Trial};
use crate::pool::reachable::check_untouched;
use crate::pool::reserve;
use crate::view::{Scratch, View};
use millpool_alliance::{BookingId, Move, PlanKind, Refusal};
use std::collections::BTreeSet;

/// The effect of a group of moves.
pub(super) struct Tried {
    pub(super) after: Scratch,
    pub(super) saved_fen: i64,
    pub(super) is_worthwhile: bool,
    /// The lots whose moves use up a reserve. Only restoring a broken promise may do that, and only if it gains as much
    /// confidence as the other lots lose. So do the lots to blame if the saving does not pay for waiting, risk and change.
    pub(super) spenders: BTreeSet<BookingId>,
}

pub(super) fn try_group(state: View<'_>, moves: &[Move]) -> Result<Tried, Refusal> {
    check_untouched(state, &state.silences().iter().map(|(plant, _)| plant.clone()).collect(), moves)?;
    let (copy, outcome) = state.after_moves(PlanKind::Optimisation, moves)?;
    let after = copy.view();
    let saved_fen = after.saved_fen(state, &outcome.changes);
    let confidence = |state: View<'_>| {
        outcome.changes.bookings.keys().map(|id| reserve::confidence(state, id)).sum::<u32>()
    };
    let restores =
        super::restores_promise(state, after, &outcome.changes) && confidence(after) >= confidence(state);
    let is_worthwhile = restores || saved_fen >= SAVING_MIN_FEN + cost::plant_changes_fen(state, moves);

    let mut spenders = BTreeSet::new();
    if is_worthwhile && !restores {
        spenders = reserve::spenders(state, after, moves);

        let trial = Trial { before: state, after, moves, changes: &outcome.changes };
        if spenders.is_empty() && cost::added_fen(trial) > 0 {
            spenders = delayed_or_all(state, after, moves);
        }
    }
    Ok(Tried { after: copy, saved_fen: saved_fen.max(0), is_worthwhile, spenders })
}

/// The moved lots that end later, or all of them if none does.
fn delayed_or_all(before: View<'_>, after: View<'_>, moves: &[Move]) -> BTreeSet<BookingId> {
    let end = |state: View<'_>, id: &BookingId| state.bookings().get(id)?.completes_at();
    let all: BTreeSet<BookingId> = moves.iter().map(|it| it.booking).collect();
    let delayed: BTreeSet<BookingId> =
        all.iter().copied().filter(|id| end(after, id) > end(before, id)).collect();

    if delayed.is_empty() { all } else { delayed }
}
