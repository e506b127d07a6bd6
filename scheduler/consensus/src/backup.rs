//! Backup, salvage and restore: moving a state from one cluster to another.
//!
//! - [`Handle::stream_backup`] exports a running cluster's state as a snapshot file followed by its segments.
//! - [`salvage`] reads the store of a node that has lost its cluster, without changing it.
//! - [`restore`] creates the store of a new cluster's first node. The others join normally, so all start from one state.
//!
//! Invariant: an old store is never reused for a new cluster. Its nodes might return, and two different logs would then
//! share a cluster id.

use super::archive::{self, Archive};
use super::disk::{Slot, Storage, Write};
use super::error::{DecodeError, StartError};
use super::handle::Handle;
use super::snapshot::{self, Body, Snapshots};
use super::stop::Stop;
use super::types::{
    Addresses, CommittedLeaderId, Entry, LogId, Member, Membership, Revision, SnapshotMeta, StoredMembership,
    Term, Vote,
};
use super::{Options, StateMachine, format, limits, log, start};
use bytes::Bytes;
use futures::stream::{BoxStream, StreamExt as _};
use millpool_proto::log::v1 as pb;
use openraft::EntryPayload;
use openraft::impls::leader_id_std::LeaderId;
use std::collections::{BTreeMap, BTreeSet};
use std::io;

/// A state exported from a cluster.
#[derive(Debug, Clone)]
pub struct ExportedState<S> {
    /// The source cluster.
    pub cluster_id: String,
    /// The last applied entry.
    pub revision: Revision,
    /// That entry's term.
    pub term: Term,
    /// The state.
    pub state: S,
}

/// The state recovered from a stopped node's store.
#[derive(Debug, Clone)]
pub struct Salvaged<S> {
    /// The state after all entries that the store has.
    pub taken: ExportedState<S>,
    /// Number of trailing entries not known to be committed. They may or may not have been acknowledged.
    pub in_doubt: u64,
    /// The state's segments, whose files follow it in a backup.
    pub archive: Archive,
}

/// A backup's file, read as it is consumed.
pub struct Backup {
    /// The last entry in it.
    pub revision: Revision,
    /// Its length.
    pub bytes: u64,
    /// Its bytes.
    pub parts: BoxStream<'static, io::Result<Bytes>>,
}

impl<S: StateMachine> Handle<S> {
    /// The segments that the state has moved to disk.
    pub fn archive(&self) -> &Archive {
        &self.0.snapshots.archive
    }

    /// The applied state as a backup's file, with one segment in memory at a time.
    pub async fn stream_backup(&self) -> io::Result<Backup> {
        let (view, cluster_id, snapshots) =
            (self.state(), self.cluster_id().to_owned(), self.0.snapshots.clone());
        let written = self.0.offload.run(move || {
            let (revision, term, segments) = (view.revision, view.term, 0..view.state.segments());
            let state = backup_file(&ExportedState { cluster_id, revision, term, state: view.state.clone() });
            let bytes = state.iter().map(|part| part.len() as u64).sum::<u64>()
                + snapshots.archive.bytes(segments.clone())?;
            let parts = futures::stream::iter(state.map(Ok)).chain(snapshots.segment_files(segments)).boxed();
            Ok(Backup { revision, bytes, parts })
        });
        written.await?
    }
}

fn log_id(revision: Revision, term: Term) -> LogId {
    LogId { leader_id: CommittedLeaderId::new(term), index: revision }
}

/// A backup's file, up to its segments.
pub fn backup_file<S: StateMachine>(taken: &ExportedState<S>) -> [Bytes; 2] {
    // A restored cluster has its own membership.
    let meta = SnapshotMeta {
        last_log_id: Some(log_id(taken.revision, taken.term)),
        last_membership: StoredMembership::default(),
    };
    snapshot::file(&Body::of(&taken.cluster_id, &meta, &taken.state))
}

fn split_backup(file: Bytes) -> Result<(Body, Bytes), DecodeError> {
    let mut body = snapshot::parse(file)?;
    let length = body.state.len();
    let segments = body.state.split_off(if body.header.segments == 0 {
        length
    } else {
        length.min(body.header.body_bytes as usize)
    });
    Ok((body, segments))
}

/// The verified segment files of a backup. A snapshot's file has none in it, and `beside` reads them by name.
pub fn backup_segments(
    file: Bytes,
    beside: impl Fn(&str) -> io::Result<Vec<u8>>,
) -> Result<Vec<Bytes>, DecodeError> {
    let (Body { header, .. }, mut files) = split_backup(file)?;
    if files.is_empty() {
        let mut all = Vec::new();
        for name in (0..header.segments).map(archive::file_name) {
            all.extend(
                beside(&name)
                    .map_err(|e| format::bad(format!("{name} is neither in it nor beside it: {e}")))?,
            );
        }
        files = all.into();
    }
    archive::split(files, header.segments)
}

/// Checks the checksums of a whole backup file, without decoding its state.
pub fn verify_backup(file: Bytes) -> Result<(), DecodeError> {
    let (body, segments) = split_backup(file)?;
    body.verify(&body.header.cluster_id)?;
    archive::split(segments, body.header.segments).map(drop)
}

