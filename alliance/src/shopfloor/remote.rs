//! Remote operation: sessions, commands and outcomes. `rules` decides who may send what.
//!
//! A session is the right of a booking's buyer to operate the machine of one operation, inside the booking's own
//! window there. Nothing here moves a machine: what is asked is put on record with a number, the plant's agent
//! decides whether the machine is asked, and what came of it is put on record beside it. So a session is one audit,
//! and both sides read the same.
//!
//! A session's number grows over the whole alliance, and is its **fencing epoch**: an agent that has seen a higher one
//! for a machine heeds no lower one. There is at most one open session a machine.
//!
//! A session ends by itself when its ground is gone: the window is over, the operation is done or has moved, the
//! booking is cancelled. Before the work has begun, the window is no longer than the machine is lent; once it has, it
//! goes on for a while after its planned end, so that whoever started the work can stop it.

mod rules;

use crate::base::id::{BookingId, MachineId, PlantId, PrincipalId, SessionId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::command::Caller;
use crate::shopfloor::program::{PROGRAM_BYTES_MAX, Sha256, file_name};
use millpool_messages::{Message, msg};

/// Most sessions of one booking that are known, open or not; no more are opened.
pub const SESSIONS_MAX: usize = 64;
/// Most commands of a session, but for those that only make safe.
pub const COMMANDS_MAX: usize = 200;
/// Commands that only make safe, and are taken beyond [`COMMANDS_MAX`].
pub const COMMANDS_SAFE_EXTRA: usize = 56;
/// A command is good for so long at most, seconds.
pub const VALID_MAX_S: i64 = 30;
/// Longest name of a program, characters.
pub const PROGRAM_LENGTH_MAX: usize = 200;
/// Longest account of an outcome, characters.
pub const WORDS_LENGTH_MAX: usize = 500;
/// Most interlocks of an outcome that are kept.
pub const INTERLOCKS_MAX: usize = 16;
/// A plant agrees for so long at most, seconds.
pub const CONSENT_MAX_S: i64 = 8 * 3600;
/// Work in hand can be operated for so long after its planned end, seconds. What its plant tells of it moves that end.
pub const OVERTIME_S: i64 = 3600;
/// Session numbers that a restored alliance leaves out: agents know higher ones than a backup does.
pub(crate) const SESSIONS_SKIPPED: u64 = 1_000_000;

/// What can be asked of a machine and its plant. Nothing else is ever sent to one: no jog, no override, no cycle start, no reset of
/// an emergency stop, no variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Verb {
    /// Put the operation's job on the machine's list.
    Store,
    /// Replace the job while it has not begun.
    Update,
    /// Take the job off the list before it has begun.
    Cancel,
    /// Take the job off the list after it is over.
    Clear,
    /// Allow the job to start; the machine decides when it moves.
    Start,
    /// Let the interrupted job go on.
    Resume,
    /// Interrupt the job.
    Pause,
    /// Take the permission to start back.
    RevokeStart,
    /// End the job in order.
    Stop,
    /// Break the job off at once.
    Abort,
    /// Put an uploaded program into the plant's quarantine.
    Put,
    /// Let a program out of quarantine, to where the machine reads its programs.
    Release,
    /// Throw a program out of quarantine.
    Discard,
    /// Agree that the machine moves for the session's operation, for a while.
    Consent,
    /// Agree no more.
    Withdraw,
}

/// Who may ask something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The session's holder.
    Holder,
    /// The member whose plant it is.
    Plant,
}

/// What has to be named beside a verb.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Takes {
    /// Nothing.
    Nothing,
    /// A program that the machine knows, or none; and what its content hashes to, or not.
    Job,
    /// A program's file, what its content hashes to, and its length.
    Content,
    /// A program's file, and what its content hashes to.
    Sealed,
    /// For how long.
    Span,
}

