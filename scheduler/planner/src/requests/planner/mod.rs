//! The planner's loop. It applies each write to the speculative state, and submits it to the log.

mod batching;
mod format;
mod repairs;

use super::handle::WeakHandle;
use super::in_flight::{InFlight, Mark, Ticket};
use super::queue::Receiver;
use super::request::{Accepts, Improved, Intent, Responder, Task, Write};
use super::speculative::SpeculativeState;
use crate::clock::Clock;
use crate::consensus::{self, ProposeError};
use crate::failure::Failure;
use crate::injected::{Bug, planted};
use crate::optimise::Improvement;
use crate::orders::Offers;
use crate::pool::reachable;
use crate::replica::Replica;
use crate::{operator, search, view, wire};
use futures::FutureExt as _;
use millpool_alliance::{Command, Entry, Format, Order, Outcome, PlanKind, Reason, Refusal, State};
use millpool_messages::msg;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// Most retries of a booking whose placement the log has refused.
const PLACEMENT_RETRIES_MAX: u32 = 4;
/// Most retries of a write that was refused because of an entry in flight that then failed.
const REFUSAL_RETRIES_MAX: u32 = 4;
/// How long the planner waits for entries in flight before it reads the applied state.
const DRAIN_DEADLINE: Duration = Duration::from_secs(2);

pub(crate) struct Planner {
    consensus: consensus::Handle<Replica>,
    clock: Clock,
    /// For queueing retries.
    handle: WeakHandle,
    in_flight: Arc<InFlight>,
    speculative: Option<SpeculativeState>,
    /// Entries that are in the speculative state but not yet submitted, in order.
    batch: Vec<Placed>,
    /// The last entry that was submitted.
    submitted: Mark,
    /// A repair was interrupted and must be retried.
    repair_interrupted: bool,
    /// The queues are not examined again before this.
    next_left_shift_at: Instant,
    /// The last term in which the members were asked for their formats.
    format_checked_in: Option<u64>,
}

/// An entry that the speculative state has accepted.
struct Placed {
    bytes: Vec<u8>,
    /// The term and the revision in which the speculative state has it.
    assumed: Option<(u64, u64)>,
    ticket: Ticket,
    write: Write,
    since: Instant,
}

impl Planner {
    pub(crate) fn new(consensus: consensus::Handle<Replica>, clock: Clock, handle: WeakHandle) -> Planner {
        Planner {
            consensus,
            clock,
            handle,
            in_flight: Arc::default(),
            speculative: None,
            batch: Vec::new(),
            submitted: Mark::default(),
            repair_interrupted: false,
            next_left_shift_at: Instant::now(),
            format_checked_in: None,
        }
    }

    pub(crate) async fn run(&mut self, tasks: &mut Receiver) {
        // Counters start at zero, because monitoring cannot see the increase of one that appears with its first event.
        for counter in [
            "millpool_planner_overdue_total",
            "millpool_planner_panics_total",
            "millpool_solver_errors_total",
        ] {
            metrics::counter!(counter).increment(0);
        }
        let mut housekeeping = tokio::time::interval(Duration::from_millis(500));
        housekeeping.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let consensus = self.consensus.clone();
        let mut stopped = std::pin::pin!(consensus.stop_reason());
        loop {
            let due = self.batch_due(tasks.len());
            // The timer has priority: it fires rarely, and holds must expire and repairs continue under any load.
            let task = tokio::select! {
                biased;
                _ = &mut stopped => return,
                _ = housekeeping.tick() => None,
                () = at(due) => {
                    self.send().await;
                    continue;
                }
                task = tasks.next() => match task {
                    Some(task) => Some(task),
                    None => return,
                },
                // Nothing is queued and the log is idle, so waiting would gain nothing.
                _ = self.in_flight.decided(self.submitted), if due.is_some() => {
                    self.send().await;
                    continue;
                }
            };
            let housekept = task.is_none();
            // A panic in one request must not leave the leader without a planner.
            if AssertUnwindSafe(self.run_once(task)).catch_unwind().await.is_err() {
                metrics::counter!("millpool_planner_panics_total").increment(1);
                tracing::error!(
                    "the planner panicked; its current request gets no response, and it restarts"
                );
                self.speculative = None;
            }
            // However long housekeeping took, requests are served before it runs again.
            if housekept {
                housekeeping.reset();
            }
            if self.batch.len() >= batching::BATCH_MAX {
                self.send().await;
            }
            metrics::gauge!("millpool_planner_queue").set(tasks.len() as f64);
        }
    }

