//! What it counts to add work to a machine's queue.
//!
//! Waiting grows faster than load, for the other buyers and for the plant's own orders that are not
//! entered yet. So an hour of work counts by the square of its machine's load.

use super::Trial;
use super::prices::LOAD_FEN_PER_HOUR;
use crate::view::View;
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::{MachineId, Move, Place, Window};

const HOUR_S: i64 = 3600;
/// A machine is fully loaded if its work takes the lent time of this period from now.
const PERIOD_S: i64 = 4 * 24 * HOUR_S;
/// Pool work that is planned within this time is part of the queue.
const QUEUE_S: i64 = 14 * 24 * HOUR_S;
/// The highest load that counts, thousandths.
const LOAD_MAX_PERMILLE: i64 = 3000;

/// What work at a place counts, in a plan that does not have it yet.
pub(crate) fn load_fen(state: View<'_>, machine: &MachineId, place: Window) -> i64 {
    let Some(station) = state.stations().get(machine) else { return 0 };
    let full_fen = station.open.work_between(place.start, place.end) * LOAD_FEN_PER_HOUR / HOUR_S;
    let permille = load_permille(state, station);

    full_fen * permille * permille / 1_000_000
}

/// What the moves to other machines add.
pub(super) fn added_fen(trial: Trial<'_>) -> i64 {
    trial.moves.iter().filter_map(|to| move_fen(trial, to)).sum()
}

/// None if the operation stays on its machine.
fn move_fen(Trial { before, after, .. }: Trial<'_>, to: &Move) -> Option<i64> {
    let old = place_of(before, to);
    let new = place_of(after, to).filter(|new| old.is_none_or(|old| old.machine != new.machine))?;

    let added_fen = load_fen(before, &new.machine, Window::new(new.start, new.end));
    let freed_fen = old.map_or(0, |old| load_fen(after, &old.machine, Window::new(old.start, old.end)));
    Some(added_fen - freed_fen)
}

fn place_of<'a>(plan: View<'a>, moved: &Move) -> Option<&'a Place> {
    plan.bookings().get(&moved.booking)?.steps.get(moved.operation as usize)?.place.as_ref()
}

fn load_permille(state: View<'_>, station: &Station) -> i64 {
    let period = Window::new(state.now(), state.now() + PERIOD_S);
    let queue = Window::new(state.now(), state.now() + QUEUE_S);
    let own = state.own_line(station).into_iter().flat_map(|line| line.iter().map(|held| held.planned));

    let own_s = taken_s(station, own, period);
    let pool_s = taken_s(station, station.line.iter().map(Occupation::window), queue);
    let lent_s = station.open.work_between(period.start, period.end).max(HOUR_S);

    ((own_s + pool_s) * 1000 / lent_s).min(LOAD_MAX_PERMILLE)
}

/// The lent time in a period that some sorted places take.
fn taken_s(station: &Station, places: impl Iterator<Item = Window>, period: Window) -> i64 {
    places
        .take_while(|place| place.start < period.end)
        .filter(|place| place.end > period.start)
        .map(|place| station.open.work_between(place.start.max(period.start), place.end.min(period.end)))
        .sum()
}
