//! Order lists: many orders are planned as one problem, and then booked by one ordinary entry each.
//!
//! `problem` poses the list with all other work fixed, `construct` builds a first schedule, and `improve` runs the solver on it.
//! `trial` books a schedule on a copy of the state, so a preview shows the state machine's own promises. `commit` repeats those
//! entries on the log, and plans again what has lost its time. `basket` prices a short list while its buyer waits.
//!
//! Orders are sorted by their content and the search is limited by counts, so the order of the rows has no effect.

mod basket;
mod commit;
mod construct;
mod improve;
mod problem;
#[cfg(test)]
pub(crate) mod tests;
mod trial;

use crate::notes::Note;
use crate::orders::BookingRequest;
use crate::pool::Pool;
use crate::search::{Candidate, PlacementOption};
pub use basket::BasketDates;
pub(crate) use commit::acquire;
use millpool_alliance::arrange::{Layout, Lot};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::encoding::checksum;
use millpool_alliance::overtime::Claim;
use millpool_alliance::references::OrderLine;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{BookingId, Command, Order, Refusal, Terms};
use problem::Problem;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU32};
use trial::{Base, Trial};

/// One order of a list.
#[derive(Clone, Debug)]
pub struct Item {
    /// Its row in the list.
    pub row: usize,
    /// The idempotency key of its booking.
    pub request: Request,
    /// The order.
    pub order: Arc<Order>,
    /// The list's objective and, after a preview, the promise and price that were shown.
    pub terms: Terms,
    /// Where it is planned; no lots if nowhere.
    layout: Layout,
    /// The overtime that the layout needs.
    claims: Vec<Claim>,
    /// The rows of the list that the layout moves, by the ids that they had in the trial.
    moved_rows: BTreeMap<BookingId, usize>,
    /// It is refused if its buyer has booked this line.
    unique: Option<OrderLine>,
}

/// The booking of each row that has one.
type Booked = BTreeMap<usize, BookingId>;

impl Item {
    /// An order that is planned in `lots`, or not yet planned if there are none.
    pub fn new(row: usize, request: Request, order: Arc<Order>, terms: Terms, lots: Vec<Lot>) -> Item {
        Item {
            row,
            request,
            order,
            terms,
            layout: Layout { lots, ..Layout::default() },
            claims: Vec::new(),
            moved_rows: BTreeMap::new(),
            unique: None,
        }
    }

    /// Has it refused if its buyer has booked this line.
    pub fn booking_once(self, unique: Option<OrderLine>) -> Item {
        Item { unique, ..self }
    }

    /// Its layout with the ids that the moved rows have now; None if it has no layout, or one of them is not booked.
    fn layout_after(&self, booked: &Booked) -> Option<Layout> {
        // The state machine checks each moved booking against its promise and price, whatever has changed since the plan.
        let mut layout = Layout { base_revision: u64::MAX, ..self.layout.clone() };
        for moved in &mut layout.moves {
            if let Some(row) = self.moved_rows.get(&moved.booking.whole()) {
                moved.booking = booked.get(row)?.with_lot(moved.booking.lot());
            }
        }
        (!layout.lots.is_empty()).then_some(layout)
    }

    /// The same with the overtime that its lots need.
    pub fn with_overtime(self, claims: Vec<Claim>) -> Item {
        Item { claims, ..self }
    }

    /// The same without a place, a promise or a price to keep.
    fn without_limits(&self) -> Item {
        let terms = Terms { objective: self.terms.objective, ..Terms::default() };
        Item::new(self.row, self.request.clone(), self.order.clone(), terms, Vec::new())
    }

    fn wanted(&self, caller: &Caller) -> BookingRequest {
        BookingRequest::new(caller, self.order.clone(), self.terms.clone())
    }

    fn command(&self, caller: &Caller, layout: Layout) -> Command {
        self.wanted(caller).command(layout, self.claims.clone())
    }
}

/// An order with its place in a plan.
#[derive(Clone, Debug)]
pub struct Planned {
    /// What to book.
    pub item: Item,
    /// Its lots, overtime and forecast.
    pub placement: PlacementOption,
    /// Its assignments, and its price without a premium for overtime.
    pub option: Candidate,
    /// Its promise, seconds since the Unix epoch.
    pub promised_by: i64,
    /// What the buyer should know.
    pub notes: Vec<Note>,
}

/// The plan for a list.
#[derive(Clone, Debug, Default)]
pub struct ListPlan {
    /// The orders that can be booked, in the sequence in which to book them.
    pub planned: Vec<Planned>,
    /// The other rows.
    pub refused: Vec<(usize, Refusal)>,
    /// Whether the solver has proved it optimal.
    pub is_optimal: bool,
}

impl ListPlan {
    /// Refused orders, late orders and total lateness; lower is better.
    fn score(&self) -> (usize, usize, i64) {
        let late = self.planned.iter().map(|p| p.promised_by - p.item.order.due).filter(|late_s| *late_s > 0);
        (self.refused.len(), late.clone().count(), late.sum())
    }