    async fn run_once(&mut self, task: Option<Task>) {
        match task {
            Some(task) => self.serve(task).await,
            None => self.housekeep().await,
        }

        // The speculative state remembers what is to be repaired after the raise.
        if self.is_upgrading() {
            return;
        }
        if self.speculative.as_ref().is_some_and(|speculative| speculative.needs_repair) {
            self.repair().await;
        }
        self.left_shift_queues().await;
    }

    async fn serve(&mut self, task: Task) {
        self.raise_format_first().await;
        self.set_ledger_key().await;
        match task {
            Task::Quote(_, order, answer) => {
                let _ = answer.send(self.quote(&order).await);
            }
            Task::Write(write) => self.write(*write).await,
            Task::State(_, answer) => drop(answer.send(self.state_for_search().await)),
            Task::Improve(improvement, answer) => self.improve(*improvement, answer).await,
        }
    }

    /// The speculative state. It is rebuilt from the applied state in a new term, or after an
    /// unexpected outcome.
    async fn speculative(&mut self) -> Result<&mut SpeculativeState, Failure> {
        let leadership = self.consensus.leadership();
        if !leadership.is_ready {
            self.speculative = None;
            return Err(Failure::NotLeader { leader: leadership.leader });
        }
        // An entry that commits after its deadline is no longer tracked, but has changed the applied state.
        let is_quiet = self.batch.is_empty() && self.in_flight.is_empty();
        let stale = self.speculative.as_ref().is_none_or(|speculative| {
            speculative.term != leadership.term
                || is_quiet && speculative.state.revision() != self.consensus.revision()
        });
        if stale || self.in_flight.differs.load(Ordering::Acquire) {
            return self.drained().await;
        }
        self.speculative.as_mut().ok_or(Failure::Stopped)
    }

    /// The speculative state with nothing in flight. It equals the applied state, revisions
    /// included.
    async fn drained(&mut self) -> Result<&mut SpeculativeState, Failure> {
        let leadership = self.consensus.leadership();
        if !leadership.is_ready {
            self.speculative = None;
            return Err(Failure::NotLeader { leader: leadership.leader });
        }
        if !self.drain().await {
            return Err(Failure::Overloaded);
        }
        self.in_flight.differs.store(false, Ordering::Release);
        let view = self.consensus.state();
        let applied = view.state.0.seen_at(view.revision);
        let speculative = match self.speculative.take() {
            Some(speculative) => speculative.rebase(leadership.term, applied),
            None => SpeculativeState::new(leadership.term, applied),
        };
        Ok(self.speculative.insert(speculative))
    }

    /// Waits until no entry is in flight.
    async fn drain(&mut self) -> bool {
        self.send().await;
        let all_decided = self.in_flight.decided(self.in_flight.mark());
        tokio::time::timeout(DRAIN_DEADLINE, all_decided).await.is_ok()
    }

    async fn state_for_search(&mut self) -> Result<State, Failure> {
        self.check_upgraded().await?;
        Ok(self.speculative().await?.state.clone())
    }

    async fn quote(&mut self, order: &Order) -> Result<Offers, Failure> {
        self.check_upgraded().await?;

        let now = super::local_quotes::quoted_at(self.clock);
        let speculative = self.speculative().await?;
        Ok(speculative.quote(order, now)?)
    }

