//! An agent's events as a command, and their refusals as the agent receives them.

use crate::wire::{Mapped as _, agent as wire};
use millpool_alliance::progress::EVENTS_MAX;
use millpool_alliance::reports::CountSource;
use millpool_alliance::{Command, PlantId, Reason, Refusal, State};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{self, agent_event::What};

/// The command for these events.
pub(super) fn command(
    plant: PlantId,
    outbox: String,
    events: Vec<v1::AgentEvent>,
) -> Result<Command, Refusal> {
    if events.len() > EVENTS_MAX {
        let accepted = msg!("accepted-events", "at most {events_max}", events_max = EVENTS_MAX);
        return Err(Refusal::of_field(Reason::InvalidField, "events (count)", events.len(), accepted));
    }

    let mut sources: Vec<CountSource> = events.iter().map(count_source).collect();
    if sources.iter().all(|source| *source == CountSource::Unspecified) {
        sources.clear();
    }

    let events = events.into_iter().map(wire::read_event).collect::<Result<_, _>>()?;
    Ok(Command::Report { plant, outbox, events, sources })
}

/// A source that this release does not know counts as assumed, so nothing is learned from it.
fn count_source(event: &v1::AgentEvent) -> CountSource {
    match &event.what {
        Some(What::OperationFinished(finished)) => {
            CountSource::read(finished.count_source).unwrap_or(CountSource::Assumed)
        }
        _ => CountSource::Unspecified,
    }
}

pub(super) fn refused_event(seq: u64, reason: &Message) -> v1::RefusedEvent {
    v1::RefusedEvent { seq, reason: millpool_locales::dated(reason) }
}

/// The refusals whose acknowledgement may have been lost.
pub(super) fn recent_refusals(state: &State, plant: &PlantId, outbox: &str) -> Vec<v1::RefusedEvent> {
    state.refused_reports(plant, outbox).map(|row| refused_event(row.seq, &row.reason)).collect()
}
