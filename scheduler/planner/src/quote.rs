//! Options for an order on the live plan: none dominated in completion, price and carbon.

use super::notes::Note;
use super::open_time;
use super::pool::Pool;
use super::preference;
use super::reserve;
use super::view::View;
use millpool_alliance::forecast::Forecast;
use millpool_alliance::lots::Whole;
use millpool_alliance::price::{Carbon, Price};
use millpool_alliance::{Booking, MachineId, Objective, Order, Place, Reason, Refusal, State, Terms};
use millpool_messages::{Message, msg};
use millpool_solver as solver;
use std::sync::Arc;

/// Most options of a quote.
pub const OPTIONS_MAX: usize = 6;
/// Most operations of an order whose quote takes some milliseconds as a rule.
const SHORT_ROUTE_MAX: usize = 3;

/// One way to make an order.
#[derive(Clone, Debug, Default)]
pub struct Candidate {
    /// Pieces of each sub-lot; empty for one lot.
    pub sub_lots: Vec<i64>,
    /// Machine and start of each operation, one sub-lot after another.
    pub seats: Vec<(MachineId, i64)>,
    /// End of each operation, seconds since the Unix epoch.
    pub ends: Vec<i64>,
    /// Changeover of each operation, seconds.
    pub changeovers_s: Vec<i64>,
    /// When it is complete, the final wait included, seconds since the Unix epoch.
    pub completes_at: i64,
    /// What the buyer pays.
    pub price: Price,
    /// What it emits.
    pub carbon: Carbon,
    /// The measures by which it is the best.
    pub best_for: Vec<Objective>,
}

impl Candidate {
    /// When it is expected to be complete, allowing for overruns.
    #[doc(hidden)]
    pub fn forecast(&self, state: &State, order: &Order) -> Forecast {
        self.forecast_in(View::of(state), order)
    }

    pub(crate) fn forecast_in(&self, state: View<'_>, order: &Order) -> Forecast {
        state.forecast_order(order, &self.places())
    }

    pub(crate) fn places(&self) -> Vec<Place> {
        let times = self.ends.iter().zip(&self.changeovers_s);
        let places = self.seats.iter().cloned().zip(times);
        let places = places.map(|((machine, start), (&end, &changeover_s))| Place {
            machine,
            start,
            end,
            changeover_s,
        });
        places.collect()
    }

    /// The option that would result in these lots.
    pub(super) fn of_lots(lots: &[Arc<Booking>]) -> Candidate {
        let Some(whole) = Whole::of(lots) else { return Candidate::default() };
        let places = || lots.iter().flat_map(|lot| &lot.steps).flat_map(|step| &step.place);
        let promise = whole.promise();
        Candidate {
            sub_lots: lots.iter().filter(|lot| lot.is_split).map(|lot| lot.order.quantity).collect(),
            seats: places().map(|place| (place.machine.clone(), place.start)).collect(),
            ends: places().map(|place| place.end).collect(),
            changeovers_s: places().map(|place| place.changeover_s).collect(),
            completes_at: whole.completes_at().unwrap_or(0),
            price: promise.price,
            carbon: promise.carbon,
            best_for: Vec::new(),
        }
    }
}

/// A placement and the objectives for which it is best, before its price is broken down.
type Way = (solver::Placement, Vec<Objective>);

/// Options with what would be promised, as of a moment.
pub struct Quoted {
    /// The alliance's clock, seconds since the Unix epoch.
    pub now: i64,
    /// The options, soonest first, each with what would be promised, seconds since the Unix epoch.
    pub options: Vec<(Candidate, i64)>,
    /// Notes from the search.
    pub notes: Vec<Note>,
}

/// What is offered for `order` at `now`, seconds since the Unix epoch: at most [`OPTIONS_MAX`].
pub fn quoted(state: &State, pool: &Pool, order: &Order, now: i64) -> Result<Quoted, Refusal> {
    let state = View::of(state);
    let now = state.now().max(now);
    // New work starts after the time that its entry would have, which is later than the last entry's.
    let later = state.as_of(now);
    let state = later.view();
    state.check_order(order)?;
    let mut found =
        priced(state, pool, order, shortlist(ways(state, pool, order, &Terms::default(), !is_long(order))?))?;
    if let Some(option) =
        preferred(state, pool, order, &Terms::default()).or_else(|| safer(state, pool, order, &found))
        && found.iter().all(|other| other.seats != option.seats)
    {
        if let Some(plain) =
            found.iter().rposition(|other| other.best_for.is_empty() && found.len() >= OPTIONS_MAX)
        {
            found.remove(plain);
        }
        found.push(option);
        found.sort_by_key(|option| option.completes_at);
    }
    Ok(promised(state, order, found, now))
}

