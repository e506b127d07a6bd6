//! Exact solves of parts of a plan: a plant, an independent component, or the work around a late job.
//!
//! Each takes its limits from [`Options`]. A part is optimal only if a completed proof reaches the plan's cost, and a better plan
//! counts only once [`verify`] accepts it.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use crate::milp::{Freed, Outcome, Program};
use crate::model::{
    Assignment, Fen, Instance, Job, Malformed, Plan, Tick, chains_of, connected_components, windows,
};
use crate::runtime::Options;
use crate::search::State;
use crate::solve::solve;
use crate::verify::verify;

/// Most free operations for which a model is built.
const FREE_OPS_MAX: usize = 250;

/// What is proven about a part of a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProofStatus {
    /// No change to it lowers the objective.
    Optimal,
    /// A better plan was found.
    Improvable,
    /// Neither was shown: a limit was reached, or the model's solution breaks a rule that it relaxes.
    Undecided,
    /// It exceeds the model's size limit.
    TooLarge,
    /// HiGHS failed.
    Failed,
}

/// The result of an exact solve.
#[derive(Clone, Debug)]
pub struct Proof {
    /// What is proven.
    pub status: ProofStatus,
    /// The assignments that were free to change.
    pub free: Vec<Assignment>,
    /// The whole plan with the best change that was found, and its objective.
    pub better: Option<Plan>,
    /// What that change saves.
    pub saving: Fen,
    /// No change saves more, net of move costs.
    pub saving_max: Option<Fen>,
    /// Why HiGHS failed.
    pub error: Option<String>,
    /// Time taken.
    pub elapsed: Duration,
}

impl Proof {
    fn undecided(free: Vec<Assignment>) -> Proof {
        Proof {
            status: ProofStatus::Undecided,
            free,
            better: None,
            saving: 0,
            saving_max: None,
            error: None,
            elapsed: Duration::ZERO,
        }
    }

    fn concluded(self, started: Instant) -> Proof {
        let status = match (&self.better, self.saving_max, &self.error) {
            (Some(_), ..) => ProofStatus::Improvable,
            (_, Some(0), _) => ProofStatus::Optimal,
            (.., Some(_)) => ProofStatus::Failed,
            _ => self.status,
        };
        Proof { status, elapsed: started.elapsed(), ..self }
    }
}

/// A verified plan, whose parts can be solved exactly.
#[derive(Debug)]
pub struct Exact<'a> {
    instance: Cow<'a, Instance>,
    plan: Plan,
    cost: Fen,
}

