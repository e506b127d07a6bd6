//! The search on drafts. A round changes the priority list, which moves whole jobs, and then anneals the machine sequences.

use super::draft::Draft;
use super::recipe::Recipe;
use super::setting::Setting;
use crate::model::{Fen, Job};
use crate::runtime::{Random, Timer};
use crate::search::Sequences;

/// Effort is counted in retimed operations. An iteration is this much, so that its time does not grow with the problem.
const ITERATION: u64 = 2000;
/// The least effort of a resequencing move, and the effort of examining one slot.
const MOVE: u64 = 100;
const SLOT: u64 = 3;
/// Moves between two checks of the clock.
const MOVES_PER_CHECK: usize = 16;
/// Trial moves that measure the typical cost of a move.
const TRIALS: usize = 200;
/// Jobs sampled to find one that is late or out.
const SAMPLES: usize = 3;
/// The list's share of a round: usually, and where resequencing cannot help.
const LIST_SHARES: (f64, f64) = (0.3, 0.9);
/// Its share above this many operations, where few lists can be built, unless it must choose the jobs to reject.
const LARGE_LIST_SHARE: f64 = 0.1;
const LARGE_OPS: usize = 500;
/// Most operations for restarts.
const RESTART_OPS_MAX: usize = 150;
/// Resources are short if they hold up this share of the operations.
const HELD_UP_SHARE: f64 = 0.15;
/// The share of the moves that move a block, where there are changeovers.
const BLOCK_SHARE: f64 = 0.5;
/// The share of the other moves that start from a late job's critical path.
const CRITICAL_SHARE: f64 = 0.7;
/// The list's first temperature, relative to the gap per job.
const LIST_TEMPERATURE: f64 = 0.3;
/// Resequencing's first and last temperature, and the most that a move may have to regain, relative to a move's typical cost.
const TEMPERATURES: (f64, f64) = (2.5, 0.06);
const RECOVERY: f64 = 1.5;
/// With fewer trials per job, or moves per operation, there is no time to recover from the full temperature.
const AMPLE_TRIALS: f64 = 300.0;
const AMPLE_MOVES: f64 = 3000.0;

/// The length of a part of the search: it ends after some iterations, or at a share of the time limit.
#[derive(Clone, Copy)]
pub(crate) struct Stint {
    pub(crate) iterations: u64,
    /// Infinite in a repeatable run.
    pub(crate) until: f64,
}

/// A stint under way.
struct Phase {
    effort: (u64, u64),
    time: (f64, f64),
}

/// Receives the best draft and the iterations so far, and returns whether to stop.
type Watch<'w> = &'w mut dyn FnMut(&Draft, u64) -> bool;

#[derive(Clone)]
pub(crate) struct Improver<'a> {
    pub(super) setting: &'a Setting<'a>,
    pub(super) timer: Timer<'a>,
    pub(crate) best: Draft,
    pub(crate) random: Random,
    /// A lower bound on the cost.
    pub(crate) bound: Fen,
    /// Where the search on the list continues.
    listed: Draft,
    effort: u64,
}

