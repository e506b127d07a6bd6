//! Construction heuristics: first come, first served, and job-by-job insertion.

use super::state::State;
use crate::model::{Chain, Fen, Fixed, Instance, Job, Mode, Op, Plan, Step, Tick};
use crate::place::Placer;
use crate::schedule::{Key, Lines, Occupation, Span};
use crate::sort::CompactSort;

/// Jobs inserted between two calls of `stop`.
const JOBS_PER_CHECK: usize = 16;

/// The first-come, first-served plan, as a baseline for comparisons.
pub fn first_come(instance: &Instance) -> Plan {
    State::load(instance, first_come_chains(instance, &|| false)).plan()
}

/// Schedules jobs in order of release. Each operation takes its own cheapest gap among those that leave the successor's
/// setup unchanged. Rejected jobs, and all that remain when `stop` returns true, have no chain.
pub(crate) fn first_come_chains(instance: &Instance, stop: &dyn Fn() -> bool) -> Vec<Chain> {
    let mut lines = Lines::new(&instance.shop);
    let mut chains = vec![None; instance.jobs.len()];
    let mut order: Vec<usize> = (0..instance.jobs.len()).collect();
    order.compact_sort_by_key(|&j| (instance.jobs[j].release, instance.jobs[j].due));
    for (i, j) in order.into_iter().enumerate() {
        if i.is_multiple_of(JOBS_PER_CHECK) && stop() {
            break;
        }
        let job = &instance.jobs[j];
        let mut put: Vec<(usize, usize)> = Vec::new();
        let mut chain = Vec::new();
        let (mut ready, mut at, mut total) = (job.release, job.origin, 0);
        for k in 0..job.ops.len() {
            let Some((cost, position, step)) = cheapest_slot(instance, &lines, job, k, ready, at) else {
                break;
            };
            let (key, Step { machine, start, end, .. }) = (Key { job: j as u32, op: k as u32 }, step);
            lines.put(&instance.shop, machine, position, Occupation::of(&job.ops[k], key, step));
            put.push((machine, position));
            chain.push(Fixed { machine, start });
            (ready, at, total) = (end, Some(instance.shop.machines[machine].plant), total + cost);
        }
        let is_feasible = chain.len() == job.ops.len() && job.deadline.is_none_or(|d| ready <= d);
        if is_feasible && job.rejection_cost.is_none_or(|penalty| 2 * total <= 3 * penalty) {
            chains[j] = Some(chain);
        } else {
            put.into_iter().rev().for_each(|(machine, at)| _ = lines.take(&instance.shop, machine, at));
        }
    }
    chains
}

/// The cheapest slot for operation `k` of a part that is `ready` at plant `at`: its cost, position on the machine and times.
fn cheapest_slot(
    instance: &Instance,
    lines: &Lines,
    job: &Job,
    k: usize,
    ready: Tick,
    at: Option<usize>,
) -> Option<(Fen, usize, Step)> {
    let (op, shop) = (&job.ops[k], &instance.shop);
    let slots = op.modes.iter().filter_map(|mode| {
        let machine = &shop.machines[mode.machine];
        let from = job.ready_at(shop, k, at.map(|plant| (ready, plant)), machine.plant).max(mode.earliest);
        let (position, step) = first_slot(instance, lines, op, mode, from)?;
        let trip = at.map_or(0, |plant| shop.transport_cost[plant][machine.plant]);
        let cost = mode.cost + step.setup * machine.setup_cost_per_tick + trip + job.tardiness(step.end);
        Some((cost, position, step))
    });
    slots.min_by_key(|&(cost, _, step)| (cost, step.end))
}

/// The earliest slot on the mode's machine that leaves the successor's changeover unchanged: its position and times.
fn first_slot(instance: &Instance, lines: &Lines, op: &Op, mode: &Mode, from: Tick) -> Option<(usize, Step)> {
    let shop = &instance.shop;
    let line = lines.on(mode.machine);
    for at in line.partition_point(|o| o.end <= from)..=line.len() {
        let before = at.checked_sub(1).map(|i| &line[i]);
        let open =
            before.map_or(from, |o| o.free_for(shop, mode.machine, op.family, mode.duration).max(from));
        let close = line.get(at).map_or(instance.horizon, |o| o.start);
        let setup = shop.setup_ticks(mode.machine, before.map(|o| o.family as usize), op.family);
        let same =
            |o: &Occupation| shop.setup_ticks(mode.machine, Some(op.family), o.family as usize) == o.setup;
        if line.get(at).is_none_or(same) {
            let span = Span::of(op, mode, setup);
            if let Some((start, end)) = lines.usage().earliest(shop, &span, open, close) {
                return Some((at, Step { machine: mode.machine, start, end, setup }));
            }
        }
    }
    None
}

/// Inserts each unscheduled job at its cheapest placement, in the given order, until `stop` returns true.
pub fn insert_all(state: &mut State<'_>, placer: &mut Placer, order: &[usize], stop: &dyn Fn() -> bool) {
    for (i, &j) in order.iter().enumerate() {
        if i.is_multiple_of(JOBS_PER_CHECK) && stop() {
            return;
        }
        if !state.contains(j) {
            state.insert_best(placer, j, state.rejection_penalty(j));
        }
    }
}

/// How many jobs of the insertion order are frozen or promised.
pub(crate) fn mandatory_count(instance: &Instance, order: &[usize]) -> usize {
    order.partition_point(|&j| instance.jobs[j].is_mandatory())
}

/// Jobs in the order in which construction takes them: frozen, then promised, then by release.
pub fn insertion_order(instance: &Instance) -> Vec<usize> {
    let mut order: Vec<usize> = (0..instance.jobs.len()).collect();
    order.sort_by_cached_key(|&j| {
        let job = &instance.jobs[j];
        let frozen = job.ops.iter().filter_map(|op| op.fixed).map(|f| f.start).min();
        (frozen.is_none(), frozen, job.rejection_cost.is_some(), job.release, job.due)
    });
    order
}

/// The chains of the jobs whose operations are all frozen.
pub fn frozen_chains(instance: &Instance) -> Vec<Chain> {
    instance.jobs.iter().map(|job| job.ops.iter().map(|op| op.fixed).collect()).collect()
}
