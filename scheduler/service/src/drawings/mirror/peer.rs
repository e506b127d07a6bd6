//! Calls to another node's `PeerFileService`.

use super::listing::{self, Listing, Urgency};
use super::pace::Pace;
use crate::consensus::{Handle, NodeId};
use crate::drawings::content::Parts;
use crate::replica::Replica;
use bytes::Bytes;
use futures::{StreamExt as _, stream};
use millpool_proto::v1::peer_file_service_client::PeerFileServiceClient;
use millpool_proto::v1::{self, PeerFile, PeerFileKind};
use object_store::path::Path as Key;
use std::io;
use std::time::Duration;
use tokio::time::Instant;
use tonic::transport::Channel;
use tonic::{Status, Streaming};

/// How long a peer may take for a response, or for its next part.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// How often a part is requested before its copy fails.
const PART_ATTEMPTS: u32 = 3;

/// Another member's files of one kind.
#[derive(Clone)]
pub(super) struct Peer {
    pub(super) node: NodeId,
    consensus: Handle<Replica>,
    kind: PeerFileKind,
}

async fn within<T>(limit: Duration, call: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    let late = || Err(Status::deadline_exceeded(format!("no response within {} s", limit.as_secs())));
    tokio::time::timeout(limit, call).await.unwrap_or_else(|_| late())
}

impl Peer {
    /// Every member but this node.
    pub(super) fn all(consensus: &Handle<Replica>, kind: PeerFileKind) -> Vec<Peer> {
        let nodes = consensus.status().members.into_iter().map(|member| member.node_id);
        let others = nodes.filter(|node| *node != consensus.node_id());
        others.map(|node| Peer { node, consensus: consensus.clone(), kind }).collect()
    }

    fn connect(&self) -> Result<(PeerFileServiceClient<Channel>, Option<v1::PeerAddress>), Status> {
        let (channel, address) = self.consensus.files_link(self.node).map_err(Status::unavailable)?;
        Ok((PeerFileServiceClient::new(channel), Some(address)))
    }

    /// The peer's files. They are not sent if they are the same as this node's `own`.
    pub(super) async fn list(&self, own: &Listing, urgency: Urgency) -> Result<Listing, Status> {
        let (mut client, address) = self.connect()?;
        let request = v1::PeerListFilesRequest {
            address,
            kind: self.kind.into(),
            list_sha256: listing::sha256(own),
            is_background: urgency == Urgency::Background,
        };

        let mut batches = within(RESPONSE_TIMEOUT, client.list_files(request)).await?.into_inner();
        let mut files = Listing::new();
        while let Some(batch) = within(RESPONSE_TIMEOUT, batches.message()).await? {
            files.extend(if batch.is_same { own.clone() } else { listing::sizes(&batch.files) });
        }
        Ok(files)
    }

    /// Requests a file's description and `length` of its bytes.
    async fn request(&self, key: &Key, offset: u64, length: u64) -> Result<(PeerFile, Responses), Status> {
        let (mut client, address) = self.connect()?;
        let request = v1::PeerReadFileRequest {
            address,
            kind: self.kind.into(),
            key: key.to_string(),
            without_content: length == 0,
            offset,
            length,
        };

        let mut responses = within(RESPONSE_TIMEOUT, client.read_file(request)).await?.into_inner();
        let file = within(RESPONSE_TIMEOUT, responses.message()).await?.and_then(|first| first.file);
        Ok((file.ok_or_else(|| Status::internal("the file has no description"))?, responses))
    }

    pub(super) async fn describe(&self, key: &Key) -> Result<PeerFile, Status> {
        let (file, mut responses) = self.request(key, 0, 0).await?;
        // Dropping the stream before its end would reset it, and too many resets close the connection.
        within(RESPONSE_TIMEOUT, responses.message()).await?;
        Ok(file)
    }

    /// A file's description and its content, which the caller must verify.
    pub(super) async fn read(&self, key: &Key) -> Result<(PeerFile, Parts), Status> {
        let file = self.describe(key).await?;
        let download = Download {
            peer: self.clone(),
            key: key.clone(),
            bytes: file.bytes,
            offset: 0,
            pace: Pace::new(),
        };

        let parts = stream::try_unfold(download, |mut download| async {
            let part = download
                .next_part()
                .await
                .map_err(|status| io::Error::new(io::ErrorKind::NotConnected, status))?;
            Ok(part.map(|part| (part, download)))
        });
        Ok((file, parts.boxed()))
    }

    /// Returns once the peer has copied this node's file. The caller sets the deadline.
    pub(super) async fn fetch(&self, key: &Key) -> Result<(), Status> {
        let (mut client, address) = self.connect()?;
        let request = v1::PeerFetchFileRequest { address, kind: self.kind.into(), key: key.to_string() };
        client.fetch_file(request).await.map(drop)
    }
}

type Responses = Streaming<v1::PeerReadFileResponse>;

/// A file that is read part by part, and resumed after a broken connection.
struct Download {
    peer: Peer,
    key: Key,
    bytes: u64,
    offset: u64,
    pace: Pace,
}

impl Download {
    async fn next_part(&mut self) -> Result<Option<Bytes>, Status> {
        if self.offset >= self.bytes {
            return Ok(None);
        }

        let begun = Instant::now();
        let mut attempt = 1;
        let part = loop {
            match self.request_part().await {
                Err(_) if attempt < PART_ATTEMPTS && begun.elapsed() < RESPONSE_TIMEOUT => attempt += 1,
                outcome => break outcome?,
            }
            self.pace = Pace::new();
        };

        self.pace.record(begun.elapsed());
        self.offset += part.len() as u64;
        Ok((!part.is_empty()).then_some(part))
    }

    async fn request_part(&self) -> Result<Bytes, Status> {
        let (_, mut responses) = self.peer.request(&self.key, self.offset, self.pace.part_bytes).await?;

        let mut part = Vec::new();
        while let Some(response) = within(RESPONSE_TIMEOUT, responses.message()).await? {
            part.extend_from_slice(&response.part);
        }
        Ok(part.into())
    }
}
