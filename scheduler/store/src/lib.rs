//! The alliance's state machine as the log drives it ([`replica`]), and its mapping to protobuf ([`wire`]).

pub mod clock;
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
