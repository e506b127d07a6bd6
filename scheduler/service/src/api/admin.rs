//! `AdminService`.

mod membership;

use super::capacity::is_listed;
use super::path;
use super::status::{failure, refused};
use super::stream::{self, Answers};
use super::{Core, access, key, paged};
use crate::consensus::Addresses;
use crate::planner::Failure;
use crate::wire::{registry as wire, required, snapshot};
use futures::StreamExt as _;
use membership::status as membership;
use millpool_alliance::command::Caller;
use millpool_alliance::registry::{Principal, Role};
use millpool_alliance::{Command, PrincipalId, Reason, Refusal, Reply};
use millpool_messages::msg;
use millpool_proto::v1::{self, backup_response::Part};
use tonic::Status;

/// Bytes of a backup in one message.
const BACKUP_PIECE_BYTES: usize = 128 * 1024;

/// What this node knows, without asking the others: also when there is no majority.
pub(super) async fn get_status(
    core: Core,
    caller: Caller,
    _request: v1::GetStatusRequest,
) -> Result<v1::GetStatusResponse, Status> {
    let status = core.consensus.status();
    let view = core.consensus.state();
    let state = &view.state.0;
    Ok(v1::GetStatusResponse {
        header: Some(core.header(view.revision)),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        leader_id: status.leader.unwrap_or(0),
        nodes: nodes(&core),
        last_log_index: status.last_log_index,
        applied_index: status.applied_index,
        snapshot_index: status.snapshot_index,
        state_hash: state.hash(),
        agents_connected: core.seats.len() as u32,
        counts: Some(v1::Counts {
            members: state.members().len() as u32,
            plants: state.plants().len() as u32,
            machines: state.stations().values().filter(|it| is_listed(state, &caller, &it.machine)).count()
                as u32,
            offers: state.offers().values().filter(|o| !o.withdrawn).count() as u32,
            bookings: state.bookings().len() as u32,
            request_ids: state.answers_len() as u32,
        }),
        format: state.format().number(),
        format_max: view.state.1.number(),
        restorations: state.restorations().iter().map(snapshot::restoration).collect(),
        commit: core.built_from(),
        is_drill: core.is_drill(),
        simulated_now_s: if core.clock.is_fast() { core.clock.now_s() } else { 0 },
    })
}

/// The leader's view, which has the connected agents and each node's replication.
pub(super) async fn get_leader_status(
    core: Core,
    caller: Caller,
    _request: v1::GetLeaderStatusRequest,
) -> Result<v1::GetLeaderStatusResponse, Status> {
    let status = get_status(core, caller, v1::GetStatusRequest::default()).await?;
    Ok(v1::GetLeaderStatusResponse { header: status.header.clone(), status: Some(status) })
}

fn nodes(core: &Core) -> Vec<v1::Node> {
    let status = core.consensus.status();
    status
        .members
        .iter()
        .map(|m| v1::Node {
            id: m.node_id,
            peer_address: m.addresses.peers.clone(),
            public_address: m.addresses.public.clone(),
            voter: m.voter,
            matched_index: m.matched_index.unwrap_or(0),
        })
        .collect()
}

pub(super) async fn add_node(
    core: Core,
    _caller: Caller,
    request: v1::AddNodeRequest,
) -> Result<v1::AddNodeResponse, Status> {
    if core.is_drill() {
        let why = msg!(
            "drill-no-nodes",
            "this is a drill copy; an added node would send webhooks and mail, so none can be added"
        );
        return Err(refused(&Refusal::new(Reason::WrongStatus, why)));
    }
    let node = required("node", request.node).map_err(|r| refused(&r))?;
    if node.id == 0 {
        return Err(refused(&Refusal::of_field(
            Reason::InvalidField,
            "node.id",
            0,
            msg!("accepted-node-id", "1 or more, never used before"),
        )));
    }
    for (field, address) in
        [("node.peer_address", &node.peer_address), ("node.public_address", &node.public_address)]
    {
        if !address.contains(':') || address.len() > 255 {
            return Err(refused(&Refusal::of_field(
                Reason::InvalidField,
                field,
                address,
                msg!("accepted-address", "host:port"),
            )));
        }
    }
    let addresses = Addresses { peers: node.peer_address, public: node.public_address };
    let (consensus, agents) = (core.consensus.clone(), core.seats.clone());
    // Goes on where whoever asked has lost patience: catching up may take longer than a call, and a learner is no use.
    let joins = tokio::spawn(async move {
        consensus.add_learner(node.id, addresses).await?;
        agents.wake_all();
        consensus.promote(node.id).await
    });
    let joined = joins.await.map_err(|e| Status::internal(format!("adding a node: {e}")))?;
    joined.map_err(membership)?;
    Ok(v1::AddNodeResponse { header: Some(core.header(core.consensus.revision())), nodes: nodes(&core) })
}

