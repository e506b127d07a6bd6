//! Tests that stored data of earlier releases is read, and that unusable data is kept and reported.

use millpool_agent_core::environment::Environment;
use millpool_agent_core::manual_report::ReportError;
use millpool_agent_core::manual_report::{ManualReport, ReportRequest};
use millpool_agent_core::outbox::Checkpoint;
use millpool_agent_core::outbox::Entry;
use millpool_agent_remote::quarantine::Quarantine;
use millpool_agent_runtime::agent::Agent;
use millpool_agent_runtime::checkpoint::inspect;
use millpool_agent_runtime::config::{File, Overrides, resolve};
use millpool_agent_runtime::protocols::Machine;
use std::path::Path;
use std::path::PathBuf;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// The fixture's machines, each named after its adapter.
const MACHINES: [&str; 5] = ["manual", "mtconnect", "opcua", "sparkplug", "simulated"];

fn fixture() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/releases/9a0c8af")
}

fn machines() -> Vec<Machine> {
    let file: File = toml::from_str(&std::fs::read_to_string(fixture().join("agent.toml")).unwrap()).unwrap();
    resolve(file, &Overrides::default()).unwrap().agents.remove(0).machines
}

/// A copy of the folder that release 9a0c8af wrote, with a checkpoint for each machine.
async fn old_folder() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    std::fs::create_dir_all(dir.path().join("hall/outbox")).unwrap();
    for file in ["dispatch-list", "outbox/segment-0000000001"] {
        std::fs::copy(fixture().join(file), dir.path().join("hall").join(file)).unwrap();
    }
    let outbox = open(dir.path(), |id| id == "manual").outbox();
    assert_eq!(inspect(dir.path(), &machines()[0], &outbox.mark("m").unwrap()), None);
    for machine in MACHINES {
        let state = std::fs::read(fixture().join("checkpoints").join(machine)).unwrap().into();
        outbox
            .append(Entry { events: Vec::new(), mark: Some(Checkpoint { key: machine.to_owned(), state }) })
            .await
            .unwrap();
    }
    outbox.close().await;
    dir
}

/// Opens the fixture's agent with the machines for which `keep` holds, on a clock at the time of its list.
fn open(dir: &Path, keep: impl Fn(&str) -> bool) -> Agent {
    let file: File = toml::from_str(&std::fs::read_to_string(fixture().join("agent.toml")).unwrap()).unwrap();
    let listed = <millpool_agent_core::dispatch::StoredList as prost::Message>::decode(
        &*std::fs::read(fixture().join("dispatch-list")).unwrap(),
    );
    let overrides = Overrides {
        data_dir: Some(dir.to_owned()),
        clock_epoch: Some(jiff::Timestamp::now().to_string()),
        clock_plant_epoch: Some((listed.unwrap().since_ms + 10_000).to_string()),
        ..Overrides::default()
    };
    let mut config = resolve(file, &overrides).unwrap();
    let mut options = config.agents.remove(0);
    options.machines.retain(|machine| keep(&machine.id));
    Agent::open(options, config.clock, Environment::Machine).unwrap()
}

async fn say(
    agent: &millpool_agent_runtime::agent::ReportRouter,
    machine: &str,
) -> Result<String, ReportError> {
    let (answer, answered) = tokio::sync::oneshot::channel();
    let word = ManualReport::Count { operation: None, good: 1, end_ms: None };
    while agent.of(machine).is_none() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    agent
        .of(machine)
        .unwrap()
        .send(ReportRequest { machine_id: machine.to_owned(), word, answer })
        .await
        .unwrap();
    answered.await.unwrap()
}

#[tokio::test]
async fn work_in_progress_of_release_9a0c8af_continues() {
    let dir = old_folder().await;
    // The first start reads the old checkpoints, the second those that the first wrote.
    for _ in 0..2 {
        let agent = open(dir.path(), |_| true);
        let (health, ears, stop) = (agent.health(), agent.ears(), CancellationToken::new());
        assert_eq!(agent.kept().borrow().items_of("m")[0].material, "steel");
        let running = tokio::spawn(agent.run(stop.clone()));
        for machine in MACHINES {
            assert_eq!(say(&ears, machine).await.is_ok(), machine != "simulated", "{machine}");
            assert_eq!(health.report().machines[machine].operation.as_deref(), Some("b000001/0"));
        }
        assert_eq!(health.report().faults, []);
        stop.cancel();
        running.await.unwrap().unwrap();
    }
}

