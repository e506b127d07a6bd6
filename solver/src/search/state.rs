//! Search state: machine schedules, job placements and the incrementally maintained cost.
//!
//! Every change is journalled, so that a rejected move can be rolled back. The placer evaluates a placement with all else
//! fixed. The state applies it, updates the successors and keeps the cost exact.

mod load;

use super::completions::Completions;
use crate::model::{Assignment, Fen, Fixed, Instance, Job, Plan, Step, Tick};
use crate::place::{Aim, Cost, Placer, Query};
use crate::schedule::{Key, Lines, Occupation, Shifter, Span};

/// The penalised cost of a plan: its cost in fen plus penalties for moves and broken promises.
pub(crate) type Score = i128;

/// The penalty for a broken promise. It exceeds all job costs (see `Instance::check`) and move penalties together.
const BROKEN_PROMISE: Score = 1 << 64;
/// The highest penalty per move, which keeps a plan's total below 2^62.
const MOVE_PENALTY_MAX: Fen = 1 << 30;

#[derive(Clone, Copy, Debug)]
enum Undo {
    Inserted { machine: u32, at: u32 },
    Removed { machine: u32, at: u32, was: Occupation },
    Changed { machine: u32, at: u32, was: Occupation },
    Step { job: u32, flat: u32, was: Step },
    Scheduled { job: u32, was: bool },
}

/// An editable plan. An operation's anchor is its machine and start in the incumbent; leaving it counts as a move.
#[derive(Clone, Debug)]
pub struct State<'a> {
    pub(crate) instance: &'a Instance,
    /// The occupations of each machine.
    pub lines: Lines,
    /// First flat index of each job's operations.
    base: Vec<u32>,
    steps: Vec<Step>,
    scheduled: Vec<bool>,
    /// Modes, setups, transport, tardiness and rejections, as the format prices them.
    cost: Fen,
    /// The jobs' completion times, tracked only if the makespan has a weight.
    ends: Completions,
    /// Promised jobs that are not in the plan.
    missing: i64,
    anchors: Vec<Option<Fixed>>,
    move_penalty: Fen,
    moved: i64,
    journal: Vec<Undo>,
    saved_totals: (Fen, i64, i64),
    cascade: Vec<u32>,
    /// Buffer for the occupations of a right shift.
    shifted: Vec<Occupation>,
}