    async fn write(&mut self, write: Write) {
        if let Some(first) = self.answered(&write) {
            return self.repeat_response(write, first);
        }
        if let Err(failure) = self.check_format_takes(&write).await {
            return drop(write.answer.send(Err(failure)));
        }

        let at = self.clock.now_s();
        let prepared = match &write.intent {
            Intent::Book(_) => self.tick_if_due(State::next_expiry, at).await,
            Intent::Do(command) => match **command {
                Command::Confirm { booking } => {
                    self.move_hold_online(&write.entry(at, Command::Confirm { booking })).await
                }
                Command::Arrange { .. } | Command::ChangePlan(_) => {
                    self.tick_if_due(State::next_expiry, at).await
                }
                _ => Ok(()),
            },
        };
        if let Err(failure) = prepared {
            return drop(write.answer.send(Err(failure)));
        }
        let (mark, disconnected) = (self.in_flight.mark(), self.handle.disconnected.clone());
        let logged = write.unique.as_ref().map(|_| self.consensus.status().last_log_index);
        let speculative = match self.speculative().await {
            Ok(speculative) => speculative,
            Err(failure) => return drop(write.answer.send(Err(failure))),
        };
        let term = speculative.term;

        if let Some(line) = &write.unique
            && speculative.state.answered(&write.caller, write.request.as_ref()).is_none()
        {
            // An entry that is past its deadline is not in the speculative state, but may still
            // book this line.
            if logged > Some(speculative.state.revision()) {
                return drop(write.answer.send(Err(Failure::Overloaded)));
            }
            if let Err(refusal) = speculative.state.check_unique_reference(&write.caller.id, line) {
                return self.refuse(refusal, write, mark, term);
            }
        }

        let entry = match &write.intent {
            Intent::Do(command) => {
                speculative.execute(write.entry(at, Command::clone(command)), &disconnected.in_term(term))
            }
            Intent::Book(wanted) => match speculative.state.answered(&write.caller, write.request.as_ref()) {
                // A retry whose first attempt is still in flight submits the same placement. The log returns the first
                // response, or books it now if the first attempt failed.
                Some(Ok((first, _))) if !first.lots().is_empty() => {
                    speculative.accept(write.entry(at, wanted.at_places_of(&first.lots()[0])))
                }
                _ => speculative.book(wanted, at, &write),
            },
        };
        match entry {
            Ok(entry) => self.submit(&entry, write),
            // Not a refusal yet: the slow path comes next.
            Err(refusal) if write.accepts != Accepts::Any && search::may_overcome(&refusal) => {
                drop(write.answer.send(Err(refusal.into())));
            }
            Err(refusal) => self.refuse(refusal, write, mark, term),
        }
    }

    /// Moves a hold away from offline plants before it is confirmed, where possible. Held work is on no dispatch list, so they
    /// would not learn of it.
    async fn move_hold_online(&mut self, confirmation: &Entry) -> Result<(), Failure> {
        // One lot at a time.
        for _ in 0..millpool_alliance::arrange::ALL_LOTS_MAX {
            if self.speculative().await?.confirmed_offline(confirmation).is_none() {
                break;
            }
            self.tick_if_due(State::next_expiry, confirmation.at).await?;
            // A plan entry names the revision that it was computed from.
            let disconnected = self.handle.disconnected.clone();
            let speculative = self.drained().await?;
            let Some(entry) = speculative.entry_before(confirmation, &disconnected.in_term(speculative.term))
            else {
                break;
            };
            if self.commit(entry).await.is_err() {
                break;
            }
            self.drained().await?;
        }
        Ok(())
    }

    /// The first response to a repeated request, if it is applied.
    fn answered(&self, write: &Write) -> Option<Result<Arc<Outcome>, Refusal>> {
        let first =
            self.consensus.with_view(|view| view.state.0.answered(&write.caller, write.request.as_ref()))?;
        Some(first.map(|(reply, revision)| {
            Arc::new(Outcome { result: Ok(reply), revision, changes: Default::default() })
        }))
    }

    /// Responds to a repeated request after confirming leadership.
    fn repeat_response(&self, write: Write, first: Result<Arc<Outcome>, Refusal>) {
        let term = self.consensus.leadership().term;
        tokio::spawn(respond_as_leader(self.consensus.clone(), write, first, term));
    }

    /// Refuses a write once the entries in flight at the refusal are decided and leadership is confirmed, because a deposed
    /// leader's refusal may be stale. If one of those entries had an unexpected outcome, the write is retried.
    fn refuse(&self, refusal: Refusal, mut write: Write, mark: Mark, term: u64) {
        metrics::counter!("millpool_refusals_total", "reason" => refusal.reason.code()).increment(1);
        let (in_flight, handle) = (self.in_flight.clone(), self.handle.clone());
        let consensus = self.consensus.clone();
        tokio::spawn(async move {
            let as_expected = in_flight.decided(mark).await;
            if !as_expected && write.refusal_retries < REFUSAL_RETRIES_MAX {
                write.refusal_retries += 1;
                return handle.retry(write, Err(Failure::Refused(refusal)));
            }
            respond_as_leader(consensus, write, Err(refusal), term).await;
        });
    }

