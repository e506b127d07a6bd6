//! Remote command processor: checks commands in order, persists each decision, calls the adapter and reports the result.
//!
//! There is one task per plant. Its checkpoint in the outbox holds the commands seen and pending, unused start permissions
//! ([`grants`]), each job's program ([`programs`]) and the jobs that it stored ([`finished`]).

mod finished;
mod grants;
mod programs;

use crate::consent::{CONSENT_MAX, Consent, ConsentScope, Consents, Rule};
use crate::guard::{AdmissionContext, Guard, Refused};
use crate::permit::{Admitted, lock};
use crate::quarantine::{Quarantine, Supply};
use crate::{Action, CommandRequest, Line};
use bytes::Bytes;
use futures::future::BoxFuture;
use grants::{Grant, Revoking};
use millpool_agent_core::clock::Clock;
use millpool_agent_core::command::{Answer, CommandOutcome, MachineCommand, Permit};
use millpool_agent_core::dispatch::StoredList;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::health::Health;
use millpool_agent_core::outbox::{Checkpoint, Entry, Outbox, OutboxError};
use millpool_agent_core::program::{JobPrograms, Program, RequestedProgram};
use millpool_agent_core::text::{self, typed};
use millpool_agent_core::verb::Verb;
use millpool_agent_core::versioned;
use millpool_messages::{Message, msg};
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{AgentEvent, Interlock, RemoteAnswered, RemoteOutcome, RemoteVerdict};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// The checkpoint's key. No machine id contains a colon.
pub const MARK: &str = "remote:";
/// Messages that wait.
pub const WAITING_MAX: usize = 64;
/// Whether a lease or a session is lost is looked at this often.
const TICK: Duration = Duration::from_millis(250);
/// Wait for an adapter beyond a command's deadline, after which the outcome is unknown.
const ANSWER_GRACE: Duration = Duration::from_secs(20);
/// Timeout of a program download.
const WORK_WITHIN: Duration = Duration::from_secs(600);
/// Polling interval for machine responses during shutdown.
const ANSWERS_EVERY: Duration = Duration::from_millis(20);
/// Wait for outstanding responses during shutdown.
const LAST_ANSWERS_WITHIN: Duration = Duration::from_secs(1);
/// Time for revoking start permissions during shutdown. It allows a second attempt on a busy machine.
const STOP_WITHIN: Duration = Duration::from_secs(6);
/// Commands that are being carried out; beyond these no program is fetched.
const WORKS_MAX: usize = 8;

/// An input to the task.
#[derive(Debug)]
pub enum Input {
    /// A command.
    Asked(Box<CommandRequest>),
    /// A person agrees that a machine moves.
    Consent {
        /// The machine.
        machine_id: String,
        /// `BOOKING/OPERATION`; whatever the buyer asks whose session is open, where none is named.
        job: Option<String>,
        /// For so long.
        within: Duration,
        /// The person.
        by: String,
        /// Receives the confirmation or the error.
        answer: oneshot::Sender<Result<Message, Message>>,
    },
    /// A person withdraws consent.
    Withdraw {
        /// The machine.
        machine_id: String,
        /// The person.
        by: String,
        /// Receives the confirmation or the error.
        answer: oneshot::Sender<Result<Message, Message>>,
    },
    /// A person releases or discards a quarantined program.
    Program {
        /// The machine.
        machine_id: String,
        /// The program.
        program: Program,
        /// True to release, false to discard.
        release: bool,
        /// The person.
        by: String,
        /// Receives the confirmation or the error.
        answer: oneshot::Sender<Result<Message, Message>>,
    },
}

/// A machine that can be commanded.
#[derive(Clone, Debug)]
pub struct MachineHandle {
    /// The channel to its adapter; closed if the machine takes only programs.
    pub bids: mpsc::Sender<MachineCommand>,
    /// What the plant allows.
    pub rule: Rule,
}

impl MachineHandle {
    fn takes_commands(&self) -> bool {
        !self.bids.is_closed()
    }
}

