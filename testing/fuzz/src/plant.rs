//! Fuzz targets for the agent's remote commands, outbox, dispatch list, samples and settings.

use crate::{Parts, folder, put_bytes, seal};
use bytes::Bytes;
use futures::FutureExt as _;
use millpool_agent_core::dispatch::Dispatch;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::outbox::log::Log;
use millpool_agent_core::outbox::record::{Checkpoint, Entry};
use millpool_agent_core::samples::run::{self, Run};
use millpool_agent_core::samples::{Quality, Signal, Unit, Value};
use millpool_agent_remote::{Action, CommandRequest};
use millpool_agent_runtime::config::{File, Overrides, resolve};
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{
    AgentEvent, DispatchItem, DispatchList, MachineState, RemoteAsked, RemoteCommand, RemoteSession,
    StateChanged,
};
use prost::Message as _;
use std::sync::Arc;

/// A configuration with a bit of everything.
pub(crate) const CONFIG: &str = include_str!("../../../node-agent/tests/data/good.toml");

/// When what is read arrives, ms since the Unix epoch.
pub(crate) const ARRIVAL_MS: i64 = 1_577_836_900_000;

/// An agent's ground without threads, and without coordinators.
pub(crate) fn environment() -> Environment {
    Environment::Simulation { seed: 0, dial: Arc::new(|_| unreachable!("nobody is called")) }
}

/// A remote command as it comes: what is understood names a job of its own booking, and a file in no other folder.
pub fn remote(input: &[u8]) {
    let Ok(asked) = RemoteAsked::decode(input) else { return };
    let booking = asked.session.as_ref().map(|session| session.booking_id.clone()).unwrap_or_default();
    let Some(asked) = CommandRequest::read(asked, |_| None) else { return };
    assert!(asked.job().starts_with(&booking), "{asked:?}");
    assert_eq!(asked.deadline(), None, "nobody knows how old it is");
    if let Action::Put(program, _) | Action::Release(program) | Action::Discard(program) = &asked.act {
        let path = std::path::Path::new("/nc").join(&program.name);
        assert_eq!(path.parent(), Some(std::path::Path::new("/nc")), "{asked:?}");
        assert!(!program.name.starts_with('.'), "{asked:?}");
    }
}

/// Every verb, with all that may go with it.
pub fn commands() -> Vec<Vec<u8>> {
    let session = RemoteSession {
        epoch: 7,
        machine_id: "m".to_owned(),
        booking_id: "b000042".to_owned(),
        operation: 1,
        holder: "bo".to_owned(),
        closes_at_s: ARRIVAL_MS / 1000,
    };
    let command = |verb: i32| RemoteCommand {
        nonce: 3,
        verb,
        by: "buyer:bo".to_owned(),
        asked_at_s: ARRIVAL_MS / 1000,
        valid_s: 5,
        program: "bracket.nc".to_owned(),
        program_sha256: "0f".repeat(32),
        program_bytes: 4096,
        consent_s: 600,
        ..RemoteCommand::default()
    };
    let asked =
        |verb| RemoteAsked { session: Some(session.clone()), command: Some(command(verb)), echo_ms: 1 };
    (0..=16).map(|verb| asked(verb).encode_to_vec()).collect()
}

fn events() -> Vec<Entry> {
    let event = |seq: u64| AgentEvent {
        seq,
        machine_id: "m1".to_owned(),
        at_ms: ARRIVAL_MS,
        what: Some(What::StateChanged(StateChanged::default())),
    };
    let mark = Checkpoint { key: "m1".to_owned(), state: Bytes::from_static(b"here") };
    (1..4).map(|seq| Entry { events: vec![event(seq)], mark: Some(mark.clone()) }).collect()
}

/// Segments of an outbox, with checksums that fit or as they are: it is opened, or it is told what is wrong with it; and
/// what was opened takes more.
pub fn outbox(input: &[u8]) {
    let folder = folder();
    let mut parts = Parts(input);
    let is_sealed = parts.byte() == 0;
    for number in 1..4 {
        if !parts.is_over() {
            let segment = folder.path().join(format!("segment-{number:010}"));
            let bytes = parts.bytes();
            let bytes = if is_sealed { seal::segment(bytes) } else { bytes.to_vec() };
            std::fs::write(segment, bytes).expect("a file in a folder of our own");
        }
    }
    let new_id = || "new".to_owned();
    let Ok(mut log) = Log::open(folder.path(), new_id) else { return };
    let before = log.last_seq();
    let read = log.read(log.first_seq(), 1000);
    // What it has read when it was opened it can read again.
    read.expect("what was opened can be read");
    if log.commit(events()).is_ok() {
        let (id, last) = (log.outbox_id().to_owned(), log.last_seq());
        drop(log);
        let again = Log::open(folder.path(), new_id).expect("what was written can be opened");
        assert_eq!((again.outbox_id(), again.last_seq()), (id.as_str(), last));
        assert!(last >= before);
    }
}

