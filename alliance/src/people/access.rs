//! The stored types of access control: profiles, API tokens, memberships and linked companies.

mod identity;
mod legacy;
mod membership;
mod rules;

pub use identity::{Holder, Identity, SecondStep};
pub use membership::{Fate, OpenWork};

use super::{Person, Rights};
use crate::base::declare::tables;
use crate::base::id::{MemberId, PrincipalId};
use crate::ledger::Account;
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

tables! {
    /// The access tables as plain lists, for snapshots.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct AccessImage;
    pub(crate) struct Tables {
        /// Profiles.
        profiles: Table<String, Arc<Profile>> = key(|row| row.login.clone()),
        /// API tokens.
        tokens: Table<[u8; 32], Arc<ApiToken>> = key(|row| row.sha256),
        /// Who made which token.
        issuers: Table<[u8; 32], Issuer> = key(|row| row.sha256),
        /// Companies that are not active.
        memberships: Table<Account, Membership> = key(|row| row.account.clone()),
        /// Links, in both directions.
        links: Table<Account, Link> = key(|row| row.from.clone()),
    }
    fields {
        /// The rights of a copy's reader. They are full in the replicated state.
        viewer: Rights,
    }
}
