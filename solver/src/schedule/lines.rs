//! Machine schedules: the operations on each machine, their resource use, and the rule for editing them.
//!
//! A line is one machine's sequence of occupations. A setup depends on the previous family, so an insertion or removal
//! changes the successor's setup. The successor keeps its start, and its setup and end are recomputed. The edit is allowed
//! only if that end is no later, so nothing downstream has to move.

use super::span::Span;
use super::usage::Usage;
use crate::model::{
    Assignment, Calendar, During, Instance, Job, Op, Pause, Pieces, Placement, Plan, Shop, Step, Tick,
};

/// Names an operation: the job's index (or the caller's handle for it) and the operation's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key {
    /// The job.
    pub job: u32,
    /// The operation.
    pub op: u32,
}

/// The interval in which an operation occupies a machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Occupation {
    /// The start of its setup.
    pub start: Tick,
    /// When it is done.
    pub end: Tick,
    /// Open ticks of setup.
    pub setup: Tick,
    /// Open ticks of work after the setup.
    pub work: Tick,
    /// Its setup family.
    pub family: u32,
    /// The operation.
    pub key: Key,
    /// Whether it may pause while the machine is closed.
    pub splittable: bool,
    /// If it is splittable: the pieces that its work ends in, which may not be interrupted.
    pub pieces: Option<Pieces>,
    /// Whether it is frozen.
    pub fixed: bool,
    /// Index of its set in [`Shop::needs`].
    pub needs: u32,
}

impl Occupation {
    /// The occupation of an operation at a step.
    pub(crate) fn of(op: &Op, key: Key, step: Step) -> Occupation {
        let mode = op.mode_on(step.machine);
        Occupation {
            start: step.start,
            end: step.end,
            setup: step.setup,
            work: mode.map_or(0, |mode| mode.duration),
            family: op.family as u32,
            key,
            splittable: op.splittable,
            pieces: mode.and_then(|mode| mode.pieces),
            fixed: op.fixed.is_some(),
            needs: op.needs as u32,
        }
    }

    /// Where it may pause.
    #[inline]
    pub fn pause(&self) -> Pause {
        Pause::new(self.splittable, self.pieces)
    }

    /// Whether it can take a changeover of `setup` ticks from the same start without ending later.
    #[inline]
    pub(crate) fn tolerates(&self, shop: &Shop, machine: usize, setup: Tick) -> bool {
        setup <= self.setup || (self.pieces.is_some() && self.absorbs(shop, machine, setup))
    }

    /// Whether a longer changeover fits in the time that its pieces leave unused before a break. Never where the
    /// changeover holds a resource, which might not be free for longer.
    fn absorbs(&self, shop: &Shop, machine: usize, setup: Tick) -> bool {
        let end = |setup| Span { setup, ..self.span(machine) }.finish(shop, self.start);
        self.start + setup + self.work <= self.end
            && shop.needs_of(self.needs as usize).iter().all(|need| need.during != During::Setup)
            && end(setup).is_some_and(|longer| Some(longer) == end(self.setup))
    }

    /// The earliest start for an operation of `family` and duration `work` that follows it on its machine.
    ///
    /// Machine sequences are rebuilt from start times. So two operations of zero duration share a start only where their order
    /// makes no difference to any changeover.
    #[inline]
    pub(crate) fn free_for(&self, shop: &Shop, machine: usize, family: usize, work: Tick) -> Tick {
        let is_tied = work == 0 && self.start == self.end;
        self.end + Tick::from(is_tied && !shop.interchangeable(machine, self.family as usize, family))
    }

    pub(crate) fn span(&self, machine: usize) -> Span {
        Span { machine, needs: self.needs as usize, setup: self.setup, work: self.work, pause: self.pause() }
    }
}

