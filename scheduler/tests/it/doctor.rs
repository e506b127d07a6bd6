//! `millpool doctor`, `status`, `todo` and `plants list` against real coordinators.

mod addresses;

use crate::agents::{Agent, hello};
use crate::harness::*;
use millpool_cli::{Clock, Surroundings};
use millpool_proto::v1;
use millpool_proto::v1::diagnostics_service_client::DiagnosticsServiceClient;
use millpool_proto::v1::shop_floor_service_client::ShopFloorServiceClient;
use serde_json::{Value, json};
use std::io::Read as _;
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use tonic::Code;

/// A process that dies with the test.
struct Running(Child);

impl Running {
    fn start(mut command: Command) -> Running {
        Running(command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap())
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Runs `millpool` against one node. Returns the exit code, standard output and standard error.
async fn millpool_as(token: &str, port: u16, words: &str) -> (u8, String, String) {
    let (mut answers, mut notices) = (Vec::new(), Vec::new());
    let around = Surroundings {
        answers: &mut answers,
        notices: &mut notices,
        clock: Clock { now: jiff::Timestamp::now(), zone: jiff::tz::TimeZone::UTC },
        environment: millpool_cli::connection::Environment {
            token: Some(token.into()),
            ..Default::default()
        },
        terminal: None,
        interrupted: Box::pin(std::future::pending()),
        follows_simulated_clock: false,
    };
    let words = format!("millpool --endpoints 127.0.0.1:{port} {words}");
    let code = millpool_cli::run(words.split(' ').map(str::to_owned).collect(), around).await;
    (code, String::from_utf8(answers).unwrap(), String::from_utf8(notices).unwrap())
}

/// An operator's command, repeated until its output has all of `expected`. Returns the exit code and the output.
async fn shows(port: u16, words: &str, expected: &[&str]) -> (u8, String) {
    let begun = std::time::Instant::now();
    loop {
        let (code, output, notices) = millpool_as("operator:op", port, words).await;
        if expected.iter().all(|text| output.contains(text)) {
            return (code, output);
        }
        assert!(begun.elapsed() < PATIENCE, "{words} does not show {expected:?}:\n{output}{notices}");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// The findings in a JSON list that have this message id.
fn with_id<'a>(findings: &'a Value, id: &str) -> Vec<&'a Value> {
    findings.as_array().unwrap().iter().filter(|finding| finding["typed_message"]["id"] == id).collect()
}

async fn report_fault(client: &Client, message: &str) {
    let fault = v1::AgentFault {
        machine_id: "mill-1".into(),
        code: "no_connection".into(),
        message: message.into(),
        remedy: format!("mend it: {message}"),
        ..Default::default()
    };
    let request = v1::ReportAgentFaultsRequest { plant_id: "p-1".into(), faults: vec![fault] };
    ShopFloorServiceClient::new(client.line()).report_agent_faults(request).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn doctor_checks_every_node_and_still_helps_without_a_majority() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let (asked, other) = ((leader + 1) % 3, (leader + 2) % 3);
    let port = cluster.ports(asked).0;
    let healthy =
        ["3 of 3 voting nodes respond", "[ok] Clocks: ", "[ok] Versions: ", "Agents (node ", "Errors: 0."];
    assert_eq!(shows(port, "doctor", &healthy).await.0, 0);
    let report: Value =
        serde_json::from_str(&shows(port, "doctor --json", &["doctor-clocks-ok"]).await.1).unwrap();
    let findings = report["findings"].as_array().unwrap();
    for subject in ["FINDING_SUBJECT_DISKS", "FINDING_SUBJECT_STORES", "FINDING_SUBJECT_BACKUPS"] {
        let of_subject = findings.iter().filter(|finding| finding["subject"] == subject);
        let nodes: Vec<_> = of_subject.flat_map(|finding| finding["node_ids"].as_array().unwrap()).collect();
        assert!((1..=3).all(|id| nodes.contains(&&json!(id))), "{subject}: {report:#}");
    }
    for finding in findings {
        assert_eq!(finding["remedy"] == "", finding["level"] == "FINDING_LEVEL_OK", "{finding}");
    }

    cluster.kill(other);
    let down =
        format!("[error] Nodes: Node {} does not respond at 127.0.0.1:{}", other + 1, cluster.ports(other).1);
    assert_eq!(shows(port, "doctor", &[&down, "→ On that server", "2 of 3 voting nodes"]).await.0, 1);
    shows(port, "todo", &[&down]).await;

    cluster.kill(leader);
    assert_eq!(
        shows(port, "doctor", &["No leader has a majority", "1 of 3 voting", "Disks (node "]).await.0,
        1
    );
    shows(
        port,
        "doctor --error-lang zh",
        &["[错误] 节点：没有获得多数节点支持的主节点", "→ 请启动已停止的节点"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn one_nodes_trouble_shows_in_status_and_on_the_to_do_list_of_every_node() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let odd = (leader + 1) % 3;
    // Both clocks run twice as fast, from instants that are an hour apart.
    cluster.set("clock-scale", "2");
    let now_ms = now_s() * 1000;
    for index in 0..3 {
        cluster.kill(index);
    }
    for index in (0..3).filter(|index| *index != odd) {
        cluster.set("clock-epoch-ms", &now_ms.to_string());
        cluster.start_node(index);
    }
    cluster.leader().await;
    cluster.set("clock-epoch-ms", &(now_ms + 3_600_000).to_string());
    cluster.start_node(odd);

    let behind = format!("[error] Clocks: The clock of node {} is ", odd + 1);
    let commit = cluster.status(leader).await.unwrap().commit;
    assert_eq!(commit, env!("MILLPOOL_COMMIT"));
    shows(cluster.ports(leader).0, "todo", &[&behind, "behind node", "timedatectl"]).await;
    shows(cluster.ports(odd).0, "todo", &["ahead of node"]).await;
    for index in 0..3 {
        let port = cluster.ports(index).0;
        let everywhere = "[warning] Backups (nodes 1, 2, 3): ";
        shows(port, "todo", &[everywhere]).await;
        assert_eq!(shows(port, "status", &["COMMIT", &commit, everywhere, "[error] Clocks"]).await.0, 0);
        let status: Value =
            serde_json::from_str(&shows(port, "status --json", &["doctor-clock-"]).await.1).unwrap();
        assert_eq!(status["status"]["commit"], commit);
        assert!(with_id(&status["warnings"], "doctor-majority").is_empty(), "only what needs attention");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_operators_probe_and_auditors_read_what_is_known() {
    let cluster = Cluster::start(1).await;
    for (token, may_read) in
        [("auditor:a", true), ("member:acme", false), ("buyer:bo", false), ("agent:p-1", false)]
    {
        let mut service = DiagnosticsServiceClient::new(cluster.client(0, token).line());
        let probed = service.diagnose(v1::DiagnoseRequest::default()).await;
        assert_eq!(probed.unwrap_err().code(), Code::PermissionDenied, "{token}");
        assert_eq!(service.list_findings(v1::ListFindingsRequest {}).await.is_ok(), may_read, "{token}");
    }
    let (code, output, notices) = millpool_as("buyer:bo", cluster.ports(0).0, "status").await;
    assert!(code == 0 && !output.contains("[warning]") && notices.is_empty(), "{output}{notices}");
}

#[tokio::test(flavor = "multi_thread")]
async fn plants_list_and_doctor_show_each_agent_through_any_node() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let port = cluster.ports((leader + 1) % 3).0;
    found_alliance(&cluster.operator(leader)).await;
    let (begun_s, client) = (now_s(), cluster.client(leader, "agent:p-1"));
    let agent = Agent::say(&client, v1::Hello { version: "0.1.0".into(), ..hello("p-1", "a-1", "box") })
        .await
        .unwrap();
    report_fault(&client, "no route\u{1b}[2J").await;
    let late = v1::Hello { clock_ms: 0, ..hello("p-2", "a-2", "box") };
    assert!(Agent::say(&cluster.client(leader, "agent:p-2"), late).await.is_err());

    let expected =
        ["connected", "0.1.0", "p-1 mill-1: no route [2J", "→ mend it", "p-2: the agent's clock differs"];
    shows(port, "plants list", &expected).await;
    let list: Value = serde_json::from_str(&shows(port, "plants list --json", &["agents"]).await.1).unwrap();
    let first = &list["agents"][0];
    assert_eq!((&list["plants"][0]["id"], &first["plant_id"]), (&json!("p-1"), &json!("p-1")));
    assert!((begun_s..=now_s()).contains(&first["last_contact_s"].as_i64().unwrap()), "{first}");
    assert_eq!(list["agents"][1]["state"], "AGENT_STATE_NONE");
    for (token, seen) in [("member:beta", json!(["p-2"])), ("buyer:bo", json!([]))] {
        let list: Value =
            serde_json::from_str(&millpool_as(token, port, "plants list --json").await.1).unwrap();
        let plants: Value =
            list["agents"].as_array().unwrap().iter().map(|agent| agent["plant_id"].clone()).collect();
        assert_eq!(plants, seen, "{token}");
    }
    shows(port, "doctor", &["report faults: p-1", "a minute off: p-2", "coordinators' addresses: p-1"]).await;

    drop(agent);
    shows(port, "plants list", &["offline", "0.1.0"]).await;
    shows(port, "doctor", &["are offline: p-1"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn todo_shows_a_count_request_to_its_plant_without_a_pool_job() {
    let cluster = Cluster::start(1).await;
    let port = cluster.ports(0).0;
    found_alliance(&cluster.operator(0)).await;
    let client = cluster.client(0, "agent:p-1");
    let _agent = Agent::attach(&client, "p-1", "a-1", "box").await.unwrap();

    let fault = v1::AgentFault {
        machine_id: "mill-1".into(),
        code: "count_needed".into(),
        message: "w000001/0 stays open".into(),
        remedy: "count the pieces".into(),
        ..Default::default()
    };
    let request = v1::ReportAgentFaultsRequest { plant_id: "p-1".into(), faults: vec![fault] };
    ShopFloorServiceClient::new(client.line()).report_agent_faults(request).await.unwrap();

    for (token, is_shown) in [("member:acme", true), ("member:beta", false), ("buyer:bo", false)] {
        let (code, output, notices) = millpool_as(token, port, "todo").await;
        assert!(code == 0 && !notices.contains("could not be read"), "{token}: {notices}");
        assert_eq!(output.contains("w000001/0 stays open"), is_shown, "{token}: {output}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_bundle_has_no_secret_and_no_order() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name).display().to_string();
    // Nothing listens on this port, so the mail check reports an error.
    let closed = free_ports(1).unwrap()[0];
    let login = "user = 'pool'\npassword = 'PLANTED-PASSWORD'\nfrom = 'pool@example.org'";
    let smtp = format!("host = '127.0.0.1'\nport = {closed}\nsecurity = 'none'\n{login}");
    std::fs::write(path("smtp.toml"), smtp).unwrap();
    std::fs::write(path("token"), format!("PLANTED-{}", "t".repeat(40))).unwrap();
    let settings = [
        ("optimise-for-ms", "0"),
        ("smtp-file", &path("smtp.toml")),
        ("operator-token-file", &path("token")),
    ];
    let cluster = Cluster::with(1, &settings).await;
    let (operator, port) = (cluster.operator(0), cluster.ports(0).0);
    found_alliance(&operator).await;
    let planted = v1::Order { reference: "PLANTED-ORDER".into(), ..order(vec![operation("a", 60)]) };
    let booking = cluster.client(0, "buyer:planted-buyer").book(planted).await;
    let principal = v1::Principal {
        id: "p-1".into(),
        role: v1::Role::Agent.into(),
        expires_at_s: now_s() + 3600,
        revoked: false,
    };
    let request = v1::PutPrincipalRequest { request_id: fresh(), principal: Some(principal) };
    let token = operator.admin().put_principal(request).await.unwrap().into_inner().token;
    let client = cluster.client(0, "agent:p-1");
    let _agent = Agent::attach(&client, "p-1", "a-1", "box").await.unwrap();
    report_fault(&client, &format!("opc.tcp://user:PLANTED-KEY@mill stopped {}", booking.id)).await;
    shows(port, "plants list", &["PLANTED-KEY"]).await;

    let (_, output, notices) =
        millpool_as("operator:planted-token", port, &format!("doctor --bundle {}", path("b.zip"))).await;
    assert!(notices.contains("b.zip") && output.contains("expire within 14 days: p-1"), "{output}{notices}");
    let mut archive = zip::ZipArchive::new(std::fs::File::open(path("b.zip")).unwrap()).unwrap();
    let mut all = String::new();
    for index in 0..archive.len() {
        archive.by_index(index).unwrap().read_to_string(&mut all).unwrap();
    }
    for wanted in ["FINDING_SUBJECT_MAIL", "no_connection", "\"bookings\": 1", env!("MILLPOOL_COMMIT")] {
        assert!(all.contains(wanted), "{wanted}: {all}");
    }
    for secret in ["planted", &token, &booking.id, "steel"] {
        assert!(!all.to_lowercase().contains(secret), "{secret}: {all}");
    }
    let (code, _, notices) =
        millpool_as("operator:op", port, &format!("doctor --bundle {}", path("none/b.zip"))).await;
    assert!(code == 2 && notices.contains("--bundle "), "{notices}");
}

/// `command` on one core of those that this process may use.
fn on_one_core(command: &Command) -> Command {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let allowed = status.lines().find_map(|line| line.strip_prefix("Cpus_allowed_list:")).unwrap();
    let mut pinned = Command::new("taskset");
    pinned.args(["-c", allowed.trim().split(['-', ',']).next().unwrap()]);
    pinned.arg(command.get_program()).args(command.get_args());
    pinned
}

#[tokio::test(flavor = "multi_thread")]
async fn status_says_when_the_optimiser_is_starved_and_normal_priority_cures_it() {
    let mut cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    change_policy(&cluster.operator(0), |policy| policy.freeze_s = 0).await;
    for length in 0..40 {
        let route = ["a", "b", "c"].map(|family| operation(family, 20 + length));
        cluster.client(0, "buyer:bo").book(order(route.into())).await;
    }
    cluster.kill(0);
    let port = cluster.ports(0).0;
    let _busy = Running::start(on_one_core(Command::new("sh").args(["-c", "while :; do :; done"])));

    // This round does not end during the test.
    cluster.set("optimise-for-ms", "600000");
    cluster.set("solver-priority", "");
    let node = Running::start(on_one_core(&cluster.command(0)));
    shows(port, "status", &["The optimiser is starved of CPU", "solver_priority", "none yet"]).await;
    drop(node);

    cluster.set("optimise-for-ms", "300");
    cluster.set("solver-priority", "normal");
    let _node = Running::start(on_one_core(&cluster.command(0)));
    shows(port, "status", &[" moved, took "]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lot_without_a_place_is_a_finding() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let order = v1::Order { excluded_plants: vec!["p-1".into()], ..order(vec![operation("a", 60)]) };
    let booking = cluster.client(0, "buyer:bo").book(order).await;

    let withdrawal = v1::WithdrawOfferRequest {
        request_id: fresh(),
        offer_id: "o-mill-3".into(),
        accept_disturbance: true,
        ..Default::default()
    };
    cluster.operator(0).capacity().withdraw_offer(withdrawal).await.unwrap();
    shows(cluster.ports(0).0, "doctor", &["without a place", &booking.id]).await;
}
