//! Versions side by side, and data of a former one.

mod other_releases;

use crate::harness::*;
use millpool_alliance::Format;
use millpool_proto::v1;
use millpool_scheduler_consensus::{StateMachine as _, Storage, salvage};
use millpool_scheduler_store::replica::Replica;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;
use tonic::Code;

/// The newest format, as a status says it.
fn newest() -> u32 {
    Format::NEWEST.number()
}

async fn format(cluster: &Cluster, index: usize) -> Option<u32> {
    cluster.status(index).await.map(|status| status.format)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_of_a_new_cluster_forwards_a_first_request_of_the_newest_format() {
    let mut cluster = Cluster::spawn(3, &[]);
    let follower = (cluster.leader().await + 1) % 3;
    let order = Some(v1::Order { machines_max: 2, quantity: 0, ..order(vec![operation("a", 60)]) });
    let book = v1::BookRequest { request_id: fresh(), order, ..Default::default() };
    let refusal = cluster.client(follower, "buyer:bo").booking().book(book).await.unwrap_err();
    assert_eq!(said(&refusal).field, "order.quantity", "{refusal}");
}

/// Restarts a simulated node in this release, and makes it the leader.
async fn upgrade_and_lead(cluster: &mut Cluster, index: usize) {
    cluster.set("reads", &newest().to_string());
    cluster.kill(index);
    cluster.start_node(index);
    cluster.agree().await;

    lead(cluster, index).await;
}

async fn lead(cluster: &mut Cluster, index: usize) {
    let leader = cluster.leader().await;
    let request = v1::TransferLeaderRequest { node_id: index as u64 + 1 };
    cluster.operator(leader).admin().transfer_leader(request).await.unwrap();

    tokio::time::sleep(Duration::from_secs(3)).await;
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_tells_buyers_to_retry_until_the_last_node_is_upgraded() {
    let mut cluster = Cluster::simulated_with(3, &[("reads", &Format::PREVIOUS.to_string())]).await;
    let leader = cluster.leader().await;
    open_plants(&cluster.operator(leader)).await;
    let booking = cluster.client(leader, "buyer:bo").book(order(vec![operation("a", 60)])).await;

    let order = Some(order(vec![operation("b", 5)]));
    let request = v1::BookRequest { request_id: fresh(), order, ..Default::default() };
    for index in 0..2 {
        upgrade_and_lead(&mut cluster, index).await;
        assert_eq!(format(&cluster, index).await, Some(Format::PREVIOUS.number()));

        let buyer = cluster.client(index, "buyer:bo");
        let refusal = said(&buyer.booking().book(request.clone()).await.unwrap_err());
        assert_eq!((refusal.code, refusal.reason.as_str()), (Code::Unavailable, "UPGRADING"));
        assert_eq!(as_written(buyer.get(&booking.id).await.unwrap()), booking);
    }

    upgrade_and_lead(&mut cluster, 2).await;
    let buyer = cluster.client(0, "buyer:bo");
    buyer.booking().book(request).await.unwrap();
    assert_eq!(format(&cluster, 2).await, Some(newest()));
    assert_eq!(buyer.get(&booking.id).await.unwrap().promise, booking.promise);
    cluster.agree().await;
}

/// What a coordinator of format 14 left, and what it said of itself.
struct Former {
    folder: tempfile::TempDir,
    revision: u64,
    hash: u64,
    bookings: u64,
}

impl Former {
    fn unpacked(name: &str) -> Self {
        let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
        let fixture = fixtures.join(format!("format-{}", Format::V14)).join(name);
        let folder = tempfile::tempdir().unwrap();
        let archive = fixture.with_extension("tar.gz");
        let unpacked = Command::new("tar").arg("xzf").arg(archive).arg("-C").arg(folder.path()).status();
        assert!(unpacked.unwrap().success());
        let said = std::fs::read_to_string(fixture.with_extension("json")).unwrap();
        let said: serde_json::Value = serde_json::from_str(&said).unwrap();
        let number = |name: &str| said[name].as_str().unwrap().parse().unwrap();
        let (revision, hash, bookings) = (number("revision"), number("state_hash"), number("bookings"));
        Self { folder, revision, hash, bookings }
    }

    fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    /// Revision, bookings and hash of the state that its entries give, from the newest snapshot on.
    async fn played_again(&self) -> (u64, u64, u64) {
        let storage = Storage::open(&self.data()).unwrap();
        let played = salvage(&storage, Replica::default()).await.unwrap().taken;
        (played.revision, played.state.0.bookings().len() as u64, played.state.hash())
    }
}

/// Hundreds of bookings and cancellations, and a day with plants, played again: what this version does otherwise than the
/// former one with any entry would part the nodes of a cluster that is being upgraded.
#[tokio::test]
async fn a_busy_log_of_format_14_gives_the_state_that_it_gave() {
    let former = Former::unpacked("busy");
    let said = (former.revision, former.bookings, former.hash);
    assert_eq!(former.played_again().await, said);
    // Once more from the snapshot before.
    let snapshots = std::fs::read_dir(former.data().join("snapshots")).unwrap();
    let newest = snapshots.map(|entry| entry.unwrap().path()).max().unwrap();
    std::fs::remove_file(newest).unwrap();
    assert_eq!(former.played_again().await, said);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_format_14_data_raises_the_format_before_it_answers() {
    let former = Former::unpacked("alone");
    let (_, bookings, hash) = former.played_again().await;
    assert_eq!((bookings, hash), (former.bookings, former.hash));

    let mut cluster = Cluster::start(1).await;
    cluster.kill(0);
    std::fs::remove_dir_all(cluster.data(0)).unwrap();
    std::fs::rename(former.data(), cluster.data(0)).unwrap();
    cluster.set("cluster-id", "fixture");
    cluster.start_node(0);

    let operator = cluster.operator(0);
    let list = async || operator.booking().list_bookings(v1::ListBookingsRequest::default()).await.ok();
    let listed = eventually("the first answer", list).await.into_inner();
    assert!(listed.bookings.iter().any(|booking| booking.promise.is_some()));

    let policy = operator.library().get_policy(Default::default()).await.unwrap().policy.unwrap();
    assert_eq!(policy.fulfilment.map(|rules| (rules.enabled, rules.service_level_bp)), Some((true, 9500)));

    let status = cluster.status(0).await.unwrap();
    assert_eq!((status.format, u64::from(status.counts.unwrap().bookings)), (newest(), former.bookings));

    let is_saved = async || cluster.status(0).await.filter(|status| status.snapshot_index > former.revision);
    eventually("a snapshot in the raised format", is_saved).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_write_of_a_new_cluster_is_applied_in_the_newest_format() {
    for nodes in [1, 3] {
        let mut cluster = Cluster::spawn(nodes, &[("optimise-for-ms", "0")]);
        let leader = cluster.leader().await;
        cluster.operator(leader).capacity().put_member(put_member("ya")).await.unwrap();
        assert_eq!(format(&cluster, leader).await, Some(newest()), "{nodes} nodes");
    }
}
