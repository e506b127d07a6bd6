//! Drawing transfers: upload, download and backup, each verified against its SHA-256.
//! A client runs two uploads or downloads at once. Others wait, and their time limits start with their turn.

use super::error::{ClientError, ErrorDetails, ErrorKind};
use super::retry::{Attempts, Repeat};
use super::watch::refused_for_good;
use super::{ANSWER_BYTES_MAX, Client};
use futures::StreamExt as _;
use millpool_proto::progress::next_message;
use millpool_proto::v1::drawing_service_client::DrawingServiceClient;
use millpool_proto::v1::{
    BackupDrawingsRequest, BackupDrawingsResponse, DownloadDrawingRequest, Drawing, UploadDrawingRequest,
};
use prost::bytes::Bytes;
use sha2::{Digest as _, Sha256};
use std::time::Duration;
use tonic::transport::Channel;
use tonic::{Request, Status, Streaming};

/// The largest drawing, in bytes.
pub(crate) const DRAWING_BYTES_MAX: u64 = 100 << 20;

/// Size of one message of an upload.
const PART_BYTES: usize = 256 << 10;
/// The longest that a download may make no progress.
pub(super) const IDLE_MAX: Duration = Duration::from_secs(60);
/// How often a download starts before a broken stream is an error.
const DOWNLOADS_MAX: usize = 3;

/// SHA-256 as 64 lower-case hexadecimal digits.
pub fn sha256(content: &[u8]) -> String {
    hex::encode(Sha256::digest(content))
}

/// Whether `content` has the drawing's length and hash.
pub(crate) fn is_content_of(drawing: &Drawing, content: &[u8]) -> bool {
    content.len() as u64 == drawing.bytes && sha256(content) == drawing.sha256
}

fn service(channel: Channel) -> DrawingServiceClient<Channel> {
    DrawingServiceClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX)
}

impl Client {
    /// Uploads a drawing for use in `Order.details`. Drawings are stored by hash, so a retry stores nothing twice.
    pub async fn upload_drawing(&self, name: &str, content: Bytes) -> Result<Drawing, ClientError> {
        const RPC: &str = "UploadDrawing";
        let part = |start: usize| UploadDrawingRequest {
            name: if start == 0 { name.to_owned() } else { String::new() },
            part: content.slice(start..content.len().min(start + PART_BYTES)),
        };
        let parts: Vec<_> = (0..content.len().max(1)).step_by(PART_BYTES).map(part).collect();

        let _turn = self.shared.transfers.acquire().await;
        let attempts = Attempts::new(self, RPC, Repeat::Read, None).streaming().sending(content.len());
        let progress = attempts.progress();
        let send = |channel, request: Request<Vec<UploadDrawingRequest>>| {
            // The connection takes the next part once the node has room for it.
            let progress = progress.clone();
            let request =
                request.map(|parts| futures::stream::iter(parts).inspect(move |_| progress.advance()));
            async move { service(channel).upload_drawing(request).await }
        };

        let (response, at) = attempts.run(parts, send).await?;
        let stored = response.drawing.filter(|drawing| is_content_of(drawing, &content));
        stored.ok_or_else(|| self.transfer_failed(RPC, at, &mismatch(name)))
    }

    /// Downloads one of a booking's drawings. A broken or damaged download restarts on the next coordinator.
    pub async fn download_drawing(
        &self,
        booking_id: &str,
        drawing: &Drawing,
    ) -> Result<Vec<u8>, ClientError> {
        const RPC: &str = "DownloadDrawing";
        let request =
            DownloadDrawingRequest { booking_id: booking_id.to_owned(), sha256: drawing.sha256.clone() };

        let _turn = self.shared.transfers.acquire().await;
        let mut downloads = 0;
        loop {
            let (mut stream, at) = Attempts::new(self, RPC, Repeat::Read, None)
                .streaming()
                .run(request.clone(), |channel, request| async move {
                    service(channel).download_drawing(request).await
                })
                .await?;
            let mut content = Vec::new();
            let status = loop {
                match next_message(&mut stream, IDLE_MAX).await {
                    Ok(Some(_)) if content.len() as u64 > DRAWING_BYTES_MAX => break mismatch(&drawing.name),
                    Ok(Some(message)) => content.extend_from_slice(&message.part),
                    Ok(None) if is_content_of(drawing, &content) => return Ok(content),
                    Ok(None) => break mismatch(&drawing.name),
                    Err(status) => break status,
                }
            };
            let error = self.transfer_failed(RPC, at, &status);
            downloads += 1;
            if error.kind == ErrorKind::Refused || downloads == DOWNLOADS_MAX {
                return Err(error);
            }
        }
    }

