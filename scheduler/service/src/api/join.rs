//! `JoinService`.

use super::status::{failed_with, failure, reasons, refused};
use super::{Core, access, path};
use crate::wire::Mapped;
use millpool_alliance::people::join::{JOIN_VALID_MAX_S, JoinTicket};
use millpool_alliance::refusal::within;
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Command, PlantId, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

const SECRET_PREFIX: &str = "mpj_";

impl Core {
    /// The caller of `rpc`. A join token's secret counts for `Join` only.
    pub(super) async fn grant_for(&self, rpc: &str, metadata: &MetadataMap) -> Result<access::Grant, Status> {
        let secret =
            access::bearer(metadata).filter(|token| rpc == path::Join && token.starts_with(SECRET_PREFIX));
        let Some(secret) = secret else { return self.authenticate(metadata).await };
        let view = self.read(None).await?;
        let ticket = view.state.0.join_ticket(&access::hash(secret)).ok_or_else(|| {
            let message = msg!("join-token-replaced", "the join token is unknown or was replaced; ask the operator for a new one (millpool plants invite)");
            failed_with(Code::Unauthenticated, reasons::UNAUTHENTICATED, message, &[])
        })?;
        let identity = view.state.0.identify_principal(Caller {
            role: Role::Agent,
            id: PrincipalId::trusted(ticket.plant.as_str()),
        });
        Ok(access::Grant { identity: identity.ok_or_else(access::token_ended)?, token: Some(ticket.sha256) })
    }
}

fn machine_ids(state: &State, plant: &str) -> Vec<String> {
    let own = state.stations().values().filter(|station| station.machine.plant.as_str() == plant);
    own.map(|station| station.id().to_string()).collect()
}

pub(super) async fn create_token(
    core: Core,
    caller: Caller,
    request: v1::CreateJoinTokenRequest,
) -> Result<v1::CreateJoinTokenResponse, Status> {
    let plant = PlantId::parse(&request.plant_id).map_err(|r| refused(&r))?;
    within("valid_s", request.valid_s.into(), 1, JOIN_VALID_MAX_S).map_err(|r| refused(&r))?;
    let view = core.read(None).await?;
    if !super::capacity::sees_plant(&view.state.0, &caller, &plant)
        || machine_ids(&view.state.0, plant.as_str()).is_empty()
    {
        let accepted = msg!(
            "accepted-plant-with-machine",
            "a registered plant that has a machine; import its machines first"
        );
        return Err(refused(&Refusal::of_field(Reason::InvalidField, "plant_id", plant, accepted)));
    }
    let secret = format!("{SECRET_PREFIX}{}", access::fresh_token()?);
    let expires_at = core.clock.now_s() + i64::from(request.valid_s);
    let ticket = JoinTicket { plant, sha256: access::hash(&secret), expires_at, is_used: false };
    let outcome =
        core.planner.execute(caller, None, Command::PutJoinTicket(ticket)).await.map_err(failure)?;
    let v1::Connection { endpoints, ca_pem, .. } = core.connection();
    Ok(v1::CreateJoinTokenResponse {
        header: Some(core.header(outcome.revision)),
        token: Some(v1::JoinToken {
            plant_id: request.plant_id,
            endpoints,
            secret,
            ca_pem,
            ..Default::default()
        }),
        expires_at_s: expires_at,
    })
}

pub(super) async fn join(
    core: Core,
    caller: Caller,
    request: v1::JoinRequest,
) -> Result<v1::JoinResponse, Status> {
    let token = Mapped::read(request.token_sha256).map_err(|r| refused(&r))?;
    let command = Command::Join { ticket: access::hash(&request.secret), token };
    let outcome = core.planner.execute(caller.clone(), None, command).await.map_err(failure)?;
    let machine_ids = machine_ids(&core.applied(), caller.id.as_str());
    Ok(v1::JoinResponse { header: Some(core.header(outcome.revision)), machine_ids })
}