/// What a booking without a quote would get, if the cheapest option is not promised on time. With room for overruns it may end
/// later than the other options, and yet be promised sooner.
fn safer(state: View<'_>, pool: &Pool, order: &Order, options: &[Candidate]) -> Option<Candidate> {
    state.service_level_bp()?;
    let cheapest = options.iter().min_by_key(|option| option.price.total_fen())?;
    let is_late = cheapest.forecast_in(state, order).safe_at > order.due;
    is_late.then(|| best_option(state, pool, order, &Terms::default()).ok())?
}

/// Options with what each would be promised.
pub(super) fn promised(state: View<'_>, order: &Order, found: Vec<Candidate>, now: i64) -> Quoted {
    let promised = |c: Candidate| {
        let fastest = c.best_for.contains(&Objective::Fastest);
        let objective = if fastest { Objective::Fastest } else { Objective::Cheapest };
        let by =
            state.promise_for(order, &Terms { objective, ..Terms::default() }, &c.forecast_in(state, order));
        (c, by)
    };
    Quoted { now, options: found.into_iter().map(promised).collect(), notes: Vec::new() }
}

/// Whether a quote for `order` may take 100 ms or more, because the placements multiply with each operation.
pub fn is_long(order: &Order) -> bool {
    order.route.len() > SHORT_ROUTE_MAX
}

/// Every undominated way to make `order` within `terms`, soonest first; refused with the reason if there
/// is none.
pub fn candidates(
    state: &State,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
) -> Result<Vec<Candidate>, Refusal> {
    all_options(View::of(state), pool, order, terms)
}

pub(crate) fn all_options(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
) -> Result<Vec<Candidate>, Refusal> {
    priced(state, pool, order, ways(state, pool, order, terms, true)?)
}

/// The latest completion for which `order` is promised by its due time. A promise adds the policy's slack, unless a deadline
/// or the terms cap it.
pub(crate) fn on_time_by(state: View<'_>, order: &Order, terms: &Terms) -> i64 {
    let cap = [order.deadline, terms.promised_by].into_iter().flatten().min();
    cap.filter(|cap| *cap <= order.due).unwrap_or(order.due - state.policy().promise_slack_s)
}

/// Whether work that completes then is promised by its due time, with the whole reserve if the policy has a service level.
pub(crate) fn is_on_time(
    state: View<'_>,
    order: &Order,
    terms: &Terms,
    completes_at: i64,
    forecast: impl FnOnce() -> Forecast,
) -> bool {
    completes_at <= on_time_by(state, order, terms)
        && state
            .service_level_bp()
            .is_none_or(|level| forecast().confidence_bp(reserve::target(order, terms)) >= level)
}

/// What a placement search minimises for an objective.
pub(crate) fn aim(objective: Objective) -> solver::Aim {
    match objective {
        Objective::Cheapest => solver::Aim::Cheapest,
        Objective::Fastest => solver::Aim::Soonest,
        Objective::Greenest => solver::Aim::Greenest,
    }
}

/// The best option by the objective of `terms` among those that are promised on time; failing that, among those that meet the
/// promise that the terms ask for; else the soonest. Under a service level, the price is weighed against the promised
/// tardiness instead. It is faster than listing all options.
pub fn best(state: &State, pool: &Pool, order: &Order, terms: &Terms) -> Result<Candidate, Refusal> {
    best_option(View::of(state), pool, order, terms)
}

pub(crate) fn best_option(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
) -> Result<Candidate, Refusal> {
    if let Some(preferred) = preferred(state, pool, order, terms) {
        return Ok(preferred);
    }
    let job = pool.order_job(state, order, terms)?;
    let mut found: Vec<_> = pool
        .at_cuts(state, order, |pool| best_placement(state, pool, order, terms, &job))
        .into_iter()
        .flatten()
        .collect();
    let best = match aim(terms.objective) {
        _ if found.len() < 2 => found.pop(),
        solver::Aim::Soonest => found.into_iter().min_by_key(|it| (it.completion, it.charge)),
        aim => found.into_iter().min_by_key(|it| reserve::rank(state, pool, order, terms, aim, it)),
    };
    match best {
        Some(placement) => candidate(state, pool, order, (placement, Vec::new())),
        None => Err(nothing_fits(state, pool, order, terms, &job)),
    }
}

