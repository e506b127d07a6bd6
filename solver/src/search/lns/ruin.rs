//! Removal operators: which jobs an iteration takes out of the plan.

use super::Search;
use crate::model::{Fen, Tick};

/// Most strings removed in an iteration. A string is a run of consecutive operations on one machine.
const STRINGS_MAX: usize = 2;
/// The longest string, and the usual limit on its length.
const STRING_MAX: usize = 5;
const STRING_USUAL: usize = 3;
/// Share of the iterations that eject other jobs from the slots that the guide gives one job.
const EJECTING: f64 = 0.5;
/// Share of the strings that are removed where a job could go, instead of where it is.
const ELSEWHERE: f64 = 0.5;
/// Chance of drawing one more job for the tournament, which the job with the highest excess cost wins.
const TOURNAMENT: f64 = 0.5;
/// Most jobs removed so that one can return to its anchors.
const EJECTED_MAX: usize = 12;
/// Jobs sampled to find one that has moved.
const MOVED_SAMPLES: usize = 16;

impl Search<'_> {
    /// Picks the job that an iteration starts from. Broken promises come first: always during the repair rounds, and then
    /// half the time. Otherwise it is a random job, preferably one that has moved if moves are penalised.
    fn focus(&mut self) -> usize {
        if !self.broken.is_empty() && (self.repair_moves().is_some() || self.random.chance(0.5)) {
            return self.broken[self.random.below(self.broken.len())] as usize;
        }
        if !self.centres.is_empty() {
            return self.centres[self.random.below(self.centres.len())];
        }
        let samples = if self.state.is_anchored() { MOVED_SAMPLES } else { 1 };
        let mut job = 0;
        for _ in 0..samples {
            job = self.random.below(self.instance.jobs.len());
            if self.state.has_moved(job) {
                return job;
            }
        }
        while self.random.chance(TOURNAMENT) {
            let rival = self.random.below(self.instance.jobs.len());
            if self.excess(rival) > self.excess(job) {
                job = rival;
            }
        }
        job
    }

    /// Removes a job and some related jobs. Returns false if that would displace frozen work.
    pub(super) fn ruin(&mut self) -> bool {
        let focus = self.focus();
        self.waiting.clear();
        self.favoured = None;
        let ops = self.instance.jobs[focus].ops.len();
        if self.state.has_moved(focus) && self.random.chance(0.3) {
            return self.ruin_anchors(focus);
        }
        if self.guide.as_ref().is_some_and(|guide| guide.acceptance(focus) > 0.02)
            && self.random.chance(EJECTING)
        {
            return self.ruin_guided(focus);
        }
        let mut at = [None; STRINGS_MAX];
        let strings = if self.random.chance(0.3) { STRINGS_MAX } else { 1 };
        for at in &mut at[..strings] {
            *at = Some(if self.state.contains(focus) {
                let k = self.random.below(ops);
                let step = self.state.steps_of(focus)[k];
                if self.random.chance(ELSEWHERE) {
                    self.sample_slot(focus)
                } else {
                    (step.machine, step.start)
                }
            } else {
                self.sample_slot(focus)
            });
        }
        if self.state.contains(focus) && !self.state.remove(focus, &mut self.removed) {
            return false;
        }
        for (machine, start) in at.into_iter().flatten() {
            if !self.ruin_string(machine, start) {
                return false;
            }
            self.add_rejected(machine);
        }
        if self.removed.first() != Some(&(focus as u32)) {
            self.removed.push(focus as u32);
        }
        true
    }

    /// Removes a job, and the jobs in the way of a schedule that the relaxation gives it.
    fn ruin_guided(&mut self, focus: usize) -> bool {
        if !self.state.contains(focus) {
            self.removed.push(focus as u32);
        } else if !self.state.remove(focus, &mut self.removed) {
            return false;
        }
        self.favoured = Some(focus as u32);
        let share = self.random.uniform();
        for k in 0..self.instance.jobs[focus].ops.len() {
            let Some((mode, start)) = self.guide.as_ref().and_then(|guide| guide.place(focus, k, share))
            else {
                continue;
            };
            let mode = &self.instance.jobs[focus].ops[k].modes[mode];
            while let Some(other) =
                self.state.lines.first_within((mode.machine, start, start + mode.duration))
            {
                if !self.state.remove(other.key.job as usize, &mut self.removed) {
                    return false;
                }
            }
        }
        true
    }

    /// Removes a moved job, the jobs that occupy its anchors, the jobs that occupy theirs, and so on.
    fn ruin_anchors(&mut self, focus: usize) -> bool {
        if !self.state.remove(focus, &mut self.removed) {
            return false;
        }
        let (mut next, most) = (0, 1 + self.random.below(EJECTED_MAX));
        while next < self.removed.len() && self.removed.len() < most {
            let job = self.removed[next] as usize;
            for op in 0..self.instance.jobs[job].ops.len() {
                let Some(slot) = self.state.anchor_slot(job, op) else { continue };
                while let Some(other) = self.state.lines.first_within(slot)
                    && self.removed.len() < most
                {
                    if !self.state.remove(other.key.job as usize, &mut self.removed) {
                        return false;
                    }
                }
            }
            next += 1;
        }
        true
    }

    /// A random machine and time at which a job could run.
    fn sample_slot(&mut self, job: usize) -> (usize, Tick) {
        let spec = &self.instance.jobs[job];
        let k = self.random.below(spec.ops.len());
        let op = &spec.ops[k];
        let guide = self.guide.as_ref().filter(|_| self.random.chance(0.8));
        if let Some((mode, start)) = guide.and_then(|guide| guide.place(job, k, self.random.uniform())) {
            return (op.modes[mode].machine, start);
        }
        let mode = &op.modes[self.random.below(op.modes.len())];
        // A promised job must be scheduled even if it is late.
        let until = match spec.rejection_cost {
            None => spec.deadline.unwrap_or(self.instance.horizon),
            Some(_) => spec.due,
        };
        let span = (until - spec.release).max(1) as usize;
        (mode.machine, spec.release + self.random.below(span) as Tick)
    }

    fn ruin_string(&mut self, machine: usize, start: Tick) -> bool {
        let line = self.state.lines.on(machine);
        if line.is_empty() {
            return true;
        }
        let longest =
            if self.repair_moves().is_some() || self.random.chance(0.2) { STRING_MAX } else { STRING_USUAL };
        let length = self.random.below(longest) + 1;
        let at = line.partition_point(|o| o.start < start);
        let first = at.saturating_sub(self.random.below(length + 1));
        let last = (first + length).min(line.len());
        let mut jobs = [u32::MAX; STRING_MAX];
        for (slot, o) in jobs.iter_mut().zip(&line[first.min(last)..last]) {
            *slot = o.key.job;
        }
        for job in jobs.into_iter().filter(|&job| job != u32::MAX) {
            let j = job as usize;
            if self.state.contains(j) && !self.state.is_frozen(j) && !self.state.remove(j, &mut self.removed)
            {
                return false;
            }
        }
        true
    }

    /// Adds up to two rejected jobs that could use the machine to those being reinserted.
    fn add_rejected(&mut self, machine: usize) {
        for _ in 0..2 {
            let users = &self.users[machine];
            if users.is_empty() {
                return;
            }
            let job = users[self.random.below(users.len())];
            if !self.state.contains(job as usize) && !self.removed.contains(&job) {
                self.removed.push(job);
            }
        }
    }

    /// What a job costs above what the relaxation expects, or above its cheapest modes.
    fn excess(&self, job: usize) -> Fen {
        let expected = self.guide.as_ref().map_or(self.least[job], |guide| guide.expected_cost(job));
        let out = self.instance.jobs[job].rejection_cost.unwrap_or(expected);
        (if self.state.contains(job) { self.state.job_cost(job) } else { out }) - expected
    }
}
