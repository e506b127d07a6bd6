//! Trying moves on a copy of the state, to see what they save and whose reserve they use.

use super::SAVING_MIN_FEN;
use crate::pool::reachable::check_untouched;
use crate::pool::reserve;
use crate::prices::WAIT_FEN_PER_HOUR;
use crate::view::{Scratch, View};
use millpool_alliance::{BookingId, Move, PlanKind, Refusal};
use std::collections::BTreeSet;

/// The effect of a group of moves.
pub(super) struct Tried {
    pub(super) after: Scratch,
    pub(super) saved_fen: i64,
    pub(super) is_worthwhile: bool,
    /// The lots whose moves use up a reserve. Only restoring a broken promise may do that, and only if it gains as much
    /// confidence as the other lots lose. The lots that are delayed count too, if the saving does not pay for the wait.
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
    let gain_fen = saved_fen - SAVING_MIN_FEN - reserve::plant_changes_fen(state, moves);
    let is_worthwhile = restores || gain_fen >= 0;

    let mut spenders = BTreeSet::new();
    if is_worthwhile && !restores {
        spenders = reserve::spenders(state, after, moves);
        spenders.extend(delayed_for_less_than(gain_fen, state, after, moves));
    }
    Ok(Tried { after: copy, saved_fen: saved_fen.max(0), is_worthwhile, spenders })
}

/// The lots that moves delay, unless `gain_fen` covers the price of their wait. Lots that end sooner are set against them.
fn delayed_for_less_than(
    gain_fen: i64,
    before: View<'_>,
    after: View<'_>,
    moves: &[Move],
) -> BTreeSet<BookingId> {
    let end = |state: View<'_>, id: &BookingId| state.bookings().get(id)?.completes_at();
    let delay_s = |id: &BookingId| end(after, id).zip(end(before, id)).map_or(0, |(new, old)| new - old);

    let mut lots: BTreeSet<BookingId> = moves.iter().map(|it| it.booking).collect();
    let wait_fen = lots.iter().map(delay_s).sum::<i64>() * WAIT_FEN_PER_HOUR / 3600;

    lots.retain(|id| wait_fen > gain_fen && delay_s(id) > 0);
    lots
}