    /// Adds an entry that the speculative state has accepted to the batch.
    fn submit(&mut self, entry: &Entry, mut write: Write) {
        // The speculative state already includes this entry, and so has the format to encode it in.
        let format =
            self.speculative.as_ref().map_or_else(Format::default, |speculative| speculative.state.format());
        let bytes = wire::command::encode_by(entry, write.actor.as_deref(), format);
        if planted(Bug::AnsweredBeforeCommit) {
            write = self.respond_before_commit(entry, write);
        }
        let assumed =
            self.speculative.as_ref().map(|speculative| (speculative.term, speculative.state.revision()));
        let ticket = self.in_flight.begin();
        self.batch.push(Placed { bytes, assumed, ticket, write, since: Instant::now() });
    }

    /// Submits the batch in order, and arranges for the responses.
    async fn send(&mut self) {
        self.submitted = self.in_flight.mark();
        for Placed { bytes, assumed, ticket, write, .. } in std::mem::take(&mut self.batch) {
            let pending = self.consensus.submit(bytes.into(), assumed.map(|(term, _)| term)).await;
            let revision = assumed.map(|(_, revision)| revision);
            self.respond_when_applied(pending, revision, ticket, write);
        }
    }

    /// Responds when an entry is applied, or retries a booking whose placement was refused.
    fn respond_when_applied(
        &self,
        pending: Result<impl Future<Output = Committed> + Send + 'static, ProposeError>,
        assumed: Option<u64>,
        mut ticket: Ticket,
        mut write: Write,
    ) {
        let handle = self.handle.clone();
        tokio::spawn(async move {
            let outcome = match pending {
                Ok(pending) => pending.await,
                Err(error) => Err(error),
            };
            ticket.as_expected = matches!(
                &outcome,
                Ok(committed) if committed.reply.result.is_ok() && Some(committed.revision) == assumed
            );
            drop(ticket);
            let answer = match outcome.map(|committed| committed.reply) {
                Ok(outcome) => match &outcome.result {
                    Ok(_) => Ok(outcome),
                    Err(refusal) => Err(Failure::Refused(refusal.clone())),
                },
                Err(error) => Err(failure_of(error)),
            };
            let lost_its_place = matches!(
                &answer,
                Err(Failure::Refused(r)) if matches!(r.reason, Reason::PlacementConflict | Reason::PromiseWorsened)
            );
            let again = lost_its_place
                && matches!(write.intent, Intent::Book(_))
                && write.placement_retries < PLACEMENT_RETRIES_MAX;
            if again {
                write.placement_retries += 1;
                metrics::counter!("millpool_bookings_placed_anew_total").increment(1);
                handle.retry(write, answer);
            } else {
                let _ = write.answer.send(answer);
            }
        });
    }

    /// Responds from the speculative state, for the injected [`Bug::AnsweredBeforeCommit`].
    fn respond_before_commit(&self, entry: &Entry, mut write: Write) -> Write {
        let known = self
            .speculative
            .as_ref()
            .and_then(|speculative| speculative.state.answered(&entry.caller, entry.request.as_ref()));
        if let Some(Ok((reply, revision))) = known {
            let (nobody, _) = oneshot::channel();
            let outcome = Outcome { result: Ok(reply), revision, changes: Default::default() };
            let _ = std::mem::replace(&mut write.answer, nobody).send(Ok(Arc::new(outcome)));
        }
        write
    }

    /// Commits an improved plan if it still holds and is still better.
    async fn improve(&mut self, improvement: Improvement, answer: Responder<Improved>) {
        let moved = improvement.moves.len() as u32;
        match self.improved(improvement).await {
            Err(failure) => drop(answer.send(Err(failure))),
            Ok((committed, undisturbed)) => drop(tokio::spawn(async move {
                let outcome = committed.await.unwrap_or(Err(Failure::Unknown));
                let improved = outcome.map(|o| Improved { moved, plan_revision: o.revision, undisturbed });
                let _ = answer.send(improved);
            })),
        }
    }

    async fn improved(&mut self, improvement: Improvement) -> Result<(Pending, bool), Failure> {
        self.check_upgraded().await?;

        let at = self.clock.now_s();
        self.tick_if_due(State::next_expiry, at).await?;
        let disconnected = self.handle.disconnected.clone();
        let speculative = self.drained().await?;
        let undisturbed = speculative.state.plan_revision() == improvement.plan_revision;
        let mut moves = improvement.moves;
        reachable::check_untouched(
            view::View::of(&speculative.state),
            &disconnected.in_term(speculative.term),
            &moves,
        )?;
        if planted(Bug::PlanSpoilt) {
            moves.iter_mut().for_each(|m| m.start -= 3600);
        }
        if planted(Bug::PlanDelayed) {
            moves.iter_mut().for_each(|m| m.start += 86_400);
        }
        let entry = speculative.plan_entry(PlanKind::Optimisation, moves, improvement.figures, at);
        speculative.improve(&entry)?;
        Ok((self.propose(entry).await, undisturbed))
    }

