//! Tests of `millpool status` and `millpool nodes`.

use crate::fake::pool::{Pool, bare};
use expect_test::expect;
use serde_json::Value;
use std::time::Duration;

#[tokio::test]
async fn status_shows_nodes_and_plan() {
    let mut pool = Pool::new();
    let (two, mut three) = (pool.cluster.start(2), pool.cluster.start(3));
    three.kill();
    let ran = pool.run(&["status"]).await;
    let shown = ran.answers.replace(&two.address, "node2:7400").replace(&three.address, "node3:7400");
    // The local addresses that were replaced differ in length from run to run.
    let shown: String =
        shown.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n").collect();
    expect![[r#"
        test-pool leader 1, term 3, revision 1240

        NODE ADDRESS ROLE VERSION APPLIED LAG SNAPSHOT STATE HASH AGENTS COMMIT
        ──────────────────────────────────────────────────────────────────────────────────────────────────────────────
        1 node1:7400 leader 0.1.0 1,240 0 1,000 7f3a0c119d2e4b58 4 9a0c8af
        2 node2:7400 follower 0.1.0 1,237 3 1,000 7f3a0c119d2e4b58 0 9a0c8af
        3 node3:7400 follower offline

        state 2 members, 3 plants, 12 machines, 9 offers, 61 bookings, 310 request ids
        plan 124 open bookings, 248 assignments, 2 at risk
        cost 482,135.50 CNY
        last optimisation 2026-11-25 10:26+08:00 (4 min ago): 498,701.20 → 482,135.50, bound 469,500.00, gap 2.6 %, 37 moved, took 4210 ms
        allocation 27 d 3 h booked of 43 d 16 h open: 62.2 %
        Node 3 is unreachable: tcp connect error: Connection refused (os error 111)
    "#]].assert_eq(&(shown + &ran.notices));
    let json = pool.run(&["status", "--json"]).await.json();
    assert_eq!(json["nodes"][1]["status"]["applied_index"], 1237);
    assert_eq!(json["nodes"][2]["status"], Value::Null);
    assert_eq!(json["plan"]["bookings_at_risk"], 2);
    pool.node.kill();
    assert_eq!(pool.run(&["status", "--timeout", "1s"]).await.exit_code, 3);
}

#[tokio::test]
async fn status_names_the_leader_of_the_latest_term_whoever_answers_first() {
    let pool = Pool::new();
    let (two, _three) = (pool.cluster.start(2), pool.cluster.start(3));
    pool.cluster.state.lock().unwrap().leader_cut_off = true;
    let ran = pool.run(&["status"]).await;
    assert!(ran.answers.starts_with("test-pool  leader 2, term 4, revision 1240\n"), "{}", ran.answers);
    assert_eq!(
        ran.notices,
        "Node 1 reports a different leader or none in term 3; it may be partitioned from the others\n"
    );
    assert_eq!(
        (two.calls(), pool.node.calls()),
        (vec!["GetStatus", "GetPlan", "ListFindings"], vec!["GetStatus"])
    );
    let json = pool.run(&["status", "--json"]).await.json();
    assert_eq!(
        (&json["status"]["leader_id"], &json["nodes"][0]["status"]["leader_id"]),
        (&2.into(), &1.into())
    );
}

#[tokio::test]
async fn nodes() {
    let pool = Pool::new();
    let listed = pool.run(&["nodes", "list"]).await.answers;
    assert!(listed.trim_end().ends_with('–'), "what is on its disk is not known: {listed}");
    let added =
        pool.run(&["nodes", "add", "4", "--peer", "d:7401", "--public", "d:7400", "--json"]).await.json();
    assert_eq!(added["nodes"][1]["peer_address"], "d:7401");
    assert_eq!(pool.run(&["nodes", "remove", "4"]).await.exit_code, 0);
    assert_eq!(pool.run(&["nodes", "transfer-leader"]).await.answers, "Node 2 is the leader.\n");
    assert_eq!(
        pool.run(&["nodes", "snapshot"]).await.answers,
        "Node 1 wrote a snapshot up to log index 1,240.\n"
    );
    // The time is for finding a coordinator; one that is at it is waited for.
    let add = ["nodes", "add", "5", "--peer", "e:7401", "--public", "e:7400", "--timeout", "0s"];
    assert_eq!(pool.run(&add).await.exit_code, 0);
    let nobody = [&["millpool", "--endpoints=127.0.0.1:1"][..], &add].concat();
    let nobody = bare(nobody.iter().map(ToString::to_string).collect());
    let ended = tokio::time::timeout(Duration::from_secs(10), nobody).await.unwrap();
    assert_eq!(ended.exit_code, 3, "{}", ended.notices);
}
