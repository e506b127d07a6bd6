//! What a caller asks of the search.

use super::option::{Candidate, FirstPass, PlacementOption};
use crate::pool::Pool;
use crate::view::View;
use millpool_alliance::arrange::{Layout, Lot};
use millpool_alliance::forecast::Forecast;
use millpool_alliance::overtime::Claim;
use millpool_alliance::price::{self, Carbon, Price};
use millpool_alliance::window::LATEST;
use millpool_alliance::{Booking, BookingId, MachineId, Move, Objective, Order, Place, Terms};
use millpool_solver::{Aim, Job};
use std::sync::Arc;

/// The most that a buyer who names no objective pays above its cheapest option.
const PREMIUM_MAX_PERCENT: i64 = 50;

/// Work that needs time, with what is agreed for it and what may be used.
#[derive(Clone, Copy)]
pub(crate) struct PlacementRequest<'a> {
    pub(crate) order: &'a Order,
    pub(crate) terms: &'a Terms,
    /// A promise by this time is on time.
    pub(crate) wanted_by: i64,
    pub(crate) allowed: AllowedMoves,
    /// Set if the work is booked already.
    pub(crate) displaced: Option<Displaced<'a>>,
    /// The booking that the work belongs to, whose other lots do not move.
    pub(crate) staying: Option<BookingId>,
    /// Places that were quoted, and may need other work to move.
    pub(crate) proposed: Option<&'a Proposed>,
    /// What a search for one lot has found for the same request and state.
    pub(crate) first_pass: Option<&'a FirstPass>,
    /// The caller also wants the best options for the other objectives.
    pub(crate) lists_options: bool,
    /// If set, the place that is best for the plan is taken, at most this much above the lowest price.
    pub(crate) premium_percent: Option<i64>,
    /// Has the last word on any option but a plain one.
    pub(crate) is_valid: &'a dyn Fn(&PlacementOption) -> bool,
}

/// What the search may use besides free time.
#[derive(Clone, Copy)]
pub(crate) struct AllowedMoves {
    /// Moving other pool work within its promises.
    pub(crate) moves: bool,
    pub(crate) overtime: bool,
    /// Most sub-lots.
    pub(crate) lots_max: i64,
}

impl AllowedMoves {
    /// One lot in free time.
    pub(crate) const PLAIN: AllowedMoves = AllowedMoves { moves: false, overtime: false, lots_max: 1 };
    /// The same with overtime, which is quick enough for the planner's own thread.
    pub(crate) const QUICK: AllowedMoves = AllowedMoves { overtime: true, ..AllowedMoves::PLAIN };

    /// All that an order allows, except overtime.
    pub(crate) fn in_regular_time(order: &Order) -> AllowedMoves {
        AllowedMoves { overtime: false, ..AllowedMoves::of(order) }
    }

    /// All that an order allows.
    pub(crate) fn of(order: &Order) -> AllowedMoves {
        AllowedMoves { moves: true, overtime: true, lots_max: order.lots_max() }
    }
}

/// The remaining operations of a booked lot.
#[derive(Clone, Copy)]
pub(crate) struct Displaced<'a> {
    pub(crate) lot: &'a Booking,
    /// The index of the first operation to place.
    pub(crate) from: usize,
    /// Those operations as a job, for a number of pieces.
    pub(crate) job: &'a dyn Fn(&Pool, i64) -> Option<Job>,
    /// Its buyer accepts a new promise, so it takes no reserve from other work.
    pub(crate) awaits_promise: bool,
    /// The most that overtime may cost if it keeps the promise.
    pub(crate) rescue_max_fen: i64,
    /// The most that overtime may cost otherwise.
    pub(crate) premium_max_fen: i64,
}

/// The lots and the overtime of a quoted option.
#[derive(Clone, Debug, Default)]
pub(crate) struct Proposed {
    pub(crate) lots: Vec<Lot>,
    pub(crate) claims: Vec<Claim>,
}

