//! One kind of file on all nodes: storing a second copy, and reading a peer's.

use super::folder::Folder;
use super::peer::Peer;
use super::transfers::Transfers;
use crate::consensus::{Handle, NodeId};
use crate::drawings::content::Parts;
use crate::replica::Replica;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use millpool_messages::{List, Message, msg};
use millpool_proto::v1::{PeerFile, PeerFileKind};
use object_store::path::Path as Key;
use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tonic::{Code, Status};

/// A second peer is asked for a copy if the first has read nothing for this long.
const HEDGE_AFTER: Duration = Duration::from_secs(3);
/// A copy fails once its peer has read nothing for this long.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// How often each peer is asked before a file counts as not copied. A busy peer can lose its connection.
const ATTEMPTS: usize = 2;

/// This node's folder of drawings or backups, and the same folder of its peers. Cheap to clone.
#[derive(Clone)]
pub struct Mirror {
    pub(super) folder: Arc<Folder>,
    pub(super) consensus: Handle<Replica>,
    pub(super) kind: PeerFileKind,
    pub(super) transfers: Arc<Transfers>,
    /// The peer that was first to store the last copy.
    preferred: Arc<AtomicU64>,
}

/// Why a peer has no copy. It names no path or address, because buyers read it.
fn cause(node: NodeId, status: &Status) -> Message {
    match status.code() {
        Code::ResourceExhausted => msg!("copy-disk-full", "the disk of node {node} is nearly full", node),
        Code::Internal => msg!("copy-store-failed", "node {node} cannot write to its store", node),
        Code::Unimplemented => {
            msg!("copy-other-store", "node {node} is set to use another store", node)
        }
        _ => msg!("copy-unreachable", "node {node} does not respond", node),
    }
}

impl Mirror {
    /// Opens a folder without creating it.
    pub fn open(folder: PathBuf, kind: PeerFileKind, consensus: Handle<Replica>) -> io::Result<Self> {
        Ok(Mirror {
            folder: Arc::new(Folder::open(folder)?),
            consensus,
            kind,
            transfers: Arc::default(),
            preferred: Arc::default(),
        })
    }

    pub(super) fn peers(&self) -> Vec<Peer> {
        Peer::all(&self.consensus, self.kind)
    }

    /// Whether the cluster has several voters. A node that is still joining does not count.
    pub fn has_peers(&self) -> bool {
        self.consensus.status().members.iter().filter(|member| member.voter).count() > 1
    }

    /// Fails with `StorageFull` if a new file of this size would leave too little for the log.
    pub fn check_space(&self, bytes: u64) -> io::Result<()> {
        self.folder.check_space(bytes)
    }

    /// The same, but only where files are copied. A single node takes drawings while they fit.
    pub(crate) fn check_space_if_copied(&self, bytes: u64) -> io::Result<()> {
        if self.has_peers() { self.check_space(bytes) } else { Ok(()) }
    }

    /// Returns once a second node has this node's file on disk, or with each peer's cause. The other nodes copy it afterwards.
    /// A single node needs no second copy.
    pub async fn copy(&self, key: &Key) -> Result<(), List> {
        if !self.has_peers() {
            return Ok(());
        }

        let _mark = self.transfers.mark_awaited(key);
        let mut peers = self.peers();
        peers.sort_by_key(|peer| peer.node != self.preferred.load(Ordering::Relaxed));
        // Each call is a task, so it continues after the response.
        let ask = |peer: Peer| {
            let key = key.clone();
            let mirror = self.clone();
            tokio::spawn(async move { (peer.node, mirror.send(&peer, &key).await) })
        };
        let mut causes = BTreeMap::new();
        for _ in 0..ATTEMPTS {
            let (mut waiting, mut asked) = (VecDeque::from(peers.clone()), FuturesUnordered::new());
            loop {
                let newest = waiting.front().map(|peer| peer.node);
                asked.extend(waiting.pop_front().map(ask));

                // Two copies would share this node's uplink, so a slow one that makes progress runs alone.
                let stalled = self.transfers.stalled(newest.unwrap_or_default(), HEDGE_AFTER);
                let outcome = tokio::select! {
                    outcome = asked.next() => outcome,
                    () = stalled, if !waiting.is_empty() => continue,
                };
                match outcome {
                    Some(Ok((node, Ok(())))) => {
                        self.preferred.store(node, Ordering::Relaxed);
                        waiting.into_iter().for_each(|peer| drop(ask(peer)));
                        return Ok(());
                    }
                    Some(Ok((node, Err(status)))) => {
                        tracing::warn!(node, cause = status.message(), "a node did not copy {key}");
                        causes.insert(node, cause(node, &status));
                    }
                    None => break,
                    Some(Err(_)) => {}
                }
            }
        }
        Err(List::new(causes.into_values(), "; "))
    }

