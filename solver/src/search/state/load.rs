//! Plan repair: builds a valid plan from placements that may conflict.
//!
//! Each operation is put at its given machine and start. Jobs that violate a constraint or overlap another job are dropped.

use super::State;
use crate::model::{Assignment, Chain, Instance, Plan, Step, Tick, chains_of};
use crate::schedule::{Occupation, Span, Usage, raw_occupation};

/// An operation that cannot run at its given start: its machine or a resource is unavailable, or it overlaps `early`.
struct Clash {
    machine: usize,
    late: Occupant,
    early: Option<Occupant>,
}

#[derive(Clone, Copy)]
struct Occupant {
    job: usize,
    fixed: bool,
}

impl Occupant {
    fn of(o: &Occupation) -> Occupant {
        Occupant { job: o.key.job as usize, fixed: o.fixed }
    }
}

impl<'a> State<'a> {
    /// The feasible part of `chains`. Starts are kept, and setups and ends are recomputed. A job that violates a constraint
    /// or overlaps frozen work is dropped.
    pub fn load(instance: &'a Instance, mut chains: Vec<Chain>) -> State<'a> {
        loop {
            let mut state = State::empty(instance);
            let clashes = state.fill_lines(&chains);
            let mut offenders: Vec<usize> = clashes
                .iter()
                .map(|clash| match clash.early {
                    Some(early) if clash.late.fixed && !early.fixed => early.job,
                    _ => clash.late.job,
                })
                .collect();
            offenders.extend(state.broken_chains(&chains));
            if offenders.is_empty() {
                state.schedule_all(&chains);
                return state;
            }
            offenders.into_iter().for_each(|j| chains[j] = None);
        }
    }

    /// [`State::load`] for the chains of a plan.
    pub fn from_plan(instance: &'a Instance, plan: &Plan) -> State<'a> {
        State::load(instance, chains_of(instance, plan))
    }

    /// Adopts as many `wanted` chains as are compatible with the feasible `current` ones. A job whose wanted chain causes a
    /// violation keeps its current chain.
    pub(crate) fn with_hint(instance: &'a Instance, current: &[Chain], mut wanted: Vec<Chain>) -> State<'a> {
        let mut moved: Vec<usize> = (0..current.len()).filter(|&j| wanted[j] != current[j]).collect();
        while !moved.is_empty() {
            let mut state = State::empty(instance);
            let clashes = state.fill_lines(&wanted);
            let broken: Vec<usize> = state.broken_chains(&wanted).collect();
            if clashes.is_empty() && broken.is_empty() {
                state.schedule_all(&wanted);
                return state;
            }
            let is_moved = |j: &usize| moved.binary_search(j).is_ok();
            let blocking = clashes.iter().filter_map(|clash| {
                [Some(clash.late), clash.early]
                    .into_iter()
                    .flatten()
                    .map(|occupant| occupant.job)
                    .find(is_moved)
            });
            let mut back: Vec<usize> = blocking.chain(broken.iter().copied().filter(is_moved)).collect();
            if back.is_empty() {
                // An unmoved job became infeasible because its predecessor, and so its changeover, changed. Revert the moves
                // on its machines.
                let affected = clashes
                    .iter()
                    .map(|clash| clash.machine)
                    .chain(broken.iter().flat_map(|&j| current[j].iter().flatten().map(|at| at.machine)));
                let affected: Vec<usize> = affected.collect();
                let touches = |chain: &Chain| chain.iter().flatten().any(|at| affected.contains(&at.machine));
                back.extend(moved.iter().copied().filter(|&j| touches(&wanted[j]) || touches(&current[j])));
            }
            if back.is_empty() {
                break;
            }
            back.iter().for_each(|&j| wanted[j].clone_from(&current[j]));
            moved.retain(|j| !back.contains(j));
        }
        State::load(instance, current.to_vec())
    }

    /// The jobs whose steps violate the job's own constraints.
    fn broken_chains<'c>(&'c self, chains: &'c [Chain]) -> impl Iterator<Item = usize> + 'c {
        (0..chains.len()).filter(|&j| chains[j].is_some() && !self.is_feasible(j))
    }

    fn schedule_all(&mut self, chains: &[Chain]) {
        for job in (0..chains.len()).filter(|&job| chains[job].is_some()) {
            self.cost += self.machine_cost(job);
            self.set_scheduled(job);
        }
        self.journal.clear();
    }

    /// The chains in the order of their starts on each machine, every operation as early as that order
    /// allows. Jobs that then miss a deadline or run out of open time are left out.
    pub(crate) fn retimed(instance: &Instance, chains: Vec<Chain>) -> Vec<Chain> {
        State::timed_from(instance, chains, |_| 0)
    }

    /// The same, but no operation starts earlier than before, so only those behind a conflict move.
    pub(crate) fn delayed(instance: &Instance, chains: Vec<Chain>) -> Vec<Chain> {
        State::timed_from(instance, chains, |start| start)
    }

    fn timed_from(instance: &Instance, mut chains: Vec<Chain>, earliest: fn(Tick) -> Tick) -> Vec<Chain> {
        loop {
            let mut order: Vec<(Tick, usize, usize)> = Vec::new();
            for (j, chain) in chains.iter().enumerate() {
                order.extend(chain.iter().flatten().enumerate().map(|(k, at)| (at.start, j, k)));
            }
            order.sort_unstable();
            let mut timed = chains.clone();
            let mut ends: Vec<(Tick, usize)> = vec![(0, 0); instance.jobs.len()];
            let mut lasts: Vec<(Tick, Option<usize>)> = vec![(0, None); instance.shop.machines.len()];
            let mut usage = Usage::new(&instance.shop);
            let mut offenders = Vec::new();
            for (was, j, k) in order {
                let Some(at) = timed[j].as_mut().map(|chain| &mut chain[k]) else { continue };
                let before = (k > 0).then_some(ends[j]);
                let (free, family) = lasts[at.machine];
                let last = (free.max(earliest(was)), family);
                match first_span(instance, &mut usage, (j, k), at.machine, before, last, was) {
                    Some((start, end)) => {
                        at.start = start;
                        ends[j] = (end, instance.shop.machines[at.machine].plant);
                        lasts[at.machine] = (end, Some(instance.jobs[j].ops[k].family));
                    }
                    None => offenders.push(j),
                }
            }
            if offenders.is_empty() {
                return timed;
            }
            offenders.into_iter().for_each(|j| chains[j] = None);
        }
    }

    /// Fills the lines and computes setups and ends. Returns the operations that overlap or cannot run.
    fn fill_lines(&mut self, chains: &[Chain]) -> Vec<Clash> {
        let mut clashes = Vec::new();
        for (j, chain) in chains.iter().enumerate() {
            for (k, at) in chain.iter().flatten().enumerate() {
                let a = Assignment { job: j, op: k, machine: at.machine, start: at.start, end: at.start };
                let occupation = raw_occupation(&self.instance.jobs[j], &a);
                self.lines.line_mut(at.machine).push(occupation);
            }
        }
        for m in 0..self.lines.machines() {
            self.lines.line_mut(m).sort_by_key(|o| (o.start, o.work > 0, !o.fixed, o.key));
            for at in 0..self.lines.on(m).len() {
                let Ok(o) = self.lines.recomputed(&self.instance.shop, m, at) else {
                    let late = Occupant::of(&self.lines.on(m)[at]);
                    clashes.push(Clash { machine: m, late, early: None });
                    continue;
                };
                self.lines.line_mut(m)[at] = o;
                let flat = self.base[o.key.job as usize] + o.key.op;
                self.steps[flat as usize] = Step { machine: m, start: o.start, end: o.end, setup: o.setup };
                let before = at.checked_sub(1).map(|i| self.lines.on(m)[i]);
                let free = |b: &Occupation| b.free_for(&self.instance.shop, m, o.family as usize, o.work);
                if let Some(before) = before.filter(|before| free(before) > o.start) {
                    let (late, early) = (Occupant::of(&o), Some(Occupant::of(&before)));
                    clashes.push(Clash { machine: m, late, early });
                }
            }
        }
        self.acquire_resources(&mut clashes);
        clashes
    }

    /// Acquires resources, for frozen work first and then by start. An operation that gets none is added to `clashes`.
    fn acquire_resources(&mut self, clashes: &mut Vec<Clash>) {
        if self.instance.shop.resources.is_empty() {
            return;
        }
        let mut order: Vec<(bool, Tick, usize, usize)> = Vec::new();
        for m in 0..self.lines.machines() {
            let line = self.lines.on(m).iter().enumerate().filter(|(_, o)| o.needs != 0);
            order.extend(line.map(|(at, o)| (!o.fixed, o.start, m, at)));
        }
        order.sort_unstable();
        for (_, _, m, at) in order {
            if self.lines.hold_if_free(&self.instance.shop, m, at).is_err() {
                let late = Occupant::of(&self.lines.on(m)[at]);
                clashes.push(Clash { machine: m, late, early: None });
            }
        }
    }

    /// Whether a job's steps satisfy the job's own constraints.
    fn is_feasible(&self, j: usize) -> bool {
        let (job, shop) = (&self.instance.jobs[j], &self.instance.shop);
        let (mut at, mut end, mut charge) = (job.origin, job.release, 0);
        for (k, (op, step)) in job.ops.iter().zip(self.steps_of(j)).enumerate() {
            let there = shop.machines[step.machine].plant;
            let ready = job.ready_at(shop, k, at.map(|here| (end, here)), there);
            charge += at.map_or(0, |here| shop.trip_charge(here, there));
            let Some(mode) = op.mode_on(step.machine) else { return false };
            let moved = op.fixed.is_some_and(|f| (f.machine, f.start) != (step.machine, step.start));
            if moved || step.start < ready.max(mode.earliest) {
                return false;
            }
            charge += mode.charge;
            (at, end) = (Some(there), step.end);
        }
        job.deadline.is_none_or(|d| end <= d) && job.budget.is_none_or(|budget| charge <= budget)
    }
}

/// The earliest start and end of an operation after `last` on its machine, whose resources it then acquires. A frozen
/// operation starts at `was`. `None` if it does not fit in time.
fn first_span(
    instance: &Instance,
    usage: &mut Usage,
    (j, k): (usize, usize),
    machine: usize,
    before: Option<(Tick, usize)>,
    last: (Tick, Option<usize>),
    was: Tick,
) -> Option<(Tick, Tick)> {
    let (job, shop) = (&instance.jobs[j], &instance.shop);
    let (op, there) = (&job.ops[k], shop.machines[machine].plant);
    let mode = op.mode_on(machine)?;
    let from = job.ready_at(shop, k, before, there).max(last.0).max(mode.earliest);
    let setup = shop.setup_ticks(machine, last.1, op.family);
    let span = Span::of(op, mode, setup);
    let latest = if k + 1 == job.ops.len() { job.deadline.unwrap_or(Tick::MAX) } else { Tick::MAX };
    let found = match op.fixed {
        Some(_) => (was, usage.end_at(shop, &span, was).filter(|_| from <= was)?),
        None => usage.earliest(shop, &span, from, latest)?,
    };
    usage.acquire(shop, &span, found);
    Some(found)
}
