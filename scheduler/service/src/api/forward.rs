//! Forwarding a request to the leader, and executing a forwarded request.

use super::call::{Handler, Pending, boxed};
use super::path;
use super::status::failed;
use super::{Core, Operation, reasons, sign_in};
use crate::consensus::{Forward, ForwardFailed, NodeId};
use crate::wire::registry;
use bytes::Bytes;
use millpool_alliance::command::Caller;
use millpool_alliance::remote::VALID_MAX_S;
use millpool_proto::{encoded, state::v1 as state, v1};
use prost::Message;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tonic::{Code, Status};

/// Deadline of a forwarded machine command. It exceeds the leader's own wait for the outcome.
const OPERATE_DEADLINE: Duration = Duration::from_secs(VALID_MAX_S as u64 + 5);
/// Deadline of a forwarded `AddNode`. The whole state may have to cross a slow link.
const ADD_NODE_DEADLINE: Duration = Duration::from_secs(15 * 60);

/// A request of `caller` to `path`, as it travels between coordinators; `token` is what the caller's token hashes to.
pub(super) fn request(
    caller: &Caller,
    token: Option<[u8; 32]>,
    path: &str,
    message: Vec<u8>,
    in_doubt: bool,
) -> v1::ForwardRequest {
    v1::ForwardRequest {
        principal: registry::caller(caller).encode_to_vec().into(),
        method: path.to_owned(),
        request: message.into(),
        deadline_ms: patience(path).as_millis() as u32,
        in_doubt,
        token_sha256: token.map(|sha256| sha256.to_vec().into()).unwrap_or_default(),
        ..v1::ForwardRequest::default()
    }
}

/// How long the leader may take; zero for as long as most requests take at most.
fn patience(path: &str) -> Duration {
    match path {
        path::Operate => OPERATE_DEADLINE,
        path::AddNode => ADD_NODE_DEADLINE,
        _ => Duration::ZERO,
    }
}

/// The encoded answer, or the error that the client is to see.
pub(super) fn read_response(response: v1::ForwardResponse) -> Result<Bytes, Status> {
    use v1::forward_response::Result as Wire;
    match response.result {
        Some(Wire::Response(bytes)) => Ok(bytes),
        Some(Wire::Error(e)) => Err(Status::with_details(Code::from(e.code), e.message, e.details)),
        None => Err(Status::internal("the leader's response is empty")),
    }
}

impl Core {
    /// Makes an internal call without arguments to another member. The outer error says why there was no response.
    pub(super) async fn ask_node<A: Message + Default>(
        &self,
        node: NodeId,
        method: &str,
        deadline: Duration,
    ) -> Result<Result<A, Status>, String> {
        let request = v1::ForwardRequest {
            deadline_ms: deadline.as_millis() as u32,
            ..request(&super::operator(), None, method, Vec::new(), false)
        };
        let decode = |response| encoded::decode(read_response(response)?);
        self.consensus.forward(node, request).await.map(decode).map_err(|failed| match failed {
            ForwardFailed::NotSent { reason, .. } | ForwardFailed::Unknown { reason, .. } => reason,
            other => other.to_string(),
        })
    }
}

/// Executes what other coordinators pass on. The core comes after the consensus room, which needs this, and goes when
/// that stops, as each has the other.
#[derive(Clone, Default)]
pub struct Forwarded(Arc<Mutex<Option<Core>>>);

impl Forwarded {
    /// From now on requests are executed, until the node stops.
    pub fn begin(self, core: Core) {
        let consensus = core.consensus.clone();
        *self.core() = Some(core);
        tokio::spawn(async move {
            consensus.stop_reason().await;
            *self.core() = None;
        });
    }

    fn core(&self) -> MutexGuard<'_, Option<Core>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[tonic::async_trait]
impl Forward for Forwarded {
    async fn forward(&self, _from: NodeId, request: v1::ForwardRequest) -> v1::ForwardResponse {
        use v1::forward_response::Result as Wire;
        let core = self.core().clone();
        let answer = match core {
            Some(core) => execute(core, request).await,
            None => {
                Err(failed(Code::Unavailable, reasons::NO_LEADER, "the node is starting or has stopped", &[]))
            }
        };
        let result = match answer {
            Ok(bytes) => Wire::Response(bytes.into()),
            Err(status) => Wire::Error(v1::ForwardError {
                code: status.code().into(),
                message: status.message().to_owned(),
                details: status.details().to_vec().into(),
            }),
        };
        v1::ForwardResponse { result: Some(result) }
    }
}

async fn execute(core: Core, request: v1::ForwardRequest) -> Result<Vec<u8>, Status> {
    let malformed = |e: String| Status::invalid_argument(format!("the forwarded request: {e}"));
    let caller = state::Caller::decode(request.principal).map_err(|e| malformed(e.to_string()))?;
    let caller = registry::read_caller(&caller).map_err(|e| malformed(e.message.to_string()))?;
    if let Some(report) = super::diagnostics::answer_peer(&core, &request.method).await {
        return Ok(report);
    }
    // Not a public RPC: the other node has checked the person's password or session.
    if request.method == sign_in::STORE_PERSON {
        core.must_lead()?;
        return answer(core, caller, request.request, boxed!(sign_in::store_person)).await;
    }
    if request.method == sign_in::STORE_PROFILE {
        core.must_lead()?;
        return answer(core, caller, request.request, boxed!(sign_in::store_profile)).await;
    }
    // Nor is this: the other node has admitted the caller to a download.
    if request.method == super::drawing_readers::NOTE_READER {
        core.must_lead()?;
        return answer(core, caller, request.request, boxed!(super::drawing_readers::note_reader)).await;
    }
    core.must_lead()?;
    let now = core.clock.now_s();
    let grant = core
        .consensus
        .with_view(|view| core.access.grant_again(&caller, &request.token_sha256, &view.state, now))?;
    grant.authorise(&request.method)?;
    core.await_format(&request.method).await?;

    let bytes = request.request;
    let core = Core { planner: core.planner.with_doubt(request.in_doubt), ..core }.serving(grant);
    match Operation::of(&request.method).and_then(|operation| operation.on_leader) {
        Some(handler) => handler(core, caller, bytes).await,
        None => Err(Status::unimplemented(format!("{} is not forwarded", request.method))),
    }
}

/// Runs a handler on an encoded request.
pub(super) fn answer<Q: Message + Default, A: Message + 'static>(
    core: Core,
    caller: Caller,
    bytes: Bytes,
    handler: Handler<Q, A>,
) -> Pending<'static, Vec<u8>> {
    let response = match Q::decode(bytes) {
        Ok(request) => handler(core, caller, request),
        Err(e) => return Box::pin(std::future::ready(Err(Status::invalid_argument(e.to_string())))),
    };
    Box::pin(async move { Ok(response.await?.encode_to_vec()) })
}
