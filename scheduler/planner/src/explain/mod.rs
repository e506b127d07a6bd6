//! Explain: why a booking is late or an order does not fit, and what would help. It runs the same search with
//! one constraint relaxed at a time.

mod trial;

pub(crate) use trial::with_search;

use crate::notes;
use crate::notes::wording::duration;
use crate::pool::Pool;
use crate::search::{self, Candidate};
use crate::view::View;
use millpool_alliance::disturbance::DisturbanceCause;
use millpool_alliance::lots::Whole;
use millpool_alliance::totals::MEMBERS_MIN;
use millpool_alliance::{
    Booking, Objective, Obstacle, Order, Place, PlantId, Refusal, State, Terms, eligibility,
};
use millpool_messages::{Message, msg};
use millpool_solver as solver;
use std::collections::BTreeSet;
use std::sync::Arc;

/// What to explain.
#[derive(Clone, Debug)]
pub enum Question {
    /// A booking.
    Booking(Arc<Booking>),
    /// An order that has not been booked.
    Order(Arc<Order>),
}

/// The effect of relaxing one constraint.
#[derive(Clone, Debug)]
pub struct Relaxation {
    /// The constraint.
    pub what: Message,
    /// Planned completion with it, seconds since the Unix epoch.
    pub completes_at: i64,
    /// Price with it, fen.
    pub price_fen: i64,
}

/// The causes, and what would help.
#[derive(Clone, Debug, Default)]
pub struct Explanation {
    /// In sentences, the most binding first.
    pub reasons: Vec<Message>,
    /// Which requirements exclude which machines.
    pub obstacles: Vec<Obstacle>,
    /// What would help, cheapest first.
    pub relaxations: Vec<Relaxation>,
}

