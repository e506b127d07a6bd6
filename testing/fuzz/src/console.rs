//! Fuzz target for the console socket of a running agent.

use crate::folder;
use crate::plant::{ARRIVAL_MS, item};
use bytes::Bytes;
use jiff::tz::TimeZone;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::dispatch::Dispatch;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::health::Health;
use millpool_agent_core::manual;
use millpool_agent_core::manual_report::Named;
use millpool_agent_core::outbox::{self, Checkpoint, Entry, Outbox, OutboxError};
use millpool_agent_core::program::{Program, Sha256};
use millpool_agent_core::samples::Samples;
use millpool_agent_core::when::{self, Direction};
use millpool_agent_remote::consent::Rule;
use millpool_agent_remote::quarantine::{Part, Quarantine, Supply, Waiting};
use millpool_agent_remote::{self as remote, Line};
use millpool_agent_runtime::agent::ReportRouter;
use millpool_agent_runtime::console::{Answer, Question, SOCKET, serve, show};
use millpool_messages::Message;
use millpool_proto::v1::DispatchList;
use serde_json::json;
use std::cell::Cell;
use std::path::Path;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::UnixStream;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// The plant's one machine.
pub(crate) const MACHINE: &str = "m1";
/// Lines of an input that are asked.
const LINES_MAX: usize = 16;
/// Longer lines are not: the console takes one for several.
const LINE_BYTES_MAX: usize = 8 << 10;
/// What every program from afar says.
const CONTENT: &[u8] = b"G0 X1";
/// A program of the plant's own, by name and content. One of the same name waits in quarantine.
const OWN: (&str, &[u8]) = ("own.nc", b"G1 X2");

thread_local! {
    /// The plant's time, ms since the Unix epoch.
    static NOW_MS: Cell<i64> = const { Cell::new(0) };
}

/// What remote operation remembers, and then questions, a line each and ten minutes apart; an empty line is a day.
/// Every question is answered in time, only the plant's machine is acted for, and its own program stays as it is.
pub fn talk(input: &[u8]) {
    let folder = folder();
    let mut lines = input.split(|byte| *byte == b'\n').filter(|line| line.len() <= LINE_BYTES_MAX);
    let remembered = Bytes::copy_from_slice(lines.next().unwrap_or_default());
    NOW_MS.set(ARRIVAL_MS);
    crate::on_simulated_time(async {
        let stop = CancellationToken::new();
        let tasks = start(folder.path(), remembered, &stop).await;
        let socket = UnixStream::connect(folder.path().join(SOCKET)).await.expect("the console listens");
        let mut socket = BufReader::new(socket);
        for line in lines.take(LINES_MAX) {
            NOW_MS.set(NOW_MS.get() + if line.is_empty() { 86_400_000 } else { 600_000 });
            at_the_terminal(line);
            shown(&ask(&mut socket, line).await);
        }
        stop.cancel();
        tasks.join_all().await.into_iter().for_each(|ended| ended.expect("the plant works until it stops"));
    });
    assert_eq!(std::fs::read(folder.path().join("nc").join(OWN.0)).ok().as_deref(), Some(OWN.1));
}

async fn ask(socket: &mut BufReader<UnixStream>, line: &[u8]) -> Answer {
    socket.write_all(&[line, b"\n"].concat()).await.expect("the console hears");
    let mut said = String::new();
    socket.read_line(&mut said).await.expect("the console answers");
    let answer = serde_json::from_str(&said).expect("an answer");
    assert!(!matches!(answer, Answer::Late { .. }), "{answer:?}");
    if let Ok(
        Question::Say { machine, .. }
        | Question::Consent { machine, .. }
        | Question::Withdraw { machine, .. }
        | Question::Release { machine, .. }
        | Question::Discard { machine, .. },
    ) = serde_json::from_slice(line)
    {
        assert!(machine == MACHINE || matches!(answer, Answer::Refused { .. }), "{machine:?}: {answer:?}");
    }
    answer
}

/// The same line as what the terminal itself reads: an answer, a time, a span, an operation.
fn at_the_terminal(line: &[u8]) {
    let Ok(text) = std::str::from_utf8(line) else { return };
    drop(serde_json::from_str(text).map(|answer| shown(&answer)));
    drop([Direction::Past, Direction::Future].map(|to| when::told(text, NOW_MS.get(), &TimeZone::UTC, to)));
    drop(when::span_s(text));
    drop(text.parse::<Named>());
}

