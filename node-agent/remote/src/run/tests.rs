//! Tests of the remote command processor against scripted machines, in simulated time.

use super::*;
use crate::quarantine::Released;
use millpool_agent_core::outbox::{self, BYTES_MAX_DEFAULT};
use millpool_agent_core::program::Sha256;
use millpool_messages::Message;
use millpool_proto::v1::{DispatchItem, DispatchList, RemoteSession};
use std::path::Path;
use std::pin::Pin;
use tokio::task::JoinHandle;

/// Simulated time after which no further command is expected.
const PATIENCE: Duration = Duration::from_secs(30);

struct Plant {
    told: mpsc::Sender<Input>,
    /// What the machines are asked.
    bids: mpsc::Receiver<MachineCommand>,
    line: watch::Sender<Line>,
    /// The plant's list; b/0 on m.
    kept: watch::Sender<Arc<StoredList>>,
    outbox: Outbox,
    running: JoinHandle<Result<(), OutboxError>>,
    asked: u32,
}

/// Starts on what a folder holds, for machines m and n. The buyer bo has a session on m.
fn start(dir: &Path, rules: &[(&str, Rule)]) -> Plant {
    let never = |_| -> Pin<Box<dyn Future<Output = _> + Send>> { Box::pin(std::future::pending()) };
    let environment = Environment::Simulation { seed: 0, dial: Arc::new(never) };
    let at = outbox::Options { dir: dir.join("outbox"), bytes_max: BYTES_MAX_DEFAULT };
    let outbox = outbox::open(&at, &environment).unwrap();
    let item = DispatchItem { machine_id: "m".into(), booking_id: "b".into(), ..DispatchItem::default() };
    let mut kept = StoredList::default();
    kept.list =
        Some(DispatchList { plant_id: "p".into(), revision: 1, items: vec![item], ..Default::default() });
    let session = RemoteSession {
        epoch: 1,
        machine_id: "m".into(),
        booking_id: "b".into(),
        operation: 0,
        holder: "bo".into(),
        closes_at_s: i64::from(u32::MAX),
    };
    let (line, lines) = watch::channel(Line { alive: Some(Instant::now()), sessions: vec![session] });
    let (way, bids) = mpsc::channel(16);
    let (kept, lists) = watch::channel(Arc::new(kept));
    let hand = |(id, rule): &(&str, Rule)| {
        ((*id).to_owned(), MachineHandle { bids: way.clone(), rule: rule.clone() })
    };
    let options = Options {
        plant_id: "p".to_owned(),
        clock: Clock::default(),
        outbox: outbox.clone(),
        kept: lists,
        line: lines,
        hands: rules.iter().map(hand).collect(),
        ways: ["m", "n"].map(|id| (id.to_owned(), way.clone())).into(),
        quarantine: Quarantine::open(dir, &environment),
        supply: watch::channel(None).1,
        health: Health::new("p", "a"),
        environment,
        omitted: None,
    };
    let (told, telling) = mpsc::channel(16);
    let running = tokio::spawn(run(options, telling, CancellationToken::new()));
    Plant { told, bids, line, kept, outbox, running, asked: 0 }
}

impl Plant {
    /// The buyer asks this of m.
    async fn ask(&mut self, verb: Verb, program: Option<&str>) {
        self.asked += 1;
        self.line.send_modify(|line| line.alive = Some(Instant::now()));
        let wanted = program.map(|name| RequestedProgram { name: name.to_owned(), sha256: None });
        let asked = CommandRequest {
            epoch: 1,
            nonce: self.asked,
            machine_id: "m".to_owned(),
            booking_id: "b".to_owned(),
            operation: 0,
            holder: "bo".to_owned(),
            by: "buyer:bo".to_owned(),
            closes_at_ms: i64::MAX,
            act: Action::Machine(verb, wanted),
            valid: Duration::from_secs(5),
            sent: Some(Instant::now()),
        };
        self.told.send(Input::Asked(Box::new(asked))).await.unwrap();
    }

    /// What a machine is asked next, if it is.
    async fn next(&mut self) -> Option<MachineCommand> {
        tokio::time::timeout(PATIENCE, self.bids.recv()).await.ok().flatten()
    }

    /// A machine is asked this, and answers so.
    async fn answer(&mut self, verb: Verb, came: CommandOutcome) {
        let bid = self.next().await.expect("a machine is asked");
        assert_eq!(bid.verb, verb);
        bid.answer.send(Answer { interlocks: Vec::new(), came }).unwrap();
    }

    /// The agent dies.
    async fn kill(self) {
        self.running.abort();
        assert!(self.running.await.unwrap_err().is_cancelled());
        self.outbox.close().await;
    }
}

fn obeyed() -> CommandOutcome {
    CommandOutcome::Answered { done: true, status: 1, words: Message::verbatim("done") }
}