/// What is remembered through a restart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct Memory {
    guard: Guard,
    /// Commands that are with a machine, and not answered: (session, number, machine).
    pending: Vec<(u64, u32, String)>,
    /// Start permissions that were given and may not be used up.
    granted: BTreeSet<Grant>,
    /// Machines whose standing rules are suspended until the next consent.
    withdrawn: BTreeSet<String>,
    /// Each job's program.
    rests: JobPrograms,
    /// Jobs that were stored remotely, and were not taken off their machine's list: (machine, job).
    stored: BTreeSet<(String, String)>,
}

/// The options of the task.
pub struct Options {
    /// The plant, for the log.
    pub plant_id: String,
    /// Its clock.
    pub clock: Clock,
    /// The destination of outcomes.
    pub outbox: Outbox,
    /// The dispatch list.
    pub kept: watch::Receiver<Arc<StoredList>>,
    /// The connection to the coordinator.
    pub line: watch::Receiver<Line>,
    /// The machines that can be commanded, and that the plant allows to be.
    pub hands: BTreeMap<String, MachineHandle>,
    /// Channels to all controllable machines, for revocations. The configuration may have allowed more when a permission was
    /// given.
    pub ways: BTreeMap<String, mpsc::Sender<MachineCommand>>,
    /// Where programs wait.
    pub quarantine: Quarantine,
    /// The source of programs; `None` while disconnected.
    pub supply: watch::Receiver<Option<Arc<dyn Supply>>>,
    /// The machines' current states.
    pub health: Health,
    /// Where their files are read.
    pub environment: Environment,
    /// A guard that is left out, to show that it is needed.
    #[cfg(test)]
    pub omitted: Option<Omitted>,
}

/// A safeguard that this crate's tests disable to show that it is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Omitted {
    /// A check of the guard's.
    Check(Refused),
    /// Persisting a command before the call.
    Memory,
    /// Consent.
    Consent,
    /// Interlocks; the adapter's.
    Interlocks,
    /// The adapter's final check before the call.
    LastLook,
    /// Revoking unused start permissions.
    TakeBack,
    /// Retrying a failed revocation.
    TryAgain,
    /// Verifying a download's hash.
    ContentHash,
    /// A program that is in use is not replaced.
    InUse,
    /// Verifying a job's program before the call.
    Pinned,
    /// The adapter's refusal to change a job that may start.
    Allowed,
}

/// Processes commands until `stop`.
pub fn run(
    mut options: Options,
    mut incoming: mpsc::Receiver<Input>,
    stop: CancellationToken,
) -> BoxFuture<'static, Result<(), OutboxError>> {
    Box::pin(async move {
        let mark = options.outbox.mark(MARK).unwrap_or_else(|| Bytes::from_static(b"{}"));
        let read = versioned::from_json(&mark);
        let unread = read.is_err().then_some(mark);
        if let Err(error) = &read {
            // Without the checkpoint, any command could be a duplicate.
            options.health.add_fault(Fault::new(
                "remote_checkpoint_unreadable",
                msg!(
                    "remote-checkpoint-unreadable",
                    "remote operation is off, because its checkpoint cannot be used: {error}",
                    error = error.message()
                ),
                msg!(
                    "remote-checkpoint-remedy",
                    "run the release that wrote it; the checkpoint stays in the outbox"
                ),
            ));
            options.hands.clear();
        }
        let (memory, now): (Memory, _) = (read.unwrap_or_default(), Instant::now());
        let mut remote = Remote {
            consents: Arc::new(Mutex::new(Consents::new(memory.withdrawn.clone()))),
            // Whether those before the restart were answered is not remembered.
            unanswered: memory.granted.iter().map(|grant| (grant.clone(), now)).collect(),
            memory,
            unread,
            options,
            answers: JoinSet::new(),
            revoking: BTreeMap::new(),
            clearing: JoinSet::new(),
            look_at: now,
            stopping: false,
        };
        #[cfg(test)]
        if let Some(Omitted::Check(check)) = remote.options.omitted {
            remote.memory.guard.without = Some(check);
        }
        let served = remote.serve(&mut incoming, &stop).await;
        let finished = remote.finish().await;
        served.and(finished)
    })
}

