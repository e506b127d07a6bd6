//! Single-use tokens with which a plant's agent obtains its bearer token.

mod rules;

use crate::base::id::PlantId;

/// Longest life of a join token, seconds.
pub const JOIN_VALID_MAX_S: i64 = 30 * 86_400;
/// Life of the agent's token that a join gives, seconds.
pub const AGENT_TOKEN_S: i64 = 400 * 86_400;

/// A plant's latest join token.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct JoinTicket {
    /// The plant.
    pub plant: PlantId,
    /// SHA-256 of its secret.
    pub sha256: [u8; 32],
    /// Seconds since the Unix epoch.
    pub expires_at: i64,
    /// An agent has joined with it.
    pub is_used: bool,
}