#[tokio::test]
async fn an_unusable_checkpoint_holds_its_machine_until_it_is_discarded() {
    let cases: [(&[u8], &str); 4] = [
        (br#"{"version":2,"state":"later"}"#, "checkpoint_newer"),
        (&[0x28, 2], "checkpoint_newer"),
        (br#"{"state":3,"told_"#, "checkpoint_unreadable"),
        (b"", "checkpoint_unreadable"),
    ];
    for (bytes, code) in cases {
        let dir = old_folder().await;
        let open = || open(dir.path(), |id| ["manual", "mtconnect"].contains(&id));
        let outbox = open().outbox();
        let mark = Some(Checkpoint { key: "manual".to_owned(), state: bytes.into() });
        outbox.append(Entry { events: Vec::new(), mark }).await.unwrap();
        outbox.close().await;

        let agent = open();
        let (health, ears, stop) = (agent.health(), agent.ears(), CancellationToken::new());
        let running = tokio::spawn(agent.run(stop.clone()));
        let refused = say(&ears, "manual").await.unwrap_err().to_string();
        assert!(refused.starts_with(code) && refused.contains("manual.discarded"), "{refused}");
        assert_eq!(health.report().machines["manual"].trouble, Some(refused));
        assert!(say(&ears, "mtconnect").await.is_ok(), "other machines work on");
        stop.cancel();
        running.await.unwrap().unwrap();

        let held = dir.path().join("hall/checkpoints/manual.held");
        assert_eq!(std::fs::read(&held).unwrap(), bytes);
        std::fs::rename(&held, held.with_extension("discarded")).unwrap();
        let agent = open();
        assert_eq!(agent.outbox().mark("manual").unwrap(), bytes, "it was not overwritten");
        assert_eq!(agent.health().report().machines["manual"].faults, []);
    }
}

#[tokio::test]
async fn a_change_of_adapter_keeps_the_operation_or_is_a_fault() {
    let dir = old_folder().await;
    let outbox = open(dir.path(), |id| id == "manual").outbox();
    for machine in &machines() {
        for writer in MACHINES {
            let fault = inspect(dir.path(), machine, &outbox.mark(writer).unwrap());
            let crosses = (writer == "simulated") != (machine.id == "simulated");
            let expected = crosses.then(|| "checkpoint_other_adapter".to_owned());
            assert_eq!(fault.map(|fault| fault.code), expected, "{writer} to {}", machine.id);
        }
    }
}

#[test]
fn quarantine_records_without_a_version_are_read_and_newer_ones_are_named() {
    let dir = tempfile::tempdir().unwrap();
    let folder = dir.path().join("quarantine/m");
    std::fs::create_dir_all(&folder).unwrap();
    let sha256 = "ab".repeat(32);
    for (version, faults) in [("", 0), (r#""version":2,"#, 2)] {
        let waiting = format!(
            r#"{{{version}"machine_id":"m","program":{{"name":"a.nc","sha256":"{sha256}"}},"bytes":2,"job":"b/0","holder":"h","since_ms":1}}"#
        );
        std::fs::write(folder.join(format!("{sha256}-a.nc.json")), waiting).unwrap();
        let released = format!(r#"{{"version":{{{version}"sha256":"{sha256}","holder":"h"}}}}"#);
        std::fs::write(folder.join("released.json"), released).unwrap();
        let quarantine = Quarantine::open(dir.path(), &Environment::Machine);
        assert_eq!(quarantine.faults().len(), faults);
        assert_eq!(
            (quarantine.list().len() == 1, quarantine.released("m").is_ok()),
            (faults == 0, faults == 0)
        );
    }
}
