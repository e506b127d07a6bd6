//! The one search behind every quote, booking, amendment and repair. A caller states a
//! [`PlacementRequest`], and gets ranked [`PlacementOption`]s.
//!
//! The soonest option is sought without regard to the due date, and only then a cheaper one that is
//! still on time. So asking for another date cannot uncover a sooner promise. Each combination of
//! splitting, overtime and moves is a strategy of its own, so allowing one more only adds options.
//! The search is deterministic, and bounded by counts.

mod balance;
mod chain;
mod ejection;
mod front;
mod memo;
mod option;
mod plain;
mod rank;
mod refusal;
mod request;
mod sizes;
mod strategy;
mod trial_pool;

pub use front::is_long;
pub(crate) use front::{OPTIONS_MAX, all_options};
pub use option::{Candidate, PlacementOption};
pub(crate) use option::{FirstPass, one_lot};
pub(crate) use rank::is_on_time;
pub(crate) use refusal::may_overcome;
pub(crate) use request::{AllowedMoves, Displaced, PlacementRequest, Proposed, aim};

use crate::pool::Pool;
use crate::view::View;
use memo::Memo;
use millpool_alliance::arrange::Lot;
use millpool_alliance::{Objective, Reason, Refusal};
use request::Context;
use strategy::{Kind, Strategy};

/// Most options that a caller gets, unless it lists options.
const RANKED_OPTIONS_MAX: usize = 3;

/// The result of a search.
pub(crate) struct Found {
    /// At least one, best first.
    pub(crate) options: Vec<PlacementOption>,
    /// It is on time as one lot in free time.
    pub(crate) is_ordinary: bool,
    /// It is ordinary, and no moves or sub-lots can serve it better.
    pub(crate) is_plain_enough: bool,
    /// The search stopped at its limit, so a sooner option may exist.
    pub(crate) is_cut_short: bool,
    /// The first option is preferred to the cheapest, which follows it, because it is better for the plan.
    pub(crate) has_balanced: bool,
    /// Set if it is ordinary, but moves or sub-lots may be faster.
    pub(crate) first_pass: Option<FirstPass>,
}

impl Found {
    pub(crate) fn best(mut self) -> PlacementOption {
        self.options.swap_remove(0)
    }
}

/// The options that meet a request, or why there is none.
pub(crate) fn plan(state: View<'_>, pool: &Pool, request: &PlacementRequest<'_>) -> Result<Found, Refusal> {
    let request = request.within_lead_time(state);
    let mut search = Search::new(state, pool, &request);

    if let Some(first_pass) = request.first_pass {
        search.resume(first_pass);
        return search.finish();
    }

    search.place_as_one_lot()?;
    if search.is_ordinary {
        search.consider_overtime();
        search.seek_fastest();
    } else if !search.take_proposed() {
        search.try_all_strategies();
    }

    search.finish()
}

/// [`plan`] for an ordinary order, which is on time as one lot with nothing moved; None for any other.
pub(crate) fn fast_path(
    state: View<'_>,
    pool: &Pool,
    request: &PlacementRequest<'_>,
) -> Result<Option<Found>, Refusal> {
    let request = request.within_lead_time(state);
    let mut search = Search::new(state, pool, &request);

    search.place_as_one_lot()?;
    if search.may_be_faster {
        return Ok(None);
    }

    search.finish_ordinary()
}

/// The same, even if moves or sub-lots may give a faster option.
pub(crate) fn in_free_time(
    state: View<'_>,
    pool: &Pool,
    request: &PlacementRequest<'_>,
) -> Result<Option<Found>, Refusal> {
    let request = request.within_lead_time(state);
    let mut search = Search::new(state, pool, &request);

    search.place_as_one_lot()?;
    search.finish_ordinary()
}

/// The soonest option that keeps these lots on their machines, and their turns there. The work
/// behind them makes room within its promises.
pub(crate) fn in_turn(
    state: View<'_>,
    pool: &Pool,
    request: &PlacementRequest<'_>,
    lots: Vec<Lot>,
) -> Option<PlacementOption> {
    let search = Search::new(state, pool, request);
    let strategy = |moves| Strategy::new(search.context, &search.memo, Kind { moves, ..Kind::default() });

    let option = strategy(true).or_else(|| strategy(false))?.behind(lots)?;
    search.is_admitted(&option).then_some(option)
}

