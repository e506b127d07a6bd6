//! What a leader does while the state has an older format than its own.
//!
//! It plans by one set of rules, those of its own format. So until it has raised the format it plans nothing, and logs only the
//! facts that cannot wait, and what stops a machine or withdraws access. Other writers are told to retry.

use super::Planner;
use crate::failure::Failure;
use crate::requests::request::{Intent, Write};
use crate::requests::upgrade::supported_above;
use millpool_alliance::fulfilment::Fulfil;
use millpool_alliance::ledger::{Billing, Key};
use millpool_alliance::people::{AccessChange, Person};
use millpool_alliance::remote::Verb;
use millpool_alliance::{Command, Entry, Format, State};
use std::time::Duration;

/// How long the first request of a term waits for the members' answers.
const MEMBERS_DEADLINE: Duration = Duration::from_secs(1);

impl Planner {
    /// Whether the applied state has an older format than this node's.
    pub(super) fn is_upgrading(&self) -> bool {
        self.consensus.with_view(|view| view.state.0.format() < view.state.1)
    }

    /// Fails until the format is raised. It waits for a raise that is in flight.
    pub(super) async fn check_upgraded(&mut self) -> Result<(), Failure> {
        if !self.is_upgrading() {
            return Ok(());
        }

        if self.speculative().await?.state.format() > self.applied_format() {
            self.drained().await?;
        }
        if self.is_upgrading() { Err(Failure::Upgrading) } else { Ok(()) }
    }

    /// The same for a write, unless it is one that cannot wait.
    pub(super) async fn check_format_takes(&mut self, write: &Write) -> Result<(), Failure> {
        if let Intent::Do(command) = &write.intent
            && cannot_wait(command, write.request.is_some(), self.applied_format())
        {
            return Ok(());
        }
        self.check_upgraded().await
    }

    fn applied_format(&self) -> Format {
        self.consensus.with_view(|view| view.state.0.format())
    }

    /// Gives the audit log its secret, if it has none.
    pub(super) async fn set_ledger_key(&mut self) {
        let lacks_key = |state: &State| state.ledger().head().key.is_none();
        let is_due = match &self.speculative {
            Some(speculative) => lacks_key(&speculative.state),
            None => self.consensus.with_view(|view| lacks_key(&view.state.0)),
        };
        if !is_due || self.check_upgraded().await.is_err() {
            return;
        }

        let command = match crate::consensus::fresh_secret() {
            Ok(secret) => Command::Billing(Box::new(Billing::SetKey(Key(secret)))),
            Err(error) => return tracing::error!(%error, "no randomness for the audit log's key"),
        };
        // After a failure the next request or housekeeping tries again.
        let _ = self
            .commit(Entry { at: self.clock.now_s(), caller: crate::operator(), request: None, command })
            .await;
    }

    /// Raises the format before the first request of a term, which may come sooner than [`crate::upgrade`] looks. It tries only
    /// once, so that an unreachable member delays only one request.
    pub(super) async fn raise_format_first(&mut self) {
        let leadership = self.consensus.leadership();
        if !leadership.is_ready || self.format_checked_in.replace(leadership.term) == Some(leadership.term) {
            return;
        }
        if !self.is_upgrading() {
            return;
        }

        let from = self.applied_format();
        let supported = tokio::time::timeout(MEMBERS_DEADLINE, supported_above(&self.consensus, from)).await;
        let Ok(Ok(Some(to))) = supported else { return };

        let (at, caller) = (self.clock.now_s(), crate::operator());
        match self.commit(Entry { at, caller, request: None, command: Command::RaiseFormat { to } }).await {
            Ok(_) => tracing::info!("every coordinator supports format {to}; the cluster now writes it"),
            Err(failure) => tracing::warn!(%failure, "the format stays {from}"),
        }
    }
}

/// Whether a leader logs a command in an older `format`. The previous release must be able to read all of these.
fn cannot_wait(command: &Command, has_request_id: bool, format: Format) -> bool {
    match command {
        Command::RaiseFormat { .. } | Command::Tick | Command::NoteSilence { .. } => true,
        _ if format < Format::PREVIOUS => false,
        Command::AttachAgent { .. } | Command::Report { .. } | Command::ReportManually { .. } => true,
        Command::Fulfil(fulfil) => matches!(**fulfil, Fulfil::Report(_)),
        Command::CloseSession { .. } | Command::RevokePrincipal { .. } | Command::RemovePerson(_) => true,
        Command::Operate(asked) => holds_machine_back(asked.verb),
        Command::PutPerson(person) => is_urgent(person, has_request_id),
        Command::Access(change) => match &**change {
            AccessChange::PutPerson(person, _) => is_urgent(person, has_request_id),
            AccessChange::RemovePerson(..) | AccessChange::RevokeToken(_) => true,
            AccessChange::PutToken(_) | AccessChange::SetStatus(_) | AccessChange::Link { .. } => false,
        },
        _ => false,
    }
}

/// Whether a remote command stops a job, pauses it, or withdraws the permission to run it.
fn holds_machine_back(verb: Verb) -> bool {
    matches!(verb, Verb::Cancel | Verb::Pause | Verb::RevokeStart | Verb::Stop | Verb::Abort | Verb::Withdraw)
}

