//! `EventService`. Any node reads the replicated feeds from a `cursor`, and `shown` limits each event to its reader.

mod cursor;
mod kinds;
mod readers;
mod shown;

pub(super) use readers::{Readers, wake_readers};
pub use shown::{event_of_alert, event_of_notification};

use super::status::{failure, refused};
use super::stream::{self, Answers, Writer};
use super::{Core, PAGE_DEFAULT, PAGE_MAX};
use crate::planner::Failure;
use millpool_alliance::fulfilment::feed::FeedPosition;
use millpool_alliance::ledger::Account;
use millpool_alliance::refusal::within;
use millpool_alliance::{Caller, Refusal};
use millpool_proto::v1;
use prost::Message as _;
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;

const HEARTBEAT: Duration = Duration::from_secs(5);
/// A page ends with the event that takes it beyond this.
const PAGE_BYTES_MAX: usize = 1 << 20;

/// A caller's place in its company's feed.
struct Reader {
    core: Core,
    account: Account,
    position: FeedPosition,
}

impl Reader {
    async fn open(core: Core, caller: &Caller, cursor: &str) -> Result<Reader, Status> {
        let account =
            Account::of(caller).ok_or_else(|| refused(&Refusal::unknown("company.account", &caller.id)))?;

        let view = core.read(None).await?;
        let state = &view.state.0;
        let position = cursor::read(cursor, &state.feed_of(&account)).map_err(|refusal| refused(&refusal))?;

        Ok(Reader { core, account, position })
    }

    /// Moves past up to `limit` events, and returns those that the caller may see.
    fn next_page(&mut self, limit: u32) -> Result<v1::ListEventsResponse, Status> {
        let view = self.core.callers_view();
        let state = &view.state.0;
        let last = state.feed_of(&self.account).last;
        let Some(items) = state.feed_after(&self.account, self.position) else {
            return Err(cursor::expired(state, self.position, last));
        };

        let mut events = Vec::new();
        let mut bytes = 0;
        for item in items.take(limit as usize) {
            self.position = item.position;
            if let Some(event) = shown::event(state, item) {
                bytes += event.encoded_len();
                events.push(event);
            }
            if bytes > PAGE_BYTES_MAX {
                break;
            }
        }

        Ok(v1::ListEventsResponse {
            header: Some(self.core.header(view.revision)),
            events,
            cursor: cursor::text(self.position),
            has_more: self.position != last,
        })
    }

    /// Streams events and heartbeats until the client has gone.
    async fn stream_events(mut self, writer: &Writer<v1::WatchEventsResponse>) -> Result<(), Status> {
        let mut news = self.core.feed_readers.subscribe(&self.account);
        let mut heartbeat_at = Instant::now();
        let mut must_send = true;

        loop {
            let delivered = self.position;
            let v1::ListEventsResponse { header, events, cursor, has_more } = self.next_page(PAGE_DEFAULT)?;
            if std::mem::take(&mut must_send) || !events.is_empty() {
                let message = v1::WatchEventsResponse { header, events, cursor };
                if writer.send_or_end(message, || cursor::too_slow(delivered)).await.is_err() {
                    return Ok(());
                }
                heartbeat_at = Instant::now() + HEARTBEAT;
            }

            tokio::select! {
                biased;
                () = writer.closed() => return Ok(()),
                _ = self.core.consensus.stop_reason() => return Err(failure(Failure::Stopped)),
                () = tokio::time::sleep_until(heartbeat_at) => {
                    // A node without a leader has no news either, so it must not send a heartbeat.
                    Box::pin(self.core.linearize()).await?;
                    must_send = true;
                }
                () = tokio::task::yield_now(), if has_more => {}
                _ = news.changed() => {}
            }
        }
    }
}

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListEventsRequest,
) -> Result<v1::ListEventsResponse, Status> {
    within("limit", request.limit.into(), 0, PAGE_MAX.into()).map_err(|refusal| refused(&refusal))?;
    let limit = if request.limit == 0 { PAGE_DEFAULT } else { request.limit };

    Reader::open(core, &caller, &request.cursor).await?.next_page(limit)
}

pub(super) async fn watch(
    core: Core,
    caller: Caller,
    request: v1::WatchEventsRequest,
) -> Result<Answers<v1::WatchEventsResponse>, Status> {
    let (writer, answers) = stream::channel(core.held.of(&caller));
    let reader = Reader::open(core, &caller, &request.cursor).await?;

    tokio::spawn(async move {
        if let Err(status) = reader.stream_events(&writer).await {
            writer.end(status);
        }
    });
    Ok(answers)
}
