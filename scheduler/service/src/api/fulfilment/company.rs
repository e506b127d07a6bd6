//! Companies' settings, and the policy's preset.

use crate::api::path;
use crate::api::status::refused;
use crate::api::{Core, key};
use crate::wire::{Mapped, required};
use millpool_alliance::fulfilment::{Company, Fulfil, Rules, Site};
use millpool_alliance::ledger::Account;
use millpool_alliance::registry::{Policy, Role};
use millpool_alliance::{Caller, Command, MemberId, PlantId, Reason, Refusal, Reply, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

/// The company that a request is about: the caller's own, or any that an operator names.
pub(super) fn account_of(caller: &Caller, named: Option<v1::Account>) -> Result<Account, Refusal> {
    let named: Option<Account> = Mapped::read(named)?;
    match (Account::of(caller), named) {
        (Some(own), Some(named)) if own != named => Err(Refusal::unknown("account.id", named.id())),
        (own, named) => Ok(own.or(named).unwrap_or(Account::Fee)),
    }
}

fn plants_of(state: &State, member: &MemberId) -> Vec<PlantId> {
    state.plants().values().filter(|plant| plant.member == *member).map(|plant| plant.id.clone()).collect()
}

/// A company's settings without its secrets.
fn shown(state: &State, account: &Account) -> v1::Company {
    let mut company = state
        .companies()
        .get(account)
        .map_or_else(|| Company::new(account.clone()), |known| Company::clone(known));
    if let Account::Member(member) = account {
        let site = |plant| {
            state
                .site(account, Some(&plant))
                .cloned()
                .unwrap_or(Site { plant: Some(plant), ..Site::default() })
        };
        company.sites = plants_of(state, member).into_iter().map(site).collect();
    }
    for channel in &mut company.channels {
        (channel.target, channel.secret) = (channel.shown_target(), String::new());
    }
    company.wire()
}

pub(crate) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetCompanyRequest,
) -> Result<v1::GetCompanyResponse, Status> {
    let account = account_of(&caller, request.account).map_err(|r| refused(&r))?;
    let read = core.read(request.consistency).await?;
    let state = &read.state.0;
    let members = state.members().values().filter(|_| caller.role != Role::Member);
    let members = members.map(|member| v1::MemberName {
        id: member.id.to_string(),
        name: member.name.clone(),
        plant_ids: plants_of(state, &member.id).wire(),
    });
    Ok(v1::GetCompanyResponse {
        header: Some(core.header(read.revision)),
        company: Some(shown(state, &account)),
        members: members.collect(),
    })
}

fn read_company(caller: &Caller, company: Option<v1::Company>) -> Result<Company, Refusal> {
    let mut company = required("company", company)?;
    let account = account_of(caller, company.account.take())?;
    company.account = account.wire();
    Company::read(company)
}

pub(crate) async fn put(
    core: Core,
    caller: Caller,
    mut request: v1::PutCompanyRequest,
) -> Result<v1::PutCompanyResponse, Status> {
    let key = key(path::PutCompany, &take(&mut request.request_id), &request)?;
    let company = read_company(&caller, request.company).map_err(|r| refused(&r))?;
    let account = company.account.clone();
    let outcome = core.execute(caller, key, Command::Fulfil(Box::new(Fulfil::PutCompany(company)))).await?;
    Ok(v1::PutCompanyResponse {
        header: Some(core.header(outcome.revision)),
        company: Some(shown(&core.applied(), &account)),
    })
}

/// Restores the recommended settings. The grid's origin and the webhooks' origins belong to the alliance, and stay.
pub(crate) async fn apply_preset(
    core: Core,
    caller: Caller,
    mut request: v1::ApplyPresetRequest,
) -> Result<v1::ApplyPresetResponse, Status> {
    let key = key(path::ApplyPreset, &take(&mut request.request_id), &request)?;
    if request.name != "recommended" {
        let accepted = msg!("accepted-one-of", "{choices}", choices = "recommended");
        return Err(refused(&Refusal::of_field(Reason::InvalidField, "name", request.name, accepted)));
    }
    let read = core.read(None).await?;
    let Rules { grid_origin, webhook_origins, .. } = read.state.0.fulfilment_rules().clone();
    let rules = Rules { grid_origin, webhook_origins, ..Rules::recommended() };
    let policy = Policy { fulfilment: Some(Arc::new(rules)), ..read.state.0.policy().clone() };
    let command = Command::PutPolicy { expected_revision: policy.revision, policy };
    let outcome = core.execute(caller, key, command).await?;

    let policy = match &outcome.result {
        Ok(Reply::Policy(policy)) => Some(crate::api::policy::shown(policy)),
        _ => None,
    };
    Ok(v1::ApplyPresetResponse { header: Some(core.header(outcome.revision)), policy })
}