fn standing() -> Rule {
    Rule { standing: vec!["bo".to_owned()], ..Rule::default() }
}

#[tokio::test(start_paused = true)]
async fn a_start_that_was_not_answered_may_still_come_and_is_taken_back_again() {
    let dir = tempfile::tempdir().unwrap();
    let mut plant = start(dir.path(), &[("m", standing())]);
    plant.ask(Verb::Start, None).await;
    plant.answer(Verb::Start, CommandOutcome::NoAnswer(Message::verbatim("no answer within 5 s"))).await;
    // It would begin with another program than it was allowed to: the machine is not asked.
    plant.ask(Verb::Update, Some("other.nc")).await;
    let (answer, answered) = oneshot::channel();
    let withdraw = Input::Withdraw { machine_id: "m".to_owned(), by: "anna".to_owned(), answer };
    plant.told.send(withdraw).await.unwrap();
    assert!(answered.await.unwrap().unwrap().english().contains("until you give consent again"));
    assert!(!plant.bids.is_empty(), "the machine is asked before the plant has its answer");
    // The slow control has not come to it: its list has no job that may start.
    plant.answer(Verb::RevokeStart, CommandOutcome::Spent(Message::verbatim("not on the list"))).await;
    plant.answer(Verb::RevokeStart, obeyed()).await;
    assert!(plant.next().await.is_none(), "it was taken back");
    plant.ask(Verb::Start, None).await;
    assert!(plant.next().await.is_none(), "the standing rule does not count");
    plant.ask(Verb::Update, Some("other.nc")).await;
    plant.answer(Verb::Update, obeyed()).await;
}

#[tokio::test(start_paused = true)]
async fn what_a_machine_was_allowed_is_taken_back_though_the_plant_allows_nothing_any_more() {
    let dir = tempfile::tempdir().unwrap();
    let mut plant = start(dir.path(), &[("m", standing())]);
    plant.ask(Verb::Start, None).await;
    plant.answer(Verb::Start, obeyed()).await;
    plant.kill().await;
    let mut plant = start(dir.path(), &[]);
    plant.answer(Verb::RevokeStart, obeyed()).await;
}

#[tokio::test(start_paused = true)]
async fn a_job_that_came_from_afar_is_taken_off_the_machines_list_once_its_operation_is_off_the_plants() {
    let dir = tempfile::tempdir().unwrap();
    let mut plant = start(dir.path(), &[("m", standing())]);
    plant.ask(Verb::Store, None).await;
    plant.answer(Verb::Store, obeyed()).await;
    tokio::time::sleep(2 * finished::CLEAR_INTERVAL).await;
    assert!(plant.bids.is_empty(), "its operation is on the plant's list");
    plant.kill().await;
    let mut plant = start(dir.path(), &[("m", standing())]);
    plant.kept.send_replace(Arc::default());
    // It is switched off, or at something else still.
    for came in [CommandOutcome::NotAsked(Message::verbatim("it is not seen")), obeyed()] {
        tokio::time::sleep(finished::CLEAR_INTERVAL + TICK).await;
        plant.answer(Verb::Clear, came).await;
    }
    tokio::time::sleep(2 * finished::CLEAR_INTERVAL).await;
    assert!(plant.bids.is_empty(), "it is off");
}

#[tokio::test(start_paused = true)]
async fn a_program_from_afar_is_not_taken_for_the_plants_own_by_another_name_or_on_another_machine() {
    let dir = tempfile::tempdir().unwrap();
    let released = Released { sha256: Sha256::of(b"G0"), holder: "bo".to_owned(), own: false };
    let record = BTreeMap::from([("part.nc", released.clone()), ("bracket.v2.nc", released)]);
    let spellings =
        ["./part.nc", "PART.NC", "part", "C:\\nc\\part.nc", "part.nc.", "part.nc\\.", "Bracket.v2"];
    let cases: [(&str, &[&str]); 2] = [("m", &spellings), ("n", &["part.nc"])];
    for (of, names) in cases {
        let dir = dir.path().join(of);
        std::fs::create_dir_all(dir.join("quarantine").join(of)).unwrap();
        let json = serde_json::to_vec(&record).unwrap();
        std::fs::write(dir.join("quarantine").join(of).join("released.json"), json).unwrap();
        let rule = Rule { programs: Some("/srv/nc".into()), ..standing() };
        let mut plant = start(&dir, &[("m", rule.clone()), ("n", rule)]);
        for &name in names {
            plant.ask(Verb::Store, Some(name)).await;
            assert!(plant.next().await.is_none(), "{name}, released for {of}");
        }
        for name in ["other.nc", "bracket.v3.nc"] {
            plant.ask(Verb::Store, Some(name)).await;
            plant.answer(Verb::Store, obeyed()).await;
        }
    }
}
