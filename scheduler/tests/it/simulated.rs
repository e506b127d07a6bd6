//! Coordinators on the test's own thread, with disks and connections in memory and Tokio's paused clock.
//!
//! Time passes only while every task waits. No timeout can expire because the machine is slow, and sleeping costs nothing.

use hyper_util::rt::TokioIo;
use millpool_alliance::Format;
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{Offload, Options, Transport, seed_this_thread};
use millpool_scheduler_planner::Schedule;
use millpool_scheduler_server::config::FirstMember;
use millpool_scheduler_server::serve::{self, Environment};
use millpool_scheduler_service::api::{Access, Core};
use millpool_scheduler_store::clock::Clock;
use std::cell::Cell;
use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::io::DuplexStream;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::transport::{Channel, Endpoint, Uri};
use tracing::subscriber::DefaultGuard;

/// How long a write to the log takes.
pub const WRITE_TIME: Duration = Duration::from_millis(2);
const BUFFER_BYTES: usize = 1 << 20;

thread_local! {
    /// When this thread's simulation began, by Tokio's clock and by the wall clock.
    static ORIGIN: Cell<Option<(Instant, i64)>> = const { Cell::new(None) };
}

/// Milliseconds since the Unix epoch: simulated if this thread runs a simulation.
pub fn now_ms() -> i64 {
    ORIGIN.get().map_or_else(|| Clock::wall().now_ms(), |(began, ms)| ms + began.elapsed().as_millis() as i64)
}

/// Sets this thread's simulated wall clock. No timer fires for the time that is skipped.
pub fn set_now_ms(ms: i64) {
    ORIGIN.set(Some((Instant::now(), ms)));
}

/// Takes connections, which all break when the token is cancelled.
type Listener = (mpsc::UnboundedSender<io::Result<DuplexStream>>, CancellationToken);

/// The listeners, by address.
#[derive(Clone, Default)]
pub struct Network(Arc<Mutex<HashMap<String, Listener>>>);

impl Network {
    fn listen(
        &self,
        address: &str,
        killed: &CancellationToken,
    ) -> UnboundedReceiverStream<io::Result<DuplexStream>> {
        let (sender, incoming) = mpsc::unbounded_channel();
        self.0.lock().unwrap().insert(address.into(), (sender, killed.clone()));
        incoming.into()
    }

    fn connect(&self, address: &str, caller_killed: CancellationToken) -> io::Result<DuplexStream> {
        let listener = self.0.lock().unwrap().get(address).cloned();
        let (listener, killed) = listener.ok_or(io::ErrorKind::ConnectionRefused)?;
        let [(client, mut near), (mut far, server)] = [BUFFER_BYTES; 2].map(tokio::io::duplex);
        listener.send(Ok(server)).map_err(|_| io::ErrorKind::ConnectionRefused)?;
        let copy = async move { tokio::io::copy_bidirectional(&mut near, &mut far).await };
        tokio::spawn(killed.run_until_cancelled_owned(caller_killed.run_until_cancelled_owned(copy)));
        Ok(client)
    }

    /// A channel that works until its owner is `killed`.
    pub fn dial(&self, endpoint: &Endpoint, killed: CancellationToken) -> Channel {
        let network = self.clone();
        endpoint.connect_with_connector_lazy(tower::service_fn(move |uri: Uri| {
            std::future::ready(
                network.connect(uri.authority().unwrap().as_str(), killed.clone()).map(TokioIo::new),
            )
        }))
    }
}

#[derive(Default)]
struct Node {
    disk: MemoryDisk,
    core: Arc<OnceLock<Core>>,
    killed: CancellationToken,
}

/// The nodes of one cluster. They serve gRPC only, and do not optimise.
pub struct Simulation {
    pub network: Network,
    members: Vec<FirstMember>,
    nodes: Vec<Node>,
    _logging: DefaultGuard,
}

