//! Private parts of the solver, for the tests in `tests/it`. Not a stable interface.
//!
//! A unit test that reached them would make the compiler optimise the solver a second time.
//! Most functions here forward to private methods of public types.

pub use crate::bound::{Backlog, Bound, Capacity, Chains, slot_count, with_implied_deadlines};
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

use crate::explain::{Ends, Outcome};
use crate::model::{Instance, Job, Malformed, Pieces, Placement, SetupMatrix, Shop, Tick};
use crate::schedule::{Lines, Occupation};

pub fn weighted(instance: &Instance) -> Result<Instance, Malformed> {
    instance.weighted().map(Cow::into_owned)
}

pub fn latest_end(instance: &Instance, job: &Job) -> Tick {
    instance.latest_end(job)
}

pub fn interchangeable(shop: &Shop, machine: usize, family: usize, other: usize) -> bool {
    shop.interchangeable(machine, family, other)
}

pub fn free_setups(families: usize) -> SetupMatrix {
    SetupMatrix::free(families)
}

pub fn sequence_independent(ticks: Vec<Tick>) -> SetupMatrix {
    SetupMatrix::sequence_independent(ticks)
}

pub fn span_of(occupation: &Occupation, machine: usize) -> Span {
    occupation.span(machine)
}

pub fn gap_from(lines: &Lines, machine: usize, gap: usize, least: Tick) -> usize {
    lines.gap_from(machine, gap, least)
}

pub fn edit_line(lines: &mut Lines, shop: &Shop, machine: usize, change: impl FnOnce(&mut Vec<Occupation>)) {
    lines.edit(shop, machine, change);
}

pub fn with_ties_sorted(lines: &Lines) -> Lines {
    lines.with_ties_sorted()
}

pub fn outcome_of(placement: &Placement) -> Outcome {
    Outcome::of(placement)
}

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
