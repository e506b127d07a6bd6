//! Tests of the fault reports that the session sends to the coordinator.

use crate::support::{Cable, Coordinator, Durable, numbered, session};
use millpool_agent_core::environment::Environment;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::health::Health;
use millpool_agent_core::outbox;
use millpool_agent_core::outbox::{BYTES_MAX_LEAST, Outbox};
use millpool_messages::Message;
use millpool_proto::v1::AgentFault;
use std::time::Duration;
use tempfile::TempDir;
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::Code;

/// A session that is connected to a fake coordinator.
struct Rig {
    coordinator: Coordinator,
    cable: Cable,
    outbox: Outbox,
    health: Health,
    _stop: DropGuard,
    _dir: TempDir,
}

impl Rig {
    async fn start(coordinator: Coordinator) -> Self {
        let (dir, stop) = (tempfile::tempdir().unwrap(), CancellationToken::new());
        let cable = Cable::to(coordinator.serve(&stop).await).await;
        let options = outbox::Options { dir: dir.path().join("outbox"), bytes_max: BYTES_MAX_LEAST };
        let outbox = outbox::open(&options, &Environment::Machine).unwrap();
        let (mut session, health, _) = session(dir.path(), &outbox, &[cable.address]);
        // These tests count connections, so a busy computer must not cause a reconnection.
        session.options.timing.silence = Duration::from_secs(60);
        tokio::spawn(session.run(None, stop.clone()));
        Self { coordinator, cable, outbox, health, _stop: stop.drop_guard(), _dir: dir }
    }

    fn set_faults(&self, machine: &str, faults: Vec<Fault>) {
        self.health.machine(machine, |report| report.set_faults(machine, faults));
    }

    /// The number of reports and of connections so far.
    fn counts(&self) -> (usize, usize) {
        let durable = self.coordinator.durable.lock().unwrap();
        (durable.fault_reports.len(), durable.hellos.len())
    }

    async fn until_reports(&self, count: usize) {
        self.coordinator.until("fault reports", |durable| durable.fault_reports.len() >= count).await;
    }

    /// Waits for twice the interval at which a report would be repeated.
    async fn wait_out_two_repeats(&self) {
        let before = self.coordinator.durable.lock().unwrap().heartbeats;
        self.coordinator.until("heartbeats", |durable| durable.heartbeats >= before + 8).await;
    }

    async fn deliver_an_event(&self) {
        let before = self.coordinator.events().len();
        self.outbox.append(numbered(1)).await.unwrap();
        let applied = |durable: &Durable| durable.applied.values().map(Vec::len).sum::<usize>();
        self.coordinator.until("the event", |durable| applied(durable) > before).await;
    }
}

fn last(durable: &Durable) -> Option<&[AgentFault]> {
    durable.fault_reports.last().map(|report| report.faults.as_slice())
}

fn fault(code: &str) -> Fault {
    Fault::new(code, Message::verbatim("what is wrong"), Message::verbatim("what to do"))
}

#[tokio::test]
async fn faults_are_reported_on_connecting_on_change_and_repeatedly_while_there_are_any() {
    let rig = Rig::start(Coordinator::new()).await;
    rig.coordinator.until("an empty report", |durable| last(durable).is_some_and(<[_]>::is_empty)).await;
    rig.set_faults("lathe", vec![fault("no_connection")]);
    let expected = [AgentFault {
        typed_message: None,
        typed_remedy: None,
        machine_id: "lathe".into(),
        code: "no_connection".into(),
        message: "what is wrong".into(),
        remedy: "what to do".into(),
    }];
    rig.coordinator.until("the fault", |durable| last(durable) == Some(expected.as_slice())).await;
    rig.until_reports(rig.counts().0 + 2).await;
    assert_eq!(last(&rig.coordinator.durable.lock().unwrap()), Some(expected.as_slice()));

    rig.set_faults("lathe", Vec::new());
    rig.coordinator.until("the fault is gone", |durable| last(durable).is_some_and(<[_]>::is_empty)).await;
    let (reports, _) = rig.counts();
    rig.wait_out_two_repeats().await;
    assert_eq!(rig.counts(), (reports, 1), "an empty list is not repeated");

    rig.cable.cut();
    rig.until_reports(reports + 1).await;
    assert_eq!(rig.counts().1, 2, "a new connection reports again");
    let durable = rig.coordinator.durable.lock().unwrap();
    assert!(durable.fault_reports.iter().all(|report| report.plant_id == "plant"));
}

#[tokio::test]
async fn the_plants_own_faults_come_first_and_a_report_keeps_to_the_limits() {
    let rig = Rig::start(Coordinator::new()).await;
    let long = Fault::new("mapping", Message::verbatim("轴".repeat(600)), Message::verbatim("remedy"));
    (0..250).for_each(|number| rig.set_faults(&format!("m{number:03}"), vec![long.clone()]));
    rig.health.add_fault(fault("quarantine_unreadable"));
    let has_faults = |durable: &Durable| last(durable).is_some_and(|faults| !faults.is_empty());
    rig.coordinator.until("the faults", has_faults).await;
    let durable = rig.coordinator.durable.lock().unwrap();
    let faults = last(&durable).unwrap();
    assert_eq!(faults.len(), 200);
    assert_eq!((faults[0].machine_id.as_str(), faults[0].code.as_str()), ("", "quarantine_unreadable"));
    assert_eq!((faults[1].machine_id.as_str(), &faults[1].message), ("m000", &"轴".repeat(500)));
}

#[tokio::test]
async fn a_report_that_fails_or_stalls_is_retried_and_leaves_the_stream_alone() {
    for stalls in [false, true] {
        let coordinator = Coordinator::new();
        coordinator.manner(|manner| {
            (manner.fails_fault_reports, manner.stalls_fault_reports) = (Some(Code::Unavailable), stalls);
        });
        let rig = Rig::start(coordinator).await;
        rig.until_reports(1).await;
        rig.deliver_an_event().await;
        rig.until_reports(2).await;
        assert_eq!(rig.counts().1, 1, "stalls: {stalls}");
    }
}
