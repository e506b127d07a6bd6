//! Forecasts: when planned work will really be complete, and so how much reserve its promise needs.
//!
//! The distribution of a lot's completion is propagated along its route, without sampling. Each operation may overrun,
//! and then continues in its machine's next open time. It waits for its part and for the work ahead of it.
//! If it waits too long it loses its slot, as in [`crate::rescheduling`], and takes the next gap on its machine. From
//! format 19 it takes the next turn instead.
//!
//! Promises are computed from it when an entry is applied, so the model and its constants are part of format 17. Under adaptive
//! reserves, it also takes learned overruns, breakdowns and a correction, and counts on overtime for displaced work.

use super::assumptions::{Assumptions, Correction, NORMAL, exp_permille};
use super::distribution::{CERTAIN_BP, Distribution};
use crate::base::id::BookingId;
use crate::base::window::{Window, Windows, ceil_tick};
use crate::orders::booking::{Booking, Place, Step};
use crate::orders::lots::Whole;
use crate::orders::order::{Operation, Order, Terms};
use crate::schedule::line::{Occupation, Phase, Station};
use crate::schedule::rescheduling::PUT_OFF_MAX_S;
use crate::state::State;
use std::collections::BTreeSet;
use std::sync::Arc;

/// How many jobs ahead on a machine can delay an operation.
pub const AHEAD: usize = 2;
/// The work within this time of a slot measures the demand for its machine, seconds.
const NEAR_S: i64 = 86_400;
/// The share of that work by which later bookings delay a displaced operation.
const QUEUE_PERCENT: i64 = 10;
/// The probability that a slot is lost for a reason that the plan does not show yet, basis points.
const LOST_BP: i64 = 200;
/// A displaced operation finds a stand-in within this time, seconds.
const WAIT_MAX_S: i64 = 4 * 86_400;
/// Most gaps that are tried on one machine.
const GAPS_MAX: usize = 32;
/// A plant finishes a started lot within this time even if it lends no more, seconds.
const PAUSE_MAX_S: i64 = 3 * 86_400;

/// When work is expected to be complete. Times include the final wait, in seconds since the Unix epoch. If the
/// promise is for the arrival, all but `planned_at` include the delivery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    /// By the plan.
    pub planned_at: i64,
    /// The median, and no sooner than planned.
    pub likely_at: i64,
    /// The earliest time that meets the service level, and at least the policy's slack after the plan.
    pub safe_at: i64,
    level_bp: u32,
    correction: Correction,
    completion: Distribution,
}

impl Forecast {
    /// The probability of completion by then, basis points. It is at most the service level, because the rarest events
    /// are not modelled, and so 0 if the policy has none.
    pub fn confidence_bp(&self, by: i64) -> u32 {
        (self.correction.stated_bp(self.completion.probability_bp(by)) as u32).min(self.level_bp)
    }

    /// The time between the planned and the safe completion, seconds.
    pub fn reserve_s(&self) -> i64 {
        self.safe_at - self.planned_at
    }
}

/// A scheduled lot.
struct Route<'a> {
    order: &'a Order,
    places: Vec<&'a Place>,
    /// Empty if it is not booked yet.
    steps: &'a [Step],
}

impl<'a> Route<'a> {
    fn of(lot: &'a Booking) -> Self {
        Route {
            order: &lot.order,
            places: lot.steps.iter().flat_map(|step| &step.place).collect(),
            steps: &lot.steps,
        }
    }
}

impl State {
    /// The share of promises that reserves are sized to keep, basis points; None if all have the same slack.
    pub fn service_level_bp(&self) -> Option<u32> {
        self.policy.fulfilment.as_ref().map(|rules| rules.service_level_bp).filter(|bp| *bp > 0)
    }

    /// The standard deviation of the logarithm of actual over planned time that forecasts assume, thousandths.
    pub fn forecast_spread_permille(&self) -> i64 {
        self.ask_time_spread_permille(i64::from(self.fulfilment_rules().time_spread_bp / 10)).clamp(0, 1000)
    }

    /// The overrun of one operation that the service level covers, in thousandths of its time; 0 without a service level.
    pub(crate) fn covered_overrun_permille(&self) -> i64 {
        let mut uncovered_bp = i64::from(self.service_level_bp().unwrap_or(0));
        let quantile = NORMAL.iter().find(|(_, bp)| {
            uncovered_bp -= bp;
            uncovered_bp <= 0
        });
        quantile.map_or(0, |(z, _)| exp_permille(z * self.forecast_spread_permille() / 1000) - 1000)
    }

