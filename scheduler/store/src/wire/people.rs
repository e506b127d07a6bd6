//! People and buyer companies.

use super::Mapped;
use super::convert::bytes_32;
use super::registry::role;
use millpool_alliance::people::{Buyer, Credential, Person};
use millpool_alliance::registry::Role;
use millpool_alliance::{MemberId, PrincipalId, Refusal, State};
use millpool_proto::{state::v1 as stored, v1};

structs! {
    Credential => stored::Credential { sha256 as bytes_32("credential.sha256 (bytes)"), expires_at: expires_at_s }
    Person => stored::Person {
        login, name, role, company: company_id, company_name, application_note, disabled, password_hash,
        oidc_subject, invitation, invitation_request_id, sessions, created_at: created_at_s,
        signed_in_at: signed_in_at_s, revision,
    }
    Buyer => v1::Buyer { id as buyer_id, name }
}
map!(mod buyer_id, PrincipalId => String, |own| own.wire(), |text| read_company("buyer.id", &text));

functions! {
    /// A person as the log and snapshots keep them.
    pub fn stored(&Person) -> stored::Person;
    /// The inverse of [`stored`].
    pub fn read_stored(stored::Person) -> Result<Person, Refusal>;
    /// A buyer on the wire.
    pub fn buyer(&Buyer) -> v1::Buyer;
    /// Reads a buyer.
    pub fn read_buyer(v1::Buyer) -> Result<Buyer, Refusal>;
}

/// A person as the API shows them: without any hash.
pub fn person(state: &State, p: &Person, now: i64) -> v1::Person {
    let status = match (&p.company, state.caller_of(p)) {
        (None, _) => v1::PersonStatus::Applied,
        (_, None) => v1::PersonStatus::Disabled,
        _ if p.password_hash.is_empty() && p.oidc_subject.is_empty() => v1::PersonStatus::Invited,
        _ => v1::PersonStatus::Active,
    };
    let company_name = match (p.role, &p.company) {
        (Role::Buyer, Some(id)) => state.buyers().get(id).map(|buyer| &buyer.name),
        (Role::Member, Some(id)) => {
            state.members().get(&MemberId::trusted(id.as_str())).map(|member| &member.name)
        }
        _ => None,
    };
    let profile = state.profile(&p.login);
    v1::Person {
        rights: profile.rights.wire(),
        has_totp: profile.totp.is_some(),
        email: profile.email,
        login: p.login.clone(),
        name: p.name.clone(),
        role: role(p.role).into(),
        company_id: p.company.wire(),
        company_name: company_name.unwrap_or(&p.company_name).clone(),
        status: status.into(),
        application_note: p.application_note.clone(),
        created_at_s: p.created_at,
        signed_in_at_s: p.signed_in_at,
        sessions: p.sessions.iter().filter(|session| session.expires_at > now).count() as u32,
        invitation_expires_at_s: p.invitation.map(|open| open.expires_at).filter(|at| *at > now).unwrap_or(0),
    }
}

/// Reads a company's id from `field`.
pub fn read_company(field: &str, id: &str) -> Result<PrincipalId, Refusal> {
    PrincipalId::parse(id).map_err(|refusal| {
        Refusal::of_field(refusal.reason, field, id, refusal.message.worded(refusal.accepted))
    })
}
