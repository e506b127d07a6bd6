//! The stored types of access control: profiles, API tokens, memberships and linked companies.

mod identity;
mod membership;
mod rules;

pub use identity::{Holder, Identity, SecondStep};
pub use membership::{Fate, OpenWork};

use super::{Person, Rights};
use crate::base::id::{MemberId, PrincipalId};
use crate::ledger::Account;
use crate::base::table::{Table, Undo};
use std::sync::Arc;

/// A person's settings. One who has none is an administrator without a second factor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Profile {
    /// The person.
    pub login: String,
    /// What they may do.
    pub rights: Rights,
    /// Where a password reset is sent; empty for the login.
    pub email: String,
    /// The second factor.
    pub totp: Option<Totp>,
}

/// An enrolled authenticator app.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totp {
    /// The shared secret in base 32. Checking a code needs it, so it cannot be hashed.
    pub secret: String,
    /// The time step of the last accepted code. No code is accepted twice.
    pub last_step: u64,
    /// SHA-256 of the unused recovery codes.
    pub recovery_codes: Vec<[u8; 32]>,
    /// SHA-256 of the sessions that have given a code.
    pub verified_sessions: Vec<[u8; 32]>,
}

/// An API token that a company has issued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiToken {
    /// The company.
    pub account: Account,
    /// Its name, unique in the company.
    pub name: String,
    /// SHA-256 of the token.
    pub sha256: [u8; 32],
    /// What it may do.
    pub rights: Rights,
    /// Seconds since the Unix epoch.
    pub expires_at: i64,
}

/// Who made an API token, a principal's token or a join token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issuer {
    /// SHA-256 of the token.
    pub sha256: [u8; 32],
    /// The person's login.
    pub login: String,
}

/// A company's standing in the alliance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompanyStatus {
    /// It takes part.
    Active,
    /// No new work and no access.
    Suspended,
    /// No new work; accepted work is finished.
    Leaving,
    /// Only its statements can be read.
    Left,
}

/// The status of a company. That of an active one is not stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Membership {
    /// The company.
    pub account: Account,
    /// Its status.
    pub status: CompanyStatus,
    /// Since when, seconds since the Unix epoch; ignored in a command.
    pub since: i64,
    /// Why.
    pub reason: String,
    /// Its principal was revoked, and a new token from the operator reinstates it.
    pub is_revoked: bool,
}

/// One direction of the link between a company's member and buyer accounts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// One account.
    pub from: Account,
    /// The other.
    pub to: Account,
}

/// A change of access. The service decides who may make it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccessChange {
    /// Create or replace a person and their profile.
    PutPerson(Box<Person>, Profile),
    /// Remove a person, and revoke the tokens with these hashes.
    RemovePerson(String, Vec<[u8; 32]>),
    /// Issue an API token.
    PutToken(ApiToken),
    /// Revoke the token of any kind that has this hash, and nothing else.
    RevokeToken([u8; 32]),
    /// Change a company's status, on both of its sides.
    SetStatus(Membership),
    /// Make a member and a buyer one company.
    Link {
        /// The member.
        member: MemberId,
        /// The buyer, which is created if it is new; None removes the link.
        buyer: Option<PrincipalId>,
    },
}

/// The access tables as plain lists, for snapshots.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccessImage {
    /// Profiles.
    pub profiles: Vec<Arc<Profile>>,
    /// API tokens.
    pub tokens: Vec<Arc<ApiToken>>,
    /// Who made which token.
    pub issuers: Vec<Issuer>,
    /// Companies that are not active.
    pub memberships: Vec<Membership>,
    /// Links, in both directions.
    pub links: Vec<Link>,
}

#[derive(Clone, Default)]
pub(crate) struct Tables {
    pub(crate) profiles: Table<String, Arc<Profile>>,
    pub(crate) tokens: Table<[u8; 32], Arc<ApiToken>>,
    pub(crate) issuers: Table<[u8; 32], Issuer>,
    pub(crate) memberships: Table<Account, Membership>,
    pub(crate) links: Table<Account, Link>,
    /// The rights of a copy's reader. They are full in the replicated state.
    pub(crate) viewer: Rights,
}

impl Tables {
    pub(crate) fn image(&self) -> AccessImage {
        AccessImage {
            profiles: self.profiles.values().cloned().collect(),
            tokens: self.tokens.values().cloned().collect(),
            issuers: self.issuers.values().cloned().collect(),
            memberships: self.memberships.values().cloned().collect(),
            links: self.links.values().cloned().collect(),
        }
    }

    pub(crate) fn from_image(
        AccessImage { profiles, tokens, issuers, memberships, links }: AccessImage,
    ) -> Tables {
        let mut tables = Tables::default();
        profiles.into_iter().for_each(|row| tables.profiles.put(row.login.clone(), row));
        tokens.into_iter().for_each(|row| tables.tokens.put(row.sha256, row));
        issuers.into_iter().for_each(|row| tables.issuers.put(row.sha256, row));
        memberships.into_iter().for_each(|row| tables.memberships.put(row.account.clone(), row));
        links.into_iter().for_each(|row| tables.links.put(row.from.clone(), row));
        tables
    }

    fn undoable(&mut self) -> [&mut dyn Undo; 5] {
        let Tables { profiles, tokens, issuers, memberships, links, viewer: _ } = self;
        [profiles, tokens, issuers, memberships, links]
    }
}

impl Undo for Tables {
    fn keep(&mut self) {
        self.undoable().into_iter().for_each(Undo::keep);
    }

    fn undo(&mut self) {
        self.undoable().into_iter().for_each(Undo::undo);
    }
}