    /// Applies and submits an entry of the planner's own.
    async fn commit(&mut self, entry: Entry) -> Result<Pending, Failure> {
        self.speculative().await?.apply(&entry)?;
        Ok(self.propose(entry).await)
    }

    /// Submits an entry of the planner's own that the speculative state has.
    async fn propose(&mut self, entry: Entry) -> Pending {
        let (answer, answered) = oneshot::channel();
        let intent = Intent::Do(Box::new(entry.command.clone()));
        let caller = entry.caller.clone();
        let write = Write {
            actor: None,
            caller,
            request: None,
            intent,
            unique: None,
            is_balanced: false,
            accepts: Accepts::Any,
            placement_retries: 0,
            refusal_retries: 0,
            answer,
        };
        self.submit(&entry, write);
        self.send().await;
        answered
    }

    /// Expires holds, purges closed bookings, and retries displaced work that is still unscheduled.
    async fn housekeep(&mut self) {
        self.set_ledger_key().await;
        let at = self.clock.now_s();
        let interrupted = self.repair_interrupted;
        let is_upgrading = self.is_upgrading();
        let Ok(speculative) = self.speculative().await else { return };
        speculative.note_lapsed_starts(at);
        let waiting = !is_upgrading && (interrupted || speculative.wants_repair_again(at));
        if let Err(failure) = self.tick_if_due(State::next_due, at).await {
            tracing::warn!(%failure, "expiring holds or purging closed bookings failed");
        }
        if waiting {
            self.repair().await;
        }
    }

    /// Commits a tick if something is due. A hold that expired within a booking's or a plan's entry would change the schedules
    /// that the entry was computed from.
    async fn tick_if_due(&mut self, next: fn(&State) -> Option<i64>, at: i64) -> Result<(), Failure> {
        if next(&self.speculative().await?.state).is_some_and(|due| due <= at) {
            let entry = Entry { at, caller: operator(), request: None, command: Command::Tick };
            self.commit(entry).await?;
        }
        Ok(())
    }

    /// Commits a tick if anything has expired.
    async fn expire_due(&mut self, at: i64) -> Result<(), Failure> {
        self.tick_if_due(State::next_expiry, at).await
    }
}

/// Sleeps until `due`, or for ever if there is none.
async fn at(due: Option<Instant>) {
    match due {
        Some(due) => tokio::time::sleep_until(due).await,
        None => std::future::pending().await,
    }
}

/// The outcome of a submitted entry.
type Committed = Result<consensus::Committed<Arc<Outcome>>, ProposeError>;

/// The response to one of the planner's own entries.
type Pending = oneshot::Receiver<Result<Arc<Outcome>, Failure>>;

/// Responds after confirming that this node is still the leader in `term`. A linearizable read is not enough: a deposed leader
/// can make one through its successor, while its own conclusion is stale.
async fn respond_as_leader(
    consensus: consensus::Handle<Replica>,
    write: Write,
    answer: Result<Arc<Outcome>, Refusal>,
    term: u64,
) {
    let read = consensus.linearize().await;
    let leadership = consensus.leadership();
    let answer = match read {
        Ok(_) if leadership.is_ready && leadership.term == term => answer.map_err(Failure::Refused),
        _ => Err(Failure::NotLeader { leader: leadership.leader }),
    };
    let _ = write.answer.send(answer);
}

fn failure_of(error: ProposeError) -> Failure {
    match error {
        ProposeError::NotLeader { leader } => Failure::NotLeader { leader },
        ProposeError::Unknown { .. } => Failure::Unknown,
        ProposeError::Overloaded { .. } => Failure::Overloaded,
        ProposeError::TooLarge { bytes, bytes_max } => Failure::Refused(Refusal::of_field(
            Reason::InvalidField,
            "request",
            format!("{bytes} bytes as a log entry"),
            msg!("accepted-entry-bytes", "at most {bytes_max} bytes", bytes_max),
        )),
        ProposeError::Stopped(_) => Failure::Stopped,
    }
}
