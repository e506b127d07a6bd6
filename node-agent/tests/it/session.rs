//! Session tests against a faulty coordinator and a failing network.

use crate::support::counterpart::free_port;
use crate::support::{Cable, Coordinator, Durable, PATIENCE, booking, numbered, session, timing};
use millpool_agent_core::environment::Environment;
use millpool_agent_core::health::{Health, Line};
use millpool_agent_core::outbox;
use millpool_agent_core::outbox::{BYTES_MAX_LEAST, Entry, Outbox};
use millpool_agent_core::rng::Rng;
use millpool_agent_runtime::session::Tls;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{AgentEvent, DispatchItem, DispatchList, MachineState, RemoteSession, StateChanged};
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;
use tonic::Code;

/// Waits until the health report shows a refusal, and returns its reason.
async fn until_refused(health: &Health) -> String {
    let mut changes = health.changes();
    let refused = async {
        loop {
            if let Line::Refused { reason, .. } = health.report().line {
                return reason;
            }
            changes.changed().await.unwrap();
        }
    };
    let refused = tokio::time::timeout(PATIENCE, refused).await;
    refused.unwrap_or_else(|_| panic!("not refused: {:?}", health.report().line))
}

fn open(dir: &Path) -> Outbox {
    let options = outbox::Options { dir: dir.join("outbox"), bytes_max: BYTES_MAX_LEAST };
    outbox::open(&options, &Environment::Machine).unwrap()
}

/// Whether the events are those with the numbers from 0, in order and once.
fn assert_complete(coordinator: &Coordinator, count: u64) {
    let names: Vec<_> = coordinator.events().iter().filter_map(booking).collect();
    let expected: Vec<_> = (0..count).map(|number| number.to_string()).collect();
    assert_eq!(names.len(), expected.len());
    assert_eq!(names, expected);
    let durable = coordinator.durable.lock().unwrap();
    assert_eq!(durable.wrongs, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn events_arrive_once_and_in_order_through_cuts_and_restarts_of_either_side() {
    let seed = 42;
    let mut rng = Rng::from_seed(seed);
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let mut coordinator_stop = CancellationToken::new();
    let address = coordinator.serve(&coordinator_stop).await;
    let cable = Cable::to(address).await;
    let mut given = 0;
    for round in 0..12 {
        let outbox = open(dir.path());
        let stop = CancellationToken::new();
        let (session, _, _) = session(dir.path(), &outbox, &[cable.address]);
        let running = tokio::spawn(session.run(None, stop.clone()));
        coordinator.manner(|manner| {
            manner.stutters = round % 3 == 0;
            manner.hangs_up_after = (round % 2 == 0).then_some(1 + round % 5);
        });
        for _ in 0..rng.between(1, 6) {
            for _ in 0..rng.between(1, 150) {
                outbox.append(numbered(given)).await.unwrap();
                given += 1;
            }
            tokio::time::sleep(Duration::from_millis(rng.between(0, 25))).await;
            match rng.between(0, 3) {
                0 => cable.cut(),
                1 => {
                    coordinator_stop.cancel();
                    cable.cut();
                    coordinator_stop = CancellationToken::new();
                    coordinator.serve_at(address, &coordinator_stop).await;
                }
                _ => {}
            }
        }
        // The agent dies: the session at once, the outbox without a word.
        running.abort();
        let _ = running.await;
        outbox.close().await;
    }
    coordinator.manner(|manner| manner.hangs_up_after = None);
    let outbox = open(dir.path());
    assert_eq!(outbox.status().borrow().last_seq, given, "seed {seed}");
    let (session, _, _) = session(dir.path(), &outbox, &[cable.address]);
    let stop = CancellationToken::new();
    let running = tokio::spawn(session.run(None, stop.clone()));
    outbox.status().wait_for(|status| status.acked_seq == given).await.unwrap();
    assert_complete(&coordinator, given);
    let repeated = coordinator.durable.lock().unwrap().repeated;
    println!("{given} events, {repeated} of them sent again");
    stop.cancel();
    running.await.unwrap().unwrap();
}

#[tokio::test]
async fn a_followers_refusal_leads_to_the_leader() {
    let dir = tempfile::tempdir().unwrap();
    let (leader, follower) = (Coordinator::new(), Coordinator::new());
    let stop = CancellationToken::new();
    let leader_address = leader.serve(&stop).await;
    follower.manner(|manner| manner.leader = Some(leader_address.to_string()));
    let follower_address = follower.serve(&stop).await;
    let outbox = open(dir.path());
    outbox.append(numbered(0)).await.unwrap();
    let (session, health, _) = session(dir.path(), &outbox, &[follower_address]);
    tokio::spawn(session.run(None, stop.clone()));
    leader
        .until("the event is applied", |durable| durable.applied.values().any(|events| events.len() == 1))
        .await;
    let Line::Connected { to, cluster_id, .. } = health.report().line else {
        panic!("{:?}", health.report().line)
    };
    assert_eq!((to, cluster_id), (leader_address.to_string(), "test".to_owned()));
    let durable = leader.durable.lock().unwrap();
    assert_eq!(durable.tokens, ["Bearer secret"]);
    let hello = &durable.hellos[0];
    assert_eq!((hello.plant_id.as_str(), hello.agent_id.as_str(), hello.last_seq), ("plant", "agent", 1));
    stop.cancel();
}

#[tokio::test]
async fn a_dead_coordinator_is_passed_over() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    let outbox = open(dir.path());
    outbox.append(numbered(0)).await.unwrap();
    let (session, _, _) = session(dir.path(), &outbox, &[([127, 0, 0, 1], free_port()).into(), address]);
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("attached", |durable| durable.hellos.len() == 1).await;
    stop.cancel();
}

#[tokio::test]
async fn a_refusal_that_retrying_does_not_cure_is_shown_and_retried_slowly() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    coordinator.manner(|manner| manner.refuses = Some((Code::AlreadyExists, "AGENT_ALREADY_CONNECTED")));
    let outbox = open(dir.path());
    let (mut session, health, _) = session(dir.path(), &outbox, &[address]);
    session.options.timing.retry_slow = 10 * PATIENCE;
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("refused", |durable| !durable.wrongs.is_empty()).await;
    until_refused(&health).await;
    tokio::time::sleep(Duration::from_millis(100)).await;
    let Line::Refused { reason, .. } = health.report().line else { panic!("{:?}", health.report().line) };
    assert_eq!(reason, "AGENT_ALREADY_CONNECTED");
    assert_eq!(coordinator.durable.lock().unwrap().wrongs.len(), 1, "it has not tried again at once");
    coordinator.manner(|manner| manner.refuses = None);
    tokio::time::pause();
    tokio::time::advance(20 * PATIENCE).await;
    tokio::time::resume();
    coordinator.until("attached", |durable| durable.hellos.len() == 1).await;
    stop.cancel();
}

