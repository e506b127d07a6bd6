//! The content of drawings, in an object store under `OWNER/SHA256`.
//!
//! The owner is part of the key, so a company cannot attach or read another's file by knowing its hash. Nothing is ever deleted.

mod content;
mod failure;
mod kind;
mod location;
pub mod mirror;
mod transport;
mod writer;

pub use kind::media_type;
pub use location::{Bucket, Location};
pub use transport::upload_timeout;
pub use writer::write_object;

use crate::consensus::progress::Progress;
use crate::status::{failed_with, reasons, refused};
use crate::wire::Mapped as _;
use bytes::Bytes;
use failure::{unavailable, uncopied, unwritten};
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _, TryStreamExt as _};
use millpool_alliance::details::{DRAWING_BYTES_MAX, Drawing};
use millpool_alliance::documents::DocumentKind;
use millpool_alliance::program::Sha256;
use millpool_alliance::{PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::state::v1::StoredQuotationHead;
use mirror::Mirror;
use object_store::path::Path as Key;
use object_store::{ObjectStore, ObjectStoreExt as _};
use prost::Message as _;
use sha2::Digest as _;
use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _};
use tokio::sync::Semaphore;
use tonic::{Code, Status};

/// Most bytes that one company stores in 24 hours.
const DAILY_BYTES_MAX: u64 = 2 << 30;
/// Most uploads of one company that a node receives at once; further ones wait.
const UPLOADS_MAX: usize = 4;
/// An upload that makes no progress for this long is given up.
pub(crate) const UPLOAD_PATIENCE: Duration = Duration::from_secs(30);
/// How long `status` shows a failed write.
const FAILURE_SHOWN: Duration = Duration::from_secs(600);
/// Largest part of a download, bytes: two seconds at 256 kbit/s.
const PART_BYTES_MAX: usize = 64 << 10;

/// The bytes of a file, in parts.
pub type Content = BoxStream<'static, Result<Bytes, Status>>;

/// The object store for drawings.
pub struct DrawingStore {
    store: Arc<dyn ObjectStore>,
    /// Where an upload waits until its hash is known.
    spool: PathBuf,
    uploads: Mutex<BTreeMap<PrincipalId, Arc<Semaphore>>>,
    /// The other nodes' copies, if the store is in the data folder.
    mirror: Option<Mirror>,
    /// Why and when the last write failed, until one succeeds.
    failure: Mutex<Option<(String, Instant)>>,
}

impl DrawingStore {
    /// Opens the store without contacting it. `spool` is an existing folder for temporary files.
    pub fn open(location: &Location, spool: PathBuf) -> Result<Self, String> {
        Ok(DrawingStore {
            store: location.open().map_err(|e| e.to_string())?,
            spool,
            uploads: Mutex::default(),
            mirror: None,
            failure: Mutex::default(),
        })
    }

    /// The same store, with copies on the other nodes.
    pub fn mirrored(self, mirror: Option<Mirror>) -> Self {
        DrawingStore { mirror, ..self }
    }

    /// Why the last write failed, if that was recent and none has succeeded since.
    pub fn last_failure(&self) -> Option<String> {
        let failure = self.failure.lock().unwrap_or_else(PoisonError::into_inner).clone();
        failure.filter(|(_, at)| at.elapsed() < FAILURE_SHOWN).map(|(cause, _)| cause)
    }

    /// Records the outcome of a write, such as a health check's.
    pub fn record_write(&self, failure: Option<String>) {
        *self.failure.lock().unwrap_or_else(PoisonError::into_inner) =
            failure.map(|cause| (cause, Instant::now()));
    }

    /// How many drawings would be lost with this node.
    pub(crate) async fn only_on(&self, node: u64) -> io::Result<usize> {
        match &self.mirror {
            Some(mirror) => mirror.only_on(node).await,
            None => Ok(0),
        }
    }

    /// Stores an upload. One that is too large or not a drawing is refused as soon as that shows.
    pub async fn put(
        &self,
        owner: &PrincipalId,
        name: &str,
        parts: impl Stream<Item = Result<Bytes, Status>> + Unpin,
    ) -> Result<Drawing, Status> {
        let uploads = {
            let mut all = self.uploads.lock().unwrap_or_else(PoisonError::into_inner);
            all.entry(owner.clone()).or_insert_with(|| Arc::new(Semaphore::new(UPLOADS_MAX))).clone()
        };
        let _turn = uploads.acquire().await;
        self.check_daily_quota(owner).await?;
        let (drawing, file) = self.receive(name, parts).await?;
        self.write_file(owner, &drawing, file).await?;
        Ok(drawing)
    }