fn best_placement(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
    job: &solver::Job,
) -> Option<solver::Placement> {
    let search = |job: &solver::Job, aim| {
        pool.with_notice(state, job, |job| solver::place_best(&pool.shop, &pool.lines, job, aim)).pop()
    };
    let aim = aim(terms.objective);
    let by = |limit: i64| {
        let limit = pool.work_by(order, limit);
        search(&solver::Job { deadline: Some(job.deadline.unwrap_or(limit).min(limit)), ..job.clone() }, aim)
    };
    let as_asked = || terms.promised_by.and_then(|promised| by(order.due).or_else(|| by(promised)));
    let found = match aim {
        solver::Aim::Soonest => None,
        _ if state.service_level_bp().is_some() => reserve::choose(state, pool, order, terms, job, aim),
        _ => by(on_time_by(state, order, terms)).or_else(as_asked),
    };
    found.or_else(|| search(job, solver::Aim::Soonest))
}

/// The cheapest option at the order's preferred plants, unless it is too dear, or late where others would be sooner.
fn preferred(state: View<'_>, pool: &Pool, order: &Order, terms: &Terms) -> Option<Candidate> {
    let (anywhere, narrowed) =
        preference::alternatives(state, order).filter(|_| terms.objective == Objective::Cheapest)?;
    let (own, other) =
        (best_option(state, pool, &narrowed, terms).ok()?, best_option(state, pool, &anywhere, terms).ok()?);
    let is_soon_enough = own.completes_at <= other.completes_at
        || is_on_time(state, order, terms, own.completes_at, || own.forecast_in(state, order));
    (is_soon_enough && own.price.total_fen() <= preference::with_premium(other.price.total_fen()))
        .then_some(own)
}

/// Every undominated placement of `order` within `terms`: at least one, else the refusal says why.
/// Unless `is_complete`, those that are only greener are left out, except the greenest.
fn ways(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
    is_complete: bool,
) -> Result<Vec<Way>, Refusal> {
    let job = pool.order_job(state, order, terms)?;
    let search = |pool: &Pool| {
        pool.with_notice(state, &job, |job| match is_complete {
            true => solver::place(&pool.shop, &pool.lines, job, solver::Cost::Charge),
            false => solver::place_options(&pool.shop, &pool.lines, job),
        })
    };
    let found = pool.at_cuts(state, order, search).into_iter().reduce(merged).unwrap_or_default();
    if found.is_empty() {
        return Err(nothing_fits(state, pool, order, terms, &job));
    }
    let mut found: Vec<Way> = found.into_iter().map(|placement| (placement, Vec::new())).collect();
    mark(&mut found, Objective::Fastest, |p| (p.completion, p.charge));
    mark(&mut found, Objective::Cheapest, |p| (p.charge, p.completion));
    mark(&mut found, Objective::Greenest, |p| (p.carbon, p.charge));
    Ok(found)
}

/// The undominated placements of two searches, soonest first.
fn merged(mut all: Vec<solver::Placement>, more: Vec<solver::Placement>) -> Vec<solver::Placement> {
    all.extend(more);
    all.sort_by_key(|it| (it.completion, it.charge, it.carbon));
    let mut front: Vec<(i64, i64)> = Vec::new();
    all.retain(|it| {
        let is_new = front.iter().all(|(charge, carbon)| it.charge < *charge || it.carbon < *carbon);
        if is_new {
            front.retain(|(charge, carbon)| *charge < it.charge || *carbon < it.carbon);
            front.push((it.charge, it.carbon));
        }
        is_new
    });
    all
}

/// Selects at most [`OPTIONS_MAX`] of `ways`, which are sorted by completion, starting with the best for each objective. It
/// then prefers those that are cheaper than all sooner ones to those that are only greener. Among either, it takes the price
/// farthest from those selected, which tells the buyer most. O(ways), of which there may be tens of thousands.
fn shortlist(ways: Vec<Way>) -> Vec<Way> {
    let prices: Vec<i64> = ways.iter().map(|(placement, _)| placement.charge).collect();
    let undercuts = |lowest: &mut i64, &fen: &i64| Some(fen < std::mem::replace(lowest, fen.min(*lowest)));
    let is_worth_waiting: Vec<bool> = prices.iter().scan(i64::MAX, undercuts).collect();
    let mut chosen: Vec<usize> = (0..prices.len()).filter(|&i| !ways[i].1.is_empty()).collect();
    while chosen.len() < OPTIONS_MAX {
        let distance = |i: usize| chosen.iter().map(|&c| prices[c].abs_diff(prices[i])).min();
        let left = (0..prices.len()).filter(|i| !chosen.contains(i));
        let Some(next) = left.max_by_key(|&i| (is_worth_waiting[i], distance(i))) else { break };
        chosen.push(next);
    }
    ways.into_iter().enumerate().filter(|(i, _)| chosen.contains(i)).map(|(_, way)| way).collect()
}

fn priced(state: View<'_>, pool: &Pool, order: &Order, ways: Vec<Way>) -> Result<Vec<Candidate>, Refusal> {
    ways.into_iter().map(|way| candidate(state, pool, order, way)).collect()
}

