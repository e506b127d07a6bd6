//! A dry run of a list's bookings on a copy of the state. Orders that are late or have no place get the search of a single
//! booking, which may split them, move other work or buy overtime.

mod as_quoted;

use super::problem::{Problem, Schedule};
use super::{Booked, Item, ListPlan, Planned, Search};
use crate::notes::{self, Note};
use crate::orders::plan_booking;
use crate::pool::Pool;
use crate::pool::reachable::{check_untouched, takes};
use crate::pool::reserve;
use crate::search::{self, AllowedMoves, PlacementOption, PlacementRequest, Proposed, may_overcome, one_lot};
use crate::view::View;
use millpool_alliance::arrange::Layout;
use millpool_alliance::lots::Whole;
use millpool_alliance::{BookingId, Entry, Objective, Order, Reason, Refusal, State, Terms};
use std::collections::{BTreeMap, BTreeSet};

/// Most passes over the orders that wait for another's changeover.
const PASSES_MAX: usize = 16;
/// Most searches that may achieve nothing, by [`Cause`]. They are slowest for orders that the solver has already left late.
const FAILED_SEARCHES_MAX: [usize; 3] = [32, 32, 4];
const PROGRESS: (usize, usize) = (80, 99);

/// Why an order gets a search of its own.
#[derive(Clone, Copy)]
enum Cause {
    Unplaced,
    AlwaysLate,
    CrowdedOut,
}

/// An order to search for. A late one comes with the promise that its layout gives.
type Open = (Item, Cause, Option<i64>);

/// Whether another placement might avoid this refusal.
pub(super) fn is_about_placement(refusal: &Refusal) -> bool {
    may_overcome(refusal)
        || matches!(
            refusal.reason,
            Reason::PlacementConflict | Reason::PromiseWorsened | Reason::PriceAboveTerms
        )
}

