//! Tests of the MTConnect adapter against the replay server and against faulty servers.

mod conformance;

use crate::support::day::{Day, SHOP, ms};
use crate::support::plant::Plant;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::dispatch::Dispatch;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::event::Time;
use millpool_agent_core::health::MachineReport;
use millpool_agent_core::history::Rules;
use millpool_agent_core::manual_report::{ManualReport, ReportError};
use millpool_agent_core::mapping::SignalFile;
use millpool_agent_core::state_rules::StateRules;
use millpool_agent_mtconnect as mtconnect;
use millpool_agent_mtconnect::{Options, Signal, document, signals};
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{AgentEvent, DispatchItem, DispatchList, MachineState, OperationFinished};
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

fn options(address: SocketAddr, device: &str) -> Options {
    Options {
        url: format!("http://{address}"),
        device: Some(device.to_owned()),
        heartbeat_ms: 250,
        interval_ms: 5,
        time: Time::Source,
        signals: BTreeMap::new(),
        conditions: None,
        rules: Rules::default(),
        access: None,
        state_rules: StateRules::default(),
    }
}

/// An adapter whose clock suits our own recording.
fn plant(dir: &Path, options: Options) -> Plant {
    plant_at(dir, options, Day::own().clock())
}

fn plant_at(dir: &Path, options: Options, clock: Clock) -> Plant {
    let client = mtconnect::client().unwrap();
    Plant::start(dir, |mut shop, stop| {
        shop.clock = clock;
        mtconnect::run("m".to_owned(), options, client, shop, stop)
    })
}

/// (from, state), stretches without length left out.
type Stretches = Vec<(i64, MachineState)>;

fn stretches(changes: impl Iterator<Item = (i64, MachineState)>) -> Stretches {
    let mut stretches: Stretches = Vec::new();
    for (at_ms, state) in changes {
        if stretches.last().is_some_and(|(from_ms, _)| *from_ms == at_ms) {
            stretches.pop();
        }
        if stretches.last().is_none_or(|(_, last)| *last != state) {
            stretches.push((at_ms, state));
        }
    }
    stretches
}

fn told(events: &[AgentEvent]) -> Stretches {
    stretches(events.iter().filter_map(|event| match &event.what {
        Some(What::StateChanged(changed)) => Some((event.at_ms, changed.state())),
        _ => None,
    }))
}

/// The state as shopfloor practice has it, from names as they stand in the recording; written anew here, so
/// that the adapter is not compared with itself.
fn state_of(values: &BTreeMap<String, String>, faults: bool) -> MachineState {
    let value = |name: &str| values.get(name).map_or("UNAVAILABLE", String::as_str);
    let execution = value("execution");
    if value("avail") == "UNAVAILABLE" {
        MachineState::Unknown
    } else if value("power") == "OFF" {
        MachineState::Off
    } else if execution == "UNAVAILABLE" {
        MachineState::Unknown
    } else if value("estop") == "TRIGGERED" || faults {
        MachineState::Blocked
    } else {
        match execution {
            "ACTIVE" if value("mode") == "AUTOMATIC" => MachineState::Producing,
            "ACTIVE" if value("mode") == "UNAVAILABLE" => MachineState::Unknown,
            "ACTIVE" => MachineState::Setup,
            "INTERRUPTED" | "FEED_HOLD" | "PROGRAM_STOPPED" | "OPTIONAL_STOP" => MachineState::Held,
            "READY" | "STOPPED" | "PROGRAM_COMPLETED" => MachineState::Idle,
            other => panic!("{other}"),
        }
    }
}

/// The state changes of a recording, straight from its lines.
fn recorded(shdr: &str, conditions: &[&str]) -> Stretches {
    let mut values = BTreeMap::new();
    let mut standing: BTreeSet<(String, String)> = BTreeSet::new();
    let mut changes = Vec::new();
    let lines: Vec<_> = shdr.lines().collect();
    for (at, line) in lines.iter().enumerate() {
        let fields: Vec<_> = line.split('|').collect();
        if conditions.contains(&fields[1]) {
            let (level, code) = (fields[2].to_ascii_lowercase(), fields[3]);
            if level == "fault" {
                standing.insert((fields[1].to_owned(), code.to_owned()));
            } else if code.is_empty() {
                standing.retain(|(item, _)| item != fields[1]);
            } else {
                standing.remove(&(fields[1].to_owned(), code.to_owned()));
            }
        } else {
            for &[name, value] in fields[1..].as_chunks::<2>().0 {
                values.insert(name.to_owned(), value.to_owned());
            }
        }
        let instant = ms(fields[0]);
        let more = lines.get(at + 1).is_some_and(|next| ms(next.split('|').next().unwrap()) == instant);
        if !more {
            changes.push((instant, state_of(&values, !standing.is_empty())));
        }
    }
    stretches(changes.into_iter())
}