/// Why an edit was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// It would overlap another occupation.
    #[error("operation {op} of job {job} is in the way on machine {machine}", job = .by.job, op = .by.op)]
    Overlaps {
        /// The machine.
        machine: usize,
        /// The operation that it overlaps.
        by: Key,
    },
    /// It cannot start there: the machine is closed, or closes too early.
    #[error("machine {machine} is not open for it from {start}")]
    Closed {
        /// The machine.
        machine: usize,
        /// The start asked for.
        start: Tick,
    },
    /// The follower would end later.
    #[error("operation {op} of job {job} after it on machine {machine} would end later", job = .follower.job, op = .follower.op)]
    Delays {
        /// The machine.
        machine: usize,
        /// The operation that would end later.
        follower: Key,
    },
    /// A resource that it needs is fully used or closed.
    #[error("operation {op} of job {job} lacks a resource on machine {machine}", job = .key.job, op = .key.op)]
    Lacks {
        /// The machine.
        machine: usize,
        /// The operation that needs the resource.
        key: Key,
    },
}

/// Gaps per block of a [`GapIndex`].
const BLOCK: usize = 16;

/// The live plan's occupations, machine by machine, each list sorted by start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lines {
    lines: Vec<Vec<Occupation>>,
    usage: Usage,
    widest: Vec<GapIndex>,
}

/// The longest open time of any gap in each block of a line, so that placement can skip full blocks. An edit empties the
/// index instead of updating it, because callers that edit often scan little.
#[derive(Clone, Debug, Default)]
struct GapIndex(Vec<Tick>);

/// The index is an optional cache, so it does not affect equality.
impl PartialEq for GapIndex {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for GapIndex {}

impl GapIndex {
    fn of(line: &[Occupation], calendar: &Calendar) -> Self {
        let open = |i: usize| {
            let from = i.checked_sub(1).map_or(0, |before| line[before].end);
            match line.get(i).map(|o| o.start) {
                None => Tick::MAX,
                Some(until) if until <= from => 0,
                Some(until) => calendar.open_until(until) - calendar.open_until(from),
            }
        };
        let blocks = (0..=line.len()).step_by(BLOCK);
        let widest = |first| (first..line.len().min(first + BLOCK - 1) + 1).map(open).max();
        GapIndex(blocks.filter_map(widest).collect())
    }
}

impl Lines {
    /// Empty lines for every machine of the shop.
    pub fn new(shop: &Shop) -> Lines {
        let machines = shop.machines.len();
        Lines {
            lines: vec![Vec::new(); machines],
            usage: Usage::new(shop),
            widest: vec![GapIndex::default(); machines],
        }
    }

    /// The lines of a feasible plan. Each job's index becomes its handle.
    pub fn from_plan(instance: &Instance, plan: &Plan) -> Result<Lines, Refusal> {
        let mut lines = Lines::new(&instance.shop);
        for a in &plan.assignments {
            let occupation = raw_occupation(&instance.jobs[a.job], a);
            lines.lines[a.machine].push(occupation);
        }
        for m in 0..lines.lines.len() {
            lines.lines[m].sort_by_key(|o| (o.start, o.end));
            for at in 0..lines.lines[m].len() {
                lines.lines[m][at] = lines.recomputed(&instance.shop, m, at)?;
                lines.check_overlap(m, at)?;
                lines.hold_if_free(&instance.shop, m, at)?;
            }
        }
        Ok(lines)
    }

    /// A machine's occupations, sorted by start.
    pub fn on(&self, machine: usize) -> &[Occupation] {
        &self.lines[machine]
    }

    /// The first gap from `gap` on that may have `least` open ticks. A gap has the index of the occupation after it.
    pub(crate) fn gap_from(&self, machine: usize, mut gap: usize, least: Tick) -> usize {
        let widest = &self.widest[machine].0;
        while widest.get(gap / BLOCK).is_some_and(|widest| *widest < least) {
            gap = (gap / BLOCK + 1) * BLOCK;
        }
        gap
    }

    /// A machine's line for editing. The caller must keep the resource usage up to date.
    pub(crate) fn line_mut(&mut self, machine: usize) -> &mut Vec<Occupation> {
        self.widest[machine].0.clear();
        &mut self.lines[machine]
    }

