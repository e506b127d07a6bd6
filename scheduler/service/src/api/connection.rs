//! `ConnectionService`.

use super::Core;
use crate::wire::Mapped as _;
use millpool_alliance::Caller;
use millpool_alliance::ledger::Account;
use millpool_alliance::people::Holder;
use millpool_proto::{PUBLIC_SCHEMA, v1};
use tonic::Status;

/// Where the web listener serves the addresses, the CA and the schema.
pub const API_DOWNLOAD: &str = "/downloads/millpool-api.zip";

impl Core {
    pub(super) fn connection(&self) -> v1::Connection {
        v1::Connection {
            endpoints: self
                .consensus
                .status()
                .members
                .into_iter()
                .map(|node| node.addresses.public)
                .collect(),
            ca_pem: self.ca_pem.get().cloned().unwrap_or_default(),
            download_path: API_DOWNLOAD.to_owned(),
        }
    }
}

pub(super) async fn get(
    core: Core,
    _: Caller,
    request: v1::GetConnectionRequest,
) -> Result<v1::GetConnectionResponse, Status> {
    let files = if request.with_schema { PUBLIC_SCHEMA } else { &[] };
    let schema =
        files.iter().map(|&(path, content)| v1::SchemaFile { path: path.into(), content: content.into() });

    Ok(v1::GetConnectionResponse {
        header: Some(core.header(core.consensus.revision())),
        connection: Some(core.connection()),
        schema: schema.collect(),
    })
}

pub(super) async fn who_am_i(
    core: Core,
    caller: Caller,
    _: v1::WhoAmIRequest,
) -> Result<v1::WhoAmIResponse, Status> {
    let view = core.read(None).await?;
    let state = &view.state.0;
    let mut response = v1::WhoAmIResponse {
        header: Some(core.header(view.revision)),
        role: crate::wire::registry::role(caller.role).into(),
        id: caller.id.to_string(),
        ..Default::default()
    };

    if let Some(account) = Account::of(&caller) {
        response.company_name = state.company_name(&account);
        response.rights = core.rights().wire();
        response.linked = state.linked(&account).cloned().wire();
    }

    match core.grant.as_ref().map(|grant| &grant.identity.holder) {
        Some(Holder::Person(person)) => response.login.clone_from(&person.login),
        Some(Holder::Token(token)) => {
            response.token_name.clone_from(&token.name);
            response.expires_at_s = token.expires_at;
        }
        Some(Holder::Principal) | None => {
            let principal = core.token().and(state.principals().get(&(caller.role, caller.id)));
            response.expires_at_s = principal.map_or(0, |principal| principal.expires_at);
        }
    }
    Ok(response)
}
