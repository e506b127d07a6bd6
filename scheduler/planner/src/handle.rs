//! The planner's handle: requests, responses and failures. The caller awaits the response while the request waits
//! for its turn in `queue`.

use super::anywhere::Quotes;
use super::arrange;
use super::explain::{self, Explanation, Question};
use super::optimise::Improvement;
use super::pool::Pool;
use super::queue::{self, Asks, Entrance, WeakEntrance};
use super::quote::Quoted;
use super::turns::{Turns, Work};
use crate::clock::Clock;
use crate::consensus::{LeaderHint, Offload, Term};
use millpool_alliance::arrange::Change;
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::{
    Booking, Command, Entry, MachineId, Order, Outcome, PlantId, PrincipalId, Reason, Refusal, Reply, State,
    Terms,
};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::oneshot;

/// Why something was not done.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Failure {
    /// The alliance says no.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// This node does not lead.
    #[error("this node is not the leader")]
    NotLeader {
        /// Who does, if known.
        leader: Option<LeaderHint>,
    },
    /// Too much is asked at once.
    #[error("too many requests at once")]
    Overloaded,
    /// It may or may not be done.
    #[error("the outcome is unknown")]
    Unknown,
    /// The node is going down.
    #[error("the node is shutting down")]
    Stopped,
}

/// What a buyer books.
#[derive(Clone, Debug)]
pub struct BookingRequest {
    /// For whom.
    pub buyer: PrincipalId,
    /// What.
    pub order: Arc<Order>,
    /// Within which terms.
    pub terms: Terms,
    /// Where it was quoted, if it was.
    pub quoted: Option<Vec<(MachineId, i64)>>,
    /// 0 confirms at once, else hold for so many seconds.
    pub hold_s: i64,
}

impl BookingRequest {
    /// The command that books it at these places.
    pub(super) fn at(&self, placement: Vec<(MachineId, i64)>) -> Command {
        Command::Book {
            buyer: self.buyer.clone(),
            order: self.order.clone(),
            terms: self.terms.clone(),
            placement,
            hold_s: self.hold_s,
        }
    }

    /// What its lots are placed for.
    pub(super) fn change(&self) -> Change {
        let BookingRequest { buyer, order, terms, hold_s, .. } = self.clone();
        Change::Book { buyer, order, terms, hold_s }
    }

    /// The command that books it where `first` stands.
    pub(super) fn at_places_of(&self, first: &Booking) -> Command {
        let places = first.steps.iter().flat_map(|s| &s.place);
        self.at(places.map(|p| (p.machine.clone(), p.start)).collect())
    }
}

pub(super) type Answer<T> = oneshot::Sender<Result<T, Failure>>;

pub(super) enum Intent {
    Book(BookingRequest),
    Do(Box<Command>),
}

pub(super) struct Write {
    pub(super) caller: Caller,
    pub(super) request: Option<Request>,
    pub(super) intent: Intent,
    /// A booking that would be late is refused, so that the slow path can try first.
    pub(super) on_time_only: bool,
    pub(super) placed_anew: u32,
    /// How often it was refused because of something that came to nothing itself.
    pub(super) reconsidered: u32,
    pub(super) answer: Answer<Arc<Outcome>>,
}

impl Write {
    /// The log entry that does `command` for whoever asks.
    pub(super) fn entry(&self, at: i64, command: Command) -> Entry {
        Entry { at, caller: self.caller.clone(), request: self.request.clone(), command }
    }
}

pub(super) enum Ask {
    Quote(Caller, Box<Order>, Answer<Quoted>),
    Write(Box<Write>),
    /// For a caller, or for the planner's own optimisation.
    State(Option<Caller>, Answer<State>),
    Improve(Box<Improvement>, Answer<Improved>),
}

/// A plan that was committed.
pub(super) struct Improved {
    /// Operations that moved.
    pub(super) moved: u32,
    /// The plan's revision after it.
    pub(super) plan_revision: u64,
    /// Nothing else had changed the plan since the problem was posed.
    pub(super) undisturbed: bool,
}

/// Plants that are not heard at the moment, whether that is noted or not, and the term in which this node has missed them.
#[derive(Clone, Default)]
pub(super) struct Unheard(Arc<Mutex<(Term, BTreeSet<PlantId>)>>);

