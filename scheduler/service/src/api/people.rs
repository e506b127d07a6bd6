//! People and buyer companies. An operator manages everybody, and an administrator the people of its company or plant.

use super::path;
use super::status::{failure, refused};
use super::tokens::{self, check_may_give, manages};
use super::{Core, access, key, paged, password};
use crate::wire::{Mapped, people as wire, registry, required, unknown_enum};
use millpool_alliance::ledger::Account;
use millpool_alliance::people::{AccessChange, Credential, Person, Profile, Rights, login};
use millpool_alliance::refusal::within;
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Command, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1::{self, PersonAction};
use std::collections::BTreeMap;
use std::mem::take;
use std::sync::Arc;
use std::time::Duration;
use tonic::Status;

const INVITATION_LIFETIME: Duration = Duration::from_secs(7 * 86_400);
/// Most people that a company can add by itself.
const COMPANY_PEOPLE_MAX: i64 = 1000;
/// The company of operators and auditors, unless the invitation names another.
pub const ALLIANCE: &str = "alliance";

/// A new invitation and its secret.
fn invitation(core: &Core) -> Result<(Credential, String), Status> {
    let secret = access::fresh_token()?;
    let expires_at = core.clock.now_s() + core.clock.stretch_s(INVITATION_LIFETIME);
    Ok((Credential { sha256: access::hash(&secret), expires_at }, secret))
}

/// The secret of the invitation that a request has made; empty if that is no longer open. Only hashes are stored, so a
/// repeated request replaces the invitation of its first attempt with `own`.
async fn open_invitation(
    core: &Core,
    caller: Caller,
    login: &str,
    request_id: &str,
    (own, secret): (Credential, String),
) -> Result<String, Status> {
    let _turn = core.people_writes.lock().await;
    let person = managed(&core.applied(), &caller, login).ok();
    let Some(person) = person.filter(|p| p.invitation.is_some() && p.invitation_request_id == request_id)
    else {
        return Ok(String::new());
    };
    if person.invitation != Some(own) {
        let renewed = Person { invitation: Some(own), ..person };
        core.planner.execute(caller, None, Command::PutPerson(Box::new(renewed))).await.map_err(failure)?;
    }
    Ok(secret)
}

fn stored(core: &Core, caller: &Caller, login: &str) -> Option<v1::Person> {
    let state = core.applied();
    managed(&state, caller, login).ok().map(|person| wire::person(&state, &person, core.clock.now_s()))
}

/// A person whom the caller manages. Anybody else does not exist.
fn managed(state: &State, caller: &Caller, login: &str) -> Result<Person, Refusal> {
    let person = state
        .people()
        .get(login)
        .filter(|p| manages(state, caller, p.account().as_ref(), &state.rights_of(p)));
    person.map(|person| Person::clone(person)).ok_or_else(|| Refusal::unknown("login", login))
}

/// The command that stores a person. It has the profile only if that changes.
fn put(state: &State, person: Person, profile: Profile) -> Command {
    match profile == state.profile(&person.login) {
        true => Command::PutPerson(Box::new(person)),
        false => tokens::command(AccessChange::PutPerson(Box::new(person), profile)),
    }
}

/// Whether a company, or the alliance, would be left without anybody who can manage its people.
fn is_last(state: &State, person: &Person) -> bool {
    let sides = person.account().map(|account| state.both_sides(&account));
    let is_colleague = |other: &Person| match &sides {
        Some(sides) => other.account().is_some_and(|account| sides.contains(&account)),
        None => other.role == Role::Operator,
    };
    let is_admin = |p: &Person| state.rights_of(p).are_full() && state.caller_of(p).is_some();
    let has_signed_up = |p: &Person| !(p.password_hash.is_empty() && p.oidc_subject.is_empty());
    let mut others =
        state.people().values().filter(|other| other.login != person.login && is_colleague(other)).peekable();
    // A mistaken first invitation can be withdrawn, and an open invitation replaces only another one.
    is_colleague(person)
        && is_admin(person)
        && (has_signed_up(person) || others.peek().is_some())
        && !others.any(|other| is_admin(other) && (has_signed_up(other) || !has_signed_up(person)))
}

fn check_not_last(state: &State, person: &Person) -> Result<(), Refusal> {
    let login = person.login.as_str();
    let message = match person.role {
        _ if !is_last(state, person) => return Ok(()),
        Role::Operator => msg!(
            "person-last-operator",
            "{login} is the last operator; invite another, and wait until they have signed in",
            login
        ),
        _ => msg!(
            "person-last-administrator",
            "{login} is the company's last administrator; first make someone who can sign in an administrator",
            login
        ),
    };
    Err(Refusal::new(Reason::WrongStatus, message))
}