/// tonic reports a GOAWAY as `Internal`, without a reason.
#[tokio::test]
async fn a_goaway_is_retried_without_the_pause_of_a_refusal() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    coordinator.manner(|manner| manner.refuses = Some((Code::Internal, "")));

    let outbox = open(dir.path());
    let (mut session, _, _) = session(dir.path(), &outbox, &[address]);
    session.options.timing.retry_slow = 10 * PATIENCE;
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("failed", |durable| !durable.wrongs.is_empty()).await;

    coordinator.manner(|manner| manner.refuses = None);
    coordinator.until("attached", |durable| !durable.hellos.is_empty()).await;
    stop.cancel();
}

#[tokio::test]
async fn a_silent_coordinator_is_left_and_heartbeats_keep_a_line() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    let outbox = open(dir.path());
    let (mut session, health, _) = session(dir.path(), &outbox, &[address]);
    session.options.timing.silence = 30 * timing().heartbeat;
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("heartbeats", |durable| durable.heartbeats >= 40).await;
    assert_eq!(coordinator.durable.lock().unwrap().hellos.len(), 1, "one line, kept by heartbeats");
    coordinator.manner(|manner| manner.silent = true);
    coordinator.until("left and attached again", |durable| durable.hellos.len() >= 2).await;
    assert!(!matches!(health.report().line, Line::Refused { .. }));
    stop.cancel();
}

