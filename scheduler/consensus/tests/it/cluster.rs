//! Nodes over loopback in one process. Each has its own runtime, so that it can be killed at any await point.

use crate::ledger::{Ledger, number};
use millpool_demo::ports::free_ports;
use millpool_proto::v1::{ForwardRequest, ForwardResponse};
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{
    Addresses, Forward, Handle, LinearizeError, NodeId, Offload, Options, ProposeError, StartError, Storage,
    Transport, start,
};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::watch;
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;

/// The timeout for a hung test, generous enough for a busy machine.
pub const HANG_TIMEOUT: Duration = Duration::from_secs(120);

/// A node's disk, which outlives it.
#[derive(Clone)]
pub enum Disk {
    Memory(MemoryDisk),
    Folder(PathBuf),
    /// Custom storage.
    Given(Storage),
}

impl Disk {
    fn open(&self) -> Result<Storage, StartError> {
        match self {
            Disk::Memory(disk) => Ok(disk.storage(Offload::Threads)),
            Disk::Given(storage) => Ok(storage.clone()),
            Disk::Folder(path) => {
                // A killed node's threads take a moment to release the folder.
                let started = Instant::now();
                loop {
                    match Storage::open(path) {
                        Err(e) if e.to_string().contains("Locked") && started.elapsed() < HANG_TIMEOUT => {
                            std::thread::sleep(Duration::from_millis(20));
                        }
                        opened => return Ok(opened?),
                    }
                }
            }
        }
    }
}

struct NoForward;

#[tonic::async_trait]
impl Forward for NoForward {
    async fn forward(&self, _: NodeId, _: ForwardRequest) -> ForwardResponse {
        ForwardResponse::default()
    }
}

/// A running node.
pub struct Node {
    pub handle: Handle<Ledger>,
    runtime: Option<Runtime>,
}

impl Node {
    /// Starts a node on `listen`.
    pub async fn start(options: Options, disk: &Disk, listen: &str) -> Result<Self, StartError> {
        Self::start_through(Transport::plain(), options, disk, listen).await
    }

    /// Starts a node with a custom transport.
    pub async fn start_through(
        transport: Transport,
        options: Options,
        disk: &Disk,
        listen: &str,
    ) -> Result<Self, StartError> {
        let storage = disk.open()?;
        let listener = bind(listen).await;
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        let up = runtime.spawn(async move {
            let handle = start(options, Ledger::default(), storage, transport, Arc::new(NoForward)).await?;
            let incoming = TcpIncoming::from(TcpListener::from_std(listener)?).with_nodelay(Some(true));
            let server = Server::builder().tcp_nodelay(true).add_service(handle.peer_service());
            tokio::spawn(server.serve_with_incoming(incoming));
            Ok(handle)
        });
        match up.await.expect("the start does not panic") {
            Ok(handle) => Ok(Self { handle, runtime: Some(runtime) }),
            Err(e) => {
                runtime.shutdown_background();
                Err(e)
            }
        }
    }