fn is_caller(core: &Core, person: &Person) -> bool {
    person.sessions.iter().any(|session| Some(session.sha256) == core.token())
}

pub(super) async fn invite(
    core: Core,
    caller: Caller,
    request: v1::InvitePersonRequest,
) -> Result<v1::InvitePersonResponse, Status> {
    // The fingerprint is stored and is not a cryptographic hash, so the password stays out of it.
    let body = v1::InvitePersonRequest { person: request.person.clone(), ..Default::default() };
    let key = key(path::InvitePerson, &request.request_id, &body)?;
    let (mut person, profile) =
        read_person(&caller, request.person, core.clock.now_s()).map_err(|r| refused(&r))?;
    let (credential, secret) = invitation(&core)?;
    match request.password.as_str() {
        "" => {
            person.invitation = Some(credential);
            person.invitation_request_id = request.request_id.clone();
        }
        initial => person.password_hash = password::hash("password", initial).await?,
    }
    let login = person.login.clone();
    let state = core.applied();
    let command = check_may_invite(&state, &caller, &person, &profile.rights)
        .and_then(|()| check_company_name(&state, &person))
        .map(|()| put(&state, person, profile));
    let outcome = core.execute_if(caller.clone(), key, command).await?;
    let invitation =
        open_invitation(&core, caller.clone(), &login, &request.request_id, (credential, secret)).await?;
    let person = stored(&core, &caller, &login);
    Ok(v1::InvitePersonResponse { header: Some(core.header(outcome.revision)), person, invitation })
}

/// Refuses an invitation that names a new buyer company under another's id: the person would see that company's bookings.
fn check_company_name(state: &State, person: &Person) -> Result<(), Refusal> {
    let existing = person.company.as_ref().and_then(|id| state.buyers().get(id));
    match existing.filter(|_| person.role == Role::Buyer && !person.company_name.is_empty()) {
        Some(buyer) if buyer.name != person.company_name => {
            let accepted = msg!(
                "accepted-new-company",
                "a new id, or no company_name to add the person to the company that has this one"
            );
            Err(Refusal::of_field(Reason::AlreadyExists, "person.company_id", &buyer.id, accepted))
        }
        _ => Ok(()),
    }
}

fn check_may_invite(state: &State, caller: &Caller, person: &Person, rights: &Rights) -> Result<(), Refusal> {
    if caller.role == Role::Operator {
        return Ok(());
    }
    check_may_give(state, rights)?;
    let account = person.account();
    if !manages(state, caller, account.as_ref(), rights) {
        return Err(Refusal::new(
            Reason::NotAllowed,
            msg!("person-other-company", "you can invite people only to your own company"),
        ));
    }
    let colleagues = state.people().values().filter(|other| other.account() == account);
    within("people (count)", colleagues.count() as i64 + 1, 1, COMPANY_PEOPLE_MAX)
}

fn read_person(caller: &Caller, asked: Option<v1::Person>, now: i64) -> Result<(Person, Profile), Refusal> {
    let (asked, is_company) = (required("person", asked)?, caller.role != Role::Operator);
    let role = if is_company && asked.role == 0 { caller.role } else { registry::read_role(asked.role)? };
    let company = match (role, asked.company_id.as_str()) {
        (Role::Operator | Role::Auditor, "") => ALLIANCE,
        (_, "") if is_company => caller.id.as_str(),
        (_, id) => id,
    };
    let person = Person {
        company: Some(wire::read_company("person.company_id", company)?),
        company_name: asked.company_name.trim().to_owned(),
        ..Person::new(login("person.login", &asked.login)?, asked.name.trim().to_owned(), role, now)
    };
    let rights: Option<Rights> = Mapped::read(asked.rights)?;
    let profile = Profile {
        login: person.login.clone(),
        rights: required("person.rights", rights.or_else(|| (!is_company).then(Rights::default)))?,
        email: asked.email.trim().to_owned(),
        totp: None,
    };
    Ok((person, profile))
}

