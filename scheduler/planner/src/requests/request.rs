//! The requests that the planner serves.

use crate::failure::Failure;
use crate::optimise::Improvement;
use crate::orders::{BookingRequest, Offers};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::ledger::Actor;
use millpool_alliance::references::OrderLine;
use millpool_alliance::{Command, Entry, Order, Outcome, State};
use std::sync::Arc;
use tokio::sync::oneshot;

pub(crate) type Responder<T> = oneshot::Sender<Result<T, Failure>>;

pub(crate) enum Intent {
    Book(BookingRequest),
    Do(Box<Command>),
}

/// Which option the planner books itself. It refuses the others, so that the full search can try first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Accepts {
    /// One that the full search cannot improve.
    Final,
    /// One that is on time.
    OnTime,
    Any,
}

pub(crate) struct Write {
    pub(crate) actor: Option<Arc<Actor>>,
    pub(crate) caller: Caller,
    pub(crate) request: Option<Request>,
    pub(crate) intent: Intent,
    /// It is refused if the caller has a booking of this line.
    pub(crate) unique: Option<Arc<OrderLine>>,
    /// A booking may cost more than the cheapest option, for a place that is better for the plan.
    pub(crate) is_balanced: bool,
    pub(crate) accepts: Accepts,
    pub(crate) placement_retries: u32,
    /// Retries after a refusal that was caused by an entry in flight that then failed.
    pub(crate) refusal_retries: u32,
    pub(crate) answer: Responder<Arc<Outcome>>,
}

impl Write {
    /// The log entry for `command`, with this write's caller and request id.
    pub(crate) fn entry(&self, at: i64, command: Command) -> Entry {
        Entry { at, caller: self.caller.clone(), request: self.request.clone(), command }
    }
}

pub(crate) enum Task {
    Quote(Caller, Box<Order>, Responder<Offers>),
    Write(Box<Write>),
    /// For a caller, or for the planner's own optimisation.
    State(Option<Caller>, Responder<State>),
    Improve(Box<Improvement>, Responder<Improved>),
}

/// A plan that was committed.
pub(crate) struct Improved {
    /// Operations that moved.
    pub(crate) moved: u32,
    /// The plan's revision after it.
    pub(crate) plan_revision: u64,
    /// Nothing else had changed the plan since the problem was posed.
    pub(crate) undisturbed: bool,
}
