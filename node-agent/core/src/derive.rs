//! Derivation of state changes, counts and gaps from signals, for every protocol. No I/O.
//!
//! A protocol decodes values and keeps the latest of each. It opens a [`Batch`] for each delivery, and calls
//! [`Batch::observe`] after each moment's values.
//!
//! **Invariant:** time without a usable state is never work. The state is unknown at once, and the period is reported as a
//! gap when it ends.

use crate::alarms::Blockage;
use crate::context::Watched;
use crate::event::MachineEvent;
use crate::history::MOMENT_MS;
use crate::job::{Listed, Observation};
use crate::state_rules::StateRules;
use millpool_messages::Message;
use millpool_proto::v1::MachineState;
use std::borrow::Cow;

/// A machine's latest values, as its protocol interprets them.
pub trait Source: Watched {
    /// The state by the protocol's own signals; unknown if one that it needs is unreadable.
    fn signalled_state(&self) -> MachineState;
    /// The plant's rules, which replace that state if there are any.
    fn state_rules(&mut self) -> &mut StateRules;
    /// False while the protocol marks all of the machine's values as stale, which overrides the rules.
    fn is_available(&self) -> bool {
        true
    }
    /// Active alarms, as the reason for downtime.
    fn alarms(&self) -> Option<Message> {
        None
    }
    /// Why the protocol's own signals say blocked.
    fn blockage(&self) -> Blockage {
        Blockage::new(["state".to_owned()], MachineState::Unknown)
    }
}

/// What the value of the signal with this name contributes to counts and energy. An unreadable counter contributes nothing,
/// and catches up with its next value; unreadable power ends the integration.
pub fn measurement(signal: &str, number: Option<f64>) -> Option<Observation> {
    match signal {
        "part_count" => number.map(Observation::Count),
        "power" => Some(Observation::Power(number)),
        "energy" => number.map(Observation::Meter),
        _ => None,
    }
}

/// Updates the stored checksum of the counters' mapping. After a change, earlier readings must not be compared with new ones.
pub fn remapped(stored: &mut u32, current: u32) -> Option<Observation> {
    let before = std::mem::replace(stored, current);
    (before != 0 && before != current).then_some(Observation::OtherMeters)
}

/// The events of one delivery of values.
pub struct Batch<'a, S> {
    /// The machine, for storing each moment's values.
    pub source: &'a mut S,
    events: Vec<MachineEvent>,
    /// The machine was lost, and the gap for that has not been reported yet.
    is_recovering: bool,
}

impl<'a, S: Source> Batch<'a, S> {
    fn new(source: &'a mut S, arrival_ms: i64) -> Self {
        source.history_mut().limit_times(arrival_ms);
        source.state_rules().limit_times(arrival_ms);
        Self { source, events: Vec::new(), is_recovering: false }
    }

    /// Opens a batch for a snapshot of all values.
    pub fn snapshot(source: &'a mut S, arrival_ms: i64) -> Self {
        let mut batch = Self::new(source, arrival_ms);
        batch.is_recovering = batch.source.history_mut().find();
        batch
    }

    /// Opens a batch for changes. After an outage they come from the server's buffer, and continue from the last values.
    pub fn changes(source: &'a mut S, arrival_ms: i64) -> Self {
        let mut batch = Self::snapshot(source, arrival_ms);
        if batch.is_recovering {
            batch.record(batch.source.history().last_event_ms(), &[], None);
        }
        batch
    }

    /// Whether the machine was lost before this batch, and no gap has been reported for that.
    pub fn is_recovering(&self) -> bool {
        self.is_recovering
    }

    /// Reports that the state was unknown since the machine was last seen, with a gap.
    pub fn outage(&mut self, until_ms: i64, why: &str) {
        if !self.is_recovering {
            self.events.extend(self.source.history_mut().lose());
        }
        self.gap(until_ms, why);
    }

    /// Reports that values may be missing since the machine was last seen.
    pub fn gap(&mut self, until_ms: i64, why: &str) {
        self.is_recovering = false;
        let history = self.source.history_mut();
        if history.begun() {
            self.events.extend(history.close_unreadable(history.seen_ms()));
            history.gap(until_ms, why, &mut self.events);
            if history.state() == MachineState::Unknown {
                history.open_unreadable(until_ms.max(history.last_event_ms()));
            }
        }
    }

    /// Derives the events of one moment, whose values the source now holds. `jobs` is the machine's job list, if it changed.
    pub fn observe(&mut self, at_ms: i64, measurements: &[Observation], jobs: Option<&[Listed]>) {
        self.apply_rules(at_ms.saturating_sub(MOMENT_MS + 1));
        self.source.state_rules().advance(at_ms.saturating_add(MOMENT_MS));
        self.record(at_ms, measurements, jobs);
    }

    /// Lets time pass up to when the values are known to hold, and returns the events.
    pub fn finish(mut self, until_ms: i64) -> Vec<MachineEvent> {
        self.apply_rules(until_ms);
        let alarms = self.source.alarms();
        self.source.history_mut().pass_time(until_ms, alarms.as_ref(), &mut self.events);
        self.source.readings_mut().pass_time(until_ms);
        self.source.history_mut().seen(until_ms);
        self.events
    }

    /// Applies input changes and ends of hold times, each at its own time.
    fn apply_rules(&mut self, until_ms: i64) {
        while let Some(at_ms) = self.source.state_rules().next_change_ms().filter(|at_ms| *at_ms <= until_ms)
        {
            self.source.state_rules().advance(at_ms.saturating_add(MOMENT_MS));
            self.record(at_ms, &[], None);
        }
    }

    /// The state by the signals, unless the part counter refutes their alarms.
    fn judge_state(&mut self, at_ms: i64, measurements: &[Observation]) -> MachineState {
        let by_rules = self.source.state_rules().state().filter(|_| self.source.is_available());
        let state = by_rules.unwrap_or_else(|| self.source.signalled_state());
        if state != MachineState::Blocked {
            self.source.history_mut().clear_alarms(state);
            return state;
        }

        let blockage =
            if by_rules.is_some() { self.source.state_rules().blockage() } else { self.source.blockage() };
        self.source.history_mut().judge_alarms(at_ms, blockage, measurements, &mut self.events)
    }

    fn record(&mut self, at_ms: i64, measurements: &[Observation], jobs: Option<&[Listed]>) {
        let state = self.judge_state(at_ms, measurements);
        let mut measurements = Cow::Borrowed(measurements);
        if self.source.state_rules().take_program_end() {
            measurements.to_mut().push(Observation::Completed);
        }

        let alarms = self.source.alarms();
        let history = self.source.history_mut();
        let since_ms = at_ms.max(history.last_event_ms());
        if state != MachineState::Unknown {
            // The outage's own gap covers the time since the machine was last seen.
            let until_ms = if self.is_recovering { history.seen_ms() } else { since_ms };
            self.events.extend(history.close_unreadable(until_ms));
        } else if history.state() != MachineState::Unknown {
            history.open_unreadable(since_ms);
        }
        match jobs {
            Some(_) => history.settle_jobs(at_ms, state, &measurements, jobs, &mut self.events),
            None => history.settle(at_ms, state, &measurements, alarms.as_ref(), &mut self.events),
        }
        self.source.note(at_ms);
    }
}

#[cfg(test)]
mod tests;
