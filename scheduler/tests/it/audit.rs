//! Sealed records and their proofs, through restarts, backups, salvage and new nodes.

use crate::billing::{bo, finish_one, read, write};
use crate::harness::*;
use crate::http::Http;
use futures::StreamExt as _;
use millpool_alliance::ledger::{self, SEGMENT_RECORDS};
use millpool_alliance::registry::{MachineClass::Mill, Policy};
use millpool_alliance::{Command, Format, sample};
use millpool_audit::{Continuity, Signed, hashes, leaf_hash, verify_inclusion};
use millpool_demo::cluster as demo;
use millpool_proto::v1::audit_service_client::AuditServiceClient;
use millpool_proto::v1::{self, audit_record::Body};
use millpool_scheduler_consensus::{Storage, archive::file_name};
use millpool_scheduler_store::records::segment;
use prost::Message as _;
use serde_json::json;
use sha2::{Digest as _, Sha256};
use std::path::Path;

/// The closed statement of `bo`, with every line and its seal proven, and how the log relates to a kept checkpoint.
async fn verified(buyer: Client, month: &str, kept: &Signed) -> (v1::Statement, Continuity) {
    let request = v1::ExportStatementRequest {
        month: month.into(),
        since_size: kept.checkpoint.size,
        ..Default::default()
    };
    let export = AuditServiceClient::new(buyer.line()).export_statement(request).await.unwrap().into_inner();
    let (signed, statement) = (Signed::open(&export.checkpoint).unwrap(), export.statement.unwrap());
    let open = |proven: &v1::ProvenRecord| {
        let (head, proof) = (&signed.checkpoint, hashes(&proven.inclusion).unwrap());
        assert_eq!(proven.leaf[32..64], Sha256::digest(&proven.record)[..]);
        assert!(verify_inclusion(proven.index, &leaf_hash(&proven.leaf), head.size, &head.root, &proof));
        v1::AuditRecord::decode(proven.record.clone()).unwrap().body.unwrap()
    };
    assert!(export.records.iter().map(open).eq(statement.lines.iter().cloned().map(Body::Line)));
    let Body::Seal(seal) = open(&export.seal.unwrap()) else { panic!("not a seal") };
    assert_eq!((seal.lines, seal.closing_fen), (statement.lines.len() as u64, statement.closing_fen));
    (statement, signed.follows(kept, &hashes(&export.consistency_proof).unwrap()).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_month_survives_restarts_restores_and_new_nodes() {
    let mut cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let operator = Http::of(&cluster, 0).token("operator:op");
    finish_one(&cluster).await;
    let kept = operator.rpc("AuditService/GetCheckpoint", json!({})).await.ok();
    let kept = Signed::open(kept["checkpoint"].as_str().unwrap()).unwrap();
    let pay = async |n: u64| {
        let account = if n.is_multiple_of(100) { bo() } else { json!({ "kind": "ACCOUNT_KIND_TAX" }) };
        write(
            &operator,
            "RecordPayment",
            json!({ "account": account, "amountFen": 1, "reference": n.to_string(), "confirmed": true }),
        )
        .await
        .ok();
    };
    futures::stream::iter(0..2 * SEGMENT_RECORDS).for_each_concurrent(16, |n| pay(n + 1)).await;
    let charges = read(&operator, "GetCharges", json!({ "bookingId": "b000001" })).await.ok();
    let month = charges["lines"][0]["month"].as_str().unwrap();
    write(&operator, "CloseMonth", json!({ "month": month, "early": true })).await.ok();
    let closed = verified(cluster.client(0, "buyer:bo"), month, &kept).await;
    assert_eq!((closed.0.total_fen, closed.1), (36_000, Continuity::Extends));

    let folder = tempfile::tempdir().unwrap();
    let [backup, cut, salvaged] = ["backup", "cut", "salvaged"].map(|name| folder.path().join(name));
    let bytes = crate::recovery::back_up(&cluster.operator(0)).await;
    std::fs::write(&backup, &bytes).unwrap();
    std::fs::write(&cut, &bytes[..bytes.len() - 1]).unwrap();
    cluster.operator(0).admin().take_snapshot(v1::TakeSnapshotRequest {}).await.unwrap();
    cluster.kill(0);
    assert!(cluster.command(0).arg("salvage").arg(&salvaged).output().unwrap().status.success());

    // A node neither starts without a segment nor serves a damaged one.
    let file = cluster.data(0).join("snapshots").join(file_name(0));
    let whole = std::fs::read(&file).unwrap();
    std::fs::remove_file(&file).unwrap();
    let refused = cluster.command(0).output().unwrap();
    assert!(String::from_utf8_lossy(&refused.stderr).contains(".segment is missing"), "{refused:?}");
    let mut damaged = whole.clone();
    damaged[5000] ^= 1;
    std::fs::write(&file, damaged).unwrap();
    cluster.start_node(0);
    cluster.leader().await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    assert_eq!(
        read(&buyer, "GetStatement", json!({ "month": month })).await.refusal(),
        "503 STORAGE_UNAVAILABLE"
    );
    std::fs::write(&file, whole).unwrap();
    assert_eq!(verified(cluster.client(0, "buyer:bo"), month, &kept).await, closed);
    cluster.kill(0);

    let binaries = Path::new(env!("CARGO_BIN_EXE_millpool-scheduler")).parent().unwrap();
    let mut next = demo::Cluster::start(demo::Options::new(binaries.into(), folder.path().into())).unwrap();
    let snapshot = Storage::newest_snapshot(&cluster.data(0)).unwrap();
    for (round, from) in [&cut, &snapshot, &salvaged, &backup].into_iter().enumerate() {
        for index in 0..demo::NODES {
            if next.is_up(index) {
                next.kill_node(index).await.unwrap();
            }
        }
        next.begin_again(&format!("again-{round}")).unwrap();
        let restored =
            next.perform(0, &["restore", from.to_str().unwrap(), "--reason", "a drill"]).await.unwrap();
        assert_eq!(restored.status.success(), *from != cut, "{restored:?}");
        if *from == cut {
            continue;
        }
        // A restored log begins with a snapshot, so that is how the new node catches up.
        (0..2).for_each(|index| next.start_node(index).unwrap());
        next.wait_for_leader(PATIENCE).await.unwrap();
        eventually("the new node", || next.status(1)).await;
        next.client("operator:op", 0)
            .unwrap()
            .add_node(v1::AddNodeRequest { node: Some(next.as_member(1)) })
            .await
            .unwrap();
        let port = next.endpoints()[1].parse::<std::net::SocketAddr>().unwrap().port();
        let (statement, continuity) = verified(Client::of(port, "buyer:bo"), month, &kept).await;
        assert!(statement == closed.0 && matches!(continuity, Continuity::Forked { .. }), "{continuity:?}");
    }
}

/// Kept checkpoints commit to these bytes. Once format 16 is released, no change may alter them.
#[test]
fn leaves_are_pinned_and_depend_on_the_secret() {
    let mut alliance = sample::Alliance::empty();
    (alliance.state, alliance.revision) = Default::default();
    for command in [
        Command::RaiseFormat { to: Format::V16 },
        Command::PutPolicy { policy: Policy { fulfilment: None, ..sample::policy() }, expected_revision: 0 },
        Command::PutMember { member: sample::member("ya"), expected_revision: 0 },
    ] {
        alliance.ok(sample::operator(), command);
    }
    alliance.plant(sample::plant("ya-1", "ya"));
    for id in ["m1", "m2"] {
        alliance
            .lend(sample::machine(id, "ya-1", Mill), &[(sample::EIGHT, sample::MONDAY + 10 * sample::DAY)]);
    }
    let order = sample::order(vec![sample::operation(Mill, "a", 60); 2]);
    let id = alliance.book(order, &[("m1", sample::EIGHT), ("m2", sample::NINE)]);
    sample::at(&mut alliance, sample::NINE, "m1", sample::finished(&id, 0));
    let close = ledger::Billing::Close { month: alliance.state.current_month(), early: true };
    alliance.ok(sample::operator(), Command::Billing(Box::new(close)));
    let state = alliance.state.restored("old", sample::TEN, "a drill");
    let root = |secret| {
        let records = state.ledger().tail().values().cloned().collect();
        let content =
            segment::encode(&ledger::Segment { number: 0, key: ledger::Key([secret; 32]), records });
        u64::from_be_bytes(*content.first_chunk().unwrap())
    };
    assert_eq!(root(1), 4_025_070_669_703_464_055);
    assert_ne!(root(1), root(2));
}
