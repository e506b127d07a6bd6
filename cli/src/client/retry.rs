//! Retry policy: when a call is retried, on which endpoint, and after what backoff.
//!
//! A refusal is an answer and is never retried. A node that cannot serve, a connection that breaks and
//! an answer that does not come are reasons to try the next endpoint with the same request id. An
//! overloaded cluster says when it wants to be asked again, and is asked again there and then.

use super::error::{ClientError, ErrorDetails, ErrorKind, OUTCOME_UNKNOWN};
use super::{Client, ClientOptions};
use backon::{BackoffBuilder as _, ExponentialBackoff, ExponentialBuilder};
use millpool_proto::progress::Progress;
use rand::RngExt as _;
use std::error::Error as _;
use std::time::Duration;
use tokio::time::Instant;
use tonic::metadata::MetadataValue;
use tonic::transport::Channel;
use tonic::{Code, ConnectError, Request, Response, Status};

/// An attempt with less time than this is not begun: it could but fail, and leave a doubt.
const ATTEMPT_MIN: Duration = Duration::from_millis(20);

/// What an attempt of the first round leaves for each endpoint that has not been asked yet: who is well answers within it.
pub(super) const LEFT_FOR_EACH: Duration = Duration::from_secs(1);

/// A large request has extra time at this rate, 256 kbit/s, to be sent and stored.
const REQUEST_BYTES_PER_S: u64 = 32 << 10;

/// Says that an earlier attempt may still be on its way: a refusal is to stand then.
const IN_DOUBT: &str = "millpool-in-doubt";

/// How tonic describes a response that ends early. hyper hides a GOAWAY or reset with `NO_ERROR`
/// once a response has begun, so these statuses have no source.
const TRUNCATED: [&str; 2] = ["protocol error: missing grpc-status", "Unexpected EOF decoding stream"];

/// What repeating a call means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Repeat {
    /// Changes nothing: repeat at will.
    Read,
    /// Carries a request id, by which a repetition gets the first answer: repeat at will.
    Write,
    /// Changes something and has no request id: repeat only what certainly did not happen.
    Once,
}

/// What a failed attempt means for the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// A real answer. The end.
    Refused,
    /// It did not happen here; another endpoint may serve it.
    ElsewhereNotDone,
    /// Nobody knows whether it happened.
    ElsewhereUnknown,
    /// It did not happen; the same endpoint asks for a pause of this length.
    Pause(Duration),
}

/// Reads what a failed attempt means.
pub(crate) fn verdict(status: &Status, details: &ErrorDetails) -> Verdict {
    if details.reason == OUTCOME_UNKNOWN {
        return Verdict::ElsewhereUnknown;
    }
    if let Some(source) = status.source() {
        // No coordinator said this: the connection did.
        return if never_connected(source) { Verdict::ElsewhereNotDone } else { Verdict::ElsewhereUnknown };
    }
    match (status.code(), details.retry_after) {
        (Code::Unavailable, _) => Verdict::ElsewhereNotDone,
        (Code::DeadlineExceeded | Code::Cancelled, _) => Verdict::ElsewhereUnknown,
        (Code::Internal | Code::Unknown, _) if is_truncated(status) => Verdict::ElsewhereUnknown,
        (Code::ResourceExhausted, Some(pause)) => Verdict::Pause(pause),
        _ => Verdict::Refused,
    }
}

fn is_truncated(status: &Status) -> bool {
    TRUNCATED.iter().any(|text| status.message().starts_with(text))
}

