//! Why no option meets a request.

use super::option::PlacementOption;
use super::request::Context;
use crate::notes;
use crate::pool::{Pool, open_time};
use crate::view::View;
use millpool_alliance::{Order, Reason, Refusal, Terms};
use millpool_messages::{Message, msg};
use millpool_solver as solver;

/// Whether splitting or moving other work might overcome this refusal.
pub(crate) fn may_overcome(refusal: &Refusal) -> bool {
    matches!(refusal.reason, Reason::LaterThanTerms | Reason::NoCapacity)
}

/// The refusal of a search that has found only these options, which are outside the limits.
pub(super) fn explain(context: Context<'_>, options: &[PlacementOption], is_cut_short: bool) -> Refusal {
    let Context { state, pool, request } = context;
    if request.displaced.is_some() {
        return Refusal::new(Reason::NoCapacity, Message::verbatim(""));
    }

    let refusal = too_late(context, options).or_else(|| too_expensive(context, options));
    let refusal = refusal.unwrap_or_else(|| match pool.order_job(state, request.order, request.terms) {
        Ok(job) => nothing_fits(state, pool, request.order, request.terms, &job),
        Err(refusal) => refusal,
    });
    notes::advised(refusal, is_cut_short.then(notes::search_limit).as_ref())
}

fn too_late(context: Context<'_>, options: &[PlacementOption]) -> Option<Refusal> {
    let (field, latest) = latest(context.request.order, context.request.terms)?;
    let late = options
        .iter()
        .filter(|option| context.rank(option).excess_fen == 0 && context.rank(option).missed_s > 0);
    let planned_at = late.clone().map(|option| option.forecast.planned_at).min()?;

    let accepted = msg!(
        "accepted-soonest-promise",
        "at least {soonest}, the soonest completion on the live plan; the soonest promise with its reserve is {promise}",
        soonest = context.state.handed_over_at(context.request.order, context.request.booked(), planned_at),
        promise = late.min_by_key(|option| option.weighed_promise())?.forecast.safe_at
    );
    Some(Refusal::of_field(Reason::LaterThanTerms, field, latest, accepted))
}

/// For an order that fits only with moves, sub-lots or overtime, at a price above its limit.
fn too_expensive(context: Context<'_>, options: &[PlacementOption]) -> Option<Refusal> {
    let Context { state, pool, request } = context;
    let (field, most) = most(request.order, request.terms)?;
    let costly = options
        .iter()
        .filter(|option| context.rank(option).excess_fen > 0 && context.rank(option).missed_s == 0);
    let found_fen = costly.map(PlacementOption::price_fen).min()?;

    let job = pool
        .order_job(state, request.order, request.terms)
        .ok()
        .map(|job| solver::Job { budget: None, ..job });
    let plain = job.and_then(|job| solver::place_best(&pool.shop, &pool.lines, &job, solver::Aim::Cheapest));
    Some(above_budget(field, most, plain.map_or(found_fen, |plain| plain.charge.min(found_fen))))
}

fn above_budget(field: &str, most: i64, lowest: i64) -> Refusal {
    let accepted =
        msg!("accepted-lowest-price", "at least {lowest}, the lowest price on the live plan", lowest);
    Refusal::of_field(Reason::PriceAboveTerms, field, most, accepted)
}

/// What the buyer can still change if no time fits.
fn remedy(order: &Order) -> Message {
    let may_pause = order.route.iter().any(|operation| !operation.splittable);
    let may_split = order.lots_max() == 1 && order.quantity > 1;

    match (may_pause, may_split) {
        (true, true) => msg!("remedy-pauses-or-sub-lots", "allow pauses or sub-lots"),
        (true, false) => msg!("remedy-pauses", "allow pauses"),
        (false, true) => msg!("remedy-sub-lots", "allow sub-lots"),
        (false, false) => msg!("remedy-later", "try again later"),
    }
}

fn latest(order: &Order, terms: &Terms) -> Option<(&'static str, i64)> {
    tighter(("order.deadline_s", order.deadline), ("terms.promised_by_s", terms.promised_by))
}

fn most(order: &Order, terms: &Terms) -> Option<(&'static str, i64)> {
    tighter(("order.budget_fen", order.budget_fen), ("terms.price_max_fen", terms.price_max_fen))
}

/// The refusal when machines are eligible but nothing fits. It names the deadline, the budget, both, or the open time.
pub(super) fn nothing_fits(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
    job: &solver::Job,
) -> Refusal {
    // Each search finds one placement. Finding all would block the planner a hundred times as long.
    let best = |deadline, budget, aim| {
        let job = solver::Job { deadline, budget, ..job.clone() };
        pool.with_notice(state, &job, |job| solver::place_best(&pool.shop, &pool.lines, job, aim)).pop()
    };
    let completion = |placement: &solver::Placement| {
        state.handed_over_at(order, None, pool.second(placement.completion) + order.final_wait_s())
    };
    let latest = latest(order, terms);
    let most = most(order, terms);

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
        return above_budget(field, most, cheapest.cost);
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
            Some(_) => msg!("capacity-booked", "the open time that would fit it is booked by other work; {remedy}, or ask the plants to lend more time", remedy = remedy(order)),
            None => msg!("capacity-route-too-long", "its route, with changeovers, waits and transport, does not end within the time that is lent; {remedy}, or ask the plants to lend more time", remedy = remedy(order)),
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
