//! A dry run of a list's bookings on a copy of the state. Orders that are late or have no place get the search of a single
//! booking, which may split them or move other work.

use super::problem::{Problem, Schedule};
use super::{Booked, Item, ListPlan, Planned, Search};
use crate::arrange::{self, one_lot};
use crate::notes::{self, Note};
use crate::pool::Pool;
use crate::proposal::{self, Searched};
use crate::quote::{self, Candidate};
use crate::reachable::{check_untouched, takes};
use crate::reserve;
use crate::view::View;
use millpool_alliance::arrange::Layout;
use millpool_alliance::lots::Whole;
use millpool_alliance::{BookingId, Entry, Reason, Refusal, State};
use std::collections::BTreeMap;

/// Most passes over the orders that wait for another's changeover.
const PASSES_MAX: usize = 16;
/// Most searches that may achieve nothing, by [`Need`]. They are slowest for orders that the solver has already left late.
const FAILED_SEARCHES_MAX: [usize; 3] = [32, 32, 4];
const PROGRESS: (usize, usize) = (80, 99);

/// Why an order gets a search of its own.
#[derive(Clone, Copy)]
enum Need {
    Unplaced,
    AlwaysLate,
    CrowdedOut,
}

/// An order to search for. A late one comes with the completion that its layout gives.
type Open = (Item, Need, Option<i64>);

/// Whether another placement might avoid this refusal.
pub(super) fn is_about_placement(refusal: &Refusal) -> bool {
    arrange::may_overcome(refusal)
        || matches!(
            refusal.reason,
            Reason::PlacementConflict | Reason::PromiseWorsened | Reason::PriceAboveTerms
        )
}

/// The state from which every trial of a search starts. The rest of the search sees only its view.
pub(super) struct Base(State);

impl Base {
    pub(super) fn new(state: State) -> Self {
        Base(state)
    }

    pub(super) fn view(&self) -> View<'_> {
        View::of(&self.0)
    }
}

pub(super) struct Trial<'a> {
    search: &'a Search,
    state: State,
    /// Brought up to date before each search.
    pool: Pool,
    booked: Booked,
    /// The row of each booking that this trial has made.
    rows: BTreeMap<BookingId, usize>,
    plan: ListPlan,
    orders: usize,
    /// By [`Need`].
    failures_left: [usize; 3],
}

impl<'a> Trial<'a> {
    pub(super) fn new(search: &'a Search) -> Self {
        Trial {
            search,
            state: search.state.0.clone(),
            pool: Pool::build(&search.state.0, search.state.0.now()),
            booked: search.booked.clone(),
            rows: BTreeMap::new(),
            plan: ListPlan::default(),
            orders: 0,
            failures_left: FAILED_SEARCHES_MAX,
        }
    }

    /// Books the orders where they are planned, and then finds places for those that no longer fit.
    pub(super) fn repeat(mut self, items: &[Item]) -> ListPlan {
        self.orders = items.len();
        let displaced = self.book_as_planned(items.to_vec());
        // After one failure the list is planned again as a whole.
        self.failures_left = [1; 3];
        self.place_all(displaced.into_iter().map(|item| (item, Need::Unplaced, None)).collect());
        self.plan
    }

    /// Books the orders where they are planned; None unless all of them fit.
    pub(super) fn repeat_exactly(mut self, items: Vec<Item>) -> Option<ListPlan> {
        self.orders = items.len();
        self.book_as_planned(items).is_empty().then_some(self.plan)
    }

    /// Places each order as if it were the only one. The results cannot be booked together.
    pub(super) fn each_alone(mut self, items: Vec<Item>) -> ListPlan {
        self.orders = items.len();
        for item in items {
            self.place_all(vec![(item, Need::Unplaced, None)]);
            self.state = self.search.state.0.clone();
        }
        self.plan
    }

    /// Books a schedule. Also returns whether its punctual orders could all be booked where it has them.
    pub(super) fn follow(mut self, problem: &Problem<'_>, schedule: &Schedule) -> (ListPlan, bool) {
        self.orders = problem.jobs.len() + problem.others.len();
        let (mut settled, mut open) = (Vec::new(), Vec::new());
        for &j in &schedule.sequence {
            let listed = &problem.jobs[j];
            let (order, pool) = (&listed.item.order, &self.pool);
            let Some(end) = schedule.end(j) else {
                open.push((listed.item.clone(), Need::Unplaced, None));
                continue;
            };
            let seats = schedule.steps[j]
                .iter()
                .map(|step| (pool.machine(step.machine).clone(), pool.second(step.start)));
            let mut item = Item { layout: one_lot(order, seats.collect()), ..listed.item.clone() };
            let completes_at = pool.second(end) + order.final_wait_s();
            let forecast = || self.state.forecast_order(order, &reserve::places(pool, &schedule.steps[j]));
            let is_on_time =
                quote::is_on_time(View::of(&self.state), order, &item.terms, completes_at, forecast);
            // Under a service level, the list's own work ahead of it may still lengthen its reserve.
            if is_on_time && self.state.service_level_bp().is_none() {
                // It may end a changeover later until its predecessor is booked, which must not delay its promise.
                item.terms.promised_by.get_or_insert(order.due);
            }
            let is_beyond_help = order.due <= self.state.now() && order.lots_max() == 1;
            match is_on_time || item.terms.promised_by.is_some() || is_beyond_help {
                true => settled.push(item),
                false if listed.is_always_late => open.push((item, Need::AlwaysLate, Some(completes_at))),
                false => open.push((item, Need::CrowdedOut, Some(completes_at))),
            }
        }
        let displaced: Vec<usize> = self.book_as_planned(settled).iter().map(|item| item.row).collect();
        let originals =
            problem.jobs.iter().map(|listed| listed.item).filter(|item| displaced.contains(&item.row));
        open.extend(
            originals.chain(problem.others.iter().copied()).map(|item| (item.clone(), Need::Unplaced, None)),
        );
        self.place_all(open);
        (self.plan, displaced.is_empty())
    }

