//! Private parts of the solver, for the tests in `tests/it`.
//!
//! A unit test that reached them would make the compiler optimise the solver a second time.
//! Most functions here forward to private methods of public types.

pub use crate::bound::{Bound, Capacity, Chains, slot_count, with_implied_deadlines};
pub use crate::catch_up::simulating_greedy;
pub use crate::conflict::{Answer, Enumeration, Found, Limits, find as find_conflict, least_changeovers};
pub use crate::explain::{Goal, Taken, take_off, with_place};
pub use crate::list::{Draft, Recipe, Setting};
pub use crate::makespan::{Graph, Schedule, Tabu, is_flexible_job_shop, proof_errors, time_indexed_bound};
pub use crate::milp::{Outcome as MilpOutcome, Program};
pub use crate::model::{Dag, chains_of};
pub use crate::place::{Least, Placer, Query, Rest, best as place_best_with, placements};
pub use crate::runtime::Random;
pub use crate::schedule::Span;
pub use crate::search::{Search, Sequences, State, greedy};

use std::borrow::Cow;
use std::time::{Duration, Instant};

use crate::explain::{Ends, Outcome};
use crate::list::Stint;
use crate::model::{Fen, Instance, Job, Malformed, Pieces, Placement, SetupMatrix, Shop, Tick};
use crate::plant::{Groups, Limit, Master, Model, Setups};
use crate::runtime::{Options, Timer};
use crate::schedule::{Lines, Occupation};

/// The instance with its objective's weights applied to its costs.
pub fn weighted(instance: &Instance) -> Result<Instance, Malformed> {
    instance.weighted().map(Cow::into_owned)
}

/// The capacity LP's bounds for a weighted problem, which no plan's cost caps: after each of some rounds of the
/// first-order method, and of HiGHS. Empty if no priority rule schedules every promised job.
pub fn capacity_bounds(
    instance: &Instance,
    dag: &Dag,
    buckets: usize,
    steps: f64,
) -> Result<Vec<Fen>, String> {
    let options = Options::default();
    let timer =
        Timer { started: Instant::now(), limit: Duration::from_secs(86_400), cancel: &options.cancel };
    let setting = Setting::new(instance, dag, &options);
    let mut drafts = setting.rules().filter_map(|recipe| Draft::new(&setting, recipe, "", &|| false));
    let Some(known) = drafts.find(|draft| draft.missing == 0) else { return Ok(Vec::new()) };

    let chains = Chains::new(instance, dag);
    let groups = Groups::new(instance);
    let model = Model::new(&setting, &chains, &groups, &known.steps, buckets, Setups::Least);
    let mut master = Master::new(&model, &known, timer, options.seed);

    let mut bounds = Vec::new();
    for iterations in [0, 5, 30] {
        master.approximate(1.0, Stint { iterations, until: f64::INFINITY });
        bounds.extend(master.bound(steps, f64::INFINITY));
    }
    master.solve_linear(Limit { time: timer.limit, nodes: 0 })?;
    bounds.extend(master.bound(steps, f64::INFINITY));
    Ok(bounds)
}

/// The last tick at which a job may end.
pub fn latest_end(instance: &Instance, job: &Job) -> Tick {
    instance.latest_end(job)
}

/// Whether two families need no changeover between them on a machine, and the same ones to and from all others.
pub fn interchangeable(shop: &Shop, machine: usize, family: usize, other: usize) -> bool {
    shop.interchangeable(machine, family, other)
}

/// Changeovers that take no time.
pub fn free_setups(families: usize) -> SetupMatrix {
    SetupMatrix::free(families)
}

/// Changeovers that depend only on the family that comes next.
pub fn sequence_independent(ticks: Vec<Tick>) -> SetupMatrix {
    SetupMatrix::sequence_independent(ticks)
}

/// The time that an operation takes on a machine.
pub fn span_of(occupation: &Occupation, machine: usize) -> Span {
    occupation.span(machine)
}

/// The first gap of a machine, from `gap` on, that may have `least` open ticks.
pub fn gap_from(lines: &Lines, machine: usize, gap: usize, least: Tick) -> usize {
    lines.gap_from(machine, gap, least)
}

/// Changes the operations on a machine directly.
pub fn edit_line(lines: &mut Lines, shop: &Shop, machine: usize, change: impl FnOnce(&mut Vec<Occupation>)) {
    lines.edit(shop, machine, change);
}

/// The lines with interchangeable operations of zero duration in a fixed order.
pub fn with_ties_sorted(lines: &Lines) -> Lines {
    lines.with_ties_sorted()
}

/// A placement as an explanation shows it.
pub fn outcome_of(placement: &Placement) -> Outcome {
    Outcome::of(placement)
}

/// The earliest and the cheapest placement of a front.
pub fn ends_of(front: &[Placement]) -> Option<Ends> {
    Ends::of(front)
}

/// Random pieces that fit in a duration, half of the time as long as they can be.
pub fn random_pieces(r: &mut Random, duration: Tick) -> Pieces {
    let per_tick = 1 + r.below(4);
    let slack = r.below(per_tick);
    let units = duration as usize * per_tick - slack;
    let count = 1 + r.below(units.min(1 + duration as usize / 2));
    let each = if r.chance(0.5) { units / count } else { 1 + r.below(units / count) };
    Pieces { count: count as u32, each: each as u32, per_tick: per_tick as u32, slack: slack as u32 }
}
