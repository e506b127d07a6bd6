//! Tests of the S7 adapter against python-snap7, and of the OPC UA preset against asyncua.

use crate::support::Cable;
use crate::support::configured::{Configured, machine, probe};
use crate::support::counterpart::{Counterpart, free_port};
use crate::support::recording::Recording;
use millpool_agent_core::probe::Request;
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

async fn plc(blocks: &[&str]) -> (Counterpart, Cable) {
    let port = free_port();
    let server = Counterpart::start("s7_server.py", &[&[port.to_string().as_str()], blocks].concat()).await;
    (server, Cable::to(([127, 0, 0, 1], port).into()).await)
}

async fn set(plc: &mut Counterpart, (block, offset): (u16, u8), bytes: &[u8]) {
    plc.tell(json!({"block": block, "offset": offset, "bytes": bytes})).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_finds_the_s7_preset_which_reads_every_state() {
    for (preset, blocks, stop, mode, status) in [
        ("sinumerik-828d", ["2700", "3100", "3300"], (2700, 0), (3100, 0), (3300, 3)),
        ("sinumerik-840d", ["10", "11", "21"], (10, 106), (11, 6), (21, 35)),
    ] {
        let (mut plc, cable) = plc(&blocks).await;
        let report = probe(&[&format!("s7://{}", cable.address)]).await.unwrap();
        assert!(report.contains(&format!("preset = {preset:?}")), "{report}");
        let agent = Configured::start(&[report]).await;
        agent.until_unknown("machine", "no rule gives a state").await;
        for (place, bytes, state) in [
            (status, [0x90, 0], "idle"),
            (status, [0x21, 0], "setup"),
            (mode, [1, 0], "producing"),
            (status, [0x44, 0x80], "blocked"),
            (status, [0x44, 0], "held"),
            (stop, [2, 0], "blocked"),
        ] {
            set(&mut plc, place, &bytes).await;
            agent.until_state("machine", state).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_s7_plc_in_stop_is_a_fault_and_a_gap() {
    let (mut plc, cable) = plc(&["10", "11", "21"]).await;
    let (url, mode) = (format!("s7://{}", cable.address), (0, 127));
    set(&mut plc, (11, 6), &[1]).await;
    set(&mut plc, (21, 35), &[1]).await;
    let agent = Configured::start(&[probe(&[&url]).await.unwrap()]).await;
    agent.until_state("machine", "producing").await;
    // The upper four bits are the previous mode.
    set(&mut plc, mode, &[0x84]).await;
    agent.until_unknown("machine", "plc_stopped").await;
    assert!(probe(&[&url]).await.unwrap_err().contains("not in RUN"));
    set(&mut plc, mode, &[0x68]).await;
    agent.until_state("machine", "producing").await;
    agent.until_gap("machine").await;

    set(&mut plc, mode, &[0]).await;
    let report = probe(&[&url]).await.unwrap();
    assert!(report.contains("does not report RUN or STOP"), "{report}");
    Configured::start(&[report]).await.until_state("machine", "producing").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_or_missing_s7_response_is_a_fault_and_a_gap() {
    let (mut plc, cable) = plc(&["5"]).await;
    let url = format!("s7://{}", cable.address);
    set(&mut plc, (5, 2), &[0, 1, 0xe2, 0x40]).await;
    assert!(probe(&[&url]).await.unwrap_err().contains("no preset fits"));
    assert!(probe(&[&url, "--address", "DB5.DBD2"]).await.unwrap().contains("DB5.DBD2: 123456"));
    let mapped = "signals = { state = { address = 'MW4', values = { 0 = 'idle' } }, program = 'DB5.DBD2' }";
    let agent = Configured::start(&[
        machine("plc", "s7", &format!("url = '{url}'\ntimeout_ms = 500\n{mapped}")),
        machine("other", "s7", &format!("url = '{url}'\nslot = 3\npreset = 'sinumerik-840d'")),
    ])
    .await;
    agent.until_unknown("other", "rejected reading DB21").await;
    agent.until("plc", "its program", |report| report.program.as_deref() == Some("123456")).await;
    cable.hold(true);
    cable.cut();
    agent.until_unknown("plc", "did not respond").await;
    cable.hold(false);
    agent.until_state("plc", "idle").await;
    agent.until_gap("plc").await;
    plc.kill().await;
    agent.until_unknown("plc", "no_connection").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_finds_the_opcua_preset_in_which_2_means_stopped() {
    let (port, dir) = (free_port().to_string(), tempfile::tempdir().unwrap());
    let mut control = Counterpart::start("sinumerik_server.py", &[&port]).await;
    let folders = vec![("plant".to_owned(), dir.path().to_owned())];
    let request = Request { url: format!("opc.tcp://127.0.0.1:{port}"), folders, ..Request::default() };
    let report = millpool_agent_runtime::probe::probe(request).await.unwrap();
    assert!(report.contains("progStatus: 5"), "{report}");
    assert!(report.contains("SinuReadAll") && !report.contains("signals.part_count"), "{report}");
    let agent = Configured::start_in(dir, &[report]).await;
    for (change, state) in [
        (json!({}), "idle"),
        (json!({"progStatus": 3}), "producing"),
        (json!({"opMode": 1}), "setup"),
        (json!({"progStatus": 2}), "held"),
        (json!({"chanAlarm": 2}), "blocked"),
    ] {
        control.tell(change).await;
        agent.until_state("machine", state).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_program_without_feed_is_held_over_s7() {
    for (blocks, mode, status, feed) in [
        (&["2700", "3100", "3200", "3300"][..], (3100, 0), (3300, 3), (3200, 4)),
        (&["10", "11", "21"], (11, 6), (21, 35), (21, 4)),
    ] {
        let (mut plc, cable) = plc(blocks).await;
        set(&mut plc, mode, &[1]).await;
        set(&mut plc, status, &[1]).await;
        let url = format!("s7://{}", cable.address);
        let agent = Configured::start(&[probe(&[&url]).await.unwrap()]).await;

        // Feed disable, read-in disable, and an override of 0 % in Gray code and in binary.
        for stopped in [[100, 0, 0x81], [100, 0, 0x82], [1, 0, 0x80], [0, 0, 0x80]] {
            set(&mut plc, feed, &[100, 0, 0x80]).await;
            agent.until_state("machine", "producing").await;
            set(&mut plc, feed, &stopped).await;
            agent.until_state("machine", "held").await;
        }
        Recording::start(&[&url], "").until("held").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_finds_a_plc_that_accepts_only_a_panel_in_slot_1() {
    let (mut plc, cable) = plc(&["10", "11", "21"]).await;
    set(&mut plc, (21, 35), &[0x80]).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("s7://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let mut request = [0; 22];
            if near.read_exact(&mut request).await.is_ok() && request.ends_with(&[2, 1]) {
                let mut far = TcpStream::connect(cable.address).await.unwrap();
                far.write_all(&request).await.unwrap();
                tokio::spawn(async move { tokio::io::copy_bidirectional(&mut near, &mut far).await });
            }
        }
    });

    let report = probe(&[&url]).await.unwrap();
    assert!(report.contains("connection_type = \"op\"") && report.contains("slot = 1"), "{report}");
    Configured::start(&[report]).await.until_state("machine", "idle").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_program_without_feed_or_in_test_is_not_producing_over_opcua() {
    let port = free_port().to_string();
    let mut control = Counterpart::start("sinumerik_server.py", &[&port, "--full"]).await;
    let url = format!("opc.tcp://127.0.0.1:{port}");
    let recording = Recording::start(&[&url], "");
    let text = recording.until("idle").await;
    assert!(text.contains("actParts: 0") && text.contains("totalParts: 41"), "{text}");
    assert!(text.contains(r#""part_count":"nsu=SinumerikVarProvider;s=/Channel/State/totalParts""#));

    let settings = format!("url = '{url}'\nsecurity = 'none'\npreset = 'sinumerik'");
    let agent = Configured::start(&[machine("m", "opcua", &settings)]).await;
    for (change, state) in [
        (json!({"feedRateIpoOvr": 0.0}), "held"),
        (json!({"stopCond": 8}), "held"),
        (json!({"stopCond": 9}), "held"),
        (json!({"progTestActive": 1}), "setup"),
    ] {
        control.tell(json!({"progStatus": 3, "feedRateIpoOvr": 100.0, "stopCond": 0})).await;
        agent.until_state("m", "producing").await;
        control.tell(change).await;
        agent.until_state("m", state).await;
        recording.until(state).await;
    }
}