#[tokio::test]
async fn a_session_of_remote_operation_is_shown_while_there_is_a_line() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let cable = Cable::to(coordinator.serve(&stop).await).await;
    let remote = RemoteSession { epoch: 7, machine_id: "m".into(), ..RemoteSession::default() };
    coordinator.manner(|manner| manner.sessions = vec![remote]);
    let outbox = open(dir.path());
    let (session, health, _) = session(dir.path(), &outbox, &[cable.address]);
    health.machine("m", |_| {});
    let mut changes = health.changes();
    tokio::spawn(session.run(None, stop.clone()));
    for unplugged in [false, true] {
        cable.unplug(unplugged);
        let shown = async {
            while health.report().machines["m"].session.is_some() == unplugged {
                changes.changed().await.unwrap();
            }
        };
        let shown = tokio::time::timeout(PATIENCE, shown).await;
        assert!(shown.is_ok(), "unplugged: {unplugged}");
    }
    stop.cancel();
}

#[tokio::test]
async fn a_wrong_acknowledgement_ends_the_line_and_loses_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    coordinator.manner(|manner| {
        manner.overshoots = true;
        manner.dislikes = Some("2".to_owned());
    });
    let outbox = open(dir.path());
    let (session, health, _) = session(dir.path(), &outbox, &[address]);
    tokio::spawn(session.run(None, stop.clone()));
    for number in 0..5 {
        outbox.append(numbered(number)).await.unwrap();
        // One at a time, so that the refusal is not part of the wrong acknowledgement.
        outbox.status().wait_for(|status| status.acked_seq == number + 1).await.unwrap();
    }
    assert_complete(&coordinator, 5);
    assert_eq!(coordinator.durable.lock().unwrap().hellos.len(), 2);
    assert_eq!(health.report().refused_events, ["3: not booked here"]);
    stop.cancel();
}

#[tokio::test]
async fn a_machine_that_is_registered_late_is_known_by_its_last_state_and_since_when() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    coordinator.manner(|manner| manner.lacks = Some("new".to_owned()));
    let outbox = open(dir.path());
    for (machine, at_ms, state) in
        [("new", 1, MachineState::Idle), ("new", 2, MachineState::Producing), ("old", 3, MachineState::Idle)]
    {
        let what = Some(What::StateChanged(StateChanged { state: state.into() }));
        let event = AgentEvent { seq: 0, at_ms, machine_id: machine.to_owned(), what };
        outbox.append(Entry { events: vec![event], mark: None }).await.unwrap();
    }
    let (session, health, _) = session(dir.path(), &outbox, &[address]);
    tokio::spawn(session.run(None, stop.clone()));
    let told =
        |least: usize| move |durable: &Durable| durable.applied.values().any(|events| events.len() >= least);
    coordinator.until("the state is told again and again", told(6)).await;
    coordinator.manner(|manner| manner.lacks = None);
    let known = coordinator.events().len();
    coordinator.until("it is told once more", told(known + 1)).await;
    // What was on its way is here by then.
    tokio::time::sleep(5 * timing().tell_again).await;
    let events = coordinator.events();
    tokio::time::sleep(5 * timing().tell_again).await;
    assert_eq!(coordinator.events().len(), events.len(), "it is told until it is accepted");
    for again in &events[3..] {
        assert_eq!(AgentEvent { seq: 2, ..again.clone() }, events[1]);
    }
    let refused = health.report().refused_events;
    assert!(refused.len() == 1 && refused[0].ends_with(": not registered"), "{refused:?}");
    stop.cancel();
}

#[tokio::test]
async fn a_coordinator_that_knows_more_than_the_outbox_is_not_believed() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    let outbox = open(dir.path());
    let outbox_id = outbox.status().borrow().outbox_id.clone();
    coordinator.durable.lock().unwrap().applied.insert(outbox_id, vec![Default::default(); 3]);
    let (session, health, _) = session(dir.path(), &outbox, &[address]);
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("attached", |durable| !durable.hellos.is_empty()).await;
    assert_eq!(until_refused(&health).await, "OUTBOX_BEHIND");
    stop.cancel();
}

