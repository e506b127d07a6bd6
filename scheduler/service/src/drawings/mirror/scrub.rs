//! Reading stored files again to find damage, and replacing a damaged file with a peer's copy.

use super::files::Mirror;
use super::folder::Folder;
use object_store::path::Path as Key;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};

const SWEEP_EVERY: Duration = Duration::from_secs(6 * 3600);
/// A sweep rests this many times as long as it reads, which leaves the disk to the log.
const REST_FACTOR: u32 = 9;
const REPAIR_EVERY: Duration = Duration::from_secs(60);
/// How long a repair is reported, because the disk may be failing.
const REPAIR_SHOWN: Duration = Duration::from_secs(86_400);

/// What the checks have found.
#[derive(Clone, Default)]
pub struct Damage {
    /// The files that are damaged or unreadable.
    pub damaged: BTreeSet<Key>,
    /// Those that no peer could replace.
    unrepaired: BTreeSet<Key>,
    last_repair: Option<(Key, Instant)>,
}

impl Damage {
    /// Whether a file is still damaged after an attempt to repair it, or has no second copy.
    pub fn has_repair_failed(&self) -> bool {
        !self.unrepaired.is_disjoint(&self.damaged)
    }

    fn forget(&mut self, key: &Key) {
        self.damaged.remove(key);
        self.unrepaired.remove(key);
    }

    /// The last file that was replaced, if that was within a day.
    pub fn repaired(&self) -> Option<&Key> {
        self.last_repair.as_ref().filter(|(_, at)| at.elapsed() < REPAIR_SHOWN).map(|(key, _)| key)
    }
}

/// Checks one folder of drawings or backups.
pub struct Scrubber {
    folder: Folder,
    /// None for a shared folder, of which no peer has a copy.
    mirror: Option<Mirror>,
    damage: Mutex<Damage>,
    found: Notify,
}

impl Scrubber {
    /// Opens a folder without creating it.
    pub fn open(folder: PathBuf, mirror: Option<Mirror>) -> io::Result<Self> {
        Ok(Scrubber { folder: Folder::open(folder)?, mirror, damage: Mutex::default(), found: Notify::new() })
    }

    /// What is known now.
    pub fn damage(&self) -> Damage {
        self.lock().clone()
    }

    /// Checks and repairs for good.
    pub async fn run(&self) {
        tokio::join!(self.keep_sweeping(), self.keep_repairing());
    }

    /// Checks the damaged files and then the newest, for at most `limit`.
    pub async fn check_now(&self, limit: Duration) {
        let check = async {
            for key in self.damage().damaged.into_iter().chain(self.newest_first().await) {
                self.check(&key).await;
            }
        };
        let _ = timeout(limit, check).await;
        self.found.notify_one();
    }

    async fn keep_sweeping(&self) {
        loop {
            for key in self.newest_first().await {
                let begun = Instant::now();
                self.check(&key).await;
                sleep(begun.elapsed() * REST_FACTOR).await;
            }
            sleep(SWEEP_EVERY).await;
        }
    }

    async fn keep_repairing(&self) {
        loop {
            let _ = timeout(REPAIR_EVERY, self.found.notified()).await;
            for key in self.damage().damaged {
                self.repair(key).await;
            }
        }
    }

    async fn repair(&self, key: Key) {
        // Somebody may have replaced or deleted it.
        if self.check(&key).await {
            return;
        }

        if let Some(mirror) = &self.mirror
            && mirror.pull(&key, &mirror.peers()).await.is_ok()
        {
            tracing::warn!("replaced the damaged file {key} with another node's copy");
            let mut damage = self.lock();
            damage.forget(&key);
            damage.last_repair = Some((key, Instant::now()));
        } else {
            self.lock().unrepaired.insert(key);
        }
    }

    /// Records and returns whether a file is sound or gone.
    async fn check(&self, key: &Key) -> bool {
        let failure = self.folder.verify(key).await.err();
        let Some(cause) = failure.filter(|error| error.kind() != io::ErrorKind::NotFound) else {
            self.lock().forget(key);
            return true;
        };

        if !self.mirror.as_ref().is_some_and(Mirror::has_peers) {
            self.lock().unrepaired.insert(key.clone());
        }
        if self.lock().damaged.insert(key.clone()) {
            tracing::error!(%cause, "the file {key} is damaged or unreadable");
            self.found.notify_one();
        }
        false
    }

    /// A folder that cannot be listed is reported by the store's own check.
    async fn newest_first(&self) -> Vec<Key> {
        let mut files = self.folder.list().await.unwrap_or_default();
        files.sort_by_key(|file| Reverse(file.stored_at_s));
        files.iter().filter_map(|file| Key::parse(&file.key).ok()).collect()
    }

    fn lock(&self) -> MutexGuard<'_, Damage> {
        self.damage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
