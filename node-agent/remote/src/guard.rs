//! Admission, the first check of a remote command: session, age, order and booking window. No I/O.
//!
//! [`CHECKS`] lists the checks in order. A command that only stops the machine is also accepted after the window and out of
//! order, but never from an older session and never twice.

use crate::{Action, CommandRequest};
use millpool_agent_core::verb::Verb;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{DispatchItem, RemoteSession};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::Instant;

/// Age of the last echoed heartbeat at which the connection counts as lost. Coordinators echo at least every 5 s a heartbeat
/// that is up to 1 s old, which leaves 2 s for the round trip.
pub(crate) const LEASE: Duration = Duration::from_secs(8);

/// What the agent knows when a command comes.
pub struct AdmissionContext<'a> {
    /// Now, by the monotonic clock.
    pub now: Instant,
    /// Now, by the plant's clock, ms since the Unix epoch.
    pub now_ms: i64,
    /// When the agent sent the heartbeat that came back last; none while there is no connection.
    pub alive: Option<Instant>,
    /// Whether the machine is here, can be commanded, and the plant allows it at all.
    pub commanded: bool,
    /// Whether the plant accepts remote consent and releases.
    pub from_afar: bool,
    /// The open sessions, as the coordinator last reported them.
    pub sessions: &'a [RemoteSession],
    /// The machine's items on the dispatch list.
    pub items: &'a [DispatchItem],
}

/// What is remembered of a machine, through restarts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Seen {
    /// The highest session that asked something.
    epoch: u64,
    /// The nonces received in that session.
    nonces: BTreeSet<u32>,
}

/// Why a command is not admitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
#[error("{}", self.message())]
pub enum Refused {
    /// It is not here, cannot be commanded, or the plant does not allow it.
    Machine,
    /// There is no connection, or none that is known to be there.
    CutOff,
    /// The session is closed or superseded.
    Session,
    /// The command has expired, or its age is unknown.
    Stale,
    /// It was seen before.
    Repeated,
    /// A later one was seen.
    OutOfOrder,
    /// The booking's window is over.
    Window,
    /// It is not on the dispatch list, or not yet due.
    NotListed,
    /// Only the plant may ask it.
    NotThePlant,
    /// The plant accepts this only at its console.
    AtTheConsole,
}

impl Refused {
    /// What is wrong, in a form that can be translated.
    pub fn message(&self) -> Message {
        match self {
            Self::Machine => msg!(
                "remote-unsupported",
                "the machine cannot be operated remotely: its protocol is read-only, or the plant has not \
                 enabled remote operation"
            ),
            Self::CutOff => msg!(
                "remote-disconnected",
                "the agent is, or was just now, disconnected from the coordinator"
            ),
            Self::Session => msg!(
                "remote-session-closed",
                "the session is closed, or a newer one was opened for the machine"
            ),
            Self::Stale => msg!("remote-expired", "the command has expired, or its age is unknown"),
            Self::Repeated => msg!("remote-duplicate", "the command is a duplicate"),
            Self::OutOfOrder => {
                msg!("remote-out-of-order", "a later command of this session has already arrived")
            }
            Self::Window => msg!("remote-window-ended", "the booking's window has ended"),
            Self::NotListed => msg!(
                "remote-not-dispatched",
                "the operation is not on the machine's dispatch list, or is not due yet"
            ),
            Self::NotThePlant => msg!("remote-plant-only", "only the plant may send this command"),
            Self::AtTheConsole => msg!(
                "remote-console-only",
                "this plant gives consent and releases programs only at its own console"
            ),
        }
    }
}

type Check = fn(&CommandRequest, &AdmissionContext, &Seen) -> bool;