impl<'a> Exact<'a> {
    /// Refuses a malformed instance, and a plan that breaks a rule.
    pub fn new(instance: &'a Instance, plan: &Plan) -> Result<Exact<'a>, Malformed> {
        instance.check()?;
        let priced =
            verify(instance, plan).map_err(|violations| Malformed::new("plan", violations[0].to_string()))?;
        Ok(Exact {
            instance: instance.weighted()?,
            plan: plan.clone(),
            cost: priced.objective(instance.objective),
        })
    }

    /// Solves a plant's unfrozen operations that start before `until`; `None` if it has none. They may take any of its machines and
    /// any start before then. All others keep their machines and starts. Moves against [`Options::incumbent`] cost
    /// [`Options::stability`].
    pub fn plant(&self, plant: usize, until: Tick, options: &Options) -> Option<Proof> {
        let free =
            self.unfrozen(|a| a.start < until && self.instance.shop.machines[a.machine].plant == plant)?;
        Some(self.solve_part(free, until, None, options))
    }

    /// Looks for the cheapest plan in which a job ends by an earlier `deadline`, even at a higher cost. Work ahead of it on its
    /// eligible machines may move within its plant, with the rest of its route. `None` if the job ends by then already, or could
    /// not even in an empty shop. Finding no plan proves nothing.
    pub fn expedite(&self, job: usize, deadline: Tick, options: &Options) -> Option<Proof> {
        let end = self.plan.assignments.iter().filter(|a| a.job == job).map(|a| a.end).max()?;
        let machines =
            Some(self.machines(job, deadline)).filter(|machines| end > deadline && !machines.is_empty())?;
        let ahead = self.unfrozen(|a| a.job == job || a.start < end && machines.contains(&a.machine))?;
        let jobs: BTreeSet<usize> = ahead.iter().map(|a| a.job).collect();
        let free = self.unfrozen(|a| jobs.contains(&a.job))?;
        let last = free.iter().map(|a| a.end).fold(end, Tick::max);
        // Double the horizon for the displaced work. Distant deadlines would only enlarge the model.
        Some(self.solve_part(free, 2 * last + 1, Some((job, deadline)), options))
    }

    /// The groups of jobs that compete with no others, smallest first.
    pub fn components(&self) -> Vec<Vec<usize>> {
        let instance = &*self.instance;
        connected_components(instance, |j| self.machines(j, instance.latest_end(&instance.jobs[j])))
    }

    /// Solves one of the [`Exact::components`] with search, bound and integer program; `None` if none of its assignments can move.
    pub fn component(&self, jobs: &[usize], options: &Options) -> Option<Proof> {
        let started = Instant::now();
        let local = |j: usize| jobs.binary_search(&j).ok();
        let mut proof = Proof::undecided(self.unfrozen(|a| local(a.job).is_some())?);
        if options.time_limit.is_zero() {
            return Some(proof);
        }
        let whole = &*self.instance;
        let instance = Instance {
            name: whole.name.clone(),
            shop: whole.shop.clone(),
            jobs: jobs
                .iter()
                .filter_map(|&j| whole.jobs.get(j))
                .map(|job| Job { may_go: false, ..job.clone() })
                .collect(),
            ..*whole
        };
        let incumbent = Plan {
            assignments: self
                .plan
                .assignments
                .iter()
                .filter_map(|a| Some(Assignment { job: local(a.job)?, ..*a }))
                .collect(),
            rejected: self.plan.rejected.iter().filter_map(|&j| local(j)).collect(),
            ..Plan::default()
        };
        let cost = verify(&instance, &incumbent).ok()?.objective(instance.objective);
        let options = Options { incumbent: Some(incumbent), hint: None, ..options.clone() };
        match solve(&instance, &options, |_| ()) {
            Err(error) => proof.error = Some(error.to_string()),
            Ok(mut solution) => {
                (proof.saving_max, proof.error) = (Some(cost - solution.bound), solution.solver_errors.pop());
                if solution.cost < cost {
                    let mut chains = chains_of(whole, &self.plan);
                    jobs.iter()
                        .zip(chains_of(&instance, &solution.plan))
                        .for_each(|(&j, chain)| chains[j] = chain);
                    self.record(&mut proof, &State::load(whole, chains));
                }
            }
        }
        Some(proof.concluded(started))
    }

    /// The unfrozen assignments among those selected; `None` if there is none.
    fn unfrozen(&self, is_selected: impl Fn(&Assignment) -> bool) -> Option<Vec<Assignment>> {
        let is_free = |a: &Assignment| is_selected(a) && self.instance.jobs[a.job].ops[a.op].fixed.is_none();
        Some(self.plan.assignments.iter().copied().filter(is_free).collect::<Vec<_>>())
            .filter(|free| !free.is_empty())
    }

    /// The machines that a job can use and still end by a deadline.
    fn machines(&self, j: usize, deadline: Tick) -> BTreeSet<usize> {
        let job = &self.instance.jobs[j];
        let modes = job.ops.iter().flat_map(|op| &op.modes);
        let windows = windows(&self.instance.shop, job, deadline).into_iter().flatten();
        modes.zip(windows).filter_map(|(mode, window)| window.map(|_| mode.machine)).collect()
    }

    fn solve_part(
        &self,
        free: Vec<Assignment>,
        until: Tick,
        expedited: Option<(usize, Tick)>,
        options: &Options,
    ) -> Proof {
        let started = Instant::now();
        let freed = Freed { ops: free.iter().map(|a| (a.job, a.op)).collect(), until, expedited };
        let mut proof = Proof::undecided(free);
        if options.time_limit.is_zero() {
            return proof;
        }
        let mut state = State::from_plan(&self.instance, &self.plan);
        // Loading may reorder operations of zero duration, and the proof would then be about another plan.
        if state.cost() != self.cost || !freed.ops.iter().all(|&(j, _)| state.contains(j)) {
            return proof.concluded(started);
        }
        state.anchor(options.incumbent.as_ref().unwrap_or(&self.plan), options.stability);
        let Some(mut program) =
            (freed.ops.len() <= FREE_OPS_MAX).then(|| Program::part(&state, &freed)).flatten()
        else {
            return Proof { status: ProofStatus::TooLarge, ..proof }.concluded(started);
        };
        program.is_counted = options.iterations.is_some();
        let (cutoff, limit) = (program.cutoff, options.time_limit.saturating_sub(started.elapsed()));
        match program.solve(limit, &|| options.cancel.load(Relaxed)) {
            Err(error) => proof.error = Some(error),
            Ok(outcome) => {
                let has_bound = expedited.is_none() && (outcome.bound > 0 || cutoff == 0);
                proof.saving_max = has_bound.then_some(cutoff - outcome.bound);
                if let Some(better) = improved(&state, &freed, outcome) {
                    self.record(&mut proof, &better);
                }
            }
        }
        proof.concluded(started)
    }

    fn record(&self, proof: &mut Proof, better: &State<'_>) {
        let plan = Plan { objective: Some(better.cost()), ..better.plan() };
        if verify(&self.instance, &plan).is_ok() {
            (proof.saving, proof.better) = (self.cost - better.cost(), Some(plan));
        }
    }
}

/// The plan with the model's solution, if that is feasible and meets the goal.
fn improved<'a>(state: &State<'a>, freed: &Freed, outcome: Outcome) -> Option<State<'a>> {
    (!outcome.chains.is_empty()).then_some(())?;
    let (instance, plan) = (state.instance, state.plan());
    let mut chains = chains_of(instance, &plan);
    outcome.chains.into_iter().for_each(|(j, chain)| chains[j] = chain);
    // The model relaxes pieces and resources, so work may have to start a little later than it says.
    let mut found = State::load(instance, State::delayed(instance, chains));
    found.anchor_like(state);
    let is_allowed = |a: &Assignment| {
        let start = found.steps_of(a.job)[a.op].start;
        found.contains(a.job)
            && if freed.ops.contains(&(a.job, a.op)) { start < freed.until } else { start == a.start }
    };
    let achieves = match freed.expedited {
        Some((job, deadline)) => found.steps_of(job).iter().all(|step| step.end <= deadline),
        None => found.score() < state.score(),
    };
    (achieves && plan.assignments.iter().all(is_allowed)).then_some(found)
}
