//! Peers and data of other releases. A Raft node with an opaque state stands in for them.

use crate::harness::*;
use millpool_alliance::Format;
use millpool_proto::v1;
use millpool_scheduler_consensus::{
    self as consensus, Applied, ApplyError, DecodeError, Handle, Options, Revision, StateMachine, Storage,
    Transport,
};
use millpool_scheduler_server::config::exit;
use millpool_scheduler_server::serve::plain_server;
use millpool_scheduler_service::api::Forwarded;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tonic::transport::server::TcpIncoming;

/// A state that is the bytes of its last entry.
#[derive(Clone, Default)]
struct Opaque(Vec<u8>);

impl StateMachine for Opaque {
    type Reply = ();
    type Event = ();

    fn apply(&mut self, _: Revision, entry: &[u8]) -> Result<Applied<(), ()>, ApplyError> {
        self.0 = entry.to_vec();
        Ok(Applied { reply: (), event: None })
    }

    fn encode(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn decode(&self, bytes: &[u8]) -> Result<Self, DecodeError> {
        Ok(Opaque(bytes.to_vec()))
    }

    fn hash(&self) -> u64 {
        crc32c::crc32c(&self.0).into()
    }
}

async fn start(folder: &Path, node_id: u64, reads: u32) -> Handle<Opaque> {
    let options = Options {
        format_min: Format::OLDEST.number(),
        format_max: reads,
        ..Options::new("test", node_id, 1)
    };
    let (storage, forward) = (Storage::open(folder).unwrap(), Arc::new(Forwarded::default()));

    consensus::start(options, Opaque::default(), storage, Transport::plain(), forward).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_of_the_previous_release_is_not_added_to_an_upgraded_cluster() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;

    let folder = tempfile::tempdir().unwrap();
    let former = start(folder.path(), 4, Format::PREVIOUS.number()).await;
    let incoming = TcpIncoming::bind(([127, 0, 0, 1], 0).into()).unwrap();
    let address = incoming.local_addr().unwrap().to_string();
    tokio::spawn(plain_server().add_service(former.peer_service()).serve_with_incoming(incoming));

    let node =
        v1::Node { id: 4, peer_address: address.clone(), public_address: address, ..Default::default() };
    let request = v1::AddNodeRequest { node: Some(node) };
    let refusal = cluster.operator(leader).admin().add_node(request).await.unwrap_err();
    assert!(refusal.message().contains("upgrade it first"), "{refusal}");
}

/// An entry or a state of the next format. Both have their format in field 1.
fn of_next_format() -> Vec<u8> {
    vec![8, Format::NEWEST.number() as u8 + 1]
}

/// Runs a single node of the next release, which logs one entry.
async fn write_next_format(folder: PathBuf, takes_snapshot: bool) {
    let node = start(&folder, 1, Format::NEWEST.number() + 1).await;
    eventually("leadership", async || node.leadership().is_ready.then_some(())).await;

    node.propose(of_next_format().into(), None).await.unwrap();
    if takes_snapshot {
        node.trigger_snapshot().await.unwrap();
    }
    node.shutdown().await;
}

async fn assert_newer_data_is_refused(in_snapshot: bool) {
    let mut cluster = Cluster::start(1).await;
    cluster.terminate(0).await;

    // The folder is unlocked once all tasks of the node have ended with their runtime.
    let write = write_next_format(cluster.data(0), in_snapshot);
    tokio::task::spawn_blocking(|| tokio::runtime::Runtime::new().unwrap().block_on(write)).await.unwrap();

    cluster.start_node(0);
    let status = cluster.ended(0).await;
    let reads = format!("this node reads formats {} to {}", Format::OLDEST, Format::NEWEST);
    assert_eq!(status.code(), Some(exit::DATA.into()), "{}", cluster.log(0));
    assert!(cluster.log(0).contains(&reads), "{}", cluster.log(0));

    let storage = Storage::open(&cluster.data(0)).unwrap();
    let left = consensus::salvage(&storage, Opaque::default()).await.unwrap();
    assert_eq!(
        left.taken.state.0,
        of_next_format(),
        "the next release finds what it wrote, and no later command"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_exits_at_a_newer_entry_and_keeps_it() {
    assert_newer_data_is_refused(false).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_exits_at_a_newer_snapshot_and_keeps_it() {
    assert_newer_data_is_refused(true).await;
}
