//! Console tests: manual reports reach the coordinator across disconnections and restarts, with every adapter.

use crate::support::plant::Plant;
use crate::support::{Cable, Coordinator};
use millpool_agent_core::clock::Clock;
use millpool_agent_core::event::Time;
use millpool_agent_core::history::Rules;
use millpool_agent_core::identity::Identity;
use millpool_agent_core::manual_report::{ManualReport, ReportError};
use millpool_agent_core::state_rules::StateRules;
use millpool_agent_mqtt as sparkplug;
use millpool_agent_mqtt::broker::KEEP_ALIVE_S;
use millpool_agent_mqtt::{Gateway, Selection};
use millpool_agent_mtconnect as mtconnect;
use millpool_agent_opcua as opcua;
use millpool_agent_opcua::pki::Pki;
use millpool_agent_opcua::{CHANNEL_LIFETIME, Security, Server};
use millpool_agent_simulator as simulated;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{AgentEvent, DispatchItem, DispatchList, OwnItem};
use std::collections::BTreeMap;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const BINARY: &str = env!("CARGO_BIN_EXE_millpool-node-agent");

/// A running agent, and the console before it.
struct Shift {
    config: PathBuf,
    agent: Option<Child>,
}

impl Shift {
    fn new(dir: &Path, coordinator: std::net::SocketAddr) -> Self {
        let config = dir.join("agent.toml");
        let text = format!(
            "data_dir = {dir:?}\n[coordinator]\naddresses = [\"{coordinator}\"]\ninsecure_dev = true\n\
             [[agent]]\nplant = \"plant\"\nid = \"agent\"\nsimulated_machines = [\"sim-1\"]\n\
             [[agent.machine]]\nid = \"lathe-3\"\nadapter = \"manual\"\n"
        );
        std::fs::write(&config, text).unwrap();
        let mut shift = Self { config, agent: None };
        shift.start();
        shift
    }

    fn start(&mut self) {
        let mut command = Command::new(BINARY);
        command.arg("--config").arg(&self.config).args(["--log", "error"]);
        self.agent = Some(command.spawn().unwrap());
        let asked = (0..500).any(|_| {
            std::thread::sleep(Duration::from_millis(20));
            self.say(&["list"]).0 == 0
        });
        assert!(asked, "no console within ten seconds: {:?}", self.say(&["list"]));
    }

    /// Kills it, as a power cut does.
    fn kill(&mut self) {
        let mut agent = self.agent.take().unwrap();
        agent.kill().unwrap();
        agent.wait().unwrap();
    }

    /// One command; its exit code, and what it said.
    fn say(&self, words: &[&str]) -> (i32, String) {
        self.type_in(words, "")
    }

    fn type_in(&self, words: &[&str], typed: &str) -> (i32, String) {
        let mut command = Command::new(BINARY);
        command.arg("console").arg("--config").arg(&self.config).args(words);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut console = command.spawn().unwrap();
        // Whoever reads nothing may have gone already.
        let _ = console.stdin.take().unwrap().write_all(typed.as_bytes());
        let output = console.wait_with_output().unwrap();
        let said = [output.stdout, output.stderr].concat();
        (output.status.code().unwrap(), String::from_utf8(said).unwrap())
    }
}

impl Drop for Shift {
    fn drop(&mut self) {
        if self.agent.is_some() {
            self.kill();
        }
    }
}

