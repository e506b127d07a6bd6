//! A company's event feed, which resumes on another node after a failure.

use super::error::{ClientError, ErrorDetails, ErrorKind};
use super::retry::{Attempts, Repeat, StreamBackoff};
use super::watch::refused_for_good;
use super::{ANSWER_BYTES_MAX, Client};
use millpool_proto::progress::next_message;
use millpool_proto::v1::event_service_client::EventServiceClient;
use millpool_proto::v1::{WatchEventsRequest, WatchEventsResponse};
use std::time::Duration;
use tonic::transport::Channel;
use tonic::{Request, Response, Status, Streaming};

const RPC: &str = "WatchEvents";
/// Three missed heartbeats.
const SILENCE_MAX: Duration = Duration::from_secs(15);

/// The feed of [`Client::watch_events`].
pub struct Events {
    client: Client,
    /// Its cursor follows the messages.
    request: WatchEventsRequest,
    /// The open stream, and the index of its endpoint.
    stream: Option<(Streaming<WatchEventsResponse>, usize)>,
    /// Follows the failures since the last message.
    backoff: StreamBackoff,
    was_open: bool,
}

impl Client {
    /// Follows your company's events after a cursor, in order and without repeats.
    pub fn watch_events(&self, request: WatchEventsRequest) -> Events {
        Events {
            client: self.clone(),
            request,
            stream: None,
            backoff: StreamBackoff::default(),
            was_open: false,
        }
    }
}

impl Events {
    /// The next events, or a heartbeat without any. Dropping the future loses nothing.
    ///
    /// Fails if the feed is refused, as for an expired cursor or a revoked token, or if the first call reaches no node.
    pub async fn next(&mut self) -> Result<WatchEventsResponse, ClientError> {
        let silence_max = self.client.shared.options.watch_silence_max.min(SILENCE_MAX);
        loop {
            let Some((stream, at)) = &mut self.stream else {
                self.reopen().await?;
                continue;
            };
            let at = *at;

            let status = match next_message(stream, silence_max).await {
                Ok(Some(message)) => {
                    self.request.cursor.clone_from(&message.cursor);
                    self.backoff = StreamBackoff::default();
                    return Ok(message);
                }
                Ok(None) => None,
                Err(status) => Some(status),
            };

            self.stream = None;
            self.backoff.note_failure(&self.client);
            if let Some(status) = status.filter(|status| refused_for_good(status.code())) {
                let endpoint = self.client.endpoints()[at].clone();
                let details = ErrorDetails { endpoint, attempts: 1, ..ErrorDetails::read(RPC, &status) };
                return Err(ClientError { kind: ErrorKind::Refused, details: Box::new(details) });
            }
            self.client.move_on(at, None);
        }
    }

    async fn reopen(&mut self) -> Result<(), ClientError> {
        self.backoff.wait().await;

        let attempts = Attempts::new(&self.client, RPC, Repeat::Read, None).streaming();
        match attempts.run(self.request.clone(), open).await {
            Ok(stream) => {
                self.stream = Some(stream);
                self.was_open = true;
            }
            Err(error) if error.kind == ErrorKind::Refused || !self.was_open => return Err(error),
            Err(_) => self.backoff.note_failure(&self.client),
        }
        Ok(())
    }
}

async fn open(
    channel: Channel,
    request: Request<WatchEventsRequest>,
) -> Result<Response<Streaming<WatchEventsResponse>>, Status> {
    EventServiceClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX).watch_events(request).await
}