struct Remote {
    options: Options,
    memory: Memory,
    /// An unreadable checkpoint, which is preserved.
    unread: Option<Bytes>,
    consents: Arc<Mutex<Consents>>,
    /// What machines answer: the command, by whose consent, the answer.
    answers: JoinSet<(CommandRequest, Option<Message>, Answer)>,
    /// Unconfirmed start permissions that a machine may still apply, with the time of the call.
    unanswered: BTreeMap<Grant, Instant>,
    /// Permissions that are being revoked.
    revoking: BTreeMap<Grant, Revoking>,
    /// Tasks that clear finished jobs, and return those cleared.
    clearing: JoinSet<Vec<(String, String)>>,
    /// The next check for finished jobs.
    look_at: Instant,
    /// The agent is stopping and cannot revoke permissions later.
    stopping: bool,
}

impl Remote {
    /// Serves inputs until `stop` or an outbox failure.
    async fn serve(
        &mut self,
        incoming: &mut mpsc::Receiver<Input>,
        stop: &CancellationToken,
    ) -> Result<(), OutboxError> {
        self.report_interrupted().await?;
        self.log_irrevocable();
        let mut tick = tokio::time::interval(TICK);
        loop {
            tokio::select! {
                // Results and revocations take priority over new commands.
                biased;
                () = stop.cancelled() => return Ok(()),
                Some(answered) = self.answers.join_next() => match answered {
                    Ok((asked, consent, answer)) => self.take(&asked, consent, answer).await?,
                    Err(died) => tracing::error!(%died, "a remote command's result was lost"),
                },
                _ = tick.tick() => {
                    self.revoke_lost().await?;
                    self.clear_finished().await?;
                }
                Some(incoming) = incoming.recv() => self.handle_input(incoming).await?,
            }
        }
    }

    async fn handle_input(&mut self, incoming: Input) -> Result<(), OutboxError> {
        match incoming {
            Input::Asked(asked) => self.ask(*asked).await?,
            Input::Consent { machine_id, job, within, by, answer } => {
                let said = self.consent(machine_id, job, within, by);
                self.keep(Vec::new()).await?;
                // The caller may have gone.
                let _ = answer.send(said);
            }
            Input::Withdraw { machine_id, by, answer } => {
                let said = self.withdraw(&machine_id, &by);
                // The disk may be slow, and the machine must not start meanwhile.
                self.revoke_lost().await?;
                self.keep(Vec::new()).await?;
                let _ = answer.send(said);
            }
            Input::Program { machine_id, program, release, by, answer } => {
                tracing::info!(plant = self.options.plant_id, machine = machine_id, %program, release, by,
                    "releasing or discarding a quarantined program");
                let moving = self.move_program(machine_id, program, release, None);
                tokio::spawn(async move {
                    let _ = answer.send(moving.await);
                });
            }
        }
        Ok(())
    }

