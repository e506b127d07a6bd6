//! The peer client: connections to other coordinators, and the calls on them.
//!
//! [`Transport`] makes every connection, so a simulation only replaces its closure. Each peer has five connections: log
//! traffic must not queue behind a snapshot or a file, nor elections behind client requests and reads.
//!
//! A call's deadline counts time without [`Progress`], and its [`Connection`] limits the bytes in
//! flight. A timeout drops the connection, because a half-open one would never respond.

mod connection;
mod link;
mod reversion;
mod window;

use super::error::{ForwardFailed, MembershipError};
use super::limits;
use super::progress::Progress;
use super::resolver::Resolver;
use super::types::{Member, NodeId, Revision};
use connection::{Connection, PeerClient};
use millpool_proto::v1 as pb;
use std::collections::BTreeMap;
use std::error::Error as StdError;
use std::future::Future;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::watch;
use tonic::transport::{Channel, ClientTlsConfig, Endpoint};
use tonic::{Code, Response, Status};

/// Creates the channel for an endpoint, with [`limits::CONNECT_DEADLINE`] to connect. It is called once per connection and
/// must not block.
pub type Dial =
    Arc<dyn Fn(Endpoint) -> Result<Channel, Box<dyn StdError + Send + Sync>> + Send + Sync + 'static>;

/// How peers are reached.
#[derive(Clone)]
pub struct Transport {
    scheme: &'static str,
    dial: Dial,
    /// Changes when the certificate is renewed.
    renewed: Option<Arc<Mutex<watch::Receiver<ClientTlsConfig>>>>,
}

impl Transport {
    /// Plain HTTP/2, for loopback and tests.
    pub fn plain() -> Self {
        let resolver = Resolver::default();
        Self::new("http", Arc::new(move |endpoint| Ok(resolver.connect(&endpoint))))
    }

    /// HTTP/2 on TLS. When the certificate changes, calls use new connections, and open ones finish on the old.
    pub fn tls(config: watch::Receiver<ClientTlsConfig>) -> Self {
        let (resolver, renewed) = (Resolver::default(), Some(Arc::new(Mutex::new(config.clone()))));
        let dial =
            move |endpoint: Endpoint| Ok(resolver.connect(&endpoint.tls_config(config.borrow().clone())?));
        Self { renewed, ..Self::new("https", Arc::new(dial)) }
    }

    /// Whether the certificate has changed since the last call.
    fn was_renewed(&self) -> bool {
        self.renewed.as_ref().is_some_and(|config| {
            config.lock().unwrap_or_else(PoisonError::into_inner).borrow_and_update().has_changed()
        })
    }

    /// A transport with a custom connector.
    pub fn new(scheme: &'static str, dial: Dial) -> Self {
        Self { scheme, dial, renewed: None }
    }

    fn connect(&self, address: &str, lane: Lane) -> Result<Channel, Box<dyn StdError + Send + Sync>> {
        let endpoint = Endpoint::from_shared(format!("{}://{address}", self.scheme))?
            .tcp_nodelay(true)
            .http2_keep_alive_interval(limits::KEEP_ALIVE_INTERVAL)
            .keep_alive_timeout(limits::KEEP_ALIVE_TIMEOUT)
            .keep_alive_while_idle(true)
            .initial_stream_window_size(lane.response_window_bytes())
            .initial_connection_window_size(2 * limits::PEER_MESSAGE_BYTES_MAX as u32);
        (self.dial)(endpoint)
    }
}

/// Which of a peer's connections a call takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Lane {
    /// Log entries and votes.
    Log,
    /// Read indexes and heartbeats. Each round of reads sends a heartbeat, which must not delay the log.
    Reads,
    /// Snapshots.
    Bulk,
    /// Clients' requests.
    Forward,
    /// Drawings and backups.
    Files,
}

impl Lane {
    /// How much of one response may be in flight. Files are paced by their reader, and the other
    /// lanes' responses are small.
    fn response_window_bytes(self) -> u32 {
        match self {
            Lane::Forward => limits::FORWARD_WINDOW_BYTES,
            Lane::Log | Lane::Reads | Lane::Bulk | Lane::Files => limits::PEER_MESSAGE_BYTES_MAX as u32,
        }
    }
}

/// This node's view of its peers. Clones share the connections.
#[derive(Clone)]
pub(super) struct Peers(Arc<Inner>);

struct Inner {
    cluster_id: String,
    node_id: NodeId,
    transport: Transport,
    connections: Mutex<BTreeMap<(String, Lane), Arc<Connection>>>,
    /// The last logged refusal from each peer.
    refusals: Mutex<BTreeMap<NodeId, String>>,
    members: watch::Sender<Arc<BTreeMap<NodeId, Member>>>,
    append_stall: Duration,
}

