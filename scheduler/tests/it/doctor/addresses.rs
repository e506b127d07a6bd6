//! A real agent that learns the coordinators' addresses, and that meets other clusters and drill copies.

use super::{Running, shows};
use crate::agents::{self, hello};
use crate::harness::*;
use crate::recovery::back_up;
use millpool_agent_core::health::{Health, Line};
use millpool_agent_runtime::agent::{Agent, Options};
use millpool_agent_runtime::session::{Timing, Token};
use millpool_proto::v1;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use tonic::Code;
use tonic_types::StatusExt as _;

fn local(port: u16) -> String {
    format!("127.0.0.1:{port}")
}

/// The agent of `p-1`.
struct Plant {
    health: Health,
    stop: CancellationToken,
    task: tokio::task::JoinHandle<()>,
}

impl Plant {
    fn start(folder: &Path, ports: &[u16]) -> Plant {
        let options = Options {
            plant_id: "p-1".into(),
            agent_id: "a-1".into(),
            data_dir: folder.to_owned(),
            outbox_bytes_max: 64 << 20,
            coordinators: ports.iter().copied().map(local).collect(),
            token: Token::Given("agent:p-1".into()),
            tls: None,
            timing: Timing {
                retry_max: Duration::from_millis(500),
                retry_slow: Duration::from_secs(1),
                ..Timing::default()
            },
            machines: Vec::new(),
        };
        let agent = Agent::open(options, Default::default(), Default::default()).unwrap();
        let (health, stop) = (agent.health(), CancellationToken::new());
        let running = agent.run(stop.clone());
        Plant { health, stop, task: tokio::spawn(async move { running.await.unwrap() }) }
    }

    async fn stop(self) {
        self.stop.cancel();
        self.task.await.unwrap();
    }

    async fn until(&self, what: &str, is: impl Fn(&Line) -> bool) {
        eventually(what, || async { is(&self.health.report().line).then_some(()) }).await;
    }

    async fn connects_to(&self, port: u16) {
        self.until("a connection", |line| matches!(line, Line::Connected { to, .. } if *to == local(port)))
            .await;
    }

    async fn is_told(&self, text: &str) {
        self.until(text, |line| matches!(line, Line::Waiting { why, .. } if why.contains(text))).await;
    }
}

async fn has_stored(folder: &Path, ports: &[u16]) {
    let expected: serde_json::Value = ports.iter().copied().map(local).collect();
    let stored = || async {
        let file: serde_json::Value =
            serde_json::from_slice(&std::fs::read(folder.join("coordinators.json")).ok()?).unwrap();
        (file["addresses"] == expected).then_some(())
    };
    eventually("the learned addresses", stored).await;
}

/// A coordinator outside the harness's fixed membership.
struct Node {
    cluster_id: &'static str,
    id: u64,
    data: PathBuf,
    public: u16,
    peer: u16,
    metrics: u16,
}

impl Node {
    fn new(cluster_id: &'static str, id: u64, folder: &Path) -> Node {
        let (ports, data) = (free_ports(3).unwrap(), folder.join(format!("{cluster_id}-{id}")));
        Node { cluster_id, id, data, public: ports[0], peer: ports[1], metrics: ports[2] }
    }

    fn command(&self, words: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_millpool-scheduler"));
        command.args(words).args([
            "--insecure-dev",
            "--optimise-for-ms",
            "0",
            "--cluster-id",
            self.cluster_id,
        ]);
        command.args(["--node-id", &self.id.to_string(), "--data-dir"]).arg(&self.data);
        command.args(["--public-listen", &local(self.public), "--metrics-listen", &local(self.metrics)]);
        command
    }

    async fn start(&self, words: &[&str]) -> Running {
        let running = Running::start(self.command(words));
        eventually("the node's status", || async {
            self.operator().admin().get_status(v1::GetStatusRequest {}).await.ok()
        })
        .await;
        running
    }

    fn operator(&self) -> Client {
        Client::of(self.public, "operator:op")
    }

    /// Restores a backup, and runs it as a cluster of one.
    async fn restore(&self, backup: &Path, flags: &[&str]) -> Running {
        let words =
            [&["restore", backup.to_str().unwrap(), "--single", "--reason", "planted"], flags].concat();
        let output = self.command(&words).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        self.start(&["--single"]).await
    }