    fn consent(
        &mut self,
        machine_id: String,
        job: Option<String>,
        within: Duration,
        by: String,
    ) -> Result<Message, Message> {
        // Consent does not depend on the adapter being up.
        let adapter = self.options.ways.get(&machine_id);
        let can_move = |hand: &MachineHandle| {
            hand.takes_commands() || adapter.is_some_and(|it| it.same_channel(&hand.bids))
        };
        if !self.options.hands.get(&machine_id).is_some_and(can_move) {
            return Err(Refused::Machine.message());
        }
        if within.is_zero() || within > CONSENT_MAX {
            let hours = CONSENT_MAX.as_secs() / 3600;
            return Err(msg!(
                "remote-consent-duration",
                "for = {within_s} s: expected 1 s to {hours} h",
                within_s = within.as_secs(),
                hours
            ));
        }
        let (what, to) = match (job, self.holder(&machine_id)) {
            (Some(job), _) => (text::job(&job), ConsentScope::Job(job)),
            (None, Some(holder)) => {
                (msg!("remote-any-request", "any request of {holder}", holder), ConsentScope::Holder(holder))
            }
            (None, None) => {
                return Err(msg!(
                    "remote-consent-needs-operation",
                    "operation = none: expected BOOKING/OPERATION, because {machine_id} has no open session",
                    machine_id
                ));
            }
        };
        tracing::info!(
            plant = self.options.plant_id,
            machine = machine_id,
            what = what.english(),
            by,
            "the plant gave consent to machine motion"
        );
        let minutes = within.as_secs().div_ceil(60);
        let mut consents = lock(&self.consents);
        let again = consents.give(Consent { machine_id, to, until: Instant::now() + within, by });
        self.memory.withdrawn = consents.withdrawn().clone();
        let rule = if again {
            msg!("remote-standing-rule-restored", "; its standing rule applies again")
        } else {
            Message::verbatim("")
        };
        Ok(msg!(
            "remote-consent-given",
            "for {minutes} minutes the machine may be started for {what}{rule}",
            minutes,
            what,
            rule
        ))
    }

    fn withdraw(&mut self, machine_id: &str, by: &str) -> Result<Message, Message> {
        tracing::info!(
            plant = self.options.plant_id,
            machine = machine_id,
            by,
            "the plant withdrew its consent"
        );
        let rule = self.options.hands.get(machine_id).map(|hand| hand.rule.clone()).unwrap_or_default();
        let mut consents = lock(&self.consents);
        let had_agreed = consents.withdraw(machine_id, &rule);
        self.memory.withdrawn = consents.withdrawn().clone();
        match had_agreed {
            true => Ok(msg!(
                "remote-consent-withdrawn",
                "consent withdrawn; commands that move the machine are rejected until you give consent again"
            )),
            false => Err(msg!("remote-nothing-to-withdraw", "there is no consent to withdraw")),
        }
    }

    /// Whose session is open on a machine.
    fn holder(&self, machine_id: &str) -> Option<String> {
        let line = self.options.line.borrow();
        let sessions = line.sessions.iter().filter(|session| session.machine_id == machine_id);
        sessions.max_by_key(|session| session.epoch).map(|session| session.holder.clone())
    }

    /// Checks admission and consent. The adapter then checks the interlocks.
    async fn ask(&mut self, asked: CommandRequest) -> Result<(), OutboxError> {
        if let Err(refused) = self.admit(&asked) {
            return self.refuse(&asked, refused).await;
        }
        let Some(hand) = self.options.hands.get(&asked.machine_id).cloned() else { return Ok(()) };
        match asked.act.clone() {
            Action::Machine(..) if !hand.takes_commands() => {
                let why = msg!(
                    "remote-programs-only",
                    "this machine only receives programs; a person at the plant loads and starts them"
                );
                self.report(&asked, None, Answer::not_asked(why)).await
            }
            Action::Machine(verb, wanted) => self.call_machine(asked, verb, wanted, &hand).await,
            Action::Put(program, bytes) => self.put(asked, program, bytes).await,
            Action::Release(program) => {
                let moving = self.move_program(asked.machine_id.clone(), program, true, None);
                self.work(asked, moving).await
            }
            Action::Discard(program) => {
                let holder = (!asked.is_by_the_plant()).then(|| asked.holder.clone());
                let moving = self.move_program(asked.machine_id.clone(), program, false, holder);
                self.work(asked, moving).await
            }
            Action::Consent(within) => {
                let (machine_id, job, by) = (asked.machine_id.clone(), asked.job(), asked.by.clone());
                let said = self.consent(machine_id, Some(job), within, by);
                self.report(&asked, Some(Message::verbatim(&asked.by)), done(said)).await
            }
            Action::Withdraw => {
                let said = self.withdraw(&asked.machine_id, &asked.by);
                self.revoke_lost().await?;
                self.report(&asked, None, done(said)).await
            }
        }
    }

