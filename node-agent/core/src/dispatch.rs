//! Dispatch list storage, so that the plant can keep working while disconnected.
//!
//! The file is replaced atomically and fsynced with its folder before the adapters see the list and the coordinator gets an
//! acknowledgement. Work in progress is in each machine's checkpoint in the outbox, so a new list cannot erase it.

use crate::environment::Environment;
use crate::fault::Fault;
use crate::os;
use crate::versioned::{self, Unreadable};
use millpool_messages::msg;
use millpool_proto::v1::{DispatchItem, DispatchList, PlannedChangeover};
use prost::Message;
use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::sync::watch;

/// Most items of a list that is accepted.
pub const ITEMS_MAX: usize = 20_000;
/// Latest time on a list that is accepted: the end of the year 9999.
pub(crate) const TIME_S_MAX: i64 = 253_402_300_799;
/// Largest list that is received, or read back from its file.
pub const BYTES_MAX: usize = 16 << 20;

/// Code of the fault that is shown from an unreadable list file until the next list arrives.
pub(crate) const UNREADABLE: &str = "dispatch_list_unreadable";

/// Pieces that reach an operation. A stored list may lack this, and then the ordered quantity applies.
pub fn pieces(item: &DispatchItem) -> u32 {
    if item.pieces == 0 { item.quantity } else { item.pieces }
}

/// Why a list cannot be kept or read.
#[derive(Debug, thiserror::Error)]
pub enum DispatchError {
    /// The operating system refused.
    #[error("dispatch list: cannot {doing} {path}: {source}")]
    Io {
        /// The attempted action.
        doing: &'static str,
        /// The path.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// More items than [`ITEMS_MAX`].
    #[error("dispatch list: {items} items exceed the limit of {max}", max = ITEMS_MAX)]
    TooLong {
        /// How many.
        items: usize,
    },
    /// An item's times make no sense.
    #[error(
        "dispatch list: operation {operation} of booking {booking_id:?} has invalid times: {start_s} to \
         {end_s} s"
    )]
    Times {
        /// The booking.
        booking_id: String,
        /// Index in the route.
        operation: u32,
        /// Its start.
        start_s: i64,
        /// Its end.
        end_s: i64,
    },
    /// A changeover's times make no sense.
    #[error("dispatch list: a changeover has invalid times: {start_s} to {end_s} s")]
    ChangeoverTimes {
        /// Its start.
        start_s: i64,
        /// Its end.
        end_s: i64,
    },
    /// The list is another plant's.
    #[error("dispatch list: it is for plant {theirs:?}, but this agent serves {ours:?}")]
    OtherPlant {
        /// On the list.
        theirs: String,
        /// The agent's.
        ours: String,
    },
}

/// A list, and when the plant got it.
#[derive(Clone, PartialEq, Message)]
pub struct StoredList {
    /// CRC-32C of `list`, encoded.
    #[prost(uint32, tag = "1")]
    checksum: u32,
    /// Plant time at which it was kept, ms since the Unix epoch.
    #[prost(int64, tag = "2")]
    pub since_ms: i64,
    /// The list.
    #[prost(message, optional, tag = "3")]
    pub list: Option<DispatchList>,
    /// The format version.
    #[prost(uint32, tag = "4")]
    version: u32,
}

/// A changeover that belongs to no operation.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Changeover {
    /// Start of the reserved time, seconds since the Unix epoch.
    pub start_s: i64,
    /// End of the reserved time, seconds since the Unix epoch.
    pub end_s: i64,
    /// The family to set up.
    pub setup_family: String,
    /// Changeover time, seconds.
    pub changeover_s: u32,
}

impl From<&PlannedChangeover> for Changeover {
    fn from(planned: &PlannedChangeover) -> Self {
        let window = planned.window.unwrap_or_default();
        Self {
            start_s: window.start_s,
            end_s: window.end_s,
            setup_family: planned.setup_family.clone(),
            changeover_s: planned.changeover_s,
        }
    }
}

impl StoredList {
    /// The list's revision; 0 for none.
    pub fn revision(&self) -> u64 {
        self.list.as_ref().map_or(0, |list| list.revision)
    }

    /// One machine's items, as they stand on the list.
    pub fn items_of(&self, machine_id: &str) -> Vec<DispatchItem> {
        let items = self.list.iter().flat_map(|list| &list.items);
        items.filter(|item| item.machine_id == machine_id).cloned().collect()
    }

    /// One machine's changeovers, by start.
    pub fn changeovers_of(&self, machine_id: &str) -> Vec<Changeover> {
        let all = self.list.iter().flat_map(|list| &list.changeovers);
        let mut own: Vec<_> = all.filter(|one| one.machine_id == machine_id).map(Changeover::from).collect();
        own.sort_by_key(|changeover| changeover.start_s);
        own
    }
}

