//! The planner's handle. The caller awaits the response while its request waits in `queue`.

use super::cpu::{Cpu, Starvation};
use super::local_quotes::Quotes;
use super::queue::{self, Receiver, Sender, WeakSender};
use super::request::{Accepts, Improved, Intent, Responder, Task, Write};
use super::turns::{Turns, Work};
use crate::clock::Clock;
use crate::consensus::{Offload, Term};
use crate::explain::{self, Explanation, Question};
use crate::failure::Failure;
use crate::optimise::Improvement;
use crate::orders::Offers;
use crate::pool::Pool;
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::ledger::Actor;
use millpool_alliance::references::OrderLine;
use millpool_alliance::{Command, Order, Outcome, PlantId, Reason, Refusal, Reply, State};
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::{Semaphore, oneshot};

/// Plants whose agents are disconnected, whether or not the state records them as offline yet, and the term in which this node
/// observed that.
#[derive(Clone, Default)]
pub(crate) struct Disconnected(Arc<Mutex<(Term, BTreeSet<PlantId>)>>);

impl Disconnected {
    /// Empty for another term, because they may have connected to another leader in between.
    pub(crate) fn in_term(&self, term: Term) -> BTreeSet<PlantId> {
        let (observed_in, plants) = &*self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if *observed_in == term { plants.clone() } else { BTreeSet::new() }
    }
}

/// Most order lists that are planned at once.
const LISTS_PLANNED_MAX: usize = 2;

/// Concurrency limits for order lists and own work.
pub(crate) struct ListPermits {
    pub(crate) planning: Semaphore,
    /// One permit, because two lists that are booked at once would take each other's time.
    pub(crate) booking: Semaphore,
    /// Searches of own work that take under a second.
    pub(crate) own_short: Semaphore,
    /// Longer ones.
    pub(crate) own_long: Semaphore,
}

/// Sends requests to the planner. Cheap to clone.
#[derive(Clone)]
pub struct Handle {
    sender: Sender,
    pub(crate) clock: Clock,
    pub(crate) lists: Arc<ListPermits>,
    pub(crate) disconnected: Disconnected,
    pub(crate) cpu: Cpu,
    /// Where long searches run.
    pub(crate) offload: Offload,
    /// Schedules slow work that does not need the planner.
    pub turns: Turns,
    pub(super) upgrade_held_back: Arc<AtomicBool>,
    /// An earlier attempt of this request may still be in flight.
    in_doubt: bool,
    /// The person or named token that the audit log names for its writes.
    actor: Option<Arc<Actor>>,
    /// Its bookings are refused if this is booked already.
    unique: Option<Arc<OrderLine>>,
    /// Its bookings may cost more than the cheapest option.
    pub(super) is_balanced: bool,
}

impl Handle {
    /// A handle, and the receiver of its requests.
    pub(crate) fn new(clock: Clock, offload: Offload) -> (Self, Receiver) {
        let (sender, tasks) = queue::open();
        let turns = Turns::new(offload);
        let lists = Arc::new(ListPermits {
            planning: Semaphore::new(LISTS_PLANNED_MAX),
            booking: Semaphore::new(1),
            own_short: Semaphore::new(LISTS_PLANNED_MAX),
            own_long: Semaphore::new(LISTS_PLANNED_MAX),
        });
        (
            Handle {
                sender,
                clock,
                lists,
                disconnected: Disconnected::default(),
                cpu: Cpu::default(),
                offload,
                turns,
                upgrade_held_back: Arc::default(),
                actor: None,
                unique: None,
                is_balanced: false,
                in_doubt: false,
            },
            tasks,
        )
    }

    /// A handle that does not keep the planner running.
    pub(crate) fn downgrade(&self) -> WeakHandle {
        let Handle { sender, clock, lists, disconnected, cpu, offload, turns, upgrade_held_back, .. } =
            self.clone();
        WeakHandle {
            sender: sender.downgrade(),
            clock,
            lists,
            disconnected,
            cpu,
            offload,
            turns,
            upgrade_held_back,
        }
    }

    /// Runs the optimiser at normal priority from its next step on, so that it competes with bookings and other programs.
    pub fn use_normal_priority(&self) {
        self.cpu.use_normal_priority();
    }

    /// The optimiser's share of a core, if it recently got too little.
    pub fn starvation(&self) -> Option<Starvation> {
        self.cpu.starvation()
    }

