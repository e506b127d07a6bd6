//! The slow path: late bookings and quotes, amendments and remakes. Their searches run beside the planner on a copy of the
//! state, and only the result passes through the planner, which checks it like any other entry.

use super::arrange;
use super::failure::Failure;
use super::handle::Handle;
use super::notes;
use super::overtime;
use super::pool::Pool;
use super::proposal::{self, Proposal};
use super::quote::Quoted;
use super::request::{BookingRequest, Intent};
use super::turns::Work;
use millpool_alliance::arrange::{Layout, Lot};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::overtime::Claim;
use millpool_alliance::{Command, Order, Outcome, Reason, Refusal, State};
use std::sync::Arc;

/// How far ahead of the clock each attempt plans, seconds. A layout is refused if the plan changes under it, or if its first
/// start comes within the lead time while it is computed.
const AHEAD_S: [i64; 4] = [0, 0, 120, 600];

type Response = Result<Arc<Outcome>, Failure>;

/// Whether a layout was refused because the plan has changed since it was computed.
fn is_stale(answer: &Response) -> bool {
    let is_conflict = |reason| matches!(reason, Reason::PlacementConflict | Reason::PromiseWorsened);
    matches!(answer, Err(Failure::Refused(refusal)) if is_conflict(refusal.reason))
}

fn is_overtime_better(state: &State, wanted: &BookingRequest, fit: &arrange::Fit) -> bool {
    let confirmed = state.as_of(state.now() + wanted.hold_s);
    state.has_overtime()
        && overtime::booking(
            &confirmed,
            &Pool::build(state, state.now()),
            &wanted.order,
            &wanted.terms,
            Some(fit),
        )
        .is_some()
}

impl Handle {
    /// Books the sub-lots of a quoted option if their time is still free, else like [`Handle::book`].
    pub async fn book_lots(
        &self,
        caller: Caller,
        request: Option<Request>,
        booking: BookingRequest,
        lots: Vec<Lot>,
    ) -> Response {
        match self.put_layout(&caller, &request, &booking, Layout { lots, ..Layout::default() }).await {
            Err(Failure::Refused(_)) => self.book(caller, request, booking).await,
            answer => self.conclude(caller, request, answer).await,
        }
    }

    /// Books a quoted option with its overtime if that is still on offer, else like [`Handle::book`].
    #[doc(hidden)]
    pub async fn book_overtime(
        &self,
        caller: Caller,
        request: Option<Request>,
        mut booking: BookingRequest,
        claims: Vec<Claim>,
    ) -> Response {
        let seats = booking.quoted.take().unwrap_or_default();
        let command = booking.at(seats).with_overtime(claims);
        match self.put(caller.clone(), request.clone(), Intent::Do(Box::new(command))).await {
            Err(Failure::Refused(_)) => self.book(caller, request, booking).await,
            answer => self.conclude(caller, request, answer).await,
        }
    }

    async fn put_layout(
        &self,
        caller: &Caller,
        request: &Option<Request>,
        booking: &BookingRequest,
        layout: Layout,
    ) -> Response {
        let command = Command::Arrange { change: booking.change(), layout };
        self.put(caller.clone(), request.clone(), Intent::Do(Box::new(command))).await
    }

    /// Books an order that is late or refused as one lot. If the search finds nothing better, or cannot run because too many
    /// wait for it, the order gets overtime, or is booked late or refused after all.
    pub(super) async fn book_late(
        &self,
        caller: &Caller,
        request: &Option<Request>,
        booking: BookingRequest,
    ) -> Response {
        let mut advice = None;
        for ahead_s in AHEAD_S {
            let state = self.state(Some(caller.clone()), ahead_s).await?;
            let (buyer, wanted) = (caller.clone(), booking.clone());
            let search = move || {
                let searched = proposal::booking(&state, &buyer, &wanted);
                let fit = searched
                    .fit
                    .ok()
                    .filter(|fit| !fit.is_plain() && !is_overtime_better(&state, &wanted, fit));
                (fit, searched.advice)
            };
            let Ok((fit, note)) = self.turns.run(Work::LongQuote, caller.clone(), search).await else {
                break;
            };
            advice = note;
            let Some(fit) = fit else { break };
            let answer = self.put_layout(caller, request, &booking, fit.layout).await;
            if !is_stale(&answer) {
                return answer;
            }
        }
        match self.put(caller.clone(), request.clone(), Intent::Book(booking)).await {
            Err(Failure::Refused(refusal)) if arrange::may_overcome(&refusal) => {
                Err(notes::advised(refusal, advice.as_ref()).into())
            }
            answer => answer,
        }
    }

    /// Improves on a `plain` quote that is late or refused, by a search on the state that `state` gives.
    pub async fn improve_quote(
        &self,
        caller: Caller,
        order: &Order,
        plain: Result<Quoted, Failure>,
        state: impl FnOnce() -> State + Send + 'static,
    ) -> Result<Quoted, Failure> {
        let needs_search = match &plain {
            Ok(quoted) => quoted.options.iter().all(|(_, promised_by)| *promised_by > order.due),
            Err(Failure::Refused(refusal)) => arrange::may_overcome(refusal),
            Err(_) => false,
        };
        if !needs_search {
            return plain;
        }
        let (buyer, order) = (caller.clone(), order.clone());
        match self.turns.run(Work::LongQuote, caller, move || proposal::quote(&state(), &buyer, &order)).await
        {
            Ok(quoted) => Ok(quoted?),
            Err(_) => plain,
        }
    }

    /// What `propose` makes of the live state; nothing is committed.
    pub async fn preview(
        &self,
        caller: Caller,
        propose: impl FnOnce(&State, &Caller) -> Result<Proposal, Refusal> + Send + 'static,
    ) -> Result<Proposal, Failure> {
        let state = self.state(Some(caller.clone()), 0).await?;
        Ok(self.turns.run(Work::LongQuote, caller.clone(), move || propose(&state, &caller)).await??)
    }

    /// Commits what `propose` makes of the live state, and proposes again if the plan changes in between.
    pub async fn commit(
        &self,
        caller: Caller,
        request: Request,
        propose: impl FnOnce(&State, &Caller) -> Result<Proposal, Refusal> + Clone + Send + 'static,
    ) -> Response {
        let mut answer = Err(Failure::Overloaded);
        for ahead_s in AHEAD_S {
            let state = self.state(Some(caller.clone()), ahead_s).await?;
            let is_repeated = state.answered(&caller, Some(&request)).is_some();
            let (propose, requester) = (propose.clone(), caller.clone());
            let proposed =
                self.turns.run(Work::LongQuote, caller.clone(), move || propose(&state, &requester)).await?;
            answer = match proposed {
                Ok(Proposal { command, .. }) => {
                    self.put(caller.clone(), Some(request.clone()), Intent::Do(Box::new(command))).await
                }
                // The first try has changed the booking, and its response stands.
                Err(refusal) if is_repeated => return self.finalise_refusal(caller, request, refusal).await,
                Err(refusal) => Err(refusal.into()),
            };
            if !is_stale(&answer) {
                break;
            }
        }
        self.conclude(caller, Some(request), answer).await
    }
}
