//! Waking only the streams whose company has news.

use crate::api::Core;
use millpool_alliance::fulfilment::feed::FeedPosition;
use millpool_alliance::ledger::Account;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::watch;

/// The least time between two rounds, so that a busy log gives streams larger messages instead of more.
const ROUND: Duration = Duration::from_millis(25);

/// The newest event of each company that has an open stream on this node.
#[derive(Default)]
pub(in crate::api) struct Readers(Mutex<BTreeMap<Account, watch::Sender<FeedPosition>>>);

impl Readers {
    pub(super) fn subscribe(&self, account: &Account) -> watch::Receiver<FeedPosition> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.entry(account.clone()).or_default().subscribe()
    }

    fn wake(&self, core: &Core) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|_, sender| !sender.is_closed());

        for (account, sender) in all.iter() {
            let last = core.consensus.with_view(|view| view.state.0.feed_of(account).last);
            sender.send_if_modified(|known| std::mem::replace(known, last) != last);
        }
    }
}

/// Runs until the node stops.
pub(in crate::api) async fn wake_readers(core: Core) {
    let mut seen = 0;
    while core.history.wait_after(seen).await {
        seen = core.history.newest();
        core.feed_readers.wake(&core);
        tokio::time::sleep(ROUND).await;
    }
}