pub(super) async fn update(
    core: Core,
    caller: Caller,
    request: v1::UpdatePersonRequest,
) -> Result<v1::UpdatePersonResponse, Status> {
    let body = v1::UpdatePersonRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::UpdatePerson, &request.request_id, &body)?;
    let login = login("login", &request.login).map_err(|r| refused(&r))?;
    let (credential, secret) = invitation(&core)?;
    // A sign-in between the read and the write would make the write fail.
    let turn = core.people_writes.lock().await;
    core.linearize().await?;
    let command = change(&core, &caller, &login, &request, credential);
    let outcome = core.execute_if(caller.clone(), key, command).await?;
    drop(turn);
    let invitation = match request.action() {
        PersonAction::Reset => {
            open_invitation(&core, caller.clone(), &login, &request.request_id, (credential, secret)).await?
        }
        _ => String::new(),
    };
    let person = stored(&core, &caller, &login);
    Ok(v1::UpdatePersonResponse { header: Some(core.header(outcome.revision)), person, invitation })
}

fn change(
    core: &Core,
    caller: &Caller,
    login: &str,
    request: &v1::UpdatePersonRequest,
    invitation: Credential,
) -> Result<Command, Refusal> {
    let state = &core.applied();
    let (old, mut profile) = (managed(state, caller, login)?, state.profile(login));
    let locks_out = match request.action() {
        PersonAction::Remove => true,
        // An operator can enable a company's administrator again.
        PersonAction::Disable => caller.role != Role::Operator || old.role == Role::Operator,
        PersonAction::Reset => is_caller(core, &old),
        _ => false,
    };
    if locks_out {
        check_not_last(state, &old)?;
    }
    profile.totp.take_if(|_| request.action() == PersonAction::Reset);
    let wrong_status = |accepted| Err(Refusal::of_field(Reason::WrongStatus, "login", login, accepted));
    let person = match (request.action(), old.company.is_some()) {
        (PersonAction::Remove, _) => return Ok(Command::RemovePerson(old.login)),
        (PersonAction::Approve, false) => Person { company: Some(approved_company(state, request)?), ..old },
        (PersonAction::Approve, true) => {
            return wrong_status(msg!(
                "accepted-applicant",
                "a person who has applied and is not approved yet"
            ));
        }
        (PersonAction::Unspecified, _) => {
            return Err(unknown_enum(
                "action",
                request.action,
                "approve, reset, sign out, disable, enable or remove",
            ));
        }
        (_, false) => {
            return wrong_status(msg!(
                "accepted-approved-person",
                "an approved person; approve or remove an applicant"
            ));
        }
        (PersonAction::Reset, _) => Person {
            password_hash: String::new(),
            oidc_subject: String::new(),
            invitation: Some(invitation),
            invitation_request_id: request.request_id.clone(),
            sessions: Vec::new(),
            ..old
        },
        (PersonAction::SignOut, _) => Person { sessions: Vec::new(), ..old },
        (PersonAction::Disable, _) => {
            Person { disabled: true, sessions: Vec::new(), invitation: None, ..old }
        }
        (PersonAction::Enable, _) => Person { disabled: false, ..old },
    };
    Ok(put(state, person, profile))
}

fn edited(
    state: &State,
    caller: &Caller,
    login: &str,
    request: v1::EditPersonRequest,
) -> Result<Command, Refusal> {
    let (mut person, mut profile) = (managed(state, caller, login)?, state.profile(login));
    if let Some(rights) = request.rights {
        profile.rights = Rights::read(rights)?;
        check_may_give(state, &profile.rights)?;
        if !profile.rights.are_full() {
            check_not_last(state, &person)?;
        }
    }
    if let Some(email) = request.email.filter(|email| email.trim() != profile.email) {
        profile.email = email.trim().to_owned();
        // A reset link that went to the old address stops working.
        person.invitation.take_if(|_| !person.password_hash.is_empty());
    }
    Ok(put(state, person, profile))
}

pub(super) async fn edit(
    core: Core,
    caller: Caller,
    mut request: v1::EditPersonRequest,
) -> Result<v1::EditPersonResponse, Status> {
    let key = key(path::EditPerson, &take(&mut request.request_id), &request)?;
    let login = login("login", &request.login).map_err(|r| refused(&r))?;
    let _turn = core.people_writes.lock().await;
    core.linearize().await?;
    if request.rights.is_none() && request.email.is_none() {
        let person =
            stored(&core, &caller, &login).ok_or_else(|| refused(&Refusal::unknown("login", &login)))?;
        return Ok(v1::EditPersonResponse {
            header: Some(core.header(core.consensus.revision())),
            person: Some(person),
        });
    }
    let command = edited(&core.applied(), &caller, &login, request);
    let outcome = core.execute_if(caller.clone(), key, command).await?;
    Ok(v1::EditPersonResponse {
        header: Some(core.header(outcome.revision)),
        person: stored(&core, &caller, &login),
    })
}