impl Verb {
    /// Every verb, who may ask it, and what it takes.
    pub const TABLE: [(Verb, &'static [Side], Takes); 15] = [
        (Verb::Store, &[Side::Holder], Takes::Job),
        (Verb::Update, &[Side::Holder], Takes::Job),
        (Verb::Cancel, &[Side::Holder], Takes::Nothing),
        (Verb::Clear, &[Side::Holder], Takes::Nothing),
        (Verb::Start, &[Side::Holder], Takes::Nothing),
        (Verb::Resume, &[Side::Holder], Takes::Nothing),
        (Verb::Pause, &[Side::Holder, Side::Plant], Takes::Nothing),
        (Verb::RevokeStart, &[Side::Holder, Side::Plant], Takes::Nothing),
        (Verb::Stop, &[Side::Holder, Side::Plant], Takes::Nothing),
        (Verb::Abort, &[Side::Plant], Takes::Nothing),
        (Verb::Put, &[Side::Holder], Takes::Content),
        (Verb::Release, &[Side::Plant], Takes::Sealed),
        (Verb::Discard, &[Side::Holder, Side::Plant], Takes::Sealed),
        (Verb::Consent, &[Side::Plant], Takes::Span),
        (Verb::Withdraw, &[Side::Plant], Takes::Nothing),
    ];

    /// Who may ask it.
    pub fn sides(self) -> &'static [Side] {
        Self::TABLE.iter().find(|(verb, ..)| *verb == self).map_or(&[], |(_, sides, _)| sides)
    }

    /// What it takes.
    pub fn takes(self) -> Takes {
        Self::TABLE.iter().find(|(verb, ..)| *verb == self).map_or(Takes::Nothing, |(.., takes)| *takes)
    }

    /// It can only make the machine do less.
    pub fn makes_safe(self) -> bool {
        matches!(self, Verb::Pause | Verb::RevokeStart | Verb::Stop | Verb::Abort | Verb::Withdraw)
    }

    /// By it the machine may move.
    pub fn sets_in_motion(self) -> bool {
        matches!(self, Verb::Start | Verb::Resume)
    }
}

/// The right to operate a machine for a while, and what was done with it. Times in seconds since the Unix epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    /// Its number; the fencing epoch.
    pub id: SessionId,
    /// The booking.
    pub booking: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// The machine.
    pub machine: MachineId,
    /// Its plant.
    pub plant: PlantId,
    /// Whose right it is.
    pub holder: PrincipalId,
    /// When it was opened.
    pub opened_at: i64,
    /// When the booking's window there ends, and the session with it.
    pub closes_at: i64,
    /// When and why it ended, if it has.
    pub closed: Option<Closed>,
    /// What was asked, by number.
    pub commands: Vec<RemoteCommand>,
}

/// A session's end.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Closed {
    /// When, seconds since the Unix epoch.
    pub at: i64,
    /// In words.
    pub because: String,
    /// `because`, for translation.
    pub typed_because: Option<Message>,
}

/// One thing that was asked. Its number in the session, from 1, is its nonce.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteCommand {
    /// What.
    pub verb: Verb,
    /// By whom.
    pub by: Caller,
    /// When, seconds since the Unix epoch.
    pub asked_at: i64,
    /// Good for so long, seconds; after that the agent does not ask the machine.
    pub valid_s: i64,
    /// The program, for what is about one; empty for none.
    pub program: String,
    /// What its content hashes to, where that was named.
    pub sha256: Option<Sha256>,
    /// Its length, bytes, for what puts it into quarantine.
    pub bytes: u64,
    /// For how long the plant agrees, seconds.
    pub consent_s: i64,
    /// What came of it, once the agent has told.
    pub outcome: Option<Outcome>,
    /// The permission to start that it gave was taken back by the agent itself.
    pub taken_back: Option<TakenBack>,
}

impl RemoteCommand {
    /// The command as the audit log records it. Released verifiers know only its English texts.
    pub(crate) fn for_audit(&self) -> Self {
        let mut command = self.clone();
        if let Some(outcome) = &mut command.outcome {
            (outcome.typed_words, outcome.typed_consent) = (None, None);
            outcome.interlocks.iter_mut().for_each(|interlock| interlock.typed_seen = None);
        }
        command.taken_back.iter_mut().for_each(|taken_back| taken_back.typed_words = None);
        command
    }
}

/// A permission to start that the agent took back by itself.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TakenBack {
    /// When, by the agent's clock, seconds since the Unix epoch.
    pub at: i64,
    /// In words: why, and what the machine answered.
    pub words: String,
    /// `words`, for translation.
    pub typed_words: Option<Message>,
}

