//! Where a request runs: on this node, or on the leader with retries through an election.

use super::call::{AnyResponse, Call, Handler, LeaderCall, Pending, TypedCall, downcast};
use super::status::{self, failed, reason, reasons, refused};
use super::{
    Core, IN_DOUBT, LEADER_WAIT, MESSAGE_BYTES_MAX, ORDER_LIST_BYTES_MAX, OWN_CHANGE_BYTES_MAX, forward, path,
};
use crate::consensus::{ForwardFailed, NodeId};
use crate::planner::Failure;
use millpool_alliance::Reason;
use millpool_alliance::command::Caller;
use millpool_alliance::refusal::within;
use millpool_messages::msg;
use millpool_proto::v1::{ForwardRequest, ForwardResponse};
use std::future::Future;
use std::time::Duration;
use tokio::time::Instant;
use tonic::metadata::MetadataMap;
use tonic::{Code, Extensions, Request, Response, Status};

/// The writes that carry no request id.
const WITHOUT_ID: [&str; 3] = [path::AddNode, path::RemoveNode, path::TransferLeader];

/// How long a former leader's answer is waited for once another leads.
const LAST_ANSWERS: Duration = Duration::from_millis(100);

const LENGTH_FIELD: &str = "request (bytes)";

impl Core {
    /// Answers here if this node leads, else passes the request on to the leader.
    pub(super) fn led<Q, A>(
        &self,
        path: &'static str,
        request: Request<Q>,
        handler: Handler<Q, A>,
    ) -> Pending<'_, Response<A>>
    where
        Q: prost::Message + Clone + 'static,
        A: prost::Message + Default + 'static,
    {
        let (metadata, _, request) = request.into_parts();
        respond(self.admit_to_leader(path, metadata, Box::new(TypedCall { request, handler })))
    }