impl Proposed {
    /// Whether its lots make an order. They come from a client.
    pub(crate) fn is_for(&self, order: &Order) -> bool {
        let is_time = |second: i64| (0..=LATEST).contains(&second);
        let is_sound = |lot: &Lot| {
            (1..=order.quantity).contains(&lot.quantity)
                && lot.placement.len() == order.route.len()
                && lot.placement.iter().all(|(_, start)| is_time(*start))
        };

        self.lots.len() as i64 <= order.lots_max()
            && self.lots.iter().all(is_sound)
            && self.lots.iter().map(|lot| lot.quantity).sum::<i64>() == order.quantity
            && self.claims.iter().all(|claim| is_time(claim.window.start) && is_time(claim.window.end))
    }
}

impl<'a> PlacementRequest<'a> {
    /// A new order, wanted by its due date or an earlier limit.
    pub(crate) fn new(order: &'a Order, terms: &'a Terms, allowed: AllowedMoves) -> Self {
        let wanted_by = [order.deadline, terms.promised_by].into_iter().flatten().fold(order.due, i64::min);

        PlacementRequest {
            order,
            terms,
            wanted_by,
            allowed,
            displaced: None,
            staying: None,
            proposed: None,
            first_pass: None,
            lists_options: false,
            premium_percent: None,
            is_valid: &|_| true,
        }
    }

    /// The same as a booking. Only a buyer who `leaves_choice` of the objective may pay a premium.
    pub(crate) fn for_booking(self, leaves_choice: bool) -> Self {
        let percent = if leaves_choice { PREMIUM_MAX_PERCENT } else { 0 };
        let wants_low_price = self.terms.objective == Objective::Cheapest;

        PlacementRequest { premium_percent: wants_low_price.then_some(percent), ..self }
    }

    /// Nothing is gained by finishing before a plant's stated lead time ends, so nothing is paid for it.
    pub(super) fn within_lead_time(&self, state: View<'_>) -> Self {
        let earliest = state.earliest_promise(self.order).filter(|_| !self.is_rescue());
        PlacementRequest { wanted_by: earliest.map_or(self.wanted_by, |at| at.max(self.wanted_by)), ..*self }
    }

    /// The latest completion that is accepted. Displaced work must be placed, however late.
    pub(super) fn limit(&self) -> Option<i64> {
        [self.order.deadline, self.terms.promised_by]
            .into_iter()
            .flatten()
            .min()
            .filter(|_| self.displaced.is_none())
    }

    /// The highest whole price that is accepted. Displaced work has its limit in its job.
    pub(super) fn budget_fen(&self) -> Option<i64> {
        let limits = [self.order.budget_fen, self.terms.price_max_fen];
        limits.into_iter().flatten().min().filter(|_| self.displaced.is_none())
    }

    /// Whether the work has a promise that stands, for which other work may give up its reserve.
    pub(super) fn is_rescue(&self) -> bool {
        self.displaced.is_some_and(|displaced| !displaced.awaits_promise)
    }

    /// A lot of the work's booking, if it has one.
    pub(super) fn booked(&self) -> Option<BookingId> {
        self.displaced.map(|displaced| displaced.lot.id).or(self.staying)
    }

    /// The index of the first operation to place.
    pub(super) fn first_operation(&self) -> usize {
        self.displaced.map_or(0, |displaced| displaced.from)
    }

    /// The latest planned completion that can be on time. A promise adds the policy's slack, unless a limit caps it.
    pub(crate) fn planned_by(&self, state: View<'_>) -> i64 {
        let is_capped = self.is_rescue() || self.limit().is_some_and(|limit| limit <= self.wanted_by);
        let ready_by = state.ready_by(self.order, self.booked(), self.wanted_by);

        ready_by - if is_capped { 0 } else { state.policy().promise_slack_s }
    }
}