impl<'a> State<'a> {
    /// A state in which no job is scheduled.
    pub fn empty(instance: &'a Instance) -> State<'a> {
        let mut base = Vec::with_capacity(instance.jobs.len() + 1);
        let mut flat = 0u32;
        for job in &instance.jobs {
            base.push(flat);
            flat += job.ops.len() as u32;
        }
        base.push(flat);
        let missing = instance.jobs.iter().filter(|job| job.rejection_cost.is_none()).count() as i64;
        State {
            instance,
            lines: Lines::new(&instance.shop),
            base,
            steps: vec![Step::default(); flat as usize],
            scheduled: vec![false; instance.jobs.len()],
            cost: instance.jobs.iter().filter_map(|job| job.rejection_cost).sum(),
            ends: Completions::new(if instance.objective.makespan > 0 { instance.jobs.len() } else { 0 }),
            missing,
            anchors: Vec::new(),
            move_penalty: 0,
            moved: 0,
            journal: Vec::new(),
            saved_totals: (0, 0, 0),
            cascade: Vec::new(),
            shifted: Vec::new(),
        }
    }

    /// Anchors the operations to `incumbent`, with a penalty in [`State::score`] for each move.
    pub fn anchor(&mut self, incumbent: &Plan, penalty: Fen) {
        self.anchors = vec![None; self.steps.len()];
        self.move_penalty = penalty.clamp(0, MOVE_PENALTY_MAX);
        for a in &incumbent.assignments {
            if self.instance.jobs.get(a.job).is_some_and(|job| a.op < job.ops.len()) {
                let flat = self.base[a.job] as usize + a.op;
                self.anchors[flat] = Some(Fixed { machine: a.machine, start: a.start });
            }
        }
        self.count_all_moves();
    }

    /// Copies the anchors and the move penalty from another state of the same instance.
    pub(crate) fn anchor_like(&mut self, other: &State<'_>) {
        self.anchors.clone_from(&other.anchors);
        self.move_penalty = other.move_penalty;
        self.count_all_moves();
    }

    fn count_all_moves(&mut self) {
        self.moved = 0;
        for j in 0..self.scheduled.len() {
            for flat in self.base[j]..self.base[j + 1] {
                let had_place = self.anchors.get(flat as usize).is_some_and(Option::is_some);
                self.moved += if self.scheduled[j] { self.is_moved(flat) } else { i64::from(had_place) };
            }
        }
    }

    /// The plan's cost.
    pub fn cost(&self) -> Fen {
        self.cost + self.instance.objective.makespan * self.ends.latest()
    }

    /// The number of promised jobs that it lacks.
    pub fn missing(&self) -> i64 {
        self.missing
    }

    /// Whether moves are penalised and one of a job's operations has left its anchor.
    pub(crate) fn has_moved(&self, job: usize) -> bool {
        let is_moved = |flat| self.is_moved(flat) != 0;
        self.is_anchored() && self.scheduled[job] && (self.base[job]..self.base[job + 1]).any(is_moved)
    }

    /// The machine, start and end of an operation at its anchor, without a changeover.
    pub(crate) fn anchor_slot(&self, job: usize, op: usize) -> Option<(usize, Tick, Tick)> {
        let anchor = self.anchors.get(self.base[job] as usize + op).copied().flatten()?;
        let op = &self.instance.jobs[job].ops[op];
        let mode = op.mode_on(anchor.machine)?;
        let end = Span::of(op, mode, 0).finish(&self.instance.shop, anchor.start)?;
        Some((anchor.machine, anchor.start, end))
    }

    /// Where a job's operations were in the incumbent; empty unless moves have a cost.
    pub(crate) fn anchors_of(&self, job: usize) -> &[Option<Fixed>] {
        if self.is_anchored() { &self.anchors[self.flat_range(job)] } else { &[] }
    }

    /// The penalty for each moved operation.
    pub(crate) fn move_penalty(&self) -> Fen {
        self.move_penalty
    }

    pub(crate) fn moved(&self) -> i64 {
        self.moved
    }

    /// The value that the search minimises.
    pub fn score(&self) -> Score {
        let moves = Score::from(self.moved) * Score::from(self.move_penalty);
        Score::from(self.missing) * BROKEN_PROMISE + Score::from(self.cost()) + moves
    }

    /// Whether a job is scheduled.
    pub fn contains(&self, job: usize) -> bool {
        self.scheduled[job]
    }

    /// A job's scheduled operations.
    pub fn steps_of(&self, job: usize) -> &[Step] {
        &self.steps[self.flat_range(job)]
    }

    /// The state as a plan.
    pub fn plan(&self) -> Plan {
        self.plan_of(&self.steps, &self.scheduled)
    }

    /// The plan for a saved copy of the steps and the jobs' scheduled flags.
    pub(crate) fn plan_of(&self, steps: &[Step], scheduled: &[bool]) -> Plan {
        let mut plan = Plan::default();
        for (j, &scheduled) in scheduled.iter().enumerate() {
            if !scheduled {
                plan.rejected.push(j);
                continue;
            }
            for (op, &Step { machine, start, end, .. }) in steps[self.flat_range(j)].iter().enumerate() {
                plan.assignments.push(Assignment { job: j, op, machine, start, end });
            }
        }
        plan
    }

    /// Sets the checkpoint that [`State::rollback`] returns to.
    pub fn checkpoint(&mut self) {
        self.journal.clear();
        self.saved_totals = (self.cost, self.missing, self.moved);
    }

    /// Undoes all changes since the checkpoint.
    pub fn rollback(&mut self) {
        while let Some(entry) = self.journal.pop() {
            match entry {
                Undo::Inserted { machine, at } => {
                    self.lines.take(&self.instance.shop, machine as usize, at as usize);
                }
                Undo::Removed { machine, at, was } => {
                    self.lines.put(&self.instance.shop, machine as usize, at as usize, was);
                }
                Undo::Changed { machine, at, was } => {
                    self.lines.write(&self.instance.shop, machine as usize, at as usize, was);
                }
                Undo::Step { job, flat, was } => {
                    self.steps[flat as usize] = was;
                    self.update_completion(job as usize);
                }
                Undo::Scheduled { job, was } => {
                    self.scheduled[job as usize] = was;
                    self.update_completion(job as usize);
                }
            }
        }
        (self.cost, self.missing, self.moved) = self.saved_totals;
    }

    /// The jobs changed since the checkpoint, with duplicates.
    pub(crate) fn touched(&self) -> impl Iterator<Item = u32> + '_ {
        self.journal.iter().filter_map(|entry| match entry {
            Undo::Step { job, .. } | Undo::Scheduled { job, .. } => Some(*job),
            _ => None,
        })
    }

