//! Repair: reschedules work that a disturbance has displaced or stranded ([`State::stranded_by`]), within its promise if
//! possible, else as soon as possible. Late work moves if that makes it on time, or much less late.
//!
//! A delayed lot first tries to keep its turn in the `queues`. Only then is it placed `alone`, or helped by `remedies`.
//! Plant changes are charged, and under a service level so is the risk that is left. Other work moves only within its promises.

mod alone;
mod in_turn;
mod plan;
pub(crate) mod queues;
mod remedies;
mod running;

pub use alone::LESS_LATE_S;
#[doc(hidden)]
pub use plan::Repair;
pub(crate) use plan::queues_command;

use crate::pool::{Pool, reserve};
use crate::search::AllowedMoves;
use crate::view::View;
use alone::is_stranded;
use millpool_alliance::own::Priority;
use millpool_alliance::{Booking, BookingId, Command, MachineId, Move, State, Status};
use std::collections::BTreeSet;

// Previous names.
#[doc(hidden)]
pub use {backlog as wanting, is_held_offline as is_unheard, is_needed as is_wanting};

/// Whether a booking is at risk or has a stranded step, and still has a step that can move or may get overtime.
pub fn is_needed(state: &State, booking: &Booking) -> bool {
    needs_repair(View::of(state), booking)
}

fn needs_repair(state: View<'_>, booking: &Booking) -> bool {
    let can_move = !booking.order.is_slot() && booking.steps.last().is_some_and(|s| s.is_planned());
    can_move && (booking.at_risk() || booking.steps.iter().any(|step| is_stranded(state, booking, step)))
        || state.rescue_budget_fen(booking).is_some()
}

/// The bookings that a repair may help, the most urgent promise first.
pub fn backlog(state: &State) -> Vec<BookingId> {
    let state = View::of(state);
    let mut found: Vec<_> =
        state.open_bookings().filter(|b| needs_repair(state, b)).map(|b| (b.promise.by, b.id)).collect();
    found.sort();
    found.into_iter().map(|(_, id)| id).collect()
}

/// Whether a hold is planned at an offline plant. Held work is on no dispatch list, so the plant would not learn of its
/// confirmation.
pub fn is_held_offline(state: &State, booking: &Booking) -> bool {
    let state = View::of(state);
    booking.status == Status::Held && booking.steps.iter().any(|step| state.silent_since(step).is_some())
}

/// Reschedules `booking` from its first step that is displaced, stranded, or held at an offline plant. If it has none but is
/// late, it reschedules the steps after those that are already due or that an offline plant may make. None if no time is free.
pub fn moves(state: &State, pool: &mut Pool, booking: &Booking) -> Option<Vec<Move>> {
    let means = AllowedMoves { moves: true, ..AllowedMoves::PLAIN };
    let state = View::of(state);
    let queued = in_turn::on_any_machines(state, pool, booking)
        .into_iter()
        .map(|it| Repair::of_moves(it.moves))
        .collect();

    elsewhere(state, pool, booking, means, queued, &mut None).map(|repair| repair.moves)
}

/// The same with overtime and sub-lots, where they help.
#[doc(hidden)]
pub fn best(state: &State, pool: &mut Pool, lot: &Booking) -> Option<Repair> {
    within_limit(View::of(state), pool, lot, AllowedMoves::of(&lot.order), &mut None)
}

/// The best repair by these means. It also finds the least amount by which a placement exceeded the limit for stand-ins.
pub(crate) fn within_limit(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    means: AllowedMoves,
    excess_fen: &mut Option<i64>,
) -> Option<Repair> {
    let mut queued = Vec::new();
    if let Some(repair) = in_turn::on_its_machines(state, pool, lot) {
        if in_turn::is_delayed(lot) && remedies::is_enough(state, lot, &repair) {
            return Some(repair);
        }
        queued.push(repair);
    }

    queued.extend(in_turn::on_any_machines(state, pool, lot));
    elsewhere(state, pool, lot, means, queued, excess_fen)
}

/// The command that uses the free time on some machines whose work has changed, and lets the orders with slack wait for those
/// without. None if nothing should move.
#[doc(hidden)]
pub fn left_shift(state: &State, machines: &BTreeSet<MachineId>) -> Option<Command> {
    let state = View::of(state);
    if !state.tracks_floor() || machines.is_empty() {
        return None;
    }

    let moves = Some(queues::left_shift(state, machines)).filter(|moves| !moves.is_empty())?;
    let command = queues_command(moves, state.revision());

    let checked = state.after_plan(command.clone());
    checked.inspect_err(|refusal| tracing::debug!(%refusal, "the queues' times do not hold")).ok()?;
    Some(command)
}

/// The best of some repairs in the `queued` turns, of one in free time, and of the search.
fn elsewhere(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    means: AllowedMoves,
    queued: Vec<Repair>,
    excess_fen: &mut Option<i64>,
) -> Option<Repair> {
    let alone = alone::at_best_cut(state, pool, lot, excess_fen).map(Repair::of_moves);
    // A proposal that the state refuses would be found and refused again in every round.
    let alone = alone.filter(|repair| repair.applied(state, lot.id).is_some());

    let plain = remedies::best_of(state, lot, alone, queued);
    let found = remedies::better(state, pool, lot, plain.as_ref(), means).or(plain);

    ahead_of_own_work(state, pool, lot, found.as_ref()).or(found)
}

/// After a breakdown: a repair that saves the promise at the expense of that member's own work, if the one `found` does not and
/// the added lateness weighs less than a broken promise.
fn ahead_of_own_work(state: View<'_>, pool: &Pool, lot: &Booking, found: Option<&Repair>) -> Option<Repair> {
    let own = state.own_plan(state.member_with_breakdown(lot)?)?;
    let saved = |repair: &Repair| {
        let after = repair.applied(state, lot.id)?;
        (!after.view().bookings().get(&lot.id)?.at_risk()).then_some(after)
    };
    if found.and_then(saved).is_some() {
        return None;
    }

    let pool = &mut pool.without_own_work_of(&own, state.now());
    let alone = alone::around_own_work(state, pool, lot, &mut None).map(Repair::of_moves);
    let repair = remedies::better(
        state,
        pool,
        lot,
        alone.as_ref(),
        AllowedMoves { moves: true, ..AllowedMoves::PLAIN },
    )
    .or(alone)?;

    let added =
        saved(&repair)?.view().own_plan(&own.book.member)?.weighted_lateness_s() - own.weighted_lateness_s();
    (added <= reserve::BROKEN_PROMISE_HOURS * 3600 * Priority::Normal.weight()).then_some(repair)
}
