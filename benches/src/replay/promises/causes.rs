//! The main cause of each late own order and missed promise.

use crate::replay::own_jobs::JobStep;
use crate::replay::scenario::Scenario;
use crate::replay::simulation::Simulation;
use millpool_alliance::{Booking, DisturbanceKind, MachineId, Window, Windows};
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// What took an order's time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Cause {
    Breakdown,
    /// Its own steps, or for a promise also the work ahead of it.
    Overrun,
    /// Its machine ran pool work.
    PoolWork,
    /// Its machine ran another own order.
    OwnWork,
    /// Its machine stood idle.
    IdleMachine,
    /// A plant took back lent time.
    TakenBack,
    /// Its material or pieces came late, or it started late.
    LateStart,
    Other,
}

/// What took the most working time between a late own order's release and its end.
pub(super) fn of_own_order(scenario: &Scenario, simulation: &Simulation<'_>, index: usize) -> Cause {
    let job = &scenario.own_jobs[index];
    let mut lost_s: BTreeMap<Cause, i64> = BTreeMap::new();
    let mut ready_at = job.release();

    for (k, step) in job.steps.iter().enumerate() {
        let Some(made) = simulation.own_floor.made.get(&(index, k)) else { return Cause::Other };
        for (cause, seconds) in losses(scenario, simulation, step, ready_at, *made) {
            *lost_s.entry(cause).or_default() += seconds;
        }
        ready_at = made.end;
    }

    lost_s.into_iter().max_by_key(|(_, seconds)| *seconds).map_or(Cause::Other, |(cause, _)| cause)
}

/// The last disturbance of a booking's lots.
pub(super) fn of_promise(lots: &[Arc<Booking>]) -> Cause {
    let late = lots.iter().filter(|lot| lot.lateness_s() != Some(0));
    let last = late.flat_map(|lot| &lot.disturbances).max_by_key(|disturbance| disturbance.at);

    match last.map(|disturbance| disturbance.kind) {
        Some(DisturbanceKind::Breakdown) => Cause::Breakdown,
        Some(DisturbanceKind::Overrun) => Cause::Overrun,
        Some(DisturbanceKind::OfferWithdrawn) => Cause::TakenBack,
        Some(DisturbanceKind::LatePart) => Cause::LateStart,
        Some(DisturbanceKind::Scrap) | None => Cause::Other,
    }
}

/// The working time that a step lost to each cause, from when it was ready until it was `made`.
fn losses(
    scenario: &Scenario,
    simulation: &Simulation<'_>,
    step: &JobStep,
    ready_at: i64,
    made: Window,
) -> [(Cause, i64); 5] {
    let shifts = &scenario.shifts[&step.machine].open;
    let until_end = Windows::union(shifts.between(ready_at, made.end));
    let while_up = until_end.without(on(&step.machine, &scenario.breakdowns));
    let without_pool = while_up.without(on(&step.machine, &simulation.floor.worked));

    let waiting = Windows::union(without_pool.between(ready_at, made.start));
    let idle = waiting.without(on(&step.machine, &simulation.own_floor.worked));

    [
        (Cause::Breakdown, until_end.total() - while_up.total()),
        (Cause::PoolWork, while_up.total() - without_pool.total()),
        (Cause::OwnWork, waiting.total() - idle.total()),
        (Cause::IdleMachine, idle.total()),
        (Cause::Overrun, step.actual_s - step.block.length()),
    ]
}

fn on<'a>(machine: &'a MachineId, times: &'a [(MachineId, Window)]) -> impl Iterator<Item = Window> + 'a {
    times.iter().filter(move |(other, _)| other == machine).map(|(_, window)| *window)
}
