//! The search for an order that would be late or refused as one lot with everything else standing still.
//!
//! It tries, in this order: one lot with other work moved (`rush`), which costs the buyer nothing; sub-lots (`split`), each of
//! which pays for its setups; and both together. The search is deterministic and bounded by counts, so a quote and the booking
//! after it agree. It runs beside the planner on a copy of the state, never on the path of a booking that is on time.

mod draft;
mod expedite;
mod rush;
mod shift;
mod split;

use super::pool::Pool;
use super::view::View;
use super::{quote, reserve};
pub(crate) use draft::Draft;
pub(crate) use expedite::expedite;
use millpool_alliance::arrange::{Layout, Lot};
use millpool_alliance::order::LOTS_MAX;
use millpool_alliance::{BookingId, Format, MachineId, Order, Reason, Refusal, State, Terms};
use millpool_solver as solver;
pub(crate) use shift::shift;

/// A layout with its completion and price.
#[derive(Clone, Debug)]
pub struct Fit {
    /// Where the lots go, and what moves.
    pub layout: Layout,
    /// When the last lot is complete, seconds since the Unix epoch.
    pub completes_at: i64,
    /// What the buyer pays, fen.
    pub price_fen: i64,
}

impl Fit {
    /// An option of one lot.
    pub(crate) fn of(order: &Order, plain: quote::Candidate) -> Fit {
        Fit {
            completes_at: plain.completes_at,
            price_fen: plain.price.total_fen(),
            layout: one_lot(order, plain.seats),
        }
    }

    /// Whether it is promised by its due time, reserve included.
    pub(crate) fn is_on_time(&self, state: View<'_>, order: &Order, terms: &Terms) -> bool {
        quote::is_on_time(state, order, terms, self.completes_at, || {
            reserve::of_layout(state, order, &self.layout)
        })
    }

    /// Whether it is one lot, with nothing moved.
    pub fn is_plain(&self) -> bool {
        self.layout.lots.len() == 1 && self.layout.moves.is_empty()
    }
}

/// The layout of `order` as one lot, with nothing moved.
pub(crate) fn one_lot(order: &Order, placement: Vec<(MachineId, i64)>) -> Layout {
    Layout { lots: vec![Lot { quantity: order.quantity, placement }], ..Layout::default() }
}

/// Whether splitting or moving other work might overcome this refusal.
pub fn may_overcome(refusal: &Refusal) -> bool {
    matches!(refusal.reason, Reason::LaterThanTerms | Reason::NoCapacity)
}

/// The best layout for `order` within `terms`: on time if any is found, else late. `is_valid` has the last word on any layout
/// but a plain one.
pub fn best(
    state: &State,
    pool: &mut Pool,
    order: &Order,
    terms: &Terms,
    is_valid: &dyn Fn(&Layout) -> bool,
) -> Result<Fit, Refusal> {
    let state = View::of(state);
    pool.hold_own_work(state.own_cut());
    let plain = quote::best_option(state, pool, order, terms).map(|plain| Fit::of(order, plain));
    let target = quote::on_time_by(state, order, terms);
    let is_final = plain.as_ref().map_or_else(|r| !may_overcome(r), |plain| plain.completes_at <= target);
    if is_final || state.format() < Format::V16 {
        return plain;
    }
    let mut search = Search { draft: Draft::new(state, pool), order, terms, is_valid };
    let limit = search.limit();
    // Failing searches are the slow ones, so the reserve is sought only for an order that can complete by its due time.
    let due = limit.map_or(order.due, |limit| limit.min(order.due));
    let by_due = plain.as_ref().ok().filter(|plain| plain.completes_at <= due).cloned();
    if let Some(fit) = by_due.or_else(|| search.by(due)) {
        let safe_at = |fit: &Fit| reserve::of_layout(state, order, &fit.layout).safe_at;
        let is_safer = |sooner: &Fit| state.service_level_bp().is_none() || safe_at(sooner) < safe_at(&fit);
        return Ok(if fit.completes_at <= target {
            fit
        } else {
            search.by(target).filter(is_safer).unwrap_or(fit)
        });
    }
    let sooner = search.split_sooner(plain.as_ref().ok());
    match (sooner, plain) {
        (Some(fit), _) | (None, Ok(fit)) => Ok(fit),
        (None, Err(refusal)) => {
            let later = limit.filter(|limit| *limit > order.due);
            later.and_then(|limit| search.by(limit)).ok_or(refusal)
        }
    }
}