impl Simulation {
    /// Nodes that are not started yet. They all write to one `log`.
    pub fn new(members: Vec<FirstMember>, log: std::fs::File) -> Simulation {
        ORIGIN.set(Some((Instant::now(), now_ms())));
        seed_this_thread(1);
        let subscriber = tracing_subscriber::fmt().with_env_filter("info,openraft=off").with_writer(log);
        let _logging = tracing::subscriber::set_default(subscriber.with_ansi(false).finish());
        let nodes = members.iter().map(|_| Node::default()).collect();
        let simulation = Simulation { network: Network::default(), members, nodes, _logging };
        simulation.set_write_time(WRITE_TIME);
        simulation
    }

    /// Sets how long each write to a log takes from now on.
    pub fn set_write_time(&self, time: Duration) {
        self.nodes.iter().for_each(|node| node.disk.slow_down(move || time));
    }

    /// Starts a node on what its disk holds. With the setting `reads`, which only a simulated node has, it acts like
    /// the release of that format.
    pub fn start(&mut self, index: usize, settings: &[(String, String)]) {
        let (member, node, network) = (&self.members[index], &mut self.nodes[index], self.network.clone());
        *node = Node { disk: node.disk.clone(), ..Node::default() };
        let (minute, killed) = (Duration::from_secs(60), node.killed.clone());
        let setting = |name: &str| {
            settings.iter().find(|(flag, _)| flag == name).map(|(_, value)| value.parse::<i64>().unwrap())
        };
        let given = ["clock-epoch-ms", "clock-scale", "silent-after-s", "reads"].map(setting);
        assert_eq!(given.iter().flatten().count(), settings.len(), "no other setting is simulated");
        let [epoch_ms, scale, silent_after_s, reads] = given;
        let format =
            |number| Format::ALL.iter().copied().find(|format| i64::from(format.number()) == number).unwrap();
        let environment = Environment {
            options: Options::new("test", member.node_id, member.node_id),
            storage: node.disk.storage(Offload::Inline),
            transport: Transport::new(
                "http",
                Arc::new(move |endpoint| Ok(network.dial(&endpoint, killed.clone()))),
            ),
            clock: Clock::scaled(epoch_ms.unwrap_or(0), scale.unwrap_or(1)).read_by(now_ms),
            schedule: Schedule { every: minute, time_limit: Duration::ZERO, threads: 1, tries: None },
            silent_after: silent_after_s.map_or(minute, |seconds| Duration::from_secs(seconds as u64)),
            reads: reads.map_or(Format::NEWEST, format),
        };
        let peers = self.network.listen(&member.peer_address, &node.killed);
        let public = self.network.listen(&member.public_address, &node.killed);
        let (started, members) = (node.core.clone(), self.members.clone());
        tokio::spawn(node.killed.clone().run_until_cancelled_owned(async move {
            let core = serve::assemble(environment, Access { insecure_dev: true }).await.unwrap();
            let (_running, stop) = watch::channel(false);
            let consensus = &started.get_or_init(|| core.clone()).consensus;
            let peers =
                serve::plain_server().add_service(consensus.peer_service()).serve_with_incoming(peers);
            let public = serve::serve_public(core, public, serve::plain_server(), stop);
            tokio::join!(peers, public, serve::form_cluster(consensus.clone(), members)).0.unwrap();
        }));
    }

    /// Cuts a node's power: its connections break, and its disk keeps only what is durable.
    pub fn kill(&mut self, index: usize) {
        let node = &mut self.nodes[index];
        let durable = node.disk.after_power_loss();
        std::mem::replace(&mut node.disk, durable).fail_writes("killed");
        node.killed.cancel();
    }

    pub fn is_up(&self, index: usize) -> bool {
        !self.nodes[index].killed.is_cancelled()
    }

    /// The parts of a running node.
    pub fn core(&self, index: usize) -> &Core {
        self.nodes[index].core.get().unwrap()
    }
}

impl Drop for Simulation {
    fn drop(&mut self) {
        ORIGIN.set(None);
    }
}