    /// Kills the node without a shutdown or leadership transfer.
    pub fn kill(mut self) {
        self.runtime.take().expect("it runs").shutdown_background();
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

/// A dead node's runtime takes a moment to close its listener.
async fn bind(listen: &str) -> std::net::TcpListener {
    let started = Instant::now();
    loop {
        match TcpListener::bind(listen).await.and_then(TcpListener::into_std) {
            Ok(listener) => return listener,
            Err(e) => assert!(started.elapsed() < HANG_TIMEOUT, "{listen}: {e}"),
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// A few nodes, up or down.
pub struct Cluster {
    pub nodes: BTreeMap<NodeId, Node>,
    pub disks: BTreeMap<NodeId, Disk>,
    pub listen: BTreeMap<NodeId, String>,
    tune: fn(&mut Options),
}

/// An address on loopback that nobody listens on.
pub fn free_address() -> String {
    format!("127.0.0.1:{}", free_ports(1).expect("one is free")[0])
}

pub fn addresses(listen: &str) -> Addresses {
    Addresses { peers: listen.to_owned(), public: format!("http://{listen}") }
}

/// Fast enough for tests, slow enough for a machine that also compiles.
pub fn options(node: NodeId) -> Options {
    let mut options = Options::new("test", node, 1000 + node);
    options.heartbeat_interval = Duration::from_millis(100);
    options.election_timeout_min = Duration::from_millis(300);
    options.election_timeout_max = Duration::from_millis(600);
    options
}

impl Cluster {
    /// A cluster of nodes 1 to `size` with disks in memory, formed, and with a leader.
    pub async fn new(size: u64, tune: fn(&mut Options)) -> Self {
        let disks = (1..=size).map(|node| (node, Disk::Memory(MemoryDisk::new()))).collect();
        Self::on(disks, tune).await
    }

    pub async fn on(disks: BTreeMap<NodeId, Disk>, tune: fn(&mut Options)) -> Self {
        let listen: BTreeMap<NodeId, String> = disks.keys().map(|node| (*node, free_address())).collect();
        let mut cluster = Self { nodes: BTreeMap::new(), disks, listen, tune };
        cluster.start_all().await;
        let members = cluster.listen.iter().map(|(node, listen)| (*node, addresses(listen))).collect();
        let first = cluster.nodes.values().next().expect("a node");
        first.handle.initialize(members).await.expect("the cluster forms");
        cluster.leader().await;
        // The leader is ready once a majority follows it.
        let knows_leader = |up: &Node| up.handle.leadership().leader.is_some();
        eventually("every node knows the leader", || cluster.nodes.values().all(knows_leader)).await;
        cluster
    }

    /// A single-node cluster on an initialised disk.
    pub async fn started(node: NodeId, disk: Disk, listen: String, tune: fn(&mut Options)) -> Self {
        let (disks, listen) = (BTreeMap::from([(node, disk)]), BTreeMap::from([(node, listen)]));
        let mut cluster = Self { nodes: BTreeMap::new(), disks, listen, tune };
        cluster.start_all().await;
        cluster.leader().await;
        cluster
    }

    /// A node's options.
    pub fn options(&self, node: NodeId) -> Options {
        let mut options = options(node);
        (self.tune)(&mut options);
        options
    }

    /// Starts a node that is down.
    pub async fn start(&mut self, node: NodeId) {
        let started = Node::start(self.options(node), &self.disks[&node], &self.listen[&node]).await;
        self.nodes.insert(node, started.unwrap_or_else(|e| panic!("node {node} starts: {e}")));
    }

    /// Starts every node that is down.
    pub async fn start_all(&mut self) {
        let down: Vec<NodeId> =
            self.disks.keys().copied().filter(|node| !self.nodes.contains_key(node)).collect();
        for node in down {
            self.start(node).await;
        }
    }

    /// Kills a node.
    pub fn kill(&mut self, node: NodeId) {
        self.nodes.remove(&node).expect("it runs").kill();
    }

    /// Simulates a power loss: the disk keeps only synced data.
    pub fn cut_power(&mut self, node: NodeId) {
        let Disk::Memory(disk) = &self.disks[&node] else { panic!("node {node} has no disk in memory") };
        let left = disk.after_power_loss();
        self.kill(node);
        self.disks.insert(node, Disk::Memory(left));
    }

    pub fn handle(&self, node: NodeId) -> Handle<Ledger> {
        self.nodes[&node].handle.clone()
    }

    /// Waits for a leader that is ready, and gives its id.
    pub async fn leader(&self) -> NodeId {
        self.leader_other_than(0).await
    }

    pub async fn leader_other_than(&self, not: NodeId) -> NodeId {
        let started = Instant::now();
        loop {
            let ready = |node: &&NodeId| **node != not && self.nodes[*node].handle.leadership().is_ready;
            if let Some(leader) = self.nodes.keys().find(ready) {
                return *leader;
            }
            assert!(started.elapsed() < HANG_TIMEOUT, "nobody leads: {}", self.describe());
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// A node that is up and does not lead.
    pub async fn follower(&self) -> NodeId {
        let leader = self.leader().await;
        *self.nodes.keys().find(|node| **node != leader).expect("a follower")
    }

    /// Proposes a number to the leader and returns its revision. An unknown outcome is not retried.
    pub async fn propose(&self, n: u64) -> Result<u64, ProposeError> {
        let started = Instant::now();
        loop {
            let leader = self.leader().await;
            match self.handle(leader).propose(number(n), None).await {
                Ok(committed) => return Ok(committed.revision),
                Err(ProposeError::NotLeader { .. }) if started.elapsed() < HANG_TIMEOUT => {}
                Err(e) => return Err(e),
            }
        }
    }

    /// Proposes the numbers in order to the current leader.
    pub async fn propose_all(&self, numbers: impl IntoIterator<Item = u64>) -> u64 {
        let leader = self.handle(self.leader().await);
        let mut pending = Vec::new();
        for n in numbers {
            pending.push(leader.submit(number(n), None).await.expect("it is taken"));
        }
        let mut last = 0;
        for outcome in pending {
            last = outcome.await.expect("it is committed").revision;
        }
        last
    }

    /// Waits until every node that is up has applied what its leader has, and checks that all agree.
    pub async fn agree(&self) -> Ledger {
        let target = self.linearize_on(self.leader().await).await;
        let mut states = BTreeMap::new();
        for (node, up) in &self.nodes {
            up.handle.wait_applied(target, HANG_TIMEOUT).await.unwrap_or_else(|e| {
                panic!("node {node} catches up: {e}; {}", self.describe());
            });
            let view = up.handle.state();
            states.insert(*node, view.state.clone());
        }
        let first = states.values().next().expect("a node").clone();
        for (node, state) in &states {
            assert_eq!(state.lines, first.lines, "node {node} has another state");
        }
        first
    }

    /// A linearizable read, tried again while leadership moves.
    pub async fn linearize_on(&self, node: NodeId) -> u64 {
        let started = Instant::now();
        loop {
            match self.handle(node).linearize().await {
                Ok(revision) => return revision,
                Err(e @ LinearizeError::Wait(_)) => panic!("node {node}: {e}; {}", self.describe()),
                Err(e) => assert!(started.elapsed() < HANG_TIMEOUT, "node {node}: {e}; {}", self.describe()),
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// The nodes' status, for failure messages.
    pub fn describe(&self) -> String {
        let lines = self.nodes.iter().map(|(node, up)| format!("node {node}: {:?}", up.handle.status()));
        lines.collect::<Vec<_>>().join("\n")
    }
}

/// Waits until something holds.
pub async fn eventually(what: &str, holds: impl Fn() -> bool) {
    let started = Instant::now();
    while !holds() {
        assert!(started.elapsed() < HANG_TIMEOUT, "{what}: not within {} s", HANG_TIMEOUT.as_secs());
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Starts a bandwidth-limited proxy and returns its address.
pub async fn throttled_proxy(to: String, bytes_per_second: usize) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let listen = listener.local_addr().expect("its address").to_string();
    tokio::spawn(async move {
        while let Ok((near, _)) = listener.accept().await {
            let Ok(far) = TcpStream::connect(&to).await else { continue };
            let ((from_near, to_near), (from_far, to_far)) = (near.into_split(), far.into_split());
            tokio::spawn(pass(from_near, to_far, bytes_per_second));
            tokio::spawn(pass(from_far, to_near, bytes_per_second));
        }
    });
    listen
}

async fn pass(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, bytes_per_second: usize) {
    let mut piece = vec![0; bytes_per_second / 100];
    while let Ok(length @ 1..) = from.read(&mut piece).await {
        tokio::time::sleep(Duration::from_secs(1) * length as u32 / bytes_per_second as u32).await;
        if to.write_all(&piece[..length]).await.is_err() {
            return;
        }
    }
}

/// A proxy that can be paused in each direction. Paused data is delivered later.
pub struct PausableProxy {
    pub there: watch::Sender<bool>,
    pub back: watch::Sender<bool>,
}

impl PausableProxy {
    pub async fn new(listen: &str, to: String) -> Self {
        let listener = TcpListener::from_std(bind(listen).await).expect("a listener");
        let line = Self { there: watch::Sender::new(true), back: watch::Sender::new(true) };
        let (there, back) = (line.there.subscribe(), line.back.subscribe());
        tokio::spawn(async move {
            while let Ok((near, _)) = listener.accept().await {
                let Ok(far) = TcpStream::connect(&to).await else { continue };
                let ((from_near, to_near), (from_far, to_far)) = (near.into_split(), far.into_split());
                tokio::spawn(pass_while_open(from_near, to_far, there.clone()));
                tokio::spawn(pass_while_open(from_far, to_near, back.clone()));
            }
        });
        line
    }
}

async fn pass_while_open(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, mut open: watch::Receiver<bool>) {
    let mut piece = vec![0; 64 * 1024];
    while let Ok(length @ 1..) = from.read(&mut piece).await {
        if open.wait_for(|open| *open).await.is_err() || to.write_all(&piece[..length]).await.is_err() {
            return;
        }
    }
}

/// Keeps the default options.
pub fn plain(_: &mut Options) {}

/// Snapshots every few entries, and few entries before them.
pub fn small_snapshots(options: &mut Options) {
    options.snapshot_every_entries = 50;
    options.log_keep_entries = 10;
}
