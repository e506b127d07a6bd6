//! Creating and using join tokens.

use super::{AGENT_TOKEN_S, JoinTicket};
use crate::base::features::Feature;
use crate::base::id::PrincipalId;
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::registry::{Principal, Role};
use crate::command::Reply;
use crate::state::State;
use millpool_messages::{Message, msg};

impl State {
    /// Each plant's latest join token.
    pub fn join_tickets(&self) -> impl Iterator<Item = &JoinTicket> {
        self.people.join_tickets.values()
    }

    /// The join token with this hash, even if it is used or has expired. O(plants).
    pub fn join_ticket(&self, sha256: &[u8]) -> Option<&JoinTicket> {
        self.people.join_tickets.values().find(|ticket| ticket.sha256 == sha256)
    }

    pub(crate) fn put_join_ticket(&mut self, ticket: JoinTicket) -> Result<Reply, Refusal> {
        self.require(Feature::People, "a join token")?;
        self.plant(&ticket.plant)?;
        self.note_issued(ticket.sha256);
        self.people.join_tickets.put(ticket.plant.clone(), ticket);
        Ok(Reply::Stored)
    }

    pub(crate) fn join(&mut self, ticket: &[u8; 32], token_sha256: [u8; 32]) -> Result<Reply, Refusal> {
        self.require(Feature::People, "a join token")?;
        let refuse = |why: Message| {
            let message = msg!(
                "join-token-refused",
                "the join token {why}; ask the operator for a new one (millpool plants invite)",
                why
            );
            Err(Refusal::new(Reason::WrongStatus, message))
        };
        let Some(ticket) = self.join_ticket(ticket).cloned() else {
            return refuse(msg!("join-token-is-unknown", "is unknown"));
        };
        let (id, role) = (PrincipalId::trusted(ticket.plant.as_str()), Role::Agent);
        if ticket.is_used {
            return match self.principal_of_token(&token_sha256, self.now) {
                Some(agent) if (agent.role, &agent.id) == (role, &id) => Ok(Reply::Principal(agent.clone())),
                _ => refuse(msg!("join-token-is-used", "was already used")),
            };
        }
        if ticket.expires_at <= self.now {
            return refuse(msg!("join-token-is-expired", "has expired"));
        }
        self.note_issuer(token_sha256, self.issuer_of(&ticket.sha256).map(str::to_owned));
        self.people.join_tickets.put(ticket.plant.clone(), JoinTicket { is_used: true, ..ticket });
        self.put_principal(Principal {
            id,
            role,
            token_sha256,
            expires_at: self.now + AGENT_TOKEN_S,
            revoked: false,
        })
    }
}
