//! Console server: handles requests on a socket in the agent's folder.

use super::{Answer, ITEMS_MAX, ItemListing, LINE_BYTES_MAX, Listing, MachineListing, Question, SOCKET};
use crate::agent::ReportRouter;
use futures::future::BoxFuture;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::dispatch::{self, StoredList};
use millpool_agent_core::health::{Health, MachineReport};
use millpool_agent_core::manual_report::{ManualReport, Named, ReportRequest};
use millpool_agent_core::os;
use millpool_agent_core::outbox::Status;
use millpool_agent_core::program::Program;
use millpool_agent_core::samples::ask::Part;
use millpool_agent_core::samples::{self, Samples};
use millpool_agent_remote::quarantine::Quarantine;
use millpool_agent_remote::run::Input;
use millpool_messages::Message;
use millpool_proto::v1::DispatchItem;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader};
use tokio::sync::{Semaphore, mpsc, oneshot, watch};
use tokio_util::sync::CancellationToken;

/// Maximum concurrent clients.
const TERMINALS_MAX: usize = 16;
/// Idle timeout of a client.
const IDLE_MAX: Duration = Duration::from_secs(60);
/// Timeout of a client that stops reading samples. It is long because a person may use a pager.
const STALL_MAX: Duration = Duration::from_secs(600);
/// Timeout for an adapter's response.
const ANSWER_MAX: Duration = Duration::from_secs(25);
/// Longest question, bytes.
const QUESTION_BYTES_MAX: u64 = 16 << 10;
/// Maximum length of a user name, bytes.
const BY_BYTES_MAX: usize = 64;

/// A plant, as the console sees it.
#[derive(Clone)]
pub struct Plant {
    /// Its clock.
    pub clock: Clock,
    /// Its dispatch list.
    pub kept: watch::Receiver<Arc<StoredList>>,
    /// Its health report.
    pub health: Health,
    /// Its outbox.
    pub outbox: watch::Receiver<Status>,
    /// The channel to its machines' adapters.
    pub ears: ReportRouter,
    /// The channel to remote operation.
    pub remote: mpsc::Sender<Input>,
    /// Remotely supplied programs.
    pub quarantine: Quarantine,
    /// Its raw samples.
    pub samples: Samples,
}

/// Binds the socket in the agent's folder, and answers until `stop`. What an earlier process left there is
/// replaced: the folder's outbox has one owner.
pub fn serve(dir: &Path, plant: Plant, stop: CancellationToken) -> std::io::Result<BoxFuture<'static, ()>> {
    let path = dir.join(SOCKET);
    let listener = os::listen(&path)?;
    Ok(Box::pin(listen(listener, path, plant, stop)))
}

async fn listen(listener: os::LocalListener, path: PathBuf, plant: Plant, stop: CancellationToken) {
    let seats = Arc::new(Semaphore::new(TERMINALS_MAX));
    loop {
        let taken = tokio::select! {
            () = stop.cancelled() => break,
            seat = seats.clone().acquire_owned() => seat,
        };
        let Ok(seat) = taken else { break };
        let accepted = tokio::select! {
            () = stop.cancelled() => break,
            accepted = listener.accept() => accepted,
        };
        let Ok((stream, _)) = accepted else {
            // Out of file handles, most likely; others will be given back.
            tokio::time::sleep(Duration::from_millis(100)).await;
            continue;
        };
        let (plant, stop) = (plant.clone(), stop.clone());
        tokio::spawn(async move {
            let _seat = seat;
            tokio::select! {
                () = stop.cancelled() => {}
                talked = serve_client(stream, &plant) => {
                    if let Err(error) = talked {
                        tracing::debug!(%error, "a console client disconnected");
                    }
                }
            }
        });
    }
    // The next start replaces it in any case.
    let _ = os::unlisten(&path);
}

