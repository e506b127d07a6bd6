//! The plan verifier: an independent implementation of the exchange format's constraints.
//!
//! The verifier shares no code with the search, not even the calendar's binary search, so that one bug cannot affect both.
//! It favours simplicity over speed.

use std::borrow::Cow;
use std::collections::HashSet;
use std::fmt;

use crate::model::{
    Assignment, During, Instance, Link, Overlap, Pieces, Plan, Priced, Problem, TICK_MAX, Tick,
};

/// A rule that a plan breaks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Index of the job concerned, if it is one job.
    pub job: Option<usize>,
    /// Index of the operation concerned, if it is one operation.
    pub op: Option<usize>,
    /// A description that names the jobs and machines.
    pub what: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.what)
    }
}

/// Where an occupation of `work` open ticks from `start` ends, walking the windows one by one.
fn end_by_walking(windows: &[(Tick, Tick)], start: Tick, work: Tick, splittable: bool) -> Option<Tick> {
    let mut left = work;
    let mut at = start;
    let mut begun = false;
    let first = windows.partition_point(|w| w.1 <= start);
    for &(open, close) in &windows[first..] {
        if !begun {
            if start < open {
                return None;
            }
            begun = true;
        } else {
            if !splittable {
                return None;
            }
            at = open;
        }
        if left <= close - at {
            return Some(at + left);
        }
        left -= close - at;
    }
    None
}

/// The same for work that ends in pieces: first the head, then as many pieces as each window holds.
fn end_of_pieces(windows: &[(Tick, Tick)], start: Tick, work: Tick, pieces: Pieces) -> Option<Tick> {
    let [count, each, per_tick, slack] =
        [pieces.count, pieces.each, pieces.per_tick, pieces.slack].map(i128::from);
    let first = windows.partition_point(|w| w.1 <= start);
    if windows.get(first)?.0 > start {
        return None;
    }
    let mut head = i128::from(work) * per_tick - slack - count * each;
    let mut done = 0;
    for &(open, close) in &windows[first..] {
        let (mut at, close) = (i128::from(open.max(start)) * per_tick, i128::from(close) * per_tick);
        let spent = head.min(close - at);
        (at, head) = (at + spent, head - spent);
        let made = (close - at).checked_div(each)?.min(count - done);
        (at, done) = (at + made * each, done + made);
        if head == 0 && done == count {
            return Tick::try_from((at + per_tick - 1).checked_div(per_tick)?).ok();
        }
    }
    None
}

/// The times that lie in both lists of windows.
fn intersection(one: &[(Tick, Tick)], other: &[(Tick, Tick)]) -> Vec<(Tick, Tick)> {
    let mut both = Vec::new();
    for a in one {
        let overlapping = other[other.partition_point(|b| b.1 <= a.0)..].iter().take_while(|b| b.0 < a.1);
        both.extend(overlapping.map(|b| (a.0.max(b.0), a.1.min(b.1))));
    }
    both
}

/// The windows in which an assignment makes progress: its machine's, less the times when it pauses for a resource.
fn working_windows<'a>(instance: &'a Instance, a: &Assignment, setup: Tick) -> Cow<'a, [(Tick, Tick)]> {
    let (shop, op) = (&instance.shop, &instance.jobs[a.job].ops[a.op]);
    let (machine, needs) = (shop.machines[a.machine].calendar.windows(), shop.needs_of(op.needs));
    if !op.splittable || needs.is_empty() || a.start == a.end {
        return machine.into();
    }
    let restricted = |windows: &[(Tick, Tick)], during: During| {
        needs.iter().filter(|need| need.during == during).fold(windows.to_vec(), |windows, need| {
            intersection(&windows, shop.resources[need.resource].calendar.windows())
        })
    };
    let for_work = restricted(machine, During::Occupation);
    if setup == 0 {
        return for_work.into();
    }
    let for_setup = restricted(&for_work, During::Setup);
    let Some(setup_end) = end_by_walking(&for_setup, a.start, setup, true) else { return for_setup.into() };
    [intersection(&for_setup, &[(0, setup_end)]), intersection(&for_work, &[(setup_end, Tick::MAX)])]
        .concat()
        .into()
}

struct Checker<'a> {
    instance: &'a Instance,
    violations: Vec<Violation>,
    priced: Priced,
    /// By job and operation: the assignment and the setup it begins with.
    placed: Vec<Vec<Option<(Assignment, Tick)>>>,
    rejected: Vec<bool>,
    /// The operations that hand on transfer batches.
    overlapping: HashSet<(usize, usize)>,
}

