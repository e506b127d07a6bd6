//! Per-client memory quota: requests that are open or still arriving, and responses that the client has not read.

use super::list_length::check_lists;
use super::path;
use super::status::{failed_with, interrupted, reasons};
use super::{
    Core, Operation, bytes_read_max,
    routing::{observe, too_large},
};
use crate::consensus::progress::Progress;
use axum::body::Body;
use axum::extract::Request;
use axum::http::HeaderMap;
use axum::middleware::Next;
use axum::response::Response;
use bytes::{Bytes, BytesMut};
use http_body::Frame;
use http_body_util::BodyExt as _;
use millpool_alliance::command::Caller;
use millpool_messages::msg;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;
use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

/// The most that a caller may make a node hold, bytes.
pub const HELD_MAX: usize = 256 << 20;
/// What an open request counts for, and each piece of an answer beside its length, bytes: there is a stream with it.
const OVERHEAD: usize = 16 << 10;
/// How soon a stream's writer looks again for room.
const LOOK_AGAIN: Duration = Duration::from_millis(50);
/// Before a message on the line: whether it is compressed, and its length, bytes.
const FRAME_HEAD: usize = 5;
/// How long a request may make no progress while it arrives.
const ARRIVAL_PATIENCE: Duration = Duration::from_secs(30);

/// All callers' accounts, which are as many as have ever been let in. Cheap to clone.
#[derive(Clone, Default)]
pub struct MemoryQuotas(Arc<Mutex<BTreeMap<Caller, Quota>>>);

impl MemoryQuotas {
    /// A caller's account.
    pub fn of(&self, caller: &Caller) -> Quota {
        let mut accounts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match accounts.get(caller) {
            Some(known) => known.clone(),
            None => accounts.entry(caller.clone()).or_default().clone(),
        }
    }

    /// What is held for the caller who has most, bytes.
    pub fn most(&self) -> usize {
        let accounts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        accounts.values().map(|account| HELD_MAX - account.0.available_permits()).max().unwrap_or(0)
    }
}

/// What one caller may still make the node hold. Cheap to clone.
#[derive(Clone)]
pub struct Quota(Arc<Semaphore>);

impl Default for Quota {
    fn default() -> Self {
        Quota(Arc::new(Semaphore::new(HELD_MAX)))
    }
}

/// Room that counts until it is dropped.
pub type Room = OwnedSemaphorePermit;

