//! An agent's report: numbered events, each of which is applied, held or refused on its own.

use crate::base::features::Feature;
use crate::base::id::PlantId;
use crate::base::injected::{Bug, planted};
use crate::base::refusal::{Reason, Refusal};
use crate::command::{Event, Happening, RefusedEvent, Reply};
use crate::shopfloor::agent::Agent;
use crate::shopfloor::progress::EVENTS_MAX;
use crate::shopfloor::reports::CountSource;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeMap;

impl State {
    /// Takes the events of an outbox in order, and skips those that were applied before.
    pub(crate) fn report(
        &mut self,
        plant: &PlantId,
        outbox: &str,
        events: &[Event],
        sources: &[CountSource],
    ) -> Result<Reply, Refusal> {
        if !sources.is_empty() {
            self.require(Feature::CountSources, "count_source")?;
        }
        let mut agent = self.attached_agent(plant, outbox)?;
        self.check_event_features(events)?;

        let mut refused = Vec::new();
        let mut running = BTreeMap::new();
        for (index, event) in events.iter().take(EVENTS_MAX).enumerate() {
            if event.seq <= agent.applied_seq && !planted(Bug::EventsRepeated) {
                continue;
            }
            check_no_gap(&agent, event)?;
            agent.applied_seq = event.seq;

            let event = with_known_end(event, &events[index + 1..]);
            let source = sources.get(index).copied().unwrap_or_default();
            let outcome = if event.what.is_of_own_order() {
                self.take_own_event(plant, &event, source)
            } else {
                self.screen_agent_event(plant, &event, source)
            };

            match outcome {
                Ok(()) => running.extend(event.what.in_hand().map(|operation| (operation, event.at))),
                Err(refusal) => refused.push(RefusedEvent { seq: event.seq, reason: refusal.message }),
            }
        }

        // This comes last, because a late report can hold both the start and the end of its work.
        for ((booking, operation), reported_at) in running {
            self.work_until_now(&booking, operation, reported_at);
        }

        Ok(self.acknowledge_report(agent, refused))
    }

    /// A plant's agent, unless another outbox has replaced this one.
    fn attached_agent(&self, plant: &PlantId, outbox: &str) -> Result<Agent, Refusal> {
        let known = self.agents().get(plant).ok_or_else(|| Refusal::unknown("plant_id", plant))?;
        if known.outbox != outbox {
            let message = msg!(
                "report-from-replaced-agent",
                "{plant} is served by {agent} with another outbox since",
                plant,
                agent = known.agent
            );
            return Err(Refusal::new(Reason::AgentAlreadyConnected, message));
        }

        Ok(Agent::clone(known))
    }

    fn check_event_features(&self, events: &[Event]) -> Result<(), Refusal> {
        if events.iter().any(|event| event.what.booking().is_some_and(|id| id.lot() > 0)) {
            self.require(Feature::SubLots, "a report on a sub-lot")?;
        }
        if events.iter().any(|event| event.what.is_of_own_order()) {
            self.require(Feature::OwnWork, "own work")?;
        }
        events.iter().try_for_each(|event| self.check_pause_format(&event.what))?;
        Ok(())
    }

    pub(super) fn check_pause_format(&self, what: &Happening) -> Result<(), Refusal> {
        match what {
            Happening::Paused { .. } => self.require(Feature::JobPauses, "a pause"),
            _ => Ok(()),
        }
    }
}

fn check_no_gap(agent: &Agent, event: &Event) -> Result<(), Refusal> {
    let next = agent.applied_seq + 1;
    if event.seq <= next {
        return Ok(());
    }

    let accepted = msg!("accepted-next-event", "{next}, the next in the outbox", next);
    Err(Refusal::of_field(Reason::EventGap, "seq", event.seq, accepted))
}

/// Marks a breakdown as over if the same report has its end. A plant that was offline reports both
/// hours late, and no work needs to leave the machine by then.
fn with_known_end(event: &Event, later: &[Event]) -> Event {
    let mut marked = event.clone();
    if let Happening::Down { is_over, .. } = &mut marked.what {
        *is_over |= later.iter().any(|next| next.machine == event.machine && next.what == Happening::Up);
    }
    marked
}
