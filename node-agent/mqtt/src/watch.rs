//! MQTT event derivation: machine history from signal values. No I/O.
//!
//! A birth is a snapshot, and is applied at its arrival time. Later values keep their own times, grouped into moments.

use crate::host::Seen;
use crate::signals::{Signal, Signals};
use millpool_agent_core::context::Watched;
use millpool_agent_core::derive::{Batch, Source, remapped};
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::history::{History, Rules, moments};
use millpool_agent_core::job::Observation;
use millpool_agent_core::mapping::{self, SignalTable};
use millpool_agent_core::samples::{Reading, Readings};
use millpool_agent_core::state_rules::StateRules;
use millpool_agent_core::versioned::{self, Unreadable};
use millpool_messages::msg;
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A mapped topic without any message during this much production is a fault, ms. Gateways may publish only on change.
const UNHEARD_MAX_MS: i64 = 3_600_000;

/// The checkpoint.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Checkpoint {
    /// Checksum of the counters' mapping; 0 without counters, and in older checkpoints.
    #[serde(default)]
    meters: u32,
    #[serde(flatten)]
    history: History,
}

/// Checks that this adapter can resume from a checkpoint.
pub(crate) fn check(checkpoint: &[u8]) -> Result<(), Unreadable> {
    versioned::from_json::<Checkpoint>(checkpoint).map(drop)
}

/// One machine's history.
pub struct Watch {
    time: Time,
    scales: BTreeMap<Signal, f64>,
    signals: Signals,
    /// Checksum of what counts and measures.
    meters: u32,
    memory: Checkpoint,
    readings: Readings,
    pub(crate) state_rules: StateRules,
    /// For each JSON field: why no message has had it yet, or none once one has.
    fields: BTreeMap<Signal, Option<Fault>>,
    /// Plain topics of numeric signals that have had no message yet.
    unheard: BTreeMap<Signal, String>,
    /// Production time observed since the agent started, ms.
    produced_ms: i64,
    /// Up to when `produced_ms` is counted.
    counted_ms: i64,
}

impl Watch {
    /// Resumes from a checkpoint. An unreadable one is ignored here; the runtime checks it first.
    pub fn new(rules: Rules, signals: &BTreeMap<Signal, SignalTable>, memory: Option<&[u8]>) -> Self {
        let mut memory: Checkpoint =
            memory.and_then(|memory| versioned::from_json(memory).ok()).unwrap_or_default();
        memory.history.rules = rules;
        let meters = mapping::meters(signals.iter().map(|(signal, table)| (signal.name(), table)));
        let states = signals.get(&Signal::State).map(|table| table.values.clone()).unwrap_or_default();
        let scales = signals.iter().map(|(signal, table)| (*signal, table.scale)).collect();
        let numeric = signals.iter().filter(|(signal, _)| !matches!(signal, Signal::State | Signal::Program));
        let unheard =
            numeric.filter_map(|(signal, table)| Some((*signal, super::topic(table)?.to_owned()))).collect();
        let (signals, readings) = (Signals::new(states), Readings::default());
        Self {
            time: Time::Arrival,
            scales,
            signals,
            meters,
            memory,
            readings,
            fields: BTreeMap::new(),
            state_rules: StateRules::default(),
            unheard,
            produced_ms: 0,
            counted_ms: 0,
        }
    }

    /// Records whether a message had a signal's JSON field. Gateways leave unchanged fields out, so only a field that has
    /// never been seen is a fault.
    pub(crate) fn note_field(&mut self, signal: Signal, missing: Option<Fault>) {
        self.unheard.remove(&signal);
        if self.fields.get(&signal) != Some(&None) {
            self.fields.insert(signal, missing);
        }
    }

    /// Discards all values, which may have changed unobserved.
    pub(crate) fn forget(&mut self) {
        self.signals.forget();
        self.state_rules.forget();
    }

    /// A value that comes while the machine is not seen: it counts when it is.
    pub fn hold(&mut self, seen: Seen) {
        self.take(seen);
    }