    /// The first occupation of a machine that overlaps an interval.
    pub(crate) fn first_within(&self, (machine, from, until): (usize, Tick, Tick)) -> Option<&Occupation> {
        let line = &self.lines[machine];
        line.get(line.partition_point(|o| o.end <= from)).filter(|o| o.start < until)
    }

    /// Replaces a machine's occupations. The caller must ensure that they are sorted by start, that their setups and ends
    /// are correct, and that their resources are available.
    pub fn set(&mut self, shop: &Shop, machine: usize, line: Vec<Occupation>) {
        self.edit(shop, machine, |was| *was = line);
        self.widest[machine] = GapIndex::of(&self.lines[machine], &shop.machines[machine].calendar);
    }

    /// Number of machines.
    pub fn machines(&self) -> usize {
        self.lines.len()
    }

    /// Inserts all of a job's operations, or none. Returns the successors whose setup changed, each with its machine. They
    /// keep their starts and may end earlier.
    pub fn insert(
        &mut self,
        shop: &Shop,
        handle: u32,
        job: &Job,
        placement: &Placement,
    ) -> Result<Vec<(usize, Occupation)>, Refusal> {
        let before = self.snapshot(shop, placement.steps.iter().map(|s| s.machine));
        for (k, step) in placement.steps.iter().enumerate() {
            let (key, machine) = (Key { job: handle, op: k as u32 }, step.machine);
            let occupation = Occupation::of(&job.ops[k], key, Step { setup: 0, ..*step });
            let at = self.lines[machine].partition_point(|o| (o.start, o.end) < (step.start, step.end));
            self.line_mut(machine).insert(at, occupation);
        }
        self.recompute(shop, &before, handle)
    }

    /// Saves some machines' lines and the resource usage, then releases the resources that those lines hold.
    fn snapshot(&mut self, shop: &Shop, machines: impl IntoIterator<Item = usize>) -> Snapshot {
        let mut touched: Vec<usize> = machines.into_iter().collect();
        touched.sort_unstable();
        touched.dedup();
        let usage = self.usage.clone();
        touched.iter().for_each(|&m| self.clear_usage(shop, m));
        (touched.into_iter().map(|m| (m, self.lines[m].clone())).collect(), usage)
    }

    fn clear_usage(&mut self, shop: &Shop, machine: usize) {
        if !shop.resources.is_empty() {
            (0..self.lines[machine].len()).for_each(|at| self.release(shop, machine, at));
        }
    }

    /// Recomputes the saved machines' lines, and restores them if a constraint is violated.
    fn recompute(
        &mut self,
        shop: &Shop,
        (before, usage): &Snapshot,
        new: u32,
    ) -> Result<Vec<(usize, Occupation)>, Refusal> {
        let mut changed = Vec::new();
        for (m, old) in before {
            if let Err(refusal) = self.recompute_line(shop, *m, old, new, &mut changed) {
                for (m, old) in before {
                    self.line_mut(*m).clone_from(old);
                }
                self.usage.clone_from(usage);
                return Err(refusal);
            }
        }
        Ok(changed)
    }

    fn recompute_line(
        &mut self,
        shop: &Shop,
        m: usize,
        old: &[Occupation],
        new: u32,
        changed: &mut Vec<(usize, Occupation)>,
    ) -> Result<(), Refusal> {
        let mut olds = old.iter().peekable();
        for at in 0..self.lines[m].len() {
            let (key, fresh) = (self.lines[m][at].key, self.recomputed(shop, m, at)?);
            self.lines[m][at] = fresh;
            self.check_overlap(m, at)?;
            self.hold_if_free(shop, m, at)?;
            if key.job == new {
                continue;
            }
            while olds.peek().is_some_and(|o| o.key != key) {
                olds.next();
            }
            if let Some(was) = olds.next().filter(|was| **was != fresh) {
                if fresh.end > was.end {
                    return Err(Refusal::Delays { machine: m, follower: key });
                }
                changed.push((m, fresh));
            }
        }
        Ok(())
    }

    fn check_overlap(&self, m: usize, at: usize) -> Result<(), Refusal> {
        match at.checked_sub(1).map(|i| self.lines[m][i]) {
            Some(before) if before.end > self.lines[m][at].start => {
                Err(Refusal::Overlaps { machine: m, by: before.key })
            }
            _ => Ok(()),
        }
    }

