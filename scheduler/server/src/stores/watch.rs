//! The stores' background work in a running node, and the findings about drawings.

use super::store::Store;
use crate::api::Core;
use crate::checks::{Check, Depth, Finding, Subject};
use futures::future::{BoxFuture, join_all};
use millpool_messages::msg;
use millpool_scheduler_service::drawings::mirror::{Mirror, Pass, Scrubber};
use millpool_scheduler_service::drawings::referenced;
use std::time::Duration;

const CHECK_EVERY: Duration = Duration::from_secs(60);
/// How long `doctor` waits for the nodes' lists of drawings.
const LISTING_TIMEOUT: Duration = Duration::from_secs(5);

/// Repeats the check of each store, because a mount can fail, or another node can create a folder that this one cannot open.
pub(crate) async fn watch(stores: Vec<Store>) {
    let (usable, mut previous) = (metrics::gauge!("millpool_shared_folders_usable"), Vec::new());
    loop {
        let looked = join_all(stores.iter().map(Store::look)).await;
        let is_usable =
            stores.iter().zip(&looked).all(|(store, looked)| looked.is_ok() || !store.is_folder());
        usable.set(u8::from(is_usable));
        let problems: Vec<String> = looked.into_iter().filter_map(Result::err).collect();
        for problem in problems.iter().filter(|problem| !previous.contains(*problem)) {
            tracing::error!("a store for drawings or backups cannot be used: {problem}");
        }
        previous = problems;
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

/// Finds and repairs damaged files in the stores that are folders.
pub(crate) async fn scrub(stores: Vec<Store>) {
    let scrubbers = stores.iter().filter_map(|store| store.scrubber.as_deref());
    join_all(Vec::from_iter(scrubbers.map(Scrubber::run))).await;
}

/// Keeps this node's drawings complete, if they are in its data folder.
pub(crate) async fn copy_drawings(store: Store) {
    let (Some(mirror), mut report) = (store.mirror.clone(), store.reporter()) else { return };
    let report = move |pass: Pass| {
        metrics::gauge!("millpool_drawings_single_copy").set(pass.single as f64);
        report(pass);
    };
    mirror.sync(|all| all, report).await;
}

/// The health of the store for drawings.
pub(crate) struct DrawingsCheck {
    pub(crate) store: Store,
    pub(crate) core: Core,
}

impl DrawingsCheck {
    async fn findings(&self, depth: Depth) -> Vec<Finding> {
        let Some(drawings) = self.core.drawings.get() else { return Vec::new() };
        let mirror = self.store.mirror.as_ref();
        let mut found = Vec::new();
        if depth == Depth::Probe {
            drawings.record_write(self.store.probe().await.err());
            if let Some(mirror) = mirror {
                found.extend(self.missing(mirror).await);
            }
        }
        let known = self.store.known();
        let is_full =
            mirror.filter(|mirror| mirror.has_peers()).and_then(|mirror| mirror.check_space(0).err());
        let failure = is_full.map(|error| error.to_string()).or_else(|| drawings.last_failure());
        found.extend(failure.map(|cause| self.store.unusable(&cause)).filter(|new| !known.contains(new)));
        found.extend(known);
        if found.is_empty() {
            found.push(Finding::ok(
                Subject::Stores,
                match mirror {
                    Some(mirror) if mirror.has_peers() => {
                        msg!("drawings-on-nodes", "drawings are on at least two nodes")
                    }
                    _ => msg!("drawings-usable", "the store for drawings works"),
                },
            ));
        }
        found
    }

    /// The drawings of orders that no reachable node has.
    async fn missing(&self, mirror: &Mirror) -> Option<Finding> {
        // The state is read first, so every drawing in it was stored before the listing.
        let wanted = referenced(&self.core.consensus.state().state.0);
        let stored = tokio::time::timeout(LISTING_TIMEOUT, mirror.keys()).await.ok()?.ok()?;
        let keys = wanted.iter().map(|(owner, drawing)| format!("{owner}/{}", drawing.sha256));
        let count = keys.filter(|key| !stored.contains(key)).count();
        (count > 0).then(|| {
            Finding::error(
                Subject::Stores,
                msg!("drawings-lost", "{count} drawings that orders refer to are on no running node", count),
                msg!(
                    "remedy-drawings-lost",
                    "start the nodes that are down, or copy the folders in a backup's FILE.drawings to DATA_DIR/drawings on one node"
                ),
            )
        })
    }
}

impl Check for DrawingsCheck {
    fn run(&self, depth: Depth) -> BoxFuture<'_, Vec<Finding>> {
        Box::pin(self.findings(depth))
    }
}