/// The best option in sub-lots alone, to tell a buyer what allowing them would achieve.
pub(crate) fn in_sub_lots(
    state: View<'_>,
    pool: &Pool,
    request: &PlacementRequest<'_>,
) -> Option<PlacementOption> {
    let request = request.within_lead_time(state);
    let mut search = Search::new(state, pool, &request);
    search.try_strategy(Kind { splits: true, ..Kind::default() });

    search.admitted().into_iter().next()
}

struct Search<'a> {
    context: Context<'a>,
    memo: Memo,
    options: Vec<PlacementOption>,
    is_ordinary: bool,
    /// It is ordinary, but the fastest option is wanted, and may need sub-lots or moves.
    may_be_faster: bool,
    is_cut_short: bool,
}

impl<'a> Search<'a> {
    fn new(state: View<'a>, pool: &'a Pool, request: &'a PlacementRequest<'a>) -> Self {
        Search {
            context: Context { state, pool, request },
            memo: Memo::default(),
            options: Vec::new(),
            is_ordinary: false,
            may_be_faster: false,
            is_cut_short: false,
        }
    }

    /// Fails only if no other strategy can help. The caller of a repair has made this attempt
    /// itself.
    fn place_as_one_lot(&mut self) -> Result<(), Refusal> {
        if self.context.request.displaced.is_some() {
            return Ok(());
        }

        match plain::options(self.context) {
            Ok(options) => self.options = options,
            Err(refusal) if may_overcome(&refusal) => {}
            // A machine may be lent only as overtime.
            Err(refusal) if refusal.reason == Reason::NoEligibleMachine && self.has_overtime() => {}
            Err(refusal) => return Err(refusal),
        }

        self.is_ordinary = self.options.iter().any(|option| self.context.rank(option).is_on_time());
        self.may_be_faster = self.is_ordinary && plain::may_be_faster(self.context, &self.options);
        Ok(())
    }

    fn resume(&mut self, FirstPass(options): &FirstPass) {
        self.options.clone_from(options);
        self.is_ordinary = true;
        self.may_be_faster = true;

        self.seek_fastest();
    }

    fn has_overtime(&self) -> bool {
        self.context.request.allowed.overtime && self.context.state.has_overtime()
    }

    /// For an order that is on time, overtime may still be sooner, or cheaper than an expensive machine.
    fn consider_overtime(&mut self) {
        if self.has_overtime() && self.may_improve() {
            self.try_strategy(Kind { overtime: true, ..Kind::default() });
        }
    }

    /// The fastest option does not depend on the due date, so an ordinary order gets it too. Nothing
    /// is moved or split to make such an order cheaper.
    fn seek_fastest(&mut self) {
        for kind in Kind::all().filter(|kind| kind.moves || kind.splits) {
            if self.may_be_faster
                && self.allows(kind)
                && let Some(mut strategy) = Strategy::new(self.context, &self.memo, kind)
            {
                let found = strategy.fastest(&self.options);
                self.options.extend(found);
            }
        }
    }

    /// Makes room for the places that the caller was quoted. Returns whether that worked.
    fn take_proposed(&mut self) -> bool {
        let Some(proposed) = self.context.request.proposed else { return false };
        let kind = Kind {
            splits: false,
            overtime: !proposed.claims.is_empty(),
            moves: self.context.request.allowed.moves,
        };

        let option = Strategy::new(self.context, &self.memo, kind)
            .and_then(|mut strategy| strategy.as_proposed(proposed));
        let Some(option) = option.filter(|option| self.is_admitted(option)) else { return false };
        self.options = vec![option];
        true
    }

    /// Tries every strategy that the request allows, the cheapest first.
    fn try_all_strategies(&mut self) {
        for kind in Kind::all() {
            if self.allows(kind) && self.may_improve() {
                self.try_strategy(kind);
            }
        }
    }

