//! One lot in free time. An ordinary booking needs only the first placement that is tried here.

use super::front;
use super::option::{MOVES_HANDICAP_S, PlacementOption};
use super::request::{Context, PlacedLot, aim};
use crate::pool::{Pool, preference, reserve};
use millpool_alliance::{Objective, Order, Refusal};
use millpool_solver::{self as solver, Aim, Job, Placement, Tick};

/// Most searches with one buffer for overruns, each for an earlier end than the last.
const SEARCHES_PER_BUFFER: usize = 2;

/// The plain options of a new order. They include the soonest one if none is on time, even if it
/// misses the deadline.
pub(super) fn options(context: Context<'_>) -> Result<Vec<PlacementOption>, Refusal> {
    let Context { state, request, .. } = context;
    let mut options = options_of(context, request.order)?;

    if request.terms.objective == Objective::Cheapest
        && let Some(narrowed) = preference::narrowed(state, request.order)
    {
        options.extend(options_of(context, &narrowed).unwrap_or_default());
    }
    Ok(options)
}

/// Whether any machines would make the order for less than this if it could wait.
pub(super) fn may_cost_less(Context { state, pool, request }: Context<'_>, fen: i64) -> bool {
    let Ok(job) = pool.order_job(state, request.order, request.terms) else { return true };
    let job = Job { deadline: None, budget: Some(fen - 1), ..job };

    solver::place_best(&pool.shop, &solver::Lines::new(&pool.shop), &job, Aim::Cheapest).is_some()
}

/// Whether the fastest option is wanted, and sub-lots or moves may be clearly sooner than these `options`.
pub(super) fn may_be_faster(
    Context { state, pool, request }: Context<'_>,
    options: &[PlacementOption],
) -> bool {
    if !request.lists_options && request.terms.objective != Objective::Fastest {
        return false;
    }
    if request.order.lots_max() > 1 {
        return true;
    }

    let Ok(job) = pool.order_job(state, request.order, request.terms) else { return false };
    let in_empty_pool =
        |job: &Job| solver::place_best(&pool.shop, &solver::Lines::new(&pool.shop), job, Aim::Soonest);
    let Some(ideal) = pool.with_notice(state, &job, in_empty_pool).pop() else { return false };

    let soonest_at = options.iter().map(|option| option.candidate.completes_at).min();
    let ideal_at = pool.second(ideal.completion) + request.order.final_wait_s();
    soonest_at.is_some_and(|at| at > ideal_at + MOVES_HANDICAP_S)
}

fn options_of(context: Context<'_>, order: &Order) -> Result<Vec<PlacementOption>, Refusal> {
    let Context { state, pool, request } = context;
    let job = pool.order_job(state, order, request.terms)?;
    let mut plain = Plain { context, job, options: Vec::new() };
    let wants_soonest = request.lists_options || request.terms.objective == Objective::Fastest;

    // Without a service level, the front has the best option for every objective.
    if request.lists_options {
        plain.add_front();
        if state.service_level_bp().is_none() && plain.is_on_time() {
            return Ok(plain.options);
        }
    }

    let mut is_best_known = false;
    if request.terms.objective != Objective::Fastest {
        is_best_known = !pool.at_cuts(state, order, |pool| plain.add_on_time(pool)).contains(&false);
    }
    if wants_soonest || !plain.is_on_time() {
        pool.at_cuts(state, order, |pool| plain.add_soonest(pool));
    }

    // Reserves vary with the place, so a booking also weighs the options that a quote would show.
    // So does a late one, for which a cheaper place may be worth the wait.
    let may_differ = !plain.is_on_time() || state.service_level_bp().is_some() && !is_best_known;
    if may_differ && !request.lists_options && !front::is_long(order) {
        plain.add_front();
    }
    Ok(plain.options)
}

struct Plain<'a> {
    context: Context<'a>,
    job: Job,
    options: Vec<PlacementOption>,
}

impl Plain<'_> {
    fn is_on_time(&self) -> bool {
        self.context.price_on_time_fen(&self.options).is_some()
    }

    fn add_front(&mut self) {
        let Context { state, pool, request } = self.context;

        for placement in front::shortlist(state, pool, request.order, &self.job) {
            self.options.extend(self.option(&placement));
        }
    }

    /// Adds the best options by the objective that are on time. Returns whether the first attempt
    /// settled that.
    fn add_on_time(&mut self, pool: &Pool) -> bool {
        let Context { state, request, .. } = self.context;
        let aim = aim(request.terms.objective);

        for buffer in reserve::useful_buffers(state) {
            let mut by = pool.work_by(
                request.order,
                if buffer == 0 { request.planned_by(state) } else { request.wanted_by },
            );
            for attempt in 0..SEARCHES_PER_BUFFER {
                let is_first = buffer == 0 && attempt == 0;
                let Some(placement) = self.place(pool, buffer, Some(by), aim).filter(|it| self.may_win(it))
                else {
                    if is_first {
                        return true;
                    }
                    break;
                };
                let Some(option) = self.option(&placement) else { break };

                let rank = self.context.rank(&option);
                let is_settled = is_first && rank.is_on_time() && option.harm_bp == 0;
                self.options.extend((!rank.is_late()).then_some(option));
                if is_settled {
                    return true;
                }
                by = sooner_than(&placement, &self.job);
            }
        }
        false
    }

    fn add_soonest(&mut self, pool: &Pool) {
        let Context { state, request, .. } = self.context;

        for buffer in reserve::useful_buffers(state) {
            let Some(option) = self.place(pool, buffer, None, Aim::Soonest).and_then(|it| self.option(&it))
            else {
                break;
            };
            let has_least_reserve = option.forecast.reserve_s() <= state.policy().promise_slack_s;
            self.options.push(option);
            if has_least_reserve {
                break;
            }
        }

        if let Some(accepted) = request.terms.promised_by.filter(|by| *by > request.wanted_by) {
            for by in [request.wanted_by, accepted] {
                let found =
                    self.place(pool, 0, Some(pool.work_by(request.order, by)), aim(request.terms.objective));
                self.options.extend(found.and_then(|placement| self.option(&placement)));
            }
        }
    }

    fn may_win(&self, placement: &Placement) -> bool {
        self.context.request.terms.objective == Objective::Greenest
            || self.context.price_on_time_fen(&self.options).is_none_or(|fen| placement.charge <= fen)
    }

    fn place(&mut self, pool: &Pool, buffer: i64, deadline: Option<Tick>, aim: Aim) -> Option<Placement> {
        let state = self.context.state;
        let best = |job: &Job| {
            pool.with_notice(state, job, |job| solver::place_best(&pool.shop, &pool.lines, job, aim))
        };

        let limit = std::mem::replace(&mut self.job.deadline, deadline);
        let found = reserve::with_buffer(pool, &self.job, buffer, solver::Cost::Charge, best).pop();
        self.job.deadline = limit;
        found
    }

    fn option(&self, placement: &Placement) -> Option<PlacementOption> {
        let Context { state, pool, request } = self.context;
        let places = reserve::places(pool, &placement.steps);
        // Several cuts and buffers often give the same places.
        if let Some(known) = self.options.iter().find(|option| option.candidate.is_at(&places)) {
            return Some(known.clone());
        }

        let lot = PlacedLot { quantity: request.order.quantity, places, charge_fen: placement.charge };
        self.context.option(state, &[lot], Vec::new())
    }
}

/// The deadline for the next search, an eighth of the lead time before a placement ends.
fn sooner_than(placement: &Placement, job: &Job) -> Tick {
    placement.completion - 1 - (placement.completion - job.release) / 8
}