fn shown(answer: &Answer) {
    match answer {
        Answer::Listing(listing) => drop(show::listing(listing, None, &TimeZone::UTC)),
        Answer::Programs { waiting } => drop(show::programs(waiting, &TimeZone::UTC)),
        _ => {}
    }
}

/// A plant whose machine has work, is told of by hand, and takes programs from afar. An agent would allow that of an
/// OPC UA machine only, for which a key would have to be made with every input.
async fn start(dir: &Path, remembered: Bytes, stop: &CancellationToken) -> JoinSet<Result<(), OutboxError>> {
    let (environment, clock) = (crate::plant::environment(), Clock::default().read_by(|| NOW_MS.get()));
    let (health, ears) = (Health::new("p", "agent"), ReportRouter::default());
    health.machine(MACHINE, |report| report.adapter = "manual");
    let outbox = remembering(dir, remembered, &environment).await;
    let dispatch = Dispatch::open(dir, "p", &environment).expect("an empty folder");
    let items = vec![item(0), item(1)];
    let list = DispatchList {
        plant_id: "p".to_owned(),
        revision: 1,
        items,
        overtaken: Vec::new(),
        ..Default::default()
    };
    dispatch.keep(list, ARRIVAL_MS).await.expect("a list");
    let (programs, quarantine) = (dir.join("nc"), Quarantine::open(dir, &environment));
    std::fs::create_dir(&programs)
        .and_then(|()| std::fs::write(programs.join(OWN.0), OWN.1))
        .expect("a file");
    for name in ["far.nc", OWN.0] {
        put(&quarantine, name).await.expect("room in quarantine");
    }

    let mut tasks = JoinSet::new();
    let (shop, ways) = AdapterContext::open(clock, outbox.clone(), dispatch.watch(), health.clone());
    ears.add(&[MACHINE], &ways.words);
    let by_hand = manual::Options { progress_s: 900, power: None };
    tasks.spawn(manual::run(MACHINE.to_owned(), by_hand, shop, stop.clone()));
    // No bid reaches the machine: nobody is asked from afar.
    let bids = mpsc::channel(1).0;
    let rule = Rule { standing: Vec::new(), from_afar: false, programs: Some(programs) };
    let (to_remote, told) = mpsc::channel(1);
    let options = remote::run::Options {
        plant_id: "p".to_owned(),
        clock,
        outbox: outbox.clone(),
        kept: dispatch.watch(),
        line: watch::channel(Line::default()).1,
        hands: [(MACHINE.to_owned(), remote::run::MachineHandle { bids: bids.clone(), rule })].into(),
        ways: [(MACHINE.to_owned(), bids)].into(),
        quarantine: quarantine.clone(),
        supply: watch::channel(None).1,
        health: health.clone(),
        environment,
    };
    tasks.spawn(remote::run::run(options, told, stop.clone()));
    let (kept, outbox, samples) = (dispatch.watch(), outbox.status(), Samples::default());
    let plant = serve::Plant { clock, kept, health, outbox, ears, remote: to_remote, quarantine, samples };
    tokio::spawn(serve::serve(dir, plant, stop.clone()).expect("a socket"));
    // Everybody has begun.
    tokio::time::sleep(Duration::from_millis(1)).await;
    tasks
}

/// An outbox in which remote operation finds this.
async fn remembering(dir: &Path, state: Bytes, environment: &Environment) -> Outbox {
    let options = outbox::Options { dir: dir.join("outbox"), bytes_max: 64 << 20 };
    let outbox = outbox::open(&options, environment).expect("an empty folder");
    let mark = Some(Checkpoint { key: remote::run::MARK.to_owned(), state });
    outbox.append(Entry { events: Vec::new(), mark }).await.expect("room in the outbox");
    outbox
}

/// A program from afar.
pub(crate) fn program(name: &str) -> Program {
    Program { name: name.to_owned(), sha256: Sha256::of(CONTENT) }
}

