//! Explain: why a booking is late or an order does not fit, and what would help. It runs the same search with
//! one constraint relaxed at a time.

use super::notes::{self, duration};
use super::pool::Pool;
use super::proposal;
use super::quote::{self, Candidate};
use millpool_alliance::command::Caller;
use millpool_alliance::lots::Whole;
use millpool_alliance::totals::MEMBERS_MIN;
use millpool_alliance::{Booking, Objective, Obstacle, Order, PlantId, Refusal, State, Terms, eligibility};
use millpool_solver as solver;
use std::collections::BTreeSet;
use std::sync::Arc;

/// About what.
#[derive(Clone, Debug)]
pub enum Question {
    /// A booking.
    Booking(Arc<Booking>),
    /// An order that has not been booked.
    Order(Arc<Order>),
}

/// What one relaxation would bring.
#[derive(Clone, Debug)]
pub struct Relaxation {
    /// What would have to give.
    pub what: String,
    /// Planned completion with it, seconds since the Unix epoch.
    pub completes_at: i64,
    /// Price with it, fen.
    pub price_fen: i64,
}

/// Why, and what would help.
#[derive(Clone, Debug, Default)]
pub struct Explanation {
    /// In sentences, the most binding first.
    pub reasons: Vec<String>,
    /// Which requirements exclude which machines.
    pub obstacles: Vec<Obstacle>,
    /// What would help, cheapest first.
    pub relaxations: Vec<Relaxation>,
}

/// Explains. Names no other party.
pub fn explain(state: &State, pool: &Pool, question: &Question) -> Result<Explanation, Refusal> {
    let mut said = Explanation::default();
    let lots = match question {
        Question::Booking(booking) => state.lots(&booking.id),
        Question::Order(_) => Vec::new(),
    };
    let (order, booking) = match question {
        Question::Booking(booking) => {
            // The lot that has no place, or else completes last, decides when the booking is complete.
            let whole = Whole::of(&lots);
            let last = whole
                .and_then(|whole| whole.current().max_by_key(|lot| lot.completes_at().unwrap_or(i64::MAX)));
            let last = last.unwrap_or(booking);
            said.reasons.extend(
                last.completes_at().and_then(|end| notes::late(&last.order, end)).map(|note| note.text),
            );
            if last.is_split {
                let (count, number) = (lots.len(), last.id.lot() + 1);
                said.reasons.push(format!(
                    "it has {count} sub-lots; the rest is about sub-lot {number}, which completes last"
                ));
            }
            (&last.order, Some(last))
        }
        Question::Order(order) => {
            state.check_order(order)?;
            (order, None)
        }
    };
    for k in 0..order.route.len() {
        said.obstacles.extend(state.obstacles(order, k));
    }
    let options = quote::candidates(state, pool, order, &terms());
    let stands = match booking {
        Some(booking) => stands(state, booking, &mut said.reasons),
        None => {
            said.reasons.extend(fits(order, &options));
            None
        }
    };
    if stands.is_some() || booking.is_none() {
        bottleneck(state, pool, order, &mut said.reasons);
    }
    let had: Vec<_> = options.iter().flatten().map(measures).chain(stands).collect();
    relax(state, pool, order, &had, &mut said.relaxations);
    Ok(said)
}

