//! Drawings: who reads them, and backup and restore, in a folder and on an S3-compatible server.

mod mock_s3;
mod nodes;
mod slow_link;
mod stores;

use crate::harness::*;
use crate::http::*;
use serde_json::{Value, json};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::process::Command;

/// A PDF of this many bytes.
fn pdf(bytes: usize) -> Vec<u8> {
    b"%PDF-1.7\n".iter().copied().chain((0..251).cycle()).take(bytes).collect()
}

/// Books at plant `p-1` with a drawing.
async fn book(buyer: &Http, drawing: &Value, hold_s: u32) -> Reply {
    let mut order = order_json();
    (order["details"], order["excludedPlants"]) = (json!({ "drawings": [drawing] }), json!(["p-2"]));
    buyer.rpc("BookingService/Book", json!({ "requestId": fresh(), "order": order, "holdS": hold_s })).await
}

fn path_of(drawing: &Value) -> String {
    format!("/drawings/b000001/{}", drawing["sha256"].as_str().unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_buyer_and_the_assigned_plant_read_a_drawing() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let upload = async |name: &str, content: Vec<u8>| {
        buyer.post(&format!("/drawings?name={name}"), "text/html", content).await
    };
    assert_eq!(upload("a.html", pdf(99)).await.refusal(), "400 INVALID_FIELD name");
    assert_eq!(upload("a.pdf", b"<script>".into()).await.refusal(), "400 INVALID_FIELD file");
    assert_eq!(upload("a.pdf", Vec::new()).await.refusal(), "400 INVALID_FIELD file");
    let drawing = upload("%E6%B3%95%E5%85%B0.pdf", pdf(70_000)).await.ok();
    assert_eq!(
        book(&buyer.token("buyer:li"), &drawing, 0).await.refusal(),
        "400 INVALID_FIELD order.details.drawings[0]"
    );

    book(&buyer, &drawing, 60).await.ok();
    let readers = async || {
        let mut readers = Vec::new();
        for token in [
            "buyer:bo",
            "buyer:li",
            "member:acme",
            "member:beta",
            "agent:p-1",
            "agent:p-2",
            "operator",
            "auditor",
        ] {
            let reply = buyer.token(token).get(&path_of(&drawing)).await;
            assert_eq!(reply.status == 200, reply.bytes == pdf(70_000));
            readers.extend((reply.status == 200).then_some(token));
        }
        readers
    };
    let change =
        async |rpc| buyer.rpc(rpc, json!({ "requestId": fresh(), "bookingId": "b000001" })).await.ok();
    assert_eq!(readers().await, ["buyer:bo"], "a hold is not on any plant's list");
    change("BookingService/ConfirmBooking").await;
    assert_eq!(readers().await, ["buyer:bo", "member:acme", "agent:p-1"]);
    change("BookingService/CancelBooking").await;
    assert_eq!(readers().await, ["buyer:bo"]);

    let served = buyer.get(&path_of(&drawing)).await;
    assert_eq!(served.header("content-type"), "application/octet-stream");
    assert!(served.header("content-disposition").starts_with("attachment;"));
    assert!(served.header("content-security-policy").starts_with("sandbox"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_adds_a_drawing_to_a_buyers_booking() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let web = Http::of(&cluster, 0);
    let upload =
        async |token, bytes| web.token(token).post("/drawings?name=a.pdf", "", pdf(bytes)).await.ok();
    let (own, added, foreign) =
        (upload("buyer:bo", 100).await, upload("operator", 200).await, upload("buyer:li", 300).await);
    let order = book(&web.token("buyer:bo"), &own, 0).await.ok()["booking"]["order"].clone();
    let amend = async |token, drawing: &Value| {
        let mut order = order.clone();
        order["details"]["drawings"] = json!([own, drawing]);
        let request = json!({ "requestId": fresh(), "bookingId": "b000001", "order": order });
        web.token(token).rpc("AmendmentService/AmendBooking", request).await
    };
    for (token, drawing) in [("buyer:bo", &added), ("operator", &foreign)] {
        assert_eq!(amend(token, drawing).await.refusal(), "400 INVALID_FIELD order.details.drawings[1]");
    }
    amend("operator", &added).await.ok();
    let copy = cluster.data(0).with_file_name("drawings/bo").join(added["sha256"].as_str().unwrap());
    assert_eq!(copy.metadata().unwrap().nlink(), 1, "many shared mounts have no hard links");
    for reader in ["buyer:bo", "member:acme"] {
        assert!(web.token(reader).get(&path_of(&added)).await.bytes == pdf(200), "{reader}");
    }
    assert_eq!(web.token("operator").get(&path_of(&own)).await.status, 404);
}

#[tokio::test(flavor = "multi_thread")]
async fn cad_files_and_archives_reach_the_plant_as_they_are() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let endings = "dwg igs iges x_t x_b SLDPRT sldasm slddrw prt asm CATPart catproduct catdrawing ipt iam idw \
        par psm exb stl stpZ h i zip 7z rar prt.3 asm.12";
    for ending in endings.split(' ') {
        // Content that looks like an image must not be served as one.
        let content = [&b"\x89PNG\r\n\0"[..], ending.as_bytes()].concat();
        let drawing = buyer.post(&format!("/drawings?name=part.{ending}"), "", content.clone()).await.ok();
        let booked = book(&buyer, &drawing, 0).await.ok();
        let path = path_of(&drawing)
            .replace("/b000001/", &format!("/{}/", booked["booking"]["id"].as_str().unwrap()));
        let served = buyer.token("member:acme").get(&path).await;
        assert!(served.bytes == content, "{ending}: {served:?}");
        assert_eq!(served.header("content-type"), "application/octet-stream", "{ending}");
        assert!(served.header("content-disposition").starts_with("attachment;"), "{ending}");
        // A .h file is an NC program, whose time is estimated.
        if ending != "h" {
            assert_eq!(buyer.get(&path.replace("drawings", "inspections")).await.status, 400, "{ending}");
        }
    }
    for name in ["a.zip", "a.pdf", "a.nc"] {
        let reply = buyer.post(&format!("/drawings?name={name}"), "", "").await;
        assert_eq!(reply.refusal(), "400 INVALID_FIELD file");
        assert!(reply.json().to_string().contains("is empty; save it again"), "{reply:?}");
    }
}

/// Uploads at one node and reads at another; then backs up with the CLI and restores into a store of its own.
async fn survives_backup_and_restore(settings: &[(&str, &str)], restored_store: &str, bytes: usize) {
    let cluster = Cluster::with(3, settings).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let drawing = buyer.post("/drawings?name=large.pdf", "", pdf(bytes)).await.ok();
    book(&buyer.at(&cluster, 1), &drawing, 0).await.ok();
    assert!(buyer.at(&cluster, 2).get(&path_of(&drawing)).await.bytes == pdf(bytes));

    let folder = tempfile::tempdir().unwrap();
    let run = |command: &mut Command| {
        let output = command.current_dir(folder.path()).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    let cli = |port: u16, token: &str| {
        let mut command =
            Command::new(Path::new(env!("CARGO_BIN_EXE_millpool-scheduler")).with_file_name("millpool"));
        command.args(["--endpoints", &format!("127.0.0.1:{port}")]).env("MILLPOOL_TOKEN", token);
        command
    };
    run(cli(cluster.ports(0).0, "operator").args(["backup", "monday.backup"]));
    drop(cluster);

    let mut settings: Vec<_> = settings.iter().copied().filter(|(flag, _)| *flag != "drawings").collect();
    settings.extend([("drawings", restored_store), ("cluster-id", "restored")]);
    let mut restored = Cluster::with(1, &settings).await;
    restored.kill(0);
    std::fs::remove_dir_all(restored.data(0)).unwrap();
    let report = run(restored.command(0).args(["restore", "monday.backup", "--reason", "test"]));
    assert!(report.contains("1 of 1 drawings"), "{report}");
    restored.start_node(0);
    restored.leader().await;
    run(cli(restored.ports(0).0, "member:acme").args(["drawings", "get", "b000001"]));
    assert!(std::fs::read(folder.path().join("large.pdf")).unwrap() == pdf(bytes));
}

#[tokio::test(flavor = "multi_thread")]
async fn drawings_in_a_folder_survive_backup_and_restore() {
    let store = tempfile::tempdir().unwrap();
    survives_backup_and_restore(
        &[],
        store.path().join("../.").join(store.path().file_name().unwrap()).to_str().unwrap(),
        3 << 20,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs an S3-compatible server: make test-s3"]
async fn drawings_in_s3_survive_backup_and_restore() {
    let [endpoint, keys] =
        ["S3_TEST_ENDPOINT", "S3_TEST_CREDENTIALS"].map(|name| std::env::var(name).expect(name));
    let settings =
        [("drawings", "s3://millpool/first"), ("s3-endpoint", &endpoint), ("s3-credentials-file", &keys)];
    survives_backup_and_restore(&settings, "s3://millpool/restored", 100 << 20).await;
}
