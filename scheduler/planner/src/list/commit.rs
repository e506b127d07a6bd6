//! Runs a list's searches off the planner's thread, and submits its bookings in turn with other callers' requests.

use super::trial::Base;
use super::trial::is_about_placement;
use super::{Booked, Control, Item, ListPlan, Search};
use crate::consensus::Offload;
use crate::failure::Failure;
use crate::orders::BookingRequest;
use crate::requests::handle::Handle;
use crate::requests::request::Intent;
use crate::requests::worker;
use millpool_alliance::command::Caller;
use millpool_alliance::{Refusal, Reply, State};
use std::time::Duration;
use tokio::sync::{Semaphore, SemaphorePermit};

/// Most bookings of a list that are in flight.
const BATCH_MAX: usize = 32;
/// Rounds of planning and submitting. Orders that still conflict are then booked singly, on the planner's own thread.
const ROUNDS_MAX: i64 = 5;
/// Time allowed for one round: a base, and more for each order. Nothing is planned that would be too soon to book by then.
const ROUND_TIME: (Duration, Duration) = (Duration::from_secs(2), Duration::from_millis(15));
const CANCEL_POLL: Duration = Duration::from_millis(50);

/// Waits for a list's turn; None if it is cancelled first.
pub(crate) async fn acquire<'a>(turns: &'a Semaphore, control: &Control) -> Option<SemaphorePermit<'a>> {
    let mut turn = std::pin::pin!(turns.acquire());
    while !control.is_cancelled() {
        if let Ok(permit) = tokio::time::timeout(CANCEL_POLL, &mut turn).await {
            return permit.ok();
        }
    }
    None
}

impl Handle {
    /// Plans a list on the speculative state. Its places stay bookable for as long as a quote's,
    /// unless others take them.
    pub async fn plan_list(
        &self,
        caller: &Caller,
        items: Vec<Item>,
        control: &Control,
    ) -> Result<ListPlan, Failure> {
        let Some(_permit) = acquire(&self.lists.planning, control).await else {
            return Ok(ListPlan::default());
        };
        let state = self.preview_state(caller, &items).await?;
        self.search_list(state, caller, Booked::new(), control, |search| search.preview(items)).await
    }

    /// The speculative state at the last moment at which a preview of these orders must still be
    /// bookable.
    pub(super) async fn preview_state(&self, caller: &Caller, items: &[Item]) -> Result<State, Failure> {
        let state = self.state(Some(caller.clone()), 2 * self.round_s(items)).await?;
        Ok(state.as_of(state.now() + state.policy().quote_valid_s))
    }

    /// Books planned orders within their terms, and reports each row's result. It is safe to repeat after a failure.
    pub async fn book_list(
        &self,
        caller: &Caller,
        mut items: Vec<Item>,
        control: &Control,
        report: &(dyn Fn(usize, Result<&Reply, &Refusal>) + Sync),
    ) -> Result<(), Failure> {
        let Some(_permit) = acquire(&self.lists.booking, control).await else { return Ok(()) };
        let mut run = Commit { handle: self, caller, booked: Booked::new(), report };
        for round in 1..=ROUNDS_MAX {
            if items.is_empty() || control.is_cancelled() {
                break;
            }
            let state = self.state(Some(caller.clone()), round * self.round_s(&items)).await?;
            let (repeated, new): (Vec<Item>, Vec<Item>) =
                items.into_iter().partition(|item| state.answered(caller, Some(&item.request)).is_some());
            for item in repeated {
                // The speculative state includes entries in flight, so only the planner's response
                // proves the booking.
                run.book_singly(item).await?;
            }
            let plan = self
                .search_list(state, caller, run.booked.clone(), control, |search| search.refresh(new))
                .await?;
            if control.is_cancelled() {
                return Ok(());
            }
            plan.refused.iter().for_each(|(row, refusal)| report(*row, Err(refusal)));
            let planned: Vec<Item> = plan.planned.into_iter().map(|planned| planned.item).collect();
            items = run.submit(&planned, control).await?;
        }
        for item in items {
            if !control.is_cancelled() {
                run.book_singly(item).await?;
            }
        }
        Ok(())
    }