pub(crate) fn candidate(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    (placement, best_for): Way,
) -> Result<Candidate, Refusal> {
    let seats = pool.seats(&placement);
    let machines: Vec<MachineId> = seats.iter().map(|(machine, _)| machine.clone()).collect();
    let (price, carbon) = state.price(order, &machines)?;
    Ok(Candidate {
        sub_lots: Vec::new(),
        seats,
        ends: placement.steps.iter().map(|s| pool.second(s.end)).collect(),
        changeovers_s: placement.steps.iter().map(|s| s.setup * millpool_alliance::TICK_S).collect(),
        completes_at: pool.second(placement.completion) + order.final_wait_s(),
        price,
        carbon,
        best_for,
    })
}

fn mark(ways: &mut [Way], objective: Objective, by: impl Fn(&solver::Placement) -> (i64, i64)) {
    if let Some((_, best_for)) = ways.iter_mut().min_by_key(|(placement, _)| by(placement)) {
        best_for.push(objective);
    }
}

/// The refusal when machines are eligible but nothing fits. It names the deadline, the budget, both, or the open time.
fn nothing_fits(state: View<'_>, pool: &Pool, order: &Order, terms: &Terms, job: &solver::Job) -> Refusal {
    // Each search finds one placement. Finding all would block the planner a hundred times as long.
    let best = |deadline, budget, aim| {
        let job = solver::Job { deadline, budget, ..job.clone() };
        pool.with_notice(state, &job, |job| solver::place_best(&pool.shop, &pool.lines, job, aim)).pop()
    };
    let completion = |placement: &solver::Placement| pool.second(placement.completion) + order.final_wait_s();
    let latest = tighter(("order.deadline_s", order.deadline), ("terms.promised_by_s", terms.promised_by));
    let most = tighter(("order.budget_fen", order.budget_fen), ("terms.price_max_fen", terms.price_max_fen));
    if let Some((field, latest)) = latest
        && let Some(soonest) = best(None, job.budget, solver::Aim::Soonest)
    {
        let accepted = msg!(
            "accepted-soonest-completion",
            "at least {soonest}, the soonest completion on the live plan",
            soonest = completion(&soonest)
        );
        return Refusal::of_field(Reason::LaterThanTerms, field, latest, accepted);
    }
    if let Some((field, most)) = most
        && let Some(cheapest) = best(job.deadline, None, solver::Aim::Cheapest)
    {
        let accepted = msg!(
            "accepted-lowest-price",
            "at least {lowest}, the lowest price on the live plan",
            lowest = cheapest.cost
        );
        return Refusal::of_field(Reason::PriceAboveTerms, field, most, accepted);
    }
    if let (Some((field, latest)), Some((budget, most))) = (latest, most)
        && let Some(soonest) = best(None, None, solver::Aim::Soonest)
    {
        let accepted = msg!(
            "accepted-soonest-and-price",
            "at least {soonest}, the soonest completion on the live plan, with {budget} at least {price}, not {most}",
            soonest = completion(&soonest),
            budget,
            price = soonest.cost,
            most
        );
        return Refusal::of_field(Reason::LaterThanTerms, field, latest, accepted);
    }
    let latest = pool.second(pool.horizon());
    let silent = match state.silences().len() {
        0 => Message::verbatim(""),
        plants => msg!(
            "capacity-plants-offline",
            "; {plants} plants are offline, and get no new work until they are back",
            plants
        ),
    };
    let cause = open_time::shortage(state, order).unwrap_or_else(|| {
        let unlimited = solver::Job { deadline: None, budget: None, ..job.clone() };
        match solver::place_best(&pool.shop, &solver::Lines::new(&pool.shop), &unlimited, solver::Aim::Soonest) {
            Some(_) => msg!("capacity-booked", "the open time that would fit it is booked by other work; allow pauses or sub-lots, order fewer pieces, or ask the plants to lend more time"),
            None => msg!("capacity-route-too-long", "its route, with changeovers, waits and transport, does not end within the time that is lent; allow pauses or sub-lots, or ask the plants to lend more time"),
        }
    });
    let searched = msg!(
        "capacity-searched",
        "No free time fits between {now} and {latest}, when the last offer ends",
        now = state.now(),
        latest
    );
    Refusal::new(
        Reason::NoCapacity,
        msg!("capacity-refused", "{cause}. {searched}{silent}", cause, searched, silent),
    )
}

/// The lower of two limits, with its field.
fn tighter<'a>(a: (&'a str, Option<i64>), b: (&'a str, Option<i64>)) -> Option<(&'a str, i64)> {
    [a, b].into_iter().filter_map(|(field, limit)| limit.map(|l| (field, l))).min_by_key(|(_, limit)| *limit)
}
