//! Rules for storing people and buyers, and lookups by session and invitation.

use super::{APPLICATIONS_MAX, Buyer, Credential, PEOPLE_MAX, Person, SESSIONS_MAX, login};
use crate::base::features::Feature;
use crate::base::id::{MemberId, PrincipalId};
use crate::base::limits::REQUEST_ID_LENGTH_MAX;
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::table::Table;
use crate::capacity::registry::Role;
use crate::command::{Caller, Reply};
use crate::ledger::Account;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// People by login.
    pub fn people(&self) -> &Table<String, Arc<Person>> {
        &self.people.people
    }

    /// Buyer companies by id.
    pub fn buyers(&self) -> &Table<PrincipalId, Arc<Buyer>> {
        &self.people.buyers
    }

    /// As whom a person acts; None for an applicant, a disabled person, or one whose company is shut out.
    pub fn caller_of(&self, person: &Person) -> Option<Caller> {
        let id = person.company.clone().filter(|_| !person.disabled)?;
        let is_revoked =
            self.principals().get(&(person.role, id.clone())).is_some_and(|principal| principal.revoked);
        let caller = Caller { role: person.role, id };
        (!is_revoked && self.rights_in_effect(&caller, self.rights_of(person)).is_some()).then_some(caller)
    }

    /// The person who has an open session with this hash.
    pub fn person_of_session(&self, sha256: &[u8; 32], now: i64) -> Option<&Arc<Person>> {
        self.holder(sha256).filter(|person| person.sessions.iter().any(|open| is_valid(open, sha256, now)))
    }

    /// The person who has an open invitation with this hash.
    pub fn person_of_invitation(&self, sha256: &[u8; 32], now: i64) -> Option<&Arc<Person>> {
        self.holder(sha256)
            .filter(|person| person.invitation.is_some_and(|open| is_valid(&open, sha256, now)))
    }

    /// As whom the session with this hash acts.
    pub fn caller_of_session(&self, sha256: &[u8; 32], now: i64) -> Option<Caller> {
        self.caller_of(
            self.person_of_session(sha256, now)
                .filter(|person| self.second_step(person, sha256).is_none())?,
        )
    }

    fn holder(&self, sha256: &[u8; 32]) -> Option<&Arc<Person>> {
        self.people()
            .get(self.people.credentials.get(sha256)?)
            .filter(|person| self.caller_of(person).is_some())
    }

    /// Creates or replaces a person, and creates their buyer company if it does not exist.
    pub(crate) fn put_person(&mut self, mut person: Person) -> Result<Reply, Refusal> {
        self.require(Feature::People, "signing in")?;
        self.check_person(&person)?;
        self.check_replaces(&person)?;
        if let Some(id) = person.company.clone() {
            let name = std::mem::take(&mut person.company_name);
            if person.role == Role::Buyer && self.buyers().get(&id).is_none() {
                self.put_buyer(Buyer { name: if name.is_empty() { id.to_string() } else { name }, id })?;
            }
        }
        self.people.take_person(&person.login);
        person.revision = self.revision;
        self.people.keep_person(Arc::new(person));
        Ok(Reply::Stored)
    }

    fn check_person(&self, person: &Person) -> Result<(), Refusal> {
        if login("person.login", &person.login)? != person.login {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "person.login",
                &person.login,
                msg!("accepted-lower-case-login", "a login in lower case"),
            ));
        }
        text("person.name", &person.name, 1, 100)?;
        text("person.company_name", &person.company_name, usize::from(person.company.is_none()), 100)?;
        text("person.application_note", &person.application_note, 0, 500)?;
        text("person.oidc_subject", &person.oidc_subject, 0, 1000)?;
        text("person.invitation_request_id", &person.invitation_request_id, 0, REQUEST_ID_LENGTH_MAX)?;
        within("person.password_hash (bytes)", person.password_hash.len() as i64, 0, 200)?;
        within("person.sessions (count)", person.sessions.len() as i64, 0, SESSIONS_MAX as i64)?;
        match (person.role, &person.company) {
            (Role::Member, Some(id)) if self.members().get(&MemberId::trusted(id.as_str())).is_none() => {
                Err(Refusal::unknown("person.company_id", id))
            }
            (Role::Buyer, _) | (Role::Member | Role::Operator | Role::Auditor, Some(_)) => Ok(()),
            (role, _) => {
                let (role, accepted) = (
                    format!("{role:?}").to_lowercase(),
                    msg!("accepted-person-role", "buyer, member, operator or auditor"),
                );
                Err(Refusal::of_field(Reason::InvalidField, "person.role", role, accepted))
            }
        }
    }

    fn check_replaces(&self, person: &Person) -> Result<(), Refusal> {
        let refuse =
            |reason, accepted| Err(Refusal::of_field(reason, "person.login", &person.login, accepted));
        match (self.people().get(&person.login).map(|old| old.revision), person.revision) {
            (Some(_), 0) => {
                refuse(Reason::AlreadyExists, msg!("accepted-new-login", "a login that is not in use"))
            }
            (None, 0) => {
                within("people (count)", self.people().len() as i64 + 1, 1, PEOPLE_MAX as i64)?;
                let waiting = || self.people().values().filter(|other| other.company.is_none()).count();
                if person.company.is_none() && waiting() >= APPLICATIONS_MAX {
                    let message = msg!(
                        "applications-full",
                        "too many applications are waiting for approval; contact the alliance's operator"
                    );
                    return Err(Refusal::new(Reason::WrongStatus, message));
                }
                Ok(())
            }
            (Some(found), expected) if found == expected => Ok(()),
            _ => refuse(
                Reason::RevisionMismatch,
                msg!("accepted-unchanged-person", "a person who has not changed meanwhile; try again"),
            ),
        }
    }

    pub(crate) fn remove_person(&mut self, login: &String) -> Result<Reply, Refusal> {
        self.people.take_person(login).ok_or_else(|| Refusal::unknown("login", login))?;
        self.access.profiles.take(login);
        Ok(Reply::Stored)
    }

    pub(crate) fn put_buyer(&mut self, buyer: Buyer) -> Result<Reply, Refusal> {
        self.require(Feature::People, "a buyer company")?;
        text("buyer.name", &buyer.name, 1, 100)?;
        self.people.buyers.put(buyer.id.clone(), Arc::new(buyer));
        Ok(Reply::Stored)
    }

    /// Ends the sessions and invitations of a company's people, so that a new token for it does not revive them.
    pub(crate) fn sign_out_company(&mut self, role: Role, id: &PrincipalId) {
        let own = self.people().values().filter(|p| p.role == role && p.company.as_ref() == Some(id));
        for person in own.cloned().collect::<Vec<_>>() {
            self.people.take_person(&person.login);
            let (sessions, revision) = (Vec::new(), self.revision);
            self.people.keep_person(Arc::new(Person {
                sessions,
                invitation: None,
                revision,
                ..Person::clone(&person)
            }));
        }
    }

    /// A company's name, or else its id.
    pub fn company_name(&self, account: &Account) -> String {
        let name = match account {
            Account::Buyer(id) => self.buyers().get(id).map(|buyer| &buyer.name),
            Account::Member(id) => self.members().get(id).map(|member| &member.name),
            _ => None,
        };
        name.cloned().unwrap_or_else(|| account.id().to_owned())
    }
}

fn is_valid(credential: &Credential, sha256: &[u8; 32], now: i64) -> bool {
    credential.sha256 == *sha256 && credential.expires_at > now
}
