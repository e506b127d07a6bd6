//! Checkpoints, exports and offline verification.

use super::*;
use millpool_cli::json;
use prost::Message as _;
use v1::ExportStatementResponse as Export;

const VERIFY: &str = "audit verify @s.json --checkpoint @kept";
const EXPORT: &str = "audit export @s.json --checkpoint @kept --month 2027-01";

type Change = fn(&mut v1::Statement, &mut Export);

/// Changes to an export whose last line is a payment, each with the message that it must cause.
const CHANGES: [(&str, Change); 13] = [
    ("line 1: it differs", |statement, _| statement.lines[0].amount_fen += 1),
    ("line 1: its record is not in the log", |statement, export| {
        statement.lines[0].posted_at_s += 1;
        let mut record = v1::AuditRecord::decode(export.records[0].record.clone()).unwrap();
        record.body = Some(v1::audit_record::Body::Line(statement.lines[0].clone()));
        export.records[0].record = record.encode_to_vec().into();
    }),
    ("line 1: its record is not in the log", |_, export| export.records[0].inclusion.reverse()),
    ("line 2: it is missing", |statement, export| {
        drop((statement.lines.remove(1), export.records.remove(1)))
    }),
    ("differ from the signed ones", |statement, export| {
        drop((statement.lines.pop(), export.records.pop()));
        (statement.paid_fen, statement.closing_fen) = (0, statement.total_fen);
    }),
    ("out of order", |statement, export| {
        statement.lines.swap(0, 1);
        export.records.swap(0, 1);
    }),
    ("but proofs for", |statement, _| statement.lines.push(Default::default())),
    ("total_fen is 1", |statement, _| statement.total_fen = 1),
    ("sums per booking", |statement, _| statement.bookings[0].carbon_g = 0),
    ("grid factors", |statement, _| statement.grid_factors[0].mg_per_kwh = 1),
    ("another statement", |statement, _| statement.month = "2027-02".into()),
    ("close", |statement, _| (statement.provisional, statement.closed_at_s) = (false, 1)),
    ("does not begin with", |_, export| export.consistency_proof[0] = vec![0; 32].into()),
];

#[tokio::test(flavor = "multi_thread")]
async fn an_altered_dropped_or_reordered_line_is_detected_offline() {
    let mut books = Books::open().await;
    books.write("kept", books.http(BUYER).get("/downloads/checkpoint.txt").await.bytes);
    books.ok(OPERATOR, "billing pay --buyer bo --amount 5 --reference R1").await;
    let url = format!("/downloads/statement.json?since={}", books.read("kept").lines().nth(1).unwrap());
    let provisional = books.http(BUYER).get(&url).await.ok().to_string();
    books.close().await;
    books.ok(MEMBER, EXPORT).await;
    shows(
        &books.ok(BUYER, "audit records --month 2027-01").await,
        &["Policy", "Promise: b000001", "Machining b000001/1"],
    );
    books.ok(BUYER, EXPORT).await;
    books.cluster.kill(0);

    for text in [provisional, books.read("s.json")] {
        books.write("s.json", &text);
        shows(&books.ok(BUYER, VERIFY).await, &["Verified: Buyer bo", "3 of the 4 lines", "785.00 CNY"]);
        for (message, change) in CHANGES {
            let mut export: Export = json::read_exact("ExportStatementResponse", &text).unwrap();
            let mut statement = export.statement.take().unwrap();
            change(&mut statement, &mut export);
            export.statement = Some(statement);
            books.write("s.json", json::show("ExportStatementResponse", &export).unwrap().to_string());
            shows(&books.run(BUYER, VERIFY, 1).await, &[message]);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_must_fit_the_newest_kept_checkpoint_and_its_key() {
    let (books, other) = (Books::open().await, Books::open().await);
    books.ok(BUYER, "audit checkpoint @kept").await;
    books.write("older", books.read("kept"));
    books.ok(OPERATOR, "terms --fee 4%").await;
    books.ok(BUYER, "audit checkpoint @kept").await;
    books.close().await;
    books.ok(BUYER, &EXPORT.replace("@kept", "@older")).await;
    shows(&books.run(BUYER, VERIFY, 2).await, &["no proof for the kept checkpoint"]);

    other.ok(BUYER, "audit checkpoint @kept").await;
    books.write("kept", other.read("kept"));
    for line in [VERIFY, "audit checkpoint @kept"] {
        shows(&books.run(BUYER, line, 1).await, &["another key"]);
    }
    assert_eq!(books.read("kept"), other.read("kept"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_shows_as_a_declared_fork() {
    let mut books = Books::open().await;
    books.ok(BUYER, "audit checkpoint @kept").await;
    books.close().await;
    books.ok(OPERATOR, "backup @a.backup").await;
    books.ok(OPERATOR, "billing pay --buyer bo --amount 5 --reference lost").await;
    books.ok(BUYER, "audit checkpoint @kept").await;
    books.cluster.kill(0);
    std::fs::remove_dir_all(books.cluster.data(0)).unwrap();
    books.cluster.set("cluster-id", "again");
    let restored = books
        .cluster
        .command(0)
        .args(["restore", &books.path("a.backup"), "--reason", "drill"])
        .output()
        .unwrap();
    assert!(restored.status.success(), "{restored:?}");
    books.cluster.start_node(0);
    books.cluster.leader().await;
    books.wait_for_log().await;

    let fork = "Declared fork: restored from a backup of 'test'";
    shows(&books.ok(BUYER, EXPORT).await, &["Verified", "(final)", "3 of the 3 lines", fork]);
    shows(&books.ok(BUYER, "audit checkpoint @kept").await, &[fork]);
}