pub(super) async fn remove_node(
    core: Core,
    _caller: Caller,
    request: v1::RemoveNodeRequest,
) -> Result<v1::RemoveNodeResponse, Status> {
    known_member(&core, request.node_id)?;
    core.check_drawings_survive(request.node_id).await?;
    core.consensus.remove(request.node_id).await.map_err(membership)?;
    core.seats.wake_all();
    Ok(v1::RemoveNodeResponse { header: Some(core.header(core.consensus.revision())), nodes: nodes(&core) })
}

pub(super) async fn transfer_leader(
    core: Core,
    _caller: Caller,
    request: v1::TransferLeaderRequest,
) -> Result<v1::TransferLeaderResponse, Status> {
    let to = (request.node_id != 0).then_some(request.node_id);
    to.map_or(Ok(()), |id| known_member(&core, id))?;
    let leader_id = core.consensus.transfer_leader(to).await.map_err(membership)?;
    Ok(v1::TransferLeaderResponse { header: Some(core.header(core.consensus.revision())), leader_id })
}

pub(super) async fn take_snapshot(
    core: Core,
    _caller: Caller,
    _request: v1::TakeSnapshotRequest,
) -> Result<v1::TakeSnapshotResponse, Status> {
    let snapshot_index = core.consensus.trigger_snapshot().await.map_err(membership)?;
    Ok(v1::TakeSnapshotResponse { header: Some(core.header(core.consensus.revision())), snapshot_index })
}

/// The state as a file, in pieces.
pub(super) async fn backup(
    core: Core,
    caller: Caller,
    request: v1::BackupRequest,
) -> Result<Answers<v1::BackupResponse>, Status> {
    let one = core.backups.clone().try_acquire_owned().map_err(|_| failure(Failure::Overloaded))?;
    core.read(request.consistency).await?;
    let (writer, answers) = stream::channel(core.held.of(&caller));
    tokio::spawn(async move {
        let mut file = match core.consensus.stream_backup().await {
            Ok(file) => file,
            Err(error) => return writer.end(Status::internal(error.to_string())),
        };
        let send = |part| writer.send(v1::BackupResponse { part: Some(part) }, 0);
        let start = v1::BackupStart { header: Some(core.header(file.revision)), bytes: file.bytes };
        let Ok(()) = send(Part::Start(start)).await else { return };
        let mut crc32c = 0;
        while let Some(part) = file.parts.next().await {
            let part = match part {
                Ok(part) => part,
                Err(error) => return writer.end(Status::internal(error.to_string())),
            };
            for piece in part.chunks(BACKUP_PIECE_BYTES) {
                crc32c = crc32c::crc32c_append(crc32c, piece);
                let Ok(()) = send(Part::Body(part.slice_ref(piece))).await else { return };
            }
        }
        let _ = send(Part::End(v1::BackupEnd { crc32c })).await;
        drop(one);
    });
    Ok(answers)
}

pub(super) async fn put_principal(
    core: Core,
    caller: Caller,
    request: v1::PutPrincipalRequest,
) -> Result<v1::PutPrincipalResponse, Status> {
    let body = v1::PutPrincipalRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutPrincipal, &request.request_id, &body)?;
    let asked = required("principal", request.principal).map_err(|r| refused(&r))?;
    not_oneself(&core, &caller, asked.role, &asked.id)?;
    let token = access::fresh_token()?;
    let hash = access::hash(&token);
    // Who is given a token is let in with it, whatever was read of it before.
    let asked = v1::Principal { revoked: false, ..asked };
    let principal = wire::read_principal(&asked, &hash).map_err(|r| refused(&r))?;
    let outcome = core.execute(caller, key, Command::PutPrincipal(principal)).await?;
    let stored = stored(&outcome.result);
    // A repeated request finds the token of the first time, which nobody can tell any more.
    let mine = stored.as_ref().is_some_and(|p| p.token_sha256 == hash);
    Ok(v1::PutPrincipalResponse {
        header: Some(core.header(outcome.revision)),
        principal: stored.map(wire::principal),
        token: if mine { token } else { String::new() },
    })
}