    /// Returns the orders that do not fit. One that relies on another's changeover fits once that one is booked.
    fn book_as_planned(&mut self, mut items: Vec<Item>) -> Vec<Item> {
        for _ in 0..PASSES_MAX {
            let count = items.len();
            items.retain(|item| !self.search.control.is_cancelled() && !self.try_layout(item, None));
            if items.len() == count {
                break;
            }
        }
        items
    }

    fn try_layout(&mut self, item: &Item, advice: Option<&Note>) -> bool {
        let offline = self.state.silences().iter().map(|(plant, _)| plant.clone()).collect();
        let layout = item.layout_after(&self.booked).filter(|layout| {
            layout.lots.iter().all(|lot| takes(View::of(&self.state), &lot.placement))
                && check_untouched(View::of(&self.state), &offline, &layout.moves).is_ok()
        });
        layout.is_some_and(|layout| self.book(item, layout, advice).is_ok())
    }

    /// Places orders one by one, most urgent first.
    fn place_all(&mut self, mut items: Vec<Open>) {
        items.sort_by_key(|(item, ..)| item.terms.promised_by.unwrap_or(item.order.due));
        for (item, need, scheduled) in items {
            if self.search.control.is_cancelled() {
                return;
            }
            if let Err(refusal) = self.place(&item, need, scheduled) {
                self.plan.refused.push((item.row, refusal));
            }
        }
    }

    fn place(&mut self, item: &Item, need: Need, scheduled: Option<i64>) -> Result<(), Refusal> {
        let (state, caller, Item { order, terms, .. }) = (&self.state, &self.search.caller, item);
        state.check_order(order)?;
        self.pool.catch_up(state);
        let failures_left = &mut self.failures_left[need as usize];
        if *failures_left == 0 {
            if scheduled.is_some() && self.try_layout(item, None) {
                return Ok(());
            }
            let plain = quote::best(&self.state, &self.pool, order, terms)?;
            return self.book(item, one_lot(order, plain.seats), None);
        }
        let Searched { fit, advice } =
            proposal::search_in(&mut self.pool, state, state, caller, &item.change(caller), order, terms);
        let helps = fit.as_ref().is_ok_and(|fit| {
            let is_sooner = !fit.is_plain() && scheduled.is_none_or(|end| fit.completes_at < end);
            is_sooner || fit.is_on_time(View::of(state), order, terms)
        });
        // A success earns another attempt, so that a list which needs other work to move is not cut short.
        *failures_left += usize::from(helps && scheduled.is_some());
        *failures_left -= usize::from(!helps && fit.as_ref().err().is_none_or(arrange::may_overcome));
        if !helps && scheduled.is_some() && self.try_layout(item, advice.as_ref()) {
            return Ok(());
        }
        let fit = fit.map_err(|refusal| notes::advised(refusal, advice.as_ref()))?;
        self.book(item, fit.layout, advice.as_ref())
    }

    fn book(&mut self, item: &Item, layout: Layout, advice: Option<&Note>) -> Result<(), Refusal> {
        let caller = self.search.caller.clone();
        let command = item.command(&caller, layout.clone());
        let entry = Entry { at: self.state.now(), caller, request: None, command };
        let reply = self.state.attempt(self.state.revision() + 1, &entry)?.result?;
        let whole = Whole::of(reply.lots()).expect("a booking has a lot");
        let moved = layout.moves.iter().map(|moved| moved.booking.whole());
        let moved_rows = moved.filter_map(|id| Some((id, *self.rows.get(&id)?))).collect();
        self.rows.insert(whole.first.id, item.row);
        self.booked.insert(item.row, whole.first.id);
        let promised_by = whole.promise().by;
        let terms = millpool_alliance::Terms { promised_by: Some(promised_by), ..item.terms.clone() };
        let mut notes = notes::of_booking(whole, &terms);
        notes.extend(
            (!layout.moves.is_empty()).then(notes::moved_other_work).into_iter().chain(advice.cloned()),
        );
        let item = Item { layout, moved_rows, ..item.clone() };
        self.plan.planned.push(Planned {
            item,
            option: Candidate::of_lots(reply.lots()),
            promised_by,
            notes,
        });
        self.search.control.report(PROGRESS, self.plan.planned.len(), self.orders);
        Ok(())
    }
}