    /// Has a peer copy a file, for as long as it makes progress.
    async fn send(&self, peer: &Peer, key: &Key) -> Result<(), Status> {
        tokio::select! {
            outcome = peer.fetch(key) => outcome,
            () = self.transfers.stalled(peer.node, STALL_TIMEOUT) => {
                Err(Status::deadline_exceeded("the copy has stalled"))
            }
        }
    }

    /// The first peer that has a file of this size. With one peer silent, the others' answer stands: an acknowledged file is on
    /// two nodes.
    async fn holder(&self, key: &Key, bytes: u64) -> io::Result<Option<Peer>> {
        let ask = |peer: Peer| async move { (peer.describe(key).await, peer) };
        let mut answers: FuturesUnordered<_> = self.peers().into_iter().map(ask).collect();
        let mut silent = Vec::new();
        while let Some((answer, peer)) = answers.next().await {
            match answer {
                Ok(file) if file.bytes == bytes => return Ok(Some(peer)),
                Err(status) if !matches!(status.code(), Code::NotFound | Code::Unimplemented) => {
                    silent.push(format!("node {}: {}", peer.node, status.message()));
                }
                _ => {}
            }
        }
        if silent.len() > 1 { Err(io::Error::other(silent.join("; "))) } else { Ok(None) }
    }

    pub(crate) async fn has_elsewhere(&self, key: &Key, bytes: u64) -> io::Result<bool> {
        Ok(self.holder(key, bytes).await?.is_some())
    }

    pub(crate) async fn read_elsewhere(&self, key: &Key, bytes: u64) -> io::Result<Option<Parts>> {
        let Some(peer) = self.holder(key, bytes).await? else { return Ok(None) };
        Ok(Some(peer.read(key).await.map_err(io::Error::other)?.1))
    }

    /// Stores a copy from the first of these peers that sends a sound one, unless this node has one.
    pub(super) async fn pull(&self, key: &Key, peers: &[Peer]) -> io::Result<()> {
        let _turn = self.transfers.turn_to_pull(key).await;
        if self.folder.verify(key).await.is_ok() {
            return Ok(());
        }

        let mut outcome = Err(io::Error::other("no other node has it"));
        for peer in peers {
            let read: io::Result<(PeerFile, Parts)> = peer.read(key).await.map_err(|status| {
                let cause = format!("node {}: {}", peer.node, status.message());
                io::Error::new(io::ErrorKind::NotConnected, cause)
            });
            outcome = async { self.store(key, read?).await }.await;
            if outcome.is_ok() {
                break;
            }
        }
        outcome
    }

    async fn store(&self, key: &Key, (file, parts): (PeerFile, Parts)) -> io::Result<()> {
        self.folder.write(key, &file, parts).await
    }

    /// Replaces this node's damaged copy with a peer's, in the background.
    pub(crate) fn repair(&self, key: Key) {
        let mirror = self.clone();
        tokio::spawn(async move {
            match mirror.pull(&key, &mirror.peers()).await {
                Ok(()) => tracing::warn!("replaced the damaged file {key} with another node's copy"),
                Err(cause) => tracing::error!(%cause, "cannot replace the damaged file {key}"),
            }
        });
    }
}
