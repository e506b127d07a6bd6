//! Forms a new cluster from the `initial_cluster` setting.

use crate::config::FirstMember;
use crate::consensus::{self, Addresses, MembershipError};
use crate::replica::Replica;
use futures::future::BoxFuture;
use std::collections::BTreeMap;
use std::time::Duration;

/// The pause between attempts to form the cluster.
const RETRY_PAUSE: Duration = Duration::from_millis(300);

/// Forms the cluster once all of its initial members are up. Only the member with the lowest id does so, and
/// only on an empty data folder.
pub fn form_cluster(
    node: consensus::Handle<Replica>,
    initial_cluster: Vec<FirstMember>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let first = initial_cluster.iter().map(|m| m.node_id).min();
        if first != Some(node.node_id()) {
            return;
        }

        let members: BTreeMap<u64, Addresses> =
            initial_cluster.iter().map(|m| (m.node_id, m.addresses())).collect();
        let mut last_warning = String::new();

        loop {
            let why = match node.initialize(members.clone()).await {
                Ok(()) => return tracing::info!(members = members.len(), "cluster formed"),
                Err(MembershipError::AlreadyInitialized | MembershipError::Stopped(_)) => return,
                Err(MembershipError::Refused(why)) => format!(
                    "the cluster cannot be formed: {why}. If this node was a member before, its disk is not mounted, or \
                     was replaced"
                ),
                Err(e) => format!("waiting for the first members: {e}"),
            };

            if why != last_warning {
                tracing::warn!("{why}");
                last_warning = why;
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    })
}