    /// Copies a file of a backup into the store. Returns false if it is not the drawing's content.
    pub async fn restore(
        &self,
        owner: &PrincipalId,
        drawing: &Drawing,
        mut file: File,
    ) -> Result<bool, Status> {
        let (mut hasher, mut buffer) = (sha2::Sha256::new(), vec![0; PART_BYTES_MAX]);
        while let length @ 1.. = file.read(&mut buffer).await.map_err(unavailable)? {
            hasher.update(&buffer[..length]);
        }
        if Sha256(hasher.finalize().into()) != drawing.sha256 {
            return Ok(false);
        }
        self.write_file(owner, drawing, file).await.map(|()| true)
    }

    /// Whether the store has this drawing of `owner`.
    pub async fn has(&self, owner: &PrincipalId, drawing: &Drawing) -> Result<bool, Status> {
        let key = key(owner, drawing);
        let here =
            found(self.store.head(&key).await).map(|meta| meta.is_some_and(|m| m.size == drawing.bytes));
        match (&self.mirror, &here) {
            (Some(mirror), Ok(false) | Err(_)) => {
                Ok(mirror.has_elsewhere(&key, drawing.bytes).await.map_err(unavailable)? || here?)
            }
            _ => here,
        }
    }

    /// Gives `to` a copy of a drawing that `from` has. A folder's own copy needs hard links, which many shared mounts lack.
    pub async fn copy(&self, from: &PrincipalId, to: &PrincipalId, drawing: &Drawing) -> Result<(), Status> {
        let content = self.get(from, drawing).await?;
        let content = content.ok_or_else(|| unavailable(format!("{} is missing", key(from, drawing))))?;
        self.write(to, drawing, content.map_err(io::Error::other).boxed()).await
    }

    /// A drawing's content; None if the store lacks it. Damaged content ends in an error instead of its last part, and is
    /// replaced with another node's copy if there is one.
    pub async fn get(&self, owner: &PrincipalId, drawing: &Drawing) -> Result<Option<Content>, Status> {
        let key = key(owner, drawing);
        let here = found(self.store.get(&key).await).map(|object| {
            let object = object.filter(|object| object.meta.size == drawing.bytes)?;
            Some(object.into_stream().map_err(io::Error::from).boxed())
        });
        let elsewhere = match (&self.mirror, &here) {
            (Some(mirror), Ok(None) | Err(_)) => {
                mirror.read_elsewhere(&key, drawing.bytes).await.map_err(unavailable)?
            }
            _ => None,
        };
        let Some(parts) = elsewhere.map_or(here, |parts| Ok(Some(parts)))? else { return Ok(None) };
        let mirror = self.mirror.clone();
        let checked = content::verified(parts, drawing.bytes, Some(drawing.sha256)).map_err(move |error| {
            if let (Some(mirror), io::ErrorKind::InvalidData) = (&mirror, error.kind()) {
                mirror.repair(key.clone());
            }
            unavailable(format!("{key}: {error}"))
        });
        let pieces = |part: Bytes| {
            let pieces: Vec<_> = part.chunks(PART_BYTES_MAX).map(|piece| Ok(part.slice_ref(piece))).collect();
            futures::stream::iter(pieces)
        };
        Ok(Some(Box::pin(checked.map_ok(pieces).try_flatten())))
    }

    async fn receive(
        &self,
        name: &str,
        mut parts: impl Stream<Item = Result<Bytes, Status>> + Unpin,
    ) -> Result<(Drawing, File), Status> {
        let mut file = File::from_std(tempfile::tempfile_in(&self.spool).map_err(unwritten)?);
        let (mut hasher, mut head, mut bytes) = (sha2::Sha256::new(), Vec::new(), 0);
        let progress = Progress::new(UPLOAD_PATIENCE);
        while let Some(part) = in_time(&progress, parts.try_next()).await?? {
            progress.advance(part.len());
            bytes += part.len() as u64;
            check_length(bytes)?;
            if head.len() < kind::HEAD_BYTES {
                head.extend(part.iter().take(kind::HEAD_BYTES));
                if head.len() >= kind::HEAD_BYTES {
                    check_kind(name, &head)?;
                }
            }
            hasher.update(&part);
            file.write_all(&part).await.map_err(unwritten)?;
        }
        check_kind(name, &head)?;
        file.flush().await.map_err(unwritten)?;
        Ok((Drawing { sha256: Sha256(hasher.finalize().into()), name: name.to_owned(), bytes }, file))
    }

    async fn write_file(&self, owner: &PrincipalId, drawing: &Drawing, mut file: File) -> Result<(), Status> {
        file.rewind().await.map_err(unavailable)?;
        self.write(owner, drawing, content::of_file(file)).await
    }

    /// Writes even if the key exists, so that uploading again repairs a damaged object.
    async fn write(
        &self,
        owner: &PrincipalId,
        drawing: &Drawing,
        parts: content::Parts,
    ) -> Result<(), Status> {
        let (key, mirror) = (key(owner, drawing), self.mirror.as_ref());
        let written = async {
            mirror.map_or(Ok(()), |mirror| mirror.check_space_if_copied(drawing.bytes))?;
            write_object(&self.store, &key, parts).await
        };
        let written = written.await;
        self.record_write(written.as_ref().err().map(io::Error::to_string));
        written.map_err(unwritten)?;
        match mirror {
            Some(mirror) => mirror.copy(&key).await.map_err(uncopied),
            None => Ok(()),
        }
    }