    /// Whether this node has found a member that is older or unreachable, so that the format cannot be raised at once.
    pub fn is_upgrade_held_back(&self) -> bool {
        self.upgrade_held_back.load(Ordering::Relaxed)
    }

    /// Whether an earlier attempt may still be in flight.
    pub fn in_doubt(&self) -> bool {
        self.in_doubt
    }

    /// A handle for a retry whose earlier outcome is unknown. Its refusal is final, however late the earlier attempt arrives.
    pub fn with_doubt(&self, in_doubt: bool) -> Self {
        Handle { in_doubt, ..self.clone() }
    }

    /// A handle whose writes name this actor in the audit log. Without one, they name their caller.
    pub fn acting(&self, actor: Option<Arc<Actor>>) -> Self {
        Handle { actor, ..self.clone() }
    }

    /// A handle that books only if the caller has no booking of this line.
    pub fn booking_once(&self, line: Option<OrderLine>) -> Self {
        Handle { unique: line.map(Arc::new), ..self.clone() }
    }

    /// Sets whether its bookings may cost more than the cheapest option, for a better place.
    pub fn balancing(self, is_balanced: bool) -> Self {
        Handle { is_balanced, ..self }
    }

    /// Sets the plants that are disconnected. They work from their last dispatch lists, so for this term plans and repairs
    /// leave them alone even before the state records them as offline.
    pub fn set_disconnected(&self, term: Term, plants: BTreeSet<PlantId>) {
        *self.disconnected.0.lock().unwrap_or_else(PoisonError::into_inner) = (term, plants);
    }

    /// Whether this caller's next booking would fail with `Overloaded`.
    pub fn is_crowded_for(&self, caller: &Caller) -> bool {
        !self.sender.has_room_for_new_work_of(caller)
    }

    async fn call<T>(&self, call: impl FnOnce(Responder<T>) -> Task) -> Result<T, Failure> {
        let (answer, answered) = oneshot::channel();
        self.sender.enqueue(call(answer));
        answered.await.unwrap_or(Err(Failure::Unknown))
    }

    /// Options for an order as one lot on the live plan. [`Handle::complete_offers`] adds the others.
    pub async fn quote(&self, caller: Caller, order: Order) -> Result<Offers, Failure> {
        self.call(|answer| Task::Quote(caller, Box::new(order), answer)).await
    }

    /// Quotes from this node's applied state, on the leader or a follower.
    pub fn quotes_here(&self) -> Quotes {
        Quotes::new(self.turns.clone(), self.clock)
    }

    /// Executes a command that needs no search, and returns when it is committed.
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
    pub(crate) async fn conclude(
        &self,
        caller: Caller,
        request: Option<Request>,
        outcome: Result<Arc<Outcome>, Failure>,
    ) -> Result<Arc<Outcome>, Failure> {
        let Some(request) = request else { return outcome };
        match outcome {
            Err(Failure::Refused(refusal)) => self.refuse(caller, request, refusal).await,
            // Under a request id, `Done` only ever marks a final refusal.
            Ok(done) if matches!(done.result, Ok(Reply::Done)) => {
                let message = msg!(
                    "request-refused-earlier",
                    "an earlier attempt was refused, and this one arrived too late; use a new request id"
                );
                Err(Failure::Refused(Refusal::new(Reason::WrongStatus, message)))
            }
            outcome => outcome,
        }
    }

    /// Refuses a request that the caller has already found invalid. For a retry in doubt, the refusal is made final.
    pub async fn refuse(
        &self,
        caller: Caller,
        request: Request,
        refusal: Refusal,
    ) -> Result<Arc<Outcome>, Failure> {
        match self.in_doubt {
            true => self.finalise_refusal(caller, request, refusal).await,
            false => Err(Failure::Refused(refusal)),
        }
    }

    pub(crate) async fn put(
        &self,
        caller: Caller,
        request: Option<Request>,
        intent: Intent,
    ) -> Result<Arc<Outcome>, Failure> {
        self.send(caller, request, intent, Accepts::Any).await
    }

    pub(super) async fn send(
        &self,
        caller: Caller,
        request: Option<Request>,
        intent: Intent,
        accepts: Accepts,
    ) -> Result<Arc<Outcome>, Failure> {
        self.call(|answer| {
            Task::Write(Box::new(Write {
                actor: self.actor.clone(),
                unique: self.unique.clone(),
                is_balanced: self.is_balanced,
                caller,
                request,
                intent,
                accepts,
                placement_retries: 0,
                refusal_retries: 0,
                answer,
            }))
        })
        .await
    }

