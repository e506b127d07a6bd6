//! Adapter context and shared per-machine logic: dispatch items, manual reports, outbox appends and health.

use crate::clock::Clock;
use crate::command::MachineCommand;
use crate::dispatch::StoredList;
use crate::event::MachineEvent;
use crate::fault::Fault;
use crate::health::Health;
use crate::history::History;
use crate::manual_report::{ManualReport, ReportError, ReportRequest};
use crate::mapping::state_name;
use crate::outbox::{Checkpoint, Entry, Outbox, OutboxError};
use crate::recording;
use crate::samples::{Reading, Readings, Samples, Signal};
use crate::text::cut;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{AgentEvent, MachineState};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

/// Interval between checkpoints of a machine without events.
const CHECKPOINT_EVERY: Duration = Duration::from_secs(60);
/// Longest name of a program that is shown, bytes.
const PROGRAM_LENGTH_MAX: usize = 200;
/// A state that stays unknown for this long while data arrives is a fault, ms.
const UNKNOWN_MAX_MS: i64 = 30_000;
/// Maximum queued manual reports, and queued commands, per adapter.
pub(crate) const WORDS_MAX: usize = 16;

/// A running adapter. Boxed, so that it is compiled once, in its own crate.
pub type Running = futures::future::BoxFuture<'static, Result<(), OutboxError>>;

/// The services and channels available to an adapter.
pub struct AdapterContext {
    /// The plant's clock.
    pub clock: Clock,
    /// Where its events go.
    pub outbox: Outbox,
    /// Where its state is shown.
    pub health: Health,
    /// The sample store; disabled by default.
    pub samples: Samples,
    kept: watch::Receiver<Arc<StoredList>>,
    /// The list that was there at the start has been given out.
    listed: bool,
    words: mpsc::Receiver<ReportRequest>,
    bids: mpsc::Receiver<MachineCommand>,
}

/// The sending ends of an adapter's channels.
#[derive(Clone, Debug)]
pub struct AdapterSenders {
    /// Manual reports.
    pub words: mpsc::Sender<ReportRequest>,
    /// Remote commands, for an adapter that can operate its machines.
    pub bids: mpsc::Sender<MachineCommand>,
}

impl AdapterContext {
    /// Creates a context and the senders for its channels.
    pub fn open(
        clock: Clock,
        outbox: Outbox,
        kept: watch::Receiver<Arc<StoredList>>,
        health: Health,
    ) -> (Self, AdapterSenders) {
        let (to_words, words) = mpsc::channel(WORDS_MAX);
        let (to_bids, bids) = mpsc::channel(WORDS_MAX);
        let ways = AdapterSenders { words: to_words, bids: to_bids };
        let samples = Samples::default();
        (Self { clock, outbox, health, samples, kept, listed: false, words, bids }, ways)
    }

    /// The dispatch list, if it is another than at the last call.
    pub fn new_list(&mut self) -> Option<Arc<StoredList>> {
        let other = !std::mem::replace(&mut self.listed, true) || self.kept.has_changed().unwrap_or(false);
        other.then(|| self.kept.borrow_and_update().clone())
    }

    /// Receives the next manual report or remote command. Cancel-safe.
    pub async fn call(&mut self) -> Call {
        let Self { words, bids, .. } = self;
        tokio::select! {
            Some(request) = words.recv() => Call::Said(request),
            Some(bid) = bids.recv() => Call::Bid(bid),
            else => std::future::pending().await,
        }
    }

    /// Receives the next dispatch list or manual report. Cancel-safe.
    pub async fn news(&mut self) -> News {
        let Self { kept, words, .. } = self;
        tokio::select! {
            changed = kept.changed() => match changed {
                Ok(()) => News::List(kept.borrow_and_update().clone()),
                Err(_) => News::Over,
            },
            Some(request) = words.recv() => News::Said(request),
        }
    }

    /// Receives the next manual report. Cancel-safe.
    pub async fn next_report(&mut self) -> ReportRequest {
        match self.words.recv().await {
            Some(request) => request,
            None => std::future::pending().await,
        }
    }

