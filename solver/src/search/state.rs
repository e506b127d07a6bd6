//! Search state: machine schedules, job placements and the incrementally maintained cost.
//!
//! Every change is journalled, so that a try that does not please is undone by walking back. The
//! placer judges a chain with everything else standing still; here the change is carried out, with
//! what it does to followers, and priced to the fen.

mod load;

use super::completions::Completions;
use crate::model::{Assignment, Fen, Fixed, Instance, Job, Plan, Step, Tick};
use crate::place::{Aim, Cost, Placer, Query};
use crate::schedule::{Key, Lines, Occupation, Span, Standing};

/// What a plan is judged by: its cost in fen, moves, and broken promises, of which each is worth more than all else.
pub(crate) type Weight = i128;

/// What a broken promise weighs: more than all jobs may cost (`Instance::check`) and all moves may weigh.
const PROMISE: Weight = 1 << 64;
/// The most that a move may weigh; what all operations of a plan may weigh then stays below 2^62.
const STAY_WEIGHT_MAX: Fen = 1 << 30;

#[derive(Clone, Copy, Debug)]
enum Undo {
    Inserted { machine: u32, at: u32 },
    Removed { machine: u32, at: u32, was: Occupation },
    Changed { machine: u32, at: u32, was: Occupation },
    Step { job: u32, flat: u32, was: Step },
    Kept { job: u32, was: bool },
}

/// A plan under change.
#[derive(Clone, Debug)]
pub(crate) struct State<'a> {
    pub(crate) instance: &'a Instance,
    pub(crate) lines: Lines,
    /// First flat index of each job's operations.
    base: Vec<u32>,
    steps: Vec<Step>,
    kept: Vec<bool>,
    /// Modes, setups, transport, tardiness and rejections, as the format prices them.
    cost: Fen,
    /// When the kept jobs end, where the makespan counts.
    ends: Completions,
    /// Promised jobs that are not in the plan.
    missing: i64,
    stays: Vec<Option<Fixed>>,
    stay_weight: Fen,
    moved: i64,
    journal: Vec<Undo>,
    at_mark: (Fen, i64, i64),
    cascade: Vec<u32>,
    /// What makes way, while it does.
    moving: Vec<Occupation>,
}

impl<'a> State<'a> {
    /// Every job rejected.
    pub(crate) fn empty(instance: &'a Instance) -> State<'a> {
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
            kept: vec![false; instance.jobs.len()],
            cost: instance.jobs.iter().filter_map(|job| job.rejection_cost).sum(),
            ends: Completions::new(if instance.objective.makespan > 0 { instance.jobs.len() } else { 0 }),
            missing,
            stays: Vec::new(),
            stay_weight: 0,
            moved: 0,
            journal: Vec::new(),
            at_mark: (0, 0, 0),
            cascade: Vec::new(),
            moving: Vec::new(),
        }
    }

    /// Sets where operations stood, and what moving each weighs in [`State::weight`].
    pub(crate) fn anchor(&mut self, incumbent: &Plan, weight: Fen) {
        self.stays = vec![None; self.steps.len()];
        self.stay_weight = weight.clamp(0, STAY_WEIGHT_MAX);
        for a in &incumbent.assignments {
            if self.instance.jobs.get(a.job).is_some_and(|job| a.op < job.ops.len()) {
                let flat = self.base[a.job] as usize + a.op;
                self.stays[flat] = Some(Fixed { machine: a.machine, start: a.start });
            }
        }
        self.count_all_moves();
    }

    /// Weighs moves as another state of the same instance does.
    pub(crate) fn anchor_like(&mut self, other: &State<'_>) {
        self.stays.clone_from(&other.stays);
        self.stay_weight = other.stay_weight;
        self.count_all_moves();
    }

    fn count_all_moves(&mut self) {
        self.moved = 0;
        for j in 0..self.kept.len() {
            for flat in self.base[j]..self.base[j + 1] {
                let had_place = self.stays.get(flat as usize).is_some_and(Option::is_some);
                self.moved += if self.kept[j] { self.is_moved(flat) } else { i64::from(had_place) };
            }
        }
    }

    pub(crate) fn cost(&self) -> Fen {
        self.cost + self.instance.objective.makespan * self.ends.latest()
    }

    pub(crate) fn missing(&self) -> i64 {
        self.missing
    }

    /// Whether an operation of a job stands elsewhere than before, where that matters.
    pub(crate) fn has_moved(&self, job: usize) -> bool {
        let is_moved = |flat| self.is_moved(flat) != 0;
        self.is_anchored() && self.kept[job] && (self.base[job]..self.base[job + 1]).any(is_moved)
    }

