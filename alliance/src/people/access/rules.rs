//! Changes of profiles and tokens.

use super::{AccessChange, ApiToken, Issuer, Profile};
use crate::base::features::Feature;
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::command::{Caller, Reply};
use crate::ledger::Account;
use crate::people::{Duties, Person, Rights};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// Most API tokens of a company.
const TOKENS_MAX: i64 = 50;

fn check_email(email: &str) -> Result<(), Refusal> {
    text("email", email, 0, 200)?;
    let is_plain = |part: &str| {
        !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || "._+-'".contains(c))
    };
    match email.is_empty()
        || email.split_once('@').is_some_and(|(user, host)| is_plain(user) && is_plain(host))
    {
        true => Ok(()),
        false => Err(Refusal::of_field(
            Reason::InvalidField,
            "email",
            email,
            msg!("accepted-person-email", "one email address, or none"),
        )),
    }
}

impl State {
    /// The API tokens that companies have issued.
    pub fn api_tokens(&self) -> impl Iterator<Item = &Arc<ApiToken>> {
        self.access.tokens.values()
    }

    /// The login of the person who made the token with this hash.
    pub fn issuer_of(&self, sha256: &[u8; 32]) -> Option<&str> {
        self.access.issuers.get(sha256).map(|issuer| issuer.login.as_str())
    }

    pub(crate) fn change_access(&mut self, change: AccessChange) -> Result<Reply, Refusal> {
        self.require(Feature::CompanyAccess, "managing a company's access")?;
        match change {
            AccessChange::PutPerson(person, profile) => self.put_profile(*person, profile)?,
            AccessChange::RemovePerson(login, tokens) => {
                tokens.iter().try_for_each(|sha256| self.revoke_token(sha256))?;
                self.remove_person(&login)?;
            }
            AccessChange::PutToken(token) => self.put_token(token)?,
            AccessChange::RevokeToken(sha256) => self.revoke_token(&sha256)?,
            AccessChange::SetStatus(membership) => self.on_status_requested(&membership)?,
            AccessChange::Link { member, buyer } => self.link_company(&member, buyer)?,
        }
        Ok(Reply::Stored)
    }

    fn check_rights(&self, account: Option<&Account>, rights: &Rights) -> Result<(), Refusal> {
        if !(1..=Duties::ANY.0).contains(&rights.duties.0) || account.is_none() && !rights.are_full() {
            let accepted = msg!(
                "accepted-duties",
                "one or more of administrator, planner, shop floor and finance; only buyers and members have them"
            );
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "rights.duties",
                rights.duties.names().collect::<Vec<_>>().join(", "),
                accepted,
            ));
        }
        let Some(id) = &rights.plant else { return Ok(()) };
        let own =
            self.plants().get(id).filter(|plant| account == Some(&Account::Member(plant.member.clone())));
        own.map(drop).ok_or_else(|| Refusal::unknown("rights.plant_id", id))
    }

    fn put_profile(&mut self, person: Person, profile: Profile) -> Result<(), Refusal> {
        let (account, old) = (person.account(), self.profile(&person.login));
        self.put_person(person)?;
        if profile.rights != old.rights {
            self.check_rights(account.as_ref(), &profile.rights)?;
        }
        if profile.email != old.email {
            check_email(&profile.email)?;
        }
        self.access.profiles.put(old.login.clone(), Arc::new(Profile { login: old.login, ..profile }));
        Ok(())
    }

    fn put_token(&mut self, token: ApiToken) -> Result<(), Refusal> {
        text("name", &token.name, 1, 60)?;
        if !self.knows_company(&token.account) {
            return Err(Refusal::unknown("account.id", token.account.id()));
        }
        self.check_rights(Some(&token.account), &token.rights)?;
        let others = || self.api_tokens().filter(|other| other.account == token.account);
        within("tokens (count)", others().count() as i64 + 1, 1, TOKENS_MAX)?;
        if others().any(|other| other.name == token.name) {
            let accepted = msg!(
                "accepted-new-token-name",
                "a name that none of the company's tokens has; or revoke that token first"
            );
            return Err(Refusal::of_field(Reason::AlreadyExists, "name", &token.name, accepted));
        }
        self.note_issued(token.sha256);
        self.access.tokens.put(token.sha256, Arc::new(token));
        Ok(())
    }

    pub(super) fn revoke_token(&mut self, sha256: &[u8; 32]) -> Result<(), Refusal> {
        self.access.tokens.take(sha256);
        if let Some(plant) = self.join_ticket(sha256).map(|ticket| ticket.plant.clone()) {
            self.people.join_tickets.take(&plant);
        }
        let Some((role, id)) = self.people.tokens.get(sha256).cloned() else { return Ok(()) };
        let Some(account) = Account::of(&Caller { role, id: id.clone() }) else {
            return self.revoke_principal(role, &id).map(drop);
        };
        // A company's principal is deleted, because a revoked one locks out its people.
        self.people.tokens.take(sha256);
        self.people.principals.take(&(role, id));
        self.register_buyer(&account, account.id())
    }

    /// Records that the entry's actor has made a token. A person also answers for what their tokens make.
    pub(crate) fn note_issued(&mut self, sha256: [u8; 32]) {
        let login = self.actor().and_then(|actor| {
            let account = Account::of(&actor.caller);
            let token = self
                .api_tokens()
                .find(|token| Some(&token.account) == account.as_ref() && token.name == actor.token);
            token.map_or(Some(actor.login.as_str()), |token| self.issuer_of(&token.sha256)).map(str::to_owned)
        });
        self.note_issuer(sha256, login.filter(|login| !login.is_empty()));
    }

    /// Stores who made a token, and drops the issuers of tokens that are gone.
    pub(crate) fn note_issuer(&mut self, sha256: [u8; 32], login: Option<String>) {
        let Some(login) = login.filter(|_| self.has(Feature::CompanyAccess)) else { return };
        let is_gone = |hash: &[u8; 32]| {
            self.access.tokens.get(hash).is_none()
                && self.people.tokens.get(hash).is_none()
                && self.join_ticket(hash).is_none()
        };
        for gone in
            self.access.issuers.values().map(|issuer| issuer.sha256).filter(is_gone).collect::<Vec<_>>()
        {
            self.access.issuers.take(&gone);
        }
        self.access.issuers.put(sha256, Issuer { sha256, login });
    }
}
