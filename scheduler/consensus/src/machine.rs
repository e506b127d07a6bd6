//! openraft's state machine adapter: it applies entries, publishes the results and takes snapshots.
//!
//! Invariant: an entry reaches the shared state first, then subscribers, then its proposer. A caller that has a reply or an
//! event therefore finds the change in the state.

use super::StateMachine;
use super::archive::Archive;
use super::error::{ApplyError, StopReason, invalid};
use super::hash_check::Observer;
use super::limits;
use super::replay_time::ReplayTime;
use super::snapshot::{self, Body, SnapshotSource, Snapshots};
use super::stop::Stop;
use super::subscription::Change;
use super::types::{AnyReply, LogId, Revision, SnapshotMeta, StoredMembership, Term, Types};
use super::view::{Shared, View};
use futures::{Stream, StreamExt as _};
use metrics::{Counter, Gauge, Histogram};
use openraft::storage::{ApplyResponder, EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::type_config::alias::SnapshotOf;
use openraft::{EntryPayload, Snapshot};
use std::io;
use std::sync::Arc;
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;

/// The channels on which applied entries are published.
pub(super) struct Outputs<S: StateMachine> {
    pub(super) shared: Shared<S>,
    /// The last entry applied.
    pub(super) revision: watch::Sender<Revision>,
    pub(super) changes: broadcast::Sender<Change<S::Event>>,
    /// The term of the last applied entry. It has its own channel because it rarely changes.
    pub(super) term: watch::Sender<Term>,
    pub(super) observer: Observer<S>,
    pub(super) stop: Stop,
}

/// The adapter around a [`StateMachine`].
pub(super) struct Machine<S: StateMachine> {
    applied: Option<LogId>,
    membership: StoredMembership,
    outputs: Outputs<S>,
    snapshots: Snapshots,
    replay_time: ReplayTime,
    metrics: Metrics,
    /// Whether indexes must be consecutive from 0. False only in openraft's test suite.
    in_sequence: bool,
}

struct Metrics {
    applied_index: Gauge,
    applied_total: Counter,
    apply_seconds: Histogram,
}

impl<S: StateMachine> Machine<S> {
    pub(super) fn new(outputs: Outputs<S>, snapshots: Snapshots, replay_time: ReplayTime) -> Self {
        let metrics = Metrics {
            applied_index: metrics::gauge!("millpool_consensus_applied_index"),
            applied_total: metrics::counter!("millpool_consensus_applied_total"),
            apply_seconds: metrics::histogram!("millpool_consensus_apply_seconds"),
        };
        let membership = StoredMembership::default();
        Self { applied: None, membership, outputs, snapshots, replay_time, metrics, in_sequence: true }
    }

    /// Takes any revision at any time, for openraft's suite, whose logs have holes.
    #[cfg(test)]
    pub(super) fn allowing_gaps(mut self) -> Self {
        self.in_sequence = false;
        self
    }

    fn apply_batch(&mut self, batch: Vec<Result<EntryResponder<Types>, io::Error>>) -> io::Result<()> {
        let started = Instant::now();
        let mut replies: Vec<(ApplyResponder<Types>, AnyReply)> = Vec::new();
        let mut changes = Vec::new();
        let count = batch.len() as u64;
        let mut outcome = Ok(());
        for item in batch {
            let applied = item.and_then(|(entry, responder)| {
                let reply = self.apply_entry(entry.log_id, entry.payload, &mut changes)?;
                replies.extend(responder.map(|responder| (responder, reply)));
                Ok(())
            });
            if applied.is_err() {
                outcome = applied;
                break;
            }
        }
        self.publish();
        for change in changes {
            // An error means that nobody subscribes.
            let _ = self.outputs.changes.send(change);
        }
        for (responder, reply) in replies {
            responder.send(reply);
        }

        // This is tokio's clock, so that a simulation's snapshots do not depend on the host's speed.
        let elapsed = started.elapsed();
        self.replay_time.add(elapsed);
        self.metrics.applied_total.increment(count);
        self.metrics.apply_seconds.record(elapsed.as_secs_f64());
        outcome
    }

    fn apply_entry(
        &mut self,
        log_id: LogId,
        payload: super::types::Payload,
        changes: &mut Vec<Change<S::Event>>,
    ) -> io::Result<AnyReply> {
        let revision = log_id.index;
        let expected = self.applied.map_or(0, |id| id.index + 1);
        assert!(!self.in_sequence || revision == expected, "entries are applied in order, each once");
        let Outputs { shared, observer, stop, .. } = &self.outputs;
        let entry = match &payload {
            EntryPayload::Normal(command) => &command.0[..],
            EntryPayload::Blank | EntryPayload::Membership(_) => &[],
        };
        let applied = shared.advance(log_id, entry.len(), |state: &mut S| {
            let applied = match payload {
                EntryPayload::Normal(_) => Some(state.apply(revision, entry)?),
                EntryPayload::Blank | EntryPayload::Membership(_) => None,
            };
            // Queue sealed segments before readers can see a state that no longer holds them.
            if applied.as_ref().is_some_and(|applied| self.snapshots.archive.add(S::sealed(&applied.reply))) {
                tokio::spawn(self.snapshots.clone().write_archive(Archive::flush));
            }
            observer.observe(revision, state);
            Ok(applied)
        });
        let applied = applied.map_err(|e: ApplyError| {
            stop.set(StopReason::Apply { revision, reason: e.0.clone() });
            invalid(format!("entry {revision} cannot be applied: {e}"))
        })?;
        if let EntryPayload::Membership(membership) = payload {
            self.membership = StoredMembership::new(Some(log_id), membership);
        }
        self.applied = Some(log_id);
        Ok(AnyReply(applied.map(|applied| {
            changes.extend(applied.event.map(|event| Change::Applied { revision, event }));
            Box::new(applied.reply) as Box<_>
        })))
    }

    /// Publishes the applied revision and term.
    fn publish(&self) {
        let Some(applied) = self.applied else { return };
        let term = applied.leader_id.term;
        self.outputs.revision.send_replace(applied.index);
        self.outputs.term.send_if_modified(|now| std::mem::replace(now, term) != term);
        self.metrics.applied_index.set(applied.index as f64);
    }

    fn meta(&self) -> SnapshotMeta {
        SnapshotMeta { last_log_id: self.applied, last_membership: self.membership.clone() }
    }
}

impl<S: StateMachine> Drop for Machine<S> {
    fn drop(&mut self) {
        // Otherwise openraft would remain leader until its next command to the state machine.
        if std::thread::panicking() {
            let next = self.applied.map_or(0, |id| id.index + 1);
            let what = format!(
                "the state machine panicked at entry {next} or soon after; the panic message is in the log"
            );
            self.outputs.stop.set(StopReason::Core(what));
        }
    }
}

impl<S: StateMachine> RaftStateMachine<Types> for Machine<S> {
    type SnapshotData = SnapshotSource;
    type SnapshotBuilder = Builder<S>;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<Strm>(&mut self, entries: Strm) -> Result<(), io::Error>
    where
        Strm: Stream<Item = Result<EntryResponder<Types>, io::Error>> + Unpin + Send,
    {
        let mut batches = entries.ready_chunks(limits::APPLY_BATCH_ENTRIES_MAX);
        while let Some(batch) = batches.next().await {
            self.apply_batch(batch)?;
            if self.snapshots.archive.waiting() > limits::SEGMENTS_WAITING_MAX {
                self.snapshots.clone().write_archive(Archive::flush).await?;
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder<S> {
        self.replay_time.reset();
        let view = self.outputs.shared.state();
        Builder { view, meta: self.meta(), snapshots: self.snapshots.clone() }
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: SnapshotSource,
    ) -> Result<(), io::Error> {
        let body = snapshot.load().await?;
        let (read, reader) = (body.clone(), self.outputs.shared.state());
        let state = self.snapshots.offload(move || read.read(&reader.state)).await?.map_err(|e| {
            let revision = meta.last_log_id.map_or(0, |id| id.index);
            self.outputs.stop.set(StopReason::Apply { revision, reason: format!("the snapshot: {e}") });
            invalid(format!("the snapshot at {revision} cannot be read: {e}"))
        })?;
        self.snapshots.save(body).await?;
        if let Some(at) = meta.last_log_id {
            self.outputs.shared.replace(at, state);
        }
        self.replay_time.reset();
        self.applied = meta.last_log_id;
        self.membership = meta.last_membership.clone();
        self.publish();
        let revision = self.applied.map_or(0, |id| id.index);
        let _ = self.outputs.changes.send(Change::Replaced { revision });
        tracing::info!(revision, "state replaced by a snapshot");
        Ok(())
    }

    /// Reads only the header. This call blocks applying, and precedes every send attempt, even to a node that is down.
    async fn get_current_snapshot(&mut self) -> Result<Option<SnapshotOf<Types, SnapshotSource>>, io::Error> {
        let Some(stored) = self.snapshots.newest_stored().await? else { return Ok(None) };
        let meta = snapshot::meta(&stored.header).map_err(invalid)?;
        Ok(Some(Snapshot { meta, snapshot: SnapshotSource::Stored(stored) }))
    }
}

/// A view that is written as a snapshot while applying continues.
pub(super) struct Builder<S> {
    view: Arc<View<S>>,
    meta: SnapshotMeta,
    snapshots: Snapshots,
}

impl<S: StateMachine> RaftSnapshotBuilder<Types> for Builder<S> {
    type SnapshotData = SnapshotSource;

    async fn build_snapshot(&mut self) -> Result<SnapshotOf<Types, SnapshotSource>, io::Error> {
        let started = Instant::now();
        let (view, meta) = (self.view.clone(), self.meta.clone());
        let cluster_id = self.snapshots.cluster_id().to_owned();
        let body = self.snapshots.run_low_priority(move || Body::of(&cluster_id, &meta, &view.state)).await?;
        let stored = self.snapshots.save(body).await?;
        metrics::histogram!("millpool_snapshot_build_seconds").record(started.elapsed().as_secs_f64());
        Ok(Snapshot { meta: self.meta.clone(), snapshot: SnapshotSource::Stored(stored) })
    }
}