    /// Machine, start and end of where an operation stood before, but for its changeover.
    pub(crate) fn home(&self, job: usize, op: usize) -> Option<(usize, Tick, Tick)> {
        let stay = self.stays.get(self.base[job] as usize + op).copied().flatten()?;
        let op = &self.instance.jobs[job].ops[op];
        let mode = op.mode_on(stay.machine)?;
        let end = Span::of(op, mode, 0).finish(&self.instance.shop, stay.start)?;
        Some((stay.machine, stay.start, end))
    }

    /// Where a job's operations were in the incumbent; empty unless moves have a cost.
    pub(crate) fn homes(&self, job: usize) -> &[Option<Fixed>] {
        if self.is_anchored() { &self.stays[self.flat_range(job)] } else { &[] }
    }

    /// What a moved operation weighs.
    pub(crate) fn stay_weight(&self) -> Fen {
        self.stay_weight
    }

    pub(crate) fn moved(&self) -> i64 {
        self.moved
    }

    /// What the search minimises.
    pub(crate) fn weight(&self) -> Weight {
        let moves = Weight::from(self.moved) * Weight::from(self.stay_weight);
        Weight::from(self.missing) * PROMISE + Weight::from(self.cost()) + moves
    }

    pub(crate) fn keeps(&self, job: usize) -> bool {
        self.kept[job]
    }

    pub(crate) fn steps_of(&self, job: usize) -> &[Step] {
        &self.steps[self.flat_range(job)]
    }

    pub(crate) fn plan(&self) -> Plan {
        self.plan_of(&self.steps, &self.kept)
    }

    /// The plan that has these steps of the jobs kept.
    pub(crate) fn plan_of(&self, steps: &[Step], kept: &[bool]) -> Plan {
        let mut plan = Plan::default();
        for (j, &kept) in kept.iter().enumerate() {
            if !kept {
                plan.rejected.push(j);
                continue;
            }
            for (op, &Step { machine, start, end, .. }) in steps[self.flat_range(j)].iter().enumerate() {
                plan.assignments.push(Assignment { job: j, op, machine, start, end });
            }
        }
        plan
    }

    /// From here on changes can be undone.
    pub(crate) fn mark(&mut self) {
        self.journal.clear();
        self.at_mark = (self.cost, self.missing, self.moved);
    }

