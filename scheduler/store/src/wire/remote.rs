//! Protobuf mapping of remote sessions and their commands.

use super::convert::{tolerant, unsigned};
use super::registry::machine_state;
use super::{Mapped, unknown_enum};
use millpool_alliance::booking::Progress;
use millpool_alliance::command::Caller;
use millpool_alliance::program::Sha256;
use millpool_alliance::registry::Role;
use millpool_alliance::remote::{
    Asked, Closed, Interlock, Outcome, RemoteCommand, Session, TakenBack, Verb, Verdict,
};
use millpool_alliance::{PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;

const ROLES: [(Role, &str); 5] = [
    (Role::Buyer, "buyer"),
    (Role::Member, "member"),
    (Role::Agent, "agent"),
    (Role::Operator, "operator"),
    (Role::Auditor, "auditor"),
];

structs! {
    Session => v1::Session {
        id, booking: booking_id, operation, machine: machine_id, plant: plant_id, holder, opened_at: opened_at_s,
        closes_at: closes_at_s, closed: closed_at_s & closed_because & typed_closed_because as closed,
        commands as numbered,
    }
    RemoteCommand => v1::RemoteCommand {
        verb, by as role_and_id, asked_at: asked_at_s, valid_s as unsigned, program, sha256: program_sha256 as sha256,
        bytes: program_bytes, consent_s as unsigned, outcome, taken_back; nonce
    }
    TakenBack => v1::RemoteTakenBack { at: at_s, words, typed_words as tolerant }
    Interlock => v1::Interlock { name, holds, seen, typed_seen as tolerant }
    Outcome => v1::RemoteOutcome {
        verdict, at: at_s, words, typed_words as tolerant, consent, typed_consent as tolerant, interlocks,
        return_status,
    }
    Asked => v1::OperateRequest {
        session: session_id, verb, program, sha256: program_sha256 as sha256, bytes: program_bytes,
        consent_s as unsigned, valid_s as unsigned; request_id
    }
}

variants! {
    Verb => v1::RemoteVerb {
        Store, Update, Cancel, Clear, Start, Resume, Pause, RevokeStart, Stop, Abort, Put, Release, Discard, Consent,
        Withdraw,
    },
    |other| {
        let accepted = "store, update, cancel, clear, start, resume, pause, revokestart, stop, abort, put, release, \
                        discard, consent, withdraw";
        Err(unknown_enum("verb", other, accepted))
    }
}
variants! {
    Verdict => v1::RemoteVerdict { Refused, Done, Rejected, Unknown },
    |other| Err(unknown_enum("outcome.verdict", other, "refused, done, rejected or unknown"))
}

map! {
    mod closed, Option<Closed> => (i64, String, Option<v1::TypedMessage>),
    |own| match own {
        Some(Closed { at, because, typed_because }) => (*at, because.clone(), tolerant::wire(typed_because)),
        None => Default::default(),
    },
    // A closed session always has a reason.
    |(at, because, typed)| {
        Ok((!because.is_empty()).then_some(Closed { at, because, typed_because: tolerant::read(typed)? }))
    }
}
map! {
    mod numbered, Vec<RemoteCommand> => Vec<v1::RemoteCommand>,
    |own| own.iter().zip(1..).map(|(own, nonce)| command(own, nonce)).collect(),
    |wire| Mapped::read(wire)
}
map! {
    mod role_and_id, Caller => String,
    |own| format!("{}:{}", ROLES.iter().find(|(role, _)| *role == own.role).map_or("", |(_, name)| name), own.id),
    |text| read_by(&text)
}
map! {
    mod sha256, Option<Sha256> => String,
    |own| own.map(|sha256| sha256.to_string()).unwrap_or_default(),
    |text| (!text.is_empty()).then(|| Sha256::parse("program_sha256", &text)).transpose()
}

functions! {
    /// A verb on the wire.
    pub fn verb(Verb) -> v1::RemoteVerb;
    /// Reads a verb.
    pub fn read_verb(i32) -> Result<Verb, Refusal>;
    /// A session with all that was asked in it.
    pub fn session(&Session) -> v1::Session;
    /// Reads a session as it was kept.
    pub fn read_session(v1::Session) -> Result<Session, Refusal>;
    /// What came of a command, on the wire.
    pub fn outcome(&Outcome) -> v1::RemoteOutcome;
    /// Reads what came of a command.
    pub fn read_outcome(v1::RemoteOutcome) -> Result<Outcome, Refusal>;
    /// What is asked, as the log keeps it.
    pub fn asked(&Asked) -> v1::OperateRequest;
    /// Reads what is asked.
    pub fn read_asked(v1::OperateRequest) -> Result<Asked, Refusal>;
}

/// A session without what was asked in it.
pub fn session_alone(s: &Session) -> v1::Session {
    let (machine, plant, holder) = (s.machine.clone(), s.plant.clone(), s.holder.clone());
    Session { commands: Vec::new(), closed: s.closed.clone(), machine, plant, holder, ..*s }.wire()
}

/// A command, by its number.
pub fn command(c: &RemoteCommand, nonce: u32) -> v1::RemoteCommand {
    v1::RemoteCommand { nonce, ..c.wire() }
}

/// A session as the plant's agent has to know it.
pub fn agents_session(s: &Session) -> v1::RemoteSession {
    v1::RemoteSession {
        epoch: s.id.number(),
        machine_id: s.machine.to_string(),
        booking_id: s.booking.to_string(),
        operation: s.operation,
        holder: s.holder.to_string(),
        closes_at_s: s.closes_at,
    }
}

/// What the parties of an open session may know of its machine, and of their own operation.
pub fn view(state: &State, s: &Session) -> Option<v1::SessionView> {
    let station = state.stations().get(&s.machine).filter(|_| s.is_open())?;
    let step = state.bookings().get(&s.booking)?.steps.get(s.operation as usize)?;
    let (known, since) = state.known_state(station);
    let pieces_good = match step.progress {
        Progress::Planned => 0,
        Progress::Running { pieces_good, .. } | Progress::Finished { pieces_good, .. } => pieces_good,
    };
    Some(v1::SessionView {
        machine_state: machine_state(known).into(),
        machine_state_since_s: since,
        machine_down: station.down.is_some(),
        started: !step.is_planned(),
        pieces_good,
        expected_end_s: step.place.as_ref().map_or(0, |place| place.end),
    })
}

fn read_by(by: &str) -> Result<Caller, Refusal> {
    let parts = by.split_once(':');
    let role = parts.and_then(|(role, _)| ROLES.iter().find(|(_, name)| *name == role));
    match (role, parts) {
        (Some((role, _)), Some((_, id))) => Ok(Caller { role: *role, id: PrincipalId::parse(id)? }),
        _ => {
            Err(Refusal::of_field(Reason::InvalidField, "command.by", by, msg!("accepted-caller", "ROLE:ID")))
        }
    }
}