    /// Applies a snapshot. `missed` is the reason for a gap since the machine was last seen, if there is one.
    pub fn born(
        &mut self,
        seen: Vec<Seen>,
        now_ms: i64,
        missed: Option<&str>,
        time: Time,
    ) -> Vec<MachineEvent> {
        (self.time, self.counted_ms) = (time, now_ms);
        let mut measurements = Vec::from_iter(remapped(&mut self.memory.meters, self.meters));
        measurements.extend(seen.into_iter().filter_map(|seen| self.take(seen)));
        let mut batch = Batch::snapshot(self, now_ms);
        if batch.is_recovering() || missed.is_some() {
            batch.gap(now_ms, missed.unwrap_or("no data from the machine"));
        }
        batch.observe(now_ms, &measurements, None);
        batch.finish(now_ms)
    }

    /// Values that came together, and the time.
    pub fn record(&mut self, mut seen: Vec<Seen>, now_ms: i64) -> Vec<MachineEvent> {
        let elapsed_ms = (now_ms - std::mem::replace(&mut self.counted_ms, now_ms)).max(0);
        if self.history().state() == MachineState::Producing {
            self.produced_ms = self.produced_ms.saturating_add(elapsed_ms);
        }

        for seen in &mut seen {
            seen.at_ms =
                self.memory.history.time_of_change(seen.signal.name(), self.time, seen.at_ms, now_ms);
        }

        let mut batch = Batch::changes(self, now_ms);
        for (at_ms, moment) in moments(&mut seen, |seen| seen.at_ms.unwrap_or(now_ms)) {
            let measurements: Vec<_> =
                moment.iter().cloned().filter_map(|seen| batch.source.take(seen)).collect();
            batch.observe(at_ms, &measurements, None);
        }
        batch.finish(now_ms)
    }

    /// Queues a value of one of the rules' inputs.
    pub(crate) fn push_input(
        &mut self,
        input: usize,
        at_ms: Option<i64>,
        value: Option<String>,
        now_ms: i64,
    ) {
        let Some((name, _)) = self.state_rules.sources().get(input) else { return };
        let at_ms = self.memory.history.time_of_change(name, self.time, at_ms, now_ms);
        self.state_rules.push(input, at_ms.unwrap_or(now_ms), value);
    }

    fn take(&mut self, seen: Seen) -> Option<Observation> {
        self.unheard.remove(&seen.signal);
        let scale = self.scales.get(&seen.signal).copied().unwrap_or(1.0);
        self.signals.take(seen.signal, seen.value, scale)
    }
}

impl Source for Watch {
    fn signalled_state(&self) -> MachineState {
        self.signals.state()
    }

    fn state_rules(&mut self) -> &mut StateRules {
        &mut self.state_rules
    }
}

impl Watched for Watch {
    fn history(&self) -> &History {
        &self.memory.history
    }

    fn history_mut(&mut self) -> &mut History {
        &mut self.memory.history
    }

    fn memory(&self) -> Vec<u8> {
        versioned::to_json(&self.memory)
    }

    fn program(&self) -> Option<String> {
        self.signals.words(Signal::Program)
    }

    fn faults(&self) -> Vec<Fault> {
        let unheard =
            self.unheard.iter().filter(|_| self.produced_ms >= UNHEARD_MAX_MS).map(|(signal, topic)| {
                let message = msg!(
                    "agent-topic-silent",
                    "no message has arrived on {topic} during an hour of production",
                    topic
                );
                let remedy = msg!(
                    "agent-topic-silent-remedy",
                    "check the topic of signals.{signal}, and that the gateway publishes it",
                    signal = signal.name()
                );
                Fault::new("no_data", message, remedy)
            });
        self.fields
            .values()
            .flatten()
            .cloned()
            .chain(self.signals.faults())
            .chain(unheard)
            .chain(self.state_rules.faults())
            .collect()
    }