    async fn check_daily_quota(&self, owner: &PrincipalId) -> Result<(), Status> {
        let yesterday = SystemTime::now() - Duration::from_secs(86_400);
        let (mut objects, mut bytes) = (self.store.list(Some(&Key::from(owner.as_str()))), 0);
        while let Some(object) = objects.try_next().await.map_err(unavailable)? {
            if SystemTime::from(object.last_modified) > yesterday {
                bytes += object.size;
            }
        }
        if bytes < DAILY_BYTES_MAX {
            return Ok(());
        }
        let message = msg!(
            "drawing-daily-limit",
            "your company has uploaded 2 GB of drawings within 24 hours, which is the limit; try again later"
        );
        Err(failed_with(
            Code::ResourceExhausted,
            reasons::THROTTLED,
            message,
            &[("retry_after_s", "3600".to_owned())],
        ))
    }
}

/// Every drawing that a booking, a quotation, a library or an enquiry refers to, once, with its owner.
pub fn referenced(state: &State) -> Vec<(PrincipalId, Drawing)> {
    let quoted = quoted(state);
    let mut all = BTreeMap::new();
    all.extend(quoted.iter().map(|(owner, file)| ((*owner, file.sha256), file)));
    for booking in state.bookings().values() {
        for drawing in booking.order.details.iter().flat_map(|details| &details.drawings) {
            all.insert((&booking.buyer, drawing.sha256), drawing);
        }
    }
    all.extend(state.part_files().map(|(owner, file)| ((owner, file.sha256), file)));
    for traveller in state.travellers().values() {
        let revised = traveller.revisions.iter().map(|revision| (&traveller.buyer, &revision.drawings));
        let attached =
            traveller.timeline.iter().filter_map(|event| Some((event.uploader.as_ref()?, &event.files)));
        for (owner, files) in revised.chain(attached) {
            all.extend(files.iter().map(|file| ((owner, file.sha256), file)));
        }
    }
    all.into_iter().map(|((owner, _), drawing)| (owner.clone(), drawing.clone())).collect()
}

/// The drawings of saved quotations and purchases, with their owners.
fn quoted(state: &State) -> Vec<(&PrincipalId, Drawing)> {
    let mut all = Vec::new();
    for (key, document) in state.documents().iter() {
        if matches!((key.kind, key.part), (DocumentKind::Quotation | DocumentKind::Purchase, 0))
            && let Ok(StoredQuotationHead { head: Some(head) }) =
                StoredQuotationHead::decode(&document.content[..])
        {
            let files = head.drawings.into_iter().filter_map(|file| Drawing::read(file).ok());
            all.extend(files.map(|file| (&key.owner.id, file)));
        }
    }
    all
}

/// Refuses a file that is over the limit.
pub fn check_length(bytes: u64) -> Result<(), Status> {
    if bytes <= DRAWING_BYTES_MAX {
        return Ok(());
    }
    let accepted = msg!(
        "accepted-drawing-size",
        "at most {most} (100 MB); split the drawing, or export it with less detail",
        most = DRAWING_BYTES_MAX
    );
    Err(refused(&Refusal::of_field(Reason::InvalidField, "file (bytes)", bytes, accepted)))
}

fn check_kind(name: &str, head: &[u8]) -> Result<(), Status> {
    if head.is_empty() {
        let accepted =
            msg!("accepted-drawing-not-empty", "a file with content, but this one is empty; save it again");
        return Err(refused(&Refusal::of_field(Reason::InvalidField, "file", name, accepted)));
    }

    let accepted = msg!(
        "accepted-drawing-content",
        "a PDF, STEP, DXF or image file whose content matches its ending; export it again"
    );
    media_type(name, head)
        .map(drop)
        .ok_or_else(|| refused(&Refusal::of_field(Reason::InvalidField, "file", name, accepted)))
}

/// The next part of an upload, unless it stalls or trickles.
pub(crate) async fn in_time<T>(progress: &Progress, next: impl Future<Output = T>) -> Result<T, Status> {
    progress.within(next).await.map_err(|_| {
        failed_with(
            Code::DeadlineExceeded,
            "",
            msg!("drawing-upload-stalled", "the upload stalled; send it again"),
            &[],
        )
    })
}

fn key(owner: &PrincipalId, drawing: &Drawing) -> Key {
    Key::from(format!("{owner}/{}", drawing.sha256))
}

fn found<T>(result: object_store::Result<T>) -> Result<Option<T>, Status> {
    match result {
        Err(object_store::Error::NotFound { .. }) => Ok(None),
        result => result.map(Some).map_err(unavailable),
    }
}