/// What a placement minimises for an objective.
pub(crate) fn aim(objective: Objective) -> Aim {
    match objective {
        Objective::Cheapest => Aim::Cheapest,
        Objective::Fastest => Aim::Soonest,
        Objective::Greenest => Aim::Greenest,
    }
}

/// The places of one lot of the request.
#[derive(Clone)]
pub(super) struct PlacedLot {
    pub(super) quantity: i64,
    pub(super) places: Vec<Place>,
    pub(super) charge_fen: i64,
}

impl PlacedLot {
    pub(super) fn to_lot(&self) -> Lot {
        let placement = self.places.iter().map(|place| (place.machine.clone(), place.start)).collect();
        Lot { quantity: self.quantity, placement }
    }
}

/// What every stage of a search reads.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    pub(super) state: View<'a>,
    pub(super) pool: &'a Pool,
    pub(super) request: &'a PlacementRequest<'a>,
}

impl Context<'_> {
    /// The option for these lots, with the forecast that they have among the work in `around`.
    pub(super) fn option(
        self,
        around: View<'_>,
        lots: &[PlacedLot],
        moves: Vec<Move>,
    ) -> Option<PlacementOption> {
        let places: Vec<Place> = lots.iter().flat_map(|lot| lot.places.iter().cloned()).collect();
        let forecast = self.forecast(around, &places)?;
        let priced: Vec<(Price, Carbon)> = lots.iter().map(|lot| self.price(lot)).collect::<Option<_>>()?;
        let (price, carbon) = price::sum(priced.iter().map(|(price, carbon)| (price, carbon)));

        let candidate = Candidate {
            sub_lots: lots.iter().filter(|_| lots.len() > 1).map(|lot| lot.quantity).collect(),
            completes_at: forecast.planned_at,
            price,
            carbon,
            ..Candidate::at(&places)
        };
        let harm_bp = self.harm_bp(around, places, &moves);
        Some(PlacementOption {
            candidate,
            layout: Layout { lots: lots.iter().map(PlacedLot::to_lot).collect(), moves, ..Layout::default() },
            claims: Vec::new(),
            premium_fen: 0,
            delivery_saving_fen: 0,
            promised_by: self.state.promise_for(self.request.order, self.request.terms, &forecast),
            forecast,
            harm_bp,
            lot_handicap_s: super::option::lot_handicap_s(self.state, self.request.order),
        })
    }

    /// The confidence that the work behind some places loses. Work that moves there was given its reserve.
    fn harm_bp(self, around: View<'_>, mut places: Vec<Place>, moves: &[Move]) -> u32 {
        let follower = |place: &Place| {
            let line = &around.stations().get(&place.machine)?.line;
            line[line.partition_point(|work| work.start < place.end)..]
                .iter()
                .find_map(|work| work.operation())
        };
        if !moves.is_empty() {
            places.retain(|place| {
                follower(place).is_some_and(|(id, _)| moves.iter().all(|it| it.booking != id))
            });
        }

        around.harm_bp(&places, self.request.staying)
    }

    fn forecast(self, around: View<'_>, places: &[Place]) -> Option<Forecast> {
        let Some(displaced) = self.request.displaced.filter(|displaced| displaced.from > 0) else {
            return Some(around.forecast_order(self.request.order, places));
        };

        let mut lot = displaced.lot.clone();
        for (step, place) in lot.steps[displaced.from..].iter_mut().zip(places) {
            step.place = Some(place.clone());
        }
        around.forecast(&[Arc::new(lot)])
    }

    fn price(self, lot: &PlacedLot) -> Option<(Price, Carbon)> {
        let order = self.request.order;
        let machines: Vec<MachineId> = lot.places.iter().map(|place| place.machine.clone()).collect();

        match self.request.displaced {
            Some(_) => {
                Some((Price { processing_fen: lot.charge_fen, ..Price::default() }, Carbon::default()))
            }
            None if lot.quantity == order.quantity => self.state.price(order, &machines).ok(),
            None => self.state.price(&order.lot_of(lot.quantity), &machines).ok(),
        }
    }
}