    fn admit_to_leader(
        &self,
        path: &'static str,
        metadata: MetadataMap,
        call: Box<dyn LeaderCall>,
    ) -> Pending<'_> {
        Box::pin(async move {
            let begun = Instant::now();
            let (core, caller) = self.enter(path, &metadata).await?;
            let was_tried = metadata.contains_key(IN_DOUBT);
            drop(metadata);
            core.check_call(path, &caller, &*call).await?;

            let answer = core.retry_on_leader(path, (&caller, core.token()), was_tried, &*call).await;
            observe(path, begun, answer.as_ref().map_or_else(Status::code, |_| Code::Ok));
            answer
        })
    }

    async fn check_call(&self, path: &str, caller: &Caller, call: &dyn Call) -> Result<(), Status> {
        check_length(path, call.request_bytes())?;
        self.check_plant(path, caller, call.request()).await
    }

    /// Runs an internal request on the leader, for a caller whom this node has admitted.
    pub(super) async fn on_leader<Q, A>(
        &self,
        path: &'static str,
        caller: &Caller,
        request: Q,
        handler: Handler<Q, A>,
    ) -> Result<A, Status>
    where
        Q: prost::Message + Clone + 'static,
        A: prost::Message + Default + 'static,
    {
        self.retry_on_leader(path, (caller, None), false, &TypedCall { request, handler }).await.map(downcast)
    }

    /// Runs an admitted request on the leader, and retries through an election.
    async fn retry_on_leader(
        &self,
        path: &'static str,
        admitted: (&Caller, Option<[u8; 32]>),
        was_tried: bool,
        call: &dyn LeaderCall,
    ) -> Result<AnyResponse, Status> {
        let begun = Instant::now();
        let mut in_doubt = false;
        loop {
            let core = Core { planner: self.planner.with_doubt(was_tried || in_doubt), ..self.clone() };
            let answer = core.led_once(path, admitted, call).await;
            match &answer {
                // Look again who leads.
                Err(status) if begun.elapsed() < LEADER_WAIT && may_repeat(path, status) => {
                    in_doubt |= unknown(status);
                    tokio::time::sleep(Duration::from_millis(50)).await;
                }
                _ => break as_known(in_doubt, answer),
            }
        }
    }

    async fn led_once(
        self,
        path: &'static str,
        (caller, token): (&Caller, Option<[u8; 32]>),
        call: &dyn LeaderCall,
    ) -> Result<AnyResponse, Status> {
        let leadership = self.consensus.leadership();
        match leadership.leader {
            _ if leadership.is_ready => call.run(self, caller.clone()).await,
            Some(leader) if leader.node_id != self.consensus.node_id() => {
                let request =
                    forward::request(caller, token, path, call.encode_request(), self.planner.in_doubt());
                let response = self.ask_leader(leader.node_id, path, request).await?;
                call.decode_response(forward::read_response(response)?)
            }
            _ => Err(failed(
                Code::Unavailable,
                reasons::NO_LEADER,
                "the cluster has no leader at the moment",
                &[],
            )),
        }
    }

    /// Forwards a request.
    async fn ask_leader(
        &self,
        leader: NodeId,
        path: &'static str,
        request: ForwardRequest,
    ) -> Result<ForwardResponse, Status> {
        // Only a request that is safe to repeat is abandoned when the leader changes.
        let succeeded = async {
            match WITHOUT_ID.contains(&path) {
                true => std::future::pending().await,
                false => self.consensus.wait_for_new_leader(leader).await,
            }
            // A leader that has handed over still responds to what it has done.
            tokio::time::sleep(LAST_ANSWERS).await;
        };

        tokio::select! {
            answer = self.consensus.forward(leader, request) => match answer {
                Ok(response) => Ok(response),
                Err(ForwardFailed::Unknown { .. }) => Err(status::failure(Failure::Unknown)),
                Err(e) => Err(failed(Code::Unavailable, reasons::NO_LEADER, e.to_string(), &[])),
            },
            () = succeeded => Err(status::failure(Failure::Unknown)),
        }
    }

    /// Answers a read on this node.
    pub(super) fn local<Q, A>(
        &self,
        path: &'static str,
        request: Request<Q>,
        handler: Handler<Q, A>,
    ) -> Pending<'_, Response<A>>
    where
        Q: prost::Message + 'static,
        A: Send + 'static,
    {
        let (metadata, _, request) = request.into_parts();
        respond(self.admit_here(path, metadata, Box::new(TypedCall { request, handler })))
    }

    fn admit_here(&self, path: &'static str, metadata: MetadataMap, call: Box<dyn Call>) -> Pending<'_> {
        let checked = move |core: Core, caller: Caller, ()| async move {
            core.check_call(path, &caller, &*call).await?;
            call.run_once(core, caller).await
        };
        let request = Request::from_parts(metadata, Extensions::new(), ());
        Box::pin(async move { self.admitted(path, request, checked).await.map(Response::into_inner) })
    }

    /// Runs a request of any kind on this node, if its caller may make it.
    pub(super) async fn admitted<Q, A, F, Fut>(
        &self,
        path: &'static str,
        request: Request<Q>,
        local: F,
    ) -> Result<Response<A>, Status>
    where
        F: FnOnce(Core, Caller, Q) -> Fut,
        Fut: Future<Output = Result<A, Status>>,
    {
        let begun = Instant::now();
        let (metadata, _, message) = request.into_parts();
        let (core, caller) = self.enter(path, &metadata).await?;
        let standing = core.standing(&caller);
        let answer = local(core, caller, message).await;
        // By now this node may have learnt that the caller's access was taken away.
        let answer = answer.and_then(|answer| self.still_admits(&standing).map(|()| answer));
        observe(path, begun, answer.as_ref().map_or_else(Status::code, |_| Code::Ok));
        answer.map(Response::new)
    }
}

fn respond<A: 'static>(response: Pending<'_>) -> Pending<'_, Response<A>> {
    Box::pin(async move { Ok(Response::new(downcast(response.await?))) })
}

fn length_max(path: &str) -> usize {
    match path {
        path::PlanOrderList => ORDER_LIST_BYTES_MAX,
        path::PlanOwnWork => OWN_CHANGE_BYTES_MAX,
        _ => MESSAGE_BYTES_MAX,
    }
}

