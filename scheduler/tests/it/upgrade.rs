//! Versions side by side, and data of a former one.

use crate::harness::*;
use millpool_alliance::Format;
use millpool_proto::v1;
use millpool_scheduler::consensus::{StateMachine as _, Storage, salvage};
use millpool_scheduler::replica::Replica;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

/// The newest format, as a status says it.
fn newest() -> u32 {
    Format::NEWEST.number()
}

/// The one before it, in which a cluster goes on until its last node is upgraded.
fn former() -> String {
    Format::PREVIOUS.to_string()
}

async fn format(cluster: &Cluster, index: usize) -> Option<u32> {
    cluster.status(index).await.map(|status| status.format)
}

#[test]
fn the_demonstrations_former_format_is_the_one_before_the_newest() {
    assert_eq!(millpool_demo::cluster::FORMER_FORMAT + 1, newest());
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

/// A leader of the previous release would drop the new fields and book something else.
#[tokio::test(start_paused = true)]
async fn a_follower_refuses_an_order_of_a_newer_format_instead_of_forwarding_it() {
    let mut cluster = Cluster::simulated_with(3, &[("format-max", "15")]).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let buyer = cluster.client((leader + 1) % 3, "buyer:bo");
    let plain = order(vec![operation("a", 60)]);
    buyer.book(plain.clone()).await;
    // The leader would refuse the quantity first, so a refusal for the format is the follower's.
    let newer = Some(v1::Order { machines_max: 2, quantity: 0, ..plain });
    let quote = v1::QuoteRequest { order: newer.clone(), ..Default::default() };
    let book = v1::BookRequest { request_id: fresh(), order: newer, ..Default::default() };
    let at_leader = cluster.client(leader, "buyer:bo").booking().quote(quote.clone()).await.unwrap_err();
    assert_eq!(said(&at_leader).field, "order.quantity");
    for refusal in
        [buyer.booking().quote(quote).await.unwrap_err(), buyer.booking().book(book).await.unwrap_err()]
    {
        assert!(refusal.message().contains("order.machines_max needs storage format 16"), "{refusal}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_writes_the_former_format_until_its_last_node_is_upgraded() {
    let mut cluster = Cluster::with(3, &[("optimise-for-ms", "0"), ("format-max", &former())]).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let booking = cluster.client(leader, "buyer:bo").book(order(vec![operation("a", 60)])).await;
    cluster.set("format-max", &newest().to_string());
    for index in 0..3 {
        assert_eq!(cluster.terminate(index).await.code(), Some(0), "{}", cluster.log(index));
        cluster.start_node(index);
        cluster.agree().await;
        // It leads the others, which do not understand what it does.
        let request = v1::TransferLeaderRequest { node_id: index as u64 + 1 };
        cluster.operator(index).admin().transfer_leader(request).await.unwrap();
        if index < 2 {
            tokio::time::sleep(Duration::from_millis(600)).await;
            assert_eq!(
                format(&cluster, index).await,
                Some(newest() - 1),
                "node {} is not upgraded yet",
                index + 2
            );
        }
        cluster.client(index, "buyer:bo").book(order(vec![operation("b", 5)])).await;
    }
    let raised = || async { format(&cluster, 2).await.filter(|format| *format == newest()) };
    eventually("the format to rise", raised).await;
    cluster.agree().await;
    assert_eq!(cluster.client(0, "buyer:bo").get(&booking.id).await.unwrap(), booking);

    // From here on a former version has no part in it, and says so.
    cluster.set("format-max", &former());
    cluster.terminate(1).await;
    cluster.start_node(1);
    let begun = Instant::now();
    while cluster.is_up(1) {
        assert!(begun.elapsed() < PATIENCE, "the former version goes on: {}", cluster.log(1));
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let reads = format!("this node reads formats {} to {}", Format::OLDEST, former());
    assert!(cluster.log(1).contains(&reads), "{}", cluster.log(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_of_a_former_version_is_not_added_to_a_cluster_that_has_gone_on() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let raised = || async { format(&cluster, leader).await.filter(|format| *format == newest()) };
    eventually("the format to rise", raised).await;
    let (folder, ports) = (tempfile::tempdir().unwrap(), free_ports(3).unwrap());
    let local = |port: u16| format!("127.0.0.1:{port}");
    let mut former = Command::new(env!("CARGO_BIN_EXE_millpool-scheduler"))
        .args(["--insecure-dev", "--cluster-id", "test", "--node-id", "4", "--format-max", &former()])
        .arg("--data-dir")
        .arg(folder.path())
        .args(["--public-listen", &local(ports[0]), "--peer-listen", &local(ports[1])])
        .args(["--metrics-listen", &local(ports[2])])
        .spawn()
        .unwrap();
    let node = v1::Node {
        id: 4,
        peer_address: local(ports[1]),
        public_address: local(ports[0]),
        ..Default::default()
    };
    let request = v1::AddNodeRequest { node: Some(node) };
    let mut admin = cluster.operator(leader).admin();
    let mut refusal = String::new();
    for _ in 0..100 {
        refusal = admin.add_node(request.clone()).await.unwrap_err().message().to_owned();
        if !refusal.contains("does not respond") {
            break;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    let _ = former.kill().and_then(|()| former.wait().map(drop));
    assert!(refusal.contains("upgrade it first"), "{refusal}");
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
async fn format_14_data_is_upgraded_to_the_newest_format_directly() {
    upgrade_format_14(&[Format::NEWEST]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn format_14_data_is_upgraded_one_format_at_a_time() {
    upgrade_format_14(&Format::ALL[1..]).await;
}

async fn upgrade_format_14(formats: &[Format]) {
    let former = Former::unpacked("alone");
    let ports = free_ports(2).unwrap();
    let start = |format_max: Format| {
        Command::new(env!("CARGO_BIN_EXE_millpool-scheduler"))
            .args(["--single", "--insecure-dev", "--optimise-for-ms", "0", "--cluster-id", "fixture"])
            .args(["--format-max", &format_max.to_string(), "--data-dir"])
            .arg(former.data())
            .args(["--public-listen", &format!("127.0.0.1:{}", ports[0])])
            .args(["--metrics-listen", &format!("127.0.0.1:{}", ports[1])])
            .spawn()
            .unwrap()
    };
    let operator = Client::of(ports[0], "operator:op");
    // Once it leads and has applied all that it had.
    let status = |format: Format| {
        let operator = operator.clone();
        async move {
            let status = operator.admin().get_status(v1::GetStatusRequest {}).await.ok()?.into_inner();
            let is_level = status.header.as_ref()?.revision >= former.revision;
            (status.leader_id > 0 && status.format == format.number() && is_level).then_some(status)
        }
    };
    let mut held_back = start(Format::V14);
    let before = eventually("the former data to be served", || status(Format::V14)).await;
    let _ = held_back.kill().and_then(|()| held_back.wait().map(drop));
    // A new term's first entry says nothing.
    assert_eq!(
        (before.state_hash, u64::from(before.counts.unwrap().bookings)),
        (former.hash, former.bookings)
    );

    let mut revision = former.revision;
    for &format in formats {
        let mut present = start(format);
        let after = eventually("the format to rise", || status(format)).await;
        assert_eq!(u64::from(after.counts.unwrap().bookings), former.bookings);
        let listed = operator.booking().list_bookings(v1::ListBookingsRequest::default()).await.unwrap();
        assert!(listed.into_inner().bookings.iter().any(|b| b.promise.is_some()));
        let is_saved = || async { status(format).await.filter(|status| status.snapshot_index > revision) };
        revision = eventually("a snapshot in the raised format", is_saved).await.snapshot_index;
        let _ = present.kill().and_then(|()| present.wait().map(drop));
    }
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