impl<'a> Improver<'a> {
    pub(crate) fn new(
        setting: &'a Setting<'a>,
        timer: Timer<'a>,
        first: Draft,
        bound: Fen,
        seed: u64,
    ) -> Improver<'a> {
        Improver {
            setting,
            timer,
            listed: first.clone(),
            best: first,
            random: Random::new(seed),
            bound,
            effort: 0,
        }
    }

    pub(crate) fn iterations(&self) -> u64 {
        self.effort / ITERATION
    }

    pub(crate) fn is_done(&self) -> bool {
        self.timer.is_over() || (self.best.missing == 0 && self.best.cost <= self.bound)
    }

    /// Keeps a draft if it is strictly better than the best.
    pub(crate) fn offer(&mut self, draft: &Draft) {
        if draft.score(self.setting.stability) < self.best.score(self.setting.stability) {
            self.best.clone_from(draft);
        }
    }

    /// Offers a draft, and continues the search on the list from it if it is the best list so far.
    pub(crate) fn offer_start(&mut self, draft: &Draft) {
        self.offer(draft);
        if draft.score(self.setting.stability) < self.listed.score(self.setting.stability) {
            self.listed.clone_from(draft);
        }
    }

    /// Builds and offers starting plans, until one is optimal.
    pub(crate) fn try_starts(&mut self, mut recipes: impl Iterator<Item = Recipe>, found_by: &'static str) {
        while !self.is_done()
            && let Some(recipe) = recipes.next()
            && let Some(draft) = Draft::new(self.setting, recipe, found_by, &|| self.timer.is_over())
        {
            self.offer(&draft);
        }
        self.listed.clone_from(&self.best);
    }

    pub(crate) fn round(&mut self, stint: Stint, watch: Watch<'_>) {
        let whole = self.phase(stint, 1.0);
        self.reprioritise(&self.phase(stint, self.list_share()), watch);
        let rest = Phase { effort: (self.effort, whole.effort.1), time: (self.timer.share(), whole.time.1) };
        self.resequence(&rest, watch);
    }

    /// Anneals the sequences of a plan that takes the jobs in a random order, and offers the result.
    pub(crate) fn restart(&mut self, stint: Stint) {
        let Improver { setting, timer, .. } = *self;
        let recipe = setting.shuffled(&mut self.random);
        let Some(first) = Draft::new(setting, recipe, "search", &|| timer.is_over()) else { return };

        let mut fresh = Improver::new(setting, timer, first, self.bound, self.random.next());
        fresh.resequence(&fresh.phase(stint, 1.0), &mut |_, _| false);
        self.effort += fresh.effort;
        self.offer(&fresh.best);
    }

    /// Whether a small plant's sequences decide its cost, and many short searches cover them better than one.
    pub(crate) fn gains_from_restarts(&self) -> bool {
        self.setting.ops.len() <= RESTART_OPS_MAX
            && self.setting.longest_setup == 0
            && self.list_share() < LIST_SHARES.1
    }

    fn list_share(&self) -> f64 {
        let ops = self.setting.ops.len();
        let is_short_of_resources = self.best.held_up as f64 > HELD_UP_SHARE * ops as f64;

        // Resequencing neither inserts jobs nor counts moves, and takes no resource from another machine.
        if self.best.missing > 0 || self.setting.stability > 0 || is_short_of_resources {
            return LIST_SHARES.1;
        }
        let is_large = ops > LARGE_OPS && self.setting.instance.jobs.iter().all(Job::is_mandatory);
        if is_large { LARGE_LIST_SHARE } else { LIST_SHARES.0 }
    }

    fn phase(&self, stint: Stint, share: f64) -> Phase {
        let (now, effort) = (self.timer.share(), (stint.iterations as f64 * share * ITERATION as f64) as u64);
        Phase {
            effort: (self.effort, self.effort.saturating_add(effort)),
            time: (now, now + (stint.until - now) * share),
        }
    }

    /// How far a phase is, from 0 to 1; `None` once it is over.
    fn progress(&self, &Phase { effort, time }: &Phase, watch: Watch<'_>) -> Option<f64> {
        let now = self.timer.share();
        if watch(&self.best, self.iterations()) || self.is_done() || self.effort >= effort.1 || now >= time.1
        {
            return None;
        }
        Some(
            ((self.effort - effort.0) as f64 / (effort.1 - effort.0) as f64)
                .max((now - time.0) / (time.1 - time.0)),
        )
    }

    fn reprioritise(&mut self, phase: &Phase, watch: Watch<'_>) {
        let (setting, jobs) = (self.setting, self.setting.instance.jobs.len() as f64);
        let mut trials = 0.0;
        while let Some(progress) = self.progress(phase, watch) {
            let mut recipe = self.listed.recipe.clone();
            for _ in 0..1 + usize::from(self.random.chance(0.2)) {
                let job = self.pick_job();
                recipe.mutate(setting, job, &mut self.random);
            }
            recipe.is_dispatched ^= self.random.chance(0.01);
            self.effort += ITERATION.max(SLOT * setting.size);
            let Some(draft) = Draft::new(setting, recipe, "search", &|| self.timer.is_over()) else { return };
            trials += 1.0;
            let ample = (trials / progress.max(0.01) / jobs / AMPLE_TRIALS).min(1.0);
            let temperature =
                LIST_TEMPERATURE * ample * (1.0 - progress) * (self.best.cost - self.bound).max(0) as f64
                    / jobs;
            let (missing, score) = self.listed.score(setting.stability);
            if draft.score(setting.stability)
                <= (missing, score + (temperature * self.random.exponential()) as i128)
            {
                self.offer(&draft);
                self.listed = draft;
            }
        }
    }

    /// A random job, more often one that is late or out.
    fn pick_job(&mut self) -> usize {
        let (jobs, mut job) = (&self.setting.instance.jobs, 0);
        for _ in 0..if self.random.chance(0.5) { 1 } else { SAMPLES + jobs.len() / 10 } {
            job = self.random.below(jobs.len());
            let end = self.listed.steps[self.setting.dag.route(job).end - 1].end;
            if self.listed.is_out[job] || jobs[job].tardiness(end) > 0 {
                break;
            }
        }
        job
    }

    fn sequences(&self) -> Sequences<'a> {
        let (Setting { instance, dag, .. }, best) = (self.setting, &self.best);
        Sequences::linked(instance, dag, &best.steps, &best.by_time(self.setting), best.cost)
    }

    fn attempt(&mut self, sequences: &mut Sequences<'_>, slack: Fen) -> Option<Fen> {
        let added = if self.setting.longest_setup > 0 && self.random.chance(BLOCK_SHARE) {
            sequences.attempt_block(&mut self.random, slack)
        } else if self.random.chance(CRITICAL_SHARE) {
            sequences.attempt_critical(&mut self.random, slack)
        } else {
            sequences.attempt(&mut self.random, None, slack)
        };
        self.effort += MOVE.max(sequences.take_effort());
        added
    }

    fn resequence(&mut self, phase: &Phase, watch: Watch<'_>) {
        if self.progress(phase, watch).is_none() {
            return;
        }
        let (mut sequences, mut costs) = (self.sequences(), Vec::new());
        for _ in 0..TRIALS {
            if self.progress(phase, watch).is_some() {
                costs.extend(self.attempt(&mut sequences, 0).filter(|&added| added > 0));
            }
        }
        costs.sort_unstable();
        let unit = costs.get(costs.len() / 4).map_or(1.0, |&cost| cost as f64);
        sequences.set_recovery((RECOVERY * unit) as Fen);
        let mut lowest = sequences.cost();
        let (hot, cold) = TEMPERATURES;
        let (ops, mut moves, mut saved_at) = (self.setting.ops.len(), 0, 0);
        while let Some(progress) = self.progress(phase, watch).filter(|_| sequences.cost() > self.bound) {
            let ample = (moves as f64 / progress.max(0.01) / ops as f64 / AMPLE_MOVES).min(1.0);
            // With few moves, a cost that has risen far would not come down again.
            let rise = (sequences.cost() - lowest) as f64 / lowest as f64;
            let is_astray = ample < 1.0 && rise > ample * (1.0 - progress);
            let heat = if is_astray { 0.0 } else { ample.sqrt() };
            let temperature = unit * hot * heat * (cold / hot).powf(progress);
            for _ in 0..MOVES_PER_CHECK {
                let slack = temperature * self.random.exponential();
                self.attempt(&mut sequences, slack as Fen);
            }
            moves += MOVES_PER_CHECK;
            lowest = lowest.min(sequences.cost());
            if sequences.cost() < self.best.cost && moves >= saved_at + 2 * ops {
                saved_at = moves;
                self.adopt(Recipe::of_chains(self.setting, &sequences.chains()), "search");
            }
        }
        self.adopt(Recipe::of_chains(self.setting, &sequences.chains()), "search");
    }

    /// Builds and offers a plan, even after the time limit.
    pub(crate) fn adopt(&mut self, recipe: Recipe, found_by: &'static str) {
        Draft::new(self.setting, recipe, found_by, &|| false).iter().for_each(|draft| self.offer(draft));
    }

    /// Returns operations to their machines and predecessors in `home`, wherever that costs at most `worth` each.
    pub(crate) fn restore(&mut self, home: Draft, worth: Fen, stint: Stint) {
        if home.steps == self.best.steps {
            return;
        }
        let (setting, mut sequences) = (self.setting, self.sequences());
        let (mut previous, mut effort) = (vec![None; setting.idle.len()], 0);
        for o in home.by_time(setting) {
            effort += sequences.take_effort();
            if effort / ITERATION > stint.iterations
                || self.timer.share() > stint.until
                || self.timer.is_cancelled()
            {
                break;
            }
            let machine = home.steps[o].machine;
            if sequences.try_place_after(o, machine, previous[machine], worth) {
                previous[machine] = Some(o);
            }
        }
        let recipe = Recipe::of_chains(setting, &sequences.chains());
        let recipes = (worth > 0).then(|| recipe.clone().anchored(setting)).into_iter().chain([recipe]);
        let found_by = self.best.found_by;
        let restored = recipes.filter_map(|recipe| Draft::new(setting, recipe, found_by, &|| false));
        for draft in restored.chain([home]) {
            if draft.score(worth) <= self.best.score(worth) {
                self.best = draft;
            }
        }
    }
}
