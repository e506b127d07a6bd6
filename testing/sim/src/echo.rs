//! Duplicated and reordered consensus messages.
//!
//! TCP does neither within a connection, but Raft is to bear both. So what a node hears from its peers is kept, through its crashes
//! too, and while it storms it hears some of it again: a moment later, or many terms. Clients' requests that were passed on have no
//! echo: buyers repeat them by themselves, and say that they do.

use crate::world::Shared;
use http_body_util::{BodyExt as _, Full};
use millpool_proto::v1::{PeerAppendResponse, peer_append_response};
use millpool_scheduler_consensus::Handle;
use millpool_scheduler_consensus::disk::{LogDisk, Write};
use millpool_scheduler_store::replica::Replica;
use prost::Message as _;
use prost::bytes::Bytes;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tonic::body::Body;
use tonic::codegen::http::Request;
use tower::ServiceExt as _;

/// Its messages stand each by itself; those of other calls belong together.
const APPEND: &str = "/millpool.v1.PeerService/AppendStream";
/// The calls that can change a node.
const CALLS: [&str; 4] = [
    APPEND,
    "/millpool.v1.PeerService/Vote",
    "/millpool.v1.PeerService/InstallSnapshot",
    "/millpool.v1.PeerService/TransferLeader",
];
/// Pause between two bursts, at most. A leader whose echo never ended would never be missed.
const PAUSE_MAX_MS: u64 = 4000;
/// Messages of a burst, at most.
const BURST_MAX: usize = 16;
/// Half of all echoes are of so many newest messages of their kind.
const RECENT: usize = 16;
/// Before each message gRPC has a flag, and four bytes of length.
const HEAD_BYTES: usize = 5;

/// What a node has heard, as it was on the wire, for each of [`CALLS`]. Clones share it.
#[derive(Clone, Default)]
pub struct Heard(Arc<Mutex<[Vec<Vec<u8>>; CALLS.len()]>>);

impl Heard {
    /// The same request, of which all is kept that the node reads.
    pub fn tap(&self, request: Request<Body>) -> Request<Body> {
        let Some(call) = CALLS.iter().position(|path| *path == request.uri().path()) else { return request };
        let (heard, mut unread, mut kept_at) = (self.clone(), Vec::new(), None::<usize>);
        let mut keep = move |bytes: &[u8]| {
            unread.extend_from_slice(bytes);
            let kept = &mut heard.kept()[call];
            while let Some(message) = take_message(&mut unread) {
                match kept_at.filter(|_| CALLS[call] != APPEND) {
                    Some(at) => kept[at].extend(message),
                    None => {
                        kept_at = Some(kept.len());
                        kept.push(message);
                    }
                }
            }
        };
        request.map(|body| {
            Body::new(body.map_frame(move |frame| {
                frame.data_ref().into_iter().for_each(|bytes| keep(bytes));
                frame
            }))
        })
    }

    /// One that was heard before, if there is any of the kind that is drawn.
    fn draw(&self, random: &mut StdRng) -> Option<Request<Full<Bytes>>> {
        let call = random.random_range(0..CALLS.len());
        let kept = &self.kept()[call];
        let from = if random.random_bool(0.5) { kept.len().saturating_sub(RECENT) } else { 0 };
        let bytes = kept[from..].choose(random)?.clone();
        Request::post(CALLS[call]).body(Full::from(bytes)).ok()
    }

    fn kept(&self) -> MutexGuard<'_, [Vec<Vec<u8>>; CALLS.len()]> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The first message with its head, once it is whole.
fn take_message(unread: &mut Vec<u8>) -> Option<Vec<u8>> {
    let [_, length @ ..] = *unread.first_chunk::<HEAD_BYTES>()?;
    let end = HEAD_BYTES + u32::from_be_bytes(length) as usize;
    (end <= unread.len()).then(|| unread.drain(..end).collect())
}

/// Lets a node hear echoes until all is healed, and counts those that it answers.
pub async fn resound(world: Shared, index: usize, node: Handle<Replica>, seed: u64, has_bug: bool) {
    let (mut random, heard) = (StdRng::seed_from_u64(seed), world.borrow().nodes[index].heard.clone());
    loop {
        tokio::time::sleep(Duration::from_millis(random.random_range(0..PAUSE_MAX_MS))).await;
        if world.borrow().healed {
            return;
        }
        let burst = (0..random.random_range(1..=BURST_MAX)).filter_map(|_| heard.draw(&mut random));
        for request in burst.filter(|_| world.borrow().founded) {
            tracing::debug!(call = request.uri().path(), "an echo");
            let cuts = has_bug && request.uri().path() == APPEND;
            let Ok(answer) = node.peer_service().oneshot(request).await;
            let said = answer.into_body().collect().await.unwrap_or_default().to_bytes();
            let Some(message) = said.get(HEAD_BYTES..) else { continue };
            world.borrow_mut().echoes += 1;
            if cuts {
                cut_behind(message, &world.borrow().nodes[index].disk);
            }
        }
    }
}

/// As [`Bug::CutAtEcho`](crate::bug::Bug::CutAtEcho) would have it: the log ends with what an append has matched.
fn cut_behind(answer: &[u8], disk: &impl LogDisk) {
    let result = PeerAppendResponse::decode(answer).ok().and_then(|answer| answer.result);
    if let Some(peer_append_response::Result::Matched(matched)) = result
        && let Some(last) = matched.last
    {
        // A disk that fails keeps its log.
        let _ = disk.write(vec![Write::Remove(last.index + 1..u64::MAX)]);
    }
}