    fn allows(&self, kind: Kind) -> bool {
        let allowed = self.context.request.allowed;

        (!kind.splits || allowed.lots_max > 1)
            && (!kind.moves || allowed.moves)
            && (!kind.overtime || self.has_overtime())
    }

    /// Whether anything can beat the best option so far. Nothing beats one that is on time at the
    /// lowest possible price.
    fn may_improve(&self) -> bool {
        let Context { request, .. } = self.context;
        let Some(fen) = self.context.price_on_time_fen(&self.options) else { return true };

        match request.terms.objective {
            _ if request.lists_options => true,
            _ if request.displaced.is_some() => false,
            Objective::Fastest => true,
            Objective::Cheapest => plain::may_cost_less(self.context, fen),
            Objective::Greenest => false,
        }
    }

    fn try_strategy(&mut self, kind: Kind) {
        if let Some(mut strategy) = Strategy::new(self.context, &self.memo, kind) {
            let found = strategy.search(&self.options);
            self.options.extend(found);
            self.is_cut_short |= strategy.is_cut_short();
        }
    }

    /// An option that moves work was checked when it was found.
    fn is_admitted(&self, option: &PlacementOption) -> bool {
        self.context.rank(option).is_within_limits()
            && (option.is_plain()
                || !option.layout.moves.is_empty()
                || (self.context.request.is_valid)(option))
    }

    /// The valid options within the limits, best first, without those that a better one beats in
    /// every respect.
    fn admitted(&mut self) -> Vec<PlacementOption> {
        let most = if self.context.request.lists_options { usize::MAX } else { RANKED_OPTIONS_MAX };
        let mut options = std::mem::take(&mut self.options);
        options.sort_by_cached_key(|option| self.context.rank(option));

        let mut admitted: Vec<PlacementOption> = Vec::new();
        for option in options {
            let is_wanted = admitted.len() < most && !admitted.iter().any(|better| better.dominates(&option));
            if is_wanted && self.is_admitted(&option) {
                admitted.push(option);
            } else {
                self.options.push(option);
            }
        }
        admitted
    }

    /// What a booking gets in place of the first of the `admitted` options. A
    /// repeat order stays with the plants that it prefers.
    fn balanced(&self, admitted: &[PlacementOption]) -> Option<PlacementOption> {
        let context @ Context { state, request, .. } = self.context;
        let cheapest = admitted.first()?;
        let leaves_choice = request.premium_percent.is_some() && request.order.preferred_plants().is_empty();
        if !leaves_choice || !balance::meets_a_queue(state, cheapest) {
            return None;
        }

        // The search's other options may delay own work, which an ordinary order has no need to do.
        let found = admitted.iter().chain(&self.options).filter(|_| !self.is_ordinary);
        let in_free_time = balance::in_free_time(context, cheapest);

        let mut better: Vec<&PlacementOption> = found.chain(&in_free_time).collect();
        better.retain(|option| balance::is_better(context, option, cheapest));
        better.sort_by_cached_key(|option| balance::pool_fen(context, option));
        better.into_iter().find(|option| self.is_admitted(option)).cloned()
    }

    fn finish_ordinary(mut self) -> Result<Option<Found>, Refusal> {
        if !self.is_ordinary {
            return Ok(None);
        }

        self.consider_overtime();
        self.finish().map(Some)
    }

    fn finish(mut self) -> Result<Found, Refusal> {
        let allowed = self.context.request.allowed;
        let may_go_on = self.may_be_faster && allowed.overtime && !allowed.moves && allowed.lots_max == 1;
        let first_pass = may_go_on.then(|| FirstPass(self.options.clone()));

        let mut options = self.admitted();
        let Some(best) = options.first() else {
            return Err(refusal::explain(self.context, &self.options, self.is_cut_short));
        };

        let is_cut_short = self.is_cut_short && self.context.rank(best).is_late();
        let balanced = self.balanced(&options);
        let has_balanced = balanced.is_some();
        options.splice(..0, balanced);

        let is_plain_enough = self.is_ordinary && !self.may_be_faster;
        Ok(Found {
            options,
            is_ordinary: self.is_ordinary,
            is_plain_enough,
            is_cut_short,
            has_balanced,
            first_pass,
        })
    }
}
