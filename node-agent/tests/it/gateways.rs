//! Tests of plain MQTT gateways, from the configuration to the machine state.

use crate::support::mosquitto::{Edge, Mosquitto, options};
use crate::support::plant::Plant;
use millpool_agent_mqtt as sparkplug;
use millpool_agent_runtime::config;
use millpool_agent_runtime::config::Overrides;
use millpool_agent_runtime::protocols::{Adapter, Machine};
use millpool_proto::v1::MachineState as State;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

/// Resolves `[[agent.machine]]` blocks.
pub fn machines(blocks: &str) -> Result<Vec<Machine>, String> {
    let head = "data_dir = \"/tmp\"\n[coordinator]\naddresses = [\"127.0.0.1:1\"]\ninsecure_dev = true\n[[agent]]\nplant = \"p\"\n";
    let file = toml::from_str(&format!("{head}{blocks}")).map_err(|error| error.to_string())?;
    Ok(config::resolve(file, &Overrides::default())
        .map_err(|error| error.to_string())?
        .agents
        .remove(0)
        .machines)
}

fn block(id: &str, port: u16, source: &str, more: &str) -> String {
    format!(
        "[[agent.machine]]\nid = \"{id}\"\nadapter = \"sparkplug\"\n[agent.machine.sparkplug]\nbroker = \"mqtt://127.0.0.1:{port}\"\n\
         signals.state = {{ {source}, values = {{ \"1\" = \"idle\", \"2\" = \"producing\" }} }}\n{more}\n"
    )
}

/// Stands before a broker, and closes every connection that asks for MQTT 5.
async fn without_version_5(broker: u16) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            let mut connect = [0; 9];
            if client.read_exact(&mut connect).await.is_ok() && connect.ends_with(b"MQTT\x04") {
                let mut server = TcpStream::connect(("127.0.0.1", broker)).await.unwrap();
                server.write_all(&connect).await.unwrap();
                tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut server).await });
            }
        }
    });
    port
}

#[tokio::test(flavor = "multi_thread")]
async fn gateways_are_read_with_mqtt_5_and_3_1_1_and_their_faults_are_named() {
    let mosquitto = Mosquitto::open().await;
    let gateway = Edge::start("gateway", options("gateway", mosquitto.port), None).await;
    gateway
        .client
        .publish("kept", b"2.0".to_vec(), rumqttc::PublishOptions::at_least_once().retain(true))
        .await
        .unwrap();
    for port in [mosquitto.port, without_version_5(mosquitto.port).await] {
        let blocks = [
            block("kept", port, r#"metric = "topic:kept""#, "retained = true"),
            block("live", port, r#"metric = "topic:kept""#, ""),
            block("json", port, r#"metric = "topic:/gw/cnc1", field = "values.run""#, "silence_s = 3"),
            block("typo", port, r#"metric = "topic:/gw/cnc1", field = "values.rum""#, ""),
            block("whole", port, r#"metric = "topic:/gw/cnc1""#, ""),
        ];
        let mut broker = None;
        let each = machines(&blocks.concat()).unwrap().into_iter().map(|machine| {
            let Adapter::Mqtt(options) = machine.adapter else { panic!("{machine:?}") };
            broker = Some(options.broker);
            (machine.id, options.machine)
        });
        let (each, dir) = (each.collect(), tempfile::tempdir().unwrap());
        let plant = Plant::start(dir.path(), |shop, stop| sparkplug::run(broker.unwrap(), each, shop, stop));
        plant.until_state("kept", State::Producing).await;
        gateway.send("/gw/cnc1", br#"{"values":{"run":2}}"#.to_vec()).await;
        plant.until_state("json", State::Producing).await;
        for (id, code) in [("typo", "missing_field"), ("whole", "unmapped_value"), ("json", "source_gone")] {
            plant.until_report(id, code, |report| report.faults.iter().any(|fault| fault.code == code)).await;
        }
        plant.until_state("json", State::Unknown).await;
        assert_ne!(plant.report("live").machine_state, "producing", "retained values are opt-in");
        plant.stop().await;
    }
}

#[test]
fn settings_without_effect_are_named_and_weak_channels_allow_no_remote_operation() {
    let ignored = machines(&block("m", 1883, r#"metric = "topic:a", unit = "W""#, "")).unwrap();
    assert_eq!(ignored[0].adapter.ignored_settings()[0].code, "setting_ignored");
    for weak in
        ["security_mode = \"sign\"", "security = \"none\"\nuser = \"u\"\npassword_file = \"/dev/null\""]
    {
        let with = |remote: &str| {
            machines(&format!(
                "[[agent.machine]]\nid = \"m\"\nadapter = \"opcua\"\n{remote}\n[agent.machine.opcua]\nurl = \"opc.tcp://127.0.0.1:4840\"\n{weak}"
            ))
        };
        assert!(with("").is_ok(), "{weak}");
        assert!(with("remote = {}").unwrap_err().contains("these connections are read-only"), "{weak}");
    }
}