    /// The forecast for lots of one booking; None while a step has no place.
    pub fn forecast(&self, lots: &[Arc<Booking>]) -> Option<Forecast> {
        let whole = Whole::of(lots)?;
        let routes = whole.current().filter(|lot| lot.is_open()).map(|lot| Route::of(lot));
        Some(self.forecast_routes(&whole.first.order, whole.completes_at()?, routes, lots))
    }

    /// [`Forecast::confidence_bp`] for these lots; 0 while a step has no place.
    pub fn confidence_bp(&self, lots: &[Arc<Booking>], by: i64) -> u32 {
        self.forecast(lots).map_or(0, |forecast| forecast.confidence_bp(by))
    }

    /// The forecast for an order that is not booked yet. `places` has its operations, one sub-lot after another.
    pub fn forecast_order(&self, order: &Order, places: &[Place]) -> Forecast {
        let planned_at = places.iter().map(|place| place.end).fold(0, i64::max) + order.final_wait_s();
        let lots = places.chunks(order.route.len().max(1));
        self.forecast_routes(
            order,
            planned_at,
            lots.map(|lot| Route { order, places: lot.iter().collect(), steps: &[] }),
            &[],
        )
    }

    /// The confidence that promises would lose if work at `places` came directly ahead of theirs, basis points in all. `own` is
    /// the lot of that work, if it is booked.
    pub fn harm_bp(&self, places: &[Place], own: Option<BookingId>) -> u32 {
        let Some(level_bp) = self.service_level_bp() else { return 0 };
        let follower = |place: &Place| {
            let line = &self.stations().get(&place.machine)?.line;
            let behind = line[line.partition_point(|o| o.start < place.end)..].iter();
            behind.filter_map(Occupation::operation).map(|(id, _)| id).find(|id| Some(*id) != own)
        };
        let followers: BTreeSet<BookingId> = places.iter().filter_map(follower).collect();
        let lots = followers.iter().filter_map(|id| self.bookings().get(id)).filter(|lot| !lot.at_risk());
        let harm = |lot: &Arc<Booking>| {
            let routes =
                [Route::of(lot), Route { order: &lot.order, places: places.iter().collect(), steps: &[] }];
            let booked = [lot.id, own.unwrap_or(lot.id)];
            let confidence = |count: usize| {
                let model = Model::new(self, &routes[..count], &booked);
                level_bp.min(
                    model.assumed.correction.stated_bp(model.completion(0).probability_bp(lot.promise.by))
                        as u32,
                )
            };
            let after = confidence(2);
            if after == level_bp { 0 } else { confidence(1).saturating_sub(after) }
        };
        lots.map(harm).sum()
    }

    /// What is promised for work with this forecast: [`State::promise_by`] with its reserve in place of the flat slack.
    pub fn promise_for(&self, order: &Order, terms: &Terms, forecast: &Forecast) -> i64 {
        self.promise_by(order, terms, forecast.safe_at - self.policy.promise_slack_s)
    }

    fn forecast_routes<'a>(
        &self,
        order: &Order,
        planned_at: i64,
        routes: impl Iterator<Item = Route<'a>>,
        booked: &[Arc<Booking>],
    ) -> Forecast {
        let handed_over = |at| self.handed_over_at(order, booked.first().map(|lot| lot.id), at);
        let level_bp = self.service_level_bp().unwrap_or(0);
        let mut completion = Distribution::certain(handed_over(planned_at));
        let mut correction = Correction::NONE;
        if level_bp > 0 {
            let (routes, booked): (Vec<_>, Vec<_>) =
                (routes.collect(), booked.iter().map(|lot| lot.id).collect());
            let model = Model::new(self, &routes, &booked);
            completion = (0..routes.len()).fold(completion, |all, lot| all.later(&model.completion(lot)));
            correction = model.assumed.correction;
        }
        let safe_at = completion
            .quantile(correction.model_bp(level_bp.into()))
            .max(handed_over(planned_at + self.policy.promise_slack_s));
        Forecast {
            planned_at,
            likely_at: completion.quantile(CERTAIN_BP / 2),
            safe_at,
            level_bp,
            correction,
            completion,
        }
    }
}

/// A machine's open time within a window, seconds.
fn open_s(station: &Station, window: Window) -> i64 {
    let open = station.open.ending_after(window.start).iter().take_while(|open| open.start < window.end);
    open.map(|open| (open.end.min(window.end) - open.start.max(window.start)).max(0)).sum()
}

/// The lots of one forecast among the other work.
struct Model<'a> {
    state: &'a State,
    routes: &'a [Route<'a>],
    /// The lots whose occupations `routes` replaces.
    booked: &'a [BookingId],
    assumed: Assumptions,
}

