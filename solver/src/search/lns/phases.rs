//! The phases between iterations: calibrating the temperature, resequencing, and adopting plans from the relaxation and the
//! MILP.

use std::collections::BTreeMap;

use super::{Best, Search};
use crate::model::{Chain, Fen, Job};
use crate::search::guide::Guide;
use crate::search::resequence::Sequences;
use crate::search::state::{Score, State};

/// The first and the last temperature, relative to the typical cost difference.
const TEMPERATURES: (f64, f64) = (1.0, 0.03);
/// Trial moves that measure the typical cost difference: per job, and at most.
const TRIALS: (usize, usize) = (10, 400);
/// The highest percentile of the feasible trial moves that counts as typical.
const PERCENTILE_MAX: usize = 80;
/// Resequencing moves that take as long as one removal and reinsertion.
const MOVES_PER_ITERATION: u64 = 40;
/// Up to this many jobs, resequencing copies each new best plan. Larger plans are compared when a phase ends.
const COPIED_JOBS_MAX: usize = 100;

impl<'a> Search<'a> {
    /// Records the method that found the initial plan.
    pub(crate) fn started_by(self, found_by: &'static str) -> Search<'a> {
        Search { found_by, ..self }
    }

    /// Local repair: iterations around some jobs that accept no worse plan. Broken promises come first.
    pub(crate) fn repair_around(&mut self, jobs: Vec<usize>, iterations: usize, stop: &dyn Fn() -> bool) {
        let unit = self.unit.replace(0.0);
        self.centres = jobs;
        (0..iterations).take_while(|_| !stop()).for_each(|_| _ = self.attempt(1.0));
        (self.unit, self.centres) = (unit, Vec::new());
    }

    /// Iterations, with resequencing counted by the time that it takes.
    pub(crate) fn work(&self) -> u64 {
        self.iterations + self.resequenced.0
    }

    /// Some iterations, and a phase of resequencing if one is due.
    pub fn advance(&mut self, iterations: u64, progress: f64, stop: &dyn Fn() -> bool) {
        self.calibrate(stop);
        (0..iterations).for_each(|_| _ = self.attempt(progress));
        let since = self.iterations - self.resequenced.1;
        // Resequencing shifts whole chains of operations, which does not pay where each move has a cost.
        if since > 4 * self.instance.jobs.len() as u64 && !self.state.is_anchored() {
            let share = (0.1 + 0.9 * self.delay_share()).min(0.98);
            let work = (since as f64 * share / (1.0 - share)) as u64;
            self.resequenced = (self.resequenced.0 + work, self.iterations);
            if work > 0 {
                self.resequence(work * MOVES_PER_ITERATION, progress, stop);
            }
        }
    }

    /// The temperature depends on cost differences only, so adding a constant to the costs changes nothing.
    pub(super) fn temperature(&mut self, progress: f64) -> f64 {
        let unit = self.calibrate(&|| false);
        let (hot, cold) = TEMPERATURES;
        unit * hot * (cold / hot).powf(progress.clamp(0.0, 1.0))
    }

    /// Measures the typical cost difference, unless it is known.
    pub(crate) fn calibrate(&mut self, stop: &dyn Fn() -> bool) -> f64 {
        let unit = self.unit.unwrap_or_else(|| self.typical_difference(stop));
        *self.unit.insert(unit)
    }

    /// The median cost difference of trial moves, which are all undone. Those that break a promise count as the largest, because
    /// in a tight plan the others are mostly trivial.
    fn typical_difference(&mut self, stop: &dyn Fn() -> bool) -> f64 {
        let (cost, missing) = (self.state.cost(), self.state.missing());
        let (mut differences, mut failures) = (Vec::new(), 0);
        for _ in (0..(TRIALS.0 * self.instance.jobs.len()).min(TRIALS.1)).take_while(|_| !stop()) {
            self.state.checkpoint();
            self.removed.clear();
            if self.ruin() && self.recreate(Score::MAX / 2, 0.0) {
                failures += usize::from(self.state.missing() > missing);
                differences
                    .extend((self.state.missing() == missing).then(|| (self.state.cost() - cost).abs()));
            }
            self.state.rollback();
        }
        differences.retain(|&difference| difference > 0);
        differences.sort_unstable();
        let per_job = self.avoidable_cost() / self.least.len().max(1) as Fen;
        let (count, at) = (differences.len(), |rank| differences.get(rank).copied().unwrap_or(per_job));
        let with_failures: Fen = at(((count + failures) / 2).min(count * PERCENTILE_MAX / 100));
        // Few samples lie that high, so they are capped.
        with_failures.min(per_job).max(at(count / 2)).max(1) as f64
    }

    /// The plan's cost above that of every job's cheapest modes.
    fn avoidable_cost(&self) -> Fen {
        let least = |(j, job): (usize, &Job)| match job.rejection_cost {
            Some(cost) => cost.min(self.least[j]),
            None => self.least[j] * Fen::from(self.state.contains(j)),
        };
        self.state.cost() - self.instance.jobs.iter().enumerate().map(least).sum::<Fen>()
    }

    /// The share of the avoidable cost that comes from ending late.
    fn delay_share(&self) -> f64 {
        let (mut tardiness, mut makespan) = (0, 0);
        for (j, job) in self.instance.jobs.iter().enumerate().filter(|(j, _)| self.state.contains(*j)) {
            let end = self.state.steps_of(j)[job.ops.len() - 1].end;
            (tardiness, makespan) = (tardiness + job.tardiness(end), end.max(makespan));
        }
        (tardiness + makespan * self.instance.objective.makespan) as f64 / self.avoidable_cost().max(1) as f64
    }

    pub(crate) fn resequence(&mut self, moves: u64, progress: f64, stop: &dyn Fn() -> bool) {
        let temperature = self.temperature(progress);
        self.state.checkpoint();
        self.state.shift_left();
        self.accept();
        let recovery = (1.5 * self.temperature(0.0)) as Fen;
        let mut sequences = Sequences::new(&self.state, recovery);
        let (mut best_cost, mut best) = (self.best.cost, None);
        for _ in (0..moves).take_while(|i| i % 256 != 0 || !stop()) {
            let slack = temperature * self.random.exponential();
            sequences.attempt(&mut self.random, self.guide.as_ref(), slack as Fen);
            if sequences.cost() < best_cost && self.instance.jobs.len() <= COPIED_JOBS_MAX {
                (best_cost, best) = (sequences.cost(), Some(sequences.chains()));
            }
        }
        for chains in best.into_iter().chain([sequences.chains()]) {
            if let Some(state) = self.load(chains).filter(|state| state.missing() <= self.state.missing()) {
                self.continue_from(state, "search");
            }
        }
    }

    /// Steers later insertions by the relaxation, and continues from its rounded solution if that is the better plan.
    pub fn adopt_guide(&mut self, mut guide: Guide, stop: &dyn Fn() -> bool) {
        self.calibrate(stop);
        if !self.state.is_anchored() && self.guide.is_none() {
            let mut rounded = guide.round(self.instance, stop);
            rounded.anchor_like(&self.state);
            if rounded.score() < self.state.score() && self.keeps_frozen_jobs(&rounded) {
                self.continue_from(rounded, "relaxation");
            }
        }
        self.guide = Some(guide);
    }

    /// Puts the MILP's chains into the best plan, and continues from there if that is better.
    pub(crate) fn merge(&mut self, decided: BTreeMap<usize, Chain>) -> bool {
        let mut chains = self.best_chains();
        decided.into_iter().for_each(|(j, chain)| chains[j] = chain);
        // The model relaxes pieces and resources, so its times may not hold although its sequences do.
        let retimed = State::retimed(self.instance, chains.clone());
        let best =
            [retimed, chains].into_iter().filter_map(|chains| self.load(chains)).min_by_key(State::score);
        best.filter(|state| state.score() < self.best.score)
            .map(|state| self.continue_from(state, "master"))
            .is_some()
    }

    fn load(&self, chains: Vec<Chain>) -> Option<State<'a>> {
        let mut state = State::load(self.instance, chains);
        state.anchor_like(&self.state);
        self.keeps_frozen_jobs(&state).then_some(state)
    }

    fn keeps_frozen_jobs(&self, other: &State<'_>) -> bool {
        (0..self.instance.jobs.len())
            .all(|j| other.contains(j) || !self.state.contains(j) || !other.is_frozen(j))
    }

    fn continue_from(&mut self, state: State<'a>, found_by: &'static str) {
        if state.score() < self.best.score {
            (self.best, self.found_by) = (Best::of(&state), found_by);
        }
        self.state = state;
        self.dirty = (0..self.instance.jobs.len() as u32).collect();
        self.is_dirty.fill(true);
        self.update_broken();
    }
}