/// Checks every rule of the format and prices the plan. A plan that claims a wrong `objective`, or a
/// `bound` above its cost, is refused too.
pub fn verify(instance: &Instance, plan: &Plan) -> Result<Priced, Vec<Violation>> {
    check(instance, &[], &[], plan)
}

/// [`verify`] with links and overlaps.
pub fn verify_problem(problem: &Problem, plan: &Plan) -> Result<Priced, Vec<Violation>> {
    problem
        .check_ranges()
        .map_err(|error| vec![Violation { job: None, op: None, what: error.to_string() }])?;
    check(&problem.instance, &problem.links, &problem.overlaps, plan)
}

fn check(
    instance: &Instance,
    links: &[Link],
    overlaps: &[Overlap],
    plan: &Plan,
) -> Result<Priced, Vec<Violation>> {
    let mut checker = Checker {
        overlapping: overlaps.iter().map(|overlap| overlap.from).collect(),
        instance,
        violations: Vec::new(),
        priced: Priced::default(),
        placed: instance.jobs.iter().map(|job| vec![None; job.ops.len()]).collect(),
        rejected: vec![false; instance.jobs.len()],
    };
    checker.check_rejections(plan);
    checker.check_lines(plan);
    links.iter().for_each(|link| checker.check_link(link));
    for overlap in overlaps {
        if let Some(what) = checker.early_batch(overlap) {
            checker.report(Some(overlap.from.0), Some(overlap.from.1 + 1), what);
        }
    }
    for r in 0..instance.shop.resources.len() {
        checker.check_resource(r);
    }
    for j in 0..instance.jobs.len() {
        checker.check_job(j);
    }
    checker.check_claims(plan);
    match checker.violations.is_empty() {
        true => Ok(checker.priced),
        false => Err(checker.violations),
    }
}