    /// Runs a command that does not call the machine, in the background.
    async fn work(
        &mut self,
        asked: CommandRequest,
        work: impl Future<Output = Result<Message, Message>> + Send + 'static,
    ) -> Result<(), OutboxError> {
        self.memory.pending.push((asked.epoch, asked.nonce, asked.machine_id.clone()));
        self.keep(Vec::new()).await?;
        self.answers.spawn(async move {
            let answer = match tokio::time::timeout(WORK_WITHIN, work).await {
                Ok(said) => done(said),
                Err(_) => Answer::not_asked(msg!(
                    "remote-timed-out",
                    "timed out after {timeout_s}s",
                    timeout_s = WORK_WITHIN.as_secs()
                )),
            };
            (asked, None, answer)
        });
        Ok(())
    }

    /// Calls the machine, if the plant consents and the job's program is known.
    async fn call_machine(
        &mut self,
        asked: CommandRequest,
        verb: Verb,
        wanted: Option<RequestedProgram>,
        hand: &MachineHandle,
    ) -> Result<(), OutboxError> {
        let permit = self.permit(&asked, &hand.rule);
        let consent = permit.consent();
        if consent.is_none() && permit.needs_consent() {
            let why = msg!("remote-no-consent", "the plant has not given consent to machine motion");
            return self.report(&asked, None, Answer::not_asked(why)).await;
        }
        let pinned = match self.pinned(&asked, verb, wanted.as_ref(), hand) {
            Ok(pinned) => pinned,
            Err(why) => return self.report(&asked, None, Answer::not_asked(why)).await,
        };
        self.memory.pending.push((asked.epoch, asked.nonce, asked.machine_id.clone()));
        if verb == Verb::Start {
            // Record the permission before the call, so that it can be revoked even if the outcome is lost.
            self.memory.granted.insert(Grant::by(&asked));
            self.unanswered.insert(Grant::by(&asked), Instant::now());
        }
        if verb.changes_program() {
            // The job's program is unknown until the response. A later release under this name is looked up when needed.
            let sha256 = pinned.as_ref().map(|pinned| pinned.program.sha256);
            let on = wanted.clone().map(|wanted| RequestedProgram { sha256, ..wanted });
            self.memory.rests.begin(&asked.machine_id, &asked.job(), asked.id(), on);
        }
        if !self.omits(Omitted::Memory) {
            self.keep(Vec::new()).await?;
        }
        let consent = consent.filter(|_| verb.moves());
        let items = self.options.kept.borrow().items_of(&asked.machine_id);
        let item = items.iter().find(|item| job_of(&item.booking_id, item.operation) == asked.job());
        let (answer, answered) = oneshot::channel();
        let bid = MachineCommand {
            machine_id: asked.machine_id.clone(),
            verb,
            job: asked.job(),
            program: wanted.map(|wanted| wanted.name).unwrap_or_default(),
            pinned: pinned.filter(|_| !self.omits(Omitted::Pinned)),
            planned_ms: item.map(|item| (item.start_s.saturating_mul(1000), item.end_s.saturating_mul(1000))),
            permit,
            answer,
        };
        self.send_to_adapter(asked, consent, bid, answered, hand);
        Ok(())
    }

    fn admit(&mut self, asked: &CommandRequest) -> Result<(), Refused> {
        let items = self.options.kept.borrow().items_of(&asked.machine_id);
        let line = self.options.line.borrow();
        let hand = self.options.hands.get(&asked.machine_id);
        let known = AdmissionContext {
            now: Instant::now(),
            now_ms: self.options.clock.now_ms(),
            alive: line.alive,
            commanded: hand.is_some(),
            from_afar: hand.is_some_and(|hand| hand.rule.from_afar),
            sessions: &line.sessions,
            items: &items,
        };
        self.memory.guard.admit(asked, &known)
    }

    fn permit(&self, asked: &CommandRequest, rule: &Rule) -> Permit {
        Permit::admitted(Admitted {
            asked: asked.clone(),
            needs_consent: asked.act.moves() && !self.omits(Omitted::Consent),
            rule: rule.clone(),
            clock: self.options.clock,
            guard: self.memory.guard.clone(),
            line: self.options.line.clone(),
            kept: self.options.kept.clone(),
            consents: self.consents.clone(),
        })
    }