/// What came of a command.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outcome {
    /// In short.
    pub verdict: Verdict,
    /// When, by the agent's clock, seconds since the Unix epoch.
    pub at: i64,
    /// In words: which guard refused, or what the machine answered.
    pub words: String,
    /// `words`, for translation.
    pub typed_words: Option<Message>,
    /// By whose consent; empty where none was asked for.
    pub consent: String,
    /// `consent`, for translation.
    pub typed_consent: Option<Message>,
    /// What the interlocks showed; none where they were not looked at.
    pub interlocks: Vec<Interlock>,
    /// What the machine returned; 0 where it was not asked or did not answer.
    pub return_status: u64,
}

/// An outcome in short.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Verdict {
    /// The agent did not ask the machine.
    Refused,
    /// The machine says that it is done.
    Done,
    /// The machine says no.
    Rejected,
    /// The machine was asked, and has not answered: it may or may not be done.
    Unknown,
}

/// What an interlock showed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Interlock {
    /// Its name.
    pub name: String,
    /// Whether it let the command pass.
    pub holds: bool,
    /// What was seen, in words.
    pub seen: String,
    /// `seen`, for translation.
    pub typed_seen: Option<Message>,
}

impl Session {
    /// Whether something can still be asked in it.
    pub fn is_open(&self) -> bool {
        self.closed.is_none()
    }

    /// A command by its number.
    pub fn command(&self, nonce: u32) -> Option<&RemoteCommand> {
        self.commands.get((nonce as usize).checked_sub(1)?)
    }

    /// Whether there is room for another command.
    fn has_room(&self, verb: Verb) -> bool {
        let extra = if verb.makes_safe() { COMMANDS_SAFE_EXTRA } else { 0 };
        self.commands.len() < COMMANDS_MAX + extra
    }
}

/// What is asked in a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asked {
    /// The session.
    pub session: SessionId,
    /// What.
    pub verb: Verb,
    /// The program, for what is about one; empty for none.
    pub program: String,
    /// What its content hashes to, where that is named.
    pub sha256: Option<Sha256>,
    /// Its length, bytes, for what puts it into quarantine; 0 otherwise.
    pub bytes: u64,
    /// For how long the plant agrees, seconds; 0 for what is not about that.
    pub consent_s: i64,
    /// Good for so long, seconds.
    pub valid_s: i64,
}

impl Asked {
    /// A verb that takes nothing.
    pub fn plain(session: SessionId, verb: Verb, valid_s: i64) -> Self {
        Asked { session, verb, program: String::new(), sha256: None, bytes: 0, consent_s: 0, valid_s }
    }

    /// Refuses what does not go with the verb.
    fn check(&self) -> Result<(), Refusal> {
        let Asked { verb, program, sha256, bytes, consent_s, valid_s, .. } = self;
        within("valid_s", *valid_s, 1, VALID_MAX_S)?;
        let length = i64::try_from(*bytes).unwrap_or(i64::MAX);
        let wrong = |field: &str, value: String, accepted: Message| {
            Err(Refusal::of_field(Reason::InvalidField, field, value, accepted))
        };
        let takes = verb.takes();
        match takes {
            Takes::Nothing | Takes::Span if !program.is_empty() => {
                return wrong(
                    "program",
                    program.clone(),
                    msg!("accepted-no-program", "none, because this verb takes no program"),
                );
            }
            Takes::Job if program.is_empty() && sha256.is_some() => {
                return wrong(
                    "program",
                    program.clone(),
                    msg!("accepted-program-with-hash", "the program's name, because its SHA-256 is given"),
                );
            }
            Takes::Job => text("program", program, 0, PROGRAM_LENGTH_MAX)?,
            Takes::Content | Takes::Sealed => file_name("program", program)?,
            Takes::Nothing | Takes::Span => {}
        }
        match (takes, sha256) {
            (Takes::Content | Takes::Sealed, None) => {
                return wrong(
                    "program_sha256",
                    String::new(),
                    msg!("accepted-content-hash", "64 hexadecimal digits, the SHA-256 of the content"),
                );
            }
            (Takes::Nothing | Takes::Span, Some(sha256)) => {
                return wrong(
                    "program_sha256",
                    sha256.to_string(),
                    msg!("accepted-no-program", "none, because this verb takes no program"),
                );
            }
            _ => {}
        }
        let (least, most) = if takes == Takes::Content { (1, PROGRAM_BYTES_MAX as i64) } else { (0, 0) };
        within("program_bytes", length, least, most)?;
        let (least, most) = if takes == Takes::Span { (1, CONSENT_MAX_S) } else { (0, 0) };
        within("consent_s", *consent_s, least, most)
    }
}
