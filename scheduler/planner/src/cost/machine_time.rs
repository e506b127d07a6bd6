//! What it counts to use a machine's time: its bid price, which is what that time is worth to later orders.
//!
//! No later order can use an hour that is about to be lost. So the price starts at nothing, and rises
//! with the time until the work starts.

use super::Trial;
use super::prices::BID_RAMP_S;
use crate::view::View;
use millpool_alliance::{MachineId, Move, Window};

/// What work at a place counts.
pub(crate) fn machine_time_fen(state: View<'_>, machine: &MachineId, place: Window) -> i64 {
    let Some(station) = state.stations().get(machine) else { return 0 };
    let full_fen = station.open.work_between(place.start, place.end) * state.bid_price_fen(machine) / 3600;

    full_fen * (place.start - state.now()).clamp(0, BID_RAMP_S) / BID_RAMP_S
}

/// What the moves add.
pub(super) fn added_fen(Trial { before, after, moves, .. }: Trial<'_>) -> i64 {
    moves.iter().map(|moved| operation_fen(after, moved) - operation_fen(before, moved)).sum()
}

fn operation_fen(plan: View<'_>, moved: &Move) -> i64 {
    let step = plan.bookings().get(&moved.booking).and_then(|lot| lot.steps.get(moved.operation as usize));
    let place = step.and_then(|step| step.place.as_ref());

    place.map_or(0, |place| machine_time_fen(plan, &place.machine, Window::new(place.start, place.end)))
}
