//! Checkpoint validation before each machine's adapter starts.
//!
//! An adapter that started without its checkpoint would lose the operation in progress and overwrite the checkpoint. So a
//! machine whose checkpoint cannot be used is held: its adapter does not run, and the other machines are not affected.
//! A copy goes to `checkpoints/MACHINE.held`. Renaming that file to `MACHINE.discarded` gives up this one checkpoint.

use crate::protocols::{Adapter, Machine};
use millpool_agent_core::context::{AdapterContext, Running};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::history::History;
use millpool_agent_core::manual_report::ReportError;
use millpool_agent_core::outbox::Entry;
use millpool_agent_core::text::job;
use millpool_agent_core::versioned::{self, Unreadable};
use millpool_agent_simulator as simulated;
use millpool_messages::msg;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{AgentEvent, MachineState, StateChanged};
use std::path::Path;
use tokio_util::sync::CancellationToken;

/// The folder of held checkpoints, in the plant's folder.
pub const FOLDER: &str = "checkpoints";

enum Problem {
    Unreadable(Unreadable),
    /// The machine changed between simulated and real during this operation.
    OtherAdapter(String),
}

fn problem(adapter: &Adapter, bytes: &[u8]) -> Result<(), Problem> {
    let is_simulated = matches!(adapter, Adapter::Simulated(_));
    let name = |(booking, operation): (&str, u32)| format!("{booking}/{operation}");
    let in_progress = if bytes.starts_with(b"{") {
        adapter.check_checkpoint(bytes).map_err(Problem::Unreadable)?;
        let history: History = versioned::from_json(bytes).map_err(Problem::Unreadable)?;
        history.operation().filter(|_| is_simulated).map(name)
    } else {
        let memory = simulated::Memory::read(bytes).map_err(Problem::Unreadable)?;
        memory.operation().filter(|_| !is_simulated).map(name)
    };
    in_progress.map_or(Ok(()), |operation| Err(Problem::OtherAdapter(operation)))
}

/// The fault that holds a machine, if its checkpoint cannot be used and has not been discarded.
pub fn inspect(data_dir: &Path, machine: &Machine, bytes: &[u8]) -> Option<Fault> {
    let problem = problem(&machine.adapter, bytes).err()?;
    let folder = data_dir.join(FOLDER);
    let [held, discarded] = ["held", "discarded"].map(|end| folder.join(format!("{}.{end}", machine.id)));
    if std::fs::read(&discarded).is_ok_and(|given_up| given_up == bytes) {
        tracing::warn!(
            machine = machine.id,
            "the checkpoint was discarded; the machine starts with no operation"
        );
        return None;
    }
    let (code, cause, restore) = match problem {
        Problem::Unreadable(newer @ Unreadable::Newer(_)) => {
            ("checkpoint_newer", newer.message(), msg!("agent-run-writer", "run the release that wrote it"))
        }
        Problem::Unreadable(damaged) => (
            "checkpoint_unreadable",
            damaged.message(),
            msg!("agent-run-writer", "run the release that wrote it"),
        ),
        Problem::OtherAdapter(operation) => (
            "checkpoint_other_adapter",
            msg!(
                "agent-other-adapter",
                "another kind of adapter wrote it during {operation}",
                operation = job(&operation)
            ),
            msg!("agent-other-adapter-remedy", "set the previous adapter until the operation is finished"),
        ),
    };
    let mut message = msg!(
        "agent-checkpoint",
        "the machine is not read, because its checkpoint cannot be used: {cause}",
        cause
    );
    if let Err(error) = std::fs::create_dir_all(&folder).and_then(|()| std::fs::write(&held, bytes)) {
        message = msg!(
            "agent-checkpoint-no-copy",
            "{fault}; it stays in the outbox, but no copy could be written ({error})",
            fault = message,
            error
        );
    }
    let remedy = msg!(
        "agent-checkpoint-remedy",
        "{restore}; or rename {held} to {discarded}, restart the agent, and report the \
         operation in progress with `console start` and `console finish`",
        restore,
        held = held.display(),
        discarded = discarded.display()
    );
    Some(Fault::new(code, message, remedy))
}

/// Runs in place of a held machine's adapter: reports its state as unknown and refuses console commands.
pub fn hold(
    machine_id: String,
    fault: Fault,
    mut context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let what = Some(What::StateChanged(StateChanged { state: MachineState::Unknown.into() }));
        let event = AgentEvent { seq: 0, at_ms: context.clock.now_ms(), machine_id, what };
        context.outbox.append(Entry { events: vec![event], mark: None }).await?;
        while let Some(request) = stop.run_until_cancelled(context.next_report()).await {
            // The console may have gone.
            let _ = request.answer.send(Err(ReportError::Held(fault.to_string())));
        }
        Ok(())
    })
}