/// Adds what sub-lots or moving other work would achieve for an order or a booking that is late.
pub(super) fn with_search(
    state: &State,
    caller: &Caller,
    question: &Question,
    mut said: Explanation,
) -> Explanation {
    match question {
        Question::Order(order) => {
            let Ok(quoted) = proposal::quote(state, caller, order) else { return said };
            let split = quoted.options.first().and_then(|(option, _)| notes::split(&option.sub_lots));
            let found: Vec<String> = split.into_iter().chain(quoted.notes).map(|note| note.text).collect();
            said.reasons.splice(0..0, found);
        }
        Question::Booking(booking) => {
            let lots = state.lots(&booking.id);
            let Some(whole) = Whole::of(&lots) else { return said };
            let Some(end) = whole.completes_at().filter(|end| *end > booking.order.due) else { return said };
            let free = Arc::new(Order { machines_max: millpool_alliance::order::LOTS_MAX, ..whole.order() });
            let amended = proposal::amendment(state, caller, booking.id, free, &Terms::default());
            let found = amended.map(|amended| Candidate::of_lots(&amended.lots));
            if let Some(found) = found.ok().filter(|found| found.completes_at < end) {
                let what = match found.sub_lots.len() {
                    0 => "an amendment that reschedules it".to_owned(),
                    count => format!("machines_max: an amendment that splits it into {count} sub-lots"),
                };
                let (completes_at, price_fen) = measures(&found);
                said.relaxations.push(Relaxation { what, completes_at, price_fen });
                said.relaxations.sort_by_key(|r| (r.price_fen, r.completes_at));
            }
        }
    }
    said
}

/// By what a buyer compares: completion, seconds since the Unix epoch, and price, fen.
fn measures(option: &Candidate) -> (i64, i64) {
    (option.completes_at, option.price.total_fen())
}

/// Says where a booking stands; answers with completion and price.
fn stands(state: &State, booking: &Booking, reasons: &mut Vec<String>) -> Option<(i64, i64)> {
    for d in booking.disturbances.iter().rev().take(3) {
        reasons.push(format!("operation {} was displaced: {:?}, {}", d.operation, d.kind, d.reason));
    }
    let completes_at = booking.completes_at()?;
    let late = booking.lateness_s().unwrap_or(0);
    reasons.push(match late {
        0 => format!("it completes {} before its promise", duration(booking.promise.by - completes_at)),
        _ => format!("it completes {} after its promise", duration(late)),
    });
    if booking.is_unbegun(state.now()) {
        reasons
            .push("an operation's planned time has passed, and no plant has reported its start".to_owned());
    }
    let over = state.now() - booking.promise.by;
    if booking.is_open() && over > 0 {
        reasons.push(format!(
            "its promised time passed {} ago, and no plant has reported it finished",
            duration(over)
        ));
    }
    let waits: Vec<(usize, i64)> = waits(state, booking);
    if let Some((k, wait)) = waits.iter().max_by_key(|(_, wait)| *wait).filter(|(_, wait)| *wait > 0) {
        reasons.push(format!("its longest wait is {}, before operation {k}", duration(*wait)));
    }
    Some((completes_at, booking.promise.price.total_fen()))
}

/// How long each step waits for its machine after its part is there, seconds.
fn waits(state: &State, booking: &Booking) -> Vec<(usize, i64)> {
    let mut ready = booking.ready_at().max(booking.created_at);
    let mut found = Vec::new();
    let mut before = None;
    for (k, step) in booking.steps.iter().enumerate() {
        let Some(place) = &step.place else { continue };
        if let Some(from) = before {
            ready += state.trip(from, &place.machine).seconds;
        }
        found.push((k, place.start - ready));
        (ready, before) = (place.end + booking.order.route[k].wait_after_s(), Some(&place.machine));
    }
    found
}

/// Whether an order fits now, by its options, soonest first.
fn fits(order: &Order, options: &Result<Vec<Candidate>, Refusal>) -> Option<String> {
    match options {
        Ok(options) => {
            let late = options.first()?.completes_at - order.due;
            Some(match late > 0 {
                true => format!(
                    "as one lot, with nothing moved, the soonest completion is {} after the due date",
                    duration(late)
                ),
                false => {
                    format!("it fits: the soonest completion is {} before the due date", duration(-late))
                }
            })
        }
        Err(refusal) => Some(refusal.message.clone()),
    }
}