/// A piece of an answer, with its room.
struct Piece(Bytes, #[expect(dead_code, reason = "it counts until the piece is gone")] Room);

impl AsRef<[u8]> for Piece {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Quota {
    /// Room for so many bytes, or a refusal: nothing has been done yet.
    pub fn room(&self, bytes: usize) -> Result<Room, Status> {
        let room =
            u32::try_from(bytes).ok().and_then(|bytes| self.0.clone().try_acquire_many_owned(bytes).ok());
        room.ok_or_else(|| {
            let message = msg!("client-quota", "this client's pending requests and unread responses exceed 256 MiB; read the responses, then retry");
            failed_with(Code::ResourceExhausted, reasons::OVERLOADED, message, &[])
        })
    }

    /// Waits for room, and for none that another of his streams can have meanwhile.
    pub(crate) async fn wait_for_room(&self, bytes: usize) -> Room {
        loop {
            match self.room(bytes) {
                Ok(room) => return room,
                Err(_) => tokio::time::sleep(LOOK_AGAIN).await,
            }
        }
    }

    /// A request once all of it is there, so that nothing is made of a part. It takes room as it comes.
    async fn whole(&self, request: Request, room: &mut Room) -> Result<Request<Bytes>, Status> {
        let (head, mut body) = request.into_parts();
        let (mut bytes, most) = (BytesMut::new(), bytes_read_max(head.uri.path()));
        let progress = Progress::new(ARRIVAL_PATIENCE);
        let arrives = async {
            while let Some(frame) = body.frame().await {
                let frame = frame.map_err(|e| {
                    interrupted(
                        Code::Cancelled,
                        msg!("request-ended-early", "the request ended early: {e}", e),
                    )
                })?;
                let Ok(piece) = frame.into_data() else { continue };
                progress.advance(piece.len());
                room.merge(self.room(piece.len())?);
                bytes.extend_from_slice(&piece);
                if bytes.len() > most + FRAME_HEAD {
                    return Err(too_large(head.uri.path()));
                }
            }
            Ok(())
        };
        let arrived = progress.within(arrives).await;
        arrived.map_err(|_| {
            interrupted(Code::DeadlineExceeded, msg!("request-timeout", "the request did not arrive in time"))
        })??;
        Ok(Request::from_parts(head, bytes.freeze()))
    }

    /// An answer each piece of which counts until the caller has it, and the request until it is over. The first piece has had its
    /// room before anything was done. Where there is none, it ends with that.
    fn answer(self, body: Body, request: Room, first: Room) -> Body {
        let mut first = Some(first);
        Body::new(body.map_frame(move |frame| {
            let _open = &request;
            let piece = match frame.into_data() {
                Ok(piece) => piece,
                Err(end) => return end,
            };
            let room = match first.take() {
                None => self.room(piece.len() + OVERHEAD),
                Some(mut had) => self.room(piece.len().saturating_sub(OVERHEAD)).map(|more| {
                    had.merge(more);
                    had
                }),
            };
            match room {
                Ok(room) => Frame::data(Bytes::from_owner(Piece(piece, room))),
                Err(_) => Frame::trailers(untaken()),
            }
        }))
    }
}

/// How an answer ends that there is no room for.
fn untaken() -> HeaderMap {
    let message = msg!(
        "client-unread-responses",
        "the request may have been applied, but this client has too many unread responses; read them, then retry \
         with the same request id"
    );
    let mut trailers = HeaderMap::new();
    // Only a text that is no header would fail.
    let _ = failed_with(Code::ResourceExhausted, reasons::OUTCOME_UNKNOWN, message, &[])
        .add_header(&mut trailers);
    trailers
}

impl Core {
    /// Answers a request if its caller may call that, which is looked at before his message is read: what is small on the line may
    /// be large in memory. What is in no table is for every caller: the services themselves tell what there is, and what there is
    /// not.
    pub async fn receive(&self, request: Request, next: Next) -> Result<Response, Status> {
        let metadata = MetadataMap::from_headers(request.headers().clone());
        let path = request.uri().path();
        let grant = self.grant_for(path, &metadata).await?;
        let operation = Operation::of(path);
        if operation.is_some() {
            grant.authorise(path)?;
        }
        let caller = grant.identity.caller;
        let account = self.held.of(&caller);
        let (mut open, first) = (account.room(OVERHEAD)?, account.room(OVERHEAD)?);
        // Agents talk for as long as they are there, and so does who asks what there is.
        let (single, books) = (operation.filter(|known| !known.streams_requests), path == path::Book);
        let request = match single {
            None => request,
            Some(operation) => {
                let request = account.whole(request, &mut open).await?;

                // The planner would refuse it too, but only after the cost of decoding it.
                if books && self.planner.is_crowded_for(&caller) {
                    observe(path::Book, Instant::now(), Code::ResourceExhausted);
                    return Ok(self.refusals.respond().await);
                }

                let (begun, message) = (Instant::now(), request.body().get(FRAME_HEAD..).unwrap_or_default());
                check_lists(operation.path, message)
                    .inspect_err(|status| observe(operation.path, begun, status.code()))?;
                request.map(Body::from)
            }
        };
        Ok(next.run(request).await.map(|body| account.answer(body, open, first)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::operator;
    use futures::{StreamExt as _, stream};
    use millpool_alliance::registry::Role;

    fn answered(account: &Quota, bytes: usize) -> Option<Body> {
        let (open, first) = (account.room(OVERHEAD).ok()?, account.room(OVERHEAD).ok()?);
        Some(account.clone().answer(Body::from(vec![7; bytes]), open, first))
    }

    #[tokio::test]
    async fn an_answer_counts_until_it_is_taken() {
        let held = MemoryQuotas::default();
        let mut body = answered(&held.of(&operator()), 1 << 20).unwrap();
        assert_eq!(held.most(), 2 * OVERHEAD, "before anything is done");
        let piece = body.frame().await.unwrap().unwrap().into_data().unwrap();
        assert_eq!((piece.len(), held.most()), (1 << 20, (1 << 20) + OVERHEAD));
        drop(body);
        let rest = piece.slice(9..);
        drop(piece);
        assert_eq!(held.most(), 1 << 20, "some of it is still to be sent");
        drop(rest);
        assert_eq!(held.most(), 0);
    }

    #[tokio::test(start_paused = true)]
    async fn a_request_that_never_ends_counts_until_it_is_given_up() {
        let held = MemoryQuotas::default();
        let account = held.of(&operator());
        let begun = stream::iter([Ok::<_, std::io::Error>(Bytes::from_static(&[0; 1000]))]);
        let request = Request::new(Body::from_stream(begun.chain(stream::pending())));
        let mut open = account.room(OVERHEAD).unwrap();
        let (arrived, waiting) = tokio::join!(account.whole(request, &mut open), async {
            tokio::time::sleep(ARRIVAL_PATIENCE / 2).await;
            held.most()
        });
        assert_eq!((arrived.unwrap_err().code(), waiting), (Code::DeadlineExceeded, OVERHEAD + 1000));
    }

    #[tokio::test]
    async fn whoever_takes_nothing_is_told_so_and_nobody_else_is() {
        let held = MemoryQuotas::default();
        let (idle, other) = (held.of(&operator()), held.of(&Caller { role: Role::Buyer, ..operator() }));
        let mut bodies: Vec<Body> = std::iter::from_fn(|| answered(&idle, OVERHEAD + 1)).collect();
        assert_eq!(bodies.len(), HELD_MAX / (2 * OVERHEAD));
        assert_eq!(idle.room(OVERHEAD).unwrap_err().code(), Code::ResourceExhausted);
        let end = bodies[0].frame().await.unwrap().unwrap().into_trailers().expect("an end and no answer");
        let status = Status::from_header_map(&end).unwrap();
        let reason = crate::api::status::reason(&status);
        assert_eq!(
            (status.code(), reason.as_deref()),
            (Code::ResourceExhausted, Some(reasons::OUTCOME_UNKNOWN))
        );
        assert!(answered(&other, 1).unwrap().frame().await.unwrap().unwrap().is_data());
        bodies.clear();
        assert!(answered(&idle, 1).unwrap().frame().await.unwrap().unwrap().is_data());
    }
}