    /// The occupation at a position, with its setup and end recomputed from its predecessor.
    pub(crate) fn recomputed(&self, shop: &Shop, m: usize, at: usize) -> Result<Occupation, Refusal> {
        let line = &self.lines[m];
        let mut o = line[at];
        let before = at.checked_sub(1).map(|i| line[i].family as usize);
        o.setup = shop.setup_ticks(m, before, o.family as usize);
        o.end = o.span(m).finish(shop, o.start).ok_or(Refusal::Closed { machine: m, start: o.start })?;
        Ok(o)
    }

    /// Inserts an occupation at a position. The requirements of [`Lines::set`] apply.
    pub(crate) fn put(&mut self, shop: &Shop, machine: usize, at: usize, occupation: Occupation) {
        self.line_mut(machine).insert(at, occupation);
        self.hold(shop, machine, at);
    }

    /// Removes the occupation at a position.
    pub(crate) fn take(&mut self, shop: &Shop, machine: usize, at: usize) -> Occupation {
        self.release(shop, machine, at);
        self.line_mut(machine).remove(at)
    }

    /// Replaces the occupation at a position.
    pub(crate) fn write(&mut self, shop: &Shop, machine: usize, at: usize, occupation: Occupation) {
        self.release(shop, machine, at);
        self.line_mut(machine)[at] = occupation;
        self.hold(shop, machine, at);
    }

    /// Changes a machine's line as a whole.
    pub(crate) fn edit(&mut self, shop: &Shop, machine: usize, change: impl FnOnce(&mut Vec<Occupation>)) {
        self.clear_usage(shop, machine);
        change(self.line_mut(machine));
        if !shop.resources.is_empty() {
            (0..self.lines[machine].len()).for_each(|at| self.hold(shop, machine, at));
        }
    }

    /// Acquires the resources of the occupation at a position, if a unit of each is free.
    pub(crate) fn hold_if_free(&mut self, shop: &Shop, machine: usize, at: usize) -> Result<(), Refusal> {
        let o = self.lines[machine][at];
        if o.needs != 0 && self.usage.obstacle(shop, &o.span(machine), (o.start, o.end)).is_some() {
            return Err(Refusal::Lacks { machine, key: o.key });
        }
        self.hold(shop, machine, at);
        Ok(())
    }

    /// Acquires the resources of the occupation at a position, without a check.
    pub(crate) fn hold(&mut self, shop: &Shop, machine: usize, at: usize) {
        let o = self.lines[machine][at];
        if o.needs != 0 {
            self.usage.acquire(shop, &o.span(machine), (o.start, o.end));
        }
    }

    /// Releases the resources of the occupation at a position.
    pub(crate) fn release(&mut self, shop: &Shop, machine: usize, at: usize) {
        let o = self.lines[machine][at];
        if o.needs != 0 {
            self.usage.release(shop, &o.span(machine), (o.start, o.end));
        }
    }

    /// A copy in which interchangeable operations of zero duration are in a fixed order, for comparison.
    pub(crate) fn with_ties_sorted(&self) -> Lines {
        let mut sorted = self.clone();
        for line in &mut sorted.lines {
            line.chunk_by_mut(|a, b| (a.start, a.end) == (b.start, b.end))
                .for_each(|tied| tied.sort_by_key(|o| o.key));
        }
        sorted
    }

    /// The usage profiles of the resources.
    pub(crate) fn usage(&self) -> &Usage {
        &self.usage
    }
}

/// Saved lines, each with its machine, and the saved resource usage.
type Snapshot = (Vec<(usize, Vec<Occupation>)>, Usage);

/// An assignment's occupation, its setup not yet computed.
pub(crate) fn raw_occupation(job: &Job, a: &Assignment) -> Occupation {
    let step = Step { machine: a.machine, start: a.start, end: a.end, setup: 0 };
    Occupation::of(&job.ops[a.op], Key { job: a.job as u32, op: a.op as u32 }, step)
}