/// The dispatch list store. Cheap to clone.
#[derive(Clone)]
pub struct Dispatch {
    plant_id: Arc<str>,
    path: Arc<Path>,
    environment: Environment,
    kept: Arc<watch::Sender<Arc<StoredList>>>,
    fault: Option<Fault>,
}

impl Dispatch {
    /// Reads the list in `dir`, if any. An unreadable file is set aside with a fault, and the coordinator resends the list.
    pub fn open(dir: &Path, plant_id: &str, environment: &Environment) -> Result<Self, DispatchError> {
        std::fs::create_dir_all(dir).map_err(io("create", dir))?;
        let path = dir.join("dispatch-list");
        let mut fault = None;
        let kept = match read(&path)? {
            Found::Nothing => StoredList::default(),
            Found::Kept(kept) => kept,
            Found::Damaged(what) => {
                let aside = dir.join("dispatch-list.damaged");
                let message = msg!(
                    "agent-list-moved",
                    "the stored dispatch list was moved to {path}: {what}",
                    path = aside.display(),
                    what = what.message()
                );
                let remedy = msg!(
                    "agent-list-remedy",
                    "connect the agent to the coordinator, which sends the list again"
                );
                fault = Some(Fault::new(UNREADABLE, message, remedy));
                os::busy::rename(&path, &aside).map_err(io("rename", &path))?;
                StoredList::default()
            }
        };
        Ok(Self {
            plant_id: plant_id.into(),
            path: path.into(),
            environment: environment.clone(),
            kept: Arc::new(watch::Sender::new(Arc::new(kept))),
            fault,
        })
    }

    /// The plant's data folder.
    pub fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new("."))
    }

    /// Why the stored list was not used at the start.
    pub fn fault(&self) -> Option<Fault> {
        self.fault.clone()
    }

    /// Watches the stored list.
    pub fn watch(&self) -> watch::Receiver<Arc<StoredList>> {
        self.kept.subscribe()
    }

    /// Republishes the list to the adapters, for example after a report was refused and its work is still open.
    pub fn show_again(&self) {
        self.kept.send_modify(|_| ());
    }

    /// The revision on disk.
    pub fn revision(&self) -> u64 {
        self.kept.borrow().revision()
    }

    /// Puts a list on disk, then shows it to the machines. `now_ms` is plant time.
    pub async fn keep(&self, mut list: DispatchList, now_ms: i64) -> Result<(), DispatchError> {
        // Each item carries its own flag.
        list.items.append(&mut list.overtaken);
        if list.plant_id != *self.plant_id {
            return Err(DispatchError::OtherPlant { theirs: list.plant_id, ours: self.plant_id.to_string() });
        }
        let items = list.items.len().max(list.changeovers.len());
        if items > ITEMS_MAX {
            return Err(DispatchError::TooLong { items });
        }
        let mut changeovers = list.changeovers.iter().map(Changeover::from);
        if let Some(Changeover { start_s, end_s, .. }) =
            changeovers.find(|one| !plausible(one.start_s, one.end_s))
        {
            return Err(DispatchError::ChangeoverTimes { start_s, end_s });
        }
        if let Some(item) = list.items.iter().find(|item| !plausible(item.start_s, item.end_s)) {
            let DispatchItem { booking_id, operation, start_s, end_s, .. } = item.clone();
            return Err(DispatchError::Times { booking_id, operation, start_s, end_s });
        }
        let checksum = crc32c::crc32c(&list.encode_to_vec());
        let kept = Arc::new(StoredList {
            checksum,
            since_ms: now_ms,
            list: Some(list),
            version: versioned::VERSION,
        });
        let (path, bytes) = (self.path.clone(), kept.encode_to_vec());
        let written = self.environment.run(move || replace(&path, &bytes)).await;
        written.map_err(io("write", &self.path))??;
        self.kept.send_replace(kept);
        Ok(())
    }
}

fn plausible(start_s: i64, end_s: i64) -> bool {
    0 <= start_s && start_s <= end_s && end_s <= TIME_S_MAX
}

enum Found {
    Nothing,
    Kept(StoredList),
    Damaged(Unreadable),
}