    fn round_s(&self, items: &[Item]) -> i64 {
        self.clock.stretch_s(ROUND_TIME.0 + ROUND_TIME.1 * items.len() as u32)
    }

    async fn search_list(
        &self,
        state: State,
        caller: &Caller,
        booked: Booked,
        control: &Control,
        work: impl FnOnce(&Search) -> ListPlan + Send + 'static,
    ) -> Result<ListPlan, Failure> {
        let is_exact = self.offload == Offload::Threads;
        let state = Base::new(state);
        let search = Search { state, caller: caller.clone(), booked, control: control.clone(), is_exact };
        match self.offload {
            Offload::Inline => Ok(work(&search)),
            Offload::Threads => {
                worker::run(move || work(&search), control.cancel.clone(), || true).await.map_err(|error| {
                    metrics::counter!("millpool_solver_errors_total").increment(1);
                    tracing::error!(%error, "the search for an order list failed, and the list is cancelled");
                    control.cancel();
                    Failure::Unknown
                })
            }
        }
    }
}

struct Commit<'a> {
    handle: &'a Handle,
    caller: &'a Caller,
    booked: Booked,
    report: &'a (dyn Fn(usize, Result<&Reply, &Refusal>) + Sync),
}

impl Commit<'_> {
    /// Submits the orders in sequence, and returns those whose time has been taken.
    async fn submit(&mut self, items: &[Item], control: &Control) -> Result<Vec<Item>, Failure> {
        // An order that moves earlier rows needs their ids, so it starts a batch.
        let batches: Vec<&[Item]> = items
            .chunk_by(|_, next| next.moved_rows.is_empty())
            .flat_map(|run| run.chunks(BATCH_MAX))
            .collect();
        let mut displaced = Vec::new();
        for batch in batches {
            if control.is_cancelled() {
                break;
            }
            let (mut sent, mut responses) = (Vec::new(), Vec::new());
            for item in batch {
                let Some(layout) = item.layout_after(&self.booked) else {
                    displaced.push(item.clone());
                    continue;
                };
                let intent = Intent::Do(Box::new(item.command(self.caller, layout)));
                let (handle, caller) = (self.handle_for(item), self.caller.clone());
                responses.push(async move { handle.put(caller, Some(item.request.clone()), intent).await });
                sent.push(item);
            }
            let mut failed = Ok(());
            for (item, response) in sent.into_iter().zip(futures::future::join_all(responses).await) {
                match response {
                    Ok(outcome) => self.record(item.row, outcome.result.as_ref()),
                    Err(Failure::Refused(refusal)) if is_about_placement(&refusal) => {
                        displaced.push(item.clone())
                    }
                    Err(Failure::Refused(refusal)) => self.record(item.row, Err(&refusal)),
                    Err(failure) => failed = Err(failure),
                }
            }
            failed?;
        }
        Ok(displaced)
    }

    async fn book_singly(&mut self, item: Item) -> Result<(), Failure> {
        let handle = self.handle_for(&item);
        let Item { row, request, order, terms, .. } = item;
        let booking = BookingRequest { buyer: self.caller.id.clone(), order, terms, quoted: None, hold_s: 0 };
        match handle.with_doubt(false).book(self.caller.clone(), Some(request), booking).await {
            Ok(outcome) => self.record(row, outcome.result.as_ref()),
            Err(Failure::Refused(refusal)) => self.record(row, Err(&refusal)),
            Err(failure) => return Err(failure),
        }
        Ok(())
    }

    fn handle_for(&self, item: &Item) -> Handle {
        self.handle.booking_once(item.unique.clone())
    }

    fn record(&mut self, row: usize, result: Result<&Reply, &Refusal>) {
        self.booked.extend(result.ok().and_then(|reply| reply.lots().first()).map(|lot| (row, lot.id)));
        (self.report)(row, result);
    }
}
