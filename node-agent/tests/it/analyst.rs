//! Tests of the `samples` command against a running agent.

use crate::support::{Cable, Coordinator, counterpart::free_port};
use millpool_agent_core::samples::FOLDER;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{DispatchItem, DispatchList, MachineState};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const BINARY: &str = env!("CARGO_BIN_EXE_millpool-node-agent");

/// A running agent, and the terminal before it.
struct Shift {
    config: PathBuf,
    agent: Option<Child>,
}

impl Shift {
    fn new(dir: &Path, coordinator: std::net::SocketAddr, http: u16, more: &str) -> Self {
        let config = dir.join("agent.toml");
        let text = format!(
            "data_dir = {dir:?}\n[http]\nlisten = \"127.0.0.1:{http}\"\n[coordinator]\naddresses = [\"{coordinator}\"]\n\
             insecure_dev = true\n[[agent]]\nplant = \"plant\"\nid = \"agent\"\nsimulated_machines = [\"sim-1\"]\n{more}\n\
             [[agent.machine]]\nid = \"lathe-3\"\nadapter = \"manual\"\n"
        );
        std::fs::write(&config, text).unwrap();
        let mut shift = Self { config, agent: None };
        shift.start();
        shift
    }

    fn start(&mut self) {
        let mut command = Command::new(BINARY);
        command.arg("--config").arg(&self.config).args(["--log", "error"]).stderr(Stdio::null());
        self.agent = Some(command.spawn().unwrap());
        let asked = (0..500).any(|_| {
            std::thread::sleep(Duration::from_millis(20));
            self.say(&["console", "list"]).0 == 0
        });
        assert!(asked, "no console within ten seconds");
    }

    fn kill(&mut self) {
        let mut agent = self.agent.take().unwrap();
        agent.kill().unwrap();
        agent.wait().unwrap();
    }

