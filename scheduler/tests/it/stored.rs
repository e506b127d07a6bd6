//! Nodes, backups and remembered requests of released formats, read by this release. `tests/fixtures/README.md` describes them.

use crate::harness::*;
use millpool_alliance::{Format, State};
use millpool_proto::v1;
use millpool_scheduler_consensus::{Storage, read_backup, salvage};
use millpool_scheduler_store::replica::Replica;
use std::path::{Path, PathBuf};
use std::process::Command;

fn fixture(format: Format, name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/fixtures/format-{format}/{name}"))
}

fn gunzip(file: PathBuf) -> Vec<u8> {
    let output = Command::new("gzip").arg("-dc").arg(&file).output().unwrap();
    assert!(output.status.success(), "{} cannot be unpacked", file.display());
    output.stdout
}

#[test]
fn the_room_for_large_answers_never_changes() {
    assert_eq!(millpool_alliance::idempotency::LARGE_BYTES_MAX, 128 << 20);
}

#[test]
fn a_format_15_backup_keeps_its_hash() {
    let taken =
        read_backup(gunzip(fixture(Format::V15, "demo.backup.gz")).into(), &Replica::default()).unwrap();
    let state = taken.state.0;
    assert_eq!(
        (state.format(), state.bookings().len(), state.hash()),
        (Format::V15, 650, 10_718_623_572_265_398_227)
    );
}

/// Unpacks the killed node whose data folder is `data`, and replays its log tail on its snapshot.
async fn killed_node(format: Format, data: &str) -> (tempfile::TempDir, State) {
    let folder = tempfile::tempdir().unwrap();
    let archive = fixture(format, "killed-node-and-agent.tgz");
    let unpacked = Command::new("tar").arg("xzf").arg(archive).arg("-C").arg(folder.path()).status();
    assert!(unpacked.unwrap().success());
    let storage = Storage::open(&folder.path().join(data)).unwrap();
    let state = salvage(&storage, Replica::default()).await.unwrap().taken.state.0;
    (folder, state)
}

/// The hash also covers the actors of entries, which the recorded logs lack.
#[tokio::test]
async fn a_format_17_node_keeps_its_hash() {
    let (_, state) = killed_node(Format::V17, "data").await;
    assert_eq!(
        (state.format(), state.bookings().len(), state.hash()),
        (Format::V17, 25, 5_516_620_095_285_833_410)
    );
}

#[tokio::test]
async fn both_format_20_nodes_keep_their_hashes() {
    for (alliance, bookings, hash) in
        [("recommended", 37, 10_786_755_939_178_536_477), ("earlier", 28, 16_998_634_584_432_918_024)]
    {
        let (_, state) = killed_node(Format::V20, alliance).await;
        assert_eq!((state.format(), state.bookings().len(), state.hash()), (Format::V20, bookings, hash));
    }
}

/// The fixture's second booking, as the command line of release 9a0c8af requested it.
fn second_booking(request_id: String) -> v1::BookRequest {
    let operation = |class: v1::MachineClass, family: &str, run_s_per_piece, splittable| v1::Operation {
        class: class.into(),
        setup_family: family.into(),
        run_s_per_piece,
        splittable,
        ..Default::default()
    };
    let order = v1::Order {
        reference: "支架 2".into(),
        quantity: 2,
        material: "steel".into(),
        size: Some(v1::Size { x_mm: 50, y_mm: 40, z_mm: 30 }),
        mass_g: 1000,
        route: vec![
            operation(v1::MachineClass::Mill, "A", 600, false),
            operation(v1::MachineClass::Lathe, "B", 300, true),
        ],
        due_s: 1_800_954_847,
        ..Default::default()
    };
    let terms = v1::Terms { objective: v1::Objective::Cheapest.into(), ..Default::default() };
    v1::BookRequest { request_id, order: Some(order), terms: Some(terms), ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_the_previous_release_answered_is_not_booked_again_after_the_upgrade() {
    let (folder, state) = killed_node(Format::V15, "data").await;
    let data = folder.path().join("data");
    assert_eq!(
        (state.format(), state.bookings().len(), state.hash()),
        (Format::V15, 6, 3_116_147_116_658_558_091)
    );
    let answers = state.image().answers;
    let is_second =
        |reply: &_| matches!(reply, millpool_alliance::Reply::Booking(b) if b.order.quantity == 2);
    let (key, _) =
        answers.iter().find(|(key, a)| key.method.ends_with("/Book") && is_second(&a.reply)).unwrap();

    let mut cluster = Cluster::start(1).await;
    cluster.kill(0);
    std::fs::remove_dir_all(cluster.data(0)).unwrap();
    std::fs::rename(data, cluster.data(0)).unwrap();
    cluster.set("cluster-id", "millpool");
    // At twice the speed from this epoch, the alliance's clock now shows the fixture's time, so its answers have not expired.
    cluster.set("clock-scale", "2");
    cluster.set("clock-epoch-ms", &((2 * now_s() - state.now()) * 1000).to_string());
    cluster.start_node(0);
    cluster.leader().await;
    let mut client = cluster.client(0, &format!("buyer:{}", key.caller.id)).booking();
    let again = client.book(second_booking(key.id.clone())).await.unwrap().into_inner();
    assert_eq!(again.booking.unwrap().id, "b000002");
    let other = v1::BookRequest { hold_s: 60, ..second_booking(key.id.clone()) };
    assert!(client.book(other).await.unwrap_err().message().contains("another body"));
    assert_eq!(cluster.status(0).await.unwrap().counts.unwrap().bookings, 6);
}
