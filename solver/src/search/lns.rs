//! Large neighbourhood search (remove and reinsert) with simulated annealing.
//!
//! An iteration removes a few related jobs (`ruin`) and reinserts them, and perhaps some rejected ones, one by one where each
//! adds least. It is kept if the plan stays below a random threshold that tightens as the temperature falls (`phases`).
//!
//! While promised jobs are missing, all iterations work on them and reinsert them first. Where moves have a cost, such a repair
//! is allowed more moves the longer it fails, which moves about a third as many operations as allowing them all at once.

mod phases;
mod ruin;

use super::guide::{Guide, QUANTILES};
use super::state::{Score, State};
use crate::model::{Assignment, Chain, Fen, Fixed, Instance, Job, Plan, Step};
use crate::place::Placer;
use crate::runtime::Random;

/// Share of the iterations that reinsert by the guide.
const GUIDED: f64 = 0.7;
/// Share of the iterations that reinsert promised jobs by deadline, the order that most often fits them all.
const BY_DEADLINE: f64 = 0.6;
/// Rounds without progress after which iterations no longer work only on broken promises. Each round starts from the best
/// plan.
const REPAIR_ROUNDS: u64 = 5;
/// Iterations per repair round.
const REPAIR_ITERATIONS: u64 = 20_000;
/// The mean number of extra moves that a repair iteration may accept, like a temperature, and the failed iterations over
/// which it rises to that. Allowing them all at once would move many operations needlessly.
const REPAIR_MOVES: f64 = 6.0;
const REPAIR_RAMP: u64 = 4_000;
/// Fewest iterations between two left shifts of the whole plan.
const ITERATIONS_PER_SHIFT: u64 = 4096;

/// The best plan so far.
#[derive(Clone, Debug)]
pub(crate) struct Best {
    score: Score,
    cost: Fen,
    missing: i64,
    moved: i64,
    steps: Vec<Step>,
    scheduled: Vec<bool>,
}

impl Best {
    fn of(state: &State<'_>) -> Best {
        Best {
            score: state.score(),
            cost: state.cost(),
            missing: state.missing(),
            moved: state.moved(),
            steps: state.all_steps().to_vec(),
            scheduled: state.all_scheduled().to_vec(),
        }
    }
}

/// The search: its current plan, its best plan and reusable buffers.
pub struct Search<'a> {
    instance: &'a Instance,
    /// The current plan.
    pub state: State<'a>,
    placer: Placer,
    random: Random,
    best: Best,
    /// Jobs whose chains differ between `state` and `best`.
    dirty: Vec<u32>,
    is_dirty: Vec<bool>,
    /// Promised jobs that `state` leaves out.
    broken: Vec<u32>,
    /// The jobs that iterations start from; all if it is empty.
    centres: Vec<usize>,
    /// By machine: the jobs that could use it.
    users: Vec<Vec<u32>>,
    /// By job: the least that it could cost in any plan.
    least: Vec<Fen>,
    /// The typical cost difference of a move, once it has been measured.
    unit: Option<f64>,
    guide: Option<Guide>,
    /// Resequencing so far, in iterations of equal time, and the iteration at which it last ran.
    resequenced: (u64, u64),
    removed: Vec<u32>,
    /// The removed job that is reinserted first.
    favoured: Option<u32>,
    waiting: Vec<(Score, u32)>,
    found_by: &'static str,
    pub(crate) iterations: u64,
    /// The last iteration that repaired a broken promise.
    repaired_at: u64,
}