fn never_connected(mut error: &(dyn std::error::Error + 'static)) -> bool {
    loop {
        if error.is::<ConnectError>() {
            return true;
        }
        match error.source() {
            Some(source) => error = source,
            None => return false,
        }
    }
}

/// Endless pauses that double up to their limit. Jitter keeps clients that failed together from coming back together.
fn pauses(options: &ClientOptions, seed: u64) -> ExponentialBackoff {
    // The jitter adds up to as much again.
    ExponentialBuilder::new()
        .with_min_delay(options.backoff_min / 2)
        .with_max_delay(options.backoff_max / 2)
        .without_max_times()
        .with_jitter()
        .with_jitter_seed(seed)
        .build()
}

impl Client {
    /// Pauses for one series of failures. The jitter follows the client's seed, so that a simulation replays.
    fn pauses(&self) -> ExponentialBackoff {
        pauses(&self.shared.options, self.with_random(|random| random.random()))
    }
}

/// The pause before a stream is opened again: none after its first failure, and longer after each further one.
#[derive(Default)]
pub(super) struct StreamBackoff {
    pauses: Option<ExponentialBackoff>,
    pause: Option<Duration>,
}

impl StreamBackoff {
    pub(super) fn note_failure(&mut self, client: &Client) {
        match &mut self.pauses {
            Some(pauses) => self.pause = pauses.next(),
            None => self.pauses = Some(client.pauses()),
        }
    }

    pub(super) async fn wait(&self) {
        if let Some(pause) = self.pause {
            tokio::time::sleep(pause).await;
        }
    }
}

/// One call with its attempts.
pub(crate) struct Attempts<'a> {
    client: &'a Client,
    rpc: &'static str,
    repeat: Repeat,
    request_id: Option<String>,
    began: Instant,
    count: u32,
    /// An attempt, or a try before this call, ended without anybody knowing whether it happened.
    unknown: bool,
    /// The answer is a stream, which lives on: the coordinator is told no deadline.
    streaming: bool,
    /// Extra time for each attempt to send a large request.
    transfer_time: Duration,
    /// Time spent in failed transfers, which does not count against the deadline.
    transfer_spent: Duration,
    /// An attempt's time counts from its last progress.
    progress: Progress,
    /// None until an attempt fails.
    pauses: Option<ExponentialBackoff>,
    /// The latest endpoint that said why it cannot serve, and what it said.
    explained: Option<(usize, Box<ErrorDetails>)>,
}

impl<'a> Attempts<'a> {
    pub(crate) fn new(
        client: &'a Client,
        rpc: &'static str,
        repeat: Repeat,
        request_id: Option<String>,
    ) -> Self {
        Self {
            client,
            rpc,
            repeat,
            request_id,
            began: Instant::now(),
            count: 0,
            unknown: repeat == Repeat::Write && client.shared.options.in_doubt,
            streaming: false,
            transfer_time: Duration::ZERO,
            transfer_spent: Duration::ZERO,
            progress: Progress::default(),
            pauses: None,
            explained: None,
        }
    }

    /// For an answer that is a stream.
    pub(crate) fn streaming(self) -> Self {
        Self { streaming: true, ..self }
    }

    /// For a request of this size. A large one gets time on top of the usual timeout.
    pub(crate) fn sending(self, bytes: usize) -> Self {
        Self { transfer_time: Duration::from_secs(bytes as u64 / REQUEST_BYTES_PER_S), ..self }
    }

    /// Where an attempt reports that its bytes move.
    pub(super) fn progress(&self) -> Progress {
        self.progress.clone()
    }

