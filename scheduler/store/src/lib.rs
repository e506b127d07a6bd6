//! Connects the alliance's state machine to the Raft log.
//!
//! - [`replica`] applies committed entries, and writes and reads snapshots.
//! - [`wire`] converts between the state machine's types and protobuf.
//! - [`records`] reads the audit log, from the state and from its archived segments.
//! - [`clock`] gives the time that each entry carries.

pub mod clock;
mod encoded;
pub mod injected;
pub mod records;
pub mod replica;
pub mod wire;

use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, PrincipalId};
use millpool_scheduler_consensus as consensus;

/// The caller of commands that a node issues by itself.
pub fn operator() -> Caller {
    Caller { role: Role::Operator, id: PrincipalId::trusted("operator") }
}