    fn price_fen(&self) -> i64 {
        self.planned.iter().map(|planned| planned.placement.price_fen()).sum()
    }
}

/// The progress of a list's search, and its cancellation flag. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Control {
    cancel: Arc<AtomicBool>,
    percent: Arc<AtomicU32>,
}

impl Control {
    /// Stops planning or booking soon. The result of a cancelled search is incomplete.
    pub fn cancel(&self) {
        self.cancel.store(true, Relaxed);
    }

    /// Whether it was cancelled.
    pub fn is_cancelled(&self) -> bool {
        self.cancel.load(Relaxed)
    }

    /// Progress of the first search, 0 to 99.
    pub fn percent(&self) -> u32 {
        self.percent.load(Relaxed)
    }

    /// The flag that stops a solver.
    pub(crate) fn flag(&self) -> Arc<AtomicBool> {
        self.cancel.clone()
    }

    /// Reports `done` of `total` steps of a stage that spans these percentages.
    pub(crate) fn report(&self, (from, to): (usize, usize), done: usize, total: usize) {
        self.percent.fetch_max((from + (to - from) * done / total.max(1)) as u32, Relaxed);
    }
}

/// The context of one search.
struct Search {
    state: Base,
    caller: Caller,
    booked: Booked,
    control: Control,
    /// Whether to use the integer program. It needs threads and a clock, which a simulation lacks.
    is_exact: bool,
}

impl Search {
    /// Plans new orders, and limits their terms to what the preview shows.
    fn preview(&self, items: Vec<Item>) -> ListPlan {
        let mut plan = self.plan(items);
        for Planned { item, placement, promised_by, .. } in &mut plan.planned {
            item.terms.promised_by = Some(*promised_by);
            // The log reads a limit of 0 as none.
            item.terms.price_max_fen = Some(placement.price_fen().max(1));
        }
        plan
    }

    /// Brings a plan up to date. Orders keep their places where they can, unless that gets one refused.
    fn refresh(&self, items: Vec<Item>) -> ListPlan {
        let kept = Trial::new(self).repeat(&items);
        if !kept.refused.iter().any(|(_, refusal)| trial::is_about_placement(refusal)) {
            return kept;
        }
        if let Some(delayed) =
            self.delayed(&items).and_then(|delayed| Trial::new(self).repeat_exactly(delayed))
        {
            return delayed;
        }
        std::cmp::min_by_key(kept, self.plan(items), ListPlan::score)
    }

    /// The whole plan, later by as much as its most overdue start; None if no start is overdue.
    fn delayed(&self, items: &[Item]) -> Option<Vec<Item>> {
        let places = items.iter().flat_map(|item| &item.layout.lots).flat_map(|lot| &lot.placement);
        let overdue = places.filter_map(|(machine, start)| {
            Some(
                ceil_tick(self.state.view().earliest_start(self.state.view().stations().get(machine)?))
                    - start,
            )
        });
        let delay_s = overdue.max().filter(|delay_s| *delay_s > 0)?;
        let mut items = items.to_vec();
        for Item { layout, .. } in &mut items {
            layout
                .lots
                .iter_mut()
                .flat_map(|lot| &mut lot.placement)
                .for_each(|(_, start)| *start += delay_s);
            layout.moves.iter_mut().for_each(|moved| moved.start += delay_s);
        }
        Some(items)
    }

    /// The joint schedule, in which each row then gets what it would alone, where that takes nothing from the others.
    fn plan(&self, items: Vec<Item>) -> ListPlan {
        if items.len() == 1 {
            return Trial::new(self).each_alone(items);
        }

        let joint = self.joint_plan(items);
        let is_better =
            |other: &ListPlan| (other.score(), other.price_fen()) < (joint.score(), joint.price_fen());
        Trial::new(self).with_cheaper_rows(&joint).filter(is_better).unwrap_or(joint)
    }

    fn joint_plan(&self, mut items: Vec<Item>) -> ListPlan {
        items.sort_by_cached_key(|item| {
            let order = &item.order;
            (order.due, order.release, order.reference.clone(), checksum(order), item.request.id.clone())
        });
        let mut pool = Pool::new(self.state.view(), self.state.view().now());
        let problem = Problem::new(self.state.view(), &pool, &items);
        let first = construct::best(self, &mut pool, &problem);
        let (improved, is_optimal) = improve::run(self, &pool, &problem, first.clone());
        let (plan, is_as_scheduled) = Trial::new(self).book_schedule(&problem, &improved);
        if is_as_scheduled {
            return ListPlan { is_optimal, ..plan };
        }
        // Orders that each rely on the other's changeover cannot be booked one by one. Orders that were inserted one by one can.
        std::cmp::min_by_key(plan, Trial::new(self).book_schedule(&problem, &first[0]).0, ListPlan::score)
    }
}
