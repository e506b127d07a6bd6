//! OPC UA command execution: reads the machine, checks the interlocks, then calls at once or not at all.

use crate::error::AdapterError;
use crate::jobs::{JobControl, Order, ReturnStatus};
use crate::value::seen;
use crate::watch::Watch;
use millpool_agent_core::command::{Answer, CommandOutcome, MachineCommand, Permit};
use millpool_agent_core::interlock::{self, Fitness, TELEMETRY_AGE_MAX};
use millpool_agent_core::job::Standing;
use millpool_agent_core::text;
use millpool_agent_core::verb::Verb;
use millpool_messages::msg;
use opcua_client::Session;
use opcua_types::{AttributeId, ReadValueId, TimestampsToReturn};
use tokio::time::Instant;

/// Calls the machine if the interlocks hold, and sends the outcome.
pub(crate) async fn carry_out(
    session: &Session,
    control: &JobControl,
    watch: &Watch,
    namespaces: &[String],
    bid: &MachineCommand,
) -> Answer {
    if bid.verb == Verb::Start && !control.verbs().any(|verb| verb == Verb::RevokeStart) {
        return Answer::not_asked(msg!(
            "remote-no-revoke-start",
            "the machine has no RevokeStart method, so a start permission could not be revoked"
        ));
    }
    let mut interlocks = Vec::new();
    if bid.verb.moves() || bid.pinned.is_some() {
        // Hash the program first: a large one takes time, and the other readings must be fresh.
        interlocks.push(interlock::program(bid.pinned.as_ref()).await);
    }
    // Skip the read if the command has already failed, because other commands are waiting.
    if bid.verb.is_interlocked() && interlocks.iter().all(|lock| lock.holds) {
        match read(session, watch, namespaces).await {
            Ok(fitness) => interlocks.extend(interlock::check(bid.verb, &bid.job, &fitness)),
            Err(trouble) => {
                return Answer::not_asked(msg!(
                    "remote-machine-unreadable",
                    "the machine cannot be read: {error}",
                    error = trouble.message()
                ));
            }
        }
    }
    if let Some(why) = interlock::refusal(&interlocks) {
        return Answer { interlocks, came: CommandOutcome::NotAsked(why) };
    }
    if bid.verb == Verb::Clear && matches!(bid.permit, Permit::Own { .. }) {
        let read = read(session, watch, namespaces).await;
        let read = read.map_err(|trouble| {
            CommandOutcome::NotAsked(msg!(
                "remote-machine-unreadable",
                "the machine cannot be read: {error}",
                error = trouble.message()
            ))
        });
        if let Err(came) = read.and_then(|fitness| must_be_done(&fitness, &bid.job)) {
            return Answer { interlocks, came };
        }
    }
    if let Err(why) = bid.permit.check() {
        return Answer { interlocks, came: CommandOutcome::NotAsked(why) };
    }
    let called = match bid.verb {
        Verb::Store | Verb::Update => control.store(session, bid.verb, &order(bid)).await,
        verb => control.ask(session, verb, &bid.job).await,
    };
    let came = match bid.permit {
        Permit::Own { .. } if bid.verb == Verb::RevokeStart => {
            revocation_outcome(outcome_of(called), read(session, watch, namespaces), &bid.job).await
        }
        Permit::Command(_) if bid.verb == Verb::Update => {
            let take_back = control.ask(session, Verb::RevokeStart, &bid.job);
            update_outcome(outcome_of(called), read(session, watch, namespaces), take_back, &bid.job).await
        }
        _ => outcome_of(called),
    };
    Answer { interlocks, came }
}

/// The agent clears a job on its own only if the machine shows it as finished.
fn must_be_done(fitness: &Fitness, job: &str) -> Result<(), CommandOutcome> {
    let Some(jobs) = &fitness.jobs else {
        return Err(CommandOutcome::NotAsked(msg!(
            "remote-jobs-unreadable",
            "the machine's job list cannot be read"
        )));
    };
    match jobs.iter().find(|listed| listed.id == job).map(|listed| listed.standing) {
        Some(Standing::Done) => Ok(()),
        Some(standing) => Err(CommandOutcome::NotAsked(msg!(
            "remote-job-unfinished",
            "{job} is not finished: {standing}",
            job = text::job(job),
            standing = format!("{standing:?}")
        ))),
        None => Err(CommandOutcome::Spent(msg!(
            "remote-job-missing",
            "{job} is not in the machine's job list",
            job = text::job(job)
        ))),
    }
}

/// The outcome of a revocation. If it is not confirmed, the permission may already be used. Controls refuse in many ways, so
/// the job list decides.
async fn revocation_outcome(
    came: CommandOutcome,
    read: impl Future<Output = Result<Fitness, AdapterError>>,
    job: &str,
) -> CommandOutcome {
    if matches!(came, CommandOutcome::Answered { done: true, .. }) {
        return came;
    }
    match read.await {
        Ok(fitness) if !fitness.may_start(job) => CommandOutcome::Spent(msg!(
            "remote-no-start-permission",
            "{job} has no start permission in the machine's job list",
            job = text::job(job)
        )),
        _ => came,
    }
}

/// The outcome of an update. Someone at the panel may have allowed the old job to start since the check; that permission is
/// revoked, and the outcome says so.
async fn update_outcome(
    mut came: CommandOutcome,
    read: impl Future<Output = Result<Fitness, AdapterError>>,
    take_back: impl Future<Output = Result<ReturnStatus, AdapterError>>,
    job: &str,
) -> CommandOutcome {
    let (CommandOutcome::Answered { done: true, words, .. } | CommandOutcome::NoAnswer(words)) = &mut came
    else {
        return came;
    };
    if read.await.is_ok_and(|fitness| fitness.may_start(job)) {
        let response = take_back.await.map_or_else(|error| error.message(), ReturnStatus::message);
        *words = msg!(
            "remote-update-raced",
            "{outcome}; it may have received a start permission in the meantime; the machine's response to \
             RevokeStart: {response}",
            outcome = *words,
            response
        );
    }
    came
}