/// Both from the first instant that both know, and the first stretch's beginning left out: the adapter
/// begins with a current document, which is as old as it is.
fn assert_same(told: &Stretches, expected: &Stretches, what: &str) {
    let from_ms = told[1].0;
    let told: Vec<_> = told.iter().filter(|(at_ms, _)| *at_ms >= from_ms).collect();
    let expected: Vec<_> = expected.iter().filter(|(at_ms, _)| *at_ms >= from_ms).collect();
    for (at, (told, expected)) in told.iter().zip(&expected).enumerate() {
        assert_eq!(told, expected, "{what}: change {at}");
    }
    assert_eq!(told.len(), expected.len(), "{what}");
    println!("{what}: {} state changes are the same", told.len());
}

/// Plays a whole day to the adapter. Returns its events and its last health report.
async fn play(day: &Day, speed: f64, adjust: impl FnOnce(&mut Options)) -> (Vec<AgentEvent>, MachineReport) {
    let served = day.serve(|replay| replay.speed = speed).await;
    let dir = tempfile::tempdir().unwrap();
    // On a busy computer, half a second without a document is not a gap.
    let mut patient = Options { heartbeat_ms: 2_000, ..options(served.address, day.device) };
    adjust(&mut patient);
    let plant = plant_at(dir.path(), patient, day.clock());
    plant.until("the first document", |events| !events.is_empty()).await;
    served.replay.feed().await;
    let events = plant.settled().await;
    let report = plant.report("m");
    assert_eq!(report.adapter_state, "streaming", "{report:?}");
    plant.stop().await;
    served.serving.abort();
    (events, report)
}