/// Whether a change disables a person, or is their own, such as a sign-in. An administrator's changes have request ids.
fn is_urgent(person: &Person, has_request_id: bool) -> bool {
    person.disabled || !has_request_id
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::command::{Event, Happening};
    use millpool_alliance::fulfilment::{Act, Action, DatedReport};
    use millpool_alliance::people::Profile;
    use millpool_alliance::registry::Role;
    use millpool_alliance::remote::Asked;
    use millpool_alliance::sample::{machine_id, started};
    use millpool_alliance::{BookingId, MemberId, PlanKind, PlantId, PrincipalId, SessionId};

    fn booking() -> BookingId {
        BookingId::numbered(1)
    }

    fn start() -> Happening {
        started(&booking(), 0)
    }

    fn reports() -> Vec<Command> {
        let plant = || PlantId::trusted("north");
        let event = Event { seq: 1, at: 0, machine: machine_id("m1"), what: start() };
        let dated = DatedReport { event: event.clone(), started_at: 0, is_confirmed: false };

        vec![
            Command::AttachAgent { plant: plant(), agent: "agent".into(), outbox: "outbox".into() },
            Command::Report {
                plant: plant(),
                outbox: "outbox".into(),
                events: vec![event],
                sources: Vec::new(),
            },
            Command::ReportManually { machine: machine_id("m1"), what: start() },
            Command::Fulfil(Box::new(Fulfil::Report(dated))),
        ]
    }

    #[test]
    fn reports_are_taken_in_the_previous_format_and_in_no_older_one() {
        for report in reports() {
            assert!(cannot_wait(&report, true, Format::PREVIOUS), "{report:?}");
            assert!(!cannot_wait(&report, true, Format::OLDEST), "{report:?}");
        }
    }

    #[test]
    fn time_passes_and_the_format_rises_in_any_format() {
        let silence = Command::NoteSilence { plant: PlantId::trusted("north"), since: Some(1) };

        for command in [Command::Tick, silence, Command::RaiseFormat { to: Format::NEWEST }] {
            for format in [Format::default(), Format::OLDEST, Format::PREVIOUS] {
                assert!(cannot_wait(&command, false, format), "{command:?} in {format}");
            }
        }
    }

    #[test]
    fn people_sign_in_but_administrators_wait() {
        let person = Box::new(Person::new("ada".into(), "Ada".into(), Role::Operator, 0));
        let with_profile = AccessChange::PutPerson(person.clone(), Profile::default());

        for command in [Command::PutPerson(person), Command::Access(Box::new(with_profile))] {
            assert!(cannot_wait(&command, false, Format::PREVIOUS));
            assert!(!cannot_wait(&command, true, Format::PREVIOUS));
        }
    }

    fn operate(verb: Verb) -> Command {
        Command::Operate(Asked {
            session: SessionId::numbered(1),
            verb,
            program: String::new(),
            sha256: None,
            bytes: 0,
            consent_s: 0,
            valid_s: 10,
        })
    }

    #[test]
    fn a_machine_can_be_stopped_but_not_started() {
        use Verb::*;

        let close = Command::CloseSession { session: SessionId::numbered(1), because: String::new() };
        for command in
            [Cancel, Pause, RevokeStart, Stop, Abort, Withdraw].map(operate).into_iter().chain([close])
        {
            assert!(cannot_wait(&command, true, Format::PREVIOUS), "{command:?}");
            assert!(!cannot_wait(&command, true, Format::OLDEST), "{command:?}");
        }

        for verb in [Store, Update, Clear, Start, Resume, Put, Release, Discard, Consent] {
            assert!(!cannot_wait(&operate(verb), true, Format::PREVIOUS), "{verb:?}");
        }
    }

    #[test]
    fn access_can_be_withdrawn() {
        let person = Person::new("ada".into(), "Ada".into(), Role::Operator, 0);
        let disabled = Box::new(Person { disabled: true, ..person });
        let access = |change| Command::Access(Box::new(change));
        let commands = [
            Command::RevokePrincipal { role: Role::Agent, id: PrincipalId::trusted("north") },
            Command::RemovePerson("ada".into()),
            Command::PutPerson(disabled.clone()),
            access(AccessChange::PutPerson(disabled, Profile::default())),
            access(AccessChange::RemovePerson("ada".into(), vec![[1; 32]])),
            access(AccessChange::RevokeToken([1; 32])),
        ];

        for command in commands {
            assert!(cannot_wait(&command, true, Format::PREVIOUS), "{command:?}");
            assert!(!cannot_wait(&command, true, Format::OLDEST), "{command:?}");
        }
    }

    #[test]
    fn plans_and_agreements_wait() {
        let repair = Command::CommitPlan {
            kind: PlanKind::Repair,
            base_revision: 1,
            moves: Vec::new(),
            figures: Default::default(),
        };
        let commands = [
            repair,
            Command::Confirm { booking: booking() },
            Command::Cancel { booking: booking(), reason: String::new() },
            Command::act(Act::new(booking(), Action::OpenDrawing, 1)),
            Command::OpenSession { booking: booking(), operation: 0 },
            Command::Access(Box::new(AccessChange::Link { member: MemberId::trusted("north"), buyer: None })),
        ];

        for command in commands {
            assert!(!cannot_wait(&command, false, Format::PREVIOUS), "{command:?}");
        }
    }
}