/// Says which class of machine is the scarcest on the route, and what part of it is booked, and how long it would take on an empty
/// pool: where so many members have a machine for it that nobody can tell how much, or when, another one lends.
fn bottleneck(state: &State, pool: &Pool, order: &Order, reasons: &mut Vec<String>) {
    let until = order.deadline.unwrap_or(order.due).max(state.now() + 1);
    let mut are_many = true;
    let scarcest = order
        .route
        .iter()
        .enumerate()
        .filter_map(|(k, operation)| {
            let eligible =
                state.stations().values().filter(|s| eligibility::eligible(order, operation, &s.machine));
            let (mut open, mut booked, mut members) = (0, 0, BTreeSet::new());
            for station in eligible {
                let windows: Vec<_> = station.open.between(state.now(), until).collect();
                // Who lends nothing then hides nobody.
                let plant = state.plants().get(&station.machine.plant).filter(|_| !windows.is_empty());
                members.extend(plant.map(|plant| &plant.member));
                open += windows.iter().map(|w| w.length()).sum::<i64>();
                booked += station
                    .line
                    .iter()
                    .flat_map(|o| station.open.between(o.start.max(state.now()), o.end.min(until)))
                    .map(|w| w.length())
                    .sum::<i64>();
            }
            are_many &= members.len() >= MEMBERS_MIN;
            (open > 0 && members.len() >= MEMBERS_MIN).then(|| (booked * 100 / open, k, operation.class))
        })
        .max();
    if let Some((percent, k, class)) = scarcest {
        reasons.push(format!(
            "operation {k} ({}) is the bottleneck: {percent} % of the open time of its eligible machines is booked until \
             then",
            class.name()
        ));
    }
    if let Some(seconds) = ideal_s(pool, state, order).filter(|_| are_many) {
        reasons.push(format!("on an empty pool it would take {} from its release", duration(seconds)));
    }
}

/// How long the order takes from its release if it had the pool to itself, seconds.
fn ideal_s(pool: &Pool, state: &State, order: &Order) -> Option<i64> {
    let order = Order { deadline: None, budget_fen: None, ..order.clone() };
    let job = pool.job_of_order(state, &order, &terms()).ok()?;
    let empty = solver::Lines::new(&pool.shop);
    let first = solver::place(&pool.shop, &empty, &job, solver::Cost::Charge).into_iter().next()?;
    Some(pool.second(first.completion) + order.final_wait_s() - order.release.max(state.now()))
}

fn terms() -> Terms {
    Terms { objective: Objective::Fastest, promised_by: None, price_max_fen: None }
}

/// Tries one relaxation at a time, and keeps those that bring an option which is sooner or cheaper than each that can be
/// `had` without.
fn relax(state: &State, pool: &Pool, order: &Order, had: &[(i64, i64)], found: &mut Vec<Relaxation>) {
    let mut attempts: Vec<(String, Order)> = Vec::new();
    if order.deadline.is_some() {
        attempts.push(("deadline_s".into(), Order { deadline: None, ..order.clone() }));
    }
    if order.budget_fen.is_some() {
        attempts.push(("budget_fen".into(), Order { budget_fen: None, ..order.clone() }));
    }
    if !order.excluded_plants.is_empty() {
        let none: BTreeSet<PlantId> = Default::default();
        attempts.push(("excluded_plants".into(), Order { excluded_plants: none, ..order.clone() }));
    }
    for k in 0..order.route.len() {
        let mut with = |name: &str, edit: fn(&mut millpool_alliance::Operation)| {
            let mut relaxed = order.clone();
            edit(&mut relaxed.route[k]);
            if relaxed.route[k] != order.route[k] {
                attempts.push((format!("{name} of operation {k}"), relaxed));
            }
        };
        with("tolerance_um", |op| op.tolerance_um = 0);
        with("axes_min", |op| op.axes_min = 0);
        with("certificates", |op| op.certificates.clear());
        with("splittable", |op| (op.splittable, op.between_pieces) = (true, false));
    }
    for (what, relaxed) in attempts {
        let Ok(options) = quote::candidates(state, pool, &relaxed, &terms()) else { continue };
        let is_gain = |(at, fen): &(i64, i64)| had.iter().all(|known| *at < known.0 || *fen < known.1);
        if let Some((completes_at, price_fen)) = options.iter().map(measures).find(is_gain) {
            found.push(Relaxation { what, completes_at, price_fen });
        }
    }
    found.sort_by_key(|r| (r.price_fen, r.completes_at));
}