/// The checks in order, each with its refusal. Duplicates are detected first, because only the original gets an outcome.
pub(crate) const CHECKS: [(Refused, Check); 10] = [
    (Refused::Machine, |_, known, _| known.commanded),
    (Refused::Session, |asked, known, seen| {
        let open = |session: &RemoteSession| {
            session.epoch == asked.epoch
                && session.machine_id == asked.machine_id
                && session.booking_id == asked.booking_id
                && session.operation == asked.operation
                && session.holder == asked.holder
        };
        asked.epoch >= seen.epoch && known.sessions.iter().any(open)
    }),
    (Refused::Repeated, |asked, _, seen| asked.epoch != seen.epoch || !seen.nonces.contains(&asked.nonce)),
    (Refused::CutOff, |_, known, _| known.alive.is_some_and(|alive| known.now - alive <= LEASE)),
    (Refused::Stale, |asked, known, _| asked.deadline().is_some_and(|deadline| known.now <= deadline)),
    (Refused::OutOfOrder, |asked, _, seen| {
        let latest = seen.nonces.last().copied().unwrap_or(0);
        asked.act.makes_safe() || asked.epoch != seen.epoch || asked.nonce >= latest
    }),
    (Refused::Window, |asked, known, _| asked.act.makes_safe() || known.now_ms < asked.closes_at_ms),
    (Refused::NotListed, |asked, known, _| {
        let meant = |item: &DispatchItem| {
            item.booking_id == asked.booking_id
                && item.operation == asked.operation
                && item.machine_id == asked.machine_id
                && item.start_s.saturating_mul(1000) <= known.now_ms
        };
        let after = matches!(asked.act, Action::Machine(Verb::Clear, _) | Action::Discard(_));
        after || asked.act.makes_safe() || known.items.iter().any(meant)
    }),
    (Refused::NotThePlant, |asked, _, _| !asked.act.is_the_plants() || asked.is_by_the_plant()),
    (Refused::AtTheConsole, |asked, known, _| !asked.act.lets_more() || known.from_afar),
];

/// The checks that can expire while a command waits, and are repeated before the call.
const RECHECKED: [Refused; 6] = [
    Refused::CutOff,
    Refused::Session,
    Refused::Stale,
    Refused::Window,
    Refused::NotListed,
    Refused::Machine,
];

/// Decides, and remembers what it admitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Guard {
    machines: BTreeMap<String, Seen>,
    /// A check that is left out, to show that it is needed.
    #[cfg(test)]
    #[serde(skip)]
    pub(crate) without: Option<Refused>,
}

impl Guard {
    /// Admits or refuses a command. Either way it is recorded if it belongs to the latest session. The caller must persist
    /// that before calling the machine or reporting.
    pub fn admit(&mut self, asked: &CommandRequest, known: &AdmissionContext) -> Result<(), Refused> {
        let nothing = Seen::default();
        let seen = self.machines.get(&asked.machine_id).unwrap_or(&nothing);
        let passed = self.check(asked, known, seen, |_| true);
        if !matches!(passed, Err(Refused::Machine | Refused::Session)) {
            let seen = self.machines.entry(asked.machine_id.clone()).or_default();
            if asked.epoch != seen.epoch {
                *seen = Seen { epoch: asked.epoch, nonces: BTreeSet::new() };
            }
            seen.nonces.insert(asked.nonce);
        }
        passed
    }

    /// Checks that an admitted command is still valid.
    pub fn still(&self, asked: &CommandRequest, known: &AdmissionContext) -> Result<(), Refused> {
        self.check(asked, known, &Seen::default(), |check| RECHECKED.contains(&check))
    }

    fn check(
        &self,
        asked: &CommandRequest,
        known: &AdmissionContext,
        seen: &Seen,
        made: impl Fn(Refused) -> bool,
    ) -> Result<(), Refused> {
        let mut fails = CHECKS.iter().filter(|(check, passes)| {
            made(*check) && !self.leaves_out(*check) && !passes(asked, known, seen)
        });
        fails.next().map_or(Ok(()), |(refused, _)| Err(*refused))
    }

    #[cfg(test)]
    fn leaves_out(&self, check: Refused) -> bool {
        self.without == Some(check)
    }

    #[cfg(not(test))]
    fn leaves_out(&self, _: Refused) -> bool {
        false
    }
}
