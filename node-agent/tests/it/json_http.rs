//! Tests of the HTTP adapter against a mock of a KND control.

use crate::support::configured::{Configured, machine, probe};
use axum::http::StatusCode;
use axum::routing::get;
use serde_json::json;
use tokio::sync::watch;

/// The status code and body of `/status`. With code 0 there is no response.
type Status = (u16, String);

fn status(run: u8, mode: u8, ready: bool) -> Status {
    (200, json!({"run-status": run, "opr-mode": mode, "ready": ready, "alarms": []}).to_string())
}

async fn control() -> (String, watch::Sender<Status>) {
    let (sender, receiver) = watch::channel(status(0, 1, true));
    let respond = move || {
        let (code, body) = receiver.borrow().clone();
        async move {
            match StatusCode::from_u16(code) {
                Ok(code) => (code, [("location", "/api/v1.2/running")], body),
                Err(_) => std::future::pending().await,
            }
        }
    };
    let routes = axum::Router::new()
        .route("/api/v1.2/status", get(respond))
        .route("/api/v1.2/running", get(status(2, 1, true).1))
        .route("/api/v1.2/workcounts/total", get(r#"{"count": 41}"#));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, routes).into_future());
    (url, sender)
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_finds_the_knd_preset_which_reads_every_state() {
    let (url, control) = control().await;
    let report = probe(&[&url, "--preset", "knd"]).await.unwrap();
    assert!(report.contains("total#count): 41") && report.contains("state: idle"), "{report}");
    let listed = probe(&[&format!("json+{url}/api/v1.2/status")]).await.unwrap();
    assert!(listed.contains("run-status: 0"), "{listed}");
    let agent = Configured::start(&[report, listed.replace("id = \"machine\"", "id = \"listed\"")]).await;
    agent.until_unknown("listed", "unmapped_value").await;
    for (run, mode, ready, state) in
        [(2, 1, true, "producing"), (1, 1, true, "held"), (2, 0, true, "setup"), (0, 1, false, "blocked")]
    {
        control.send_replace(status(run, mode, ready));
        agent.until_state("machine", state).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_malformed_late_or_missing_response_is_a_fault_and_a_gap() {
    let running = status(2, 1, true).1;
    let mut checks = tokio::task::JoinSet::new();
    for (response, fault) in [
        ((0, String::new()), "within timeout_ms"),
        ((500, running.clone()), "HTTP status 500"),
        ((302, running.clone()), "HTTP status 302"),
        ((401, running.clone()), "access_denied"),
        ((200, running.replace('}', "")), "not JSON"),
        ((200, running.clone() + &" ".repeat(1 << 20)), "exceeds"),
        ((200, running.replace("ready", "other")), "no field ready"),
        ((200, running.replace("true", "null")), "inputs.ready has no value"),
        ((200, running.replace("alarms", "other")), "inputs.alarms has no value"),
        (status(7, 1, true), "no rule gives a state"),
    ] {
        checks.spawn(async move {
            let (url, control) = control().await;
            let agent = Configured::start(&[machine(
                "m",
                "http",
                &format!("url = '{url}/api/v1.2'\npreset = 'knd'"),
            )])
            .await;
            agent.until_state("m", "idle").await;
            let idle = control.send_replace(response);
            agent.until_unknown("m", fault).await;
            control.send_replace(idle);
            agent.until_gap("m").await;
            let events = format!("{:?}", agent.coordinator.events());
            assert!(events.contains("Idle") && !events.contains("Producing"), "{fault}: {events}");
        });
    }
    checks.join_all().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_counter_leaves_the_state_readable_and_can_be_removed() {
    let (url, _control) = control().await;
    let with = |id, path| {
        machine(id, "http", &format!("url = '{url}/api/v1.2'\npreset = 'knd'\nsignals.part_count = '{path}'"))
    };
    let agent = Configured::start(&[with("wrong", "/absent"), with("none", "")]).await;
    agent.until_state("none", "idle").await;
    agent
        .until("wrong", "a fault", |report| {
            report.machine_state == "idle"
                && report.faults.iter().any(|fault| fault.message.english().contains("404"))
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_serious_alarm_blocks_a_ready_knd_and_a_prompt_does_not() {
    let (url, control) = control().await;
    let agent = Configured::start(&[probe(&[&url, "--preset", "knd"]).await.unwrap()]).await;
    let running_with =
        |alarms: &[&str]| (200, status(2, 1, true).1.replace("[]", &json!(alarms).to_string()));

    for alarm in ["over-heat", "over-travel", "servo", "io-bus"] {
        control.send_replace(running_with(&["plc", "prm-switch"]));
        agent.until_state("machine", "producing").await;
        control.send_replace(running_with(&["plc", alarm]));
        agent.until_state("machine", "blocked").await;
    }
}