/// What more sub-lots than `order` allows would achieve, if they beat the `found` layout.
pub fn if_split(
    state: &State,
    pool: &mut Pool,
    order: &Order,
    terms: &Terms,
    found: Option<&Fit>,
) -> Option<Fit> {
    let free = Order { machines_max: LOTS_MAX, ..order.clone() };
    let is_on_time = found.is_some_and(|fit| fit.completes_at <= order.due);
    if is_on_time || free.lots_max() == order.lots_max() {
        return None;
    }
    let fit = best(state, pool, &free, terms, &|_| true).ok()?;
    let is_sooner = found.is_none_or(|found| fit.completes_at < found.completes_at);
    (is_sooner && fit.layout.lots.len() as i64 > order.lots_max()).then_some(fit)
}

struct Search<'a> {
    draft: Draft<'a>,
    order: &'a Order,
    terms: &'a Terms,
    is_valid: &'a dyn Fn(&Layout) -> bool,
}

/// A new lot as the solver takes it.
struct NewLot {
    order: Order,
    job: solver::Job,
}

impl Search<'_> {
    /// A layout that completes by `target`.
    fn by(&mut self, target: i64) -> Option<Fit> {
        if target <= self.draft.state.now() {
            return None;
        }
        let whole = self.equal_lots(1, Some(target));
        let moved = whole.and_then(|lots| self.rush(&lots));
        moved.or_else(|| self.split(target)).or_else(|| self.split_and_rush(target))
    }

    /// The latest completion that order and terms allow.
    fn limit(&self) -> Option<i64> {
        [self.order.deadline, self.terms.promised_by].into_iter().flatten().min()
    }

    fn aim(&self) -> solver::Aim {
        quote::aim(self.terms.objective)
    }

    /// A lot of `quantity` pieces that must complete by `target`.
    fn lot(&self, quantity: i64, target: Option<i64>) -> Option<NewLot> {
        let order = self.order.lot_of(quantity);
        let terms = Terms { promised_by: target, ..self.terms.clone() };
        let job = self.draft.pool.order_job(self.draft.state, &order, &terms).ok()?;
        Some(NewLot { order, job })
    }

    /// `count` lots whose sizes differ by one piece at most.
    fn equal_lots(&self, count: i64, target: Option<i64>) -> Option<Vec<NewLot>> {
        let (size, larger) = (self.order.quantity / count, self.order.quantity % count);
        (0..count).map(|index| self.lot(size + i64::from(index < larger), target)).collect()
    }

    /// No lots yet.
    fn empty_fit(&self) -> Fit {
        let layout = Layout { base_revision: self.draft.state.revision(), ..Layout::default() };
        Fit { layout, completes_at: 0, price_fen: 0 }
    }

    /// Places one more lot on the draft, and adds it to `fit`.
    fn place(&mut self, fit: &mut Fit, lot: &NewLot, aim: solver::Aim) -> Option<()> {
        let pool = &self.draft.pool;
        let placed = solver::place_best(&pool.shop, &pool.lines, &lot.job, aim)?;
        let placement = pool.seats(&placed);
        fit.completes_at = fit.completes_at.max(pool.second(placed.completion) + lot.order.final_wait_s());
        fit.price_fen += placed.charge;
        // No booking has the number 0.
        let id = BookingId::numbered(0).with_lot(fit.layout.lots.len() as u8);
        self.draft.occupy(id, &lot.order, 0, &placement);
        fit.layout.lots.push(Lot { quantity: lot.order.quantity, placement });
        Some(())
    }

    /// Clears the draft, and returns `fit` if it is within the budget and valid.
    fn accept(&mut self, mut fit: Option<Fit>) -> Option<Fit> {
        // Work that was placed after a lot may have shortened that lot's changeover.
        if let (Some(fit), Some(end)) = (&mut fit, self.draft.end_of(BookingId::numbered(0))) {
            fit.completes_at = end + self.order.final_wait_s();
        }
        self.draft.reset();
        let budget = [self.order.budget_fen, self.terms.price_max_fen].into_iter().flatten().min();
        fit.filter(|fit| budget.is_none_or(|budget| fit.price_fen <= budget) && (self.is_valid)(&fit.layout))
    }
}
