//! People who sign in, and buyer companies. Of passwords, invitations and sessions only hashes are stored.

pub(crate) mod access;
pub mod join;
mod principals;
mod rights;
mod rules;
pub(crate) mod tables;

pub use access::{
    AccessChange, AccessImage, ApiToken, CompanyStatus, Fate, Holder, Identity, Issuer, Link, Membership,
    OpenWork, Profile, SecondStep, Totp,
};
pub use rights::{Duties, Rights};

use crate::base::id::PrincipalId;
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::registry::Role;
use millpool_messages::msg;
use unicode_normalization::UnicodeNormalization as _;

/// Most people in an alliance.
pub const PEOPLE_MAX: usize = 50_000;
/// Most applications that wait for approval. Anyone who reaches the web listener can apply.
pub const APPLICATIONS_MAX: usize = 200;
/// Most open sessions of one person. A further sign-in ends the oldest.
pub const SESSIONS_MAX: usize = 20;

/// A person, who acts with the role and id of their company.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Person {
    /// The key, as [`login`] returns it.
    pub login: String,
    /// Display name.
    pub name: String,
    /// The company's role.
    pub role: Role,
    /// The company; None until an application is approved.
    pub company: Option<PrincipalId>,
    /// The name for a buyer company that does not exist yet.
    pub company_name: String,
    /// What an applicant wrote to the operator.
    pub application_note: String,
    /// Sign-in is refused.
    pub disabled: bool,
    /// Argon2id in PHC string format; empty for no password.
    pub password_hash: String,
    /// The OpenID Connect issuer and subject of the first such sign-in; empty before it.
    pub oidc_subject: String,
    /// The open invitation.
    pub invitation: Option<Credential>,
    /// The id of the request that made the latest invitation.
    pub invitation_request_id: String,
    /// Sessions, oldest first.
    pub sessions: Vec<Credential>,
    /// Seconds since the Unix epoch.
    pub created_at: i64,
    /// The last sign-in, seconds since the Unix epoch; 0 for never.
    pub signed_in_at: i64,
    /// Revision of the last change. In a command: the revision that it replaces, or 0 to create.
    pub revision: u64,
}

/// The hash of an invitation's or a session's secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Credential {
    /// SHA-256 of the secret.
    pub sha256: [u8; 32],
    /// Seconds since the Unix epoch.
    pub expires_at: i64,
}

/// A company that books machine time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Buyer {
    /// Its id, which is also its principal's.
    pub id: PrincipalId,
    /// Its name.
    pub name: String,
}

impl Person {
    /// A person without a company or any way to sign in.
    pub fn new(login: String, name: String, role: Role, now: i64) -> Self {
        Person {
            login,
            name,
            role,
            company: None,
            company_name: String::new(),
            application_note: String::new(),
            disabled: false,
            password_hash: String::new(),
            oidc_subject: String::new(),
            invitation: None,
            invitation_request_id: String::new(),
            sessions: Vec::new(),
            created_at: now,
            signed_in_at: 0,
            revision: 0,
        }
    }

    /// Adds a session, and drops those that have expired or exceed [`SESSIONS_MAX`].
    pub fn open_session(&mut self, session: Credential, now: i64) {
        self.sessions.retain(|open| open.expires_at > now && open.sha256 != session.sha256);
        self.sessions.drain(..self.sessions.len().saturating_sub(SESSIONS_MAX - 1));
        self.sessions.push(session);
        self.signed_in_at = now;
    }

    fn credentials(&self) -> impl Iterator<Item = &Credential> {
        self.sessions.iter().chain(&self.invitation)
    }
}

/// A login as it is stored: trimmed, in lower case and with half-width characters.
pub fn login(field: &str, typed: &str) -> Result<String, Refusal> {
    let mut login = typed.trim().chars().take(81).nfkc().collect::<String>().to_ascii_lowercase();
    // People write phone numbers in groups.
    if login.len() <= 80 && login.chars().all(|c| c.is_ascii_digit() || " +-".contains(c)) {
        login.retain(|c| c != ' ');
    }
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "@._+-".contains(c);
    if (3..=80).contains(&login.len()) && login.chars().all(is_allowed) {
        return Ok(login);
    }
    let accepted = msg!(
        "accepted-login",
        "an email address, phone number or user name: 3 to 80 letters, digits and @._+-"
    );
    Err(Refusal::of_field(Reason::InvalidField, field, typed, accepted))
}
