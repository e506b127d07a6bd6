//! Issuing, listing and revoking tokens.

use super::access::{TOKEN_PREFIX, fresh_token, hash};
use super::{Core, key, paged, path, plant_limit};
use crate::wire::{Mapped, required};
use millpool_alliance::ledger::Account;
use millpool_alliance::people::{AccessChange, ApiToken, Duties, Rights};
use millpool_alliance::refusal::within;
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Command, PlantId, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1::{self, TokenKind};
use std::mem::take;
use tonic::Status;

const VALID_DAYS_MAX: i64 = 730;

/// A token of any kind.
pub(super) struct Token {
    pub(super) kind: TokenKind,
    pub(super) sha256: [u8; 32],
    pub(super) account: Option<Account>,
    name: String,
    rights: Rights,
    expires_at: i64,
}

impl Token {
    fn id(&self) -> String {
        hex::encode(&self.sha256[..8])
    }

    pub(super) fn shown(&self, state: &State) -> v1::AccessToken {
        v1::AccessToken {
            id: self.id(),
            kind: self.kind.into(),
            name: self.name.clone(),
            account: self.account.wire(),
            rights: self.rights.wire(),
            expires_at_s: self.expires_at,
            created_by: state.issuer_of(&self.sha256).unwrap_or_default().to_owned(),
        }
    }
}

pub(super) fn command(change: AccessChange) -> Command {
    Command::Access(Box::new(change))
}

/// Whether a person or token with this company and these rights is the caller's to manage, or an auditor's to see.
pub(super) fn manages(state: &State, caller: &Caller, account: Option<&Account>, rights: &Rights) -> bool {
    Account::of(caller).is_none_or(|own| {
        account.is_some_and(|account| *account == own || state.linked(&own) == Some(account))
            && state.viewer().cover(rights.plant.as_ref())
    })
}

/// Refuses to give rights beyond the caller's plant.
pub(super) fn check_may_give(state: &State, rights: &Rights) -> Result<(), Refusal> {
    let limit = state.viewer().plant.as_ref().filter(|own| rights.plant.as_ref() != Some(*own));
    limit.map_or(Ok(()), |own| Err(plant_limit::outside(own)))
}

/// The company that a request names, or else the caller's.
pub(super) fn company(
    state: &State,
    caller: &Caller,
    named: Option<v1::Account>,
) -> Result<Account, Refusal> {
    let named: Option<Account> = Mapped::read(named)?;
    let account = required("account", named.or_else(|| Account::of(caller)))?;
    match state.knows_company(&account) && manages(state, caller, Some(&account), state.viewer()) {
        true => Ok(account),
        false => Err(Refusal::unknown("account.id", account.id())),
    }
}

/// The unrevoked tokens that the caller manages, by id.
pub(super) fn visible(state: &State, caller: &Caller) -> Vec<Token> {
    visible_among(state, caller, |_| true)
}

/// The same, of those whose expiry `is_wanted`.
fn visible_among(state: &State, caller: &Caller, is_wanted: impl Fn(i64) -> bool) -> Vec<Token> {
    let of_principal = |kind, holder: Caller, sha256, expires_at| Token {
        kind,
        sha256,
        account: state.company_of(&holder),
        name: holder.id.to_string(),
        rights: match holder.role {
            Role::Agent => Rights::new(Duties::NONE, Some(PlantId::trusted(holder.id.as_str()))),
            _ => Rights::default(),
        },
        expires_at,
    };
    let principals = state.principals().values().filter(|p| !p.revoked && is_wanted(p.expires_at)).map(|p| {
        let kind = if p.role == Role::Agent { TokenKind::Agent } else { TokenKind::Principal };
        of_principal(kind, Caller { role: p.role, id: p.id.clone() }, p.token_sha256, p.expires_at)
    });
    let tickets = state.join_tickets().filter(|it| !it.is_used && is_wanted(it.expires_at)).map(|ticket| {
        let agent = Caller { role: Role::Agent, id: PrincipalId::trusted(ticket.plant.as_str()) };
        of_principal(TokenKind::Join, agent, ticket.sha256, ticket.expires_at)
    });
    let issued = state.api_tokens().filter(|token| is_wanted(token.expires_at)).map(|token| {
        let ApiToken { account, name, sha256, rights, expires_at } = ApiToken::clone(token);
        Token { kind: TokenKind::Api, sha256, account: Some(account), name, rights, expires_at }
    });
    let mut all: Vec<Token> = principals.chain(tickets).chain(issued).collect();
    all.retain(|token| manages(state, caller, token.account.as_ref(), &token.rights));
    all.sort_by_key(|token| token.sha256);
    all
}