fn read(path: &Path) -> Result<Found, DispatchError> {
    let damaged = |why| Found::Damaged(Unreadable::Damaged(why));
    match std::fs::metadata(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Found::Nothing),
        Err(error) => return Err(io("read", path)(error)),
        Ok(metadata) if metadata.len() > BYTES_MAX as u64 => {
            return Ok(damaged(msg!("agent-too-large", "it is too large")));
        }
        Ok(_) => {}
    }
    let bytes = os::busy::retry(|| std::fs::read(path)).map_err(io("read", path))?;
    let Ok(kept) = StoredList::decode(bytes.as_slice()) else {
        return Ok(damaged(msg!("agent-undecodable", "it cannot be decoded")));
    };
    if let Err(newer) = versioned::check(kept.version) {
        return Ok(Found::Damaged(newer));
    }
    let sum = kept.list.as_ref().map(|list| crc32c::crc32c(&list.encode_to_vec()));
    Ok(if sum == Some(kept.checksum) {
        Found::Kept(kept)
    } else {
        damaged(msg!("agent-checksum", "its checksum does not match"))
    })
}

/// Replaces a file atomically and durably.
pub fn replace(path: &Path, bytes: &[u8]) -> Result<(), DispatchError> {
    let temporary = path.with_extension("new");
    let mut file = os::busy::retry(|| File::create(&temporary)).map_err(io("create", &temporary))?;
    file.write_all(bytes).map_err(io("write to", &temporary))?;
    file.sync_all().map_err(io("sync", &temporary))?;
    os::busy::rename(&temporary, path).map_err(io("rename", &temporary))?;
    let dir = path.parent().unwrap_or(Path::new("."));
    os::sync(dir).map_err(io("sync", dir))
}

fn io(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> DispatchError {
    let path = path.to_owned();
    move |source| DispatchError::Io { doing, path, source }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(revision: u64) -> DispatchList {
        let item = DispatchItem { machine_id: "m".into(), booking_id: "b".into(), ..Default::default() };
        DispatchList {
            plant_id: "p".into(),
            revision,
            items: vec![item],
            overtaken: vec![],
            ..Default::default()
        }
    }

    #[tokio::test]
    async fn a_list_survives_a_restart_with_its_time() {
        let dir = tempfile::tempdir().unwrap();
        let dispatch = Dispatch::open(dir.path(), "p", &Environment::Machine).unwrap();
        assert_eq!(dispatch.revision(), 0);
        dispatch.keep(list(7), 1234).await.unwrap();
        dispatch.keep(list(9), 1300).await.unwrap();
        let again = Dispatch::open(dir.path(), "p", &Environment::Machine).unwrap();
        let kept = again.watch().borrow().clone();
        assert_eq!((kept.revision(), kept.since_ms), (9, 1300));
        assert_eq!(kept.items_of("m").len(), 1);
        assert!(kept.items_of("n").is_empty());
    }

    #[tokio::test]
    async fn another_plants_list_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let dispatch = Dispatch::open(dir.path(), "q", &Environment::Machine).unwrap();
        assert!(matches!(dispatch.keep(list(1), 0).await, Err(DispatchError::OtherPlant { .. })));
        assert_eq!(dispatch.revision(), 0);
    }

    #[tokio::test]
    async fn a_damaged_file_is_put_aside() {
        let dir = tempfile::tempdir().unwrap();
        Dispatch::open(dir.path(), "p", &Environment::Machine).unwrap().keep(list(7), 0).await.unwrap();
        let path = dir.path().join("dispatch-list");
        let mut bytes = std::fs::read(&path).unwrap();
        // The last byte of the list; the version follows in two bytes.
        let last = bytes.len() - 3;
        bytes[last] ^= 1;
        std::fs::write(&path, bytes).unwrap();
        let again = Dispatch::open(dir.path(), "p", &Environment::Machine).unwrap();
        assert_eq!(again.revision(), 0);
        assert!(dir.path().join("dispatch-list.damaged").exists());
        assert_eq!(again.fault().unwrap().code, UNREADABLE);
    }

    #[tokio::test]
    async fn changeovers_are_stored_and_their_times_are_checked() {
        let dir = tempfile::tempdir().unwrap();
        let with = |start_s, end_s| DispatchList {
            changeovers: vec![PlannedChangeover {
                machine_id: "m".into(),
                window: Some(millpool_proto::v1::Window { start_s, end_s }),
                setup_family: "B".into(),
                changeover_s: 3_600,
            }],
            ..list(1)
        };
        let dispatch = Dispatch::open(dir.path(), "p", &Environment::Machine).unwrap();
        dispatch.keep(with(100, 3_700), 0).await.unwrap();
        assert!(matches!(
            dispatch.keep(with(0, i64::MAX), 0).await,
            Err(DispatchError::ChangeoverTimes { .. })
        ));
        let kept = Dispatch::open(dir.path(), "p", &Environment::Machine).unwrap().watch().borrow().clone();
        let stored = Changeover { start_s: 100, end_s: 3_700, setup_family: "B".into(), changeover_s: 3_600 };
        assert_eq!((kept.changeovers_of("m"), kept.changeovers_of("n")), (vec![stored], vec![]));
    }
}