impl Checker<'_> {
    fn report(&mut self, job: Option<usize>, op: Option<usize>, what: impl Into<String>) {
        let name = job.and_then(|j| self.instance.jobs.get(j)).map(|job| job.id.as_str()).unwrap_or("");
        let what = match (job, op) {
            (Some(_), Some(k)) => format!("{name}/{k}: {}", what.into()),
            (Some(_), None) => format!("{name}: {}", what.into()),
            _ => what.into(),
        };
        self.violations.push(Violation { job, op, what });
    }

    fn check_rejections(&mut self, plan: &Plan) {
        for &j in &plan.rejected {
            let Some(job) = self.instance.jobs.get(j) else {
                self.report(None, None, format!("unknown rejected job {j}"));
                continue;
            };
            if self.rejected[j] {
                self.report(Some(j), None, "rejected twice");
                continue;
            }
            self.rejected[j] = true;
            match job.rejection_cost {
                Some(cost) => self.priced.rejection += cost,
                None => self.report(Some(j), None, "promised, and may not be rejected"),
            }
        }
    }

    fn check_lines(&mut self, plan: &Plan) {
        // Each assignment carries its family, because looking that up in machine order would dominate the run time.
        let mut lines: Vec<Vec<(Assignment, usize)>> = vec![Vec::new(); self.instance.shop.machines.len()];
        for a in &plan.assignments {
            let known = self.instance.jobs.get(a.job).is_some_and(|job| a.op < job.ops.len());
            let in_time = (0..=TICK_MAX).contains(&a.start) && (0..=TICK_MAX).contains(&a.end);
            if !in_time {
                self.report(None, None, format!("{}/{} has a time out of range", a.job, a.op));
            } else if !known || a.machine >= lines.len() {
                let machine = self.instance.shop.machines.get(a.machine);
                let job = self.instance.jobs.get(a.job).map_or(a.job.to_string(), |job| job.id.clone());
                let machine = machine.map_or(a.machine.to_string(), |machine| machine.id.clone());
                let what = format!("unknown operation or machine: {job}/{} on {machine}", a.op);
                self.report(None, None, what);
            } else if self.placed[a.job][a.op].is_some() {
                self.report(Some(a.job), Some(a.op), "assigned twice");
            } else {
                self.placed[a.job][a.op] = Some((*a, 0));
                lines[a.machine].push((*a, self.instance.jobs[a.job].ops[a.op].family));
            }
        }
        for (m, mut line) in lines.into_iter().enumerate() {
            line.sort_by_key(|(a, _)| (a.start, a.end));
            self.check_line(m, &line);
        }
    }

    fn check_line(&mut self, m: usize, line: &[(Assignment, usize)]) {
        let machine = &self.instance.shop.machines[m];
        let matrix = &self.instance.shop.setups[machine.setup];
        let mut family = machine.initial_family;
        let mut free_from = None;
        for &(a, next) in line {
            if free_from.is_some_and(|free| a.start < free) {
                let what = format!("overlaps its predecessor on {}", machine.id);
                self.report(Some(a.job), Some(a.op), what);
            }
            if next >= matrix.families() {
                self.report(Some(a.job), Some(a.op), format!("{} does not support its family", machine.id));
                continue;
            }
            let setup = matrix.ticks(family, next);
            self.priced.setup += setup * machine.setup_cost_per_tick;
            self.priced.setup_ticks += setup;
            self.priced.carbon += setup * machine.setup_carbon_per_tick;
            self.placed[a.job][a.op] = Some((a, setup));
            (family, free_from) = (Some(next), Some(a.end));
        }
    }

    /// Every operation that needs a resource has a unit, and it is open throughout unless the operation can pause.
    fn check_resource(&mut self, r: usize) {
        let (instance, resource) = (self.instance, &self.instance.shop.resources[r]);
        let mut held: Vec<(Tick, Tick, usize, usize)> = Vec::new();
        for &(a, setup) in self.placed.iter().flatten().flatten() {
            let op = &instance.jobs[a.job].ops[a.op];
            for need in instance.shop.needs_of(op.needs).iter().filter(|need| need.resource == r) {
                let until = match need.during {
                    During::Occupation => a.end,
                    During::Setup => {
                        let windows = working_windows(instance, &a, setup);
                        end_by_walking(&windows, a.start, setup, op.splittable).unwrap_or(a.end)
                    }
                };
                if until > a.start {
                    held.push((a.start, until, a.job, a.op));
                }
            }
        }
        held.sort_unstable();
        for &(from, until, j, k) in &held {
            let at_once = held.iter().take_while(|h| h.0 <= from).filter(|h| h.1 > from).count();
            if at_once > resource.units as usize {
                let what = format!("is one of {at_once} that hold {} at {from}", resource.id);
                self.report(Some(j), Some(k), what);
            }
            let is_open = resource.calendar.windows().iter().any(|w| w.0 <= from && until <= w.1);
            if !is_open && !instance.jobs[j].ops[k].splittable {
                let what = format!("needs {} over [{from}, {until}), which is unavailable", resource.id);
                self.report(Some(j), Some(k), what);
            }
        }
    }

    fn check_link(&mut self, &Link { from, to, lag }: &Link) {
        let Some((waiting, _)) = self.placed[to.0][to.1] else { return };
        let (id, op) = (&self.instance.jobs[from.0].id, from.1);
        let what = match self.placed[from.0][from.1] {
            Some((first, _)) if first.end + lag <= waiting.start => return,
            Some((first, _)) => {
                format!("starts at {}, it waits for {id}/{op} until {}", waiting.start, first.end + lag)
            }
            None => format!("waits for {id}/{op}, which is not scheduled"),
        };
        self.report(Some(to.0), Some(to.1), what);
    }

    /// Describes the first batch that is begun before it arrives. Other faults of the two operations are reported elsewhere.
    fn early_batch(&self, overlap: &Overlap) -> Option<String> {
        let (shop, (j, k)) = (&self.instance.shop, overlap.from);
        let ((a, a_setup), (b, b_setup)) = (self.placed[j][k]?, self.placed[j][k + 1]?);
        let (ops, pieces) = (&self.instance.jobs[j].ops, i128::from(overlap.pieces));
        let (a_duration, b_duration) =
            (ops[k].mode_on(a.machine)?.duration, ops[k + 1].mode_on(b.machine)?.duration);
        let (a_lead, b_lead) = (overlap.lead.min(a_duration), overlap.next_lead.min(b_duration));
        let (here, there) = (&shop.machines[a.machine], &shop.machines[b.machine]);
        for (i, before) in (0..pieces).step_by(overlap.batch as usize).enumerate() {
            let made = (before + i128::from(overlap.batch)).min(pieces);
            let run = ((i128::from(a_duration - a_lead) * made + pieces - 1) / pieces) as Tick;
            let ready = end_by_walking(here.calendar.windows(), a.start, a_setup + a_lead + run, true)?;
            let arrives = ready + ops[k].wait + shop.transport[here.plant][there.plant];
            let run = (i128::from(b_duration - b_lead) * before / pieces) as Tick;
            let ticks = if i == 0 { 0 } else { b_setup + b_lead + run };
            let begins = end_by_walking(there.calendar.windows(), b.start, ticks + 1, true)? - 1;
            if begins < arrives {
                return Some(format!("begins batch {} at {begins}, which arrives at {arrives}", i + 1));
            }
        }
        None
    }

    fn check_job(&mut self, j: usize) {
        let job = &self.instance.jobs[j];
        let placed = std::mem::take(&mut self.placed[j]);
        if self.rejected[j] {
            if placed.iter().any(Option::is_some) {
                self.report(Some(j), None, "both rejected and assigned");
            }
            return;
        }
        if placed.iter().any(Option::is_none) {
            self.report(Some(j), None, "neither fully scheduled nor rejected");
            return;
        }
        let mut at = job.origin;
        let mut ready = job.release;
        let mut charge = 0;
        for (k, &(a, setup)) in placed.iter().flatten().enumerate() {
            let there = self.instance.shop.machines[a.machine].plant;
            if k > 0 {
                ready += job.ops[k - 1].wait;
            }
            if let Some(here) = at {
                ready += self.instance.shop.transport[here][there];
                let trip = self.instance.shop.transport_cost[here][there];
                self.priced.transport += trip;
                self.priced.carbon +=
                    self.instance.shop.transport_carbon.get(here).map_or(0, |row| row[there]);
                charge += self.instance.shop.transport_charge.get(here).map_or(trip, |row| row[there]);
            }
            if k > 0 && self.overlapping.contains(&(j, k - 1)) {
                if a.end < ready {
                    self.report(
                        Some(j),
                        Some(k),
                        format!("ends at {}, its last batch arrives at {ready}", a.end),
                    );
                }
            } else if a.start < ready {
                let what = format!("starts at {}, its part arrives at {ready}", a.start);
                self.report(Some(j), Some(k), what);
            }
            charge += self.check_assignment(&a, setup);
            (at, ready) = (Some(there), a.end);
        }
        self.priced.accepted += 1;
        self.priced.makespan = self.priced.makespan.max(ready);
        if let Some(deadline) = job.deadline.filter(|&d| ready > d) {
            self.report(Some(j), None, format!("ends at {ready}, after its deadline {deadline}"));
        }
        if let Some(budget) = job.budget.filter(|&b| charge > b) {
            self.report(Some(j), None, format!("is charged {charge}, its budget is {budget}"));
        }
        if ready > job.due {
            self.priced.late += 1;
            let late = job.tardiness_weight.saturating_mul(ready - job.due).saturating_add(job.late_cost);
            self.priced.tardiness = self.priced.tardiness.saturating_add(late);
        }
    }

    /// Checks one operation by itself; returns what it is charged.
    fn check_assignment(&mut self, a: &Assignment, setup: Tick) -> i64 {
        let op = &self.instance.jobs[a.job].ops[a.op];
        let machine = &self.instance.shop.machines[a.machine];
        let Some(mode) = op.modes.iter().find(|mode| mode.machine == a.machine) else {
            self.report(Some(a.job), Some(a.op), format!("may not run on {}", machine.id));
            return 0;
        };
        if op.fixed.is_some_and(|f| f.machine != a.machine || f.start != a.start) {
            self.report(Some(a.job), Some(a.op), "is frozen and was moved");
        }
        if a.start < mode.earliest {
            let what = format!("starts at {}, before {} on {}", a.start, mode.earliest, machine.id);
            self.report(Some(a.job), Some(a.op), what);
        }
        let (windows, work) = (&*working_windows(self.instance, a, setup), setup + mode.duration);
        let want = match mode.pieces {
            Some(pieces) if op.splittable => end_of_pieces(windows, a.start, work, pieces),
            _ => end_by_walking(windows, a.start, work, op.splittable),
        };
        if want != Some(a.end) {
            let what = format!("ends at {}, its work from {} ends at {want:?}", a.end, a.start);
            self.report(Some(a.job), Some(a.op), what);
        }
        if let Some(tick) = machine.calendar.teardowns().iter().find(|&&tick| a.start < tick && tick < a.end)
        {
            let what = format!("pauses across the teardown of {} at {tick}", machine.id);
            self.report(Some(a.job), Some(a.op), what);
        }
        if a.end > self.instance.horizon {
            let what = format!("ends at {}, after the horizon {}", a.end, self.instance.horizon);
            self.report(Some(a.job), Some(a.op), what);
        }
        self.priced.processing += mode.cost;
        self.priced.carbon += mode.carbon;
        mode.charge
    }

    fn check_claims(&mut self, plan: &Plan) {
        if !self.violations.is_empty() {
            return;
        }
        let objective = self.priced.objective(self.instance.objective);
        if let Some(claimed) = plan.objective.filter(|&claimed| claimed != objective) {
            self.report(None, None, format!("the claimed objective {claimed} is not {objective}"));
        }
        if let Some(bound) = plan.bound.filter(|&bound| bound > objective) {
            self.report(None, None, format!("the claimed bound {bound} is above the cost {objective}"));
        }
    }
}
