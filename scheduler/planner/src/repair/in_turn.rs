//! An operator: a displaced or late lot takes a turn in the queues, and the work behind it waits.

use super::plan::Repair;
use super::queues;
use super::remainder::{self, Keep, awaits_promise, first_movable_step, is_online};
use crate::pool::Pool;
use crate::view::View;
use millpool_alliance::{Booking, DisturbanceKind, MachineId, Status, TICK_S};
use millpool_solver::Job;

/// Whether a lot has only been held up. After a breakdown, nobody knows how long its machine will keep it waiting.
pub(super) fn is_delayed(lot: &Booking) -> bool {
    let last_at = lot.disturbances.last().map(|last| last.at);
    !lot.disturbances.iter().any(|it| Some(it.at) == last_at && it.kind == DisturbanceKind::Breakdown)
}

/// Each operation of a displaced lot stays on its machine.
pub(super) fn on_its_machines(state: View<'_>, pool: &Pool, lot: &Booking) -> Option<Repair> {
    let from = first_step(state, lot).filter(|_| lot.completes_at().is_none())?;
    let mut job = job_of(state, pool, lot, from, Keep::Nothing)?;

    for (k, operation) in (from..).zip(&mut job.ops) {
        let machine = last_machine(state, lot, k)?;
        operation.modes.retain(|mode| pool.machine(mode.machine) == machine);
    }
    queues::insert(state, pool, lot, from, &job).map(Repair::of_queues)
}

/// The lot chooses among its plants' machines, or among all.
pub(super) fn on_any_machines(state: View<'_>, pool: &Pool, lot: &Booking) -> Vec<Repair> {
    // Late work is tried again often, and its own queues are examined whenever they change.
    let is_new = lot.disturbances.last().is_some_and(|last| state.now() <= last.at + TICK_S);

    let repair = |kept| {
        let from = first_step(state, lot).filter(|_| is_new || lot.completes_at().is_none())?;
        let job = job_of(state, pool, lot, from, kept)?;
        queues::insert(state, pool, lot, from, &job).filter(|moves| !moves.is_empty()).map(Repair::of_queues)
    };
    match remainder::stays_with_plants(state, lot) {
        true => repair(Keep::All).into_iter().collect(),
        false => [Keep::Undisturbed, Keep::Nothing].into_iter().filter_map(repair).collect(),
    }
}

/// The first step to place; None if no other work waits for this lot.
fn first_step(state: View<'_>, lot: &Booking) -> Option<usize> {
    let is_stranded = lot.steps.iter().any(|step| remainder::is_stranded(state, lot, step));
    let has_claim = lot.status == Status::Confirmed
        && lot.at_risk()
        && !lot.order.is_slot()
        && !awaits_promise(state, lot);

    let may_queue = has_claim && is_online(state, lot) && !is_stranded;
    first_movable_step(state, lot).filter(|_| may_queue)
}

fn job_of(state: View<'_>, pool: &Pool, lot: &Booking, from: usize, kept: Keep) -> Option<Job> {
    let job = remainder::job_of(state, pool, lot, from..lot.steps.len())?;
    remainder::keeping(state, pool, lot, from, job, kept)
}

fn last_machine<'a>(state: View<'a>, lot: &'a Booking, k: usize) -> Option<&'a MachineId> {
    lot.steps[k].place.as_ref().map(|place| &place.machine).or_else(|| state.billed_machine(lot.id, k as u32))
}