async fn serve_client(mut stream: os::LocalStream, plant: &Plant) -> std::io::Result<()> {
    let uid = os::admit(&mut stream).await?;
    let (reader, mut writer) = stream.split();
    let mut reader = BufReader::new(reader);
    loop {
        let mut line = Vec::new();
        let mut limited = (&mut reader).take(QUESTION_BYTES_MAX);
        let read = tokio::time::timeout(IDLE_MAX, limited.read_until(b'\n', &mut line)).await;
        if !matches!(read, Ok(Ok(1..))) {
            return Ok(());
        }
        let answer = match serde_json::from_slice(&line) {
            Ok(Question::List) => Answer::Listing(Box::new(listing(plant))),
            Ok(Question::Say { machine, word, by }) => submit_report(plant, &machine, word, &by, uid).await,
            Ok(Question::Consent { machine: machine_id, operation, for_s, by }) => match job(operation) {
                Ok(job) => {
                    let (within, by) = (Duration::from_secs(for_s), person(&by, uid));
                    send_to_remote(plant, |answer| Input::Consent { machine_id, job, within, by, answer })
                        .await
                }
                Err(why) => Answer::Refused { why },
            },
            Ok(Question::Withdraw { machine: machine_id, by }) => {
                send_to_remote(plant, |answer| Input::Withdraw { machine_id, by: person(&by, uid), answer })
                    .await
            }
            Ok(Question::Programs) => {
                let quarantine = plant.quarantine.clone();
                let waiting = tokio::task::spawn_blocking(move || quarantine.list()).await;
                Answer::Programs { waiting: waiting.unwrap_or_default() }
            }
            Ok(Question::Release { machine, program, by }) => {
                move_program(plant, machine, program, true, person(&by, uid)).await
            }
            Ok(Question::Discard { machine, program, by }) => {
                move_program(plant, machine, program, false, person(&by, uid)).await
            }
            Ok(Question::Samples(question)) => match samples(plant, question, &mut writer).await? {
                Some(last) => last,
                None => return Ok(()),
            },
            Err(error) => Answer::Refused { why: format!("cannot parse the request: {error}") },
        };
        let mut bytes = serde_json::to_vec(&answer)?;
        if bytes.len() >= LINE_BYTES_MAX {
            let why = format!("the response exceeds {LINE_BYTES_MAX} bytes");
            bytes = serde_json::to_vec(&Answer::Refused { why })?;
        }
        bytes.push(b'\n');
        writer.write_all(&bytes).await?;
    }
}

/// Streams the samples and returns the final response, or `None` if the client stops reading.
async fn samples(
    plant: &Plant,
    question: samples::Question,
    writer: &mut (impl AsyncWrite + Unpin),
) -> std::io::Result<Option<Answer>> {
    let machine = question.machine.clone();
    let mut parts = match plant.samples.ask(question).await {
        Ok(parts) => parts,
        Err(why) => return Ok(Some(Answer::Refused { why })),
    };
    while let Some(part) = parts.recv().await {
        let rows = match part {
            Part::Rows(rows) => rows,
            Part::Summary(tallies) => return Ok(Some(summary(plant, &machine, tallies))),
            Part::Broken(why) => return Ok(Some(Answer::Refused { why })),
        };
        let mut bytes = serde_json::to_vec(&Answer::Rows { rows })?;
        bytes.push(b'\n');
        match tokio::time::timeout(STALL_MAX, writer.write_all(&bytes)).await {
            Ok(written) => written?,
            Err(_) => return Ok(None),
        }
    }
    Ok(Some(Answer::Refused { why: "the samples cannot be read".to_owned() }))
}

/// The summary. A machine that is not configured and has no samples is treated as a typo.
fn summary(plant: &Plant, machine: &str, tallies: Vec<samples::SignalSummary>) -> Answer {
    let machines = plant.health.report().machines;
    if tallies.is_empty() && !machines.contains_key(machine) {
        let names: Vec<_> = machines.keys().map(String::as_str).collect();
        let why = format!("machine = {machine:?}: expected one of {}", names.join(", "));
        return Answer::Refused { why };
    }
    Answer::Tallies { tallies }
}

async fn submit_report(
    plant: &Plant,
    machine: &str,
    word: ManualReport,
    by: &str,
    uid: Option<u32>,
) -> Answer {
    let refused = |why: String| Answer::Refused { why };
    let report = plant.health.report();
    let Some(ear) = plant.ears.of(machine).filter(|_| report.machines.contains_key(machine)) else {
        let names: Vec<_> = report.machines.keys().map(String::as_str).collect();
        return refused(format!("machine = {machine:?}: expected one of {}", names.join(", ")));
    };
    let by = millpool_agent_core::text::cut(by, BY_BYTES_MAX);
    tracing::info!(plant = report.plant_id, machine, by, uid, ?word, "manual report received");
    let (answer, answered) = oneshot::channel();
    let said = ReportRequest { machine_id: machine.to_owned(), word, answer };
    if ear.try_send(said).is_err() {
        return refused("too many reports are queued for this machine; try again in a moment".to_owned());
    }
    match tokio::time::timeout(ANSWER_MAX, answered).await {
        Ok(Ok(Ok(words))) => Answer::Done { words },
        Ok(Ok(Err(error))) => {
            tracing::info!(plant = report.plant_id, machine, %error, "manual report rejected");
            refused(error.to_string())
        }
        Ok(Err(_)) => refused("the agent is stopping".to_owned()),
        Err(_) => Answer::Late {
            why: format!(
                "no response within {} s: the machine is being connected, or the outbox is full. The report \
                 may still be recorded, so check `list` before you repeat it",
                ANSWER_MAX.as_secs()
            ),
        },
    }
}

