//! Quotes: the best option for each objective, and a few between them.

use super::booking::{BookingRequest, plan_booking};
use crate::notes::{self, Note};
use crate::pool::Pool;
use crate::search::{self, AllowedMoves, FirstPass, OPTIONS_MAX, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::{Caller, Objective, Order, Refusal, Terms};
use std::sync::Arc;

/// Options with what would be promised, as of a moment.
pub struct Offers {
    /// The alliance's clock, seconds since the Unix epoch.
    pub now: i64,
    /// Soonest first.
    pub options: Vec<PlacementOption>,
    /// Notes from the search.
    pub notes: Vec<Note>,
    /// False if only the fast path was tried, and the full search may find more.
    pub(crate) is_final: bool,
    /// One lot is on time in free time, so the full search can only add faster options.
    pub(crate) is_ordinary: bool,
    /// What the full search need not repeat.
    pub(crate) first_pass: Option<FirstPass>,
}

impl Offers {
    /// Whether the full search goes on from them, and so needs the state that they were found on.
    pub fn needs_same_state(&self) -> bool {
        self.first_pass.is_some()
    }

    /// The `ranked` options that are worth showing. They include what a booking without a quote
    /// gets.
    fn of(state: View<'_>, order: &Order, mut ranked: Vec<PlacementOption>) -> Offers {
        mark_best(&mut ranked);
        promise_early(state, order, &mut ranked);
        drop_beaten(order, &mut ranked);
        mark_best(&mut ranked);

        while ranked.len() > OPTIONS_MAX
            && let Some(worst) = ranked.iter().rposition(|option| option.candidate.best_for.is_empty())
        {
            ranked.remove(worst);
        }

        ranked.sort_by_key(|option| (option.candidate.completes_at, option.price_fen()));
        let moves_work = ranked.iter().any(|option| !option.layout.moves.is_empty());
        let notes = moves_work.then(notes::moved_other_work).into_iter().collect();
        Offers {
            now: state.now(),
            options: ranked,
            notes,
            is_final: true,
            is_ordinary: false,
            first_pass: None,
        }
    }
}

/// An option that is neither the cheapest nor the greenest is bought for its speed. It gets its
/// soonest promise in place of the due date, as does the fastest in free time.
fn promise_early(state: View<'_>, order: &Order, ranked: &mut [PlacementOption]) {
    let fastest = Terms { objective: Objective::Fastest, ..Terms::default() };
    let plain = (0..ranked.len()).filter(|&k| ranked[k].is_plain());
    let fastest_plain = plain.min_by_key(|&k| (ranked[k].weighed_promise(), ranked[k].price_fen()));

    for (k, option) in ranked.iter_mut().enumerate() {
        let best_for = &option.candidate.best_for;
        let is_fastest = best_for.contains(&Objective::Fastest) || fastest_plain == Some(k);

        if is_fastest || best_for.is_empty() && k > 0 {
            option.promised_by = state.promise_for(order, &fastest, &option.forecast);
        }
    }
}

/// Drops each option that another beats in date, price or carbon, and equals in the rest. At the
/// same price, an option in free time is not dropped for one that disturbs other work. A repeat
/// order keeps its first option, which may be at the plant that has made the part.
fn drop_beaten(order: &Order, options: &mut Vec<PlacementOption>) {
    let beats = |other: &PlacementOption, option: &PlacementOption| {
        let [other_g, grams] = [other, option].map(|it| it.candidate.carbon.total_g());
        let is_no_worse = other.promised_by <= option.promised_by
            && other.price_fen() <= option.price_fen()
            && other_g <= grams;
        let is_sooner = other.promised_by < option.promised_by && (other.is_plain() || !option.is_plain());

        is_no_worse && (other.price_fen() < option.price_fen() || other_g < grams || is_sooner)
    };

    let all = options.clone();
    let kept = usize::from(!order.preferred_plants().is_empty());
    let mut others = options.split_off(kept);

    others.retain(|option| !all.iter().any(|other| beats(other, option)));
    options.extend(others);
}

fn mark_best(options: &mut [PlacementOption]) {
    options.iter_mut().for_each(|option| option.candidate.best_for.clear());

    mark(options, Objective::Fastest, |option| (option.weighed_promise(), option.price_fen()));
    mark(options, Objective::Cheapest, |option| (option.price_fen(), 0));
    mark(options, Objective::Greenest, |option| (option.candidate.carbon.total_g(), option.price_fen()));
}

fn mark(options: &mut [PlacementOption], objective: Objective, key: fn(&PlacementOption) -> (i64, i64)) {
    if let Some(best) = options.iter_mut().min_by_key(|option| key(option)) {
        best.candidate.best_for.push(objective);
    }
}

/// The options of one lot in free time, at `now`.
pub(crate) fn plain_offers(state: View<'_>, pool: &Pool, order: &Order, now: i64) -> Result<Offers, Refusal> {
    of_one_lot(state, pool, order, now, AllowedMoves::PLAIN)
}

/// The same with overtime.
pub(crate) fn fast_offers(state: View<'_>, pool: &Pool, order: &Order, now: i64) -> Result<Offers, Refusal> {
    of_one_lot(state, pool, order, now, AllowedMoves::QUICK)
}

fn of_one_lot(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    now: i64,
    allowed: AllowedMoves,
) -> Result<Offers, Refusal> {
    // New work starts after the time that its entry would have, which is later than the last entry's.
    let later = state.as_of(now);
    let state = later.view();
    state.check_order(order)?;

    let terms = Terms::default();
    let found = search::plan(
        state,
        pool,
        &PlacementRequest { lists_options: true, ..PlacementRequest::new(order, &terms, allowed) },
    )?;
    Ok(Offers {
        is_final: found.is_plain_enough,
        is_ordinary: found.is_ordinary,
        first_pass: found.first_pass,
        ..Offers::of(state, order, found.options)
    })
}

/// The options of the full search.
pub(crate) fn offers(
    state: View<'_>,
    caller: &Caller,
    order: &Order,
    allowed: AllowedMoves,
) -> Result<Offers, Refusal> {
    offers_after(state, caller, order, allowed, None)
}

/// The same, going on from a first pass on that state if there is one.
pub(crate) fn offers_after(
    state: View<'_>,
    caller: &Caller,
    order: &Order,
    allowed: AllowedMoves,
    first_pass: Option<&FirstPass>,
) -> Result<Offers, Refusal> {
    let wanted = BookingRequest::new(caller, Arc::new(order.clone()), Terms::default());
    let request = PlacementRequest { lists_options: true, ..wanted.placement_request(allowed) };

    let pool = Pool::for_search(state);
    let planned = plan_booking(state, &pool, caller, &wanted, PlacementRequest { first_pass, ..request });
    let (options, notes) = planned.with_advice(state, &pool, &request).into_result()?;

    let mut offers = Offers::of(state, order, options);
    offers.notes.extend(notes);
    Ok(offers)
}
