//! Overtime for a new order, as one lot with nothing moved. It is ranked like any other placement, with its premium in the price.

use super::search::{AHEAD_S, Opened, Way, rooms};
use crate::arrange::Fit;
use crate::pool::Pool;
use crate::quote::{self, Candidate};
use crate::reserve::{self, Rank};
use crate::view::View;
use millpool_alliance::forecast::Forecast;
use millpool_alliance::overtime::Claim;
use millpool_alliance::{Objective, Order, Place, State, Terms, eligibility};
use millpool_solver::{self as solver, Aim, Job};
use std::collections::BTreeSet;

/// Overtime makes an order the fastest only if it is promised this much sooner, seconds.
const SOONER_MIN_S: i64 = 3600;

/// An option with overtime.
#[derive(Clone, Debug)]
pub struct Purchase {
    /// Its places, and its price without the premium.
    pub option: Candidate,
    /// Its overtime.
    pub claims: Vec<Claim>,
    /// The premium.
    pub premium_fen: i64,
    /// Its forecast, with that overtime.
    pub forecast: Forecast,
}

/// An option without overtime: its places and its price.
type Rival = (Vec<Place>, i64);

/// The overtime for a booking, if that beats the best layout without any. An order that was refused has no `rival`.
pub fn booking(
    state: &State,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
    rival: Option<&Fit>,
) -> Option<Purchase> {
    let state = View::of(state);
    if !state.has_overtime() {
        return None;
    }
    let rivals = Vec::from_iter(
        rival.map(|fit| (reserve::places_of_layout(state, order, &fit.layout), fit.price_fen)),
    );
    Search { state, order, terms, machines: eligible(pool, order) }.better_than(pool, &rivals)
}

/// What overtime adds to the `plain` options of a quote: a sooner promise, and what a booking without a quote would get.
pub fn options(state: &State, pool: &Pool, order: &Order, plain: &[Candidate]) -> Vec<Purchase> {
    let state = View::of(state);
    let rivals: Vec<Rival> = plain.iter().map(|option| (option.places(), option.price.total_fen())).collect();
    // A long route has too many placements to search them all again.
    let machines: BTreeSet<usize> = match quote::is_long(order) && !plain.is_empty() {
        true => plain.iter().flat_map(|option| &option.seats).filter_map(|(id, _)| pool.index(id)).collect(),
        false => eligible(pool, order),
    };
    let search = |objective| {
        let terms = &Terms { objective, ..Terms::default() };
        Search { state, order, terms, machines: machines.clone() }.better_than(pool, &rivals)
    };
    let mut fastest = search(Objective::Fastest);
    fastest.iter_mut().for_each(|it| it.option.best_for.push(Objective::Fastest));
    let fen = |it: &Purchase| it.option.price.total_fen() + it.premium_fen;
    let cheaper = search(Objective::Cheapest).filter(|it| {
        fastest.as_ref().is_none_or(|fastest| fen(it) < fen(fastest) && it.option.ends != fastest.option.ends)
    });
    fastest.into_iter().chain(cheaper).collect()
}

fn eligible(pool: &Pool, order: &Order) -> BTreeSet<usize> {
    let can_work = |m: &usize| {
        let machine = &pool.to_come(*m).0.machine;
        order.route.iter().any(|it| it.class == machine.class && eligibility::eligible(order, it, machine))
    };
    (0..pool.shop.machines.len()).filter(can_work).collect()
}

/// Whether a way exceeds the budget, its promise if the fastest is wanted, and its rank. Lower is better.
type Key = (bool, i64, Rank);

struct Search<'a> {
    state: View<'a>,
    order: &'a Order,
    terms: &'a Terms,
    machines: BTreeSet<usize>,
}