    fn why_unknown(&self) -> Option<Fault> {
        if self.signals.is_mapped_to_unknown() {
            return Some(Fault::mapped_to_unknown(Signal::State.name()));
        }
        let remedy = msg!(
            "agent-no-state-remedy",
            "check the state's source and its quality at the gateway; if it is sent only on \
             change, set retained = true"
        );
        let lacks_state = self.state_rules.is_empty() && self.signals.words(Signal::State).is_none();
        lacks_state.then(|| {
            Fault::new(
                "state_unknown",
                msg!("agent-no-state", "messages arrive, but the state has no valid value"),
                remedy,
            )
        })
    }

    fn read(&self) -> Vec<Reading> {
        let signals = &self.signals;
        let (has, number) = (|signal| signals.has(signal), |signal| signals.number(signal));
        Reading::of_machine(self.memory.history.state(), &Signal::NAMED, has, number)
    }

    fn readings_mut(&mut self) -> &mut Readings {
        &mut self.readings
    }
}

#[cfg(test)]
mod tests {
    use super::super::signals::Value;
    use super::*;
    use millpool_agent_core::mapping::SignalFile;

    use millpool_proto::v1::agent_event::What;

    fn watch(memory: Option<&[u8]>) -> Watch {
        let table: SignalTable = SignalFile::Source("State".to_owned()).into();
        let values = [("1", "idle"), ("2", "producing"), ("3", "setup")];
        let values = values.map(|(value, state)| (value.to_owned(), state.to_owned())).into();
        let signals = [(Signal::State, SignalTable { values, ..table })].into();
        Watch::new(Rules::default(), &signals, memory)
    }

    fn seen(at_ms: i64, state: f64) -> Seen {
        Seen { signal: Signal::State, at_ms: Some(at_ms), value: Value::Number(state) }
    }

    /// States, and gaps as (from, until).
    fn told(events: &[MachineEvent]) -> Vec<(i64, String)> {
        let words = |event: &MachineEvent| match &event.what {
            What::StateChanged(changed) => Some((event.at_ms, format!("{:?}", changed.state()))),
            What::EvidenceGap(gap) => {
                Some((event.at_ms, format!("gap {} to {}: {}", gap.from_ms, gap.until_ms, gap.reason)))
            }
            _ => None,
        };
        events.iter().filter_map(words).collect()
    }

    #[test]
    fn a_birth_is_what_is_true_now_and_later_values_have_their_own_time() {
        let mut watch = watch(None);
        let events = watch.born(vec![seen(5, 1.0)], 10_000, None, Time::Source);
        assert_eq!(told(&events), [(10_000, "Idle".to_owned())]);
        let events = watch.record(vec![seen(12_000, 3.0), seen(11_000, 2.0)], 12_100);
        assert_eq!(told(&events), [(11_000, "Producing".to_owned()), (12_000, "Setup".to_owned())]);
        // A clock that is ahead does not hold back what comes after.
        let events = watch.record(vec![seen(99_000, 1.0)], 13_000);
        assert_eq!(told(&events), [(13_000, "Idle".to_owned())]);
        let events = watch.record(vec![seen(13_500, 2.0)], 13_600);
        assert_eq!(told(&events), [(13_500, "Producing".to_owned())]);
    }

    #[test]
    fn what_is_read_is_sampled_with_its_own_time_and_its_unit() {
        use millpool_agent_core::samples::{Signal as Sampled, Value as Kept};
        let mut watch = watch(None);
        let count = |at_ms, number| Seen {
            signal: Signal::PartCount,
            at_ms: Some(at_ms),
            value: Value::Number(number),
        };
        watch.born(vec![seen(5, 2.0), count(5, 7.0)], 10_000, None, Time::Source);
        watch.record(vec![count(11_000, 8.0), count(11_300, 9.0)], 11_500);
        let kept = watch.readings_mut().take();
        let kept: Vec<_> = kept
            .into_iter()
            .map(|(at_ms, reading)| (at_ms, reading.signal, reading.value, reading.unit.name()))
            .collect();
        let expected = [
            (10_000, Sampled::State, Kept::State(MachineState::Producing), ""),
            (10_000, Sampled::PartCount, Kept::Number(7.0), "pcs"),
            (11_000, Sampled::PartCount, Kept::Number(8.0), "pcs"),
            (11_300, Sampled::PartCount, Kept::Number(9.0), "pcs"),
        ];
        assert_eq!(kept, expected, "a count is never thinned");
    }

