//! Analysis of stored STEP files and NC programs, in worker processes.
//!
//! A response is the worker's lines of JSON, or ends in `{"error": ...}`. Closing it kills the worker.

use crate::error::{Result, internal, to_json, transport};
use crate::{App, Shared, guard, json};
use axum::body::Body;
use axum::extract::Path;
use axum::http::HeaderMap;
use axum::response::IntoResponse as _;
use bytes::Bytes;
use futures::{TryStreamExt as _, stream};
use millpool_alliance::PrincipalId;
use millpool_alliance::details::{DRAWINGS_MAX, is_opaque_name};
use millpool_alliance::refusal::within;
use millpool_messages::{Message, msg};
use millpool_parts::nc::Reading;
use millpool_parts::worker;
use millpool_proto::v1;
use millpool_proto::web::v1::InspectionRequest;
use millpool_scheduler_service::api::path;
use millpool_scheduler_service::drawings::Content;
use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::process::Stdio;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::Command;
use tokio::sync::{Semaphore, mpsc};
use tonic::{Code, Status};

/// The most workers of a node. One caller gets one of them.
const WORKERS_MAX: usize = 2;
/// The most open requests of one caller.
const REQUESTS_MAX: usize = 16;
/// How long a request may wait and run.
const DEADLINE: Duration = Duration::from_secs(150);
/// An empty line is sent this often, so that proxies keep the response open.
const HEARTBEAT: Duration = Duration::from_secs(5);
/// The largest request body.
const BODY_BYTES_MAX: usize = 16 << 10;
/// How many results are kept. None exceeds 1.5 MB for each file.
const RESULTS_MAX: usize = 16;

/// A file and how to read it.
type Input = (v1::Drawing, Reading);
type Files = Vec<(Input, Content)>;

pub(crate) struct Workers {
    running: Semaphore,
    turns: Mutex<BTreeMap<PrincipalId, Weak<Semaphore>>>,
    results: Mutex<VecDeque<(Vec<Input>, Bytes)>>,
}

impl Default for Workers {
    fn default() -> Self {
        Workers { running: Semaphore::new(WORKERS_MAX), turns: Mutex::default(), results: Mutex::default() }
    }
}

/// `POST /inspections` with an `InspectionRequest`: the caller's own uploads, which may call each other as subprograms.
pub(crate) async fn own(app: Shared, headers: HeaderMap, body: Body) -> Result {
    let caller = app.core.admit(path::UploadDrawing, &guard::credentials(&app, &headers)?).await?;
    let request = parse(&json::read_body(&headers, body, BODY_BYTES_MAX).await?)?;
    let readings = readings(&request).map_err(|message| transport(Code::InvalidArgument, message))?;
    let drawings = request.drawings;
    within("drawings (count)", drawings.len() as i64, 1, DRAWINGS_MAX as i64)?;
    millpool_parts::check_length(drawings.iter().map(|file| file.bytes).fold(0, u64::saturating_add))
        .map_err(|message| transport(Code::InvalidArgument, message))?;
    let mut files = Vec::new();
    for drawing in drawings {
        let content = app.core.read_own_drawing(&caller, &drawing).await?;
        let reading = readings.get(&drawing.name).copied().unwrap_or_default();
        files.push(((drawing, reading), content));
    }
    respond(app.0, &caller.id, files)
}

/// An order's whole details are accepted too.
fn parse(body: &[u8]) -> Result<InspectionRequest> {
    json::parse("web.v1.InspectionRequest", body).or_else(|error| {
        let v1::OrderDetails { drawings, .. } = json::parse("v1.OrderDetails", body).map_err(|_| error)?;
        Ok(InspectionRequest { drawings, readings: Vec::new() })
    })
}

/// The choices by file name.
fn readings(request: &InspectionRequest) -> std::result::Result<BTreeMap<String, Reading>, Message> {
    let names: Vec<_> = request.drawings.iter().map(|drawing| drawing.name.as_str()).collect();
    let mut readings = BTreeMap::new();
    for chosen in &request.readings {
        if !names.contains(&chosen.file.as_str()) {
            let (field, value, accepted) = ("file", chosen.file.as_str(), names.join(", "));
            return Err(msg!(
                "inspect-choice",
                "{field} is '{value}'; accepted: {accepted}",
                field,
                value,
                accepted
            ));
        }
        readings.insert(chosen.file.clone(), Reading::parse(&chosen.control, &chosen.machine, &chosen.unit)?);
    }
    Ok(readings)
}

