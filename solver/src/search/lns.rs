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
use super::state::{State, Weight};
use crate::model::{Assignment, Chain, Fen, Fixed, Instance, Job, Plan, Step};
use crate::place::Placer;
use crate::runtime::Random;

/// Share of the iterations that reinsert by the guide.
const GUIDED: f64 = 0.7;
/// Share of the iterations that reinsert promised jobs by deadline, the order that most often fits them all.
const BY_DEADLINE: f64 = 0.6;
/// Broken promises have the iterations to themselves for so many rounds, if they stay broken; each begins at the best plan.
const RESCUE_ROUNDS: u64 = 5;
/// Tries of a round.
const RESCUE_ITERATIONS: u64 = 20_000;
/// How many moves such a try may come to add, as the annealing allows cost, and after how many iterations in vain. At
/// once it would move much that need not move.
const RESCUE_MOVES: f64 = 6.0;
const RESCUE_WARMS: u64 = 4_000;
/// Fewest iterations between two left shifts of the whole plan.
const ITERATIONS_PER_SHIFT: u64 = 4096;

/// The best plan met: chains, cost and weight.
#[derive(Clone, Debug)]
pub(crate) struct Best {
    weight: Weight,
    cost: Fen,
    missing: i64,
    moved: i64,
    steps: Vec<Step>,
    kept: Vec<bool>,
}

impl Best {
    fn of(state: &State<'_>) -> Best {
        Best {
            weight: state.weight(),
            cost: state.cost(),
            missing: state.missing(),
            moved: state.moved(),
            steps: state.all_steps().to_vec(),
            kept: state.all_kept().to_vec(),
        }
    }
}

/// The search: a plan under change, the best plan met, and buffers.
pub(crate) struct Search<'a> {
    instance: &'a Instance,
    pub(crate) state: State<'a>,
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
    waiting: Vec<(Weight, u32)>,
    found_by: &'static str,
    pub(crate) iterations: u64,
    /// The try that mended a broken promise last.
    mended_at: u64,
}

impl<'a> Search<'a> {
    pub(crate) fn new(state: State<'a>, seed: u64) -> Search<'a> {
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
            mended_at: 0,
        };
        search.look_for_broken();
        search
    }

    fn look_for_broken(&mut self) {
        if self.state.missing() == 0 && self.broken.is_empty() {
            return;
        }
        let (state, jobs) = (&self.state, &self.instance.jobs);
        let is_broken = |j: &u32| jobs[*j as usize].rejection_cost.is_none() && !state.keeps(*j as usize);
        self.broken.clear();
        self.broken.extend((0..jobs.len() as u32).filter(is_broken));
    }

    /// One try; `progress` runs from 0 to 1 over the whole search. True where the best plan improved.
    pub(crate) fn attempt(&mut self, progress: f64) -> bool {
        self.iterations += 1;
        if self.instance.jobs.is_empty() {
            return false;
        }
        if !self.broken.is_empty() && (self.iterations - self.mended_at).is_multiple_of(RESCUE_ITERATIONS) {
            self.return_to_best();
        }
        let heat = self.temperature(progress);
        self.state.mark();
        let between_shifts = ITERATIONS_PER_SHIFT.max(self.instance.jobs.len() as u64 / 2);
        if self.iterations.is_multiple_of(between_shifts) && !self.state.is_anchored() {
            self.state.shift_left();
            return self.accept();
        }
        let before = self.state.weight();
        let mut slack = -heat * self.random.share().max(1e-12).ln();
        if let Some(moves) = self.rescue() {
            slack -= moves * self.state.stay_weight() as f64 * self.random.share().max(1e-12).ln();
        }
        let threshold = before + slack as Weight;
        self.removed.clear();
        let done = self.ruin() && self.recreate(threshold, heat);
        if !done || self.state.weight() >= threshold.max(before + 1) {
            self.state.undo();
            return false;
        }
        self.accept()
    }

    /// One iteration from the best plan. It is kept if it gains at least `gain_min` and `approve` accepts the moved operations.
    pub(crate) fn attempt_checked(&mut self, gain_min: Fen, approve: impl FnOnce(&[Assignment]) -> bool) {
        self.state.mark();
        self.removed.clear();
        let threshold = self.state.weight() - Weight::from(gain_min) + 1;
        let is_better = self.ruin()
            && self.recreate(threshold, 0.0)
            && self.state.weight() < threshold
            && self.state.all_kept() == self.best.kept;
        if !is_better || !approve(&self.state.moves_since_mark()) {
            return self.state.undo();
        }
        self.state.anchor(&self.state.plan(), self.state.stay_weight());
        self.accept();
    }

