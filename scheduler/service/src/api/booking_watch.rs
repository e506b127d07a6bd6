//! `BookingService.WatchBookings`.

use super::access::Standing;
use super::booking::{read_id, shown_lots, visible};
use super::status;
use super::stream::{self, Answers, Gone, Writer};
use super::{Core, WATCH_PROGRESS};
use crate::planner::Failure;
use millpool_alliance::command::Caller;
use millpool_alliance::registry::Role;
use millpool_alliance::{Booking, BookingId, PrincipalId};
use millpool_messages::msg;
use millpool_proto::v1;
use std::sync::Arc;
use tokio::time::Instant;
use tonic::Status;

/// Whose bookings a watcher sees, which, and by what right.
struct Scope {
    caller: Caller,
    standing: Standing,
    buyer: Option<PrincipalId>,
    booking: Option<BookingId>,
}

impl Scope {
    fn holds(&self, b: &Booking) -> bool {
        self.buyer.as_ref().is_none_or(|buyer| b.buyer == *buyer)
            && self.booking.as_ref().is_none_or(|id| b.id.whole() == id.whole())
    }
}

pub(super) async fn watch(
    core: Core,
    caller: Caller,
    request: v1::WatchBookingsRequest,
) -> Result<Answers<v1::WatchBookingsResponse>, Status> {
    let booking = match request.booking_id.as_str() {
        "" => None,
        id => Some(read_id(id)?),
    };
    let buyer = (caller.role == Role::Buyer).then(|| caller.id.clone());
    let scope = Scope { caller: caller.clone(), standing: core.standing(&caller), buyer, booking };
    core.linearize().await?;
    if let Some(id) = &scope.booking {
        visible(&core.applied(), &caller, id)?;
    }
    let from = request.start_revision.checked_sub(1);
    if let Some(after) = from {
        core.history.after(after).map_err(|e| compacted(&core, after, e))?;
    }
    let (writer, answers) = stream::channel(core.held.of(&caller));
    tokio::spawn(async move {
        let after = match from {
            Some(after) => after,
            None => present(&core, &scope, &writer).await?,
        };
        stream_changes(&core, &scope, &writer, after).await
    });
    Ok(answers)
}

/// Refuses a watcher who has seen everything up to the revision `after`.
pub(super) fn compacted(core: &Core, after: u64, e: crate::watch::Compacted) -> Status {
    let oldest = e.complete_after + 1;
    let advice = msg!(
        "watch-compacted",
        "revisions before {oldest} are no longer kept; read the current state and watch from there",
        oldest
    );
    super::compacted::with_cause(&core.applied(), after, advice, ("compacted_revision", oldest.to_string()))
}

/// Bookings of one message, so that it stays well below what a client accepts, and little waits for one who reads no more.
const BOOKINGS_PER_MESSAGE: usize = 100;

/// The present state of all that the watcher sees, in at least one message. Answers with its revision.
async fn present(
    core: &Core,
    scope: &Scope,
    writer: &Writer<v1::WatchBookingsResponse>,
) -> Result<u64, Gone> {
    let view = core.consensus.state();
    let state = &view.state.0;
    let all: Box<dyn Iterator<Item = &Arc<Booking>> + Send> = match &scope.buyer {
        Some(buyer) => Box::new(state.bookings_of(buyer, BookingId::numbered(0))),
        None => Box::new(state.bookings().values()),
    };
    let shown: Vec<&Arc<Booking>> = all.filter(|b| scope.holds(b)).collect();
    if shown.is_empty() {
        let header = Some(core.header(view.revision));
        writer.send(v1::WatchBookingsResponse { header, ..Default::default() }, 0).await?;
    }
    tell(core, scope, writer, view.revision, &shown, 0).await?;
    Ok(view.revision)
}

/// Sends bookings as they are at a revision, in as many messages as it takes; the watcher has all up to `had`.
async fn tell(
    core: &Core,
    scope: &Scope,
    writer: &Writer<v1::WatchBookingsResponse>,
    revision: u64,
    lots: &[&Arc<Booking>],
    had: u64,
) -> Result<(), Gone> {
    let bookings: Vec<&[&Arc<Booking>]> = lots.chunk_by(|a, b| a.id.whole() == b.id.whole()).collect();
    let mut parts = bookings.chunks(BOOKINGS_PER_MESSAGE).peekable();
    while let Some(part) = parts.next() {
        let wire = |lots: &&[&Arc<Booking>]| {
            shown_lots(core, &scope.caller, &lots.iter().copied().cloned().collect::<Vec<_>>()).ok()
        };
        let message = v1::WatchBookingsResponse {
            header: Some(core.header(revision)),
            bookings: part.iter().filter_map(wire).collect(),
            continued: parts.peek().is_some(),
        };
        writer.send(message, had).await?;
    }
    Ok(())
}

async fn stream_changes(
    core: &Core,
    scope: &Scope,
    writer: &Writer<v1::WatchBookingsResponse>,
    mut after: u64,
) -> Result<(), Gone> {
    let mut told = Instant::now();
    loop {
        if let Err(refused) = core.still_admits(&scope.standing) {
            writer.end(refused);
            return Ok(());
        }
        let revised = match core.history.after(after) {
            Ok(revised) => revised,
            Err(e) => {
                writer.end(compacted(core, after, e));
                return Ok(());
            }
        };
        for (revision, changes) in revised {
            let shown: Vec<_> = changes.bookings.values().filter(|b| scope.holds(b)).collect();
            if !shown.is_empty() {
                tell(core, scope, writer, revision, &shown, after).await?;
                told = Instant::now();
            }
            after = revision;
        }
        tokio::select! {
            moved = core.history.wait_after(after) => if !moved {
                writer.end(status::failure(Failure::Stopped));
                return Ok(());
            },
            // However much happens to others meanwhile.
            () = tokio::time::sleep_until(told + WATCH_PROGRESS) => {
                // A node that has lost its cluster, or is no member any more, has no news, and does not say so.
                if let Err(lost) = core.linearize().await {
                    writer.end(lost);
                    return Ok(());
                }
                // A start in the future does not make the present later than it is.
                let header = Some(core.header(after.min(core.history.newest())));
                writer.send(v1::WatchBookingsResponse { header, ..Default::default() }, after).await?;
                told = Instant::now();
            }
            () = writer.closed() => return Err(Gone),
        }
    }
}