/// Refuses a request of more `bytes` than its RPC takes.
pub(super) fn check_length(path: &str, bytes: usize) -> Result<(), Status> {
    within(LENGTH_FIELD, bytes as i64, 0, length_max(path) as i64).map_err(|refusal| refused(&refusal))
}

/// The same for a request that is too large to be read to its end. It has gRPC's usual code for that.
pub(super) fn too_large(path: &str) -> Status {
    let most = length_max(path);
    let message = msg!(
        "request-too-large",
        "a request has at most {message_bytes_read_max} bytes",
        message_bytes_read_max = most
    );

    let metadata = [("field", LENGTH_FIELD.to_owned()), ("accepted", format!("0 to {most}"))];
    status::failed_with(Code::OutOfRange, Reason::InvalidField.code(), message, &metadata)
}

/// Nothing was done because nobody led, or somebody else: safe to try again at once.
fn leaderless(status: &Status) -> bool {
    matches!(reason(status).as_deref(), Some(reasons::NOT_LEADER | reasons::NO_LEADER))
}

/// With these a request is turned away before anybody looks whether it was done before.
const UNSEEN: [&str; 5] = [
    reasons::STORAGE_UNAVAILABLE,
    reasons::OVERLOADED,
    reasons::STOPPING,
    reasons::UPGRADING,
    reasons::UNAUTHENTICATED,
];

/// An answer in the light of an earlier attempt: where nothing was done now, and nobody has looked whether it was done
/// before, a request that was in doubt still is.
fn as_known<A>(in_doubt: bool, answer: Result<A, Status>) -> Result<A, Status> {
    answer.map_err(|status| {
        let reason = reason(&status);
        let not_looked =
            leaderless(&status) || reason.as_deref().is_some_and(|reason| UNSEEN.contains(&reason));
        if in_doubt && not_looked { status::failure(Failure::Unknown) } else { status }
    })
}

/// The leader fell silent: what was asked may have been done.
fn unknown(status: &Status) -> bool {
    reason(status).as_deref() == Some(reasons::OUTCOME_UNKNOWN)
}

/// Whether asking again cannot do a thing twice: nothing was done, or whatever was done is found again by its request
/// id, which all requests but a few have.
fn may_repeat(path: &str, status: &Status) -> bool {
    leaderless(status) || unknown(status) && !WITHOUT_ID.contains(&path)
}

pub(super) fn observe(path: &'static str, begun: Instant, code: Code) {
    let seconds = begun.elapsed().as_secs_f64();
    metrics::histogram!("millpool_rpc_seconds", "path" => path).record(seconds);
    metrics::counter!("millpool_rpc_total", "path" => path, "code" => format!("{code:?}")).increment(1);
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::Refusal;
    use millpool_messages::Message;

    #[test]
    fn what_was_in_doubt_stays_in_doubt_until_somebody_has_looked() {
        let told = |in_doubt, failure| {
            let status = as_known::<()>(in_doubt, Err(status::failure(failure))).unwrap_err();
            reason(&status).unwrap()
        };
        for failure in
            [Failure::NotLeader { leader: None }, Failure::Overloaded, Failure::Stopped, Failure::Upgrading]
        {
            assert_eq!(told(true, failure.clone()), reasons::OUTCOME_UNKNOWN, "{failure}");
            assert_ne!(told(false, failure.clone()), reasons::OUTCOME_UNKNOWN, "{failure}");
        }
        let unseen = || Err(failed(Code::Unauthenticated, reasons::UNAUTHENTICATED, "expired", &[]));
        let told_of = |in_doubt| reason(&as_known::<()>(in_doubt, unseen()).unwrap_err()).unwrap();
        assert_eq!(
            (told_of(true).as_str(), told_of(false).as_str()),
            (reasons::OUTCOME_UNKNOWN, reasons::UNAUTHENTICATED)
        );
        // A refusal has been looked into: the planner knows what was done under the request's id.
        let refused = Failure::Refused(Refusal::new(Reason::NoCapacity, Message::verbatim("nothing fits")));
        assert_eq!(told(true, refused), Reason::NoCapacity.code());
    }
}