    fn accept(&mut self) -> bool {
        self.look_for_broken();
        for job in self.state.touched() {
            if !std::mem::replace(&mut self.is_dirty[job as usize], true) {
                self.dirty.push(job);
            }
        }
        if self.state.weight() >= self.best.weight {
            return false;
        }
        if self.state.missing() < self.best.missing {
            self.mended_at = self.iterations;
        }
        self.best.weight = self.state.weight();
        self.best.cost = self.state.cost();
        self.best.missing = self.state.missing();
        self.best.moved = self.state.moved();
        for &job in &self.dirty {
            let j = job as usize;
            self.is_dirty[j] = false;
            self.best.kept[j] = self.state.keeps(j);
            self.best.steps[self.state.flat_range(j)].copy_from_slice(self.state.steps_of(j));
        }
        self.dirty.clear();
        self.found_by = "search";
        true
    }

    /// Goes on from the best plan.
    pub(crate) fn return_to_best(&mut self) {
        self.state = self.best_state();
        self.dirty.clear();
        self.is_dirty.fill(false);
        self.look_for_broken();
    }

    /// What the best plan costs.
    pub(crate) fn best_cost(&self) -> Fen {
        self.best.cost
    }

    /// Promised jobs that the best plan leaves out.
    pub(crate) fn best_missing(&self) -> usize {
        self.best.missing as usize
    }

    /// Operations that the best plan has elsewhere than the incumbent.
    pub(crate) fn best_moved(&self) -> usize {
        self.best.moved as usize
    }

    /// The best plan itself.
    pub(crate) fn best_plan(&self) -> Plan {
        self.state.plan_of(&self.best.steps, &self.best.kept)
    }

    /// What found the best plan.
    pub(crate) fn found_by(&self) -> &'static str {
        self.found_by
    }

    pub(crate) fn best_weight(&self) -> Weight {
        self.best.weight
    }

    /// The best plan's chains.
    pub(crate) fn best_chains(&self) -> Vec<Chain> {
        let chain = |j: usize| {
            let place = |s: &Step| Fixed { machine: s.machine, start: s.start };
            self.best.kept[j].then(|| self.best.steps[self.state.flat_range(j)].iter().map(place).collect())
        };
        (0..self.instance.jobs.len()).map(chain).collect()
    }

    /// The best plan as a state of its own.
    pub(crate) fn best_state(&self) -> State<'a> {
        let mut best = State::load(self.instance, self.best_chains());
        best.anchor_like(&self.state);
        best
    }

    /// While promises are broken and have the iterations to themselves: the moves that a try may add.
    fn rescue(&self) -> Option<f64> {
        let vain = self.iterations - self.mended_at;
        let rescues = !self.broken.is_empty() && vain < RESCUE_ROUNDS * RESCUE_ITERATIONS;
        rescues.then(|| RESCUE_MOVES * ((vain % RESCUE_ITERATIONS) as f64 / RESCUE_WARMS as f64).min(1.0))
    }

    /// Puts what is out back in, in one of a few orders. False as soon as the plan cannot come in
    /// under the threshold any more.
    fn recreate(&mut self, threshold: Weight, heat: f64) -> bool {
        let order = self.random.below(5);
        let is_bound = |&job: &u32| {
            let spec = &self.instance.jobs[job as usize];
            spec.rejection_cost.is_none() && spec.deadline.is_some()
        };
        let by_deadline = self.removed.iter().all(is_bound) && self.random.chance(BY_DEADLINE);
        let is_guided = self.guide.is_some() && self.random.chance(GUIDED);
        let promises_first = self.rescue().is_some();
        for i in 0..self.removed.len() {
            let job = self.removed[i];
            let spec = &self.instance.jobs[job as usize];
            let rank = match order {
                _ if promises_first && self.broken.contains(&job) => Weight::MIN,
                _ if self.favoured == Some(job) => Weight::MIN,
                _ if by_deadline => self.instance.latest_end(spec).into(),
                0 => spec.due.into(),
                1 => spec.release.into(),
                2 => Weight::from(-spec.tardiness_weight),
                3 => Weight::from(self.least[job as usize]) - self.state.absence(job as usize),
                _ => self.random.below(1 << 30) as Weight,
            };
            self.waiting.push((rank, job));
        }
        self.waiting.sort_unstable();
        self.waiting.dedup_by_key(|w| w.1);
        let mut hope: Weight = self.waiting.iter().map(|w| self.gain(w.1)).sum();
        for i in 0..self.waiting.len() {
            let job = self.waiting[i].1;
            hope -= self.gain(job);
            if self.state.keeps(job as usize) {
                continue;
            }
            let absence = self.state.absence(job as usize);
            let allowed = threshold - self.state.weight() + absence + hope;
            let noise = (-heat * self.random.share().max(1e-12).ln()) as Weight;
            let limit = allowed.min(absence + noise);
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
            if self.state.weight() - hope >= threshold {
                return false;
            }
        }
        true
    }

    /// The most that putting a job in could gain.
    fn gain(&self, job: u32) -> Weight {
        (self.state.absence(job as usize) - Weight::from(self.least[job as usize])).max(0)
    }
}