impl<'a> Search<'a> {
    /// A search from `state`.
    pub fn new(state: State<'a>, seed: u64) -> Search<'a> {
        let instance = state.instance;
        let mut users = vec![Vec::new(); instance.shop.machines.len()];
        for (j, job) in instance.jobs.iter().enumerate() {
            for mode in job.ops.iter().flat_map(|op| &op.modes) {
                if users[mode.machine].last() != Some(&(j as u32)) {
                    users[mode.machine].push(j as u32);
                }
            }
        }
        let least: Vec<Fen> = instance.jobs.iter().map(Job::least_cost).collect();
        let jobs = instance.jobs.len();
        let best = Best::of(&state);
        let mut search = Search {
            instance,
            state,
            placer: Placer::blinking(seed),
            random: Random::new(seed),
            best,
            dirty: Vec::new(),
            is_dirty: vec![false; jobs],
            broken: Vec::new(),
            centres: Vec::new(),
            users,
            least,
            unit: None,
            guide: None,
            resequenced: (0, 0),
            removed: Vec::new(),
            favoured: None,
            waiting: Vec::new(),
            found_by: "search",
            iterations: 0,
            repaired_at: 0,
        };
        search.update_broken();
        search
    }

    fn update_broken(&mut self) {
        if self.state.missing() == 0 && self.broken.is_empty() {
            return;
        }
        let (state, jobs) = (&self.state, &self.instance.jobs);
        let is_broken = |j: &u32| jobs[*j as usize].rejection_cost.is_none() && !state.contains(*j as usize);
        self.broken.clear();
        self.broken.extend((0..jobs.len() as u32).filter(is_broken));
    }

    /// One iteration. `progress` runs from 0 to 1 over the cooling schedule. Returns whether the best plan improved.
    pub fn attempt(&mut self, progress: f64) -> bool {
        self.iterations += 1;
        if self.instance.jobs.is_empty() {
            return false;
        }
        if !self.broken.is_empty() && (self.iterations - self.repaired_at).is_multiple_of(REPAIR_ITERATIONS) {
            self.return_to_best();
        }
        let temperature = self.temperature(progress);
        self.state.checkpoint();
        let between_shifts = ITERATIONS_PER_SHIFT.max(self.instance.jobs.len() as u64 / 2);
        if self.iterations.is_multiple_of(between_shifts) && !self.state.is_anchored() {
            self.state.shift_left();
            return self.accept();
        }
        let before = self.state.score();
        let mut slack = temperature * self.random.exponential();
        if let Some(moves) = self.repair_moves() {
            slack += moves * self.state.move_penalty() as f64 * self.random.exponential();
        }
        let threshold = before + slack as Score;
        self.removed.clear();
        let done = self.ruin() && self.recreate(threshold, temperature);
        if !done || self.state.score() >= threshold.max(before + 1) {
            self.state.rollback();
            return false;
        }
        self.accept()
    }

    /// One iteration from the best plan. It is kept if it gains at least `gain_min` and `approve` accepts the moved operations.
    pub(crate) fn attempt_checked(&mut self, gain_min: Fen, approve: impl FnOnce(&[Assignment]) -> bool) {
        self.state.checkpoint();
        self.removed.clear();
        let threshold = self.state.score() - Score::from(gain_min) + 1;
        let is_better = self.ruin()
            && self.recreate(threshold, 0.0)
            && self.state.score() < threshold
            && self.state.all_scheduled() == self.best.scheduled;
        if !is_better || !approve(&self.state.pending_moves()) {
            return self.state.rollback();
        }
        self.state.anchor(&self.state.plan(), self.state.move_penalty());
        self.accept();
    }

    fn accept(&mut self) -> bool {
        self.update_broken();
        for job in self.state.touched() {
            if !std::mem::replace(&mut self.is_dirty[job as usize], true) {
                self.dirty.push(job);
            }
        }
        if self.state.score() >= self.best.score {
            return false;
        }
        if self.state.missing() < self.best.missing {
            self.repaired_at = self.iterations;
        }
        self.best.score = self.state.score();
        self.best.cost = self.state.cost();
        self.best.missing = self.state.missing();
        self.best.moved = self.state.moved();
        for &job in &self.dirty {
            let j = job as usize;
            self.is_dirty[j] = false;
            self.best.scheduled[j] = self.state.contains(j);
            self.best.steps[self.state.flat_range(j)].copy_from_slice(self.state.steps_of(j));
        }
        self.dirty.clear();
        self.found_by = "search";
        true
    }

    /// Continues from the best plan.
    pub(crate) fn return_to_best(&mut self) {
        self.state = self.best_state();
        self.dirty.clear();
        self.is_dirty.fill(false);
        self.update_broken();
    }

    /// What the best plan costs.
    pub fn best_cost(&self) -> Fen {
        self.best.cost
    }

    /// Promised jobs that the best plan leaves out.
    pub fn best_missing(&self) -> usize {
        self.best.missing as usize
    }

    /// Number of operations that differ between the best plan and the incumbent.
    pub fn best_moved(&self) -> usize {
        self.best.moved as usize
    }

    /// The best plan itself.
    pub(crate) fn best_plan(&self) -> Plan {
        self.state.plan_of(&self.best.steps, &self.best.scheduled)
    }

    /// The method that found the best plan.
    pub(crate) fn found_by(&self) -> &'static str {
        self.found_by
    }