/// Reads a backup file. `reader` is any instance of the state machine, used as the decoder.
pub fn read_backup<S: StateMachine>(file: Bytes, reader: &S) -> Result<ExportedState<S>, DecodeError> {
    let (body, _) = split_backup(file)?;
    let header = &body.header;
    body.verify(&header.cluster_id)?;
    let last = header.last_log_id.ok_or_else(|| format::bad("its state has no applied entry"))?;
    Ok(ExportedState {
        cluster_id: header.cluster_id.clone(),
        revision: last.index,
        term: last.term,
        state: body.read(reader)?,
    })
}

/// Rebuilds the state from a stopped node's newest snapshot and all later entries, committed or not.
pub async fn salvage<S: StateMachine>(storage: &Storage, initial: S) -> Result<Salvaged<S>, StartError> {
    let disk = storage.log.as_ref();
    let identity = disk.slot(Slot::Identity)?.ok_or_else(|| {
        StartError::Storage(io::Error::new(
            io::ErrorKind::NotFound,
            format!("{} is empty: nothing was ever stored there", disk.place()),
        ))
    })?;
    let identity: pb::StoreIdentity = format::decode("the store's identity", identity)
        .map_err(|e| start::damaged(format!("{} cannot be used: {e}", disk.place())))?;
    let kept = log::recover(disk).map_err(|e| log::unusable(disk, &e))?;
    let snapshots =
        Snapshots::new(storage.snapshots.clone(), storage.offload, &identity.cluster_id, Stop::new());
    let newest = snapshots.newest().await?;
    start::check_snapshot_covers_log(newest.as_ref(), kept.purged, &snapshots)?;
    let (mut state, mut applied) = match newest {
        None => (initial, None),
        Some(body) => {
            let state = body.read(&initial);
            let state = state.map_err(|e| start::damaged(format!("{}: {e}", snapshots.place())))?;
            (state, body.header.last_log_id.as_ref().map(format::read_log_id))
        }
    };
    let certain = kept.committed.max(applied).map_or(0, |id| id.index + 1);
    let end = log::next_index(kept.last);
    while log::next_index(applied) < end {
        let range = log::next_index(applied)..end;
        let entries =
            log::entries_of(disk, range, limits::GROUP_BYTES_MAX).map_err(|e| log::unusable(disk, &e))?;
        for Entry { log_id, payload } in entries {
            if let EntryPayload::Normal(command) = payload {
                let done = state.apply(log_id.index, &command.0);
                let done = done
                    .map_err(|e| start::damaged(format!("{}, entry {}: {e}", disk.place(), log_id.index)))?;
                snapshots.archive.add(S::sealed(&done.reply));
            }
            applied = Some(log_id);
        }
    }
    let last = applied.ok_or_else(|| start::damaged(format!("{} has no entry", disk.place())))?;
    let taken = ExportedState {
        cluster_id: identity.cluster_id,
        revision: last.index,
        term: last.leader_id.term,
        state,
    };
    Ok(Salvaged { taken, in_doubt: end.saturating_sub(certain), archive: snapshots.archive })
}

/// Creates the store of a new single-node cluster, which continues from `taken` under a new cluster id.
/// `segments` are the files from [`backup_segments`].
pub async fn restore<S: StateMachine>(
    storage: &Storage,
    options: &Options,
    addresses: Addresses,
    taken: &ExportedState<S>,
    segments: Vec<Bytes>,
) -> Result<(), StartError> {
    start::check(options)?;
    let disk = storage.log.as_ref();
    let used =
        [Slot::Identity, Slot::Vote].into_iter().try_fold(disk.last_index()?.is_some(), |used, slot| {
            io::Result::Ok(used || disk.slot(slot)?.is_some())
        })?;
    if used || !storage.snapshots.list()?.is_empty() {
        return Err(StartError::NotEmpty(disk.place()));
    }
    let at = log_id(taken.revision, taken.term);
    let member = Member { addresses, store_id: options.fresh_store_id };
    let membership =
        Membership::new(vec![BTreeSet::from([options.node_id])], BTreeMap::from([(options.node_id, member)]))
            .map_err(|e| StartError::Core(e.to_string()))?;
    let meta =
        SnapshotMeta { last_log_id: Some(at), last_membership: StoredMembership::new(Some(at), membership) };
    let snapshots =
        Snapshots::new(storage.snapshots.clone(), storage.offload, &options.cluster_id, Stop::new());
    (0..).zip(segments).try_for_each(|(number, file)| snapshots.archive.store(number, || file))?;
    snapshots.save(Body::of(&options.cluster_id, &meta, &taken.state)).await?;
    // The next term is above every one that the state has seen.
    let vote =
        Vote { leader_id: LeaderId { term: taken.term, voted_for: options.node_id }, committed: false };
    let place = format::encode(&format::log_id(&at));
    disk.write(vec![
        Write::Slot(Slot::Identity, start::identity(options)),
        Write::Slot(Slot::Vote, format::encode(&format::vote(&vote))),
        Write::Slot(Slot::Purged, place.clone()),
        Write::Slot(Slot::Committed, place),
    ])?;
    Ok(())
}