    /// Back to the mark.
    pub(crate) fn undo(&mut self) {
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
                    self.note_end(job as usize);
                }
                Undo::Kept { job, was } => {
                    self.kept[job as usize] = was;
                    self.note_end(job as usize);
                }
            }
        }
        (self.cost, self.missing, self.moved) = self.at_mark;
    }

    /// The jobs changed since the mark, some more than once.
    pub(crate) fn touched(&self) -> impl Iterator<Item = u32> + '_ {
        self.journal.iter().filter_map(|entry| match entry {
            Undo::Step { job, .. } | Undo::Kept { job, .. } => Some(*job),
            _ => None,
        })
    }

    /// The operations that have left their anchors, among the jobs changed since the mark.
    pub(crate) fn moves_since_mark(&self) -> Vec<Assignment> {
        let jobs: std::collections::BTreeSet<usize> = self.touched().map(|job| job as usize).collect();
        let mut moves = Vec::new();
        for job in jobs.into_iter().filter(|&job| self.keeps(job)) {
            for (op, &Step { machine, start, end, .. }) in self.steps_of(job).iter().enumerate() {
                if self.homes(job)[op] != Some(Fixed { machine, start }) {
                    moves.push(Assignment { job, op, machine, start, end });
                }
            }
        }
        moves
    }

    pub(crate) fn all_steps(&self) -> &[Step] {
        &self.steps
    }

    pub(crate) fn all_kept(&self) -> &[bool] {
        &self.kept
    }

    /// Where a job's operations stand among all.
    pub(crate) fn flat_range(&self, job: usize) -> std::ops::Range<usize> {
        self.base[job] as usize..self.base[job + 1] as usize
    }

    /// Whether moves against an incumbent are weighed.
    pub(crate) fn is_anchored(&self) -> bool {
        self.stay_weight > 0 && !self.stays.is_empty()
    }

    /// What leaving the job out weighs.
    pub(crate) fn absence(&self, job: usize) -> Weight {
        self.instance.jobs[job].rejection_cost.map_or(PROMISE, Weight::from)
    }

    /// Puts a job where it adds least, if that is less than `limit`. Returns whether the job is in.
    pub(crate) fn insert_best(&mut self, placer: &mut Placer, job: usize, limit: Weight) -> bool {
        self.find(placer, job, limit);
        placer.cheapest().map(|label| self.insert(placer, job, label)).is_some()
    }

    /// Runs the placer for a job, for placements that weigh less than `limit`.
    pub(crate) fn find(&self, placer: &mut Placer, job: usize, limit: Weight) {
        self.find_as(placer, job, &self.instance.jobs[job], limit);
    }

    /// The same for a copy of the job with fewer, later or more expensive modes.
    pub(crate) fn find_as(&self, placer: &mut Placer, job: usize, copy: &Job, limit: Weight) {
        let stay = self.is_anchored().then(|| (self.homes(job), self.stay_weight));
        let instance = &self.instance;
        let aim = placer.is_blinking().then_some(Aim::Cheapest);
        placer.search(&Query {
            limit: limit.min(Fen::MAX.into()) as Fen,
            stay,
            aim,
            makespan: (instance.objective.makespan, self.ends.latest()),
            standing: (instance.objective.makespan == 0).then(|| self.standing()),
            ..Query::new(&instance.shop, &self.lines, copy, Cost::Plan)
        });
    }

    /// Carries out a placement that the placer has just found.
    pub(crate) fn insert(&mut self, placer: &Placer, job: usize, label: u32) {
        let mut k = self.instance.jobs[job].ops.len();
        for step in placer.steps_reversed(label) {
            k -= 1;
            self.insert_step(job, k, step);
        }
        self.keep(job);
        // The job's own operations first have their final neighbours now; then whoever follows them.
        for k in 0..self.instance.jobs[job].ops.len() {
            let step = self.steps[self.base[job] as usize + k];
            let at = self.position(step.machine, step.start, job, k);
            let next = self.lines.on(step.machine).get(at + 1).copied();
            if next.is_some_and(|next| next.key.job != job as u32) {
                let family = self.instance.jobs[job].ops[k].family;
                self.make_way(step.machine, at + 1, family, step.end);
            }
        }
    }

    /// Moves the occupations from a position on to stand behind one of `family` that ends at `end`.
    fn make_way(&mut self, machine: usize, at: usize, family: usize, end: Tick) {
        let mut moved = std::mem::take(&mut self.moving);
        let way = self.standing().make_way(machine, at, family, end, |o| moved.push(o));
        assert!(way.is_some(), "the placer has seen to it");
        let rate = self.instance.shop.machines[machine].setup_cost_per_tick;
        for (at, o) in (at..).zip(moved.drain(..)) {
            self.cost += (o.setup - self.lines.on(machine)[at].setup) * rate;
            self.change(machine, at, o);
        }
        self.moving = moved;
    }

    fn standing(&self) -> Standing<'_> {
        let stay = self.is_anchored().then_some((&*self.stays, self.stay_weight));
        Standing { instance: self.instance, lines: &self.lines, base: &self.base, steps: &self.steps, stay }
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

    fn keep(&mut self, job: usize) {
        self.journal.push(Undo::Kept { job: job as u32, was: false });
        self.kept[job] = true;
        self.note_end(job);
        self.count_absence(job, -1);
        self.cost += self.chain_cost(job);
        self.count_moves(job, 1);
    }

    /// Brings a job's end up to date, where ends count.
    fn note_end(&mut self, job: usize) {
        if self.instance.objective.makespan > 0 {
            let end = self.steps_of(job).last().map_or(0, |step| step.end);
            self.ends.set(job, if self.kept[job] { end } else { 0 });
        }
    }

    fn count_absence(&mut self, job: usize, sign: i64) {
        match self.instance.jobs[job].rejection_cost {
            Some(cost) => self.cost += sign * cost,
            None => self.missing += sign,
        }
    }

    fn count_moves(&mut self, job: usize, sign: i64) {
        if !self.stays.is_empty() {
            // An absent job's operations count as moved already.
            let stayed: i64 = (self.base[job]..self.base[job + 1])
                .map(|flat| i64::from(self.stays[flat as usize].is_some()) - self.is_moved(flat))
                .sum();
            self.moved -= sign * stayed;
        }
    }

    fn is_moved(&self, flat: u32) -> i64 {
        let step = &self.steps[flat as usize];
        let stay = self.stays.get(flat as usize).copied().flatten();
        i64::from(stay.is_some_and(|s| (s.machine, s.start) != (step.machine, step.start)))
    }

    /// A kept job's transport and tardiness.
    fn chain_cost(&self, job: usize) -> Fen {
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

    /// What a kept job's chain costs where it stands, its setups included.
    pub(crate) fn column_cost(&self, job: usize) -> Fen {
        self.chain_cost(job) + self.machine_cost(job)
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
    pub(crate) fn job_costs(&self) -> Vec<Fen> {
        let cost = |(j, job): (usize, &Job)| {
            let own = if self.kept[j] { self.column_cost(j) } else { job.rejection_cost.unwrap_or(0) };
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

    /// Takes a job out, and with it whatever cannot stand without it. False where frozen work stands
    /// in the way: the caller must undo.
    pub(crate) fn remove(&mut self, job: usize, removed: &mut Vec<u32>) -> bool {
        !(self.keeps(job) && self.is_frozen(job)) && self.lift(job, removed)
    }

    /// The same for a job that may itself be frozen: whoever lifts it knows that it comes back.
    pub(crate) fn lift(&mut self, job: usize, removed: &mut Vec<u32>) -> bool {
        self.cascade.clear();
        self.cascade.push(job as u32);
        while let Some(next) = self.cascade.pop() {
            if self.kept[next as usize] {
                if next as usize != job && self.is_frozen(next as usize) {
                    return false;
                }
                removed.push(next);
                self.take_out(next as usize);
            }
        }
        true
    }

    /// Whether an operation of the job is fixed.
    pub(crate) fn is_frozen(&self, job: usize) -> bool {
        self.instance.jobs[job].ops.iter().any(|op| op.fixed.is_some())
    }

    fn take_out(&mut self, job: usize) {
        self.count_moves(job, -1);
        self.cost -= self.chain_cost(job);
        self.count_absence(job, 1);
        self.journal.push(Undo::Kept { job: job as u32, was: true });
        self.kept[job] = false;
        self.note_end(job);
        for k in (0..self.instance.jobs[job].ops.len()).rev() {
            let step = self.steps[self.base[job] as usize + k];
            let at = self.position(step.machine, step.start, job, k);
            let was = self.lines.take(&self.instance.shop, step.machine, at);
            self.journal.push(Undo::Removed { machine: step.machine as u32, at: at as u32, was });
            self.cost -= self.step_cost(job, k, Step { setup: was.setup, ..step });
            if at < self.lines.on(step.machine).len() && !self.settle_follower(step.machine, at) {
                let follower = self.lines.on(step.machine)[at].key.job;
                self.cascade.push(follower);
            }
        }
    }

    /// Gives the occupation at a position the setup that its predecessor now asks for. Where that is
    /// longer, it begins earlier if it can, or ends later if nothing behind it minds. False where
    /// neither goes: its job must be taken out.
    fn settle_follower(&mut self, machine: usize, at: usize) -> bool {
        let o = self.lines.on(machine)[at];
        let before = at.checked_sub(1).map(|i| self.lines.on(machine)[i]);
        let family = before.map(|b| b.family as usize);
        let setup = self.instance.shop.setup_ticks(machine, family, o.family as usize);
        if setup == o.setup || !self.kept[o.key.job as usize] {
            return true;
        }
        // What it holds itself is not in its way.
        self.lines.release(&self.instance.shop, machine, at);
        let span = self.new_span(machine, at, &o, setup);
        self.lines.hold(&self.instance.shop, machine, at);
        let Some((start, end)) = span else { return false };
        let rate = self.instance.shop.machines[machine].setup_cost_per_tick;
        self.cost += (setup - o.setup) * rate;
        self.change(machine, at, Occupation { start, end, setup, ..o });
        true
    }

    /// When the occupation would begin and end with another setup.
    fn new_span(&self, machine: usize, at: usize, o: &Occupation, setup: Tick) -> Option<(Tick, Tick)> {
        let (shop, usage) = (&self.instance.shop, self.lines.usage());
        let span = Occupation { setup, ..*o }.span(machine);
        if !o.fixed && setup > o.setup {
            let earlier = usage.earliest(shop, &span, self.may_start(machine, at), o.end);
            if earlier.is_some() {
                return earlier;
            }
        }
        let end = usage.end_at(shop, &span, o.start)?;
        (end <= self.must_end(machine, at)).then_some((o.start, end))
    }

    /// The earliest that the occupation at a position may begin, its neighbours standing still.
    fn may_start(&self, machine: usize, at: usize) -> Tick {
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

    /// The latest that the occupation at a position may end, its neighbours standing still.
    fn must_end(&self, machine: usize, at: usize) -> Tick {
        let line = self.lines.on(machine);
        let free_until = line.get(at + 1).map_or(Tick::MAX, |o| o.start);
        free_until.min(self.standing().latest_end(machine, &line[at]))
    }

    /// Writes an occupation of a kept job anew, in the same place of the order.
    fn change(&mut self, machine: usize, at: usize, new: Occupation) {
        let was = self.lines.on(machine)[at];
        let (j, k) = (was.key.job as usize, was.key.op as usize);
        self.journal.push(Undo::Changed { machine: machine as u32, at: at as u32, was });
        self.lines.write(&self.instance.shop, machine, at, new);
        let flat = self.base[j] + k as u32;
        let moved = self.is_moved(flat);
        self.set_step(j, flat, Step { machine, start: new.start, end: new.end, setup: new.setup });
        self.moved += self.is_moved(flat) - moved;
        self.note_end(j);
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
            let from = self.may_start(m, at);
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
