//! Granting and revoking principals' tokens.

use crate::base::id::{PlantId, PrincipalId};
use crate::base::refusal::{Reason, Refusal};
use crate::base::table::Table;
use crate::capacity::registry::{Principal, Role};
use crate::command::Reply;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// Principals by role and id.
    pub fn principals(&self) -> &Table<(Role, PrincipalId), Arc<Principal>> {
        &self.people.principals
    }

    /// Who holds the token with this SHA-256, if it is good now.
    pub fn principal_of_token(&self, sha256: &[u8; 32], now: i64) -> Option<&Arc<Principal>> {
        let key = self.people.tokens.get(sha256)?;
        self.principals().get(key).filter(|p| !p.revoked && p.expires_at > now)
    }

    pub(super) fn put_principal(&mut self, principal: Principal) -> Result<Reply, Refusal> {
        if principal.expires_at <= self.now {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "principal.expires_at_s",
                principal.expires_at,
                msg!("accepted-future-time", "after {now}", now = self.now),
            ));
        }
        let key = (principal.role, principal.id.clone());
        if self.people.tokens.get(&principal.token_sha256).is_some_and(|holder| *holder != key) {
            return Err(Refusal::new(
                Reason::AlreadyExists,
                msg!("token-in-use", "another principal has this token"),
            ));
        }
        if let Some(old) = self.people.principals.get(&key) {
            self.people.tokens.take(&old.token_sha256);
        }
        let principal = Arc::new(principal);
        self.people.keep_principal(principal.clone());
        Ok(Reply::Principal(principal))
    }

    pub(super) fn revoke_principal(&mut self, role: Role, id: &PrincipalId) -> Result<Reply, Refusal> {
        let key = (role, id.clone());
        let old = self.principals().get(&key).ok_or_else(|| Refusal::unknown("id", id))?;
        let revoked = Arc::new(Principal { revoked: true, ..Principal::clone(old) });
        self.people.principals.put(key, revoked.clone());
        self.sign_out_company(role, id);
        if role == Role::Agent {
            self.people.join_tickets.take(&PlantId::trusted(id.as_str()));
        }
        if role == Role::Buyer {
            self.close_sessions_held_by(
                id,
                &msg!("session-holder-revoked", "its holder's access was taken away"),
            );
        }
        Ok(Reply::Principal(revoked))
    }
}