pub(super) async fn remove(
    core: Core,
    caller: Caller,
    mut request: v1::RemovePersonRequest,
) -> Result<v1::RemovePersonResponse, Status> {
    let request_id = take(&mut request.request_id);
    let key = (!request.preview).then(|| key(path::RemovePerson, &request_id, &request)).transpose()?;
    let login = login("login", &request.login).map_err(|r| refused(&r))?;
    let _turn = core.people_writes.lock().await;
    core.linearize().await?;
    let state = core.applied();
    let (person, mut made) = (managed(&state, &caller, &login), tokens::visible(&state, &caller));
    made.retain(|token| state.issuer_of(&token.sha256) == Some(login.as_str()));
    let is_last = person.as_ref().is_ok_and(|person| is_last(&state, person));
    let tokens = made.iter().map(|token| token.shown(&state)).collect();
    let Some(key) = key else {
        person.map_err(|r| refused(&r))?;
        return Ok(v1::RemovePersonResponse { header: Some(core.header(state.revision())), tokens, is_last });
    };
    made.retain(|token| request.revoke_tokens && token.kind != v1::TokenKind::Agent);
    let command = person.and_then(|person| {
        if !request.confirm_last || caller.role != Role::Operator || is_caller(&core, &person) {
            check_not_last(&state, &person)?;
        }
        made.iter().try_for_each(|token| tokens::check_revocable(&core, &state, token))?;
        Ok(match made.is_empty() {
            true => Command::RemovePerson(login),
            false => tokens::command(AccessChange::RemovePerson(
                login,
                made.iter().map(|token| token.sha256).collect(),
            )),
        })
    });
    let outcome = core.execute_if(caller, key, command).await?;
    Ok(v1::RemovePersonResponse { header: Some(core.header(outcome.revision)), tokens, is_last })
}

/// The company that an applicant joins. An existing one must be meant: the applicant will see its bookings.
fn approved_company(state: &State, request: &v1::UpdatePersonRequest) -> Result<PrincipalId, Refusal> {
    let id = wire::read_company("company_id", &request.company_id)?;
    let exists = state.knows_company(&Account::Buyer(id.clone()));
    match (exists, request.join_existing) {
        (true, false) => {
            let accepted = msg!(
                "accepted-new-or-joined-company",
                "a new id, or join_existing to add the person to that company"
            );
            Err(Refusal::of_field(Reason::AlreadyExists, "company_id", id, accepted))
        }
        (false, true) => Err(Refusal::unknown("company_id", id)),
        _ => Ok(id),
    }
}

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListPeopleRequest,
) -> Result<v1::ListPeopleResponse, Status> {
    let view = core.read(None).await?;
    let (state, now) = (&view.state.0, core.clock.now_s());
    let is_visible = |p: &&Arc<Person>| manages(state, &caller, p.account().as_ref(), &state.rights_of(p));
    let (shown, next_page_token) =
        paged(state.people().values().filter(is_visible), &request.page, |p| p.login.clone())?;
    Ok(v1::ListPeopleResponse {
        header: Some(core.header(view.revision)),
        people: shown.into_iter().map(|p| wire::person(state, p, now)).collect(),
        next_page_token,
    })
}

pub(super) async fn put_buyer(
    core: Core,
    caller: Caller,
    request: v1::PutBuyerRequest,
) -> Result<v1::PutBuyerResponse, Status> {
    let body = v1::PutBuyerRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutBuyer, &request.request_id, &body)?;
    let buyer = required("buyer", request.buyer).and_then(wire::read_buyer).map_err(|r| refused(&r))?;
    let outcome = core.execute(caller, key, Command::PutBuyer(buyer)).await?;
    Ok(v1::PutBuyerResponse { header: Some(core.header(outcome.revision)) })
}

pub(super) async fn list_buyers(
    core: Core,
    _caller: Caller,
    request: v1::ListBuyersRequest,
) -> Result<v1::ListBuyersResponse, Status> {
    let view = core.read(None).await?;
    let state = &view.state.0;
    let with_token =
        state.principals().values().filter(|p| p.role == Role::Buyer).map(|p| (p.id.as_str(), ""));
    let named = state.buyers().values().map(|buyer| (buyer.id.as_str(), buyer.name.as_str()));
    let all: BTreeMap<&str, &str> = with_token.chain(named).collect();
    let all = all.into_iter().map(|(id, name)| v1::Buyer { id: id.to_owned(), name: name.to_owned() });
    let (buyers, next_page_token) = paged(all, &request.page, |buyer| buyer.id.clone())?;
    Ok(v1::ListBuyersResponse { header: Some(core.header(view.revision)), buyers, next_page_token })
}