    /// Tries until there is an answer, a refusal, or no time left.
    pub(crate) async fn run<Q: Clone, A, F>(
        mut self,
        body: Q,
        send: impl Fn(Channel, Request<Q>) -> F,
    ) -> Result<(A, usize), ClientError>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        loop {
            let at = self.client.preferred();
            let shared = &self.client.shared;
            let (patience, sent_at) = (self.patience().saturating_add(self.transfer_time), Instant::now());
            let mut request = self.client.request(body.clone());
            if !self.streaming {
                request.set_timeout(patience);
            }
            if self.unknown {
                request.metadata_mut().insert(IN_DOUBT, MetadataValue::from_static("1"));
            }
            self.count += 1;
            let sent = send(shared.channels[at].clone(), request);
            let status = match self.progress.within(patience, sent).await {
                Some(Ok(answer)) => return Ok((answer.into_inner(), at)),
                Some(Err(status)) => status,
                None => Status::deadline_exceeded(format!("no response within {patience:?}")),
            };
            self.transfer_spent = (self.transfer_spent + sent_at.elapsed()).min(self.transfer_time);
            let pause = self.judge(at, &status)?;
            tokio::time::sleep(pause).await;
        }
    }

    /// The pause before the next attempt, or the end.
    fn judge(&mut self, at: usize, status: &Status) -> Result<Duration, ClientError> {
        let details = ErrorDetails::read(self.rpc, status);
        let verdict = verdict(status, &details);
        let leader = details.metadata.get("leader").cloned();
        let again = match verdict {
            Verdict::Refused => {
                // Who is not let in learns nothing of what an earlier attempt did.
                let in_doubt = self.unknown && status.code() == Code::Unauthenticated;
                let kind = if in_doubt { ErrorKind::OutcomeUnknown } else { ErrorKind::Refused };
                return Err(self.failed(kind, at, details));
            }
            Verdict::Pause(_) => true,
            Verdict::ElsewhereNotDone => {
                self.client.move_on(at, leader.as_deref());
                true
            }
            Verdict::ElsewhereUnknown => {
                self.client.move_on(at, leader.as_deref());
                self.unknown |= self.repeat != Repeat::Read;
                self.repeat != Repeat::Once
            }
        };
        let options = &self.client.shared.options;
        let own =
            self.pauses.get_or_insert_with(|| self.client.pauses()).next().unwrap_or(options.backoff_max);
        let pause = match verdict {
            Verdict::Pause(asked) => asked + own,
            // The next endpoint may be well: the first round over all of them does not wait.
            _ if (self.count as usize) < options.endpoints.len() => Duration::ZERO,
            // Late in the day it waits less, so that a last attempt still has time.
            _ => own.min(self.left() / 2),
        };
        let in_time = pause + ATTEMPT_MIN < self.left();
        if again && in_time && self.count < options.attempts_max {
            if verdict == Verdict::ElsewhereNotDone && !details.reason.is_empty() {
                self.explained = Some((at, Box::new(details)));
            }
            return Ok(pause);
        }

        // A node that is down, as in a rolling upgrade, must not hide the cause that another one gave.
        if let Some((at, cause)) = self.explained.take()
            && !self.unknown
            && status.source().is_some_and(never_connected)
        {
            return Err(self.failed(ErrorKind::Unavailable, at, *cause));
        }
        let kind = if self.unknown { ErrorKind::OutcomeUnknown } else { ErrorKind::Unavailable };
        Err(self.failed(kind, at, details))
    }

    /// How long the next attempt waits for its answer. The first round leaves a little time for the endpoints to come, and
    /// no more: what takes long would be cut short at every one. An attempt that may not be repeated is never cut short:
    /// that would but leave a doubt.
    fn patience(&self) -> Duration {
        let options = &self.client.shared.options;
        if self.repeat == Repeat::Once {
            return options.attempt_timeout;
        }
        let round = (options.endpoints.len() as u32).min(options.attempts_max);
        let others = round.saturating_sub(self.count + 1);
        let share = self.left() / (others + 1);
        options.attempt_timeout.min(self.left().saturating_sub(LEFT_FOR_EACH * others).max(share))
    }

    fn left(&self) -> Duration {
        self.client
            .shared
            .options
            .deadline
            .saturating_add(self.transfer_spent)
            .saturating_sub(self.began.elapsed())
    }

    fn failed(&self, kind: ErrorKind, at: usize, details: ErrorDetails) -> ClientError {
        let endpoint = self.client.shared.options.endpoints[at].clone();
        let request_id = self.request_id.clone();
        let (attempts, took) = (self.count, self.began.elapsed());
        ClientError {
            kind,
            details: Box::new(ErrorDetails { endpoint, attempts, took, request_id, ..details }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::{TcpListener, TcpStream};
    use tonic_types::{ErrorDetails as Told, StatusExt as _};

    fn said(code: Code, reason: &str, retry: Option<u64>) -> Verdict {
        let mut told = Told::new();
        if !reason.is_empty() {
            told.set_error_info(reason, "millpool", []);
        }
        if let Some(ms) = retry {
            told.set_retry_info(Some(Duration::from_millis(ms)));
        }
        let status = Status::with_error_details(code, "said", told);
        verdict(&status, &ErrorDetails::read("Book", &status))
    }

    #[test]
    fn what_each_answer_means() {
        let cases = [
            (Code::Unavailable, "NOT_LEADER", None, Verdict::ElsewhereNotDone),
            (Code::Unavailable, "OUTCOME_UNKNOWN", None, Verdict::ElsewhereUnknown),
            (Code::DeadlineExceeded, "OUTCOME_UNKNOWN", None, Verdict::ElsewhereUnknown),
            (Code::DeadlineExceeded, "", None, Verdict::ElsewhereUnknown),
            (Code::ResourceExhausted, "OVERLOADED", Some(40), Verdict::Pause(Duration::from_millis(40))),
            (Code::ResourceExhausted, "HOLDS_MAX_PER_BUYER", None, Verdict::Refused),
            (Code::FailedPrecondition, "NO_PLACE", None, Verdict::Refused),
            (Code::InvalidArgument, "FIELD_INVALID", None, Verdict::Refused),
            (Code::NotFound, "BOOKING_NOT_FOUND", None, Verdict::Refused),
            (Code::Aborted, "REVISION_CONFLICT", None, Verdict::Refused),
            (Code::Internal, "", None, Verdict::Refused),
            (Code::Unauthenticated, "", None, Verdict::Refused),
            (Code::OutOfRange, "REVISION_COMPACTED", None, Verdict::Refused),
        ];
        for (code, reason, retry, meant) in cases {
            assert_eq!(said(code, reason, retry), meant, "{code:?} {reason}");
        }
    }

    // HTTP/2 frame types and flags, from RFC 9113.
    const DATA: [u8; 2] = [0, 0];
    const HEADERS: [u8; 2] = [1, 4];
    const TRAILERS: [u8; 2] = [1, 5];
    const RST_STREAM: [u8; 2] = [3, 0];
    const SETTINGS: [u8; 2] = [4, 0];
    const GOAWAY: [u8; 2] = [7, 0];

    fn frame([kind, flags]: [u8; 2], stream: u8, payload: &[u8]) -> Vec<u8> {
        [&[0, 0, payload.len() as u8, kind, flags, 0, 0, 0, stream], payload].concat()
    }

    /// Reads a connection's preface, and its frames up to the first request's body.
    async fn read_request(stream: &mut TcpStream) {
        stream.read_exact(&mut [0; 24]).await.unwrap();
        loop {
            let mut head = [0; 9];
            stream.read_exact(&mut head).await.unwrap();
            let length = u16::from_be_bytes([head[1], head[2]]);
            stream.read_exact(&mut vec![0; length.into()]).await.unwrap();
            if head[3] == DATA[0] {
                return;
            }
        }
    }

    /// The address of a server that answers one request with these frames.
    async fn serve_frames(frames: Vec<u8>) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();

        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            stream.write_all(&frame(SETTINGS, 0, &[])).await.unwrap();
            read_request(&mut stream).await;
            stream.write_all(&frames).await.unwrap();
            stream.read_to_end(&mut Vec::new()).await
        });
        address
    }

    #[tokio::test]
    async fn a_write_is_retried_after_a_goaway_or_reset_at_any_point_of_its_response() {
        let go_away = |error| frame(GOAWAY, 0, &[0, 0, 0, 0, 0, 0, 0, error]);
        let status_200 = frame(HEADERS, 1, &[0x88]);
        let half_a_message = frame(DATA, 1, &[0, 0, 0, 0, 2, 8]);

        for begun in [vec![], status_200.clone(), [status_200, half_a_message].concat()] {
            for end in [go_away(0), go_away(1), frame(RST_STREAM, 1, &[0; 4])] {
                let frames = [begun.clone(), end].concat();
                let endpoints = vec![serve_frames(frames.clone()).await, serve_frames(frames).await];
                let options = ClientOptions { endpoints, attempts_max: 2, ..ClientOptions::default() };

                let error = Client::new(options).unwrap().book(Default::default()).await.unwrap_err();
                assert!(matches!(error.details.code, Code::Internal | Code::Unknown), "{error:?}");
                assert_eq!((error.kind, error.details.attempts), (ErrorKind::OutcomeUnknown, 2), "{error:?}");
            }
        }
    }

    /// A client of a server that sends a response's frames one by one, for longer than an attempt's timeout.
    async fn client_of_slow_server(frames: Vec<Vec<u8>>) -> Client {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoints = vec![listener.local_addr().unwrap().to_string()];

        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            stream.write_all(&frame(SETTINGS, 0, &[])).await.unwrap();
            read_request(&mut stream).await;
            for frame in frames {
                stream.write_all(&frame).await.unwrap();
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            stream.read_to_end(&mut Vec::new()).await
        });

        let attempt_timeout = Duration::from_secs(2);
        Client::new(ClientOptions { endpoints, attempt_timeout, attempts_max: 1, ..ClientOptions::default() })
            .unwrap()
    }

    #[tokio::test]
    async fn an_attempt_lasts_while_its_response_makes_progress() {
        // A message with one unknown field of 24 bytes.
        let message = [&[0, 0, 0, 0, 27, 0xfa, 0x7f, 24], &[0; 24][..]].concat();
        let mut frames = vec![frame(HEADERS, 1, &[0x88])];
        frames.extend(message.iter().map(|byte| frame(DATA, 1, &[*byte])));
        frames.push(frame(TRAILERS, 1, b"\x00\x0bgrpc-status\x010"));

        let freezing = client_of_slow_server(frames[..5].to_vec()).await;
        let slow = client_of_slow_server(frames).await;
        let (frozen, answered) =
            tokio::join!(freezing.book(Default::default()), slow.book(Default::default()));

        answered.unwrap();
        assert_eq!(frozen.unwrap_err().details.message, "no response within 2s");
    }

    #[tokio::test(start_paused = true)]
    async fn the_first_round_leaves_a_second_for_each_endpoint_or_an_equal_share() {
        for (endpoints, deadline_ms, patience_ms) in
            [(1, 30_000, 10_000), (5, 30_000, 10_000), (5, 12_000, 8_000), (2, 1_000, 500), (1, 1_000, 1_000)]
        {
            let options = ClientOptions {
                endpoints: vec!["127.0.0.1:1".to_owned(); endpoints],
                deadline: Duration::from_millis(deadline_ms),
                ..ClientOptions::default()
            };
            let client = Client::new(options).unwrap();
            let first = Attempts::new(&client, "Book", Repeat::Write, None).patience();
            assert_eq!(first, Duration::from_millis(patience_ms), "{endpoints} endpoints, {deadline_ms} ms");
        }
    }

    #[test]
    fn pauses_grow_up_to_their_limit_and_are_jittered() {
        let options = ClientOptions::default();
        let drawn = |seed| pauses(&options, seed).take(40).collect::<Vec<_>>();

        for (doublings, pause) in drawn(7).into_iter().enumerate() {
            let ceiling = (options.backoff_min * (1 << doublings.min(16))).min(options.backoff_max);
            assert!(pause <= ceiling && pause >= ceiling / 2, "pause {doublings}: {pause:?}");
        }
        assert_eq!(drawn(7).len(), 40);
        assert_eq!(drawn(7), drawn(7));
        assert_ne!(drawn(7), drawn(8));
    }
}