fn item(machine: &str, booking: &str) -> DispatchItem {
    let now_s = jiff::Timestamp::now().as_second();
    DispatchItem {
        machine_id: machine.into(),
        booking_id: booking.into(),
        start_s: now_s - 600,
        end_s: now_s + 3_000,
        run_s: 3_600,
        quantity: 12,
        ..DispatchItem::default()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_shift_at_a_machine_that_reports_nothing_is_told_once_through_a_cut_line_and_a_power_cut() {
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let cable = Cable::to(coordinator.serve(&stop).await).await;
    let items = vec![item("lathe-3", "a"), item("lathe-3", "b"), item("mill-9", "c")];
    let list = DispatchList { plant_id: "plant".into(), revision: 5, items, ..Default::default() };
    coordinator.manner(|manner| manner.list = Some(list));
    let dir = tempfile::tempdir().unwrap();
    let mut shift = Shift::new(dir.path(), cable.address);
    coordinator.until("the list is kept", |durable| durable.kept == [5]).await;

    let (code, listed) = shift.say(&["list", "lathe-3"]);
    assert_eq!(code, 0, "{listed}");
    for words in
        ["plant: the time is", "list 5 received", "connected to", "lathe-3  unknown  (manual", "12 pcs"]
    {
        assert!(listed.contains(words), "{words}: {listed}");
    }
    let listed = shift.say(&["list"]).1;
    assert!(listed.contains("\nmill-9  unknown  (none, not in this agent's settings)\n    c/0"), "{listed}");
    let socket = dir.path().join("plant/console.sock");
    assert_eq!(std::fs::metadata(&socket).unwrap().permissions().mode() & 0o777, 0o660);

    cable.unplug(true);
    let told = [
        (&["start", "lathe-3", "a", "--setup", "--at", "-5m"][..], 0, "a/0 started; at = 20"),
        (&["start", "lathe-3"], 0, "a/0 is set up and producing"),
        (&["start", "lathe-3", "a"], 1, "a/0 is in progress; finish it first"),
        (&["pause", "lathe-3", "--good", "12"], 1, "good = 12: expected fewer than 12"),
        (&["start", "sim-1"], 1, "this machine is simulated"),
        (&["up", "lathe-4"], 1, "machine = \"lathe-4\": expected one of lathe-3, sim-1"),
        (&["count", "lathe-3", "4", "b/0"], 1, "operation = b/0: the operation in progress is a/0"),
        (&["count", "lathe-3", "13"], 1, "good = 13: expected at most 12"),
        (&["consent", "lathe-3", "--for", "5m"], 1, "the machine cannot be operated remotely"),
        (&["consent", "lathe-3", "--for", "soon"], 1, "expected a duration such as 10m"),
        (&["consent", "lathe-3", "a"], 1, "operation = a: expected BOOKING/OPERATION"),
        (&["withdraw", "lathe-3"], 1, "there is no consent to withdraw"),
        (&["finish", "lathe-3", "--at", "+5m"], 1, "at = "),
        (&["finish", "lathe-3", "--at", "late"], 1, "expected a time of day (14:30)"),
        (&["count", "lathe-3", "4"], 0, "4 good so far"),
    ];
    for (words, code, answer) in told {
        let said = shift.say(words);
        assert!(said.0 == code && said.1.contains(answer), "{words:?}: {said:?}");
    }
    shift.kill();
    let (code, said) = shift.say(&["list"]);
    assert_eq!(code, 69, "{said}");
    shift.start();
    let typed = "finish lathe-3 --good 11 --scrapped 1 --energy-wh 4200\n\
                 down lathe-3 \"the pump's seal\" --until +90m\n\nfly lathe-3\nup lathe-3\nquit\nup lathe-3\n";
    let (code, said) = shift.type_in(&[], typed);
    assert_eq!(code, 0, "{said}");
    for words in ["a/0 finished", "the machine is down", "unrecognized", "is available again"] {
        assert!(said.contains(words), "{words}: {said}");
    }
    for (typed, code) in [("fly lathe-3\n", 2), ("scrap lathe-3 'chatter\n", 2), ("help\n", 0)] {
        assert_eq!(shift.type_in(&[], typed).0, code, "{typed}");
    }
    let listed = shift.say(&["list", "lathe-3"]).1;
    let (_, behind) = listed.split_once("\n    b/0 ").unwrap_or_else(|| panic!("{listed}"));
    assert!(behind.contains("\n    a/0 ") && behind.contains("closed, not acknowledged yet"), "{listed}");
    cable.unplug(false);
    let up = |durable: &crate::support::Durable| {
        durable.applied.values().flatten().any(|event| matches!(event.what, Some(What::MachineUp(_))))
    };
    coordinator.until("the shift is told", up).await;

    let events: Vec<_> =
        coordinator.events().into_iter().filter(|event| event.machine_id == "lathe-3").collect();
    let words = events.iter().filter_map(|event| match event.what.as_ref()? {
        What::OperationStarted(started) => Some(format!("started {}", started.booking_id)),
        What::OperationProgress(progress) => Some(format!("progress {}", progress.pieces_good)),
        What::OperationFinished(done) => Some(format!(
            "finished {} and {} in {} min with {} Wh {}",
            done.pieces_good,
            done.pieces_scrapped,
            done.measured_s / 60,
            done.energy_wh,
            done.energy_measured
        )),
        What::MachineDown(down) => Some(format!("down: {}", down.reason)),
        What::MachineUp(_) => Some("up".to_owned()),
        What::StateChanged(changed) => Some(format!("{:?}", changed.state())),
        _ => None,
    });
    let expected = [
        "started a",
        "Setup",
        "Producing",
        "progress 4",
        "finished 11 and 1 in 5 min with 4200 Wh true",
        "Idle",
        "down: the pump's seal",
        "Blocked",
        "up",
        "Idle",
    ];
    assert_eq!(words.collect::<Vec<_>>(), expected, "{events:#?}");
    assert_eq!(coordinator.durable.lock().unwrap().wrongs, Vec::<String>::new());
}

fn start(operation: &str) -> ManualReport {
    ManualReport::Start { operation: operation.parse().ok(), setup: false, at_ms: None }
}

const FINISH: ManualReport =
    ManualReport::Finish { operation: None, good: None, scrapped: 0, energy_wh: None, at_ms: None };

/// Says to an adapter what happens at its machine, and looks whether it is told.
async fn shift_at(plant: Plant, what: &str) {
    let list = DispatchList {
        plant_id: "plant".into(),
        revision: 1,
        items: vec![item("m", "a")],
        ..Default::default()
    };
    plant.dispatch.keep(list, 0).await.unwrap();
    assert_eq!(plant.say("m", FINISH).await, Err(ReportError::NothingAtHand), "{what}");
    assert_eq!(plant.say("m", start("a/0")).await.unwrap(), "a/0 started", "{what}");
    assert_eq!(plant.report("m").operation.as_deref(), Some("a/0"), "{what}");
    let down = ManualReport::Down { reason: "crash".to_owned(), until_ms: None };
    assert_eq!(plant.say("m", down).await.unwrap(), "the machine is down", "{what}");
    assert_eq!(plant.say("m", ManualReport::Up).await.unwrap(), "the machine is available again", "{what}");
    assert_eq!(plant.say("m", FINISH).await.unwrap(), "a/0 finished: 12 good", "{what}");
    let events = plant.events().await;
    let finished = |event: &&AgentEvent| matches!(&event.what, Some(What::OperationFinished(done)) if done.pieces_good == 12);
    assert_eq!(events.iter().filter(finished).count(), 1, "{what}: {events:#?}");
    plant.stop().await;
}

/// A machine to which there is no line.
fn nowhere() -> mtconnect::Options {
    mtconnect::Options {
        url: "http://127.0.0.1:1".to_owned(),
        device: None,
        heartbeat_ms: 1_000,
        interval_ms: 50,
        time: Time::Source,
        signals: BTreeMap::new(),
        conditions: None,
        rules: Rules::default(),
        access: None,
        state_rules: StateRules::default(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_machine_that_is_down_and_not_seen_is_told_to_be_down_again_and_again() {
    let dir = tempfile::tempdir().unwrap();
    let client = mtconnect::client().unwrap();
    let options = mtconnect::Options { heartbeat_ms: 100, ..nowhere() };
    let plant = Plant::start(dir.path(), |mut shop, stop| {
        let now_ms = shop.clock.now_ms();
        // Ten hours a second.
        shop.clock = Clock::new(now_ms, now_ms, 36_000.0);
        mtconnect::run("m".to_owned(), options, client, shop, stop)
    });
    plant.say("m", ManualReport::Down { reason: "crash".to_owned(), until_ms: None }).await.unwrap();
    let down = |event: &&AgentEvent| matches!(event.what, Some(What::MachineDown(_)));
    plant.until("it is told three times", |events| events.iter().filter(down).count() >= 3).await;
    plant.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_adapter_takes_a_word_while_it_has_no_line_to_its_machine() {
    let dir = |name: &str| tempfile::Builder::new().prefix(name).tempdir().unwrap();
    let (rules, time) = (Rules::default(), Time::Source);
    let mtconnect_dir = dir("mtconnect");
    let client = mtconnect::client().unwrap();
    let plant = Plant::start(mtconnect_dir.path(), |shop, stop| {
        mtconnect::run("m".to_owned(), nowhere(), client, shop, stop)
    });
    shift_at(plant, "mtconnect").await;

    let opcua_dir = dir("opcua");
    let pki = Pki::open(&opcua_dir.path().join("opcua"), "plant").unwrap();
    let server = Server {
        url: "opc.tcp://127.0.0.1:1".to_owned(),
        security: Security::None,
        identity: Identity::Anonymous,
        interval: Duration::from_millis(50),
        channel_lifetime: CHANNEL_LIFETIME,
        allow_deprecated: false,
        user_certificate: None,
    };
    let options = opcua::MachineOptions {
        machine: None,
        time,
        signals: BTreeMap::new(),
        rules,
        state_rules: StateRules::default(),
    };
    let machines = vec![("m".to_owned(), options)];
    let plant = Plant::start(opcua_dir.path(), |shop, stop| opcua::run(server, machines, pki, shop, stop));
    shift_at(plant, "opcua").await;

    let sparkplug_dir = dir("sparkplug");
    let broker = sparkplug::Broker {
        host: "127.0.0.1".into(),
        port: 1,
        tls: None,
        identity: Identity::Anonymous,
        client_id: "millpool-plant".into(),
        keep_alive_s: KEEP_ALIVE_S,
    };
    let options = sparkplug::MachineOptions {
        address: None,
        time,
        signals: BTreeMap::new(),
        rules,
        state_rules: StateRules::default(),
        gateway: Gateway::default(),
        selection: Selection::default(),
    };
    let machines = vec![("m".to_owned(), options)];
    let plant = Plant::start(sparkplug_dir.path(), |shop, stop| sparkplug::run(broker, machines, shop, stop));
    shift_at(plant, "sparkplug").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_simulated_machine_says_that_it_heeds_nobody() {
    let dir = tempfile::tempdir().unwrap();
    let plant = Plant::start(dir.path(), |shop, stop| {
        simulated::run("m".to_owned(), simulated::Options::default(), shop, stop)
    });
    assert_eq!(plant.say("m", ManualReport::Up).await, Err(ReportError::Simulated));
    plant.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn own_orders_are_marked_and_reported_unless_they_are_assumed() {
    let own = |machine, booking, is_assumed| {
        let own = OwnItem {
            reference: "SO-7".into(),
            part: "法兰\u{1b}".into(),
            step_name: "精车".into(),
            is_assumed,
            ..OwnItem::default()
        };
        DispatchItem { own: Some(own), ..item(machine, booking) }
    };
    let (coordinator, stop, dir) =
        (Coordinator::new(), CancellationToken::new(), tempfile::tempdir().unwrap());
    let items =
        vec![own("lathe-3", "w000001", true), own("lathe-3", "w000002", false), own("saw", "w000003", false)];
    let list = DispatchList { plant_id: "plant".into(), revision: 5, items, ..Default::default() };
    coordinator.manner(|manner| manner.list = Some(list));
    let mut shift = Shift::new(dir.path(), coordinator.serve(&stop).await);
    coordinator.until("the list is kept", |durable| durable.kept == [5]).await;
    shift.kill();
    shift.start();

    let listed = shift.say(&["list"]).1;
    let counts = ["[own order / 自有订单] SO-7 法兰", "精车", "无需报工", "fault", "\u{1b}"]
        .map(|text| listed.matches(text).count());
    assert_eq!(counts, [3, 3, 1, 0, 0], "{listed}");
    let json: serde_json::Value = serde_json::from_str(&shift.say(&["list", "--json"]).1).unwrap();
    assert_eq!(json["own_orders"]["w000002/0"]["reference"], "SO-7");
    assert_eq!(shift.say(&["start", "lathe-3", "w000001"]).0, 1);
    assert!(shift.say(&["start", "lathe-3"]).1.contains("w000002/0 started"));
    let is_start = |event: &AgentEvent| matches!(&event.what, Some(What::OperationStarted(it)) if it.booking_id == "w000002");
    coordinator.until("the start", |durable| durable.applied.values().flatten().any(is_start)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_steps_are_shown_under_their_item() {
    use millpool_proto::v1::DispatchNotice::{DrawingRevised, FirstArticleRequired, NotAccepted};
    let noted = |booking, notices| DispatchItem { notices, ..item("lathe-3", booking) };
    let (coordinator, stop, dir) =
        (Coordinator::new(), CancellationToken::new(), tempfile::tempdir().unwrap());
    // 99 comes from a later release.
    let items = vec![
        noted("b000001", vec![DrawingRevised.into(), 99, FirstArticleRequired.into()]),
        noted("b000002", vec![]),
        noted("b000003", vec![NotAccepted.into()]),
    ];
    let list = DispatchList { plant_id: "plant".into(), revision: 5, items, ..Default::default() };
    coordinator.manner(|manner| manner.list = Some(list));
    let mut shift = Shift::new(dir.path(), coordinator.serve(&stop).await);
    coordinator.until("the list is kept", |durable| durable.kept == [5]).await;
    shift.kill();
    shift.start();

    let listed = shift.say(&["list", "lathe-3"]).1;
    let lines: Vec<_> =
        listed.lines().map(str::trim).skip_while(|line| !line.starts_with("b000001")).collect();
    let starts = [
        "b000001",
        "! the drawing has changed",
        "! first article needed",
        "b000002",
        "b000003",
        "! not accepted",
    ];
    assert_eq!(lines.len(), starts.len(), "{listed}");
    assert!(lines.iter().zip(starts).all(|(line, start)| line.starts_with(start)), "{listed}");
    let json: serde_json::Value = serde_json::from_str(&shift.say(&["list", "--json"]).1).unwrap();
    assert_eq!(json["notices"]["b000003/0"][0], "DISPATCH_NOTICE_NOT_ACCEPTED");
}