/// Puts [`program`] into quarantine.
pub(crate) async fn put(quarantine: &Quarantine, name: &str) -> Result<Message, Message> {
    struct Whole;
    impl Supply for Whole {
        fn part(&self, _: u64, _: Sha256, _: u64) -> Part<'_> {
            Box::pin(async { Ok(Bytes::from_static(CONTENT)) })
        }
    }
    let about = Waiting {
        machine_id: MACHINE.to_owned(),
        program: program(name),
        bytes: CONTENT.len() as u64,
        job: "b000042/0".to_owned(),
        holder: "bo".to_owned(),
        since_ms: ARRIVAL_MS,
    };
    quarantine.put(&Whole, (7, 1), about).await
}

/// A shift's work, a day of trouble, programs and consents, and what is typed at a terminal.
pub fn talks() -> Vec<Vec<u8>> {
    let say = |word| json!({"ask": "say", "machine": MACHINE, "word": word, "by": "li"});
    let about = |ask, name| json!({"ask": ask, "machine": MACHINE, "program": program(name), "by": "li"});
    let (list, first) = (json!({"ask": "list"}), json!({"booking_id": "b000042", "operation": 0}));
    let (soon_ms, later_ms) = (ARRIVAL_MS + 60_000, ARRIVAL_MS + 7_200_000);
    let shift = vec![
        say(json!({"word": "start", "operation": first, "setup": true, "at_ms": soon_ms})),
        say(json!({"word": "start", "setup": false})),
        say(json!({"word": "count", "operation": first, "good": 1, "end_ms": later_ms})),
        list.clone(),
        say(json!({"word": "finish", "good": 2, "scrapped": 1, "energy_wh": 900, "at_ms": soon_ms})),
    ];
    let trouble = vec![
        say(json!({"word": "start", "setup": false, "at_ms": soon_ms})),
        say(json!({"word": "down", "reason": "coolant", "until_ms": later_ms})),
        say(json!({"word": "up"})),
        say(json!({"word": "scrap", "operation": first, "reason": "a crack", "at_ms": soon_ms})),
        json!({"ask": "samples", "machine": MACHINE, "signal": "load", "from_ms": 0, "until_ms": 1, "rows": true}),
    ];
    let from_afar = vec![
        json!({"ask": "programs"}),
        about("release", "far.nc"),
        about("release", OWN.0),
        about("discard", OWN.0),
        json!({"ask": "consent", "machine": MACHINE, "operation": first, "for_s": 600, "by": "li"}),
        json!({"ask": "withdraw", "machine": MACHINE, "by": "li"}),
        list,
    ];
    let remembered = json!({
        "guard": {"machines": {MACHINE: {"epoch": 7, "nonces": [1, 2]}}},
        "pending": [[7, 2, MACHINE]],
        "granted": [{"machine_id": MACHINE, "job": "b000042/0", "epoch": 7, "nonce": 2, "holder": "bo"}],
        "withdrawn": [MACHINE],
        "rests": [{"machine_id": MACHINE, "job": "b000042/0", "on": program("far.nc"), "open": []}],
        "stored": [[MACHINE, "b000042/0"]],
    });
    let talk =
        |lines: Vec<_>| lines.iter().fold(remembered.to_string(), |all, line| format!("{all}\n{line}"));
    let typed = "{}\n14:30\n+1h30m\n-10m\n\n2020-01-01T08:00:00+08:00\nb000042/1".to_owned();
    [talk(shift), talk(trouble), talk(from_afar), typed].map(Into::into).into()
}

#[test]
fn the_seeds_are_understood_and_what_they_ask_is_done() {
    let refused = |talk: &Vec<u8>| {
        let (folder, stop) = (folder(), CancellationToken::new());
        let mut lines = talk.split(|byte| *byte == b'\n');
        NOW_MS.set(ARRIVAL_MS + 600_000);
        crate::on_simulated_time(async {
            let _tasks = start(folder.path(), lines.next().unwrap().to_vec().into(), &stop).await;
            let mut socket = BufReader::new(UnixStream::connect(folder.path().join(SOCKET)).await.unwrap());
            let mut refused = Vec::new();
            for (number, line) in lines.enumerate() {
                if matches!(ask(&mut socket, line).await, Answer::Refused { .. }) {
                    refused.push(number);
                }
            }
            refused
        })
    };
    // No samples are kept here, and the plant's own program is not replaced.
    assert_eq!(talks()[..3].iter().map(refused).collect::<Vec<_>>(), [vec![], vec![4], vec![2]]);
}