/// An outbox with some events, and an empty one.
pub fn segments() -> Vec<Vec<u8>> {
    let folder = folder();
    let mut log = Log::open(folder.path(), || "seed".to_owned()).expect("an empty folder");
    log.commit(events()).expect("some events");
    drop(log);
    let mut input = vec![0];
    let segment = std::fs::read(folder.path().join("segment-0000000001")).expect("the first segment");
    put_bytes(&mut input, &segment);
    vec![input, Vec::new()]
}

/// The file of a dispatch list, and a list that comes: what was kept is there after a restart, all of it one list.
pub fn dispatch(input: &[u8]) {
    let folder = folder();
    let environment = environment();
    let mut parts = Parts(input);
    std::fs::write(folder.path().join("dispatch-list"), parts.bytes())
        .expect("a file in a folder of our own");
    let mut list = DispatchList::decode(parts.0).unwrap_or_default();
    let open =
        || Dispatch::open(folder.path(), &list.plant_id, &environment).expect("what is damaged is put aside");
    let kept = open().keep(list.clone(), ARRIVAL_MS).now_or_never().expect("nothing is waited for");
    if kept.is_ok() {
        list.items.append(&mut list.overtaken);
        assert_eq!(open().watch().borrow().list.as_ref(), Some(&list), "another list after a restart");
    }
}

/// An operation on a list.
pub(crate) fn item(operation: u32) -> DispatchItem {
    DispatchItem {
        quantity: 3,
        run_s: 3600,
        machine_id: "m1".to_owned(),
        booking_id: "b000042".to_owned(),
        operation,
        start_s: ARRIVAL_MS / 1000,
        end_s: ARRIVAL_MS / 1000 + 3600,
        ..DispatchItem::default()
    }
}

/// A list of two, and none.
pub fn lists() -> Vec<Vec<u8>> {
    let list = DispatchList {
        plant_id: "p".to_owned(),
        revision: 7,
        items: vec![item(0)],
        overtaken: vec![item(1)],
        ..Default::default()
    };
    let mut input = Vec::new();
    put_bytes(&mut input, b"no list");
    input.extend(list.encode_to_vec());
    vec![input, Vec::new()]
}

/// An entry of the samples' store: what can be read is the same after it was written and read again.
pub fn samples(input: &[u8]) {
    let mut parts = Parts(input);
    let Ok(begins_ms) = run::begins_ms(parts.bytes()) else { return };
    let Ok(read) = Run::decode(begins_ms, parts.0) else { return };
    let first_ms = read.samples.first().map_or(begins_ms, |(at_ms, _)| *at_ms);
    assert_eq!(Run::decode(first_ms, &read.encode()).as_ref(), Ok(&read));
}

/// Entries with numbers of every kind, and with states.
pub fn runs() -> Vec<Vec<u8>> {
    let run = |signal: Signal, unit: Unit, values: &[Value]| {
        let samples = (0..).map(|n| ARRIVAL_MS + 250 * n).zip(values.iter().copied()).collect();
        let mut input = Vec::new();
        put_bytes(&mut input, &run::key("m1", signal, ARRIVAL_MS, 0));
        input.extend(Run { unit, quality: Some(Quality::Measured), samples }.encode());
        input
    };
    let power = [Value::Number(4200.5), Value::Number(4199.125), Value::Gap, Value::Number(1.0 / 3.0)];
    vec![
        run(Signal::Power, Unit::Watt, &power),
        run(
            Signal::State,
            Unit::None,
            &[Value::State(MachineState::Producing), Value::State(MachineState::Idle)],
        ),
    ]
}

/// A configuration: all that is wrong is told.
pub fn config(input: &[u8]) {
    let text = String::from_utf8_lossy(input);
    drop(millpool_agent_runtime::join::read_token(&format!("{}{text}", millpool_proto::JOIN_TOKEN_PREFIX)));
    if let Ok(file) = toml::from_str::<File>(&text) {
        drop(resolve(file, &Overrides::default()));
    }
}

/// Configurations that have all tables among them.
pub fn configs() -> Vec<Vec<u8>> {
    let configs = [
        CONFIG,
        include_str!("../../../node-agent/examples/mtconnect.toml"),
        include_str!("../../../node-agent/examples/opcua.toml"),
        include_str!("../../../node-agent/examples/modbus.toml"),
        include_str!("../seeds/every-setting.toml"),
    ];
    for config in configs {
        toml::from_str::<File>(config).expect("settings that there are");
    }
    configs.map(Into::into).into()
}
