//! Neighbourhoods for fix and optimise: a few stretches of related machines, with the rest of the plan fixed.

use std::collections::BTreeSet;

use super::scope::{Node, Route, Scope, Segment};
use crate::random::Random;
use crate::state::State;
use crate::{Fen, Fixed, Tick};

/// Most operations that are freed on one machine.
const STRETCH_MAX: usize = 6;
/// Most rejected jobs that may come in.
const INVITED_MAX: usize = 3;

/// A random neighbourhood of about `size` operations, and the objective of the current plan in its model.
pub(super) fn around(state: &State<'_>, size: usize, random: &mut Random) -> (Scope, Fen) {
    let instance = state.instance;
    let mut scope = Scope { move_cost: state.stay_weight(), ..Scope::default() };
    let mut free = BTreeSet::new();
    let seed = random.below(instance.jobs.len());
    let mut open = Vec::new();
    (0..instance.jobs[seed].ops.len()).for_each(|k| add_related(state, (seed, k), &mut open));
    while free.len() < size && scope.segments.len() < size && !open.is_empty() {
        let (machine, at) = open.swap_remove(random.below(open.len()));
        if scope.segments.contains_key(&machine) {
            continue;
        }
        let (line, length) = (state.lines.on(machine), 2 + random.below(STRETCH_MAX - 1));
        let first = line.partition_point(|o| o.start < at).saturating_sub(random.below(length));
        let stretch = first..line.len().min(first + length);
        for o in &line[stretch.clone()] {
            let key = (o.key.job as usize, o.key.op as usize);
            free.insert(key);
            add_related(state, key, &mut open);
        }
        scope.segments.insert(machine, segment(state, machine, stretch));
    }
    let mut jobs: BTreeSet<usize> = free.iter().map(|&(job, _)| job).collect();
    let may_come = |&j: &usize| {
        let job = &instance.jobs[j];
        !state.keeps(j)
            && job.rejection_cost.is_some()
            && job.ops.iter().all(|op| op.modes.iter().any(|mode| scope.segments.contains_key(&mode.machine)))
            && scope.nodes(instance, job).iter().all(|nodes| !nodes.is_empty())
    };
    jobs.extend((seed..instance.jobs.len()).chain(0..seed).filter(may_come).take(INVITED_MAX));
    let end = |j: usize| state.steps_of(j).last().filter(|_| state.keeps(j)).map_or(0, |step| step.end);
    scope.makespan = (0..instance.jobs.len()).filter(|j| !jobs.contains(j)).map(end).max().unwrap_or(0);
    let mut objective =
        instance.objective.makespan * jobs.iter().map(|&j| end(j)).fold(scope.makespan, Tick::max);
    for j in jobs {
        let route = route(state, &scope, j, &free);
        let places = state
            .steps_of(j)
            .iter()
            .map(|s| state.keeps(j).then_some(Fixed { machine: s.machine, start: s.start }));
        let moved =
            route.homes.iter().zip(places).filter(|(home, place)| home.is_some() && *home != place).count();
        objective += scope.move_cost * moved as Fen;
        objective += if state.keeps(j) { state.column_cost(j) } else { route.rejection_cost.unwrap_or(0) };
        scope.routes.push(route);
    }
    (scope, objective)
}

/// Adds the machines and times to which an operation could move, and those of the rest of its job.
fn add_related(state: &State<'_>, (j, k): (usize, usize), open: &mut Vec<(usize, Tick)>) {
    let (job, steps) = (&state.instance.jobs[j], if state.keeps(j) { state.steps_of(j) } else { &[] });
    let at = steps.get(k).map_or(job.release, |step| step.start);
    open.extend(job.ops[k].modes.iter().map(|mode| (mode.machine, at)));
    open.extend(steps.iter().map(|step| (step.machine, step.start)));
}

/// The time between the neighbours of a stretch of operations.
fn segment(state: &State<'_>, m: usize, stretch: std::ops::Range<usize>) -> Segment {
    let (machine, line) = (&state.instance.shop.machines[m], state.lines.on(m));
    let (before, after) = (line[..stretch.start].last(), line.get(stretch.end));
    let (from, until) = (before.map_or(0, |o| o.end), after.map_or(Tick::MAX, |o| o.start));
    // An idle machine may have months of windows.
    let busy = machine.calendar.window_from(line[..stretch.end].last().map_or(0, |o| o.end));
    let windows = machine.calendar.windows().iter().take(busy + STRETCH_MAX);
    Segment {
        windows: windows.map(|w| (w.0.max(from), w.1.min(until))).filter(|w| w.0 < w.1).collect(),
        family: before.map(|o| o.family as usize).or(machine.initial_family),
        follower: after.map(|o| (o.family as usize, o.setup)),
    }
}

fn route(state: &State<'_>, scope: &Scope, j: usize, free: &BTreeSet<(usize, usize)>) -> Route {
    let mut job = state.instance.jobs[j].clone();
    let steps = state.steps_of(j);
    let pinned: Vec<usize> =
        (0..steps.len()).filter(|&k| state.keeps(j) && !free.contains(&(j, k))).collect();
    for &k in &pinned {
        job.ops[k].fixed = Some(Fixed { machine: steps[k].machine, start: steps[k].start });
    }
    let mut nodes = scope.nodes(state.instance, &job);
    for &k in &pinned {
        let step = steps[k];
        let setup_cost = step.setup * state.instance.shop.machines[step.machine].setup_cost_per_tick;
        nodes[k] = Vec::from_iter(job.ops[k].mode_on(step.machine).map(|mode| Node {
            machine: step.machine,
            family: job.ops[k].family,
            windows: None,
            start: (step.start, step.start),
            end: (step.end, step.end),
            length: step.end - step.start,
            cost: mode.cost + setup_cost,
            charge: mode.charge,
        }));
    }
    let may_leave = !state.keeps(j) || job.ops.iter().all(|op| op.fixed.is_none());
    Route {
        job: j,
        rejection_cost: job.rejection_cost.filter(|_| may_leave),
        nodes,
        homes: state.homes(j).to_vec(),
    }
}
