//! Current machine status derived from the outbox: state, downtime, the current operation and the last finished ones.
//!
//! It is resent to a coordinator that has lost acknowledged events, as after a restore; duplicates are refused. Each
//! segment's header stores it, so it outlives the original events.

use millpool_proto::v1::AgentEvent;
use millpool_proto::v1::agent_event::What;
use std::collections::{BTreeMap, VecDeque};

/// Finished operations that are remembered.
const FINISHED_MAX: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    State,
    Outage,
    Work,
    /// The pause of that work. Without it, the resent start would resume the work.
    Pause,
}

/// The events that describe the current status.
#[derive(Debug, Default)]
pub(crate) struct CurrentStatus {
    of_machines: BTreeMap<(String, Kind), AgentEvent>,
    /// The number of each machine's last `MachineUp` event.
    returns: BTreeMap<String, u64>,
    finished: VecDeque<AgentEvent>,
    /// The machines whose last state was refused, and the number of the event that reported it.
    refused: BTreeMap<String, u64>,
}

impl CurrentStatus {
    /// Applies an event.
    pub fn take(&mut self, event: &AgentEvent) {
        if let Some(What::MachineUp(_)) = &event.what {
            self.returns.insert(event.machine_id.clone(), event.seq);
        }
        match &event.what {
            Some(What::StateChanged(_)) => self.put(Kind::State, event),
            // The end is resent too, because the coordinator may still know the outage.
            Some(What::MachineDown(_) | What::MachineUp(_)) => self.put(Kind::Outage, event),
            Some(What::OperationStarted(_)) => {
                self.of_machines.remove(&(event.machine_id.clone(), Kind::Pause));
                self.put(Kind::Work, event);
            }
            Some(What::OperationPaused(_)) => self.put(Kind::Pause, event),
            Some(What::OperationScrapped(lost)) => self.lose(event, &lost.booking_id),
            Some(What::OperationFinished(done)) if done.pieces_good == 0 && done.pieces_scrapped > 0 => {
                self.lose(event, &done.booking_id);
            }
            Some(What::OperationFinished(_)) => {
                self.end_work(event);
                self.finished.push_back(event.clone());
                self.finished.drain(..self.finished.len().saturating_sub(FINISHED_MAX));
            }
            _ => {}
        }
    }

    /// The current events up to `seq`, in order.
    pub(crate) fn up_to(&self, seq: u64) -> Vec<AgentEvent> {
        let all = self.of_machines.values().chain(&self.finished);
        let mut events: Vec<_> = all.filter(|event| event.seq <= seq).cloned().collect();
        events.sort_by_key(|event| event.seq);
        events
    }

    /// Flags each outage that a later event has ended.
    pub(crate) fn note_returns(&self, events: &mut [AgentEvent]) {
        for event in events {
            if let Some(What::MachineDown(down)) = &mut event.what {
                down.is_over = self.returns.get(&event.machine_id).is_some_and(|seq| *seq > event.seq);
            }
        }
    }

    /// These events were refused. A state is refused only where the plant has no such machine in the registry.
    pub fn refuse(&mut self, seqs: &[u64]) {
        let states = self.of_machines.iter().filter(|((_, kind), _)| *kind == Kind::State);
        let refused = states.filter(|(_, event)| seqs.contains(&event.seq));
        self.refused.extend(refused.map(|((machine, _), event)| (machine.clone(), event.seq)));
    }

    /// The states that were refused since the last call, without those that another one has followed.
    pub(crate) fn take_refused(&mut self) -> Vec<AgentEvent> {
        let refused = std::mem::take(&mut self.refused);
        let state = |(machine, seq): (String, u64)| {
            let last = self.of_machines.get(&(machine, Kind::State));
            last.filter(|event| event.seq == seq).cloned()
        };
        refused.into_iter().filter_map(state).collect()
    }

    fn put(&mut self, kind: Kind, event: &AgentEvent) {
        self.of_machines.insert((event.machine_id.clone(), kind), event.clone());
    }

    /// Scrap also voids the earlier work on these pieces.
    fn lose(&mut self, event: &AgentEvent, booking: &str) {
        self.end_work(event);
        self.finished.retain(|done| operation(done).is_none_or(|(id, _)| id != booking));
    }

    /// Clears the current operation, unless the event names another.
    fn end_work(&mut self, event: &AgentEvent) {
        for kind in [Kind::Work, Kind::Pause] {
            let key = (event.machine_id.clone(), kind);
            if self.of_machines.get(&key).is_some_and(|known| operation(known) == operation(event)) {
                self.of_machines.remove(&key);
            }
        }
    }
}

/// The operation that an event is about.
fn operation(event: &AgentEvent) -> Option<(&str, u32)> {
    match event.what.as_ref()? {
        What::OperationStarted(what) => Some((&what.booking_id, what.operation)),
        What::OperationPaused(what) => Some((&what.booking_id, what.operation)),
        What::OperationScrapped(what) => Some((&what.booking_id, what.operation)),
        What::OperationFinished(what) => Some((&what.booking_id, what.operation)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::{OperationFinished, OperationPaused, OperationStarted};

    #[test]
    fn a_pause_is_resent_until_its_work_resumes_or_ends() {
        let started = || What::OperationStarted(OperationStarted::default());
        let paused = || What::OperationPaused(OperationPaused::default());
        let finished = What::OperationFinished(OperationFinished::default());
        let steps = [
            (started(), &[1][..]),
            (paused(), &[1, 2]),
            (started(), &[3]),
            (paused(), &[3, 4]),
            (finished, &[5]),
        ];

        let mut status = CurrentStatus::default();
        for (seq, (what, expected)) in (1..).zip(steps) {
            status.take(&AgentEvent { seq, what: Some(what), ..AgentEvent::default() });
            let resent: Vec<_> = status.up_to(seq).iter().map(|event| event.seq).collect();
            assert_eq!(resent, expected);
        }
    }
}