fn order(bid: &MachineCommand) -> Order {
    Order {
        id: bid.job.clone(),
        description: format!("Millpool {}", bid.job),
        program: bid.program.clone(),
        start_ms: bid.planned_ms.map(|(start_ms, _)| start_ms),
        end_ms: bid.planned_ms.map(|(_, end_ms)| end_ms),
    }
}

fn outcome_of(called: Result<ReturnStatus, AdapterError>) -> CommandOutcome {
    match called {
        Ok(status) if status.is_done() || status.is_refused() => {
            CommandOutcome::Answered { done: status.is_done(), status: status.0, words: status.message() }
        }
        Ok(status) => CommandOutcome::NoAnswer(msg!(
            "remote-unconfirmed",
            "the machine did not confirm the command: {status}",
            status = status.message()
        )),
        Err(AdapterError::Refused(why)) => CommandOutcome::Rejected(why),
        // The call was sent, and its outcome is unknown.
        Err(trouble) => CommandOutcome::NoAnswer(trouble.message()),
    }
}

/// Reads all monitored variables now. Any status other than good counts as unreadable.
async fn read(session: &Session, watch: &Watch, namespaces: &[String]) -> Result<Fitness, AdapterError> {
    let begun = Instant::now();
    let variables = watch.variables();
    let wanted: Vec<_> = variables
        .iter()
        .map(|variable| ReadValueId {
            node_id: variable.node.clone(),
            attribute_id: AttributeId::Value as u32,
            ..ReadValueId::default()
        })
        .collect();
    let read = session.read(&wanted, TimestampsToReturn::Both, 0.0);
    let read = tokio::time::timeout(TELEMETRY_AGE_MAX, read).await;
    let values = read.map_err(|_| AdapterError::TooLate(TELEMETRY_AGE_MAX))??;
    let mut signals = watch.signals().emptied();
    for (at, (variable, value)) in variables.iter().zip(values).enumerate() {
        if value.status.is_none_or(|status| status.is_good()) {
            signals.take(variable.signal, variable.facet, seen(at, value, namespaces).value);
        }
    }
    let door = signals.door();
    Ok(Fitness {
        age: begun.elapsed(),
        state: signals.state(),
        door_closed: door.flatten(),
        door_unreadable: door == Some(None),
        mode_unfit: signals.is_mode_unfit(),
        faults_unseen: !signals.shows_faults(),
        jobs: signals.jobs(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_agent_core::job::Listed;
    use millpool_messages::Message;
    use millpool_proto::v1::MachineState;
    use std::future::ready;
    use std::time::Duration;

    fn shown(jobs: Vec<Listed>) -> Fitness {
        Fitness {
            age: Duration::ZERO,
            state: MachineState::Idle,
            door_closed: None,
            door_unreadable: false,
            mode_unfit: false,
            faults_unseen: false,
            jobs: Some(jobs),
        }
    }

    #[test]
    fn the_agent_itself_takes_off_the_list_what_is_done_there_and_nothing_else() {
        use Standing::{Aborted, AtWork, Done, Due, Interrupted, Open};
        for standing in [Open, Due, AtWork, Interrupted, Aborted, Done] {
            let fitness = shown(vec![Listed { id: "b/0".to_owned(), standing }]);
            assert_eq!(must_be_done(&fitness, "b/0").is_ok(), standing == Done, "{standing:?}");
            assert!(matches!(must_be_done(&fitness, "b/1"), Err(CommandOutcome::Spent(_))));
        }
        let unread = Fitness { jobs: None, ..shown(Vec::new()) };
        assert!(matches!(must_be_done(&unread, "b/0"), Err(CommandOutcome::NotAsked(_))));
    }

    #[tokio::test]
    async fn what_is_allowed_to_start_while_it_is_changed_is_taken_back() {
        let changed = outcome_of(Ok(ReturnStatus(1)));
        let listed = |standing| ready(Ok(shown(vec![Listed { id: "b/0".to_owned(), standing }])));
        let back = || ready(Ok(ReturnStatus(8)));
        let stored = update_outcome(changed.clone(), listed(Standing::Open), back(), "b/0").await;
        assert_eq!(stored, changed, "nothing is taken back");
        let allowed = update_outcome(changed, listed(Standing::Due), back(), "b/0").await;
        let CommandOutcome::Answered { done: true, words, .. } = &allowed else { panic!("{allowed:?}") };
        assert!(
            words.english().contains("response to RevokeStart: not allowed in the machine's state"),
            "{words}"
        );
    }

    #[tokio::test]
    async fn a_permission_that_the_machines_list_does_not_show_is_gone_whatever_the_machine_says() {
        let silent = || AdapterError::TooLate(Duration::from_secs(5));
        let refused = AdapterError::Refused(Message::verbatim("no"));
        for said in [Ok(ReturnStatus(0)), Ok(ReturnStatus(8)), Err(refused), Err(silent())] {
            let came = outcome_of(said);
            let due = Listed { id: "b/0".to_owned(), standing: Standing::Due };
            assert_eq!(revocation_outcome(came.clone(), ready(Ok(shown(vec![due]))), "b/0").await, came);
            assert_eq!(revocation_outcome(came.clone(), ready(Err(silent())), "b/0").await, came);
            let gone = revocation_outcome(came.clone(), ready(Ok(shown(Vec::new()))), "b/0").await;
            assert!(matches!(gone, CommandOutcome::Spent(_)), "{came:?}");
        }
    }
}
