//! One established coordinator connection: sends events within a window, and receives acknowledgements, dispatch lists and
//! remote commands.

use super::addresses::Addresses;
use super::{Ended, Session, classify, message};
use millpool_agent_core::outbox::{self, OutboxError};
use millpool_agent_remote as remote;
use millpool_proto::progress::Progress;
use millpool_proto::v1 as wire;
use millpool_proto::v1::agent_message::Body as Up;
use millpool_proto::v1::coordinator_message::Body as Down;
use std::collections::VecDeque;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, MissedTickBehavior};
use tonic::Streaming;

/// Events in one message, at most; as in the API.
const BATCH_EVENTS_MAX: usize = 256;
/// Events sent and not yet acknowledged, at most.
pub(super) const WINDOW_EVENTS: u64 = 1024;
/// A heartbeat is sent this often while a machine is operated remotely.
const REMOTE_HEARTBEAT: Duration = Duration::from_secs(1);
/// Heartbeats remembered for dating commands.
const BEATS_MAX: usize = 64;

/// One attached connection.
pub(super) struct Link<'a> {
    session: &'a Session,
    sending: mpsc::Sender<wire::AgentMessage>,
    incoming: Streaming<wire::CoordinatorMessage>,
    status: watch::Receiver<outbox::Status>,
    sent_seq: u64,
    acked_seq: u64,
    listed_revision: Option<u64>,
    heard: Progress,
    /// The last heartbeats that were sent: the clock in them, and when.
    beats: VecDeque<(i64, Instant)>,
    /// Heartbeats are sent more often, because a machine is operated remotely.
    brisk: bool,
}

impl<'a> Link<'a> {
    /// Starts after the Welcome. The Hello counts as the first heartbeat.
    pub(super) fn new(
        session: &'a Session,
        sending: mpsc::Sender<wire::AgentMessage>,
        incoming: Streaming<wire::CoordinatorMessage>,
        status: watch::Receiver<outbox::Status>,
        applied_seq: u64,
        greeted: (i64, Instant),
    ) -> Self {
        Self {
            session,
            sending,
            incoming,
            status,
            sent_seq: applied_seq,
            acked_seq: applied_seq,
            listed_revision: None,
            heard: Progress::default(),
            beats: VecDeque::from([greeted]),
            brisk: false,
        }
    }

    /// Sends and listens until the connection is lost.
    pub(super) async fn exchange(
        mut self,
        addresses: &mut Addresses,
    ) -> Result<std::convert::Infallible, Ended> {
        let timing = self.session.options.timing.clone();
        let mut beat = ticks(timing.heartbeat);
        let mut again = ticks(timing.tell_again);
        let mut brisk = false;
        loop {
            if std::mem::replace(&mut brisk, self.brisk) != self.brisk {
                beat = ticks(if brisk { timing.heartbeat.min(REMOTE_HEARTBEAT) } else { timing.heartbeat });
            }
            let last_seq = self.status.borrow_and_update().last_seq;
            let may_send = self.sent_seq < last_seq && self.sent_seq - self.acked_seq < WINDOW_EVENTS;
            let sending = self.sending.clone();
            tokio::select! {
                heard = self.heard.receive(&mut self.incoming, timing.silence) => {
                    let heard = heard.ok_or_else(|| Ended::Lost(format!("no heartbeat for {:?}", timing.silence)))?;
                    match heard.map_err(|status| classify(&status))? {
                        Some(message) => self.receive(message, addresses).await?,
                        None => return Err(Ended::Lost("the coordinator closed the stream".to_owned())),
                    }
                }
                permit = sending.reserve(), if may_send => {
                    let permit = permit.map_err(|_| Ended::Lost("the stream is closed".to_owned()))?;
                    let events = self.next_batch().await?;
                    permit.send(message(Up::Events(wire::AgentEvents { events })));
                }
                _ = beat.tick() => {
                    // If the queue is full, skip the heartbeat; the idle timeout detects a dead connection.
                    let clock_ms = self.session.clock.now_ms();
                    let beat = wire::Heartbeat { clock_ms, echo_ms: 0 };
                    if self.sending.try_send(message(Up::Heartbeat(beat))).is_ok() {
                        if self.beats.len() == BEATS_MAX {
                            self.beats.pop_front();
                        }
                        self.beats.push_back((clock_ms, Instant::now()));
                    }
                }
                _ = again.tick() => self.session.outbox.resend_standing().await?,
                changed = self.status.changed(), if !may_send => {
                    if changed.is_err() {
                        let why = self.status.borrow().failed.clone();
                        let why = why.unwrap_or_else(|| "it was shut down".to_owned());
                        return Err(Ended::Outbox(OutboxError::Stopped(why)));
                    }
                }
            }
        }
    }

    async fn next_batch(&mut self) -> Result<Vec<wire::AgentEvent>, Ended> {
        let room = WINDOW_EVENTS - (self.sent_seq - self.acked_seq);
        let max = BATCH_EVENTS_MAX.min(usize::try_from(room).unwrap_or(BATCH_EVENTS_MAX));
        // A hung disk would otherwise stop both heartbeats and the idle timeout.
        let patience = self.session.options.timing.silence;
        let read = tokio::time::timeout(patience, self.session.outbox.read(self.sent_seq + 1, max)).await;
        let events =
            read.map_err(|_| Ended::Lost(format!("reading the outbox timed out after {patience:?}")))??;
        let consecutive = events.iter().zip(self.sent_seq + 1..).all(|(event, seq)| event.seq == seq);
        let Some(last) = events.last().filter(|_| consecutive) else {
            return Err(Ended::Lost(format!("the outbox has no event {}", self.sent_seq + 1)));
        };
        self.sent_seq = last.seq;
        let plant = self.session.options.plant_id.clone();
        metrics::counter!("millpool_agent_events_sent_total", "plant" => plant.clone())
            .increment(events.len() as u64);
        let latency = metrics::histogram!("millpool_agent_append_to_send_seconds", "plant" => plant);
        for age in self.session.outbox.take_ages(last.seq) {
            latency.record(age.as_secs_f64());
        }
        Ok(events)
    }