    /// The operations that have left their anchors, among the jobs changed since the checkpoint.
    pub(crate) fn pending_moves(&self) -> Vec<Assignment> {
        let jobs: std::collections::BTreeSet<usize> = self.touched().map(|job| job as usize).collect();
        let mut moves = Vec::new();
        for job in jobs.into_iter().filter(|&job| self.contains(job)) {
            for (op, &Step { machine, start, end, .. }) in self.steps_of(job).iter().enumerate() {
                if self.anchors_of(job)[op] != Some(Fixed { machine, start }) {
                    moves.push(Assignment { job, op, machine, start, end });
                }
            }
        }
        moves
    }

    pub(crate) fn all_steps(&self) -> &[Step] {
        &self.steps
    }

    pub(crate) fn all_scheduled(&self) -> &[bool] {
        &self.scheduled
    }

    /// The indices of a job's operations in the flat arrays.
    pub(crate) fn flat_range(&self, job: usize) -> std::ops::Range<usize> {
        self.base[job] as usize..self.base[job + 1] as usize
    }

    /// Whether moves are penalised.
    pub fn is_anchored(&self) -> bool {
        self.move_penalty > 0 && !self.anchors.is_empty()
    }

    /// The penalty for not scheduling a job.
    pub fn rejection_penalty(&self, job: usize) -> Score {
        self.instance.jobs[job].rejection_cost.map_or(BROKEN_PROMISE, Score::from)
    }

    /// Inserts a job at its cheapest placement, if that adds less than `limit`. Returns whether it was inserted.
    pub fn insert_best(&mut self, placer: &mut Placer, job: usize, limit: Score) -> bool {
        self.find(placer, job, limit);
        placer.cheapest().map(|label| self.insert(placer, job, label)).is_some()
    }

    /// Runs the placer for a job's placements that add less than `limit`.
    pub fn find(&self, placer: &mut Placer, job: usize, limit: Score) {
        self.find_as(placer, job, &self.instance.jobs[job], limit);
    }

    /// The same for a copy of the job with fewer, later or more expensive modes.
    pub(crate) fn find_as(&self, placer: &mut Placer, job: usize, copy: &Job, limit: Score) {
        let anchor = self.is_anchored().then(|| (self.anchors_of(job), self.move_penalty));
        let instance = &self.instance;
        let aim = placer.is_blinking().then_some(Aim::Cheapest);
        placer.search(&Query {
            limit: limit.min(Fen::MAX.into()) as Fen,
            anchor,
            aim,
            makespan: (instance.objective.makespan, self.ends.latest()),
            shifter: (instance.objective.makespan == 0).then(|| self.shifter()),
            ..Query::new(&instance.shop, &self.lines, copy, Cost::Plan)
        });
    }

    /// Applies a placement that the placer has just found.
    pub fn insert(&mut self, placer: &Placer, job: usize, label: u32) {
        let mut k = self.instance.jobs[job].ops.len();
        for step in placer.steps_reversed(label) {
            k -= 1;
            self.insert_step(job, k, step);
        }
        self.set_scheduled(job);
        // Successors are shifted only now, when all of the job's operations have their final neighbours.
        for k in 0..self.instance.jobs[job].ops.len() {
            let step = self.steps[self.base[job] as usize + k];
            let at = self.position(step.machine, step.start, job, k);
            let next = self.lines.on(step.machine).get(at + 1).copied();
            if next.is_some_and(|next| next.key.job != job as u32) {
                let family = self.instance.jobs[job].ops[k].family;
                self.shift_right(step.machine, at + 1, family, step.end);
            }
        }
    }