/// What a quote would promise for a planned order.
pub(super) fn quoted_promise(state: View<'_>, planned: &Planned) -> i64 {
    let fastest = Terms { objective: Objective::Fastest, ..Default::default() };
    state.promise_for(&planned.item.order, &fastest, &planned.placement.forecast).min(planned.promised_by)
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
    /// By [`Cause`].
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
        self.place_all(displaced.into_iter().map(|item| (item, Cause::Unplaced, None)).collect());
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
            self.place_all(vec![(item, Cause::Unplaced, None)]);
            self.state = self.search.state.0.clone();
        }
        self.plan
    }

    /// A plan again, in which the rows that would cost less alone are searched after the others; None if there are none. The joint
    /// schedule knows one position of own work, and no overtime.
    pub(super) fn with_cheaper_rows(mut self, joint: &ListPlan) -> Option<ListPlan> {
        let state = self.search.state.view();
        let is_cheaper_alone = |planned: &&Planned| {
            let Item { order, terms, .. } = &planned.item;
            let is_cheaper = |option: PlacementOption| option.price_fen() < planned.placement.price_fen();
            let alone = || {
                search::fast_path(
                    state,
                    &self.pool,
                    &PlacementRequest::new(order, terms, AllowedMoves::QUICK),
                )
                .ok()
                .flatten()
            };
            terms.objective == Objective::Cheapest && alone().is_some_and(|found| is_cheaper(found.best()))
        };
        if !state.has_own_work() && !state.has_overtime() && state.service_level_bp().is_none() {
            return None;
        }
        let (cheaper, settled): (Vec<&Planned>, Vec<&Planned>) =
            joint.planned.iter().partition(is_cheaper_alone);
        cheaper.first()?;

        self.orders = joint.planned.len();
        self.plan.refused.clone_from(&joint.refused);
        let mut open = self.book_as_planned(settled.iter().map(|planned| planned.item.clone()).collect());
        let notes: BTreeMap<usize, &Vec<Note>> = settled.iter().map(|it| (it.item.row, &it.notes)).collect();
        self.plan.planned.iter_mut().for_each(|planned| planned.notes.clone_from(notes[&planned.item.row]));

        open.extend(cheaper.iter().map(|planned| planned.item.clone()));
        self.place_all(open.into_iter().map(|item| (item, Cause::CrowdedOut, None)).collect());
        Some(self.plan)
    }

    /// Books a schedule. Also returns whether its punctual orders could all be booked where it has them.
    pub(super) fn book_schedule(mut self, problem: &Problem<'_>, schedule: &Schedule) -> (ListPlan, bool) {
        self.orders = problem.jobs.len() + problem.others.len();
        let (mut settled, mut open) = (Vec::new(), Vec::new());
        for &j in &schedule.sequence {
            let listed = &problem.jobs[j];
            let (order, pool) = (&listed.item.order, &self.pool);
            if schedule.end(j).is_none() {
                open.push((listed.item.clone(), Cause::Unplaced, None));
                continue;
            }
            let assignments = schedule.steps[j]
                .iter()
                .map(|step| (pool.machine(step.machine).clone(), pool.second(step.start)));
            let mut item = Item {
                layout: one_lot(order, assignments.collect()),
                claims: Vec::new(),
                ..listed.item.clone()
            };
            let forecast = self.state.forecast_order(order, &reserve::places(pool, &schedule.steps[j]));
            let request = PlacementRequest::new(order, &item.terms, AllowedMoves::PLAIN);
            let is_on_time = search::is_on_time(View::of(&self.state), &request, &forecast);
            // Under a service level, the list's own work ahead of it may still lengthen its reserve.
            if is_on_time && self.state.service_level_bp().is_none() {
                // It may end a changeover later until its predecessor is booked, which must not delay its promise.
                item.terms.promised_by.get_or_insert(order.due);
            }
            match is_on_time || item.terms.promised_by.is_some() {
                true => settled.push(item),
                false if listed.is_always_late => {
                    open.push((item, Cause::AlwaysLate, Some(forecast.safe_at)))
                }
                false => open.push((item, Cause::CrowdedOut, Some(forecast.safe_at))),
            }
        }
        let displaced: Vec<usize> = self.book_as_planned(settled).iter().map(|item| item.row).collect();
        let originals =
            problem.jobs.iter().map(|listed| listed.item).filter(|item| displaced.contains(&item.row));
        open.extend(
            originals.chain(problem.others.iter().copied()).map(|item| (item.clone(), Cause::Unplaced, None)),
        );
        self.place_all(open);
        (self.plan, displaced.is_empty())
    }

    /// Returns the orders that do not fit. One that relies on another's changeover fits once that one is booked.
    fn book_as_planned(&mut self, mut items: Vec<Item>) -> Vec<Item> {
        for _ in 0..PASSES_MAX {
            let count = items.len();
            items.retain(|item| !self.search.control.is_cancelled() && !self.try_layout(item, &[]));
            if items.len() == count {
                break;
            }
        }
        items
    }

    fn try_layout(&mut self, item: &Item, advice: &[Note]) -> bool {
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

        let mut refused = Vec::new();
        for (item, cause, scheduled) in items {
            if self.search.control.is_cancelled() {
                return;
            }
            if let Err(refusal) = self.place(&item, cause, scheduled) {
                refused.push((item, refusal));
            }
        }

        for (item, refusal) in refused {
            if self.search.control.is_cancelled() || !self.place_on_shared_delivery(&item) {
                self.plan.refused.push((item.row, refusal));
            }
        }
    }

    /// Tries an order at its previewed plants, once the others are booked. The search prices a delivery of its own, and so
    /// refuses a limit that counts on a shared one.
    fn place_on_shared_delivery(&mut self, item: &Item) -> bool {
        if item.layout.lots.is_empty() || !self.state.may_share_delivery(&item.order, None) {
            return false;
        }
        if self.try_layout(item, &[]) {
            return true;
        }

        let assignments = item.layout.lots.iter().flat_map(|lot| &lot.placement);
        let mut excluded_plants: BTreeSet<_> = self.state.plants().values().map(|it| it.id.clone()).collect();
        for station in assignments.filter_map(|(machine, _)| self.state.stations().get(machine)) {
            excluded_plants.remove(&station.machine.plant);
        }
        let order = Order { excluded_plants, budget_fen: None, ..Order::clone(&item.order) };
        let terms = Terms { promised_by: item.terms.promised_by, ..Terms::default() };

        self.pool.catch_up(&self.state);
        let found = search::plan(
            View::of(&self.state),
            &self.pool,
            &PlacementRequest::new(&order, &terms, AllowedMoves::QUICK),
        );
        found
            .into_iter()
            .flat_map(|found| found.options)
            .any(|option| self.book(&item.clone().with_overtime(option.claims), option.layout, &[]).is_ok())
    }

    fn place(&mut self, item: &Item, cause: Cause, scheduled: Option<i64>) -> Result<(), Refusal> {
        let caller = &self.search.caller;
        let may_search = self.failures_left[cause as usize] > 0;
        if !may_search && scheduled.is_some() && self.try_layout(item, &[notes::search_limit()]) {
            return Ok(());
        }

        self.pool.catch_up(&self.state);
        let state = View::of(&self.state);
        let wanted = item.wanted(caller);
        let previewed = Proposed { lots: item.layout.lots.clone(), claims: item.claims.clone() };
        let proposed =
            Some(&previewed).filter(|it| item.terms.price_max_fen.is_some() && it.is_for(&item.order));
        let request = PlacementRequest {
            proposed,
            ..wanted.placement_request(if may_search {
                AllowedMoves::of(&item.order)
            } else {
                AllowedMoves::QUICK
            })
        };

        let mut planned = plan_booking(state, &self.pool, caller, &wanted, request);
        let best = planned.options.as_ref().ok().map(|options| &options[0]);
        let is_on_time = best.is_some_and(|option| search::is_on_time(state, &request, &option.forecast));
        let is_sooner = |option: &PlacementOption| {
            !option.is_plain() && scheduled.is_none_or(|by| option.weighed_promise() < by)
        };
        let helps = is_on_time || best.is_some_and(is_sooner);

        if may_search {
            // A success earns another attempt, so that a list which needs other work to move is not cut short.
            let failures_left = &mut self.failures_left[cause as usize];
            *failures_left += usize::from(is_on_time && scheduled.is_some());
            *failures_left -= usize::from(!helps && planned.options.as_ref().err().is_none_or(may_overcome));
            planned = planned.with_advice(state, &self.pool, &request);
        } else {
            planned.is_cut_short = !is_on_time;
        }
        if !helps && scheduled.is_some() && self.try_layout(item, planned.advice.as_slice()) {
            return Ok(());
        }

        let (mut options, notes) = planned.into_result()?;
        let best = options.swap_remove(0);
        self.book(&item.clone().with_overtime(best.claims), best.layout, &notes)
    }

    fn book(&mut self, item: &Item, layout: Layout, advice: &[Note]) -> Result<(), Refusal> {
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
        let terms = Terms { promised_by: Some(promised_by), ..item.terms.clone() };
        let mut notes = notes::of_booking(&self.state, whole, &terms);
        notes.extend(
            (!layout.moves.is_empty())
                .then(notes::moved_other_work)
                .into_iter()
                .chain(advice.iter().cloned()),
        );
        let option = PlacementOption::of_booked(
            View::of(&self.state),
            whole,
            layout.moves.clone(),
            item.claims.clone(),
        );
        let option = option.expect("a new booking has its places");
        let item = Item { layout, moved_rows, ..item.clone() };
        self.plan.planned.push(Planned {
            item,
            option: option.candidate.clone(),
            placement: option,
            promised_by,
            notes,
        });
        self.search.control.report(PROGRESS, self.plan.planned.len(), self.orders);
        Ok(())
    }
}