/// A company's tokens that are due to be replaced: the caller's own, and all that it administers.
pub(super) fn expiring(core: &Core, state: &State, caller: &Caller) -> Vec<v1::AccessToken> {
    if Account::of(caller).is_none() {
        return Vec::new();
    }
    let is_administrator = core.require(Duties::ADMIN).is_ok();

    let mut tokens = visible_among(state, caller, |expires_at| state.expires_soon(expires_at));
    tokens.retain(|token| matches!(token.kind, TokenKind::Api | TokenKind::Principal));
    tokens.retain(|token| is_administrator || core.token() == Some(token.sha256));

    tokens.sort_by_key(|token| token.expires_at);
    tokens.iter().map(|token| token.shown(state)).collect()
}

pub(super) async fn create(
    core: Core,
    caller: Caller,
    mut request: v1::CreateTokenRequest,
) -> Result<v1::CreateTokenResponse, Status> {
    let key = key(path::CreateToken, &take(&mut request.request_id), &request)?;
    let (secret, state) = (format!("{TOKEN_PREFIX}{}", fresh_token()?), core.applied());
    let sha256 = hash(&secret);
    let put = company(&state, &caller, request.account).and_then(|account| {
        within("valid_days", request.valid_days.into(), 1, VALID_DAYS_MAX)?;
        let rights = Rights::read(request.rights)?;
        check_may_give(&state, &rights)?;
        let expires_at = core.clock.now_s() + i64::from(request.valid_days) * 86_400;
        Ok(AccessChange::PutToken(ApiToken {
            account,
            name: request.name.trim().to_owned(),
            sha256,
            rights,
            expires_at,
        }))
    });
    let outcome = core.execute_if(caller, key, put.map(command)).await?;
    let is_stored = core.applied().api_tokens().any(|token| token.sha256 == sha256);
    Ok(v1::CreateTokenResponse {
        header: Some(core.header(outcome.revision)),
        token: if is_stored { secret } else { String::new() },
        connection: Some(core.connection()),
    })
}

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListTokensRequest,
) -> Result<v1::ListTokensResponse, Status> {
    let view = core.read(None).await?;
    let (page, next_page_token) =
        paged(visible(&view.state.0, &caller).into_iter(), &request.page, Token::id)?;
    let tokens = page.iter().map(|token| token.shown(&view.state.0)).collect();
    Ok(v1::ListTokensResponse { header: Some(core.header(view.revision)), tokens, next_page_token })
}

/// Refuses to revoke the caller's own token, or a principal whose revocation would lock out operators or auditors.
pub(super) fn check_revocable(core: &Core, state: &State, token: &Token) -> Result<(), Refusal> {
    let has_people = token.kind == TokenKind::Principal
        && token.account.is_none()
        && state
            .people()
            .values()
            .any(|p| p.account().is_none() && p.company.as_ref().is_some_and(|id| id.as_str() == token.name));
    if !has_people && core.token() != Some(token.sha256) {
        return Ok(());
    }
    let accepted = msg!(
        "accepted-revocable-token",
        "a token that neither this call nor an operator's or auditor's sign-in depends on; replace it instead"
    );
    Err(Refusal::of_field(Reason::WrongStatus, "id", &token.name, accepted))
}

pub(super) async fn revoke(
    core: Core,
    caller: Caller,
    mut request: v1::RevokeTokenRequest,
) -> Result<v1::RevokeTokenResponse, Status> {
    let key = key(path::RevokeToken, &take(&mut request.request_id), &request)?;
    let state = core.applied();
    let token = visible(&state, &caller).into_iter().find(|token| token.id() == request.id);
    let revoke = token.ok_or_else(|| Refusal::unknown("id", &request.id)).and_then(|token| {
        check_revocable(&core, &state, &token).map(|()| command(AccessChange::RevokeToken(token.sha256)))
    });
    let outcome = core.execute_if(caller, key, revoke).await?;
    Ok(v1::RevokeTokenResponse { header: Some(core.header(outcome.revision)) })
}