    #[test]
    fn a_change_with_an_old_timestamp_is_dated_at_its_arrival() {
        let mut watch = watch(None);
        watch.born(vec![seen(5, 1.0)], 10_000, None, Time::Source);
        watch.record(Vec::new(), 299_000);

        let events = watch.record(vec![seen(5, 2.0)], 300_000);
        assert_eq!(told(&events), [(300_000, "Producing".to_owned())]);
    }

    #[test]
    fn a_rebirth_is_no_hole_and_what_was_missed_is_one_without_an_unknown_state() {
        let mut watch = watch(None);
        watch.born(vec![seen(0, 2.0)], 1_000, None, Time::Source);
        watch.record(Vec::new(), 5_000);
        assert_eq!(told(&watch.born(vec![seen(0, 2.0)], 6_000, None, Time::Source)), []);
        let events = watch.born(vec![seen(0, 1.0)], 8_000, Some("lost"), Time::Source);
        let gap = (8_000, "gap 6000 to 8000: lost".to_owned());
        assert_eq!(told(&events), [gap, (8_000, "Idle".to_owned())]);
    }

    #[test]
    fn what_was_lost_is_unknown_from_when_it_was_seen_last_through_a_restart_too() {
        let mut first = watch(None);
        first.born(vec![seen(0, 2.0)], 1_000, None, Time::Source);
        first.record(Vec::new(), 5_000);
        let mut again = watch(Some(&first.memory()));
        assert_eq!(again.history().state(), MachineState::Producing);
        assert_eq!(told(&again.history_mut().lose()), [(5_000, "Unknown".to_owned())]);
        assert_eq!(told(&again.history_mut().lose()), []);
        let events = again.born(vec![seen(0, 2.0)], 9_000, None, Time::Source);
        let gap = (9_000, "gap 5000 to 9000: no data from the machine".to_owned());
        assert_eq!(told(&events), [gap, (9_000, "Producing".to_owned())]);
    }

    #[test]
    fn a_counter_topic_without_messages_and_a_value_mapped_to_unknown_are_faults() {
        let table = |topic: &str| SignalTable::from(SignalFile::Source(format!("topic:{topic}")));
        let values = [("1", "idle"), ("2", "producing"), ("9", "unknown")];
        let values = values.map(|(value, state)| (value.to_owned(), state.to_owned())).into();
        let state = SignalTable { values, ..table("cnc/state") };
        let signals = [(Signal::State, state), (Signal::PartCount, table("cnc/prats"))].into();
        let mut watch = Watch::new(Rules::default(), &signals, None);
        let hour = UNHEARD_MAX_MS;
        watch.born(vec![seen(1, 1.0)], 1, None, Time::Arrival);
        watch.record(vec![seen(0, 2.0)], 5 * hour);
        watch.record(Vec::new(), 6 * hour - 1);
        assert_eq!(watch.faults(), [], "idle time does not count");
        watch.record(Vec::new(), 6 * hour);
        let [only] = &watch.faults()[..] else { panic!("{:?}", watch.faults()) };
        assert!(only.code == "no_data" && only.message.english().contains("cnc/prats"), "{only}");
        let count = Seen { signal: Signal::PartCount, at_ms: None, value: Value::Number(3.0) };
        watch.record(vec![count, seen(0, 9.0)], 6 * hour + 1);
        assert_eq!(watch.faults(), []);
        assert_eq!(watch.why_unknown(), Some(Fault::mapped_to_unknown("state")));
    }
}
