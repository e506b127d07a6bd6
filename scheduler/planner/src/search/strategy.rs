//! The search with one combination of moves, sub-lots and overtime: first for its soonest promise,
//! and then for a lower price that is still on time.

use super::ejection::Ejector;
use super::memo::Memo;
use super::option::PlacementOption;
use super::request::{Context, Proposed, aim};
use super::sizes::{self, Sizing};
use super::trial_pool::{Attempt, Outline, Pins, TrialPool};
use crate::pool::reserve;
use millpool_alliance::arrange::Lot;
use millpool_alliance::overtime::Claim;
use millpool_alliance::{Objective, Window};
use millpool_solver::Aim;

/// Most attempts to do without some of an option's overtime.
const CLOSINGS_MAX: usize = 8;
/// The number of lots with which the cuts of own work are compared.
const SAMPLE_LOTS: i64 = 4;
/// A buffer for overruns that takes all of a period, thousandths.
const WHOLE_PERIOD: i64 = 1_000_000;

/// A combination of moves, sub-lots and overtime.
#[derive(Clone, Copy, Default)]
pub(super) struct Kind {
    pub(super) moves: bool,
    pub(super) splits: bool,
    pub(super) overtime: bool,
}

impl Kind {
    /// All that use at least one of them. Moves cost the buyer nothing, sub-lots their setups, and
    /// overtime its premium.
    pub(super) fn all() -> impl Iterator<Item = Kind> {
        (1..8).map(|bits| Kind { moves: bits & 1 != 0, splits: bits & 2 != 0, overtime: bits & 4 != 0 })
    }
}

/// An option, and the attempt that gave it.
#[derive(Clone)]
struct Tried {
    option: PlacementOption,
    attempt: Attempt,
}

pub(super) struct Strategy<'a> {
    context: Context<'a>,
    kind: Kind,
    trial: TrialPool<'a>,
    /// Set if other work may move.
    ejector: Option<Ejector<'a>>,
    cuts: Vec<i64>,
    /// The sizes that are worth trying, the soonest last.
    ladder: Vec<Sizing>,
}

impl<'a> Strategy<'a> {
    /// None if there is no overtime to open, or no work to move.
    pub(super) fn new(context: Context<'a>, memo: &'a Memo, kind: Kind) -> Option<Self> {
        let mut trial = TrialPool::new(context, kind.overtime)?;
        let ejector = if kind.moves { Some(Ejector::new(context, memo, &mut trial)?) } else { None };
        let cuts = context.pool.cuts(context.state, context.request.order, &trial.machines);

        Some(Strategy { context, kind, trial, ejector, cuts, ladder: Vec::new() })
    }

    pub(super) fn is_cut_short(&self) -> bool {
        self.ejector.as_ref().is_some_and(Ejector::is_cut_short)
    }

    /// The option with the proposed places, if there can be room for them.
    pub(super) fn as_proposed(&mut self, proposed: &Proposed) -> Option<PlacementOption> {
        let pins =
            Pins { lots: proposed.lots.clone(), keeps_starts: true, overtime: Some(proposed.claims.clone()) };
        let sizes = proposed.lots.iter().map(|lot| lot.quantity).collect();
        let attempt = Attempt { buffer: WHOLE_PERIOD, pins: Some(pins), ..self.soonest_attempt(sizes) };

        let attempt = self.at_best_cut(attempt);
        self.attempt(attempt).map(|tried| tried.option).filter(|option| option.layout.lots == proposed.lots)
    }

    /// The option with these lots on their machines, in which no operation starts sooner.
    pub(super) fn behind(&mut self, lots: Vec<Lot>) -> Option<PlacementOption> {
        let sizes = lots.iter().map(|lot| lot.quantity).collect();
        let pins = Pins { lots, keeps_starts: true, overtime: None };
        let attempt = self.at_best_cut(Attempt { pins: Some(pins), ..self.soonest_attempt(sizes) });

        self.attempt(attempt).map(|tried| tried.option)
    }

    /// Only its soonest options.
    pub(super) fn fastest(&mut self, known: &[PlacementOption]) -> Vec<PlacementOption> {
        self.soonest(known).into_iter().map(|tried| tried.option).collect()
    }

