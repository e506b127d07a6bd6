//! Exact feasibility of a few jobs by enumeration.
//!
//! Operations are appended one by one, each as early as the last one on its machine and its part allow.
//! Ends grow with starts, so whatever can be kept can be kept that way. Of two partial plans with the same
//! operations done, the same families on the machines and the parts at the same plants, one that is in
//! nothing better than the other is dropped, and so are the many orders that lead to one partial plan.

use std::collections::BTreeMap;

use super::Limits;
use crate::model::{Fen, Fixed, Instance, Job, Machine, Mode, Tick, Window, earliest_span, windows};

/// Partial plans looked at for one answer.
const NODES_MAX: usize = 60_000;
/// Partial plans between two looks at the clock.
const NODES_PER_LOOK: usize = 64;
/// Partial plans kept for comparison with others of the same kind.
const PEERS_MAX: usize = 200;

/// What the enumeration found out.
pub enum Answer {
    /// The jobs can be kept: this way.
    Kept(Vec<Vec<Fixed>>),
    /// No plan of these jobs alone keeps them all.
    Impossible,
    /// Neither within the limits.
    Open,
}

/// Where a job stands in a partial plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Part {
    done: usize,
    ready: Tick,
    plant: Option<usize>,
    charge: Fen,
}

/// Where a machine stands in a partial plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Line {
    free: Tick,
    family: Option<usize>,
}

/// What has to be equal for two partial plans to be compared: operations done and plants by job, families by
/// machine.
type Kind = (Vec<(usize, Option<usize>)>, Vec<Option<usize>>);

/// The state of an exhaustive search.
pub struct Enumeration<'a> {
    instance: &'a Instance,
    limits: &'a Limits<'a>,
    windows: Vec<Vec<Vec<Option<Window>>>>,
    /// By job: one just like it that comes before it.
    twins: Vec<Option<usize>>,
    parts: Vec<Part>,
    lines: Vec<Line>,
    places: Vec<Vec<Fixed>>,
    peers: BTreeMap<Kind, Vec<Vec<Tick>>>,
    nodes: usize,
    spent: bool,
}

impl<'a> Enumeration<'a> {
    /// Decides whether all jobs of the instance can be kept.
    pub fn decide(instance: &'a Instance, limits: &'a Limits<'a>) -> Answer {
        let of_job = |job: &Job| {
            let latest = job.deadline.unwrap_or(instance.horizon).min(instance.horizon);
            windows(&instance.shop, job, latest)
        };
        let part = |job: &Job| Part { done: 0, ready: job.release, plant: job.origin, charge: 0 };
        let line = |m: &Machine| Line { free: 0, family: m.initial_family };
        let mut all = Enumeration {
            instance,
            limits,
            windows: instance.jobs.iter().map(of_job).collect(),
            twins: (0..instance.jobs.len()).map(|j| twin(instance, j)).collect(),
            parts: instance.jobs.iter().map(part).collect(),
            lines: instance.shop.machines.iter().map(line).collect(),
            places: vec![Vec::new(); instance.jobs.len()],
            peers: BTreeMap::new(),
            nodes: 0,
            spent: false,
        };
        match all.append() {
            true => Answer::Kept(all.places),
            false if all.spent => Answer::Open,
            false => Answer::Impossible,
        }
    }

    /// Whether the partial plan can be completed.
    fn append(&mut self) -> bool {
        self.nodes += 1;
        self.spent |=
            self.nodes > NODES_MAX || (self.nodes.is_multiple_of(NODES_PER_LOOK) && self.limits.spent());
        let open = |j: &usize| self.parts[*j].done < self.instance.jobs[*j].ops.len();
        let open: Vec<usize> = (0..self.parts.len()).filter(open).collect();
        if open.is_empty() {
            return true;
        }
        if self.spent || !open.iter().all(|&j| self.has_hope(j)) || self.is_dominated() {
            return false;
        }
        // Of jobs that are alike it is all the same which begins first.
        let begun = |j: &usize| self.twins[*j].is_none_or(|twin| self.parts[twin].done > 0);
        let mut branches: Vec<Branch> =
            open.into_iter().filter(begun).flat_map(|j| self.branches(j)).collect();
        // Who ends first leaves most behind.
        branches.sort_by_key(|branch| (branch.end, branch.job));
        for branch in branches {
            let before = (self.parts[branch.job], self.lines[branch.machine]);
            self.take(&branch);
            if self.append() {
                return true;
            }
            (self.parts[branch.job], self.lines[branch.machine]) = before;
            self.places[branch.job].pop();
        }
        false
    }

