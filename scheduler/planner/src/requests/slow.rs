//! The slow path: late bookings and quotes, amendments and remakes. Their searches run beside the planner on a copy of the
//! state, and only the result passes through the planner, which checks it like any other entry.

use super::handle::Handle;
use super::local_quotes::quoted_at;
use super::request::{Accepts, Intent};
use super::speculative::after_hold;
use super::turns::Work;
use crate::failure::Failure;
use crate::notes::{self, Note};
use crate::orders::{self, BookingRequest, Offers, Proposal};
use crate::pool::Pool;
use crate::search::{AllowedMoves, FirstPass, PlacementRequest, Proposed, may_overcome, one_lot};
use crate::view::View;
use millpool_alliance::arrange::{Layout, Lot};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::overtime::Claim;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Command, Objective, Order, Outcome, Reason, Refusal, State};
use std::sync::Arc;

/// How far ahead of the clock each attempt plans, seconds. A layout is refused if the plan changes under it, or if its first
/// start comes within the lead time while it is computed.
const AHEAD_S: [i64; 4] = [0, 0, 120, 600];

type Response = Result<Arc<Outcome>, Failure>;

/// A committed booking.
pub struct Booked {
    /// The state machine's response.
    pub outcome: Arc<Outcome>,
    /// Notes from the search.
    pub notes: Vec<Note>,
}

/// The last attempt to book an order.
struct Attempt {
    answer: Response,
    /// The full search was left out, so a sooner option may exist.
    is_cut_short: bool,
}

impl Attempt {
    fn complete(answer: Response) -> Self {
        Attempt { answer, is_cut_short: false }
    }
}

/// Whether a layout was refused because the plan has changed since it was computed.
fn is_stale(answer: &Response) -> bool {
    let is_conflict = |reason| matches!(reason, Reason::PlacementConflict | Reason::PromiseWorsened);
    matches!(answer, Err(Failure::Refused(refusal)) if is_conflict(refusal.reason))
}

fn may_search(failure: &Failure) -> bool {
    matches!(failure, Failure::Refused(refusal) if may_overcome(refusal))
}

/// Offers that the full search had no time to complete.
fn cut_short(mut offers: Offers) -> Offers {
    offers.notes.push(notes::search_limit());
    offers
}

/// The command that books the best option of an order that the fast path cannot place.
pub(crate) fn search_booking(
    state: &State,
    caller: &Caller,
    wanted: &BookingRequest,
    quoted: &Proposed,
    leaves_choice: bool,
) -> Result<Command, Refusal> {
    let state = View::of(state);
    let pool = Pool::for_search(state);
    let proposed = Some(quoted).filter(|quoted| quoted.is_for(&wanted.order));
    let request = wanted.placement_request(AllowedMoves::of(&wanted.order));
    let request = match proposed {
        Some(_) => PlacementRequest { proposed, ..request },
        None => request.for_booking(leaves_choice),
    };

    let mut planned = orders::plan_booking(state, &pool, caller, wanted, request);
    if planned.options.is_err() {
        planned.options = planned.options.map_err(|refusal| after_hold(refusal, wanted.hold_s));
        planned = planned.with_advice(state, &pool, &request);
    }

    let has_premium = planned.has_balanced;
    let (options, _) = planned.into_result()?;
    let mut commands = options.into_iter().map(|option| wanted.command(option.layout, option.claims));
    let best = commands.next().expect("a search that succeeds has an option");

    // A premium may exceed the buyer's credit, and the cheapest option then comes next.
    let is_refused = |command: &Command| state.after_command(caller, command.clone()).is_err();
    if has_premium && is_refused(&best) {
        return Ok(commands.next().filter(|next| !is_refused(next)).unwrap_or(best));
    }
    Ok(best)
}

/// The offers of the full search at `now`. A first pass from `earlier` in the same minute still holds.
fn complete(
    state: &State,
    now: i64,
    buyer: &Caller,
    order: &Order,
    earlier: Option<(i64, FirstPass)>,
) -> Result<Offers, Refusal> {
    let first_pass = earlier.filter(|(at, _)| ceil_tick(*at) == ceil_tick(now)).map(|(_, pass)| pass);
    let later = View::of(state).as_of(now);

    orders::offers_after(later.view(), buyer, order, AllowedMoves::of(order), first_pass.as_ref())
}

impl Handle {
    /// Books an order without a quote, and returns when it is committed.
    pub(crate) async fn book(
        &self,
        caller: Caller,
        request: Option<Request>,
        wanted: BookingRequest,
    ) -> Response {
        Ok(self.book_option(caller, request, wanted, Vec::new(), Vec::new()).await?.outcome)
    }

    /// Books an order: at its quoted places, sub-lots and overtime if those can still be had, and
    /// else as the best option. An order that would be promised late is split, moves other work or gets overtime, if that helps.
    pub async fn book_option(
        &self,
        caller: Caller,
        request: Option<Request>,
        wanted: BookingRequest,
        lots: Vec<Lot>,
        claims: Vec<Claim>,
    ) -> Result<Booked, Failure> {
        let attempt = self.attempt_booking(&caller, &request, wanted, lots, claims).await;
        let outcome = self.conclude(caller, request, attempt.answer).await?;
        let notes = attempt.is_cut_short.then(notes::search_limit).into_iter().collect();

        Ok(Booked { outcome, notes })
    }

