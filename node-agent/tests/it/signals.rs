//! Tests of bad signals, state rules and opt-in connection settings, from the configuration to the coordinator.

use crate::support::configured::{Configured, machine};
use crate::support::counterpart::{Counterpart, free_port};
use crate::support::mosquitto::{Edge, Mosquitto, options};
use millpool_agent_core::probe::Request;
use millpool_agent_mqtt::payload::{BOOLEAN, Content, Metric};
use millpool_agent_opcua::pki::Pki;
use millpool_agent_runtime::probe::probe;
use serde_json::json;
use std::sync::{Arc, Mutex};

pub const RULES: &str = "hold_ms = 100
    rules = [{ when.red = true, state = 'blocked' }, { when.green = true, state = 'producing' }, { state = 'idle' }]";

fn json_state(field: &str) -> String {
    format!(
        "signals.state = {{ metric = 'topic:gw', field = '{field}', values = {{ 1 = 'idle', 2 = 'producing' }} }}"
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn gateway_errors_on_a_shared_topic_are_gaps_of_one_machine() {
    let broker = Mosquitto::open().await;
    let gateway = Edge::start("gateway", options("gateway", broker.port), None).await;
    let lamp = |name| format!("inputs.{name} = {{ metric = 'topic:gw', field = '{name}' }}\n");
    // Settings, then messages for producing, unreadable and idle.
    let cases = [
        (
            "errors",
            json_state("values.run"),
            [r#""values":{"run":2}"#, r#""errors":{"run":3002}"#, r#""values":{"run":1}"#],
        ),
        (
            "quality",
            json_state("values[id=r].v"),
            [
                r#""values":[{"id":"r","v":2}]"#,
                r#""values":[{"id":"r","v":2,"q":false}]"#,
                r#""values":[{"id":"r","v":2},{"id":"r","v":1}]"#,
            ],
        ),
        (
            "own",
            json_state("values.run") + "\ngood_when.link = 192",
            [r#""link":192,"values":{"run":2}"#, r#""link":0"#, r#""values":{"run":1}"#],
        ),
        (
            "light",
            lamp("red") + &lamp("green") + RULES,
            [r#""red":false,"green":"ON""#, r#""red":null"#, r#""red":0,"green":0"#],
        ),
    ];
    let common = format!("broker = 'mqtt://127.0.0.1:{}'\nkeep_alive_s = 60", broker.port);
    let blocks = cases
        .each_ref()
        .map(|(id, table, _)| machine(id, "sparkplug", &format!("{common}\nfilter.node = '{id}'\n{table}")));
    let agent = Configured::start(&blocks).await;
    agent.until("errors", "a subscription", |report| report.adapter_state == "waiting").await;
    let send =
        |id: &str, fields: &str| gateway.send("gw", format!(r#"{{"node":"{id}",{fields}}}"#).into_bytes());
    for (id, _, [producing, ..]) in &cases {
        send(id, producing).await;
    }
    for (id, _, [_, unreadable, idle]) in &cases {
        agent.until_state(id, "producing").await;
        send(id, unreadable).await;
        agent.until_unknown(id, "no_value").await;
        send(id, idle).await;
        agent.until_state(id, "idle").await;
        agent.until_gap(id).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn sparkplug_lamps_behind_a_self_signed_broker() {
    let (dir, port) = (tempfile::tempdir().unwrap(), free_port());
    let [own, key, other] =
        ["own.pem", "own.key", "other.pem"].map(|name| dir.path().join(name).display().to_string());
    let [identity, stranger] = [(); 2].map(|()| crate::probe::self_signed("127.0.0.1", true, 2200));
    for (path, pem) in
        [(&own, identity.0.pem()), (&key, identity.1.serialize_pem()), (&other, stranger.0.pem())]
    {
        std::fs::write(path, pem).unwrap();
    }
    let broker = Mosquitto::start(|_| {
        format!("allow_anonymous true\nlistener {port} 127.0.0.1\ncertfile {own}\nkeyfile {key}\n")
    })
    .await;
    let mut edge = Edge::start("box", options("box", broker.port), Some(0)).await;
    let table = format!("broker = 'mqtts://127.0.0.1:{port}'\ngroup = 'plant'\nnode = 'box'\ndevice = 'd'");
    let block = |id, ca| {
        let table = format!(
            "{table}\nclient_id = '{id}'\nca_file = '{ca}'\ninputs = {{ red = 'R', green = 'G' }}\n{RULES}"
        );
        machine(id, "sparkplug", &table)
    };
    let agent = Configured::start(&[block("m", &own), block("untrusting", &other)]).await;
    agent.until_unknown("untrusting", "certificate").await;
    edge.until_asked(1).await;
    let lamp = |name, on| Metric::named(name, BOOLEAN, Content::Boolean(on));
    edge.birth(0, &[("d", vec![lamp("R", false), lamp("G", true)])]).await;
    agent.until_state("m", "producing").await;
    edge.say("DDATA", Some("d"), vec![Metric { is_null: Some(true), ..lamp("G", true) }]).await;
    agent.until_unknown("m", "inputs.green").await;
    edge.say("DDATA", Some("d"), vec![lamp("R", true), lamp("G", true)]).await;
    agent.until_state("m", "blocked").await;
    agent.until_gap("m").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn unavailable_mtconnect_items_and_a_haas_counter() {
    const MODEL: &str = r#"<MTConnectDevices><Devices><Device id="d" name="haas" uuid="u"><DataItems>
        <DataItem id="run" type="EXECUTION" category="EVENT"/>
        <DataItem id="avail" type="AVAILABILITY" category="EVENT"/>
        <DataItem id="m30" name="M30Counter1" type="MESSAGE" category="EVENT"/>
        </DataItems></Device></Devices></MTConnectDevices>"#;
    let latest = Arc::new(Mutex::new((2, "run", "ACTIVE")));
    let served = latest.clone();
    let streams = move || {
        let (seq, item, value) = *served.lock().unwrap();
        std::future::ready(format!(
            r#"<MTConnectStreams><Header instanceId="7" firstSequence="1" nextSequence="{}"/>
            <Message dataItemId="m30" sequence="1" timestamp="2027-01-04T08:00:00Z">41</Message>
            <Event dataItemId="{item}" sequence="{seq}" timestamp="2027-01-04T08:00:00Z">{value}</Event>
            </MTConnectStreams>"#,
            seq + 1
        ))
    };
    let router = axum::Router::new().route("/probe", axum::routing::get(MODEL)).fallback(streams);
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let request = Request { url: format!("http://{}", listener.local_addr().unwrap()), ..Request::default() };
    tokio::spawn(async move { axum::serve(listener, router).await });
    let rules = "inputs.run = 'run'\nrules = [{ when.run = 'ACTIVE', state = 'setup' }, { state = 'off' }]";
    let ruled = machine("ruled", "mtconnect", &format!("url = '{}'\n{rules}", request.url));
    let report = probe(request).await.unwrap();
    assert!(
        report.contains("signals.part_count = \"M30Counter1\"") && report.contains("(m30): 41"),
        "{report}"
    );
    let agent = Configured::start(&[report, ruled]).await;
    agent.until_state("haas", "producing").await;
    agent.until_state("ruled", "setup").await;
    *latest.lock().unwrap() = (3, "run", "UNAVAILABLE");
    agent.until_unknown("haas", "signals.execution").await;
    agent.until_unknown("ruled", "inputs.run").await;
    *latest.lock().unwrap() = (4, "run", "READY");
    for (id, state) in [("haas", "idle"), ("ruled", "off")] {
        agent.until_state(id, state).await;
        agent.until_gap(id).await;
    }
    *latest.lock().unwrap() = (5, "avail", "UNAVAILABLE");
    agent.until_unknown("ruled", "signals.availability").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_opc_ua_values_are_gaps() {
    let port = free_port().to_string();
    let mut control = Counterpart::start("opcua_machine_tool.py", &["--port", &port]).await;
    let block = |id, table: &str| {
        machine(
            id,
            "opcua",
            &format!("url = 'opc.tcp://127.0.0.1:{port}/millpool'\nsecurity = 'none'\n{table}"),
        )
    };
    let agent = Configured::start(&[
        block(
            "mapped",
            "signals.state = { node = 'Production/PartCount', values = { 0 = 'idle', 1 = 'producing' } }",
        ),
        block(
            "ruled",
            &format!(
                "inputs = {{ green = 'Production/PartCount', red = 'Monitoring/Spindle1/Load' }}\n{RULES}"
            ),
        ),
    ])
    .await;
    let (node, ids) = ("5AX-01.Production.PartCount", ["mapped", "ruled"]);
    control.tell(json!({"do": "set", "node": node, "value": 1})).await;
    for id in ids {
        agent.until_state(id, "producing").await;
    }
    control.tell(json!({"do": "bad", "node": node, "status": "BadNoCommunication"})).await;
    for id in ids {
        agent.until_unknown(id, "no_value").await;
    }
    control.tell(json!({"do": "set", "node": node, "value": 0})).await;
    for id in ids {
        agent.until_state(id, "idle").await;
        agent.until_gap(id).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn deprecated_policies_and_user_certificates_are_opt_in() {
    // One key pair serves as the agent's, the server's and the user's, because generating one is slow.
    let dir = tempfile::tempdir().unwrap();
    let pki = Pki::open(&dir.path().join("opcua"), "plant").unwrap();
    let parsed = opcua_crypto::CertificateStore::read_cert(&pki.certificate()).unwrap();
    std::fs::copy(
        pki.certificate(),
        pki.trusted().join(opcua_crypto::CertificateStore::cert_file_name(&parsed)),
    )
    .unwrap();
    let [certificate, key] = [pki.certificate(), pki.key()].map(|path| path.display().to_string());
    let user = format!("user_cert_file = '{certificate}'\nuser_key_file = '{key}'");
    let deprecated = "allow_deprecated_security = true";
    let cases = [
        ("basic256", None, deprecated, deprecated),
        ("basic128rsa15", None, deprecated, deprecated),
        ("basic256sha256", Some("--user-certificate"), &user, "requires a user certificate"),
    ];
    let (mut controls, mut blocks) = (Vec::new(), Vec::new());
    for (policy, flag, setting, _) in cases {
        let port = free_port().to_string();
        let mut arguments =
            vec!["--port", &port, "--security", policy, "--certificate", &certificate, "--private-key", &key];
        arguments.extend(flag);
        controls.push(Counterpart::start("opcua_machine_tool.py", &arguments).await);
        let table = format!("url = 'opc.tcp://127.0.0.1:{port}/millpool'\npinned_certificate = true");
        blocks.push(machine(policy, "opcua", &format!("{table}\n{setting}")));
        blocks.push(machine(&format!("{policy}-default"), "opcua", &table));
    }
    let agent = Configured::start_in(dir, &blocks).await;
    for (policy, _, _, fault) in cases.into_iter().rev() {
        agent.until_unknown(&format!("{policy}-default"), fault).await;
        agent.until_state(policy, "idle").await;
    }
}

#[test]
fn rules_and_deprecated_policies_allow_no_remote_operation() {
    for setting in
        ["allow_deprecated_security = true", &format!("inputs = {{ red = 'R', green = 'G' }}\n{RULES}")]
    {
        let block = machine(
            "m",
            "opcua",
            &format!("url = 'opc.tcp://127.0.0.1:4840'\n{setting}\n[agent.machine.remote]"),
        );
        let file = toml::from_str(&format!("[[agent]]\n{block}")).unwrap();
        let refused =
            millpool_agent_runtime::config::resolve(file, &Default::default()).unwrap_err().to_string();
        assert!(refused.contains("read-only"), "{refused}");
    }
}