    /// Appends a machine's events to the outbox, atomically with the checkpoint that follows them.
    pub async fn append(
        &self,
        machine_id: &str,
        events: Vec<MachineEvent>,
        memory: Vec<u8>,
    ) -> Result<(), OutboxError> {
        let stored = events.iter().cloned().map(|event| AgentEvent {
            seq: 0,
            at_ms: event.at_ms,
            machine_id: machine_id.to_owned(),
            what: Some(event.what),
        });
        let mark = Checkpoint { key: machine_id.to_owned(), state: memory.into() };
        self.outbox.append(Entry { events: stored.collect(), mark: Some(mark) }).await?;
        self.health.machine(machine_id, |report| report.learn(&events));
        Ok(())
    }
}

/// A request to an adapter.
pub enum Call {
    /// A manual report.
    Said(ReportRequest),
    /// A remote command.
    Bid(MachineCommand),
}

/// An update from the plant.
pub enum News {
    /// Another dispatch list is on disk.
    List(Arc<StoredList>),
    /// A manual report.
    Said(ReportRequest),
    /// No list will come any more.
    Over,
}

/// A machine's history in an adapter's hands.
pub trait Watched {
    /// The history.
    fn history(&self) -> &History;
    /// The history, for updates.
    fn history_mut(&mut self) -> &mut History;
    /// The encoded checkpoint.
    fn memory(&self) -> Vec<u8>;
    /// The active program, if the machine reports one.
    fn program(&self) -> Option<String> {
        None
    }
    /// Faults in the values that it reads now.
    fn faults(&self) -> Vec<Fault> {
        Vec::new()
    }
    /// Why the state is unknown although the machine sends data; none if the machine itself reports nothing.
    fn why_unknown(&self) -> Option<Fault> {
        None
    }
    /// The present state and numeric signals, as samples.
    fn read(&self) -> Vec<Reading>;
    /// Samples that have not been stored yet.
    fn readings_mut(&mut self) -> &mut Readings;
    /// Samples the present values at this time. The state's sample, like its event, never precedes the last event.
    fn note(&mut self, at_ms: i64) {
        let (read, told_ms) = (self.read(), self.history().last_event_ms());
        for reading in read {
            let since_ms = if reading.signal == Signal::State { at_ms.max(told_ms) } else { at_ms };
            self.readings_mut().note(since_ms, &[reading]);
        }
    }
    /// Applies a manual report.
    fn hear(
        &mut self,
        now_ms: i64,
        word: &ManualReport,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        self.history_mut().apply_report(now_ms, word, events)
    }
}

/// Whether an adapter can observe its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Visibility {
    /// Data arrives.
    Seen,
    /// No data arrives.
    Lost,
    /// The machine has manual reports only.
    Told,
}

impl Visibility {
    /// Its name in the health report.
    pub fn name(self) -> &'static str {
        match self {
            Self::Seen => "streaming",
            Self::Lost => "lost",
            Self::Told => "told at the console",
        }
    }
}

/// Publishes one machine's events, checkpoints, samples and health.
pub struct Monitor<W> {
    /// The machine.
    pub id: String,
    /// Its history.
    pub watch: W,
    /// Its id, as samples have it.
    name: Arc<str>,
    /// When the last checkpoint was written.
    checkpointed: Instant,
    /// Since when the machine has been seen in the state unknown, plant time.
    unknown_since_ms: Option<i64>,
}

impl<W: Watched> Monitor<W> {
    /// A monitor for one machine.
    pub fn new(id: String, watch: W) -> Self {
        Self { name: id.as_str().into(), id, watch, checkpointed: Instant::now(), unknown_since_ms: None }
    }

    /// The machine's items on another list.
    pub fn take_list(&mut self, kept: &StoredList) {
        self.watch.history_mut().set_items(kept.items_of(&self.id));
        self.watch.history_mut().set_changeovers(&kept.changeovers_of(&self.id));
    }