    /// Whether a job's next operation could still end in time on some machine. Without a changeover: another
    /// job that comes between may bring the machine to its family, long before.
    fn has_hope(&self, j: usize) -> bool {
        let (job, part) = (&self.instance.jobs[j], self.parts[j]);
        let op = &job.ops[part.done];
        op.modes.iter().zip(&self.windows[j][part.done]).any(|(mode, window)| {
            let from = self.from(j, mode);
            window.is_some_and(|w| earliest_span(&self.instance.shop, op, mode, from, w.latest_end).is_some())
        })
    }

    /// When both a mode's machine and the part are there.
    fn from(&self, j: usize, mode: &Mode) -> Tick {
        let (shop, part) = (&self.instance.shop, self.parts[j]);
        let there = shop.machines[mode.machine].plant;
        let travel = part.plant.map_or(0, |p| shop.transport[p][there]);
        (part.ready + self.instance.jobs[j].wait_before(part.done) + travel)
            .max(mode.earliest)
            .max(self.lines[mode.machine].free)
    }

    fn take(&mut self, branch: &Branch) {
        let op = &self.instance.jobs[branch.job].ops[self.parts[branch.job].done];
        let plant = Some(self.instance.shop.machines[branch.machine].plant);
        let line = &mut self.lines[branch.machine];
        line.free = branch.end;
        // Without memory any family will do, and partial plans compare; with none the next changeover would be free.
        let matrix = &self.instance.shop.setups[self.instance.shop.machines[branch.machine].setup];
        line.family = Some(if matrix.is_sequence_dependent() { op.family } else { 0 });
        let done = self.parts[branch.job].done + 1;
        self.parts[branch.job] = Part { done, ready: branch.end, plant, charge: branch.charge };
        self.places[branch.job].push(Fixed { machine: branch.machine, start: branch.start });
    }

    /// The ways to append a job's next operation that leave it a chance.
    fn branches(&self, j: usize) -> impl Iterator<Item = Branch> + '_ {
        let modes = &self.instance.jobs[j].ops[self.parts[j].done].modes;
        (0..modes.len())
            .filter_map(move |i| self.branch(j, &modes[i], self.windows[j][self.parts[j].done][i]?))
    }

    fn branch(&self, j: usize, mode: &Mode, window: Window) -> Option<Branch> {
        let (job, shop, part) = (&self.instance.jobs[j], &self.instance.shop, self.parts[j]);
        let (op, line) = (&job.ops[part.done], self.lines[mode.machine]);
        let there = shop.machines[mode.machine].plant;
        let trip = part.plant.map_or(0, |p| shop.trip_charge(p, there));
        let charge = part.charge + trip + mode.charge;
        if job.budget.is_some_and(|budget| charge > budget) {
            return None;
        }
        let from = self.from(j, mode);
        let work = shop.setup_ticks(mode.machine, line.family, op.family) + mode.duration;
        let calendar = &shop.machines[mode.machine].calendar;
        let (start, end) = match op.fixed {
            None => calendar.earliest(from, work, op.pause(mode), window.latest_end)?,
            Some(fixed) if from > fixed.start => return None,
            Some(fixed) => (fixed.start, calendar.finish(fixed.start, work, op.pause(mode))?),
        };
        (end <= window.latest_end).then_some(Branch { job: j, machine: mode.machine, start, end, charge })
    }

    /// Whether another partial plan of the same kind was in nothing worse, and failed; remembers this one.
    fn is_dominated(&mut self) -> bool {
        let done = self.parts.iter().map(|part| (part.done, part.plant)).collect();
        let kind = (done, self.lines.iter().map(|line| line.family).collect());
        let mut here: Vec<Tick> = self.parts.iter().flat_map(|part| [part.ready, part.charge]).collect();
        here.extend(self.lines.iter().map(|line| line.free));
        let peers = self.peers.entry(kind).or_default();
        let beats = |a: &[Tick], b: &[Tick]| a.iter().zip(b).all(|(a, b)| a <= b);
        if peers.iter().any(|peer| beats(peer, &here)) {
            return true;
        }
        peers.retain(|peer| !beats(&here, peer));
        if peers.len() < PEERS_MAX {
            peers.push(here);
        }
        false
    }
}

/// The last job before this one that differs from it in nothing but its name.
fn twin(instance: &Instance, j: usize) -> Option<usize> {
    let job = &instance.jobs[j];
    let alike = |other: &Job| Job { id: job.id.clone(), ..other.clone() } == *job;
    (0..j).rev().find(|&i| alike(&instance.jobs[i]))
}

/// One way to append an operation.
struct Branch {
    job: usize,
    machine: usize,
    start: Tick,
    end: Tick,
    charge: Fen,
}
