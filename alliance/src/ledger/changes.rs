//! Actors and changes in the audit log.

use crate::base::id::{MemberId, PrincipalId};
use crate::command::Caller;

/// Who made a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Actor {
    /// The company and its role.
    pub caller: Caller,
    /// The person's login; empty for a token.
    pub login: String,
    /// The person's name.
    pub name: String,
    /// The API token's name, if it has one.
    pub token: String,
}

impl Actor {
    /// An actor. Texts that do not apply are empty.
    pub fn new(caller: Caller, login: String, name: String, token: String) -> Actor {
        Actor { caller, login, name, token }
    }
}

/// One value of a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedField {
    /// Its name.
    pub name: String,
    /// The old value; empty for none.
    pub before: String,
    /// The new value; empty for none.
    pub after: String,
}

/// A change that has no record of its own kind.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct ChangeRecord {
    /// What was done.
    pub action: String,
    /// The id of what changed.
    pub subject: String,
    /// The buyer that can read it.
    pub buyer: Option<PrincipalId>,
    /// The member that can read it.
    pub member: Option<MemberId>,
    /// The values.
    pub fields: Vec<ChangedField>,
}