    /// Shifts the occupations from position `at` on, so that they follow one of `family` that ends at `end`.
    fn shift_right(&mut self, machine: usize, at: usize, family: usize, end: Tick) {
        let mut moved = std::mem::take(&mut self.shifted);
        let added = self.shifter().shift_right(machine, at, family, end, |o| moved.push(o));
        assert!(added.is_some(), "the placer has checked this shift");
        let rate = self.instance.shop.machines[machine].setup_cost_per_tick;
        for (at, o) in (at..).zip(moved.drain(..)) {
            self.cost += (o.setup - self.lines.on(machine)[at].setup) * rate;
            self.change(machine, at, o);
        }
        self.shifted = moved;
    }

    fn shifter(&self) -> Shifter<'_> {
        let anchor = self.is_anchored().then_some((&*self.anchors, self.move_penalty));
        Shifter { instance: self.instance, lines: &self.lines, base: &self.base, steps: &self.steps, anchor }
    }

    fn insert_step(&mut self, job: usize, k: usize, step: Step) {
        let op = &self.instance.jobs[job].ops[k];
        let occupation = Occupation::of(op, Key { job: job as u32, op: k as u32 }, step);
        let line = self.lines.on(step.machine);
        let at = line.partition_point(|o| (o.start, o.work > 0) < (step.start, occupation.work > 0));
        self.lines.put(&self.instance.shop, step.machine, at, occupation);
        self.journal.push(Undo::Inserted { machine: step.machine as u32, at: at as u32 });
        self.set_step(job, self.base[job] + k as u32, step);
        self.cost += self.step_cost(job, k, step);
    }

    fn set_scheduled(&mut self, job: usize) {
        self.journal.push(Undo::Scheduled { job: job as u32, was: false });
        self.scheduled[job] = true;
        self.update_completion(job);
        self.count_rejection(job, -1);
        self.cost += self.route_cost(job);
        self.count_moves(job, 1);
    }

    /// Updates a job's completion time, if the makespan has a weight.
    fn update_completion(&mut self, job: usize) {
        if self.instance.objective.makespan > 0 {
            let end = self.steps_of(job).last().map_or(0, |step| step.end);
            self.ends.set(job, if self.scheduled[job] { end } else { 0 });
        }
    }

    fn count_rejection(&mut self, job: usize, sign: i64) {
        match self.instance.jobs[job].rejection_cost {
            Some(cost) => self.cost += sign * cost,
            None => self.missing += sign,
        }
    }

    fn count_moves(&mut self, job: usize, sign: i64) {
        if !self.anchors.is_empty() {
            // An unscheduled job's operations already count as moved.
            let stayed: i64 = (self.base[job]..self.base[job + 1])
                .map(|flat| i64::from(self.anchors[flat as usize].is_some()) - self.is_moved(flat))
                .sum();
            self.moved -= sign * stayed;
        }
    }

    fn is_moved(&self, flat: u32) -> i64 {
        let step = &self.steps[flat as usize];
        let anchor = self.anchors.get(flat as usize).copied().flatten();
        i64::from(anchor.is_some_and(|s| (s.machine, s.start) != (step.machine, step.start)))
    }

    /// A scheduled job's transport and tardiness cost.
    fn route_cost(&self, job: usize) -> Fen {
        let spec = &self.instance.jobs[job];
        let shop = &self.instance.shop;
        let mut at = spec.origin;
        let mut cost = 0;
        let mut end = 0;
        for step in self.steps_of(job) {
            let there = shop.machines[step.machine].plant;
            cost += at.map_or(0, |here| shop.transport_cost[here][there]);
            (at, end) = (Some(there), step.end);
        }
        cost + spec.tardiness(end)
    }

    /// A scheduled job's total cost, including its changeovers.
    pub(crate) fn job_cost(&self, job: usize) -> Fen {
        self.route_cost(job) + self.machine_cost(job)
    }

    /// A job's processing and changeover cost.
    fn machine_cost(&self, job: usize) -> Fen {
        self.steps_of(job).iter().enumerate().map(|(k, &step)| self.step_cost(job, k, step)).sum()
    }

    fn step_cost(&self, job: usize, k: usize, step: Step) -> Fen {
        let processing = self.instance.jobs[job].ops[k].mode_on(step.machine).map_or(0, |mode| mode.cost);
        processing + step.setup * self.instance.shop.machines[step.machine].setup_cost_per_tick
    }

    /// The plan's cost by job. The first job's includes the makespan.
    pub fn job_costs(&self) -> Vec<Fen> {
        let cost = |(j, job): (usize, &Job)| {
            let own = if self.scheduled[j] { self.job_cost(j) } else { job.rejection_cost.unwrap_or(0) };
            own + if j == 0 { self.cost() - self.cost } else { 0 }
        };
        self.instance.jobs.iter().enumerate().map(cost).collect()
    }

    fn set_step(&mut self, job: usize, flat: u32, step: Step) {
        self.journal.push(Undo::Step { job: job as u32, flat, was: self.steps[flat as usize] });
        self.steps[flat as usize] = step;
    }

    fn position(&self, machine: usize, start: Tick, job: usize, op: usize) -> usize {
        let line = self.lines.on(machine);
        let first = line.partition_point(|o| o.start < start);
        let key = Key { job: job as u32, op: op as u32 };
        // Operations of zero duration share their start with others.
        let mut tied = line[first..].iter().take_while(|o| o.start == start);
        first + tied.position(|o| o.key == key).expect("steps and lines agree")
    }

    /// Removes a job and every job that becomes infeasible without it. Returns false if one of them is frozen; the caller
    /// must then roll back.
    pub(crate) fn remove(&mut self, job: usize, removed: &mut Vec<u32>) -> bool {
        !(self.contains(job) && self.is_frozen(job)) && self.force_remove(job, removed)
    }

    /// Like [`State::remove`], but the job itself may be frozen. The caller must treat its removal as temporary.
    pub(crate) fn force_remove(&mut self, job: usize, removed: &mut Vec<u32>) -> bool {
        self.cascade.clear();
        self.cascade.push(job as u32);
        while let Some(next) = self.cascade.pop() {
            if self.scheduled[next as usize] {
                if next as usize != job && self.is_frozen(next as usize) {
                    return false;
                }
                removed.push(next);
                self.unschedule(next as usize);
            }
        }
        true
    }

    /// Whether an operation of the job is fixed.
    pub(crate) fn is_frozen(&self, job: usize) -> bool {
        self.instance.jobs[job].ops.iter().any(|op| op.fixed.is_some())
    }

    fn unschedule(&mut self, job: usize) {
        self.count_moves(job, -1);
        self.cost -= self.route_cost(job);
        self.count_rejection(job, 1);
        self.journal.push(Undo::Scheduled { job: job as u32, was: true });
        self.scheduled[job] = false;
        self.update_completion(job);
        for k in (0..self.instance.jobs[job].ops.len()).rev() {
            let step = self.steps[self.base[job] as usize + k];
            let at = self.position(step.machine, step.start, job, k);
            let was = self.lines.take(&self.instance.shop, step.machine, at);
            self.journal.push(Undo::Removed { machine: step.machine as u32, at: at as u32, was });
            self.cost -= self.step_cost(job, k, Step { setup: was.setup, ..step });
            if at < self.lines.on(step.machine).len() && !self.update_setup(step.machine, at) {
                let follower = self.lines.on(step.machine)[at].key.job;
                self.cascade.push(follower);
            }
        }
    }

    /// Updates the setup of the occupation at a position after its predecessor changed. With a longer setup it starts
    /// earlier if possible, or else ends later if that delays nothing. Returns false if neither works, so that its job must
    /// be removed.
    fn update_setup(&mut self, machine: usize, at: usize) -> bool {
        let o = self.lines.on(machine)[at];
        let before = at.checked_sub(1).map(|i| self.lines.on(machine)[i]);
        let family = before.map(|b| b.family as usize);
        let setup = self.instance.shop.setup_ticks(machine, family, o.family as usize);
        if setup == o.setup || !self.scheduled[o.key.job as usize] {
            return true;
        }
        // Release its resources first, so that it does not block itself.
        self.lines.release(&self.instance.shop, machine, at);
        let span = self.new_span(machine, at, &o, setup);
        self.lines.hold(&self.instance.shop, machine, at);
        let Some((start, end)) = span else { return false };
        let rate = self.instance.shop.machines[machine].setup_cost_per_tick;
        self.cost += (setup - o.setup) * rate;
        self.change(machine, at, Occupation { start, end, setup, ..o });
        true
    }

    /// The start and end of an occupation with a different setup.
    fn new_span(&self, machine: usize, at: usize, o: &Occupation, setup: Tick) -> Option<(Tick, Tick)> {
        let (shop, usage) = (&self.instance.shop, self.lines.usage());
        let span = Occupation { setup, ..*o }.span(machine);
        if !o.fixed && setup > o.setup {
            let earlier = usage.earliest(shop, &span, self.earliest_start(machine, at), o.end);
            if earlier.is_some() {
                return earlier;
            }
        }
        let end = usage.end_at(shop, &span, o.start)?;
        (end <= self.latest_end(machine, at)).then_some((o.start, end))
    }

    /// The earliest start of the occupation at a position, with its neighbours fixed.
    fn earliest_start(&self, machine: usize, at: usize) -> Tick {
        let line = self.lines.on(machine);
        let (o, shop) = (&line[at], &self.instance.shop);
        let (j, k) = (o.key.job as usize, o.key.op as usize);
        let job = &self.instance.jobs[j];
        let previous = self.steps_of(j)[..k].last().map(|step| (step.end, shop.machines[step.machine].plant));
        let arrival = job.ready_at(shop, k, previous, shop.machines[machine].plant);
        let free =
            at.checked_sub(1).map_or(0, |i| line[i].free_for(shop, machine, o.family as usize, o.work));
        let earliest = job.ops[k].mode_on(machine).map_or(0, |mode| mode.earliest);
        arrival.max(free).max(earliest)
    }

    /// The latest end of the occupation at a position, with its neighbours fixed.
    fn latest_end(&self, machine: usize, at: usize) -> Tick {
        let line = self.lines.on(machine);
        let free_until = line.get(at + 1).map_or(Tick::MAX, |o| o.start);
        free_until.min(self.shifter().latest_end(machine, &line[at]))
    }

    /// Replaces a scheduled job's occupation, at the same position in the sequence.
    fn change(&mut self, machine: usize, at: usize, new: Occupation) {
        let was = self.lines.on(machine)[at];
        let (j, k) = (was.key.job as usize, was.key.op as usize);
        self.journal.push(Undo::Changed { machine: machine as u32, at: at as u32, was });
        self.lines.write(&self.instance.shop, machine, at, new);
        let flat = self.base[j] + k as u32;
        let moved = self.is_moved(flat);
        self.set_step(j, flat, Step { machine, start: new.start, end: new.end, setup: new.setup });
        self.moved += self.is_moved(flat) - moved;
        self.update_completion(j);
        let job = &self.instance.jobs[j];
        if k + 1 == job.ops.len() {
            self.cost += job.tardiness(new.end) - job.tardiness(was.end);
        }
    }

    /// Moves every occupation to the earliest start its neighbours allow, in order of time. The cost
    /// can only fall.
    pub(crate) fn shift_left(&mut self) {
        let mut order: Vec<(Tick, u32, u32)> = Vec::new();
        for m in 0..self.lines.machines() {
            let starts = self.lines.on(m).iter().enumerate().map(|(at, o)| (o.start, m as u32, at as u32));
            order.extend(starts);
        }
        order.sort_unstable();
        for (_, m, at) in order {
            let (m, at) = (m as usize, at as usize);
            let o = self.lines.on(m)[at];
            let from = self.earliest_start(m, at);
            if o.fixed || from >= o.start {
                continue;
            }
            let shop = &self.instance.shop;
            self.lines.release(shop, m, at);
            let span = self.lines.usage().earliest(shop, &o.span(m), from, o.end);
            self.lines.hold(shop, m, at);
            if let Some((start, end)) = span.filter(|s| s.0 < o.start) {
                self.change(m, at, Occupation { start, end, ..o });
            }
        }
    }
}
