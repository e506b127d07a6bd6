//! Tests of the Modbus adapter against pymodbus, with TCP and RTU framing.

use crate::signals::RULES;
use crate::support::configured::{Configured, machine};
use crate::support::counterpart::{Counterpart, free_port};
use millpool_agent_core::probe::Request;
use millpool_agent_runtime::probe::probe;
use serde_json::json;

async fn server(port: u16, framer: &str) -> Counterpart {
    Counterpart::start("modbus_server.py", &["--port", &port.to_string(), "--framer", framer]).await
}

async fn set(server: &mut Counterpart, unit: u8, table: &str, values: &[u16]) {
    server.tell(json!({"unit": unit, "table": table, "address": 0, "values": values})).await;
}

async fn units_share_a_connection_and_fail_alone(scheme: &str, framer: &str) {
    let port = free_port();
    let mut device = server(port, framer).await;
    let unit =
        |id, table: &str| machine(id, "modbus", &format!("url = '{scheme}://127.0.0.1:{port}'\n{table}"));
    let state = |at: u16| {
        format!("signals.state = {{ register = 'holding:{at}', values = {{ 0 = 'idle', 2 = 'setup' }} }}")
    };
    let agent = Configured::start(&[
        unit("light", &format!("inputs = {{ green = 'discrete:0', red = 'coil:0' }}\nblink_ms = 0\n{RULES}")),
        unit(
            "plc",
            &format!("unit_id = 2\nword_order = 'little'\nsignals.program = 'input:0:u32'\n{}", state(0)),
        ),
        unit("absent", &format!("unit_id = 9\ntimeout_ms = 100\n{}", state(0))),
        unit("typo", &state(40_001)),
    ])
    .await;
    agent.until_unknown("absent", "unit 9 does not respond").await;
    agent.until_unknown("typo", "rejected reading holding:40001").await;
    for (table, on, state) in [("discrete", 1, "producing"), ("coil", 1, "blocked"), ("coil", 0, "producing")]
    {
        set(&mut device, 1, table, &[on]).await;
        agent.until_state("light", state).await;
    }
    set(&mut device, 2, "holding", &[2]).await;
    set(&mut device, 2, "input", &[0xe240, 1]).await;
    agent.until_state("plc", "setup").await;
    agent.until("plc", "its program", |report| report.program.as_deref() == Some("123456")).await;
    let mut functions = device.said();
    functions.retain(|line| line.starts_with("FUNCTION"));
    functions.sort();
    assert_eq!(functions, [1, 2, 3, 4].map(|code| format!("FUNCTION {code}")), "only reads");

    device.kill().await;
    agent.until_unknown("light", "no_connection").await;
    let _device = server(port, framer).await;
    agent.until_state("light", "idle").await;
    agent.until_gap("light").await;
    agent
        .coordinator
        .until("a typed fault", |durable| {
            let mut faults = durable.fault_reports.iter().flat_map(|report| &report.faults);
            faults.any(|fault| fault.typed_message.is_some() && fault.typed_remedy.is_some())
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn tcp() {
    units_share_a_connection_and_fail_alone("modbus", "socket").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rtu_over_tcp() {
    units_share_a_connection_and_fail_alone("modbus+rtu", "rtu").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_shows_values_and_prints_a_block_that_guesses_no_state() {
    let port = free_port();
    let mut device = server(port, "socket").await;
    set(&mut device, 1, "holding", &[0xe240, 1]).await;
    for (registers, shown) in
        [(vec![], "holding:1: 1"), (vec!["holding:0:u32".to_owned()], "word_order = \"little\": 123456")]
    {
        let request =
            Request { url: format!("modbus://127.0.0.1:{port}"), register: registers, ..Request::default() };
        let report = probe(request).await.unwrap();
        assert!(report.contains(shown), "{report}");
        Configured::start(&[report]).await.until_unknown("machine", "unmapped_value").await;
    }
}
