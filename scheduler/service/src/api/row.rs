//! The types of a row in the table of operations.

use super::Core;
use bytes::Bytes;
use futures::future::BoxFuture;
use millpool_alliance::Caller;
use millpool_alliance::people::Duties;
use millpool_alliance::registry::Role;
use millpool_proto::v1;
use std::any::Any;
use tonic::Status;

/// Runs a forwarded request: encoded request in, encoded response out.
pub(super) type Forwardable = fn(Core, Caller, Bytes) -> BoxFuture<'static, Result<Vec<u8>, Status>>;

/// Finds what a decoded request is about.
pub(super) type FindTarget = for<'a> fn(&'a (dyn Any + 'static)) -> Option<Target<'a>>;

/// A public RPC.
#[derive(Clone, Copy)]
pub struct Operation {
    /// `/package.Service/Method`.
    pub path: &'static str,
    /// The roles that may call it.
    pub roles: &'static [Role],
    /// The client sends a stream of requests.
    pub streams_requests: bool,
    /// Its handler, if it runs on the leader.
    pub(super) on_leader: Option<Forwardable>,
    /// For each of `roles`, the duties that may call it.
    pub(super) duties: &'static [Duties],
    /// None if it is refused to those who are limited to one plant.
    pub(super) target: Option<FindTarget>,
}

impl Operation {
    /// The duties in a company of this role that may call it; None if the role may not. Only buyers and members have duties.
    pub fn duties_of(&self, role: Role) -> Option<Duties> {
        self.roles.iter().position(|listed| *listed == role).map(|at| self.duties[at])
    }

    /// Whether someone who is limited to one plant may call it for that plant.
    pub fn serves_one_plant(&self) -> bool {
        self.target.is_some()
    }
}

/// What a request is about.
pub(super) enum Target<'a> {
    /// Whatever the caller sees: the handler applies the limit, or shows nothing that is one plant's.
    Seen,
    Plant(&'a str),
    Machine(&'a str),
    Machines(&'a [String]),
    /// A machine that may be new, or move between plants.
    Placed(Option<&'a v1::Machine>),
    Offer(&'a str),
    Session(&'a str),
    /// A booking and a subject of its fulfilment.
    Subject(&'a str, u32),
    Usage(&'a v1::CorrectUsageRequest),
}
