//! What the search finds.

use crate::view::View;
use millpool_alliance::arrange::{Layout, Lot};
use millpool_alliance::forecast::Forecast;
use millpool_alliance::lots::Whole;
use millpool_alliance::overtime::Claim;
use millpool_alliance::price::{Carbon, Price};
use millpool_alliance::{Booking, MachineId, Move, Objective, Order, Place};
use std::sync::Arc;

/// How much sooner a promise must be to be worth each further lot, seconds.
pub(super) const LOT_HANDICAP_S: i64 = 300;
/// It must also save this many times its setups, which take machine time from everybody's reserves.
const SETUPS_SAVED: i64 = 4;
/// How much sooner it must be to be worth overtime.
const OVERTIME_HANDICAP_S: i64 = 1800;
/// The same for moving other work.
pub(super) const MOVES_HANDICAP_S: i64 = 900;
/// No option is sooner than the fastest by more than this.
const FASTEST_WITHIN_S: i64 = 1800;

/// Lots, moves and overtime that meet a request.
#[derive(Clone, Debug)]
pub struct PlacementOption {
    /// Its places, and its price without the premium.
    pub candidate: Candidate,
    /// Its lots, and the work that moves for them.
    pub layout: Layout,
    /// Its overtime.
    pub claims: Vec<Claim>,
    /// The premium for that.
    pub premium_fen: i64,
    /// By how much a shared delivery has lowered its price. Only a trial booking knows that.
    pub delivery_saving_fen: i64,
    /// Its forecast.
    pub forecast: Forecast,
    /// What would be promised.
    pub promised_by: i64,
    /// The confidence that the work behind it loses, basis points.
    pub(super) harm_bp: u32,
    /// What each further lot must save, seconds.
    pub(super) lot_handicap_s: i64,
}

impl PlacementOption {
    /// The option for lots that `state` has just booked.
    pub(crate) fn of_booked(
        state: View<'_>,
        whole: Whole<'_>,
        moves: Vec<Move>,
        claims: Vec<Claim>,
    ) -> Option<PlacementOption> {
        let to_lot = |lot: &Arc<Booking>| {
            let places = lot.steps.iter().flat_map(|step| &step.place);
            Lot {
                quantity: lot.order.quantity,
                placement: places.map(|it| (it.machine.clone(), it.start)).collect(),
            }
        };
        let layout = Layout { lots: whole.lots.iter().map(to_lot).collect(), moves, ..Layout::default() };

        Some(PlacementOption {
            candidate: Candidate::of_lots(whole.lots),
            layout,
            claims,
            premium_fen: state.agreed_overtime_fen(whole.first.id),
            delivery_saving_fen: whole.lots.iter().map(|lot| state.delivery_saving_fen(lot)).sum(),
            forecast: state.forecast(whole.lots)?,
            promised_by: whole.promise().by,
            harm_bp: 0,
            lot_handicap_s: lot_handicap_s(state, &whole.first.order),
        })
    }

    /// The same with a fee on top of its price, for ranking.
    pub(crate) fn with_fee(self, fen: i64) -> PlacementOption {
        PlacementOption { premium_fen: self.premium_fen + fen, ..self }
    }

    /// Its whole price.
    pub fn price_fen(&self) -> i64 {
        self.candidate.price.total_fen() + self.premium_fen
    }

    /// Whether it is one lot in free time.
    pub fn is_plain(&self) -> bool {
        self.layout.lots.len() == 1 && self.layout.moves.is_empty() && self.claims.is_empty()
    }

    /// The time that it must save to be worth its sub-lots, overtime and moves, seconds.
    pub(super) fn handicap_s(&self) -> i64 {
        self.lot_handicap_s * (self.layout.lots.len() as i64 - 1)
            + OVERTIME_HANDICAP_S * i64::from(!self.claims.is_empty())
            + MOVES_HANDICAP_S * i64::from(!self.layout.moves.is_empty())
    }

    /// Its soonest promise, with as much of that handicap as the fastest option may be later for it.
    pub(crate) fn weighed_promise(&self) -> i64 {
        self.forecast.safe_at + self.handicap_s().min(FASTEST_WITHIN_S)
    }

    /// Whether nobody would choose the other.
    pub(super) fn dominates(&self, other: &PlacementOption) -> bool {
        self.weighed_promise() <= other.weighed_promise()
            && self.price_fen() <= other.price_fen()
            && self.candidate.carbon.total_g() <= other.candidate.carbon.total_g()
    }
}

/// All options that were found for an ordinary order as one lot. A search on the same state that may
/// also move and split work goes on from them.
#[derive(Clone)]
pub(crate) struct FirstPass(pub(super) Vec<PlacementOption>);

/// How much sooner each further lot of an order must make it, seconds.
pub(super) fn lot_handicap_s(state: View<'_>, order: &Order) -> i64 {
    let setups_s: i64 = order.route.iter().map(|operation| operation.setup_s).sum();
    LOT_HANDICAP_S + state.service_level_bp().map_or(0, |_| SETUPS_SAVED * setups_s)
}

/// The layout of `order` as one lot, with nothing moved.
pub(crate) fn one_lot(order: &Order, placement: Vec<(MachineId, i64)>) -> Layout {
    Layout { lots: vec![Lot { quantity: order.quantity, placement }], ..Layout::default() }
}

/// One option for making an order.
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
    /// An option with these places, and nothing else yet.
    pub(super) fn at(places: &[Place]) -> Candidate {
        Candidate {
            seats: places.iter().map(|place| (place.machine.clone(), place.start)).collect(),
            ends: places.iter().map(|place| place.end).collect(),
            changeovers_s: places.iter().map(|place| place.changeover_s).collect(),
            ..Candidate::default()
        }
    }

    pub(super) fn is_at(&self, places: &[Place]) -> bool {
        let assignments = self.seats.iter().map(|(machine, start)| (*start, machine));
        assignments.eq(places.iter().map(|place| (place.start, &place.machine)))
    }

    /// The option that would result in these lots.
    pub(crate) fn of_lots(lots: &[Arc<Booking>]) -> Candidate {
        let Some(whole) = Whole::of(lots) else { return Candidate::default() };
        let places: Vec<Place> =
            lots.iter().flat_map(|lot| &lot.steps).filter_map(|step| step.place.clone()).collect();
        let promise = whole.promise();

        Candidate {
            sub_lots: lots.iter().filter(|lot| lot.is_split).map(|lot| lot.order.quantity).collect(),
            completes_at: whole.completes_at().unwrap_or(0),
            price: promise.price,
            carbon: promise.carbon,
            ..Candidate::at(&places)
        }
    }
}