impl Search<'_> {
    fn key(&self, state: View<'_>, places: &[Place], price_fen: i64) -> Key {
        let rank = reserve::rank_places(state, self.order, self.terms, places, price_fen, 0);
        let is_over = [self.order.budget_fen, self.terms.price_max_fen]
            .into_iter()
            .flatten()
            .any(|most| price_fen > most);
        (is_over, if self.terms.objective == Objective::Fastest { rank.safe_at } else { 0 }, rank)
    }

    fn better_than(&self, pool: &Pool, rivals: &[Rival]) -> Option<Purchase> {
        let Search { state, order, terms, .. } = *self;
        let is_fastest = terms.objective == Objective::Fastest;
        let rival = rivals.iter().map(|(places, fen)| (self.key(state, places, *fen), *fen)).min();
        // Against an option that is on time, overtime must save money.
        let price_max_fen =
            rival.filter(|((.., rank), _)| !is_fastest && !rank.is_promised_late).map(|(_, fen)| fen - 1);
        if price_max_fen.is_some_and(|fen| !self.may_cost_less(pool, fen)) {
            return None;
        }
        let horizon = order.ready_at(state.now()).max(state.now()) + AHEAD_S;
        let until = rival.map_or(horizon, |((.., rank), _)| {
            rank.safe_at.max(if is_fastest { 0 } else { order.due }).min(horizon)
        });
        let found = pool.at_cuts(state, order, |pool| self.best(pool, until, price_max_fen));
        let (key, way) =
            found.into_iter().flatten().min_by_key(|(key, _)| *key).filter(|((is_over, ..), _)| !is_over)?;
        let is_better = |(rival, rival_fen): (Key, i64)| {
            let gains = key.2.safe_at + SOONER_MIN_S <= rival.2.safe_at
                || key.2.is_promised_late != rival.2.is_promised_late;
            key < rival
                && (way.placement.charge + way.premium_fen < rival_fen || gains && price_max_fen.is_none())
        };
        if !rival.is_none_or(is_better) {
            return None;
        }
        let option = quote::candidate(state, pool, order, (way.placement, Vec::new())).ok()?;
        let forecast = option.forecast_in(state.with_open_overtime(&way.claims).view(), order);
        Some(Purchase { option, claims: way.claims, premium_fen: way.premium_fen, forecast })
    }

    /// Whether only the price counts, and any machines would do the order for this much if it could wait.
    fn may_cost_less(&self, pool: &Pool, fen: i64) -> bool {
        let exists = |job: Job| {
            let job = Job { deadline: None, budget: Some(fen), ..self.narrowed(job) };
            solver::place_best(&pool.shop, &pool.lines, &job, Aim::Cheapest).is_some()
        };
        self.terms.objective == Objective::Cheapest
            && self.order.preferred_plants().is_empty()
            && pool.order_job(self.state, self.order, self.terms).is_ok_and(exists)
    }

    fn narrowed(&self, mut job: Job) -> Job {
        job.ops.iter_mut().for_each(|op| op.modes.retain(|mode| self.machines.contains(&mode.machine)));
        job
    }

    fn best(&self, base: &Pool, until: i64, price_max_fen: Option<i64>) -> Option<(Key, Way)> {
        let Search { state, order, terms, .. } = *self;
        let mut opened = Opened::new(state, base, &self.machines, until)?;
        let (pool, aim) = (&opened.pool, quote::aim(terms.objective));
        let mut job = self.narrowed(pool.order_job(state, order, terms).ok()?);
        job.budget = price_max_fen.or(job.budget);
        let search = |room, deadline, aim| {
            let best = |job: &Job| Vec::from_iter(solver::place_best(&pool.shop, &pool.lines, job, aim));
            reserve::with_room(pool, &Job { deadline, ..job.clone() }, room, solver::Cost::Charge, best).pop()
        };
        let mut ways = Vec::new();
        for room in rooms(state) {
            let by = if room == 0 {
                quote::on_time_by(state, order, terms)
            } else {
                reserve::target(order, terms)
            };
            let first =
                (aim != Aim::Soonest).then(|| search(room, Some(pool.work_by(order, by)), aim)).flatten();
            let second =
                first.as_ref().and_then(|first| search(room, Some(reserve::sooner_than(first, &job)), aim));
            let soonest = search(room, job.deadline, Aim::Soonest);
            let if_late = soonest.as_ref().filter(|_| aim != Aim::Soonest && price_max_fen.is_none());
            let deadlines =
                if_late.map(|soonest| reserve::a_little_later(soonest, &job, pool.work_by(order, until)));
            let later = deadlines.into_iter().flatten().map(|by| search(room, Some(by), aim));
            let found = [first, second, soonest].into_iter().chain(later).flatten();
            ways.extend(found.filter_map(|placement| opened.way(placement, room)));
        }
        ways.dedup_by(|a, b| a.claims == b.claims && a.placement.steps == b.placement.steps);
        let judge = |way: &Way| {
            let places = reserve::places(base, &way.placement.steps);
            self.key(
                state.with_open_overtime(&way.claims).view(),
                &places,
                way.placement.charge + way.premium_fen,
            )
        };
        let best = ways.into_iter().map(|way| (judge(&way), way)).min_by_key(|(key, _)| *key)?;
        Some(opened.thin(&job, best, judge))
    }
}