/// The operation that a consent names, if any. A whole booking is too broad to review.
fn job(named: Option<Named>) -> Result<Option<String>, String> {
    match named {
        Some(Named { operation: None, booking_id }) => Err(format!(
            "operation = {booking_id}: expected BOOKING/OPERATION, or no operation to consent to all requests"
        )),
        named => Ok(named.map(|named| named.to_string())),
    }
}

/// The user, by the client's claim and by the system's user id, if it gives one.
fn person(by: &str, uid: Option<u32>) -> String {
    let origin = uid.map_or("console".to_owned(), |uid| format!("user {uid}"));
    format!("{} ({origin})", millpool_agent_core::text::cut(by, BY_BYTES_MAX)).trim_start().to_owned()
}

async fn send_to_remote(
    plant: &Plant,
    told: impl FnOnce(oneshot::Sender<Result<Message, Message>>) -> Input,
) -> Answer {
    let (answer, answered) = oneshot::channel();
    let late = || Answer::Late { why: "no response: the agent is busy or stopping".to_owned() };
    if plant.remote.try_send(told(answer)).is_err() {
        return late();
    }
    match tokio::time::timeout(ANSWER_MAX, answered).await {
        Ok(Ok(Ok(words))) => Answer::Done { words: words.to_string() },
        Ok(Ok(Err(why))) => Answer::Refused { why: why.to_string() },
        _ => late(),
    }
}

async fn move_program(
    plant: &Plant,
    machine_id: String,
    program: Program,
    release: bool,
    by: String,
) -> Answer {
    // The name comes from the socket and is untrusted.
    let Some(program) = Program::read(&program.name, &program.sha256.to_string()) else {
        return Answer::Refused { why: format!("program = {:?}: expected a file name", program.name) };
    };
    send_to_remote(plant, |answer| Input::Program { machine_id, program, release, by, answer }).await
}

fn listing(plant: &Plant) -> Listing {
    let report = plant.health.report();
    let kept = plant.kept.borrow().clone();
    let status = plant.outbox.borrow().clone();
    let listed = kept.list.iter().flat_map(|list| &list.items).map(|item| &item.machine_id);
    let others: BTreeSet<_> = listed.filter(|id| !report.machines.contains_key(*id)).cloned().collect();
    let others = others.into_iter().map(|id| {
        let adapter_state = "not in this agent's settings".to_owned();
        let machine_state = "unknown".to_owned();
        (id, MachineReport { adapter: "none", adapter_state, machine_state, ..MachineReport::default() })
    });
    let machines = report.machines.into_iter().chain(others);
    let machines = machines.map(|(id, report)| machine_listing(id, report, &kept));
    let mut listing = Listing {
        plant_id: report.plant_id,
        now_ms: plant.clock.now_ms(),
        line: report.line,
        revision: kept.revision(),
        since_ms: kept.since_ms,
        unsent: status.last_seq - status.acked_seq,
        refused: report.refused_events.into(),
        faults: report.faults,
        machines: machines.collect(),
        ..Listing::default()
    };

    for item in kept.list.iter().flat_map(|list| list.items.iter().chain(&list.overtaken)) {
        listing.add_details(item);
    }
    listing
}

fn machine_listing(id: String, report: MachineReport, kept: &StoredList) -> MachineListing {
    let is_over = |item: &DispatchItem| report.over.iter().any(|over| over.is(item));
    let mut items: Vec<_> = kept.items_of(&id).into_iter().map(|item| (is_over(&item), item)).collect();
    items.sort_by_key(|(over, item)| (*over, item.start_s));
    let more = items.len().saturating_sub(ITEMS_MAX);
    let items = items.into_iter().take(ITEMS_MAX).map(|(over, item)| ItemListing {
        name: format!("{}/{}", item.booking_id, item.operation),
        start_s: item.start_s,
        end_s: item.end_s,
        setup_s: item.setup_s,
        quantity: dispatch::pieces(&item),
        material: item.material,
        setup_family: item.setup_family,
        running: item.running,
        paused: item.paused,
        pieces_made: item.pieces_made,
        overtaken: item.overtaken,
        frozen: item.frozen,
        over,
        wait_s: item.wait_s,
        outside_step: item.outside_step,
        pauses_between_pieces: item.pauses_between_pieces,
    });
    MachineListing {
        adapter: report.adapter.to_owned(),
        adapter_state: report.adapter_state,
        state: report.machine_state,
        at_hand: report.operation,
        session: report.session,
        trouble: report.trouble,
        faults: report.faults,
        items: items.collect(),
        changeovers: kept.changeovers_of(&id).into_iter().take(ITEMS_MAX).collect(),
        more,
        id,
    }
}