    async fn receive(
        &mut self,
        message: wire::CoordinatorMessage,
        addresses: &mut Addresses,
    ) -> Result<(), Ended> {
        match message.body {
            Some(Down::EventsApplied(applied)) => self.applied(applied).await,
            Some(Down::DispatchList(list)) => self.keep(list).await,
            Some(Down::Heartbeat(beat)) => {
                let ahead_ms = self.session.clock.now_ms().saturating_sub(beat.clock_ms);
                let plant = self.session.options.plant_id.clone();
                metrics::gauge!("millpool_agent_clock_ahead_ms", "plant" => plant).set(ahead_ms as f64);
                self.record_echo(beat.echo_ms);
                Ok(())
            }
            Some(Down::RemoteSessions(told)) => {
                self.brisk = !told.sessions.is_empty();
                self.session.health.set_sessions(&told.sessions);
                self.session.line.send_modify(|line| line.sessions = told.sessions);
                Ok(())
            }
            Some(Down::RemoteAsked(asked)) => {
                self.ask(asked);
                Ok(())
            }
            Some(Down::Coordinators(named)) => {
                addresses.learn(named.addresses);
                addresses.save(&self.session.environment).await;
                Ok(())
            }
            Some(Down::Welcome(_)) => {
                Err(Ended::Lost("the coordinator sent a second Welcome message".to_owned()))
            }
            // A later version's message that this one does not know.
            None => Ok(()),
        }
    }

    /// When the echoed heartbeat was sent, by the monotonic clock. If a clock change gave two the same timestamp, the
    /// earlier counts.
    fn sent(&self, echo_ms: i64) -> Option<Instant> {
        self.beats.iter().find(|(clock_ms, _)| *clock_ms == echo_ms).map(|(_, sent)| *sent)
    }

    fn record_echo(&self, echo_ms: i64) {
        if let Some(sent) = self.sent(echo_ms) {
            self.session.line.send_modify(|line| line.alive = line.alive.max(Some(sent)));
        }
    }

    /// Forwards a remote command. If the queue is full, the command is dropped and expires.
    fn ask(&self, asked: wire::RemoteAsked) {
        self.record_echo(asked.echo_ms);
        let plant = self.session.options.plant_id.as_str();
        match remote::CommandRequest::read(asked, |echo_ms| self.sent(echo_ms)) {
            Some(asked) => {
                if self.session.remote.try_send(remote::run::Input::Asked(Box::new(asked))).is_err() {
                    tracing::error!(plant, "a remote command was dropped because the queue is full");
                }
            }
            None => tracing::error!(plant, "a malformed remote command was dropped"),
        }
    }

    async fn applied(&mut self, applied: wire::EventsApplied) -> Result<(), Ended> {
        if applied.seq > self.sent_seq {
            let why = format!(
                "the coordinator acknowledged event {}, but the last event sent is {}",
                applied.seq, self.sent_seq
            );
            return Err(Ended::Lost(why));
        }
        self.session.take_refusals(&applied.refused).await?;
        if applied.seq > self.acked_seq {
            self.acked_seq = applied.seq;
            self.session.outbox.trim(applied.seq).await?;
        }
        Ok(())
    }

    /// Stores and acknowledges a list. Revisions only grow within a connection, but its first list is accepted with any
    /// revision.
    async fn keep(&mut self, list: wire::DispatchList) -> Result<(), Ended> {
        let revision = list.revision;
        let plant = self.session.options.plant_id.as_str();
        if self.listed_revision.is_some_and(|listed| revision < listed) {
            tracing::warn!(plant, revision, "ignoring a dispatch list that is older than the previous one");
            return Ok(());
        }
        if revision < self.session.dispatch.revision() {
            tracing::warn!(
                plant,
                revision,
                kept = self.session.dispatch.revision(),
                "the coordinator's dispatch list is older than the stored one; using the coordinator's"
            );
        }
        match self.session.dispatch.keep(list, self.session.clock.now_ms()).await {
            Ok(()) => {
                self.listed_revision = Some(revision);
                self.session.health.set_dispatch(&self.session.dispatch.watch().borrow(), None);
                let kept = message(Up::DispatchKept(wire::DispatchKept { revision }));
                let deadline = self.session.options.timing.silence;
                let sent = tokio::time::timeout(deadline, self.sending.send(kept)).await;
                sent.map_err(|_| Ended::Lost("sending to the coordinator timed out".to_owned()))?
                    .map_err(|_| Ended::Lost("the stream is closed".to_owned()))
            }
            Err(error) => {
                tracing::error!(plant, revision, %error, "cannot store the dispatch list; continuing with the previous one");
                let kept = self.session.dispatch.watch();
                self.session.health.set_dispatch(&kept.borrow(), Some(error.to_string()));
                Ok(())
            }
        }
    }
}

fn ticks(every: Duration) -> tokio::time::Interval {
    let mut ticks = tokio::time::interval(every);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    ticks
}
