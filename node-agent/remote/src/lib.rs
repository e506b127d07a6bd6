//! Remote operation: which commands may reach a machine, and when.
//!
//! The coordinator records a buyer's command and forwards it. Three checks follow, and each can only refuse:
//!
//! 1. [`guard`]: the session is the latest, open and within its window; the command is fresh, new and for
//!    dispatched work. The decision is persisted first, so no command runs twice, even across restarts.
//! 2. [`consent`]: the plant allows machine motion, through a person for a limited time or through a standing
//!    rule.
//! 3. [`interlock`]: fresh telemetry shows that the machine is ready. The adapter reads it and calls at once
//!    or not at all.
//!
//! A command that waited behind a slow control is checked again before the call ([`permit`]).
//!
//! Programs are fetched after admission, verified by SHA-256 and held in [`quarantine`] until the plant
//! releases them. A job's [`program`] is verified again before it starts.
//!
//! [`run`] connects these and reports each outcome as an event. When the connection or session ends, or the
//! agent stops, unused start permissions are revoked; a running cut continues. Finished remote jobs are
//! cleared from the machine.
//!
//! **A command's age** does not depend on synchronised clocks. Each command echoes the agent's last heartbeat
//! that the coordinator received ([`CommandRequest::sent`]), and cannot be older than that.
//!
//! **Safety functions stay in the machine.** Nothing here may be used in their place.

#[cfg(test)]
mod adversary;
pub mod consent;
pub mod guard;
pub mod permit;
pub mod quarantine;
pub mod run;

use millpool_agent_core::program::{Program, RequestedProgram, Sha256};
use millpool_agent_core::verb::Verb;
use millpool_proto::v1::{RemoteAsked, RemoteCommand, RemoteSession, RemoteVerb};
use std::time::Duration;
use tokio::time::Instant;

/// The action of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Call the machine, with the program if a job is stored.
    Machine(Verb, Option<RequestedProgram>),
    /// To put a program of this length, bytes, into quarantine.
    Put(Program, u64),
    /// Release a program into the machine's folder.
    Release(Program),
    /// Delete a quarantined program.
    Discard(Program),
    /// Consent to machine motion for this long.
    Consent(Duration),
    /// Withdraw consent.
    Withdraw,
}

impl Action {
    fn read(command: &RemoteCommand) -> Option<Self> {
        let program = || Program::read(&command.program, &command.program_sha256);
        Some(match command.verb() {
            RemoteVerb::Put => Self::Put(program()?, command.program_bytes),
            RemoteVerb::Release => Self::Release(program()?),
            RemoteVerb::Discard => Self::Discard(program()?),
            RemoteVerb::Consent => Self::Consent(Duration::from_secs(command.consent_s.into())),
            RemoteVerb::Withdraw => Self::Withdraw,
            of_the_machine => {
                let sha256 = match command.program_sha256.as_str() {
                    "" => None,
                    named => Some(Sha256::read(named)?),
                };
                let named = (!command.program.is_empty()).then(|| command.program.clone());
                let wanted = named.map(|name| RequestedProgram { name, sha256 });
                if wanted.is_none() && sha256.is_some() {
                    return None;
                }
                Self::Machine(Verb::read(of_the_machine)?, wanted)
            }
        })
    }

    /// The machine's method, if this calls one.
    pub fn verb(&self) -> Option<Verb> {
        if let Self::Machine(verb, _) = self { Some(*verb) } else { None }
    }

    /// Its name.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Machine(verb, _) => verb.name(),
            Self::Put(..) => "Put",
            Self::Release(_) => "Release",
            Self::Discard(_) => "Discard",
            Self::Consent(_) => "Consent",
            Self::Withdraw => "Withdraw",
        }
    }

    /// It lets the machine move.
    pub(crate) fn moves(&self) -> bool {
        self.verb().is_some_and(Verb::moves)
    }

    /// It can only make the machine do less.
    pub(crate) fn makes_safe(&self) -> bool {
        matches!(self, Self::Withdraw) || self.verb().is_some_and(Verb::makes_safe)
    }

    /// Whether it grants a new permission.
    pub(crate) fn lets_more(&self) -> bool {
        matches!(self, Self::Release(_) | Self::Consent(_))
    }

    /// Only the plant may ask it.
    pub(crate) fn is_the_plants(&self) -> bool {
        match self {
            Self::Release(_) | Self::Consent(_) | Self::Withdraw => true,
            Self::Machine(verb, _) => *verb == Verb::Abort,
            Self::Put(..) | Self::Discard(_) => false,
        }
    }
}

/// The connection to the coordinator, as remote operation has to know it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    /// When the agent sent the heartbeat that came back last; none before the first.
    pub alive: Option<Instant>,
    /// The open sessions, as the coordinator last reported them.
    pub sessions: Vec<RemoteSession>,
}

/// A received command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandRequest {
    /// The session's number; the fencing epoch.
    pub epoch: u64,
    /// The command's number in it; the nonce.
    pub nonce: u32,
    /// The machine.
    pub machine_id: String,
    /// The booking.
    pub booking_id: String,
    /// Index in the route.
    pub operation: u32,
    /// Whose session it is.
    pub holder: String,
    /// Who asks: role and id.
    pub by: String,
    /// When the session ends, ms since the Unix epoch.
    pub closes_at_ms: i64,
    /// The action.
    pub act: Action,
    /// Its validity period.
    pub valid: Duration,
    /// When the agent sent the heartbeat that this command echoes, by its monotonic clock, if known.
    pub sent: Option<Instant>,
}

impl CommandRequest {
    /// Decodes a command; `None` if it is incomplete. `sent` looks up an echoed heartbeat.
    pub fn read(asked: RemoteAsked, sent: impl Fn(i64) -> Option<Instant>) -> Option<Self> {
        let (session, command) = (asked.session?, asked.command?);
        Some(Self {
            epoch: session.epoch,
            nonce: command.nonce,
            act: Action::read(&command)?,
            machine_id: session.machine_id,
            booking_id: session.booking_id,
            operation: session.operation,
            holder: session.holder,
            by: command.by,
            closes_at_ms: session.closes_at_s.saturating_mul(1000),
            valid: Duration::from_secs(command.valid_s.into()),
            sent: sent(asked.echo_ms),
        })
    }

    /// The plant's member asks it.
    pub(crate) fn is_by_the_plant(&self) -> bool {
        self.by.starts_with("member:")
    }

    /// Its session and number.
    pub fn id(&self) -> (u64, u32) {
        (self.epoch, self.nonce)
    }

    /// The id of the job that it is about. It cannot name another.
    pub fn job(&self) -> String {
        format!("{}/{}", self.booking_id, self.operation)
    }

    /// Until when it may be carried out.
    pub fn deadline(&self) -> Option<Instant> {
        Some(self.sent? + self.valid)
    }
}
