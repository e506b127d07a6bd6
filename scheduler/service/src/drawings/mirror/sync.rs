//! The background pass in which a node copies the files that it lacks: after an upgrade, an outage, or when it is new.

use super::files::Mirror;
use super::listing::{Listing, Urgency, sizes};
use super::peer::Peer;
use crate::consensus::NodeId;
use backon::{BackoffBuilder as _, ExponentialBuilder};
use futures::future::join_all;
use object_store::path::Path as Key;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::time::Duration;
use tokio::time::Instant;

/// The pause after a pass that left work. It doubles up to [`PAUSE_MAX`].
const PAUSE_MIN: Duration = Duration::from_secs(1);
/// The pause after a pass that found nothing to do.
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// A large store is listed less often, so that listing takes at most one part in this many of the time.
const LISTING_SHARE: u32 = 20;

/// What a pass found.
#[derive(Clone, Debug, Default)]
pub struct Pass {
    /// This node's files that no reachable peer has.
    pub single: usize,
    /// Peers' files that this node could not copy.
    pub lacking: usize,
    /// The last error.
    pub failure: Option<String>,
    /// Whether a peer did not list its files.
    is_partial: bool,
    listing_time: Duration,
}

impl Pass {
    /// Whether a file lacks a copy that it should have.
    pub fn has_gaps(&self) -> bool {
        self.single > 0 || self.failure.is_some()
    }
}

impl Mirror {
    /// The files of each peer that responds.
    async fn listings(&self, own: &Listing, urgency: Urgency) -> Vec<(Peer, Listing)> {
        let list = |peer: Peer| async move { peer.list(own, urgency).await.ok().map(|files| (peer, files)) };
        join_all(self.peers().into_iter().map(list)).await.into_iter().flatten().collect()
    }

    /// The keys on this node and on the peers that respond.
    pub async fn keys(&self) -> io::Result<BTreeSet<String>> {
        let own = sizes(&self.folder.list().await?);
        let peers =
            self.listings(&own, Urgency::Now).await.into_iter().flat_map(|(_, files)| files.into_keys());
        Ok(peers.chain(own.into_keys()).collect())
    }

    /// How many files only this member has. A member that does not respond has none.
    pub(crate) async fn only_on(&self, node: NodeId) -> io::Result<usize> {
        let own = sizes(&self.folder.list().await?);
        let peers =
            self.listings(&own, Urgency::Now).await.into_iter().map(|(peer, files)| (peer.node, files));
        let mut all: BTreeMap<NodeId, Listing> = peers.collect();
        all.insert(self.consensus.node_id(), own);
        let leaving = all.remove(&node).unwrap_or_default();
        Ok(leaving.keys().filter(|key| !all.values().any(|files| files.contains_key(*key))).count())
    }

    async fn pass(&self, keep: &(dyn Fn(BTreeSet<String>) -> BTreeSet<String> + Sync)) -> io::Result<Pass> {
        let begun = Instant::now();
        let own = sizes(&self.folder.list().await?);
        let listing_time = begun.elapsed();
        let peers = self.listings(&own, Urgency::Background).await;
        let mut pass = Pass { listing_time, is_partial: peers.len() < self.peers().len(), ..Pass::default() };
        let all = peers.iter().flat_map(|(_, files)| files.keys()).chain(own.keys());
        let awaited = self.transfers.awaited();
        for name in keep(all.cloned().collect()) {
            let held = own.get(&name);
            if self.has_peers()
                && !awaited.contains(&name)
                && !peers.iter().any(|(_, files)| files.contains_key(&name))
            {
                pass.single += 1;
            }
            // Where two copies differ in size, `pull` checks this node's first.
            let is_wanted = |bytes: &u64| held != Some(bytes);
            let sources = peers.iter().filter(|(_, files)| files.get(&name).is_some_and(is_wanted));
            let sources: Vec<Peer> = sources.map(|(peer, _)| peer.clone()).collect();
            let (false, Ok(key)) = (sources.is_empty(), Key::parse(&name)) else { continue };
            if let (Err(error), None) = (self.pull(&key, &sources).await, held) {
                pass.lacking += 1;
                pass.failure = Some(format!("{key}: {error}"));
            }
        }
        Ok(pass)
    }

    /// Runs passes for good. `keep` chooses the keys worth having, and `report` gets each result.
    pub async fn sync(
        self,
        keep: impl Fn(BTreeSet<String>) -> BTreeSet<String> + Sync,
        mut report: impl FnMut(Pass),
    ) {
        let members = || Vec::from_iter(self.consensus.status().members.iter().map(|m| (m.node_id, m.voter)));
        let backoff =
            ExponentialBuilder::new().with_min_delay(PAUSE_MIN).with_max_delay(PAUSE_MAX).without_max_times();
        let mut retries = backoff.build();

        loop {
            let known = members();
            let failed = |error: io::Error| Pass { failure: Some(error.to_string()), ..Pass::default() };
            let pass = self.pass(&keep).await.unwrap_or_else(failed);
            let is_done = !pass.has_gaps() && !pass.is_partial;
            let pause = if is_done {
                retries = backoff.build();
                PAUSE_MAX
            } else {
                retries.next().unwrap_or(PAUSE_MAX)
            };

            let next = Instant::now() + pause.max(pass.listing_time * LISTING_SHARE);
            report(pass);
            while Instant::now() < next {
                tokio::time::sleep(PAUSE_MIN).await;
                if members() != known {
                    retries = backoff.build();
                    break;
                }
            }
        }
    }
}