    pub(crate) fn best_score(&self) -> Score {
        self.best.score
    }

    /// The best plan's chains.
    pub(crate) fn best_chains(&self) -> Vec<Chain> {
        let chain = |j: usize| {
            let place = |s: &Step| Fixed { machine: s.machine, start: s.start };
            self.best.scheduled[j]
                .then(|| self.best.steps[self.state.flat_range(j)].iter().map(place).collect())
        };
        (0..self.instance.jobs.len()).map(chain).collect()
    }

    /// The best plan as a state of its own.
    pub(crate) fn best_state(&self) -> State<'a> {
        let mut best = State::load(self.instance, self.best_chains());
        best.anchor_like(&self.state);
        best
    }

    /// The mean number of extra moves that an iteration may accept; `None` unless the search is repairing broken promises.
    fn repair_moves(&self) -> Option<f64> {
        let failed = self.iterations - self.repaired_at;
        let is_active = !self.broken.is_empty() && failed < REPAIR_ROUNDS * REPAIR_ITERATIONS;
        is_active.then(|| REPAIR_MOVES * ((failed % REPAIR_ITERATIONS) as f64 / REPAIR_RAMP as f64).min(1.0))
    }

    /// Reinserts the removed jobs in one of several orders. Returns false as soon as the score cannot fall below
    /// `threshold`.
    fn recreate(&mut self, threshold: Score, temperature: f64) -> bool {
        let order = self.random.below(5);
        let has_deadline = |&job: &u32| {
            let spec = &self.instance.jobs[job as usize];
            spec.rejection_cost.is_none() && spec.deadline.is_some()
        };
        let by_deadline = self.removed.iter().all(has_deadline) && self.random.chance(BY_DEADLINE);
        let is_guided = self.guide.is_some() && self.random.chance(GUIDED);
        let promises_first = self.repair_moves().is_some();
        for i in 0..self.removed.len() {
            let job = self.removed[i];
            let spec = &self.instance.jobs[job as usize];
            let rank = match order {
                _ if promises_first && self.broken.contains(&job) => Score::MIN,
                _ if self.favoured == Some(job) => Score::MIN,
                _ if by_deadline => self.instance.latest_end(spec).into(),
                0 => spec.due.into(),
                1 => spec.release.into(),
                2 => Score::from(-spec.tardiness_weight),
                3 => Score::from(self.least[job as usize]) - self.state.rejection_penalty(job as usize),
                _ => self.random.below(1 << 30) as Score,
            };
            self.waiting.push((rank, job));
        }
        self.waiting.sort_unstable();
        self.waiting.dedup_by_key(|w| w.1);
        let mut gain_left: Score = self.waiting.iter().map(|w| self.gain(w.1)).sum();
        for i in 0..self.waiting.len() {
            let job = self.waiting[i].1;
            gain_left -= self.gain(job);
            if self.state.contains(job as usize) {
                continue;
            }
            let penalty = self.state.rejection_penalty(job as usize);
            let allowed = threshold - self.state.score() + penalty + gain_left;
            let noise = (temperature * self.random.exponential()) as Score;
            let limit = allowed.min(penalty + noise);
            match self.guide.as_mut().filter(|_| is_guided) {
                Some(guide) => {
                    let quantile = self.random.below(QUANTILES).min(self.random.below(QUANTILES));
                    if !guide.insert(&mut self.state, &mut self.placer, job as usize, quantile, limit)
                        && guide.acceptance(job as usize) > 0.5
                    {
                        self.state.insert_best(&mut self.placer, job as usize, limit);
                    }
                }
                None => _ = self.state.insert_best(&mut self.placer, job as usize, limit),
            }
            if self.state.score() - gain_left >= threshold {
                return false;
            }
        }
        true
    }

    /// An upper bound on the gain from inserting a job.
    fn gain(&self, job: u32) -> Score {
        (self.state.rejection_penalty(job as usize) - Score::from(self.least[job as usize])).max(0)
    }
}