    async fn refuse(&mut self, asked: &CommandRequest, refused: Refused) -> Result<(), OutboxError> {
        metrics::counter!("millpool_agent_remote_refused_total", "why" => format!("{refused:?}"))
            .increment(1);
        tracing::warn!(plant = self.options.plant_id, ?asked, why = %refused, "remote command rejected");
        match refused {
            // Only the original gets an outcome.
            Refused::Repeated => Ok(()),
            refused => self.report(asked, None, Answer::not_asked(refused.message())).await,
        }
    }

    #[cfg(test)]
    fn omits(&self, what: Omitted) -> bool {
        self.options.omitted == Some(what)
    }

    #[cfg(not(test))]
    fn omits(&self, _: Omitted) -> bool {
        false
    }

    /// Hands a command to its machine's adapter, and waits for the answer aside.
    fn send_to_adapter(
        &mut self,
        asked: CommandRequest,
        consent: Option<Message>,
        bid: MachineCommand,
        answered: oneshot::Receiver<Answer>,
        hand: &MachineHandle,
    ) {
        let deadline = asked.deadline().unwrap_or_else(Instant::now);
        let taken = hand.bids.try_send(bid).is_ok();
        self.answers.spawn(async move {
            let no_answer = |why| Answer { interlocks: Vec::new(), came: CommandOutcome::NoAnswer(why) };
            let answer = match tokio::time::timeout_at(deadline + ANSWER_GRACE, answered).await {
                Ok(Ok(answer)) => answer,
                _ if !taken => Answer::not_asked(msg!(
                    "remote-queue-full",
                    "too many commands are queued for the machine"
                )),
                Ok(Err(_)) => no_answer(msg!(
                    "remote-adapter-stopped",
                    "the machine's adapter stopped during the command"
                )),
                Err(_) => no_answer(msg!("remote-adapter-timeout", "the machine's adapter did not respond")),
            };
            (asked, consent, answer)
        });
    }

    /// Processes an admitted command's result.
    async fn take(
        &mut self,
        asked: &CommandRequest,
        consent: Option<Message>,
        answer: Answer,
    ) -> Result<(), OutboxError> {
        self.update_grants(asked, &answer.came);
        self.update_job_program(asked, &answer.came);
        self.update_stored_jobs(asked, &answer.came);
        self.memory.pending.retain(|(epoch, nonce, _)| (*epoch, *nonce) != (asked.epoch, asked.nonce));
        self.report(asked, consent, answer).await
    }

    /// Reports an outcome together with the new checkpoint.
    async fn report(
        &mut self,
        asked: &CommandRequest,
        consent: Option<Message>,
        answer: Answer,
    ) -> Result<(), OutboxError> {
        let outcome = self.outcome(consent, answer);
        tracing::info!(plant = self.options.plant_id, machine = asked.machine_id, session = asked.epoch,
            nonce = asked.nonce, verb = asked.act.name(), by = asked.by, verdict = ?outcome.verdict(),
            words = outcome.words, "remote command completed");
        metrics::counter!("millpool_agent_remote_commands_total", "verdict" => format!("{:?}", outcome.verdict()))
            .increment(1);
        let event = self.event(&asked.machine_id, asked.id(), outcome, false);
        self.keep(vec![event]).await
    }