/// An operation that has not started.
struct Slot<'a> {
    operation: &'a Operation,
    station: &'a Station,
    window: Window,
    work_s: i64,
    queue_s: i64,
    /// The time that it can use if it is displaced.
    fallback: Windows,
}

impl Slot<'_> {
    fn end_from(&self, open: &Windows, start: i64) -> Option<i64> {
        let end = open.finish(start, self.work_s, self.operation.splittable)?;
        (!self.station.spans_teardown(Window::new(start, end))).then_some(end)
    }
}

impl<'a> Model<'a> {
    fn new(state: &'a State, routes: &'a [Route<'a>], booked: &'a [BookingId]) -> Self {
        let assumed = state.ask_assumptions(Assumptions::of_spread(state.forecast_spread_permille()));
        Model { state, routes, booked, assumed }
    }

    fn completion(&self, lot: usize) -> Distribution {
        let Route { order, places, steps } = &self.routes[lot];
        let first = steps.iter().rposition(|step| !step.is_planned()).unwrap_or(0);
        let (mut ends, mut previous) = (Distribution::certain(0), None::<(&Place, &Operation)>);
        for (k, (&place, operation)) in places.iter().zip(&order.route).enumerate().skip(first) {
            let Some(station) = self.state.stations().get(&place.machine) else { continue };
            let window = Window::new(place.start, place.end);
            let lag_s = previous.replace((place, operation)).map_or(0, |(from, before)| {
                let lag_s = before.wait_after_s() + self.state.trip(&from.machine, &place.machine).seconds;
                // Its pieces may have come back early from an outside step.
                if self.state.tracks_floor() { lag_s.min((place.start - from.end).max(0)) } else { lag_s }
            });
            ends = match steps.get(k).filter(|step| !step.is_planned()) {
                Some(step) if step.is_finished() => Distribution::certain(place.end),
                Some(_) => self.overrun(station, window, &Distribution::certain(place.end)),
                None => {
                    let work_s = open_s(station, window);
                    let slot = Slot {
                        operation,
                        station,
                        window,
                        work_s,
                        queue_s: self.queue_s(station, window),
                        fallback: self.fallback(station, window),
                    };
                    // Work whose time has passed without a report has yet to start.
                    let soonest = if place.end <= self.state.now { ceil_tick(self.state.now) } else { 0 };
                    let ready =
                        ends.map(|end| soonest.max(end + lag_s)).later(&self.machine_free(lot, &slot));
                    self.overrun(station, window, &ready.map(|ready| self.delayed_end(&slot, ready)))
                }
            };
            if !steps.get(k).is_some_and(Step::is_finished) {
                ends = self.with_breakdown(station, window, ends);
            }
        }

        let ready = ends.map(|end| end + order.final_wait_s());
        let booked = self.booked.first().copied();
        match self.state.promises_arrival(order, booked) {
            true => ready.map(|at| self.state.handed_over_at(order, booked, at)),
            false => ready,
        }
    }

    /// Adds to `ends` the overrun of the work that is left in `window`.
    fn overrun(&self, station: &Station, window: Window, ends: &Distribution) -> Distribution {
        let work_s = open_s(station, Window::new(window.start.max(self.state.now), window.end));
        let ratio = self.state.ask_machine_ratio_permille(station.id());
        ends.combine(&self.assumed.factors, |end, factor| {
            let extra_s = (work_s * (factor * ratio / 1000 - 1000) / 1000).max(0);
            // An end in closed time is in overtime, or on a stand-in.
            match extra_s == 0 || station.open.opens_after(end - 1).is_some() {
                true => end + ceil_tick(extra_s),
                false => ceil_tick(station.open.go_on(end, extra_s).min(end + extra_s + PAUSE_MAX_S)),
            }
        })
    }

    /// Adds to `ends` a breakdown that begins during the rest of `window`, or lasts into it.
    fn with_breakdown(&self, station: &Station, window: Window, ends: Distribution) -> Distribution {
        let Some(breakdowns) = self.state.ask_breakdowns(station.id()) else { return ends };
        let (now, length_s) = (self.state.now, breakdowns.length_s);
        let exposed_s = open_s(station, Window::new(window.start.max(now), window.end))
            + length_s.min(window.start - now).max(0);
        let bp = (exposed_s * CERTAIN_BP / breakdowns.interval_s).min(CERTAIN_BP / 2);
        // On average, half of an outage lies outside the time that the work needs.
        ends.combine(&[(0, CERTAIN_BP - bp), (length_s / 2, bp)], |end, lost_s| match lost_s {
            0 => end,
            _ => ceil_tick(station.open.go_on(end, lost_s).min(end + WAIT_MAX_S)),
        })
    }

    /// A machine's open time, with the overtime that a repair can buy once work has missed `window`.
    fn fallback(&self, station: &Station, window: Window) -> Windows {
        let (limit_fen, known_at) = (self.assumed.rescue_fen, window.start.max(self.state.now));
        let periods = self.state.overtime_periods(station.id(), Window::new(known_at, known_at + WAIT_MAX_S));
        if limit_fen == 0 || periods.is_empty() {
            return station.open.clone();
        }
        let usable = periods
            .iter()
            .filter(|it| known_at <= it.firm_at() && it.premium_fen(&station.machine) <= limit_fen);
        Windows::union(
            station.open.ending_after(window.start).iter().copied().chain(usable.map(|it| it.window)),
        )
    }

    /// Whether an occupation is unfinished work of another booking.
    fn is_other(&self, o: &Occupation) -> bool {
        o.phase != Phase::Done && o.operation().is_some_and(|(id, _)| !self.booked.contains(&id))
    }

    /// When the work ahead of a slot, other sub-lots included, leaves its machine.
    fn machine_free(&self, lot: usize, &Slot { station, window, .. }: &Slot<'_>) -> Distribution {
        let before = &station.line[..station.line.partition_point(|o| o.start < window.start)];
        // Time that is booked by the hour ends by the clock.
        let may_overrun = |o: &&Occupation| o.operation().is_some_and(|(id, _)| !self.state.is_slot(&id));
        let others = before
            .iter()
            .rev()
            .filter(|o| self.is_other(o))
            .take(AHEAD)
            .filter(may_overrun)
            .map(Occupation::window);
        let siblings = self
            .routes
            .iter()
            .enumerate()
            .filter(|(other, _)| *other != lot)
            .flat_map(|(_, route)| &route.places);
        let siblings = siblings
            .filter(|place| place.machine == *station.id())
            .map(|place| Window::new(place.start, place.end));
        let mut ahead: Vec<Window> =
            others.chain(siblings).filter(|work| work.start < window.start).collect();
        ahead.sort_unstable();
        let free =
            ahead[ahead.len().saturating_sub(AHEAD)..].iter().fold(Distribution::certain(0), |free, work| {
                // Work that overlaps the slot will have moved or have a shorter changeover.
                let end = work.end.min(window.start);
                self.overrun(
                    station,
                    *work,
                    &free.map(|free| end + (free - work.start).clamp(0, PUT_OFF_MAX_S)),
                )
            });
        let lost = [(0, CERTAIN_BP - LOST_BP), (window.start + 2 * PUT_OFF_MAX_S, LOST_BP)];
        free.combine(&lost, |free, lost| free.max(lost).max(window.start))
    }

    /// The planned end of a slot that cannot start before `ready`.
    fn delayed_end(&self, slot: &Slot<'_>, ready: i64) -> i64 {
        let &Slot { station, window, .. } = slot;
        if ready <= window.start {
            return window.end;
        }
        if let Some(end) =
            slot.end_from(&station.open, ready).filter(|_| ready <= window.start + PUT_OFF_MAX_S)
        {
            return end;
        }
        let latest = ready + window.length() + WAIT_MAX_S;
        let from = ceil_tick(slot.fallback.go_on(ready, slot.queue_s));
        self.next_gap(slot, from).map_or(latest, |end| end.clamp(window.end, latest))
    }

    /// The open time that a displaced operation loses to later bookings. A machine that is in demand now will get more.
    fn queue_s(&self, station: &Station, window: Window) -> i64 {
        let near = &station.line[station.line.partition_point(|o| o.start < window.start - NEAR_S)..];
        let near = near.iter().take_while(|o| o.start < window.start + NEAR_S).filter(|o| self.is_other(o));
        near.map(|o| o.work_s).sum::<i64>() * QUEUE_PERCENT / 100
    }

    /// The end of a slot's work in the first gap that holds it.
    fn next_gap(&self, slot: &Slot<'_>, mut from: i64) -> Option<i64> {
        let station = slot.station;
        for _ in 0..GAPS_MAX {
            let open = slot.fallback.ending_after(from).first()?;
            let start = open.start.max(from);
            let Some(end) = slot.end_from(&slot.fallback, start) else {
                from = open.end;
                continue;
            };
            // Other work waits for a lot that needs its turn.
            if self.state.tracks_floor() {
                return Some(end);
            }

            let before = &station.line[..station.line.partition_point(|o| o.start < end)];
            let taken = before.iter().rfind(|o| self.is_other(o)).map(|o| o.end);
            match taken.max(self.state.ask_own_work_ends(station, end)).filter(|taken| *taken > start) {
                Some(taken) => from = taken,
                None => return Some(end),
            }
        }
        None
    }
}