/// A failed peer call.
#[derive(Debug, thiserror::Error)]
pub(super) enum CallError {
    #[error("node {0} is not a member")]
    NoSuchNode(NodeId),
    #[error("cannot connect: {0}")]
    Dial(String),
    #[error("no response within {} ms", .0.as_millis())]
    Deadline(Duration),
    #[error("{}: {}", .0.code(), .0.message())]
    Status(Box<Status>),
}

impl CallError {
    /// True if the peer certainly did not act on the call.
    fn not_sent(&self) -> bool {
        match self {
            Self::NoSuchNode(_) | Self::Dial(_) => true,
            Self::Deadline(_) => false,
            Self::Status(status) => status.code() == Code::FailedPrecondition || never_connected(status),
        }
    }
}

fn never_connected(status: &Status) -> bool {
    let mut source = status.source();
    while let Some(error) = source {
        if error.is::<tonic::ConnectError>() {
            return true;
        }
        source = error.source();
    }
    false
}

impl Peers {
    pub(super) fn new(
        cluster_id: &str,
        node_id: NodeId,
        transport: Transport,
        append_stall: Duration,
    ) -> Self {
        Self(Arc::new(Inner {
            cluster_id: cluster_id.to_owned(),
            node_id,
            transport,
            connections: Mutex::default(),
            refusals: Mutex::default(),
            members: watch::Sender::default(),
            append_stall,
        }))
    }

    pub(super) fn node_id(&self) -> NodeId {
        self.0.node_id
    }

    pub(super) fn cluster_id(&self) -> &str {
        &self.0.cluster_id
    }

    /// Updates the members and their addresses.
    pub(super) fn set_members(&self, members: BTreeMap<NodeId, Member>) {
        self.0.members.send_if_modified(|now| {
            let differs = **now != members;
            if differs {
                *now = Arc::new(members);
            }
            differs
        });
    }

    pub(super) fn member(&self, node_id: NodeId) -> Option<Member> {
        self.0.members.borrow().get(&node_id).cloned()
    }

    /// Every member but this node.
    pub(super) fn others(&self) -> Vec<NodeId> {
        self.0.members.borrow().keys().copied().filter(|node| *node != self.0.node_id).collect()
    }

    fn connections(&self) -> MutexGuard<'_, BTreeMap<(String, Lane), Arc<Connection>>> {
        self.0.connections.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The connection that a lane's calls share.
    fn connection(&self, address: &str, lane: Lane) -> Result<Arc<Connection>, CallError> {
        let mut connections = self.connections();
        if self.0.transport.was_renewed() {
            connections.clear();
        }
        let key = (address.to_owned(), lane);
        if let Some(connection) = connections.get(&key) {
            return Ok(connection.clone());
        }
        let channel = self.0.transport.connect(address, lane).map_err(|e| CallError::Dial(e.to_string()))?;
        let connection = Arc::new(Connection::new(channel));
        connections.insert(key, connection.clone());
        Ok(connection)
    }

    /// Drops this connection but not its replacement, since several calls on it may time out in turn.
    fn disconnect(&self, connection: &Arc<Connection>) {
        self.connections().retain(|_, kept| !Arc::ptr_eq(kept, connection));
    }

    /// Logs a peer's refusal once, although every heartbeat repeats it.
    fn refused(&self, node: NodeId, address: &str, why: &str) {
        let mut refusals = self.0.refusals.lock().unwrap_or_else(PoisonError::into_inner);
        if refusals.insert(node, why.to_owned()).as_deref() != Some(why) {
            tracing::error!("node {node} at {address} refuses: {why}");
        }
    }

    fn address(&self, node_id: NodeId, store_id: u64) -> Option<pb::PeerAddress> {
        Some(pb::PeerAddress {
            cluster_id: self.0.cluster_id.clone(),
            from_node_id: self.0.node_id,
            to_node_id: node_id,
            to_store_id: store_id,
        })
    }