impl Unheard {
    /// None of another term's: whoever led in between may have heard them.
    pub(super) fn in_term(&self, term: Term) -> BTreeSet<PlantId> {
        let (missed_in, plants) = &*self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if *missed_in == term { plants.clone() } else { BTreeSet::new() }
    }
}

/// Asks the planner. Cheap to clone.
#[derive(Clone)]
pub struct Handle {
    entrance: Entrance,
    clock: Clock,
    pub(super) unheard: Unheard,
    /// Where long searches run.
    pub(super) offload: Offload,
    /// Where work waits that needs no planner.
    pub turns: Turns,
    /// An earlier try of what is asked may still be on its way.
    in_doubt: bool,
}

impl Handle {
    /// A handle, and what is asked by it and its clones.
    pub(super) fn new(clock: Clock, offload: Offload) -> (Self, Asks) {
        let (entrance, asks) = queue::open();
        let turns = Turns::new(offload);
        (Handle { entrance, clock, unheard: Unheard::default(), offload, turns, in_doubt: false }, asks)
    }

    /// The same for whoever must not keep the planner going.
    pub(super) fn downgrade(&self) -> WeakHandle {
        let Handle { entrance, clock, unheard, offload, turns, .. } = self.clone();
        WeakHandle { entrance: entrance.downgrade(), clock, unheard, offload, turns }
    }

    /// Whether an earlier try may still be on its way.
    pub fn in_doubt(&self) -> bool {
        self.in_doubt
    }

    /// The same for whoever has asked before and does not know what came of it: a refusal is to stand, however late the
    /// earlier try arrives.
    pub fn doubting(&self, in_doubt: bool) -> Self {
        Handle { in_doubt, ..self.clone() }
    }

    /// Tells which plants are not heard at the moment. What stands there is made there, and nothing else: so plans
    /// and repairs leave them alone before their silence is noted, for as long as this term lasts.
    pub fn leave_alone(&self, term: Term, plants: BTreeSet<PlantId>) {
        *self.unheard.0.lock().unwrap_or_else(PoisonError::into_inner) = (term, plants);
    }

    /// Whether a booking of this caller's would be answered `Overloaded` now.
    pub fn is_crowded_for(&self, caller: &Caller) -> bool {
        !self.entrance.has_room_for_new_work_of(caller)
    }

    async fn ask<T>(&self, ask: impl FnOnce(Answer<T>) -> Ask) -> Result<T, Failure> {
        let (answer, answered) = oneshot::channel();
        self.entrance.enter(ask(answer));
        answered.await.unwrap_or(Err(Failure::Unknown))
    }

    /// Options for an order on the live plan.
    pub async fn quote(&self, caller: Caller, order: Order) -> Result<Quoted, Failure> {
        self.ask(|answer| Ask::Quote(caller, Box::new(order), answer)).await
    }

    /// Quotes on what this node has applied, whoever leads.
    pub fn quotes_here(&self) -> Quotes {
        Quotes::new(self.turns.clone(), self.clock)
    }

    /// Books, and answers when it is committed. An order that would be late is split, or moves other work, if that helps.
    pub async fn book(
        &self,
        caller: Caller,
        request: Option<Request>,
        wish: BookingRequest,
    ) -> Result<Arc<Outcome>, Failure> {
        let outcome = match self.send(caller.clone(), request.clone(), Intent::Book(wish.clone()), true).await
        {
            Err(Failure::Refused(refusal)) if arrange::may_overcome(&refusal) => {
                Box::pin(self.book_late(&caller, &request, wish)).await
            }
            outcome => outcome,
        };
        self.conclude(caller, request, outcome).await
    }

    /// Does anything else, and answers when it is committed.
    pub async fn execute(
        &self,
        caller: Caller,
        request: Option<Request>,
        command: Command,
    ) -> Result<Arc<Outcome>, Failure> {
        let outcome = self.put(caller.clone(), request.clone(), Intent::Do(Box::new(command))).await;
        self.conclude(caller, request, outcome).await
    }

    /// The response to a request, given the outcome of its last attempt.
    pub(super) async fn conclude(
        &self,
        caller: Caller,
        request: Option<Request>,
        outcome: Result<Arc<Outcome>, Failure>,
    ) -> Result<Arc<Outcome>, Failure> {
        let Some(request) = request else { return outcome };
        match outcome {
            Err(Failure::Refused(refusal)) => self.refuse(caller, request, refusal).await,
            // Nothing that is asked under an id is answered so.
            Ok(done) if matches!(done.result, Ok(Reply::Done)) => {
                let words =
                    "an earlier attempt was refused, and this one arrived too late; use a new request id";
                Err(Failure::Refused(Refusal::because(Reason::WrongStatus, words)))
            }
            outcome => outcome,
        }
    }

