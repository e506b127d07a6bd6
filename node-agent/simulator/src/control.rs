//! A simulated control, for trying remote operation. Its commands pass the same admission, consent, interlocks and last check as
//! those of a real machine. It interprets no program, moves only when told to, and forgets its jobs in a restart.

use millpool_agent_core::command::{Answer, CommandOutcome, MachineCommand, Permit};
use millpool_agent_core::context::{AdapterContext, Call, Running};
use millpool_agent_core::event::{MachineEvent, Power};
use millpool_agent_core::interlock::{self, Fitness};
use millpool_agent_core::job::{Listed, Standing};
use millpool_agent_core::manual_report::ReportError;
use millpool_agent_core::mapping::state_name;
use millpool_agent_core::protocol::{Host, Protocol, StartError};
use millpool_agent_core::settings::Problems;
use millpool_agent_core::verb::Verb;
use millpool_agent_core::{history::History, versioned};
use millpool_messages::msg;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{CountSource, MachineState, OperationFinished, OperationStarted, StateChanged};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// A job starts this long after its permission, which can be revoked meanwhile; plant ms.
const START_DELAY_MS: i64 = 3 * 60_000;
/// The door is open for this long after a job; plant ms.
const UNLOADING_MS: i64 = 10 * 60_000;
const POLL: Duration = Duration::from_millis(100);

/// `[agent.machine.simulated_control]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SimulatedControl {
    /// How long every program runs, plant seconds.
    program_s: u32,
    /// The plant accepts programs for it, but no commands.
    #[serde(skip)]
    pub programs_only: bool,
}

impl Protocol for SimulatedControl {
    type Settings = Self;
    const REQUIRED: Option<&'static str> = Some("program_s");

    fn configure(
        field: &str,
        own: &Self,
        _plant: &str,
        _power: Option<Power>,
        problems: &mut Problems,
    ) -> Option<Self> {
        Some(Self {
            program_s: problems.within(&format!("{field}.program_s"), own.program_s, 1, 86_400),
            ..*own
        })
    }

    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError> {
        for (id, options) in machines {
            let (context, control) =
                (host.context(&[&id], true), Control { program_s: options.program_s, ..Control::default() });
            host.spawn(run(id, control, context, host.stop()));
        }
        Ok(())
    }
}

fn run(
    machine_id: String,
    mut control: Control,
    mut context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        loop {
            if let Some(list) = context.new_list() {
                // The machinist removes what an earlier buyer has left.
                let items = list.items_of(&machine_id);
                control.jobs.retain(|id, _| {
                    items.iter().any(|item| *id == format!("{}/{}", item.booking_id, item.operation))
                });
            }
            let at_ms = context.clock.now_ms();
            let events: Vec<_> =
                control.advance(at_ms).into_iter().map(|what| MachineEvent { at_ms, what }).collect();
            if !events.is_empty() {
                tokio::select! {
                    () = stop.cancelled() => return Ok(()),
                    stored = context.append(&machine_id, events, versioned::to_json(&History::default())) => stored?,
                }
                context.health.machine(&machine_id, |report| {
                    report.adapter_state = "running".to_owned();
                    report.machine_state = state_name(control.state()).to_owned();
                    report.there = true;
                });
            }
            let call = tokio::select! {
                () = stop.cancelled() => return Ok(()),
                () = tokio::time::sleep(POLL) => continue,
                call = context.call() => call,
            };
            // The caller may have gone.
            match call {
                Call::Said(request) => drop(request.answer.send(Err(ReportError::Simulated))),
                Call::Bid(command) => {
                    let answer = control.carry_out(&command).await;
                    drop(command.answer.send(answer));
                }
            }
        }
    })
}

#[derive(Default)]
struct Control {
    program_s: u32,
    /// Each job's state, and the time left in that state, ms.
    jobs: BTreeMap<String, (Standing, i64)>,
    now_ms: i64,
    door_closes_ms: i64,
    reported: Option<MachineState>,
}

impl Control {
    fn state(&self) -> MachineState {
        match self.jobs.values().map(|(standing, _)| *standing).find(|standing| standing.is_at_work()) {
            Some(Standing::AtWork) => MachineState::Producing,
            Some(_) => MachineState::Held,
            None => MachineState::Idle,
        }
    }

    /// Lets time pass, and returns what is to be reported.
    fn advance(&mut self, now_ms: i64) -> Vec<What> {
        let (passed_ms, mut events) = (now_ms - std::mem::replace(&mut self.now_ms, now_ms), Vec::new());
        for (id, (standing, left_ms)) in
            self.jobs.iter_mut().filter(|(_, job)| matches!(job.0, Standing::Due | Standing::AtWork))
        {
            *left_ms -= passed_ms;
            let Some((booking, operation)) = id.split_once('/').filter(|_| *left_ms <= 0) else { continue };
            let (booking_id, operation) = (booking.to_owned(), operation.parse().unwrap_or(0));
            if *standing == Standing::Due {
                (*standing, *left_ms) = (Standing::AtWork, i64::from(self.program_s) * 1000);
                events.push(What::OperationStarted(OperationStarted { booking_id, operation }));
            } else {
                (*standing, self.door_closes_ms) = (Standing::Done, now_ms + UNLOADING_MS);
                let finished = OperationFinished {
                    booking_id,
                    operation,
                    measured_s: self.program_s,
                    count_source: CountSource::Assumed.into(),
                    ..Default::default()
                };
                events.push(What::OperationFinished(finished));
            }
        }
        let state = self.state();
        if self.reported.replace(state) != Some(state) {
            events.push(What::StateChanged(StateChanged { state: state.into() }));
        }
        events
    }