/// `GET /inspections/BOOKING/SHA256`: a file that the caller may download. It counts as opening the file.
pub(crate) async fn attached(
    app: Shared,
    Path((booking, sha256)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result {
    let (core, caller) = app.core.enter(path::DownloadDrawing, &guard::credentials(&app, &headers)?).await?;
    let (drawing, content) = core.read_drawing(&caller, &booking, &sha256).await?;
    respond(app.0, &caller.id, vec![((drawing, Reading::default()), content)])
}

fn respond(app: Arc<App>, caller: &PrincipalId, files: Files) -> Result {
    if let Some(name) =
        files.iter().map(|((drawing, _), _)| drawing.name.as_str()).find(|name| is_opaque_name(name))
    {
        let message = msg!(
            "inspect-stored-only",
            "{name} is stored as it is and not analysed; use an uncompressed STEP file or an NC program",
            name
        );
        return Err(transport(Code::InvalidArgument, message).into());
    }
    let turn = app.inspections.turn(caller).ok_or_else(busy)?;
    let (lines, receiver) = mpsc::channel(64);
    tokio::spawn(async move {
        let outcome = tokio::select! {
            outcome = app.inspections.result(&turn, files, &lines) => outcome,
            () = tokio::time::sleep(DEADLINE) => Err(busy()),
            () = lines.closed() => return,
        };
        let last = outcome.unwrap_or_else(|status| {
            format!("{}\n", serde_json::json!({ "error": to_json(&status) })).into()
        });
        let _closed = lines.send(last).await;
    });
    let body = stream::unfold(receiver, |mut receiver| async move {
        let line = tokio::time::timeout(HEARTBEAT, receiver.recv())
            .await
            .unwrap_or(Some(Bytes::from_static(b"\n")))?;
        Some((Ok::<_, Infallible>(line), receiver))
    });
    Ok(([("content-type", "application/x-ndjson"), ("x-accel-buffering", "no")], Body::from_stream(body))
        .into_response())
}

fn busy() -> Status {
    transport(
        Code::ResourceExhausted,
        msg!("inspect-busy", "the server is too busy to analyse this file; try again later"),
    )
}

impl Workers {
    /// The queue of a caller's requests, unless it is full.
    fn turn(&self, caller: &PrincipalId) -> Option<Arc<Semaphore>> {
        let mut turns = self.turns.lock().unwrap_or_else(PoisonError::into_inner);
        turns.retain(|_, turn| turn.strong_count() > 0);
        let turn = turns.get(caller).and_then(Weak::upgrade).unwrap_or_else(|| Arc::new(Semaphore::new(1)));
        turns.insert(caller.clone(), Arc::downgrade(&turn));
        (Arc::strong_count(&turn) <= REQUESTS_MAX).then_some(turn)
    }

    fn kept(&self, key: &[Input]) -> Option<Bytes> {
        let results = self.results.lock().unwrap_or_else(PoisonError::into_inner);
        results.iter().find(|(files, _)| files == key).map(|(_, result)| result.clone())
    }

    async fn result(
        &self,
        turn: &Semaphore,
        files: Files,
        progress: &mpsc::Sender<Bytes>,
    ) -> std::result::Result<Bytes, Status> {
        let key: Vec<Input> = files.iter().map(|(file, _)| file.clone()).collect();
        if let Some(result) = self.kept(&key) {
            return Ok(result);
        }
        let _permits = (turn.acquire().await, self.running.acquire().await);
        let result = analyse(files, progress).await?;
        let mut results = self.results.lock().unwrap_or_else(PoisonError::into_inner);
        results.push_front((key, result.clone()));
        results.truncate(RESULTS_MAX);
        Ok(result)
    }
}

/// Runs a worker, passes on its progress, and returns its last line.
async fn analyse(files: Files, progress: &mpsc::Sender<Bytes>) -> std::result::Result<Bytes, Status> {
    let absent = || {
        transport(
            Code::Unimplemented,
            msg!("inspect-absent", "this server does not analyse files; use `millpool inspect`"),
        )
    };
    let mut command = Command::from(worker::command().ok_or_else(absent)?);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true);
    let mut child = command.spawn().map_err(internal)?;
    let (mut input, output) = child.stdin.take().zip(child.stdout.take()).ok_or_else(absent)?;
    for ((file, reading), mut content) in files {
        input
            .write_all(worker::header(&file.name, file.bytes, reading).as_bytes())
            .await
            .map_err(internal)?;
        while let Some(part) = content.try_next().await? {
            input.write_all(&part).await.map_err(internal)?;
        }
    }
    drop(input);
    let mut output = BufReader::new(output);
    loop {
        let mut line = Vec::new();
        output.read_until(b'\n', &mut line).await.map_err(internal)?;
        if line.starts_with(b"{\"progress\"") {
            let _skipped_for_slow_reader = progress.try_send(line.into());
            continue;
        }
        let status = child.wait().await.map_err(internal)?;
        if status.success() {
            return Ok(line.into());
        }
        tracing::warn!(%status, "the analysis of a file ended without a result");
        return Err(transport(
            Code::OutOfRange,
            msg!(
                "inspect-gave-up",
                "the file could not be analysed within {cpu_s} s and {bytes} bytes of memory; simplify it",
                cpu_s = worker::CPU_MAX_S,
                bytes = worker::memory_bytes_max()
            ),
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_queue_affects_only_its_caller() {
        let (workers, [first, second]) = (Workers::default(), ["a", "b"].map(PrincipalId::trusted));
        let mut open: Vec<_> = (0..REQUESTS_MAX).map(|_| workers.turn(&first).unwrap()).collect();
        assert!(workers.turn(&first).is_none() && workers.turn(&second).is_some());
        open.pop();
        assert!(Arc::ptr_eq(&workers.turn(&first).unwrap(), &open[0]));
    }
}