    /// Starts a download of every drawing that a booking refers to. If the stream breaks, call this again.
    pub async fn backup_drawings(&self) -> Result<DrawingBackup, ClientError> {
        let (stream, at) = Attempts::new(self, "BackupDrawings", Repeat::Read, None)
            .streaming()
            .run(BackupDrawingsRequest {}, |channel, request| async move {
                service(channel).backup_drawings(request).await
            })
            .await?;
        let mut backup = DrawingBackup { client: self.clone(), stream, at, first: None };
        backup.first = backup.message().await?;
        Ok(backup)
    }

    /// The error of a transfer that failed on endpoint `at`. Unless it was refused, the next call goes elsewhere.
    pub(super) fn transfer_failed(&self, rpc: &'static str, at: usize, status: &Status) -> ClientError {
        let kind = if refused_for_good(status.code()) {
            ErrorKind::Refused
        } else {
            self.move_on(at, None);
            ErrorKind::Unavailable
        };
        let endpoint = self.endpoints()[at].clone();
        let details = ErrorDetails { endpoint, attempts: 1, ..ErrorDetails::read(rpc, status) };
        ClientError { kind, details: Box::new(details) }
    }
}

fn mismatch(name: &str) -> Status {
    Status::data_loss(format!("the length or SHA-256 of '{name}' does not match"))
}

/// A backup of drawings in progress.
pub struct DrawingBackup {
    client: Client,
    stream: Streaming<BackupDrawingsResponse>,
    /// Index of the endpoint that serves the stream.
    at: usize,
    /// The first message of the next file; `None` at the end of the stream.
    first: Option<BackupDrawingsResponse>,
}

/// One file of a backup. `owner` and `drawing` come from the server: validate them before using them in a path.
#[derive(Debug)]
pub struct BackupFile {
    /// The buyer that owns the file.
    pub owner: String,
    /// Its hash, name and length.
    pub drawing: Drawing,
    /// What the object store returned.
    pub content: Content,
}

/// What the object store returned for a drawing.
#[derive(Debug)]
pub enum Content {
    /// Bytes with the expected length and hash.
    Verified(Vec<u8>),
    /// Bytes with a different length or hash.
    Damaged,
    /// The store does not have the file.
    Missing,
}

impl DrawingBackup {
    /// The next file, or `None` after the last.
    pub async fn next(&mut self) -> Result<Option<BackupFile>, ClientError> {
        let Some(first) = self.first.take() else { return Ok(None) };
        let Some(drawing) = first.drawing else {
            return Err(self.failed(&Status::data_loss("the stream does not start with a file header")));
        };
        let mut bytes = first.part.to_vec();
        while let Some(message) = self.message().await? {
            if message.drawing.is_some() {
                self.first = Some(message);
                break;
            }
            // An oversized file is damaged whatever follows, so the rest is not kept.
            if bytes.len() as u64 <= DRAWING_BYTES_MAX {
                bytes.extend_from_slice(&message.part);
            }
        }
        let content = if first.missing {
            Content::Missing
        } else if is_content_of(&drawing, &bytes) {
            Content::Verified(bytes)
        } else {
            Content::Damaged
        };
        Ok(Some(BackupFile { owner: first.owner, drawing, content }))
    }

    async fn message(&mut self) -> Result<Option<BackupDrawingsResponse>, ClientError> {
        next_message(&mut self.stream, IDLE_MAX).await.map_err(|status| self.failed(&status))
    }

    fn failed(&self, status: &Status) -> ClientError {
        self.client.transfer_failed("BackupDrawings", self.at, status)
    }
}