    fn fitness(&self) -> Fitness {
        Fitness {
            age: Duration::ZERO,
            state: self.state(),
            door_closed: Some(self.now_ms >= self.door_closes_ms),
            door_unreadable: false,
            mode_unfit: false,
            faults_unseen: false,
            jobs: Some(
                self.jobs.iter().map(|(id, job)| Listed { id: id.clone(), standing: job.0 }).collect(),
            ),
        }
    }

    async fn carry_out(&mut self, command: &MachineCommand) -> Answer {
        let mut interlocks = Vec::new();
        if command.verb.moves() || command.pinned.is_some() {
            interlocks.push(interlock::program(command.pinned.as_ref()).await);
        }
        interlocks.extend(interlock::check(command.verb, &command.job, &self.fitness()));
        if let Some(why) = interlock::refusal(&interlocks).or_else(|| command.permit.check().err()) {
            return Answer { interlocks, came: CommandOutcome::NotAsked(why) };
        }
        let done = self.apply(command.verb, &command.job);
        // The return statuses are those of ISA-95 job control.
        let (status, words) = match done {
            true => (1, msg!("remote-simulated-done", "done by a simulated machine")),
            false => (8, msg!("remote-simulated-refused", "not allowed in the simulated machine's state")),
        };
        let came = match command.permit {
            Permit::Own { .. } if !done => CommandOutcome::Spent(words),
            _ => CommandOutcome::Answered { done, status, words },
        };
        Answer { interlocks, came }
    }

    /// Applies a method, if the job's state allows it.
    fn apply(&mut self, verb: Verb, id: &str) -> bool {
        use Standing::{Aborted, AtWork, Done, Due, Interrupted, Open};
        let next = match (verb, self.jobs.get(id).copied()) {
            (Verb::Store, None) | (Verb::Update, Some((Open, _))) | (Verb::RevokeStart, Some((Due, _))) => {
                (Open, 0)
            }
            (Verb::Start, Some((Open, _))) => (Due, START_DELAY_MS),
            (Verb::Pause, Some((AtWork, left_ms))) => (Interrupted, left_ms),
            (Verb::Resume, Some((Interrupted, left_ms))) => (AtWork, left_ms),
            (Verb::Stop, Some((AtWork | Interrupted, _))) => (Done, 0),
            (Verb::Abort, Some((Open | Due | AtWork | Interrupted, _))) => (Aborted, 0),
            (Verb::Cancel, Some((Open | Due, _))) | (Verb::Clear, Some((Done | Aborted, _))) => {
                return self.jobs.remove(id).is_some();
            }
            _ => return false,
        };
        self.jobs.insert(id.to_owned(), next);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::Instant;

    async fn call(control: &mut Control, verb: Verb) -> String {
        let (command, _) = MachineCommand::own("m", verb, "b/0", Instant::now() + Duration::from_secs(3600));
        match control.carry_out(&command).await.came {
            CommandOutcome::Answered { done: true, .. } => "done".to_owned(),
            other => format!("{other:?}"),
        }
    }

    #[tokio::test]
    async fn runs_a_job_only_through_the_interlocks() {
        let control = &mut Control { program_s: 600, ..Control::default() };
        assert!(call(control, Verb::Start).await.contains("not in the machine's job list"));
        for verb in [Verb::Store, Verb::Start, Verb::RevokeStart] {
            assert_eq!(call(control, verb).await, "done");
        }
        control.advance(START_DELAY_MS);
        assert_eq!(control.state(), MachineState::Idle, "a revoked start is not used");
        assert_eq!(call(control, Verb::Start).await, "done");
        assert!(matches!(
            control.advance(2 * START_DELAY_MS)[..],
            [What::OperationStarted(_), What::StateChanged(_)]
        ));
        assert_eq!(call(control, Verb::Pause).await, "done");
        control.advance(3_600_000);
        assert_eq!(control.state(), MachineState::Held);
        assert_eq!(call(control, Verb::Resume).await, "done");
        assert!(matches!(control.advance(4_200_000)[0], What::OperationFinished(_)));
        for verb in [Verb::Clear, Verb::Store] {
            assert_eq!(call(control, verb).await, "done");
        }
        assert!(call(control, Verb::Start).await.contains("door"));
        control.advance(4_200_000 + UNLOADING_MS);
        assert_eq!(call(control, Verb::Start).await, "done");
    }
}
