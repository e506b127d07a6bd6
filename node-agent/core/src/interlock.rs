//! Interlocks, the third check of a remote command: whether the machine is ready now. No I/O.
//!
//! An interlock that is unreadable or not reported fails. The exception is an unreported door: the machine's own guard then
//! applies alone, and the record says so.

use crate::job::{Listed, Standing};
use crate::program::Pinned;
use crate::verb::Verb;
use millpool_messages::{Message, msg};
use millpool_proto::v1::MachineState;
use std::time::Duration;

/// Maximum age of the telemetry used for a check.
pub const TELEMETRY_AGE_MAX: Duration = Duration::from_secs(2);

/// How long a program's file may take to be read.
const PROGRAM_READ_MAX: Duration = Duration::from_secs(2);

/// What an interlock showed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interlock {
    /// Its name.
    pub name: &'static str,
    /// Whether it lets the command pass.
    pub holds: bool,
    /// What was seen, as text.
    pub seen: Message,
}

/// The machine, as it was just read.
#[derive(Clone, Debug, PartialEq)]
pub struct Fitness {
    /// How long the reading took: nothing in it is older.
    pub age: Duration,
    /// Its state.
    pub state: MachineState,
    /// Whether its door is closed; none where the machine does not show it.
    pub door_closed: Option<bool>,
    /// A door is mapped, and had no good value.
    pub door_unreadable: bool,
    /// Its mode is unknown or does not allow a remote start.
    pub mode_unfit: bool,
    /// A fault would not be seen.
    pub faults_unseen: bool,
    /// Its own list of jobs; none where it cannot be read.
    pub jobs: Option<Vec<Listed>>,
}

/// Checks that a job's program is the released one. Any other program is the plant's own, and is recorded as such.
pub async fn program(pinned: Option<&Pinned>) -> Interlock {
    let (holds, seen) = match pinned {
        None => (true, msg!("remote-plant-program", "the plant's own program")),
        // The machine's other commands, including stops, wait behind this read.
        Some(pinned) => match tokio::time::timeout(PROGRAM_READ_MAX, pinned.check()).await {
            Ok(Ok(())) => (true, Message::verbatim(&pinned.program)),
            Ok(Err(why)) => (false, why),
            Err(_) => (
                false,
                msg!("remote-program-read-timeout", "reading {name} timed out", name = pinned.program.name),
            ),
        },
    };
    Interlock { name: "program", holds, seen }
}

/// Why a command is refused, if one of its interlocks does not hold.
pub fn refusal(interlocks: &[Interlock]) -> Option<Message> {
    let open = interlocks.iter().find(|lock| !lock.holds)?;
    let (name, seen) = (open.name, &open.seen);
    Some(msg!("remote-interlock-open", "interlock {name:?} is not satisfied: {seen}", name, seen))
}

impl Fitness {
    /// Whether the machine may begin a job by itself at any moment; where that cannot be read, it may.
    pub fn may_start(&self, job: &str) -> bool {
        let due = |listed: &Listed| listed.id == job && listed.standing == Standing::Due;
        self.jobs.as_ref().is_none_or(|jobs| jobs.iter().any(due))
    }
}