    /// One call. If it makes no progress for `patience`, the connection is dropped.
    async fn call<T, F>(
        &self,
        rpc: &'static str,
        (address, lane): (&str, Lane),
        patience: Duration,
        call: impl FnOnce(PeerClient) -> F,
    ) -> Result<T, CallError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        self.call_on(&self.connection(address, lane)?, rpc, &Progress::new(patience), call).await
    }

    async fn call_on<T, F>(
        &self,
        connection: &Arc<Connection>,
        rpc: &'static str,
        progress: &Progress,
        call: impl FnOnce(PeerClient) -> F,
    ) -> Result<T, CallError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let outcome = match progress.within(call(connection.client(progress))).await {
            Ok(Ok(response)) => return Ok(response.into_inner()),
            Ok(Err(status)) => CallError::Status(Box::new(status)),
            Err(_) => {
                self.disconnect(connection);
                CallError::Deadline(progress.patience())
            }
        };
        failed(rpc);
        Err(outcome)
    }

    /// Checks the identity of the node at an address.
    pub(super) async fn identify(
        &self,
        node: NodeId,
        address: &str,
    ) -> Result<pb::PeerIdentifyResponse, MembershipError> {
        let request = pb::PeerIdentifyRequest { address: self.address(node, 0) };
        let found = self
            .call("Identify", (address, Lane::Log), limits::LINEARIZE_DEADLINE, |mut client| async move {
                client.identify(request).await
            })
            .await
            .map_err(|e| MembershipError::Unreachable {
                node,
                address: address.to_owned(),
                reason: e.to_string(),
            })?;
        if found.node_id != node || found.cluster_id != self.0.cluster_id {
            return Err(MembershipError::OtherNode {
                node,
                cluster: self.0.cluster_id.clone(),
                address: address.to_owned(),
                found_node: found.node_id,
                found_cluster: found.cluster_id,
            });
        }
        Ok(found)
    }

    fn require(&self, node: NodeId) -> Result<Member, CallError> {
        self.member(node).ok_or(CallError::NoSuchNode(node))
    }

    /// The connection for files to a member, and the address that requests on it carry.
    pub(super) fn files_link(&self, node: NodeId) -> Result<(Channel, pb::PeerAddress), CallError> {
        let member = self.require(node)?;
        let connection = self.connection(&member.addresses.peers, Lane::Files)?;
        Ok((connection.channel.clone(), self.address(node, member.store_id).unwrap_or_default()))
    }

    /// Asks the leader for a read index.
    pub(super) async fn read_index(&self, node: NodeId) -> Result<Revision, CallError> {
        let member = self.require(node)?;
        let request = pb::PeerReadIndexRequest { address: self.address(node, member.store_id) };
        let target = (member.addresses.peers.as_str(), Lane::Reads);
        let call = |mut client: PeerClient| async move { client.read_index(request).await };
        Ok(self.call("ReadIndex", target, limits::LINEARIZE_DEADLINE, call).await?.revision)
    }

    /// Asks a node for its state's hash; `None` if it has none at that revision.
    pub(super) async fn state_hash(
        &self,
        node: NodeId,
        revision: Revision,
    ) -> Result<Option<u64>, CallError> {
        let member = self.require(node)?;
        let request = pb::PeerStateHashRequest { address: self.address(node, member.store_id), revision };
        let target = (member.addresses.peers.as_str(), Lane::Log);
        let call = |mut client: PeerClient| async move { client.state_hash(request).await };
        let response = self.call("StateHash", target, limits::LINEARIZE_DEADLINE, call).await?;
        Ok(match response.result {
            Some(pb::peer_state_hash_response::Result::Hash(hash)) => Some(hash),
            Some(pb::peer_state_hash_response::Result::Unknown(_)) | None => None,
        })
    }

    /// Forwards a client's request.
    pub(super) async fn forward(
        &self,
        node: NodeId,
        mut request: pb::ForwardRequest,
    ) -> Result<pb::ForwardResponse, ForwardFailed> {
        let member = self.member(node).ok_or(ForwardFailed::NoSuchNode(node))?;
        request.address = self.address(node, member.store_id);
        let deadline = match request.deadline_ms {
            0 => limits::FORWARD_DEADLINE,
            ms => Duration::from_millis(u64::from(ms)),
        };
        let target = (member.addresses.peers.as_str(), Lane::Forward);
        let call = |mut client: PeerClient| async move { client.forward(request).await };
        self.call("Forward", target, deadline, call).await.map_err(|e| {
            let reason = e.to_string();
            if e.not_sent() {
                ForwardFailed::NotSent { node, reason }
            } else {
                ForwardFailed::Unknown { node, reason }
            }
        })
    }
}

fn failed(rpc: &'static str) {
    metrics::counter!("millpool_peer_rpc_errors_total", "rpc" => rpc).increment(1);
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::TcpListener;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[tokio::test(start_paused = true)]
    async fn an_unresponsive_peer_is_dialled_once_per_deadline() {
        // The peer accepts connections and never responds.
        let silent = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = &silent.local_addr().unwrap().to_string();
        let dialled = Arc::new(AtomicUsize::new(0));
        let count = dialled.clone();
        let dial = move |endpoint: Endpoint| {
            count.fetch_add(1, Ordering::Relaxed);
            Ok(endpoint.connect_lazy())
        };
        let deadline = Duration::from_millis(100);
        let peers = Peers::new("test", 1, Transport::new("http", Arc::new(dial)), deadline);
        let asked = (0..30_u32).map(|n| {
            let peers = peers.clone();
            async move {
                tokio::time::sleep(deadline * n / 20).await;
                let call = |mut client: PeerClient| async move {
                    client.read_index(pb::PeerReadIndexRequest::default()).await
                };
                peers.call("ReadIndex", (address, Lane::Reads), deadline, call).await
            }
        });
        let responses = futures::future::join_all(asked).await;
        assert!(
            responses.iter().all(|response| matches!(response, Err(CallError::Deadline(_)))),
            "{responses:?}"
        );
        assert_eq!(dialled.load(Ordering::Relaxed), 2);
    }
}