/// Explains a booking or an order without naming any other party.
pub fn explain(state: &State, pool: &Pool, question: &Question) -> Result<Explanation, Refusal> {
    let state = View::of(state);
    let mut explanation = Explanation::default();
    let lots = match question {
        Question::Booking(booking) => state.lots(&booking.id),
        Question::Order(_) => Vec::new(),
    };
    if let Some(reason) = missing_report(state, &lots) {
        explanation.reasons.push(reason);

        // Its plan then explains nothing, and no other place would help.
        if has_working_machines(state, &lots) {
            return Ok(explanation);
        }
    }

    if explanation.reasons.is_empty()
        && let Some(note) = lead_time(state, pool, question, &lots)
    {
        explanation.reasons.push(note.text);
        return Ok(explanation);
    }

    let (order, booking) = match question {
        Question::Booking(booking) => {
            // The lot that has no place, or else completes last, decides when the booking is complete.
            let whole = Whole::of(&lots);
            let last = whole
                .and_then(|whole| whole.current().max_by_key(|lot| lot.completes_at().unwrap_or(i64::MAX)));
            let last = last.unwrap_or(booking);
            explanation.reasons.extend(
                last.completes_at().and_then(|end| notes::late(&last.order, end)).map(|note| note.text),
            );
            if last.is_split {
                let (count, number) = (lots.len(), last.id.lot() + 1);
                explanation.reasons.push(msg!(
                    "explain-sub-lots",
                    "it has {count} sub-lots; the rest is about sub-lot {number}, which completes last",
                    count,
                    number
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
        explanation.obstacles.extend(state.obstacles(order, k));
    }
    let options = search::all_options(state, pool, order, &terms());
    let mut reasons = Vec::new();
    let status = match booking {
        Some(booking) => status(state, booking, &mut reasons),
        None => {
            reasons.extend(fits(order, &options));
            None
        }
    };
    if status.is_some() || booking.is_none() {
        bottleneck(state, pool, order, &mut reasons);
    }
    explanation.reasons.extend(reasons);
    let baseline: Vec<_> = options.iter().flatten().map(measures).chain(status).collect();
    relax(state, pool, order, &baseline, &mut explanation.relaxations);
    Ok(explanation)
}

/// The note on a plant's lead time, if that decides the date. Nothing else would then help.
fn lead_time(
    state: View<'_>,
    pool: &Pool,
    question: &Question,
    lots: &[Arc<Booking>],
) -> Option<notes::Note> {
    let order = match question {
        Question::Booking(booking) => &booking.order,
        Question::Order(order) => order,
    };
    let earliest = state.earliest_promise(order)?;

    let completes_at = match question {
        Question::Booking(_) => Whole::of(lots)?.completes_at()?,
        Question::Order(_) => {
            state.check_order(order).ok()?;
            let options = search::all_options(state, pool, order, &terms()).ok()?;
            options.iter().map(|option| option.completes_at).min()?
        }
    };
    notes::lead_time(order, completes_at, Some(earliest))
}

/// Whether every open step has a place on a machine that is up.
fn has_working_machines(state: View<'_>, lots: &[Arc<Booking>]) -> bool {
    let is_up = |place: &Place| state.stations().get(&place.machine).is_some_and(|it| it.down.is_none());
    let mut steps = lots.iter().filter(|lot| lot.is_open()).flat_map(|lot| &lot.steps);

    steps.all(|step| step.is_finished() || step.place.as_ref().is_some_and(is_up))
}

/// The report that a booking is overdue for.
fn missing_report(state: View<'_>, lots: &[Arc<Booking>]) -> Option<Message> {
    let now = state.now();
    if lots.iter().any(|lot| !lot.is_open() && state.late_s(lot, now) > 0) {
        return Some(msg!(
            "explain-dispatch-unreported",
            "its parts are made, but no plant has reported sending them"
        ));
    }

    if lots.iter().any(|lot| lot.is_unbegun(now)) {
        return Some(msg!(
            "explain-start-unreported",
            "an operation's planned time has passed, and no plant has reported its start"
        ));
    }

    let should_be_done = |lot: &&Arc<Booking>| lot.completes_at().is_none_or(|end| end <= now);
    let lot = lots.iter().filter(should_be_done).find(|lot| lot.is_overdue(now))?;
    Some(msg!(
        "explain-finish-unreported",
        "its promised time passed {over} ago, and no plant has reported it finished",
        over = duration(now - lot.promise.by)
    ))
}

/// An option's completion, Unix seconds, and price, fen.
fn measures(option: &Candidate) -> (i64, i64) {
    (option.completes_at, option.price.total_fen())
}

/// Describes a booking's status, and returns its completion and price.
fn status(state: View<'_>, booking: &Booking, reasons: &mut Vec<Message>) -> Option<(i64, i64)> {
    for d in booking.disturbances.iter().rev().take(3) {
        // The kinds have no word for a job that was declined, stopped or given new times.
        let is_about_job = matches!(
            d.cause,
            Some(
                DisturbanceCause::JobDeclined
                    | DisturbanceCause::JobTakenBack
                    | DisturbanceCause::JobStopped
                    | DisturbanceCause::NewTimes
            )
        );
        if let Some(typed) = d.typed_reason.clone().filter(|_| is_about_job) {
            let (operation, reason) = (d.operation, typed.worded(&d.reason));
            reasons.push(msg!(
                "explain-replanned",
                "operation {operation} was displaced: {reason}",
                operation,
                reason
            ));
            continue;
        }
        reasons.push(msg!(
            "explain-displaced",
            "operation {operation} was displaced: {kind}, {reason}",
            operation = d.operation,
            kind = format!("{:?}", d.kind),
            reason = d
                .typed_reason
                .clone()
                .map_or_else(|| Message::verbatim(&d.reason), |typed| typed.worded(&d.reason))
        ));
    }
    let completes_at = booking.completes_at()?;
    let is_outdated = booking.is_unbegun(state.now()) || booking.is_open() && completes_at <= state.now();
    let arrives_at = state.handed_over_at(&booking.order, Some(booking.id), completes_at);
    match (arrives_at - booking.promise.by).max(0) {
        0 if is_outdated => {}
        0 => reasons.push(msg!(
            "explain-before-promise",
            "it completes {early} before its promise",
            early = duration(booking.promise.by - arrives_at)
        )),
        late => reasons.push(msg!(
            "explain-after-promise",
            "it completes {late} after its promise",
            late = duration(late)
        )),
    }

    let waits: Vec<(usize, i64)> = waits(state, booking);
    if let Some((k, wait)) = waits.iter().max_by_key(|(_, wait)| *wait).filter(|(_, wait)| *wait > 0) {
        reasons.push(msg!(
            "explain-longest-wait",
            "its longest wait is {wait}, before operation {k}",
            wait = duration(*wait),
            k
        ));
    }
    Some((completes_at, booking.promise.price.total_fen() + state.agreed_overtime_fen(booking.id)))
}

/// How long each step waits for its machine after its part is there, seconds.
fn waits(state: View<'_>, booking: &Booking) -> Vec<(usize, i64)> {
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
fn fits(order: &Order, options: &Result<Vec<Candidate>, Refusal>) -> Option<Message> {
    match options {
        Ok(options) => {
            let late = options.first()?.completes_at - order.due;
            Some(match late > 0 {
                true => msg!(
                    "explain-late-as-one-lot",
                    "as one lot, with nothing moved, the soonest completion is {late} after the due date",
                    late = duration(late)
                ),
                false => {
                    msg!(
                        "explain-fits",
                        "it fits: the soonest completion is {early} before the due date",
                        early = duration(-late)
                    )
                }
            })
        }
        Err(refusal) => Some(refusal.message.clone()),
    }
}

/// Describes the route's scarcest machine class with its utilisation, and the lead time on an empty pool. It does so only if
/// enough members have eligible machines that nobody can infer how much, or when, another lends.
fn bottleneck(state: View<'_>, pool: &Pool, order: &Order, reasons: &mut Vec<Message>) {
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
                // A member that lends nothing in this period adds no anonymity.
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
        reasons.push(msg!("explain-bottleneck", "operation {k} ({class}) is the bottleneck: {percent} % of the open time of its eligible machines is booked until \
             then", k, class = class.name(), percent));
    }
    if let Some(seconds) = ideal_s(pool, state, order).filter(|_| are_many) {
        reasons.push(msg!(
            "explain-empty-pool",
            "on an empty pool it would take {takes} from its release",
            takes = duration(seconds)
        ));
    }
}

/// How long the order takes from its release if it had the pool to itself, seconds.
fn ideal_s(pool: &Pool, state: View<'_>, order: &Order) -> Option<i64> {
    let order = Order { deadline: None, budget_fen: None, ..order.clone() };
    let job = pool.order_job(state, &order, &terms()).ok()?;
    let empty = solver::Lines::new(&pool.shop);
    let first = solver::place(&pool.shop, &empty, &job, solver::Cost::Charge).into_iter().next()?;
    Some(pool.second(first.completion) + order.final_wait_s() - order.release.max(state.now()))
}

fn terms() -> Terms {
    Terms { objective: Objective::Fastest, promised_by: None, price_max_fen: None }
}

/// Tries one relaxation at a time, and keeps those with an option that no option in `baseline` dominates.
fn relax(state: View<'_>, pool: &Pool, order: &Order, baseline: &[(i64, i64)], found: &mut Vec<Relaxation>) {
    let mut attempts: Vec<(Message, Order)> = Vec::new();
    if order.deadline.is_some() {
        attempts.push((msg!("relax-deadline", "deadline_s"), Order { deadline: None, ..order.clone() }));
    }
    if order.budget_fen.is_some() {
        attempts.push((msg!("relax-budget", "budget_fen"), Order { budget_fen: None, ..order.clone() }));
    }
    if !order.excluded_plants.is_empty() {
        let none: BTreeSet<PlantId> = Default::default();
        attempts.push((
            msg!("relax-plants", "excluded_plants"),
            Order { excluded_plants: none, ..order.clone() },
        ));
    }
    for k in 0..order.route.len() {
        let mut with = |name: &str, edit: fn(&mut millpool_alliance::Operation)| {
            let mut relaxed = order.clone();
            edit(&mut relaxed.route[k]);
            if relaxed.route[k] != order.route[k] {
                attempts.push((msg!("relax-operation", "{name} of operation {k}", name, k), relaxed));
            }
        };
        with("tolerance_um", |op| op.tolerance_um = 0);
        with("axes_min", |op| op.axes_min = 0);
        with("certificates", |op| op.certificates.clear());
        with("splittable", |op| (op.splittable, op.between_pieces) = (true, false));
    }
    for (what, relaxed) in attempts {
        let Ok(options) = search::all_options(state, pool, &relaxed, &terms()) else { continue };
        let is_gain = |(at, fen): &(i64, i64)| baseline.iter().all(|known| *at < known.0 || *fen < known.1);
        if let Some((completes_at, price_fen)) = options.iter().map(measures).find(is_gain) {
            found.push(Relaxation { what, completes_at, price_fen });
        }
    }
    found.sort_by_key(|r| (r.price_fen, r.completes_at));
}
