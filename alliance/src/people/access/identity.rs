//! Who holds a token or a session, and with which rights.

use super::{ApiToken, CompanyStatus, Profile};
use crate::base::id::{PlantId, PrincipalId};
use crate::capacity::registry::Role;
use crate::command::Caller;
use crate::ledger::Account;
use crate::people::{Duties, Person, Rights};
use crate::state::State;
use std::sync::Arc;

/// Who is behind a call.
#[derive(Clone, Debug)]
pub enum Holder {
    /// A person who is signed in.
    Person(Arc<Person>),
    /// A token that a company has issued.
    Token(Arc<ApiToken>),
    /// A principal's token.
    Principal,
}

/// An authenticated caller.
#[derive(Clone, Debug)]
pub struct Identity {
    /// The company and its role.
    pub caller: Caller,
    /// The rights in effect.
    pub rights: Rights,
    /// The person or token.
    pub holder: Holder,
}

/// What a session lacks before it can be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecondStep {
    /// A code from the authenticator app.
    Code,
    /// An authenticator app, which the policy requires.
    Enrol,
}

impl Caller {
    /// The caller that acts for a buyer's or a member's account.
    pub fn of_account(account: &Account) -> Caller {
        let role = if account.is_buyer() { Role::Buyer } else { Role::Member };
        Caller { role, id: PrincipalId::trusted(account.id()) }
    }
}

impl Person {
    /// The account of a buyer's or a member's person.
    pub fn account(&self) -> Option<Account> {
        Account::of(&Caller { role: self.role, id: self.company.clone()? })
    }
}

impl State {
    /// The rights of this copy's reader.
    pub fn viewer(&self) -> &Rights {
        &self.access.viewer
    }

    /// A copy for a reader with these rights. What is derived from it for a caller leaves out what they do not cover.
    pub fn seen_with(mut self, rights: &Rights) -> State {
        self.access.viewer = rights.clone();
        self
    }

    /// A person's profile, or the default one.
    pub fn profile(&self, login: &str) -> Profile {
        let stored = self.access.profiles.get(login).map(|profile| Profile::clone(profile));
        stored.unwrap_or_else(|| Profile { login: login.to_owned(), ..Profile::default() })
    }

    /// The rights that a person was given.
    pub fn rights_of(&self, person: &Person) -> Rights {
        self.access.profiles.get(&person.login).map(|profile| profile.rights.clone()).unwrap_or_default()
    }

    /// The other account of a company that is both a member and a buyer.
    pub fn linked(&self, account: &Account) -> Option<&Account> {
        self.access.links.get(account).map(|link| &link.to)
    }

    /// The other account that a person can act for.
    pub fn other_side(&self, person: &Person) -> Option<&Account> {
        self.linked(&person.account()?).filter(|_| self.rights_of(person).plant.is_none())
    }

    /// The company of a buyer, a member or a plant's agent.
    pub fn company_of(&self, caller: &Caller) -> Option<Account> {
        match caller.role {
            Role::Agent => Some(Account::Member(
                self.plants().get(&PlantId::trusted(caller.id.as_str()))?.member.clone(),
            )),
            _ => Account::of(caller),
        }
    }

    /// What the company's status leaves of a caller's rights.
    pub(crate) fn rights_in_effect(&self, caller: &Caller, given: Rights) -> Option<Rights> {
        if self.all_are_active() {
            return Some(given);
        }
        match self.company_of(caller).map(|account| self.company_status(&account)) {
            Some(CompanyStatus::Suspended) => None,
            Some(CompanyStatus::Left) => {
                let keeps_books =
                    caller.role != Role::Agent && given.allow(Duties::FINANCE) && given.cover(None);
                keeps_books.then(|| Rights::new(Duties::FORMER, None))
            }
            _ => Some(given),
        }
    }

    /// What a person's session lacks before it can be used.
    pub fn second_step(&self, person: &Person, session: &[u8; 32]) -> Option<SecondStep> {
        match self.access.profiles.get(&person.login).and_then(|profile| profile.totp.as_ref()) {
            Some(totp) => (!totp.verified_sessions.contains(session)).then_some(SecondStep::Code),
            None => (person.role == Role::Operator && self.policy.operators_need_totp)
                .then_some(SecondStep::Enrol),
        }
    }

    /// A principal's identity, unless its company is shut out.
    pub fn identify_principal(&self, caller: Caller) -> Option<Identity> {
        Some(Identity {
            rights: self.rights_in_effect(&caller, Rights::default())?,
            caller,
            holder: Holder::Principal,
        })
    }

    /// Who holds the token or session with this hash, if it is good now. A person acts on `side` if their company has it.
    pub fn identify(&self, sha256: &[u8; 32], side: Option<Role>, now: i64) -> Option<Identity> {
        if let Some(principal) = self.principal_of_token(sha256, now) {
            return self.identify_principal(Caller { role: principal.role, id: principal.id.clone() });
        }
        let (caller, given, holder) =
            match self.access.tokens.get(sha256).filter(|token| token.expires_at > now) {
                Some(token) => {
                    (Caller::of_account(&token.account), token.rights.clone(), Holder::Token(token.clone()))
                }
                None => {
                    let person = self
                        .person_of_session(sha256, now)
                        .filter(|person| self.second_step(person, sha256).is_none())?;
                    let other = self
                        .other_side(person)
                        .map(Caller::of_account)
                        .filter(|other| Some(other.role) == side);
                    (
                        other.or_else(|| self.caller_of(person))?,
                        self.rights_of(person),
                        Holder::Person(person.clone()),
                    )
                }
            };
        Some(Identity { rights: self.rights_in_effect(&caller, given)?, caller, holder })
    }
}