/// Refuses to take the caller's own token away. The new one may be lost on its way: where nobody else is an operator, nobody
/// could be let in any more.
fn not_oneself(core: &Core, caller: &Caller, role: i32, id: &str) -> Result<(), Status> {
    if core.access.insecure_dev || (role, id) != (wire::role(caller.role) as i32, caller.id.as_str()) {
        return Ok(());
    }
    let accepted = msg!(
        "accepted-other-principal",
        "a principal other than the caller; create a second operator first, and use its token"
    );
    Err(refused(&Refusal::of_field(Reason::NotAllowed, "principal.id", id, accepted)))
}

fn stored(result: &Result<Reply, Refusal>) -> Option<&Principal> {
    match result {
        Ok(Reply::Principal(principal)) => Some(principal),
        _ => None,
    }
}

/// Refuses a node that is not of the cluster.
fn known_member(core: &Core, node_id: u64) -> Result<(), Status> {
    if core.consensus.status().members.iter().any(|member| member.node_id == node_id) {
        return Ok(());
    }
    Err(refused(&Refusal::unknown("node_id", node_id)))
}

pub(super) async fn list_principals(
    core: Core,
    _caller: Caller,
    request: v1::ListPrincipalsRequest,
) -> Result<v1::ListPrincipalsResponse, Status> {
    let view = core.read(None).await?;
    let name = |p: &&std::sync::Arc<Principal>| format!("{}/{}", p.role as u8, p.id);
    let (shown, next_page_token) = paged(view.state.0.principals().values(), &request.page, name)?;
    Ok(v1::ListPrincipalsResponse {
        header: Some(core.header(view.revision)),
        principals: shown.into_iter().map(|p| wire::principal(p)).collect(),
        next_page_token,
    })
}

pub(super) async fn revoke_principal(
    core: Core,
    caller: Caller,
    request: v1::RevokePrincipalRequest,
) -> Result<v1::RevokePrincipalResponse, Status> {
    let body = v1::RevokePrincipalRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::RevokePrincipal, &request.request_id, &body)?;
    let role = wire::read_role(request.role).map_err(|r| refused(&r))?;
    let id = PrincipalId::parse(&request.id).map_err(|r| refused(&r))?;
    not_oneself(&core, &caller, request.role, &request.id)?;
    let outcome = core.execute(caller, key, Command::RevokePrincipal { role, id }).await?;
    Ok(v1::RevokePrincipalResponse {
        header: Some(core.header(outcome.revision)),
        principal: stored(&outcome.result).map(wire::principal),
    })
}

pub(super) async fn get_policy(
    core: Core,
    caller: Caller,
    request: v1::GetPolicyRequest,
) -> Result<v1::GetPolicyResponse, Status> {
    let view = core.read(request.consistency).await?;
    let mut policy = super::policy::shown(view.state.0.policy());
    if let Some(rules) =
        policy.commercial.as_mut().filter(|_| !matches!(caller.role, Role::Operator | Role::Auditor))
    {
        rules
            .credit_limits
            .retain(|limit| caller.role == Role::Buyer && limit.buyer_id == caller.id.as_str());
    }
    Ok(v1::GetPolicyResponse {
        header: Some(core.header(view.revision)),
        policy: Some(policy),
        suggested_commercial: (caller.role == Role::Operator).then(super::policy::suggested_commercial),
    })
}

pub(super) async fn put_policy(
    core: Core,
    caller: Caller,
    request: v1::PutPolicyRequest,
) -> Result<v1::PutPolicyResponse, Status> {
    let body = v1::PutPolicyRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutPolicy, &request.request_id, &body)?;
    let asked = required("policy", request.policy).map_err(|r| refused(&r))?;

    let view = core.read(None).await?;
    let command = super::policy::requested(view.state.0.policy(), asked)
        .map(|policy| Command::PutPolicy { policy, expected_revision: request.expected_revision });
    let outcome = core.execute_if(caller, key, command).await?;

    let policy = match &outcome.result {
        Ok(Reply::Policy(policy)) => Some(super::policy::shown(policy)),
        _ => None,
    };
    Ok(v1::PutPolicyResponse { header: Some(core.header(outcome.revision)), policy })
}