#[tokio::test]
async fn a_coordinator_that_forgot_gets_a_new_outbox() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    let outbox = open(dir.path());
    let mut many = numbered(0);
    many.events[0].machine_id = "9".repeat(2000);
    many.events = vec![many.events[0].clone(); 600];
    outbox.append(many).await.unwrap();
    outbox.append(numbered(1)).await.unwrap();
    outbox.trim(600).await.unwrap();
    outbox.status().wait_for(|status| status.acked_seq == 600).await.unwrap();
    let (session, _, _) = session(dir.path(), &outbox, &[address]);
    tokio::spawn(session.run(None, stop.clone()));
    let mut status = outbox.status();
    // What is in hand on the one machine, and what was not acknowledged.
    let refounded = status.wait_for(|status| status.last_seq == 2 && status.acked_seq == 2);
    tokio::time::timeout(PATIENCE, refounded).await.unwrap().unwrap();
    assert_eq!(coordinator.durable.lock().unwrap().wrongs, Vec::<String>::new());
    assert_eq!(coordinator.events().len(), 2);
    stop.cancel();
}

#[tokio::test]
async fn what_was_acknowledged_is_not_sent_again_to_a_coordinator_that_forgot_also_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let outbox = open(dir.path());
    for number in 0..5 {
        outbox.append(numbered(number)).await.unwrap();
    }
    outbox.trim(3).await.unwrap();
    outbox.close().await;
    let outbox = open(dir.path());
    assert_eq!(outbox.read(1, 10).await.unwrap().len(), 5, "they are still on disk");
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    let (session, _, _) = session(dir.path(), &outbox, &[address]);
    tokio::spawn(session.run(None, stop.clone()));
    let mut status = outbox.status();
    let sent = status.wait_for(|status| status.last_seq == 2 && status.acked_seq == 2);
    tokio::time::timeout(PATIENCE, sent).await.unwrap().unwrap();
    let names: Vec<_> = coordinator.events().iter().filter_map(booking).collect();
    assert_eq!(names, ["3", "4"]);
    assert_eq!(coordinator.durable.lock().unwrap().wrongs, Vec::<String>::new());
    stop.cancel();
}

#[tokio::test]
async fn a_list_is_on_disk_before_it_is_said_to_be_kept() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = coordinator.serve(&stop).await;
    let item =
        DispatchItem { machine_id: "m".into(), booking_id: "b".into(), end_s: 9, ..Default::default() };
    let list =
        DispatchList { plant_id: "plant".into(), revision: 77, items: vec![item], ..Default::default() };
    coordinator.manner(|manner| manner.list = Some(list.clone()));
    let outbox = open(dir.path());
    let (session, health, _) = session(dir.path(), &outbox, &[address]);
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("kept", |durable| durable.kept == [77]).await;
    let on_disk =
        millpool_agent_core::dispatch::Dispatch::open(dir.path(), "plant", &Environment::Machine).unwrap();
    assert_eq!(on_disk.watch().borrow().list.as_ref(), Some(&list));
    assert_eq!(health.report().dispatch_revision, 77);
    stop.cancel();
}

#[tokio::test]
async fn a_state_whose_refusal_was_lost_with_the_connection_is_sent_again() {
    let dir = tempfile::tempdir().unwrap();
    let stop = CancellationToken::new();
    let coordinator = Coordinator::new();
    coordinator.manner(|manner| manner.lacks = Some("new".to_owned()));
    coordinator.manner(|manner| manner.hangs_up_after = Some(1));

    let outbox = open(dir.path());
    let what = Some(What::StateChanged(StateChanged { state: MachineState::Idle.into() }));
    let event = AgentEvent { seq: 0, at_ms: 1, machine_id: "new".to_owned(), what };
    outbox.append(Entry { events: vec![event.clone()], mark: None }).await.unwrap();

    let (session, _, _) = session(dir.path(), &outbox, &[coordinator.serve(&stop).await]);
    tokio::spawn(session.run(None, stop.clone()));
    coordinator.until("a second event", |durable| durable.arrivals.len() > 1).await;
    assert_eq!(coordinator.events()[1], AgentEvent { seq: 2, ..event });
    stop.cancel();
}