async fn check_states_against_lines(day: &Day) {
    let (events, _) = play(day, 20_000.0, |_| {}).await;
    let told_states = told(&events);
    assert_same(&told_states, &recorded(&day.shdr, day.conditions), day.device);
    assert!(told_states.iter().any(|(_, state)| *state == MachineState::Blocked), "the day has a fault");
    assert_eq!(gaps(&events), Vec::<String>::new(), "nothing was missed");
    let unknown = told_states[1..].windows(2).filter(|pair| pair[0].1 == MachineState::Unknown);
    let reported = events.iter().filter_map(|event| match &event.what {
        Some(What::EvidenceGap(gap)) => Some((gap.from_ms, gap.until_ms)),
        _ => None,
    });
    assert_eq!(reported.collect::<Vec<_>>(), unknown.map(|pair| (pair[0].0, pair[1].0)).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_recorded_day_gives_the_states_that_its_lines_give() {
    check_states_against_lines(&Day::own()).await;
}

/// Plays a day with one operation due at `start` and another ten hours later. Returns when the first one started, when it
/// finished, and its result.
async fn play_operation(day: &Day, start: &str, run_s: u32, quantity: u32) -> (i64, i64, OperationFinished) {
    let served = day.serve(|replay| replay.speed = 5_000.0).await;
    let dir = tempfile::tempdir().unwrap();
    let start = ms(start) / 1000;
    let item = |booking: &str, start_s, run_s| DispatchItem {
        machine_id: "m".into(),
        booking_id: booking.into(),
        start_s,
        end_s: start_s + i64::from(run_s),
        run_s,
        quantity,
        ..DispatchItem::default()
    };
    let items = vec![item("later", start + 36_000, 600), item("now", start, run_s)];
    let list = DispatchList { plant_id: "plant".into(), revision: 1, items, ..Default::default() };
    Dispatch::open(dir.path(), "plant", &Environment::Machine).unwrap().keep(list, 0).await.unwrap();
    let patient = Options { heartbeat_ms: 2_000, ..options(served.address, day.device) };
    let plant = plant_at(dir.path(), patient, day.clock());
    plant.until("the first document", |events| !events.is_empty()).await;
    served.replay.feed().await;
    // The replay server's clock keeps running after the recording, so an operation can also end with a rest.
    let is_finished = |event: &AgentEvent| matches!(event.what, Some(What::OperationFinished(_)));
    let events = plant.until("finished", |events| events.iter().any(is_finished)).await;
    assert_eq!(plant.dispatch.revision(), 1);
    plant.stop().await;
    served.serving.abort();
    let (mut started, mut finished) = (Vec::new(), Vec::new());
    for event in events {
        match event.what {
            Some(What::OperationStarted(start)) => started.push((event.at_ms, start.booking_id)),
            Some(What::OperationFinished(done)) => finished.push((event.at_ms, done)),
            _ => {}
        }
    }
    match (&started[..], &finished[..]) {
        ([(from_ms, booking)], [(until_ms, done)]) if booking == "now" && done.booking_id == "now" => {
            (*from_ms, *until_ms, done.clone())
        }
        other => panic!("{other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn activity_is_bound_to_the_due_operation() {
    let (from_ms, until_ms, done) = play_operation(&Day::own(), "2026-11-23T06:28:00Z", 9_000, 10).await;
    // From the first ACTIVE in automatic mode to the tenth piece. A feed hold and a drop-out do not end the job.
    assert_eq!((from_ms, until_ms), (ms("2026-11-23T06:30:00Z"), ms("2026-11-23T08:58:00.250Z")));
    assert_eq!((done.pieces_good, done.measured_s, done.energy_measured), (10, 8_880, false));
    assert!(done.energy_wh > 1_000, "{done:?}");
}

/// A clock that was never set, say.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_clock_that_is_years_behind_is_not_believed() {
    let in_2016 = ms("2016-01-01T00:00:00Z");
    let served = Day::own().serve(|replay| replay.start_at_ms = Some(in_2016)).await;
    let (dir, began_ms) = (tempfile::tempdir().unwrap(), Clock::default().now_ms());
    let plant = plant_at(dir.path(), options(served.address, "mill"), Clock::default());
    let events = plant.until("the first document", |events| !events.is_empty()).await;
    assert!(events.iter().all(|event| event.at_ms >= began_ms), "{events:#?}");
    plant.stop().await;
    served.serving.abort();
}

/// The reasons of gaps in the connection, as opposed to periods in which the recording is UNAVAILABLE.
fn gaps(events: &[AgentEvent]) -> Vec<String> {
    let each = events.iter().filter_map(|event| match &event.what {
        Some(What::EvidenceGap(gap)) if !gap.reason.contains("unreadable") => Some(gap.reason.clone()),
        _ => None,
    });
    each.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_instance_is_probed_again_and_leaves_a_gap() {
    let served = Day::own().serve(|replay| replay.speed = 1_500.0).await;
    let dir = tempfile::tempdir().unwrap();
    let plant = plant(dir.path(), options(served.address, "mill"));
    let feeding = tokio::spawn({
        let replay = served.replay.clone();
        async move { replay.feed().await }
    });
    plant.until("some states", |events| told(events).len() > 5).await;
    served.replay.restart();
    plant.until("a gap", |events| gaps(events).iter().any(|why| why.contains("restarted"))).await;
    let before = plant.events().await.len();
    plant.until("more states", |events| events.len() > before + 3).await;
    feeding.abort();
    plant.stop().await;
    served.serving.abort();
}

/// Stops the adapter after some state changes, and starts it again. `small_buffer` is less than the rest of the day.
async fn check_absence(day: &Day, speed: f64, small_buffer: usize) {
    for (buffer, out_of_range) in [(100_000, false), (small_buffer, true)] {
        let served = day.serve(|replay| (replay.speed, replay.buffer) = (speed, buffer)).await;
        let dir = tempfile::tempdir().unwrap();
        let patient = Options { heartbeat_ms: 2_000, ..options(served.address, day.device) };
        let first = plant_at(dir.path(), patient.clone(), day.clock());
        first.until("the first document", |events| !events.is_empty()).await;
        let replay = served.replay.clone();
        let feeding = tokio::spawn(async move { replay.feed().await });
        first.until("some states", |events| told(events).len() > 8).await;
        first.stop().await;
        // The agent is away while the machine goes on.
        tokio::time::sleep(Duration::from_millis(1200)).await;
        while out_of_range && !served.replay.is_over() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        let again = plant_at(dir.path(), patient, day.clock());
        feeding.await.unwrap();
        again.until("a gap", |events| !gaps(events).is_empty()).await;
        let events = again.settled().await;
        let reasons = gaps(&events);
        assert!(reasons.iter().all(|why| why.contains("OUT_OF_RANGE") == out_of_range), "{reasons:?}");
        if !out_of_range {
            assert_eq!(reasons.len(), 1, "{reasons:?}");
            assert_same(&told(&events), &recorded(&day.shdr, day.conditions), "with an absence");
        }
        again.stop().await;
        served.serving.abort();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn away_too_long_is_out_of_range_and_leaves_a_gap_while_a_short_absence_is_made_up() {
    check_absence(&Day::own(), 5_000.0, 40).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cut_line_makes_the_state_unknown_and_leaves_a_gap_when_it_is_back() {
    let served = Day::own().serve(|replay| replay.speed = 500.0).await;
    let dir = tempfile::tempdir().unwrap();
    let plant = plant(dir.path(), Options { heartbeat_ms: 100, ..options(served.address, "mill") });
    let replay = served.replay.clone();
    let feeding = tokio::spawn(async move { replay.feed().await });
    plant
        .until("a state", |events| told(events).iter().any(|(_, state)| *state != MachineState::Unknown))
        .await;
    assert_eq!(
        plant.say("m", ManualReport::Up).await,
        Err(ReportError::NotDown),
        "a word is heard while a stream is read"
    );
    // The server dies, with its connections.
    served.serving.abort();
    let _ = served.serving.await;
    served.replay.restart();
    let is_lost = |plant: &Plant| plant.health.report().machines["m"].adapter_state != "streaming";
    while !is_lost(&plant) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    plant
        .until("unknown", |events| {
            told(events).last().is_some_and(|(_, state)| *state == MachineState::Unknown)
        })
        .await;
    let listener = TcpListener::bind(served.address).await.unwrap();
    let router = served.replay.router();
    let serving = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    plant.until("a gap", |events| !gaps(events).is_empty()).await;
    plant
        .until("a state again", |events| {
            told(events).last().is_some_and(|(_, state)| *state != MachineState::Unknown)
        })
        .await;
    feeding.abort();
    plant.stop().await;
    serving.abort();
}

/// What a server does to whoever connects.
#[derive(Clone, Copy, Debug)]
enum Manner {
    Closes,
    Garbage,
    NotXml,
    HugeHead,
    HugeBody,
    CutsMidway,
    Endless,
    NeverAnswers,
    WrongXml,
    HugePart,
    Drips,
}

/// A server that answers `probe` and `current` well where that is what it takes to get to the stream, and
/// the rest in its manner.
async fn bad_server(manner: Manner) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();

    tokio::spawn(async move {
        loop {
            let (mut socket, _) = listener.accept().await.unwrap();

            tokio::spawn(async move {
                let mut request = vec![0; 2000];
                let read = socket.read(&mut request).await.unwrap_or(0);
                let request = String::from_utf8_lossy(&request[..read]).into_owned();
                let _ = misbehave(&mut socket, &request, manner, SHOP).await;
            });
        }
    });
    address
}

async fn misbehave(
    socket: &mut tokio::net::TcpStream,
    request: &str,
    manner: Manner,
    devices: &str,
) -> std::io::Result<()> {
    let xml = |body: &str| {
        format!(
            "HTTP/1.1 200 OK\r\nContent-Type: text/xml\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    };
    let stream_head =
        "HTTP/1.1 200 OK\r\nContent-Type: multipart/x-mixed-replace;boundary=b\r\nConnection: close\r\n\r\n";
    let header =
        r#"<MTConnectStreams><Header instanceId="1" firstSequence="1" nextSequence="1"/></MTConnectStreams>"#;
    let in_stream = matches!(manner, Manner::HugePart | Manner::Drips | Manner::CutsMidway);
    if in_stream && request.contains("/probe") {
        return socket.write_all(xml(devices).as_bytes()).await;
    }
    if in_stream && request.contains("/current") {
        return socket.write_all(xml(header).as_bytes()).await;
    }
    match manner {
        Manner::Closes => Ok(()),
        Manner::Garbage => socket.write_all(&[0xff, 0x00, 0x13, 0x37, b'\n', b'\n']).await,
        Manner::NotXml => socket.write_all(xml("<<<>>>&&&").as_bytes()).await,
        Manner::WrongXml => socket.write_all(xml("<html><body/></html>").as_bytes()).await,
        Manner::HugeHead => {
            socket.write_all(b"HTTP/1.1 200 OK\r\n").await?;
            loop {
                socket.write_all(format!("X-Long: {}\r\n", "x".repeat(60_000)).as_bytes()).await?;
            }
        }
        Manner::HugeBody => {
            socket.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n<a>").await
        }
        Manner::Endless => {
            socket.write_all(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n").await?;
            loop {
                socket.write_all(&[b'x'; 65_536]).await?;
            }
        }
        Manner::NeverAnswers => {
            tokio::time::sleep(Duration::from_secs(60)).await;
            Ok(())
        }
        Manner::CutsMidway => {
            socket.write_all(stream_head.as_bytes()).await?;
            socket.write_all(b"--b\r\nContent-length: 500\r\n\r\n<MTConnectStr").await
        }
        Manner::HugePart => {
            socket.write_all(stream_head.as_bytes()).await?;
            socket.write_all(b"--b\r\nContent-length: 4000000000\r\n\r\n").await
        }
        Manner::Drips => {
            socket.write_all(stream_head.as_bytes()).await?;
            loop {
                socket.write_all(b"-").await?;
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn servers_that_misbehave_are_refused_and_tried_again() {
    let manners = [
        Manner::Closes,
        Manner::Garbage,
        Manner::NotXml,
        Manner::HugeHead,
        Manner::HugeBody,
        Manner::CutsMidway,
        Manner::Endless,
        Manner::WrongXml,
        Manner::HugePart,
        Manner::Drips,
        Manner::NeverAnswers,
    ];
    let mut plants = Vec::new();
    for manner in manners {
        let dir = tempfile::tempdir().unwrap();
        let address = bad_server(manner).await;
        plants.push((manner, plant(dir.path(), options(address, "mill")), dir));
    }
    let deadline = tokio::time::Instant::now() + Duration::from_secs(30);
    for (manner, plant, _dir) in plants {
        loop {
            assert!(!plant.running.is_finished(), "{manner:?}");
            let report = plant.health.report().machines.get("m").cloned().unwrap_or_default();
            if let Some(trouble) = report.trouble {
                println!("{manner:?}: {trouble}");
                break;
            }
            assert!(tokio::time::Instant::now() < deadline, "{manner:?}: no trouble: {report:?}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        plant.stop().await;
    }
}

#[tokio::test]
async fn a_device_or_item_that_is_not_there_is_named_with_what_is() {
    let served = Day::own().serve(|_| {}).await;
    let wrong_device = options(served.address, "mill-9");
    let table = SignalFile::Source("counter".to_owned()).into();
    let wrong_item =
        Options { signals: [(Signal::PartCount, table)].into(), ..options(served.address, "mill") };
    for (options, expected) in [
        (wrong_device, "device \"mill-9\" was not found; the MTConnect agent has mill, turning, saw"),
        (
            wrong_item,
            "part_count is mapped to \"counter\", which the device does not have; it has avail, estop",
        ),
    ] {
        let dir = tempfile::tempdir().unwrap();
        let plant = plant(dir.path(), options);
        let deadline = tokio::time::Instant::now() + Duration::from_secs(30);
        let trouble = loop {
            let report = plant.health.report().machines.get("m").cloned().unwrap_or_default();
            if let Some(trouble) = report.trouble {
                break trouble;
            }
            assert!(tokio::time::Instant::now() < deadline);
            tokio::time::sleep(Duration::from_millis(10)).await;
        };
        assert!(trouble.starts_with(expected), "{trouble}");
        plant.stop().await;
    }
    served.serving.abort();
}

/// The items that the adapter chooses for a device, or why it refuses the device.
fn described(devices: &str, name: &str) -> String {
    let device = document::devices(devices).unwrap().into_iter().find(|device| device.name == name).unwrap();
    match signals::resolve(&device, &BTreeMap::new(), None) {
        Ok(mapping) => mapping.describe(),
        Err(refused) => refused.to_string(),
    }
}

#[test]
fn each_model_is_read_with_its_own_signals() {
    assert_eq!(
        described(SHOP, "mill"),
        "availability=m-avail load=m-c-load emergency_stop=m-estop execution=m-execution mode=m-mode \
         part_count=m-parts program=m-program 1 conditions"
    );
    assert_eq!(
        described(SHOP, "turning"),
        "execution=t-execution part_count=t-good power_state=t-line load=t-s-load 2 conditions"
    );
    assert_eq!(
        described(SHOP, "saw"),
        "the device has no data item of type EXECUTION; map `execution` to one of avail, s-note"
    );
}
