//! `restore --drill`.

use crate::harness::*;
use crate::http::*;
use serde_json::json;
use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex};

fn run(command: &mut Command) -> (bool, String) {
    let output = command.output().unwrap();
    (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_copy_sends_nothing_and_an_ordinary_restore_warns_that_it_will() {
    let (bodies, folder) = (Arc::<Mutex<Vec<String>>>::default(), tempfile::tempdir().unwrap());
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (host, received) = (listener.local_addr().unwrap().to_string(), bodies.clone());
    let receiver = axum::Router::new().fallback(move |body: String| async move {
        received.lock().unwrap().push(body);
        r#"{"errcode":0}"#
    });
    tokio::spawn(axum::serve(listener, receiver).into_future());
    let [webhooks, backup] = ["webhooks.toml", "monday.backup"].map(|name| folder.path().join(name));
    std::fs::write(&webhooks, format!("[[webhook]]\nname = 'a'\nformat = 'wecom'\nurl = 'http://{host}/a'"))
        .unwrap();
    let settings = [
        ("optimise-for-ms", "0"),
        ("webhook-hosts", &host),
        ("webhooks-file", webhooks.to_str().unwrap()),
        ("backups", "nodes"),
    ];
    let mut cluster = Cluster::with(1, &settings).await;
    found_alliance(&cluster.operator(0)).await;
    let web = Http::of(&cluster, 0);
    let has_webhook = async || (cluster.meter(0, "millpool_webhooks").await != "0").then_some(());
    eventually("the webhook", has_webhook).await;
    let cli = Path::new(env!("CARGO_BIN_EXE_millpool-scheduler")).with_file_name("millpool");
    let endpoint = format!("127.0.0.1:{}", cluster.ports(0).0);
    let mut save = Command::new(cli);
    assert!(
        run(save.args(["--endpoints", &endpoint, "backup"]).arg(&backup).env("MILLPOOL_TOKEN", "operator")).0
    );

    let restore =
        |cluster: &Cluster, args: &[&str]| run(cluster.command(0).arg("restore").arg(&backup).args(args));
    cluster.kill(0);
    cluster.set("cluster-id", "drill");
    let (is_done, report) = restore(&cluster, &["--drill"]);
    assert!(
        !is_done && !cluster.data(0).join("drill").exists(),
        "a live node's folder is not marked: {report}"
    );

    std::fs::remove_dir_all(cluster.data(0)).unwrap();
    let (is_done, report) = restore(&cluster, &["--drill"]);
    assert!(is_done && report.contains("This is a drill copy") && !report.contains("WARNING"), "{report}");
    cluster.start_node(0);
    cluster.leader().await;
    let book = async |cluster: &Cluster, reference: &str| {
        let order =
            millpool_proto::v1::Order { reference: reference.into(), ..order(vec![operation("a", 60)]) };
        cluster.client(0, "buyer:bo").book(order).await;
    };
    book(&cluster, "IN-DRILL").await;
    let node = json!({ "node": { "id": 2, "peerAddress": host, "publicAddress": host } });
    for (token, rpc, request) in [
        ("buyer:bo", "RemoteService/Operate", json!({ "requestId": fresh() })),
        ("operator", "AdminService/AddNode", node),
    ] {
        let refused = web.token(token).rpc(rpc, request).await.json();
        assert!(refused["message"].as_str().unwrap().contains("drill copy"), "{refused}");
    }
    web.token("buyer:bo").post("/drawings?name=a.pdf", "", b"%PDF-1.7\n".to_vec()).await.ok();
    assert!(!cluster.data(0).with_file_name("drawings").exists(), "the live store is not touched");
    assert!(cluster.terminate(0).await.success());
    assert!(!cluster.data(0).join("backups").exists());

    // The drill's mark is left behind on purpose.
    for name in ["log", "log.mark", "snapshots"].map(|name| cluster.data(0).join(name)) {
        std::fs::remove_dir_all(&name).or_else(|_| std::fs::remove_file(&name)).unwrap();
    }
    cluster.set("cluster-id", "recovered");
    let (is_done, report) = restore(&cluster, &["--reason", "the disks failed"]);
    assert!(is_done && report.contains("sends webhooks, mail and remote commands"), "{report}");
    cluster.start_node(0);
    cluster.leader().await;
    book(&cluster, "RECOVERED").await;
    let has = |text: &str| bodies.lock().unwrap().iter().any(|body| body.contains(text));
    eventually("the recovered cluster's webhook", async || has("RECOVERED").then_some(())).await;
    assert!(!has("IN-DRILL"));
}