#[tokio::test]
async fn a_start_whose_refusal_was_lost_with_the_connection_is_shown() {
    let start = numbered(0);
    let coordinator = Coordinator::new();
    coordinator.manner(|manner| manner.dislikes = booking(&start.events[0]));
    coordinator.manner(|manner| manner.hangs_up_after = Some(1));

    let dir = tempfile::tempdir().unwrap();
    let outbox = open(dir.path());
    outbox.append(start).await.unwrap();

    let stop = CancellationToken::new();
    let (session, _, _) = session(dir.path(), &outbox, &[coordinator.serve(&stop).await]);
    let health = session.health.clone();
    tokio::spawn(session.run(None, stop.clone()));

    let mut status = outbox.status();
    tokio::time::timeout(PATIENCE, status.wait_for(|status| status.acked_seq >= 1)).await.unwrap().unwrap();
    assert_eq!(health.report().refused_events[0], "1: not booked here");
    assert!(coordinator.durable.lock().unwrap().hellos.len() > 1);
    stop.cancel();
}

#[tokio::test]
async fn a_learned_address_needs_a_trusted_certificate_with_the_right_name() {
    for domain in [None, Some("pool.example")] {
        let host = domain.unwrap_or("127.0.0.1");
        let [first, unfit, successor] = [(); 3].map(|()| Coordinator::new());
        let (configured, first_pem) = first.serve_tls(host).await;
        let (untrusted, _) = unfit.serve_tls(host).await;
        let (misnamed, misnamed_pem) = unfit.serve_tls("other.example").await;
        let (learned, learned_pem) = successor.serve_tls(host).await;
        first.manner(|manner| {
            manner.addresses = [untrusted, misnamed, learned].map(|address| address.to_string()).into()
        });

        let dir = tempfile::tempdir().unwrap();
        let outbox = open(dir.path());
        let cable = Cable::to(configured).await;
        let (mut session, _, _) = session(dir.path(), &outbox, &[cable.address]);
        let ca_pem = [first_pem, misnamed_pem, learned_pem].concat().into_bytes();
        session.options.tls = Some(Tls { ca_pem, identity_pem: None, domain: domain.map(str::to_owned) });
        let stop = CancellationToken::new();
        tokio::spawn(session.run(None, stop.clone()));

        // The addresses arrive before the first acknowledgement.
        outbox.append(numbered(0)).await.unwrap();
        let mut status = outbox.status();
        tokio::time::timeout(PATIENCE, status.wait_for(|status| status.acked_seq == 1))
            .await
            .unwrap()
            .unwrap();

        cable.unplug(true);
        successor.until("a Hello", |durable| !durable.hellos.is_empty()).await;
        assert_eq!(unfit.durable.lock().unwrap().hellos, []);
        stop.cancel();
    }
}

/// A relay that delivers about 64 KiB a second from `target`.
async fn slow_line(target: SocketAddr) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();

    tokio::spawn(async move {
        while let Ok((near, _)) = listener.accept().await {
            let (mut from_near, mut to_near) = near.into_split();
            let (mut from_far, mut to_far) = TcpStream::connect(target).await.unwrap().into_split();
            tokio::spawn(async move { tokio::io::copy(&mut from_near, &mut to_far).await });

            tokio::spawn(async move {
                let mut buffer = [0; 4096];
                while let Ok(length @ 1..) = from_far.read(&mut buffer).await
                    && to_near.write_all(&buffer[..length]).await.is_ok()
                {
                    tokio::time::sleep(Duration::from_micros(15 * length as u64)).await;
                }
            });
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_arrives_although_it_takes_longer_than_the_timeout() {
    let dir = tempfile::tempdir().unwrap();
    let coordinator = Coordinator::new();
    let stop = CancellationToken::new();
    let address = slow_line(coordinator.serve(&stop).await).await;

    let item = |number: u32| DispatchItem {
        machine_id: "m".into(),
        booking_id: number.to_string(),
        material: "x".repeat(200),
        end_s: 9,
        ..Default::default()
    };
    let items = (0..2000).map(item).collect();
    let list = DispatchList { plant_id: "plant".into(), revision: 77, items, ..Default::default() };
    coordinator.manner(|manner| manner.list = Some(list.clone()));

    let outbox = open(dir.path());
    let (mut session, _, _) = session(dir.path(), &outbox, &[address]);
    session.options.timing.silence = Duration::from_secs(4);
    tokio::spawn(session.run(None, stop.clone()));

    coordinator.until("kept", |durable| durable.kept.contains(&77)).await;
    stop.cancel();
}