    async fn attempt_booking(
        &self,
        caller: &Caller,
        request: &Option<Request>,
        mut wanted: BookingRequest,
        lots: Vec<Lot>,
        claims: Vec<Claim>,
    ) -> Attempt {
        let is_plain = lots.is_empty() && claims.is_empty();
        let whole = wanted.quoted.clone().filter(|_| lots.is_empty());
        let quoted =
            Proposed { lots: whole.map_or(lots, |seats| one_lot(&wanted.order, seats).lots), claims };

        if !is_plain {
            let layout = Layout { lots: quoted.lots.clone(), ..Layout::default() };
            let command = wanted.command(layout, quoted.claims.clone());
            match self.put(caller.clone(), request.clone(), Intent::Do(Box::new(command))).await {
                Err(Failure::Refused(_)) => wanted.quoted = None,
                answer => return Attempt::complete(answer),
            }
        }

        // An order that is on time joins no long queue for a faster option, unless it was quoted one.
        let is_unquoted = quoted.lots.is_empty();
        let skips_search = is_unquoted && self.turns.is_crowded(Work::LongQuote, caller);
        let accepts = if skips_search { Accepts::OnTime } else { Accepts::Final };
        let is_cut_short = skips_search && wanted.terms.objective == Objective::Fastest;

        match self.send(caller.clone(), request.clone(), Intent::Book(wanted.clone()), accepts).await {
            Err(Failure::Refused(refusal)) if may_overcome(&refusal) => {
                Box::pin(self.book_late(caller, request, wanted, quoted)).await
            }
            answer => Attempt { answer, is_cut_short },
        }
    }

    /// Books an order by the full search. If that cannot run because too many wait for it, the order is placed as one lot.
    async fn book_late(
        &self,
        caller: &Caller,
        request: &Option<Request>,
        mut wanted: BookingRequest,
        quoted: Proposed,
    ) -> Attempt {
        let mut searched = None;
        let mut is_cut_short = false;

        for ahead_s in AHEAD_S {
            // A state from before the wait would lack the bookings of the searches ahead.
            let Ok(turn) = self.turns.wait_for_turn(Work::LongQuote, caller.clone()).await else {
                is_cut_short = true;
                break;
            };
            let state = match self.state(Some(caller.clone()), ahead_s).await {
                Ok(state) => state,
                Err(failure) => return Attempt::complete(Err(failure)),
            };

            let search = {
                let buyer = caller.clone();
                let wanted = wanted.clone();
                let quoted = quoted.clone();
                let leaves_choice = self.is_balanced;
                move || search_booking(&state, &buyer, &wanted, &quoted, leaves_choice)
            };

            let command = match self.turns.run_in(turn, search).await {
                // The planner's own cheapest option may cost more, and would allow a second premium.
                Ok(Ok(Command::Book { placement, .. })) if self.is_balanced => {
                    wanted.quoted = Some(placement);
                    break;
                }
                // The planner finds a plain option itself, on its newer state.
                Ok(Ok(Command::Book { .. })) | Err(_) => break,
                Ok(Ok(command)) => command,
                Ok(Err(refusal)) => {
                    searched = Some(refusal);
                    break;
                }
            };
            let answer = self.put(caller.clone(), request.clone(), Intent::Do(Box::new(command))).await;
            if !is_stale(&answer) {
                return Attempt::complete(answer);
            }
        }

        // Only the planner may refuse, because it knows of repeated requests and of its leadership.
        let answer = match self.put(caller.clone(), request.clone(), Intent::Book(wanted)).await {
            Err(Failure::Refused(refusal)) if may_overcome(&refusal) => {
                Err(searched.unwrap_or(refusal).into())
            }
            answer => answer,
        };
        Attempt { answer, is_cut_short }
    }

    /// The offers of the full search on the state that `state` gives, unless the `fast` ones are final.
    /// See [`Offers::needs_same_state`].
    pub async fn complete_offers(
        &self,
        caller: Caller,
        order: &Order,
        fast: Result<Offers, Failure>,
        state: impl FnOnce() -> State + Send + 'static,
    ) -> Result<Offers, Failure> {
        if !fast.as_ref().map_or_else(may_search, |offers| !offers.is_final) {
            return fast;
        }

        let is_ordinary = fast.as_ref().is_ok_and(|offers| offers.is_ordinary);
        if is_ordinary && self.turns.is_crowded(Work::LongQuote, &caller) {
            return fast.map(cut_short);
        }

        let earlier = fast.as_ref().ok().and_then(|offers| Some((offers.now, offers.first_pass.clone()?)));
        let search = {
            let buyer = caller.clone();
            let order = order.clone();
            let clock = self.clock;
            move || complete(&state(), quoted_at(clock), &buyer, &order, earlier)
        };

        let Ok(found) = self.turns.run(Work::LongQuote, caller, search).await else {
            return fast.map(cut_short);
        };
        Ok(found?)
    }

    /// What `propose` makes of the speculative state, and the state that this would give. Nothing is committed.
    pub async fn preview(
        &self,
        caller: Caller,
        propose: impl FnOnce(&State, &Caller) -> Result<Proposal, Refusal> + Send + 'static,
    ) -> Result<(Proposal, State), Failure> {
        let state = self.state(Some(caller.clone()), 0).await?;
        let requester = caller.clone();
        let preview = move || {
            let proposal = propose(&state, &requester)?.with_fee_limit(i64::MAX);
            Proposal::with_state_after(&state, &requester, proposal.command)
        };

        Ok(self.turns.run(Work::LongQuote, caller, preview).await??)
    }

    /// Commits what `propose` makes of the speculative state, and proposes again if the plan
    /// changes in between.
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
