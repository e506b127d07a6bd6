//! Drawings in the nodes' data folders, which is the default.

use super::{book, path_of, pdf};
use crate::harness::*;
use crate::http::*;
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, SystemTime};

async fn start() -> (Cluster, Http) {
    let cluster = Cluster::with(3, &[("optimise-for-ms", "0"), ("drawings", "")]).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    (cluster, buyer)
}

async fn upload(buyer: &Http, bytes: usize) -> Reply {
    buyer.post("/drawings?name=a.pdf", "", pdf(bytes)).await
}

fn file(cluster: &Cluster, node: usize, drawing: &Value) -> PathBuf {
    cluster.data(node).join("drawings/bo").join(drawing["sha256"].as_str().unwrap())
}

async fn arrives(cluster: &Cluster, node: usize, drawing: &Value, bytes: usize) {
    let is_whole = async || fs::read(file(cluster, node, drawing)).ok().filter(|read| *read == pdf(bytes));
    eventually("the copy", is_whole).await;
}

/// Puts a file where the buyer's folder belongs, which even root cannot write into.
fn block(cluster: &Cluster, node: usize) {
    fs::create_dir_all(cluster.data(node).join("drawings")).unwrap();
    fs::write(cluster.data(node).join("drawings/bo"), "").unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drawing_survives_the_node_that_took_it() {
    const BYTES: usize = 6 << 20;
    let (mut cluster, buyer) = start().await;
    let drawing = upload(&buyer, BYTES).await.ok();
    cluster.kill(0);
    assert!([1, 2].iter().any(|node| file(&cluster, *node, &drawing).exists()));
    fs::remove_dir_all(cluster.data(0).join("drawings")).unwrap();
    cluster.leader().await;
    book(&buyer.at(&cluster, 1), &drawing, 0).await.ok();
    for node in [1, 2] {
        assert!(buyer.at(&cluster, node).get(&path_of(&drawing)).await.bytes == pdf(BYTES), "{node}");
    }

    let later = upload(&buyer.at(&cluster, 2), 100).await.ok();
    assert!(file(&cluster, 1, &later).exists(), "two nodes suffice");
    cluster.start_node(0);
    arrives(&cluster, 0, &drawing, BYTES).await;
    arrives(&cluster, 0, &later, 100).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_without_a_second_copy_is_refused_with_its_cause() {
    let (mut cluster, buyer) = start().await;
    block(&cluster, 1);
    cluster.kill(2);
    cluster.leader().await;
    let refused = upload(&buyer, 100).await;
    assert_eq!(refused.refusal(), "503 STORAGE_UNAVAILABLE");
    let said = refused.json()["message"].as_str().unwrap().to_owned();
    assert!(said.contains("node 2 cannot write to its store; node 3 does not respond"), "{said}");
    assert!(!said.contains(cluster.data(1).to_str().unwrap()), "{said}");

    let remove = json!({ "nodeId": 1 });
    let kept = buyer.token("operator").rpc("AdminService/RemoveNode", remove).await.json();
    assert!(kept["message"].as_str().unwrap().contains("only copy of 1 drawings"), "{kept}");

    fs::remove_file(cluster.data(1).join("drawings/bo")).unwrap();
    let drawing = upload(&buyer, 100).await.ok();
    assert!(file(&cluster, 1, &drawing).exists());
}

/// Before format 18, only the node that received a drawing stored it.
#[tokio::test(flavor = "multi_thread")]
async fn a_drawing_that_one_node_has_is_copied_with_its_time() {
    let (mut cluster, buyer) = start().await;
    let drawing = upload(&buyer, 70_000).await.ok();
    book(&buyer.at(&cluster, 1), &drawing, 0).await.ok();
    for node in 0..3 {
        arrives(&cluster, node, &drawing, 70_000).await;
    }

    (0..3).for_each(|node| cluster.kill(node));
    for node in [1, 2] {
        fs::remove_file(file(&cluster, node, &drawing)).unwrap();
    }
    let long_ago = SystemTime::UNIX_EPOCH + Duration::from_secs(1_700_000_000);
    fs::File::open(file(&cluster, 0, &drawing)).unwrap().set_modified(long_ago).unwrap();

    (0..3).for_each(|node| cluster.start_node(node));
    for node in [1, 2] {
        arrives(&cluster, node, &drawing, 70_000).await;
        let age = async || file(&cluster, node, &drawing).metadata().ok()?.modified().ok();
        let is_old = async || age().await.filter(|time| *time == long_ago);
        eventually("the original's time, which the daily quota reads", is_old).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_copy_is_replaced_and_never_spreads() {
    let (mut cluster, buyer) = start().await;
    let drawing = upload(&buyer, 1000).await.ok();
    book(&buyer, &drawing, 0).await.ok();
    for node in 0..3 {
        arrives(&cluster, node, &drawing, 1000).await;
    }
    cluster.kill(2);
    fs::remove_file(file(&cluster, 2, &drawing)).unwrap();
    fs::write(file(&cluster, 0, &drawing), [b'x'; 1000]).unwrap();
    fs::write(cluster.data(1).join("drawings/a-stray-file"), "notes").unwrap();
    cluster.start_node(2);
    arrives(&cluster, 2, &drawing, 1000).await;
    assert!(!cluster.data(2).join("drawings/a-stray-file").exists(), "a pass goes through the keys in order");

    cluster.leader().await;
    let download = async || {
        let response = buyer.request(reqwest::Method::GET, &path_of(&drawing)).send().await.ok()?;
        response.error_for_status().ok()?.bytes().await.ok()
    };
    assert!(eventually("a whole download", download).await == pdf(1000));
    arrives(&cluster, 0, &drawing, 1000).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_drawing_is_replaced_without_a_download() {
    let (mut cluster, buyer) = start().await;
    let drawing = upload(&buyer, 1000).await.ok();

    cluster.kill(0);
    fs::write(file(&cluster, 0, &drawing), [b'x'; 1000]).unwrap();
    cluster.start_node(0);
    arrives(&cluster, 0, &drawing, 1000).await;
}
