//! One repair for own and pool work: each machine keeps its sequence, and a delay runs into the slack behind it.
//!
//! - `model`: the queues and their steps, which `pool_work` and `own_work` read from the state.
//! - `timing`: a change of one turn, and the times that follow. It fails if it makes any order late, or later.
//! - `objective`: what a step's place costs.
//! - `turns`: an order that is displaced or short of reserve takes the turns that others can spare.
//! - `ejection`: the lots ahead of it choose their turns again.
//! - `idle`: ready work moves into free time. `lapses`: it returns if nobody starts it.
//!
//! The result is a list of pool moves. The state machine times the own steps around them.

mod ejection;
mod idle;
mod lapses;
mod model;
mod objective;
mod own_work;
mod pool_work;
mod timing;
mod turns;

pub use lapses::LapsedOffers;
pub(crate) use lapses::with_lapsed_start;

use crate::pool::Pool;
use crate::view::View;
use millpool_alliance::fulfilment::JobStage;
use millpool_alliance::own::{Edit, PoolMove};
use millpool_alliance::{Booking, MachineId, Move};
use millpool_solver::Job;
use model::Queues;
use std::collections::BTreeSet;

/// The moves that use the free time on some machines, and restore the reserves of the orders on them.
pub(super) fn left_shift(
    state: View<'_>,
    machines: &BTreeSet<MachineId>,
    lapsed: &mut LapsedOffers,
) -> Vec<Move> {
    let mut queues = Queues::of(state, state.now());
    let machines = queues.indices(machines);

    queues.move_lapsed_steps(&machines, lapsed);
    queues.end_pauses(&machines);
    queues.use_idle_time(&machines);
    queues.hurry_orders(&machines);
    queues.moves()
}

/// The first machine of a new lot that was planned with time for a review, if its plant has accepted it at once.
pub(crate) fn without_review(state: View<'_>, lot: &Booking) -> Option<MachineId> {
    let job = state.traveller(lot.id)?.job_of(lot.id, 0)?;
    let station = state.stations().get(&lot.steps[0].place.as_ref()?.machine)?;
    let is_just_accepted = job.stage == JobStage::Accepted && job.offer_at == state.now();

    (is_just_accepted && state.review_ends(&lot.order, &station.machine).is_some())
        .then(|| station.id().clone())
}

/// `edit` with the sequence and the waits that make room for its member's urgent orders; None if no pool work can help. `state`
/// has the edit applied.
pub(crate) fn make_room(state: View<'_>, edit: &Edit) -> Option<Edit> {
    let ids: Vec<MachineId> =
        state.own_plan(&edit.member)?.book.machines.iter().map(|it| it.id.clone()).collect();
    let mut queues = Queues::of(state, edit.from);
    let machines = queues.indices(&ids.iter().cloned().collect());
    machines.iter().for_each(|machine| queues.machines[*machine].is_replanned = true);

    queues.end_pauses(&machines);

    // An order that has let another pass may find a turn elsewhere.
    queues.hurry_orders(&machines);
    queues.hurry_orders(&machines);

    let waits: Vec<PoolMove> = queues.moves().into_iter().map(PoolMove::of).collect();
    (!waits.is_empty()).then(|| Edit { machines: ids, seats: queues.seats(), waits, ..edit.clone() })
}

/// The moves that give a lot's operations from index `from` on a turn on the machines that their `job` allows.
pub(super) fn insert(
    state: View<'_>,
    pool: &Pool,
    lot: &Booking,
    from: usize,
    job: &Job,
) -> Option<Vec<Move>> {
    let mut queues = Queues::of(state, state.now());

    queues.insert_lot(pool, lot, from, job)?;
    Some(queues.moves())
}