    /// The options of this strategy that may beat the `known` ones.
    pub(super) fn search(&mut self, known: &[PlacementOption]) -> Vec<PlacementOption> {
        let context = self.context;
        let soonest = self.soonest(known);
        let Some(best) = soonest.iter().min_by_key(|tried| context.rank(&tried.option)).cloned() else {
            return Vec::new();
        };
        let mut options: Vec<PlacementOption> = soonest.into_iter().map(|tried| tried.option).collect();

        let rank = context.rank(&best.option);
        let wants_lower_price = context.request.terms.objective != Objective::Fastest;
        if rank.excess_fen > 0 {
            options.extend(self.within_budget(&best));
        }
        if !rank.is_late() && (wants_lower_price || rank.excess_fen > 0) {
            options.push(self.thinned(best.clone(), |option| context.rank(option)).option);
            let known_fen = context.price_on_time_fen(known.iter().chain(&options));
            options.extend(self.cheaper(&best, known_fen));
        }
        options
    }

    fn soonest_attempt(&self, sizes: Vec<i64>) -> Attempt {
        Attempt {
            sizes,
            aim: Aim::Soonest,
            by: None,
            budget_fen: None,
            buffer: 0,
            cut: self.cuts[0],
            pins: None,
        }
    }

    /// The soonest options, with each buffer for overruns. They do not depend on the due date.
    fn soonest(&mut self, known: &[PlacementOption]) -> Vec<Tried> {
        let Context { state, request, .. } = self.context;
        let count = if self.kind.splits { request.allowed.lots_max.min(SAMPLE_LOTS) } else { 1 };
        let first = self.at_best_cut(self.soonest_attempt(sizes::equal(request.order.quantity, count)));

        self.ladder = if self.kind.splits {
            sizes::ladder(self.context, &mut self.trial, &first)
        } else {
            let outline = self.trial.place(&first);
            Vec::from_iter(
                outline.map(|it| Sizing { sizes: first.sizes.clone(), completes_at: it.completes_at }),
            )
        };
        let Some(last) = self.ladder.last().filter(|last| self.may_beat(known, last.completes_at)) else {
            return Vec::new();
        };

        // Each lot may be delayed, so fewer lots can end later and yet be promised sooner.
        let fewer = self.ladder.iter().rfind(|sizing| 2 * sizing.sizes.len() <= last.sizes.len());
        let sizings: Vec<Sizing> = fewer.into_iter().chain([last]).cloned().collect();

        let mut found = Vec::new();
        for sizing in sizings {
            for buffer in reserve::useful_buffers(state) {
                let Some(tried) =
                    self.attempt(Attempt { sizes: sizing.sizes.clone(), buffer, ..first.clone() })
                else {
                    break;
                };
                let has_least_reserve = tried.option.forecast.reserve_s() <= state.policy().promise_slack_s;
                found.push(tried);
                if has_least_reserve {
                    break;
                }
            }
        }

        let by_promise = |option: &PlacementOption| (option.weighed_promise(), option.price_fen());
        let best = found.iter().min_by_key(|tried| by_promise(&tried.option)).cloned();
        found.extend(best.map(|best| self.thinned(best, by_promise)));
        found
    }

    /// Whether work that is planned to complete then can be on time, or sooner than the known
    /// options.
    fn may_beat(&self, known: &[PlacementOption], completes_at: i64) -> bool {
        let Context { state, request, .. } = self.context;
        let promise = completes_at + state.policy().promise_slack_s;
        let is_sooner = |option: &PlacementOption| {
            self.context.rank(option).is_within_limits() && option.weighed_promise() < promise
        };

        completes_at <= request.planned_by(state) || !known.iter().any(is_sooner)
    }

    /// Options that are on time and cost less than the `soonest`. They may end later, so they can
    /// use fewer lots and cheaper machines.
    fn cheaper(&mut self, soonest: &Tried, mut known_fen: Option<i64>) -> Vec<PlacementOption> {
        let context @ Context { state, request, .. } = self.context;
        let earliest = soonest.option.forecast.planned_at;
        let latest = request.planned_by(state);
        let with_reserve =
            (request.wanted_by - soonest.option.forecast.reserve_s()).min(latest).max(earliest);
        let mut ends = vec![latest, with_reserve, with_reserve.midpoint(earliest), earliest];
        ends.dedup();

        let mut options = Vec::new();
        for by in ends {
            let Some(attempt) = self.cheapest_by(soonest, by) else { continue };
            for buffer in
                reserve::useful_buffers(state).filter(|buffer| [0, soonest.attempt.buffer].contains(buffer))
            {
                let attempt = Attempt { buffer, ..attempt.clone() };
                let may_win = |outline: Outline| known_fen.is_none_or(|fen| outline.charge_fen() < fen);
                if attempt.aim != Aim::Greenest && !self.trial.place(&attempt).is_some_and(may_win) {
                    break;
                }
                let Some(tried) = self.attempt(attempt).filter(|it| !context.rank(&it.option).is_late())
                else {
                    continue;
                };

                let option = self.thinned(tried, |option| context.rank(option)).option;
                known_fen = known_fen.into_iter().chain(context.price_on_time_fen([&option])).min();
                options.push(option);
            }
            if context.price_on_time_fen(&options).is_some() {
                break;
            }
        }
        options
    }

