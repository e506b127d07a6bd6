//! Calls to another node's `PeerFileService`, each with a deadline.

use crate::consensus::{Handle, NodeId};
use crate::drawings::content::Parts;
use crate::replica::Replica;
use futures::{StreamExt as _, stream};
use millpool_proto::v1::peer_file_service_client::PeerFileServiceClient;
use millpool_proto::v1::{self, PeerFile, PeerFileKind};
use object_store::path::Path as Key;
use std::io;
use std::time::Duration;
use tonic::Status;
use tonic::transport::Channel;

/// How long a peer may take for a response, or for its next part.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// A copy may take [`RESPONSE_TIMEOUT`] twice, and a second for this many bytes.
const COPY_BYTES_PER_S_MIN: u64 = 256 << 10;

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

    pub(super) async fn list(&self) -> Result<Vec<PeerFile>, Status> {
        let (mut client, address) = self.connect()?;
        let request = v1::PeerListFilesRequest { address, kind: self.kind.into() };
        let mut batches = within(RESPONSE_TIMEOUT, client.list_files(request)).await?.into_inner();
        let mut files = Vec::new();
        while let Some(batch) = within(RESPONSE_TIMEOUT, batches.message()).await? {
            files.extend(batch.files);
        }
        Ok(files)
    }

    /// A file's description, and its content unless `without_content` is set.
    pub(super) async fn read(&self, key: &Key, without_content: bool) -> Result<(PeerFile, Parts), Status> {
        let (mut client, address) = self.connect()?;
        let request = v1::PeerReadFileRequest {
            address,
            kind: self.kind.into(),
            key: key.to_string(),
            without_content,
        };
        let mut responses = within(RESPONSE_TIMEOUT, client.read_file(request)).await?.into_inner();
        let file = within(RESPONSE_TIMEOUT, responses.message()).await?.and_then(|first| first.file);
        let file = file.ok_or_else(|| Status::internal("the file has no description"))?;
        if without_content {
            // Dropping the stream before its end would reset it, and too many resets close the connection.
            within(RESPONSE_TIMEOUT, responses.message()).await?;
            return Ok((file, stream::empty().boxed()));
        }
        let parts = stream::try_unfold(responses, |mut responses| async {
            let next = within(RESPONSE_TIMEOUT, responses.message()).await;
            let next = next.map_err(|status| io::Error::new(io::ErrorKind::NotConnected, status))?;
            Ok(next.map(|response| (response.part, responses)))
        });
        Ok((file, parts.boxed()))
    }

    /// Returns once the peer has copied this node's file.
    pub(super) async fn fetch(&self, key: &Key, bytes: u64) -> Result<(), Status> {
        let (mut client, address) = self.connect()?;
        let request = v1::PeerFetchFileRequest { address, kind: self.kind.into(), key: key.to_string() };
        let limit = 2 * RESPONSE_TIMEOUT + Duration::from_secs(bytes / COPY_BYTES_PER_S_MIN);
        within(limit, client.fetch_file(request)).await.map(drop)
    }
}