    /// Refuses what the planner need not look at, with the same weight.
    pub async fn refuse(
        &self,
        caller: Caller,
        request: Request,
        refusal: Refusal,
    ) -> Result<Arc<Outcome>, Failure> {
        match self.in_doubt {
            true => self.settle(caller, request, refusal).await,
            false => Err(Failure::Refused(refusal)),
        }
    }

    pub(super) async fn put(
        &self,
        caller: Caller,
        request: Option<Request>,
        intent: Intent,
    ) -> Result<Arc<Outcome>, Failure> {
        self.send(caller, request, intent, false).await
    }

    async fn send(
        &self,
        caller: Caller,
        request: Option<Request>,
        intent: Intent,
        on_time_only: bool,
    ) -> Result<Arc<Outcome>, Failure> {
        self.ask(|answer| {
            Ask::Write(Box::new(Write {
                caller,
                request,
                intent,
                on_time_only,
                placed_anew: 0,
                reconsidered: 0,
                answer,
            }))
        })
        .await
    }

    /// Takes a refused request's id, by an entry that does nothing: what comes under it later is not done. If something was
    /// done under it by now, that is the answer.
    pub(super) async fn settle(
        &self,
        caller: Caller,
        request: Request,
        refusal: Refusal,
    ) -> Result<Arc<Outcome>, Failure> {
        match self.put(caller, Some(request), Intent::Do(Box::new(Command::Tick))).await {
            Ok(done) if !matches!(done.result, Ok(Reply::Done)) => Ok(done),
            Ok(_) | Err(Failure::Refused(_)) => Err(Failure::Refused(refusal)),
            Err(failure) => Err(failure),
        }
    }

    /// Why, and what would help.
    pub async fn explain(&self, caller: Caller, question: Question) -> Result<Explanation, Failure> {
        let state = self.state(Some(caller.clone()), 0).await?;
        let explained = self.turns.run(Work::Explanation, caller.clone(), move || {
            let pool = Pool::build(&state, state.now());
            explain::explain(&state, &pool, &question)
                .map(|said| explain::with_search(&state, &caller, &question, said))
        });
        Ok(explained.await??)
    }

    /// The live state as it will be `ahead_s` seconds from now if nothing happens.
    pub(super) async fn state(&self, caller: Option<Caller>, ahead_s: i64) -> Result<State, Failure> {
        let state = self.ask(|answer| Ask::State(caller, answer)).await?;
        Ok(state.as_of(state.now().max(self.clock.now_s()) + ahead_s))
    }

    /// Runs the optimiser's `work` off the planner's thread, on the live state `ahead_s` seconds from now. Plants that are
    /// disconnected in this term count as offline.
    pub(super) async fn with_state<T: Send + 'static>(
        &self,
        term: Term,
        ahead_s: i64,
        work: impl FnOnce(&State) -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let state = self.state(None, ahead_s).await?.without_word_of(&self.unheard.in_term(term));
        self.offload.run(move || work(&state)).await.map_err(|_| Failure::Unknown)
    }

    pub(super) async fn improve(&self, improvement: Improvement) -> Result<Improved, Failure> {
        self.ask(|answer| Ask::Improve(Box::new(improvement), answer)).await
    }
}

/// A handle that does not keep the planner going.
#[derive(Clone)]
pub(super) struct WeakHandle {
    entrance: WeakEntrance,
    clock: Clock,
    pub(super) unheard: Unheard,
    offload: Offload,
    turns: Turns,
}

impl WeakHandle {
    /// None when the planner is gone.
    pub(super) fn upgrade(&self) -> Option<Handle> {
        let entrance = self.entrance.upgrade()?;
        let WeakHandle { clock, unheard, offload, turns, .. } = self.clone();
        Some(Handle { entrance, clock, unheard, offload, turns, in_doubt: false })
    }

    /// Puts a write to the planner again; `answer` is given if nobody can ask it any more.
    pub(super) fn ask_again(&self, write: Write, answer: Result<Arc<Outcome>, Failure>) {
        match self.entrance.upgrade() {
            Some(entrance) => entrance.enter(Ask::Write(Box::new(write))),
            None => drop(write.answer.send(answer)),
        }
    }
}