    fn cheapest_by(&mut self, soonest: &Tried, by: i64) -> Option<Attempt> {
        let aim = match self.context.request.terms.objective {
            Objective::Fastest => Aim::Cheapest,
            objective => aim(objective),
        };
        let mut attempt = Attempt { aim, by: Some(by), buffer: 0, pins: None, ..soonest.attempt.clone() };
        attempt.sizes = sizes::fewest(&mut self.trial, &self.ladder, &attempt)?;

        let mut attempt = self.at_best_cut(attempt);
        // The first lots may take the only time in which the others fit.
        if self.kind.splits && self.trial.place(&attempt).is_none() {
            attempt.aim = Aim::Soonest;
        }
        Some(attempt)
    }

    /// For work whose `soonest` option costs too much: the soonest with less overtime, cheaper
    /// machines or fewer lots.
    fn within_budget(&mut self, soonest: &Tried) -> Vec<PlacementOption> {
        let context = self.context;
        let mut options = vec![self.thinned(soonest.clone(), |option| context.rank(option)).option];
        let Some(budget_fen) = context.request.budget_fen() else { return options };

        for Sizing { sizes, .. } in self.ladder.clone().into_iter().rev() {
            let share =
                i128::from(budget_fen) * i128::from(sizes[0]) / i128::from(context.request.order.quantity);
            let attempt =
                Attempt { sizes, budget_fen: Some(share as i64), pins: None, ..soonest.attempt.clone() };
            let Some(tried) = self.attempt(attempt) else { continue };

            let option = self.thinned(tried, |option| context.rank(option)).option;
            if context.rank(&option).excess_fen == 0 {
                options.push(option);
                break;
            }
        }
        options
    }

    /// Closes periods of an option's overtime, on the same machines, while that lowers its `key`.
    fn thinned<K: Ord>(&mut self, mut best: Tried, key: impl Fn(&PlacementOption) -> K) -> Tried {
        for closed in closings(&self.trial.periods_of(&best.option.claims)) {
            let mut open = self.trial.periods_of(&best.option.claims);
            open.retain(|period| !closed.contains(period));
            if open.len() == best.option.claims.len() {
                continue;
            }

            let pins =
                Pins { lots: best.option.layout.lots.clone(), keeps_starts: false, overtime: Some(open) };
            let attempt = Attempt { aim: Aim::Soonest, by: None, pins: Some(pins), ..best.attempt.clone() };
            if let Some(thinner) =
                self.attempt(attempt).filter(|tried| key(&tried.option) < key(&best.option))
            {
                best = thinner;
            }
        }
        best
    }

    /// The attempt at the cut of own work that suits its aim best.
    fn at_best_cut(&mut self, attempt: Attempt) -> Attempt {
        if self.cuts.len() == 1 {
            return attempt;
        }

        let judged = self.cuts.iter().filter_map(|&cut| {
            let outline = self.trial.place(&Attempt { cut, ..attempt.clone() })?;
            let fen = if attempt.aim == Aim::Soonest { 0 } else { outline.charge_fen() };
            Some((fen, outline.completes_at, cut))
        });
        let cut = judged.min().map_or(attempt.cut, |(.., cut)| cut);
        Attempt { cut, ..attempt }
    }

    fn attempt(&mut self, attempt: Attempt) -> Option<Tried> {
        let option = match &mut self.ejector {
            Some(ejector) => ejector.place(&mut self.trial, &attempt)?,
            None => self.trial.place(&attempt)?.into_option(self.context, self.context.state, Vec::new())?,
        };
        Some(Tried { option, attempt })
    }
}

/// The sets of periods to try without: those at the same times on all machines, and then each alone.
fn closings(periods: &[Claim]) -> Vec<Vec<Claim>> {
    let mut times: Vec<Window> = periods.iter().map(|period| period.window).collect();
    times.sort_unstable();
    times.dedup();

    let during = |times: &[Window]| periods.iter().filter(|it| times.contains(&it.window)).cloned().collect();
    let mut sets: Vec<Vec<Claim>> =
        times.chunks(times.len().div_ceil(CLOSINGS_MAX).max(1)).map(during).collect();
    if times.len() < periods.len() {
        sets.extend(periods.iter().map(|period| vec![period.clone()]));
    }

    sets.truncate(CLOSINGS_MAX);
    sets
}