    /// Puts what happened into the outbox, and shows it.
    pub async fn record(
        &mut self,
        events: Vec<MachineEvent>,
        sight: Visibility,
        context: &AdapterContext,
    ) -> Result<(), OutboxError> {
        for _ in events.iter().filter(|event| matches!(event.what, What::EvidenceGap(_))) {
            metrics::counter!("millpool_agent_evidence_gaps_total", "machine" => self.id.clone())
                .increment(1);
        }
        if !events.is_empty() || self.checkpointed.elapsed() >= CHECKPOINT_EVERY {
            self.checkpointed = Instant::now();
            context.append(&self.id, events, self.watch.memory()).await?;
        }
        context.samples.put(&self.name, self.watch.readings_mut());
        let loads = self.watch.read().into_iter().filter(|reading| reading.signal == Signal::Load);
        if let Some(load) = loads.filter_map(|reading| reading.value.as_number()).next() {
            metrics::gauge!("millpool_agent_machine_load_percent", "machine" => self.id.clone()).set(load);
        }
        self.watch.history_mut().set_clock_scale(context.clock.scale());
        let program = self.watch.program();
        let faults = self.faults(sight, context.clock.now_ms());
        let history = self.watch.history();
        context.health.machine(&self.id, |report| {
            report.adapter_state = sight.name().to_owned();
            report.machine_state = state_name(history.state()).to_owned();
            let operation = history.operation();
            report.operation = operation.map(|(booking, operation)| format!("{booking}/{operation}"));
            report.work.take_if(|_| operation.is_none());
            report.program = program.map(|program| cut(&program, PROGRAM_LENGTH_MAX).to_owned());
            report.there = sight != Visibility::Lost;
            report.over = history.over().to_vec();
            if sight != Visibility::Lost {
                report.set_faults(&self.id, faults);
            }
        });
        Ok(())
    }

    fn faults(&mut self, sight: Visibility, now_ms: i64) -> Vec<Fault> {
        let is_unknown = sight == Visibility::Seen && self.watch.history().state() == MachineState::Unknown;
        self.unknown_since_ms = is_unknown.then(|| self.unknown_since_ms.unwrap_or(now_ms));
        let mut faults = self.watch.faults();

        // A disregarded alarm explains an unknown state.
        let alarm = self.watch.history().alarm_fault();
        let stays_unknown = self.unknown_since_ms.is_some_and(|since_ms| now_ms - since_ms >= UNKNOWN_MAX_MS);
        if stays_unknown && alarm.is_none() {
            faults.extend(self.watch.why_unknown());
        }

        faults.extend(alarm);
        faults.extend(self.watch.history().timestamp_fault(now_ms));
        faults.extend(self.watch.history().count_fault());
        faults.extend(self.watch.history().operation_fault());
        faults
    }

    /// The machine is not seen any more, or still not.
    pub async fn lose(&mut self, why: &str, context: &AdapterContext) -> Result<(), OutboxError> {
        recording::note(|| recording::Entry::Lost(why.to_owned()));

        let now_ms = context.clock.now_ms();
        let history = self.watch.history_mut();
        history.limit_times(now_ms);
        let mut events = history.lose();
        if history.begun() {
            let since_ms = history.last_event_ms();
            self.watch.readings_mut().lose(since_ms);
        }
        if !events.is_empty() {
            tracing::warn!(machine = self.id, why, "the machine's state is no longer known");
        }
        events.extend(self.watch.history_mut().stay_down(now_ms));
        self.record(events, Visibility::Lost, context).await
    }

    /// Applies a manual report, and responds once it is on disk.
    pub async fn apply_report(
        &mut self,
        request: ReportRequest,
        sight: Visibility,
        context: &AdapterContext,
    ) -> Result<(), OutboxError> {
        let mut events = Vec::new();
        let response = self.watch.hear(context.clock.now_ms(), &request.word, &mut events);
        self.record(events, sight, context).await?;
        // The report applies even if its sender has gone.
        let _ = request.answer.send(response);
        Ok(())
    }

    /// Shows the fault that keeps the machine from being read.
    pub fn show_fault(&self, fault: Fault, context: &AdapterContext) {
        recording::note(|| recording::Entry::Fault(fault.clone()));
        tracing::warn!(machine = self.id, why = fault.message.english(), "cannot read the machine");
        metrics::counter!("millpool_agent_adapter_troubles_total", "machine" => self.id.clone()).increment(1);
        context.health.machine(&self.id, |report| {
            report.adapter_state = "reconnecting".to_owned();
            report.set_not_read(&self.id, fault);
        });
    }
}