    async fn has_seen_no_agent(&self) {
        let (_, list) = shows(self.public, "plants list --json", &["AGENT_STATE_"]).await;
        assert_eq!(list.matches("AGENT_STATE_NONE").count(), 2, "{list}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_is_replaced_without_an_edit_at_the_plant() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let (folder, plant_folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let configured = [0, 1, 2].map(|index| cluster.ports(index).0);
    let plant = Plant::start(plant_folder.path(), &configured);
    has_stored(plant_folder.path(), &configured).await;

    let nodes = [4, 5, 6].map(|id| Node::new("test", id, folder.path()));
    let mut running = Vec::new();
    for (index, node) in nodes.iter().enumerate() {
        running.push(node.start(&["--peer-listen", &local(node.peer)]).await);
        let add =
            format!("nodes add {} --peer {} --public {}", node.id, local(node.peer), local(node.public));
        shows(configured[index], &add, &[&local(node.public)]).await;
        shows(node.public, &format!("nodes transfer-leader {}", node.id), &["is the leader"]).await;
        shows(node.public, &format!("nodes remove {}", index + 1), &[&local(node.public)]).await;
        cluster.kill(index);
    }
    let learned = nodes.each_ref().map(|node| node.public);
    has_stored(plant_folder.path(), &learned).await;
    plant.stop().await;

    let plant = Plant::start(plant_folder.path(), &configured);
    let is_new = |to: &String| learned.map(local).contains(to);
    plant
        .until(
            "a connection after a restart",
            |line| matches!(line, Line::Connected { to, .. } if is_new(to)),
        )
        .await;
    plant.stop().await;
}

/// Relays connections, as a NAT rule or a TCP proxy does.
async fn relay(listener: tokio::net::TcpListener, to: u16) {
    let mut connections = tokio::task::JoinSet::new();
    while let Ok((mut inbound, _)) = listener.accept().await {
        connections.spawn(async move {
            let mut outbound = tokio::net::TcpStream::connect(local(to)).await?;
            tokio::io::copy_bidirectional(&mut inbound, &mut outbound).await
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_learned_address_is_good_for_its_own_cluster_only_and_an_edit_wins() {
    let (folder, plant_folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let live = Node::new("live", 1, folder.path());
    let running = live.start(&["--single"]).await;
    shows(live.public, "doctor", &["Node 1 leads"]).await;
    found_alliance(&live.operator()).await;
    let backup = folder.path().join("a.backup");
    std::fs::write(&backup, back_up(&live.operator()).await).unwrap();

    // The plant knows a proxy only, and learns the node's own address.
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let via = listener.local_addr().unwrap().port();
    let proxy = tokio::spawn(relay(listener, live.public));
    let plant = Plant::start(plant_folder.path(), &[via]);
    plant.connects_to(via).await;
    has_stored(plant_folder.path(), &[live.public]).await;
    proxy.abort();
    plant.connects_to(live.public).await;

    drop(running);
    let restored = Node { public: live.public, ..Node::new("restored", 1, folder.path()) };
    let _restored = restored.restore(&backup, &[]).await;
    plant.is_told("belongs to cluster restored").await;
    restored.has_seen_no_agent().await;
    plant.stop().await;

    let plant = Plant::start(plant_folder.path(), &[restored.public]);
    plant.connects_to(restored.public).await;
    plant.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_copy_refuses_agents_and_they_move_on() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let (folder, plant_folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let backup = folder.path().join("a.backup");
    std::fs::write(&backup, back_up(&cluster.operator(0)).await).unwrap();
    let drill = Node::new("drill", 1, folder.path());
    let _drill = drill.restore(&backup, &["--drill"]).await;
    shows(drill.public, "status", &["DRILL COPY", "leader 1"]).await;
    shows(drill.public, "status --json", &["\"is_drill\": true"]).await;

    // Agents of earlier releases treat this as a lost connection, and try their next address.
    let refused =
        agents::Agent::say(&Client::of(drill.public, "agent:p-1"), hello("p-1", "a-1", "box")).await;
    let refused = refused.err().unwrap();
    assert_eq!((refused.code(), said(&refused).reason.as_str()), (Code::Unavailable, "WRONG_CLUSTER"));
    assert!(refused.get_details_retry_info().is_none());

    let plant = Plant::start(plant_folder.path(), &[drill.public]);
    plant.is_told("drill copy").await;
    plant.stop().await;
    let plant = Plant::start(plant_folder.path(), &[drill.public, cluster.ports(0).0]);
    plant.connects_to(cluster.ports(0).0).await;
    plant.stop().await;
    drill.has_seen_no_agent().await;

    let bundle = folder.path().join("b.zip");
    shows(drill.public, &format!("doctor --bundle {}", bundle.display()), &["This is a drill copy"]).await;
    let mut archive = zip::ZipArchive::new(std::fs::File::open(bundle).unwrap()).unwrap();
    let nodes = std::io::read_to_string(archive.by_name("nodes.json").unwrap()).unwrap();
    assert!(
        nodes.contains("state_at_s") && !nodes.contains("planted"),
        "a restore's reason is free text: {nodes}"
    );
}