/// The interlocks for a verb that moves the machine or changes its job. Other verbs have none.
pub fn check(verb: Verb, job: &str, fitness: &Fitness) -> Vec<Interlock> {
    if !verb.is_interlocked() {
        return Vec::new();
    }
    let lock = |name, holds, seen| Interlock { name, holds, seen };
    let Fitness { age, state, door_closed, door_unreadable, mode_unfit, faults_unseen, jobs } = fitness;
    let own = jobs.iter().flatten().find(|listed| listed.id == job).map(|listed| listed.standing);
    let ready = match verb {
        // A start permission applies to the job as it was, so the job cannot change until the permission is revoked.
        Verb::Start | Verb::Update => own == Some(Standing::Open),
        _ => own.is_some_and(Standing::is_at_work),
    };
    let standing = match own {
        None if jobs.is_none() => {
            msg!("remote-jobs-unreadable", "the machine's job list cannot be read")
        }
        None => msg!("remote-job-unlisted", "not in the machine's job list"),
        Some(Standing::Due) => msg!(
            "remote-job-may-start",
            "the machine may start it at any moment; use revoke-start to prevent that"
        ),
        Some(own) => msg!("remote-job-state", "{word}", word = format!("{own:?}").to_lowercase()),
    };
    let on_list = lock("job", ready, standing);
    if verb == Verb::Update {
        return vec![on_list];
    }
    let other = jobs.iter().flatten().find(|listed| listed.id != job && listed.standing.occupies());
    let fit = match verb {
        Verb::Start => *state == MachineState::Idle,
        _ => matches!(state, MachineState::Idle | MachineState::Held),
    };
    let words = msg!("remote-machine-state", "{word}", word = format!("{state:?}").to_lowercase());
    let mode = match state {
        _ if *mode_unfit => {
            (false, msg!("remote-not-automatic", "not automatic, or not reported by the machine"))
        }
        MachineState::Unknown | MachineState::Off | MachineState::Setup | MachineState::Maintenance => {
            (false, words.clone())
        }
        _ => (true, words.clone()),
    };
    let fault = match faults_unseen {
        true => (false, msg!("remote-not-reported", "not reported by the machine")),
        false => (*state != MachineState::Blocked, words.clone()),
    };
    let door_state = |word: &str| msg!("remote-door-state", "{word}", word);
    let door = match (door_closed, door_unreadable) {
        (_, true) => (false, msg!("remote-value-unreadable", "its value cannot be read")),
        (Some(true), _) => (true, door_state("closed")),
        (Some(false), _) => (false, door_state("open")),
        (None, _) => (true, msg!("remote-not-reported", "not reported by the machine")),
    };
    vec![
        lock(
            "telemetry",
            *age <= TELEMETRY_AGE_MAX,
            msg!("remote-telemetry-age", "read within {age_ms} ms", age_ms = age.as_millis() as u64),
        ),
        lock("mode", mode.0, mode.1),
        lock("fault", fault.0, fault.1),
        lock("at rest", fit, words),
        lock("door", door.0, door.1),
        on_list,
        lock(
            "in use",
            jobs.is_some() && other.is_none(),
            match (jobs, other) {
                (None, _) => {
                    msg!("remote-jobs-unreadable", "the machine's job list cannot be read")
                }
                // The buyer reads this, so the other job is not named.
                (_, Some(other)) => msg!(
                    "remote-other-job",
                    "another job is {standing}",
                    standing = format!("{:?}", other.standing).to_lowercase()
                ),
                _ => msg!("remote-no-other-job", "no other job"),
            },
        ),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_is_changed_only_while_the_machines_list_shows_that_it_may_not_begin() {
        let open = |jobs| {
            let fitness = Fitness {
                age: Duration::ZERO,
                state: MachineState::Producing,
                door_closed: None,
                door_unreadable: false,
                mode_unfit: false,
                faults_unseen: true,
                jobs,
            };
            let locks = check(Verb::Update, "b/0", &fitness);
            locks.into_iter().find(|lock| !lock.holds).map(|lock| lock.seen.to_string())
        };
        let listed = |standing| Some(vec![Listed { id: "b/0".to_owned(), standing }]);
        assert_eq!(open(listed(Standing::Open)), None, "whatever else the machine does");
        let due = "the machine may start it at any moment; use revoke-start to prevent that";
        assert_eq!(open(listed(Standing::Due)).as_deref(), Some(due));
        assert_eq!(open(listed(Standing::Interrupted)).as_deref(), Some("interrupted"));
        assert_eq!(open(Some(Vec::new())).as_deref(), Some("not in the machine's job list"));
        assert_eq!(open(None).as_deref(), Some("the machine's job list cannot be read"));
    }
}
