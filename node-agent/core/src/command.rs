//! Commands that remote operation passes to an adapter, and their outcomes.

use crate::interlock::Interlock;
use crate::program::Pinned;
use crate::verb::Verb;
use millpool_messages::{Message, msg};
use tokio::sync::oneshot;
use tokio::time::Instant;

/// The conditions under which a command was admitted. They are checked again immediately before the call.
pub trait Admission: std::fmt::Debug + Send + Sync {
    /// The session's epoch and the command's number.
    fn id(&self) -> (u64, u32);
    /// Whether the command may still be executed, or why not.
    fn check(&self) -> Result<(), Message>;
    /// Whether the plant has to consent.
    fn needs_consent(&self) -> bool;
    /// Who consents, if anyone does.
    fn consent(&self) -> Option<Message>;
}

/// An admitted command.
#[derive(Debug)]
pub struct Command(Box<dyn Admission>);

/// Permission to call a machine, valid while its conditions hold.
#[derive(Debug)]
pub enum Permit {
    /// For an admitted command.
    Command(Box<Command>),
    /// For the agent's own calls, which revoke a start permission or clear a finished job.
    Own {
        /// After this the call is dropped and retried.
        deadline: Instant,
    },
}

impl Permit {
    /// The permit of an admitted command.
    pub fn admitted(admission: impl Admission + 'static) -> Self {
        Self::Command(Box::new(Command(Box::new(admission))))
    }

    /// Checks that the permit is still valid.
    pub fn check(&self) -> Result<(), Message> {
        match self {
            Self::Command(command) => command.0.check(),
            Self::Own { deadline } if Instant::now() > *deadline => {
                Err(msg!("remote-will-retry", "the deadline passed; the command will be retried"))
            }
            Self::Own { .. } => Ok(()),
        }
    }

    /// Whether the plant must consent.
    pub fn needs_consent(&self) -> bool {
        matches!(self, Self::Command(command) if command.0.needs_consent())
    }

    /// Who consents, if anyone does.
    pub fn consent(&self) -> Option<Message> {
        match self {
            Self::Command(command) => command.0.consent(),
            Self::Own { .. } => None,
        }
    }
}

/// A call for an adapter to make. A remote command has passed admission and, if it can move the machine, consent. Other
/// calls are the agent's own ([`MachineCommand::own`]).
#[derive(Debug)]
pub struct MachineCommand {
    /// The machine.
    pub machine_id: String,
    /// The method.
    pub verb: Verb,
    /// The job that it is about.
    pub job: String,
    /// The program of a job being stored; empty for none.
    pub program: String,
    /// The job's released program, which must be unchanged.
    pub pinned: Option<Pinned>,
    /// Planned start and end of a job being stored, ms since the Unix epoch.
    pub planned_ms: Option<(i64, i64)>,
    /// Checked immediately before the call.
    pub permit: Permit,
    /// Receives the result.
    pub answer: oneshot::Sender<Answer>,
}

impl MachineCommand {
    /// The session and number of the command; none for what the agent does by itself.
    pub fn of(&self) -> Option<(u64, u32)> {
        match &self.permit {
            Permit::Command(command) => Some(command.0.id()),
            Permit::Own { .. } => None,
        }
    }

    /// One of the agent's own calls, and the receiver of its result.
    pub fn own(
        machine_id: &str,
        verb: Verb,
        job: &str,
        deadline: Instant,
    ) -> (Self, oneshot::Receiver<Answer>) {
        let (answer, answered) = oneshot::channel();
        let bid = Self {
            machine_id: machine_id.to_owned(),
            verb,
            job: job.to_owned(),
            program: String::new(),
            pinned: None,
            planned_ms: None,
            permit: Permit::Own { deadline },
            answer,
        };
        (bid, answered)
    }
}

/// The result of a machine command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The interlock readings; empty if none were checked.
    pub interlocks: Vec<Interlock>,
    /// The outcome.
    pub came: CommandOutcome,
}

/// The outcome of a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandOutcome {
    /// The machine was not called, for this reason.
    NotAsked(Message),
    /// The machine answered with a return status: the bits of ISA-95 job control, and what they mean.
    Answered {
        /// Whether it says that it is done.
        done: bool,
        /// The bits.
        status: u64,
        /// Their meaning.
        words: Message,
    },
    /// The agent completed it without calling the machine.
    Done(Message),
    /// The machine rejected the call.
    Rejected(Message),
    /// Nothing is left to revoke or clear: the start permission was used, or the job is gone.
    Spent(Message),
    /// The machine was called and did not respond.
    NoAnswer(Message),
}

impl Answer {
    /// The machine was not asked.
    pub fn not_asked(why: Message) -> Self {
        Self { interlocks: Vec::new(), came: CommandOutcome::NotAsked(why) }
    }
}
