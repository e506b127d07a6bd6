//! An agent's events as a command, and their refusals as the agent receives them.

use crate::wire::{Mapped as _, agent as wire};
use millpool_alliance::documents::Extension;
use millpool_alliance::progress::EVENTS_MAX;
use millpool_alliance::reports::{CountSource, CountedReport};
use millpool_alliance::{Command, Feature, Format, PlantId, Reason, Refusal, State};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{self, agent_event::What};
use std::sync::Arc;

/// The command for these events. Formats before 19 do not keep the sources of counts.
pub(super) fn command(
    plant: PlantId,
    outbox: String,
    events: Vec<v1::AgentEvent>,
    format: Format,
) -> Result<Command, Refusal> {
    if events.len() > EVENTS_MAX {
        let accepted = msg!("accepted-events", "at most {events_max}", events_max = EVENTS_MAX);
        return Err(Refusal::of_field(Reason::InvalidField, "events (count)", events.len(), accepted));
    }

    let sources: Vec<CountSource> = events.iter().map(count_source).collect();
    let events = events.into_iter().map(wire::read_event).collect::<Result<_, _>>()?;
    if !format.has(Feature::CountSources) || sources.iter().all(|source| *source == CountSource::Unspecified)
    {
        return Ok(Command::Report { plant, outbox, events });
    }

    let report = CountedReport { plant, outbox, events, sources };
    Ok(Command::carrying(Extension::CountedReport(Arc::new(report))))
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

pub(super) fn refused_event(seq: u64, reason: &str) -> v1::RefusedEvent {
    v1::RefusedEvent { seq, reason: millpool_locales::dated(&Message::of_sentence(reason)) }
}

/// The refusals whose acknowledgement may have been lost; None if the format does not keep them.
pub(super) fn recent_refusals(state: &State, plant: &PlantId, outbox: &str) -> Option<Vec<v1::RefusedEvent>> {
    let refused = state.refused_reports(plant, outbox).map(|row| refused_event(row.seq, &row.reason));
    (state.has(Feature::StoredRefusals)).then(|| refused.collect())
}