    /// One command; its exit code, what it said, and what it complained of.
    fn say(&self, words: &[&str]) -> (i32, String, String) {
        let mut command = Command::new(BINARY);
        command.arg(words[0]).arg("--config").arg(&self.config).args(&words[1..]);
        let output = command.output().unwrap();
        let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
        (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
    }

    fn samples(&self, words: &[&str]) -> (i32, String, String) {
        self.say(&[&["samples"], words].concat())
    }
}

impl Drop for Shift {
    fn drop(&mut self) {
        if self.agent.is_some() {
            self.kill();
        }
    }
}

async fn get(port: u16, path: &str) -> String {
    let client = millpool_agent_mtconnect::client().unwrap();
    client.get(format!("http://127.0.0.1:{port}/{path}")).send().await.unwrap().text().await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_analyst_asks_the_running_agent_and_what_was_asked_once_outlives_a_crash() {
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let cable = Cable::to(coordinator.serve(&stop).await).await;
    // The samples must all fall on one UTC day.
    while jiff::Timestamp::now().as_second() % 86_400 >= 86_400 - 60 {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let now_s = jiff::Timestamp::now().as_second();
    let work = DispatchItem {
        machine_id: "sim-1".into(),
        booking_id: "a".into(),
        start_s: now_s,
        end_s: now_s + 3_600,
        setup_s: 1,
        run_s: 3_599,
        quantity: 1,
        ..DispatchItem::default()
    };
    let list =
        DispatchList { plant_id: "plant".into(), revision: 1, items: vec![work], ..Default::default() };
    coordinator.manner(|manner| manner.list = Some(list));
    let dir = tempfile::tempdir().unwrap();
    let port = free_port();
    let mut shift = Shift::new(dir.path(), cable.address, port, "");
    let producing = |durable: &crate::support::Durable| {
        let mut events = durable.applied.values().flatten();
        events.any(|event| matches!(&event.what, Some(What::StateChanged(changed)) if changed.state() == MachineState::Producing))
    };
    coordinator.until("it works", producing).await;
    assert_eq!(shift.say(&["console", "down", "lathe-3", "the pump leaks"]).0, 0);

    let (code, said, _) = shift.samples(&["--machine", "sim-1"]);
    assert_eq!(code, 0, "{said}");
    for words in ["sim-1 from ", "signal ", "state ", "producing at ", "power W", "6000 at ", "modelled"] {
        assert!(said.contains(words), "{words}: {said}");
    }
    let (code, csv, _) = shift.samples(&["--machine", "sim-1", "--from", "-1h", "--csv"]);
    assert_eq!(code, 0, "{csv}");
    let lines: Vec<_> = csv.lines().collect();
    assert_eq!(lines[0], "time,machine,signal,value,unit,quality");
    let rows: Vec<Vec<&str>> = lines[1..].iter().map(|line| line.split(',').collect()).collect();
    let values = |signal: &str| -> Vec<&str> {
        rows.iter().filter(|row| row[2] == signal).map(|row| row[3]).collect()
    };
    let states = values("state");
    assert_eq!(states[states.len() - 2..], ["setup", "producing"], "{csv}");
    let powers = values("power");
    assert_eq!(powers.last(), Some(&"6000"), "{csv}");
    for row in &rows {
        assert!(row[0].ends_with('Z') && row[0].parse::<jiff::Timestamp>().is_ok(), "{row:?}");
        let expected = if row[2] == "power" { ["sim-1", "W", "modelled"] } else { ["sim-1", "", "modelled"] };
        assert_eq!([row[1], row[4], row[5]], expected, "{row:?}");
    }
    let (_, said, _) = shift.samples(&["--machine", "lathe-3", "--signal", "state", "--csv"]);
    assert!(said.contains(",lathe-3,state,unknown,,") && said.contains(",lathe-3,state,blocked,,"), "{said}");

    for (words, code, why) in [
        (&["--machine", "sim-2"][..], 1, "machine = \"sim-2\": expected one of lathe-3, sim-1"),
        (
            &["--machine", "sim-1", "--signal", "speed"],
            2,
            "expected one of state, part_count, load, power, energy",
        ),
        (&["--machine", "sim-1", "--from", "soon"], 1, "expected a time of day (14:30)"),
        (&["--machine", "sim-1", "--from", "-1h", "--to", "-2h"], 1, "expected a time before --to"),
        (&["--machine", "sim-1", "--plant", "p9"], 69, "--plant = p9: expected one of plant"),
    ] {
        let refused = shift.samples(words);
        assert!(refused.0 == code && refused.2.contains(why), "{words:?}: {refused:?}");
    }
    let (code, said, _) = shift.samples(&["--machine", "sim-1", "--from", "-3h", "--to", "-2h"]);
    assert!(code == 0 && said.contains("no samples"), "{said}");

    let health = get(port, "health").await;
    assert!(health.contains("\"samples\": {") && health.contains("\"days\": 1"), "{health}");
    let metrics = get(port, "metrics").await;
    for meter in ["samples_kept_total", "samples_bytes", "samples_days"] {
        assert!(
            metrics.contains(&format!("millpool_agent_{meter}{{plant=\"plant\"}}")),
            "{meter}: {metrics}"
        );
    }
    assert!(metrics.contains("millpool_agent_samples_working{plant=\"plant\"} 1"), "{metrics}");

    shift.kill();
    assert_eq!(shift.samples(&["--machine", "sim-1"]).0, 69);
    shift.start();
    let (code, again, _) = shift.samples(&["--machine", "sim-1", "--from", "-1h", "--csv"]);
    assert_eq!(code, 0);
    assert!(again.starts_with(&lines[..2].join("\n")), "{again}\nafter\n{csv}");
    for line in &lines {
        assert!(again.contains(line), "{line} is not in {again}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plant_without_a_store_works_and_tells_as_ever() {
    for (more, why) in [("", "closed"), ("samples = { keep_days = 0 }", "keep_days = 0")] {
        let coordinator = Coordinator::new();
        let stop = CancellationToken::new();
        let cable = Cable::to(coordinator.serve(&stop).await).await;
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir(dir.path().join("plant")).unwrap();
        std::fs::write(dir.path().join("plant").join(FOLDER), "in the way").unwrap();
        let port = free_port();
        let shift = Shift::new(dir.path(), cable.address, port, more);
        assert_eq!(shift.say(&["console", "down", "lathe-3", "the pump leaks"]).0, 0);
        let down = |durable: &crate::support::Durable| {
            let mut events = durable.applied.values().flatten();
            events.any(|event| matches!(event.what, Some(What::MachineDown(_))))
        };
        coordinator.until("the word is told", down).await;
        let refused = shift.samples(&["--machine", "lathe-3"]);
        assert!(refused.0 == 1 && refused.2.contains(why), "{refused:?}");
        let health = get(port, "health").await;
        assert!(health.contains("\"well\": true"), "{health}");
        assert_eq!(health.contains("cannot open"), more.is_empty(), "{health}");
    }
}