    /// Makes a refusal final: an empty entry uses up the request id, so that a delayed attempt is not applied. If an attempt
    /// was applied first, its response is returned.
    pub(crate) async fn finalise_refusal(
        &self,
        caller: Caller,
        request: Request,
        refusal: Refusal,
    ) -> Result<Arc<Outcome>, Failure> {
        let unconditional = self.booking_once(None);
        match unconditional.put(caller, Some(request), Intent::Do(Box::new(Command::Tick))).await {
            Ok(done) if !matches!(done.result, Ok(Reply::Done)) => Ok(done),
            Ok(_) | Err(Failure::Refused(_)) => Err(Failure::Refused(refusal)),
            Err(failure) => Err(failure),
        }
    }

    /// Explains a late booking or an order, and what would help.
    pub async fn explain(&self, caller: Caller, question: Question) -> Result<Explanation, Failure> {
        let state = self.state(Some(caller.clone()), 0).await?;
        let explained = self.turns.run(Work::Explanation, caller.clone(), move || {
            let pool = Pool::build(&state, state.now());
            explain::explain(&state, &pool, &question)
                .map(|said| explain::with_search(&state, &caller, &question, said))
        });
        Ok(explained.await??)
    }

    /// The speculative state as it will be `ahead_s` seconds from now if nothing happens.
    pub(crate) async fn state(&self, caller: Option<Caller>, ahead_s: i64) -> Result<State, Failure> {
        let state = self.call(|answer| Task::State(caller, answer)).await?;
        Ok(state.as_of(state.now().max(self.clock.now_s()) + ahead_s))
    }

    /// Runs the optimiser's `work` at its priority, on the speculative state `ahead_s` seconds from
    /// now. Plants that are disconnected in this term count as offline.
    pub(crate) async fn with_state<T: Send + 'static>(
        &self,
        term: Term,
        ahead_s: i64,
        work: impl FnOnce(&State) -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let state = self.state(None, ahead_s).await?.without_word_of(&self.disconnected.in_term(term));
        if self.offload == Offload::Inline {
            return Ok(work(&state));
        }

        let sampled = self.cpu.reserve();
        let entrance = sampled.entrance();
        let is_idle = self.cpu.is_idle();
        let work = move || {
            entrance.enter();
            if is_idle {
                millpool_solver::use_idle_priority();
            }
            work(&state)
        };
        let result =
            if is_idle { self.offload.run_low_priority(work).await } else { self.offload.run(work).await };
        result.map_err(|_| Failure::Unknown)
    }

    pub(crate) async fn improve(&self, improvement: Improvement) -> Result<Improved, Failure> {
        // The optimiser would move a list's first bookings into the time that is planned for the rest.
        if self.lists.booking.available_permits() == 0 {
            return Err(Failure::Overloaded);
        }
        self.call(|answer| Task::Improve(Box::new(improvement), answer)).await
    }
}

/// A handle that does not keep the planner running.
#[derive(Clone)]
pub(crate) struct WeakHandle {
    sender: WeakSender,
    lists: Arc<ListPermits>,
    clock: Clock,
    pub(crate) disconnected: Disconnected,
    pub(crate) cpu: Cpu,
    offload: Offload,
    turns: Turns,
    upgrade_held_back: Arc<AtomicBool>,
}

impl WeakHandle {
    /// None when the planner is gone.
    pub(crate) fn upgrade(&self) -> Option<Handle> {
        let sender = self.sender.upgrade()?;
        let WeakHandle { clock, lists, disconnected, cpu, offload, turns, upgrade_held_back, .. } =
            self.clone();
        Some(Handle {
            sender,
            clock,
            lists,
            disconnected,
            cpu,
            offload,
            turns,
            upgrade_held_back,
            actor: None,
            unique: None,
            is_balanced: false,
            in_doubt: false,
        })
    }

    /// Queues a write again, or responds with `answer` if the planner has stopped.
    pub(crate) fn retry(&self, write: Write, answer: Result<Arc<Outcome>, Failure>) {
        match self.sender.upgrade() {
            Some(sender) => sender.enqueue(Task::Write(Box::new(write))),
            None => drop(write.answer.send(answer)),
        }
    }
}