    fn outcome(&self, consent: Option<Message>, answer: Answer) -> RemoteOutcome {
        let (verdict, words, return_status) = match answer.came {
            CommandOutcome::NotAsked(why) => (RemoteVerdict::Refused, why, 0),
            CommandOutcome::Answered { done: true, status, words } => (RemoteVerdict::Done, words, status),
            CommandOutcome::Done(words) => (RemoteVerdict::Done, words, 0),
            CommandOutcome::Answered { done: false, status, words } => {
                (RemoteVerdict::Rejected, words, status)
            }
            CommandOutcome::Rejected(why) | CommandOutcome::Spent(why) => (RemoteVerdict::Rejected, why, 0),
            CommandOutcome::NoAnswer(why) => (RemoteVerdict::Unknown, why, 0),
        };
        let locks = answer.interlocks.into_iter();
        let locks = locks.map(|lock| Interlock {
            name: lock.name.to_owned(),
            holds: lock.holds,
            seen: lock.seen.to_string(),
            typed_seen: Some((&lock.seen).into()),
        });
        RemoteOutcome {
            verdict: verdict.into(),
            at_s: self.options.clock.now_ms().div_euclid(1000),
            words: text::cut(words.english(), 500).to_owned(),
            typed_words: typed(&words),
            typed_consent: consent.as_ref().and_then(typed),
            consent: consent.as_ref().map(Message::to_string).unwrap_or_default(),
            interlocks: locks.collect(),
            return_status,
        }
    }

    fn event(
        &self,
        machine_id: &str,
        (epoch, nonce): (u64, u32),
        outcome: RemoteOutcome,
        taken_back: bool,
    ) -> AgentEvent {
        let (session_id, outcome) = (format!("s{epoch:06}"), Some(outcome));
        AgentEvent {
            seq: 0,
            at_ms: self.options.clock.now_ms(),
            machine_id: machine_id.to_owned(),
            what: Some(What::RemoteAnswered(RemoteAnswered { session_id, nonce, outcome, taken_back })),
        }
    }

    async fn keep(&self, events: Vec<AgentEvent>) -> Result<(), OutboxError> {
        let state = || versioned::to_json(&self.memory).into();
        let mark = Checkpoint { key: MARK.to_owned(), state: self.unread.clone().unwrap_or_else(state) };
        self.options.outbox.append(Entry { events, mark: Some(mark) }).await
    }

    /// Reports an unknown outcome for commands that were pending when the agent stopped.
    async fn report_interrupted(&mut self) -> Result<(), OutboxError> {
        let forgotten = std::mem::take(&mut self.memory.pending);
        let events = forgotten.into_iter().map(|(epoch, nonce, machine_id)| {
            let why = msg!("remote-agent-restarted", "the agent restarted during the command");
            let answer = Answer { interlocks: Vec::new(), came: CommandOutcome::NoAnswer(why) };
            self.event(&machine_id, (epoch, nonce), self.outcome(None, answer), false)
        });
        let events: Vec<_> = events.collect();
        if events.is_empty() { Ok(()) } else { self.keep(events).await }
    }

    /// Revokes unused permissions, even if the outbox has failed, and briefly waits for outstanding results. The rest are
    /// reported after the next start.
    async fn finish(mut self) -> Result<(), OutboxError> {
        self.stopping = true;
        let (stops, told_until) = (Instant::now() + STOP_WITHIN, Instant::now() + LAST_ANSWERS_WITHIN);
        let mut kept = Ok(());
        loop {
            kept = kept.and(self.revoke_lost().await);
            while let Some(answered) = self.answers.try_join_next() {
                if let Ok((asked, consent, answer)) = answered {
                    kept = kept.and(self.take(&asked, consent, answer).await);
                }
            }
            let now = Instant::now();
            if self.revoking.is_empty() && (self.answers.is_empty() || now >= told_until) {
                return kept;
            }
            if now >= stops {
                let (plant, may_start) = (&self.options.plant_id, &self.memory.granted);
                tracing::error!(
                    plant,
                    ?may_start,
                    "stopping, but some start permissions could not be revoked"
                );
                return kept;
            }
            tokio::time::sleep(ANSWERS_EVERY).await;
        }
    }
}

/// The result of a command that did not call the machine.
fn done(said: Result<Message, Message>) -> Answer {
    match said {
        Ok(words) => Answer { interlocks: Vec::new(), came: CommandOutcome::Done(words) },
        Err(why) => Answer::not_asked(why),
    }
}

/// The id of an operation's job.
fn job_of(booking_id: &str, operation: u32) -> String {
    format!("{booking_id}/{operation}")
}

#[cfg(test)]
mod tests;
