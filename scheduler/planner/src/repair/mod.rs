//! Repair: reschedules work that a disturbance has displaced or stranded ([`State::stranded_by`]), within its promise if
//! possible, else as soon as possible. Late work moves if that makes it on time, or much less late.
//!
//! Four operators propose repairs, the cheapest to run first, until one is good enough: `in_turn`, `free_time`, `remedies` and
//! `running`. The `selection` keeps the one that costs the plan least. Other work moves only within its promises.

mod free_time;
mod in_turn;
mod plan;
pub(crate) mod queues;
mod remainder;
mod remedies;
mod running;
mod selection;

pub use plan::Repair;
pub(crate) use plan::queues_command;
pub use queues::LapsedOffers;
pub use selection::LESS_LATE_S;

use crate::pool::Pool;
use crate::search::AllowedMoves;
use crate::view::View;
use millpool_alliance::{Booking, BookingId, Command, MachineId, Move, State, Status};
use remainder::{Keep, awaits_promise, is_online, is_stranded, must_move, stays_with_plants};
use selection::Selection;
use std::collections::BTreeSet;

/// A delayed lot keeps its turn within this of the service level, basis points. It takes other work's turns as its reserve shrinks.
const IN_TURN_BP: u32 = 3000;
/// Any other repair is good enough within this.
const ENOUGH_BP: u32 = 1000;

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
pub(crate) fn is_held_offline(state: View<'_>, booking: &Booking) -> bool {
    booking.status == Status::Held && booking.steps.iter().any(|step| state.silent_since(step).is_some())
}

/// Reschedules `booking` from its first step that is displaced, stranded, or held at an offline plant. If it has none but is
/// late, it reschedules the steps after those that are already due or that an offline plant may make. None if no time is free.
pub fn moves(state: &State, pool: &mut Pool, booking: &Booking) -> Option<Vec<Move>> {
    let state = View::of(state);
    let mut selection = Selection::new(state, booking);

    // The caller commits them as ordinary moves.
    let queued = in_turn::on_any_machines(state, pool, booking);
    selection.consider(queued.into_iter().map(|it| Repair::of_moves(it.moves)));

    let allowed = AllowedMoves { moves: true, ..AllowedMoves::PLAIN };
    Search { state, lot: booking, allowed, selection, excess_fen: &mut None }.run(pool).map(|it| it.moves)
}

/// The same with overtime and sub-lots, where they help.
pub fn best(state: &State, pool: &mut Pool, lot: &Booking) -> Option<Repair> {
    within_limit(View::of(state), pool, lot, AllowedMoves::of(&lot.order), &mut None)
}

/// The best repair by the allowed means. It also finds the least amount by which a placement exceeded the limit for stand-ins.
pub(crate) fn within_limit(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    allowed: AllowedMoves,
    excess_fen: &mut Option<i64>,
) -> Option<Repair> {
    let mut selection = Selection::new(state, lot);

    selection.consider(in_turn::on_its_machines(state, pool, lot));
    if in_turn::is_delayed(lot) && selection.is_within(IN_TURN_BP) {
        return selection.into_best();
    }

    selection.consider(in_turn::on_any_machines(state, pool, lot));
    Search { state, lot, allowed, selection, excess_fen }.run(pool)
}

/// The command that uses the free time on some machines whose work has changed, and lets the orders with slack wait for those
/// without. None if nothing should move.
pub fn left_shift(
    state: &State,
    machines: &BTreeSet<MachineId>,
    lapsed: &mut LapsedOffers,
) -> Option<Command> {
    let state = View::of(state);
    if machines.is_empty() {
        return None;
    }

    let moves = Some(queues::left_shift(state, machines, lapsed)).filter(|moves| !moves.is_empty())?;
    let command = queues_command(moves, state.revision());

    let checked = state.after_plan(command.clone());
    checked.inspect_err(|refusal| tracing::debug!(%refusal, "the queues' times do not hold")).ok()?;
    Some(command)
}

/// The search for a repair that does not rely on a turn in the queues.
struct Search<'a> {
    state: View<'a>,
    lot: &'a Booking,
    allowed: AllowedMoves,
    selection: Selection<'a>,
    excess_fen: &'a mut Option<i64>,
}

impl Search<'_> {
    fn run(mut self, pool: &mut Pool) -> Option<Repair> {
        let state = self.state;
        pool.hold_own_work(state.own_cut());
        self.try_free_time(pool);

        // Own work may leave a better gap where it is planned than at its latest places.
        if state.has_own_work() && !self.selection.is_within(0) {
            pool.hold_own_work(i64::MAX);
            self.try_free_time(pool);
        }
        pool.hold_own_work(state.own_cut());
        self.try_remedies(pool);

        self.selection.into_best()
    }

    fn try_free_time(&mut self, pool: &mut Pool) {
        let Search { state, lot, .. } = *self;

        // Late work is tried again often, and the widest search shows that none can help.
        if !must_move(state, lot)
            && free_time::propose(state, pool, lot, Keep::Nothing, self.excess_fen).is_none()
        {
            return;
        }

        for &kept in Keep::choices(state, lot) {
            self.selection.consider(free_time::propose(state, pool, lot, kept, self.excess_fen));

            let is_settled = stays_with_plants(state, lot) && !self.selection.is_empty();
            if is_settled || self.selection.is_within(ENOUGH_BP) {
                return;
            }
        }
    }

    fn try_remedies(&mut self, pool: &mut Pool) {
        let Search { state, lot, .. } = *self;
        if lot.order.is_slot() || !is_online(state, lot) || self.selection.is_within(ENOUGH_BP) {
            return;
        }

        let means = self.useful_means();
        self.selection.consider(remedies::propose(state, pool, lot, means, self.selection.completes_at()));
        if means.overtime && !awaits_promise(state, lot) {
            self.selection.consider(running::with_overtime(state, pool, lot));
        }
    }

    fn useful_means(&self) -> AllowedMoves {
        let Search { state, lot, allowed, .. } = *self;
        let is_missed = !self.selection.keeps_promise();

        // Late work is tried again whenever time is freed, so others move only once for each displacement.
        let is_displaced = lot.completes_at().is_none();
        let is_worth_moving = is_displaced && (is_missed || state.service_level_bp().is_some());
        let is_funded =
            state.rescue_budget_fen(lot).is_some() || is_displaced && state.spare_overtime_fen(lot.id) > 0;

        AllowedMoves {
            moves: allowed.moves && lot.status != Status::Held && is_worth_moving,
            overtime: allowed.overtime && is_funded,
            lots_max: if is_missed { state.sub_lots_max(lot).min(allowed.lots_max) } else { 1 },
        }
    }
}
