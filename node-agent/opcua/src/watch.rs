//! OPC UA event derivation: machine history from variable values. No I/O.
//!
//! Initial values may carry old timestamps, so they are gathered and applied as one snapshot. Later values are applied in
//! order of time, a moment at a time, so that no state appears between two that belong together.

use crate::discover::{Capability, Variable};
use crate::preset::{SINUMERIK_NAMESPACE, read_right_remedy};
use crate::signals::{Facet, Signal, Signals, Value};
use millpool_agent_core::context::Watched;
use millpool_agent_core::derive::{Batch, Source, measurement, remapped};
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::history::{History, Rules, moments};
use millpool_agent_core::job::Observation;
use millpool_agent_core::mapping::{self, SignalTable};
use millpool_agent_core::recording::{self, Entry};
use millpool_agent_core::samples::{Reading, Readings};
use millpool_agent_core::state_rules::StateRules;
use millpool_agent_core::versioned::{self, Unreadable};
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A value, as it came.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Seen {
    /// Which of the watched variables.
    pub variable: usize,
    /// The source timestamp, or else the server's, ms since the Unix epoch.
    pub at_ms: Option<i64>,
    /// The value.
    pub value: Value,
    /// The server is sure of it.
    pub sure: bool,
    /// The server's queue overflowed before this value.
    pub overflowed: bool,
}

/// An input of a [`Watch`], as a recording keeps it.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Step {
    Found { variables: Vec<(Signal, Facet, f64)>, inputs: Vec<String>, has_source_time: bool },
    Initial(Vec<Seen>),
    Settled(String),
    Changed(Vec<Seen>),
}

/// The values for a recording. JSON has no NaN or infinity.
fn recordable(seen: &[Seen]) -> Vec<Seen> {
    let finite = |seen: &Seen| match seen.value {
        Value::Number(number) if !number.is_finite() => Seen { value: Value::Bad, ..seen.clone() },
        _ => seen.clone(),
    };
    seen.iter().map(finite).collect()
}

/// The checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Checkpoint {
    capability: Option<Capability>,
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
    variables: Vec<Variable>,
    signals: Signals,
    /// The signals that the plant has mapped.
    mapped: BTreeSet<Signal>,
    /// The variables whose initial value is outstanding.
    awaited: BTreeSet<usize>,
    /// Checksum of what counts and measures.
    meters: u32,
    memory: Checkpoint,
    readings: Readings,
    pub(crate) state_rules: StateRules,
}

impl Watch {
    /// Resumes from a checkpoint. An unreadable one is ignored here; the runtime checks it first.
    pub fn new(rules: Rules, memory: Option<&[u8]>) -> Self {
        let mut memory: Checkpoint =
            memory.and_then(|memory| versioned::from_json(memory).ok()).unwrap_or_default();
        memory.history.rules = rules;
        Self {
            time: Time::Source,
            variables: Vec::new(),
            signals: Signals::default(),
            mapped: BTreeSet::new(),
            awaited: BTreeSet::new(),
            meters: 0,
            memory,
            readings: Readings::default(),
            state_rules: StateRules::default(),
        }
    }

    /// The capabilities at the last discovery.
    pub fn capability(&self) -> Option<&Capability> {
        self.memory.capability.as_ref()
    }

    /// The machine was found: from now on these are its variables, and nothing is known of them yet.
    pub fn begin(
        &mut self,
        capability: Capability,
        variables: Vec<Variable>,
        signals: &BTreeMap<Signal, SignalTable>,
        time: Time,
    ) {
        recording::note(|| {
            Entry::decoded(&Step::Found {
                variables: variables
                    .iter()
                    .map(|variable| (variable.signal, variable.facet, variable.scale))
                    .collect(),
                inputs: self.state_rules.sources().iter().map(|(name, _)| name.clone()).collect(),
                has_source_time: time == Time::Source,
            })
        });

        self.time = time;
        let values = |signal| signals.get(&signal).map(|table| table.values.clone());
        let kinds = variables.iter().map(|variable| (variable.signal, variable.facet));
        let doors = values(Signal::Door).unwrap_or_default();
        self.signals = Signals::new(kinds, values(Signal::State)).with_doors(doors);
        self.state_rules.forget();
        self.awaited = (0..variables.len() + self.state_rules.sources().len()).collect();
        self.meters = mapping::meters(signals.iter().map(|(signal, table)| (signal.name(), table)));
        // 0 would mean that nothing counts, and hide a later change from the standard counter to a mapped one.
        self.meters = self.meters.max(u32::from(self.signals.has(Signal::PartCount)));
        self.mapped = signals.keys().copied().collect();
        self.variables = variables;
        self.memory.capability = Some(capability);
    }

    /// The variables that are watched.
    pub fn variables(&self) -> &[Variable] {
        &self.variables
    }

    /// A machine's latest values.
    pub fn signals(&self) -> &Signals {
        &self.signals
    }

    /// Stops waiting for a variable that the server rejected.
    pub(crate) fn give_up_on(&mut self, variable: usize) {
        self.awaited.remove(&variable);
    }

    /// Whether an initial value is outstanding.
    pub(crate) fn awaits(&self) -> bool {
        !self.awaited.is_empty()
    }

    /// Stores initial values.
    pub fn gather(&mut self, seen: Vec<Seen>) {
        recording::note(|| Entry::decoded(&Step::Initial(recordable(&seen))));

        for seen in seen {
            self.awaited.remove(&seen.variable);
            if let Some((input, value)) = self.input(&seen) {
                self.state_rules.preset(input, value);
            }
            self.take(seen);
        }
    }

    /// Applies the initial values, with a gap if the machine was seen before.
    pub fn settle(&mut self, now_ms: i64, why: &str) -> Vec<MachineEvent> {
        recording::note(|| Entry::decoded(&Step::Settled(why.to_owned())));

        self.awaited.clear();
        let read = Signal::NAMED
            .into_iter()
            .filter_map(|(signal, name)| measurement(name, self.signals.number(signal)));
        let measurements: Vec<_> =
            remapped(&mut self.memory.meters, self.meters).into_iter().chain(read).collect();
        let jobs = self.signals.jobs();
        let mut batch = Batch::snapshot(self, now_ms);
        batch.outage(now_ms, why);
        batch.observe(now_ms, &measurements, jobs.as_deref());
        batch.finish(now_ms)
    }

    /// Values that came together, and the time.
    pub fn record(&mut self, mut seen: Vec<Seen>, now_ms: i64) -> Vec<MachineEvent> {
        recording::note(|| Entry::decoded(&Step::Changed(recordable(&seen))));

        for seen in &mut seen {
            seen.at_ms = self.time_of_change(seen, now_ms);
        }

        let overflowed = seen.iter().any(|seen| seen.overflowed);
        let mut batch = Batch::changes(self, now_ms);
        for (at_ms, moment) in moments(&mut seen, |seen| seen.at_ms.unwrap_or(now_ms)) {
            let watch = &mut *batch.source;
            for seen in moment {
                if let Some((input, value)) = watch.input(seen) {
                    watch.state_rules.push(input, at_ms, value);
                }
            }
            let measurements: Vec<_> = moment.iter().cloned().filter_map(|seen| watch.take(seen)).collect();
            let is_list = |seen: &Seen| {
                watch.variables.get(seen.variable).is_some_and(|own| own.signal == Signal::Jobs)
            };
            let jobs = watch.signals.jobs().filter(|_| moment.iter().any(is_list));
            batch.observe(at_ms, &measurements, jobs.as_deref());
        }
        if overflowed {
            batch.gap(now_ms, "the server's queue overflowed");
        } else if batch.is_recovering() {
            batch.gap(now_ms, "no connection to the server; its queued values were read after reconnecting");
        }
        batch.finish(now_ms)
    }

    /// When a value changed, if its timestamp can be believed.
    fn time_of_change(&mut self, seen: &Seen, now_ms: i64) -> Option<i64> {
        let name = match seen.variable.checked_sub(self.variables.len()) {
            Some(input) => self.state_rules.sources().get(input)?.0.as_str(),
            None => self.variables[seen.variable].signal.name(),
        };
        self.memory.history.time_of_change(name, self.time, seen.at_ms, now_ms)
    }

    /// The input of the rules that a value belongs to. Inputs are numbered after the variables.
    fn input(&self, seen: &Seen) -> Option<(usize, Option<String>)> {
        Some((seen.variable.checked_sub(self.variables.len())?, seen.value.mapped().filter(|_| seen.sure)))
    }

    fn take(&mut self, seen: Seen) -> Option<Observation> {
        let variable = self.variables.get(seen.variable)?;
        let value = match seen.value {
            // A gateway that has just begun shows 0, and is not sure: what it then reads would count as made at once.
            // One that has lost its control repeats the last state as uncertain, which would count as work.
            _ if !seen.sure && !matches!(variable.signal, Signal::Program | Signal::Jobs) => Value::Bad,
            Value::Number(number) => Value::Number(number * variable.scale),
            Value::Text(text) if variable.signal.is_number() => text
                .trim()
                .parse()
                .map_or(Value::Text(text), |number: f64| Value::Number(number * variable.scale)),
            other => other,
        };
        self.signals.take(variable.signal, variable.facet, value)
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
        // Some controls identify a program by its number.
        let number = || self.signals.number(Signal::Program).map(|number| number.to_string());
        self.signals.text(Signal::Program).map(str::to_owned).or_else(number)
    }

    fn faults(&self) -> Vec<Fault> {
        if self.awaits() {
            return Vec::new();
        }
        let is_mapped = |signal| self.mapped.contains(&signal);
        let state = self
            .signals
            .unreadable_state()
            .filter(|signal| self.state_rules.is_empty() && !is_mapped(*signal));
        let state = state.map(|signal| Fault::unreadable(&format!("signals.{}", signal.name())));
        let mut faults =
            [self.signals.faults(is_mapped), Vec::from_iter(state), self.state_rules.faults()].concat();

        if self.state_rules.sources().iter().any(|(_, input)| input.source.contains(SINUMERIK_NAMESPACE)) {
            for fault in faults.iter_mut().filter(|fault| fault.code == "no_value") {
                fault.remedy = read_right_remedy();
            }
        }
        faults
    }

    fn why_unknown(&self) -> Option<Fault> {
        self.signals.why_unknown().filter(|_| self.state_rules.is_empty())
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
    use super::*;
    use millpool_proto::v1::MachineState;
    use millpool_proto::v1::agent_event::What;
    use opcua_types::NodeId;

    fn watch() -> Watch {
        let variable = |signal, facet, scale| Variable { node: NodeId::null(), signal, facet, scale };
        let mut watch = Watch::new(Rules::default(), None);
        let variables = vec![
            variable(Signal::ItemState, Facet::Text, 1.0),
            variable(Signal::OperationMode, Facet::Text, 1.0),
            variable(Signal::Power, Facet::Value, 1000.0),
        ];
        watch.begin(Capability::default(), variables, &BTreeMap::new(), Time::Source);
        watch
    }

    fn seen(variable: usize, at_ms: i64, value: Value) -> Seen {
        Seen { variable, at_ms: Some(at_ms), value, sure: true, overflowed: false }
    }

    fn text(value: &str) -> Value {
        Value::Text(value.to_owned())
    }

    fn states(derived: &[MachineEvent]) -> Vec<(i64, MachineState)> {
        let state = |event: &MachineEvent| match &event.what {
            What::StateChanged(changed) => Some((event.at_ms, changed.state())),
            _ => None,
        };
        derived.iter().filter_map(state).collect()
    }

    #[test]
    fn an_uncertain_last_value_is_a_gap_and_a_fault() {
        let mut watch = watch();
        watch.gather(vec![seen(0, 5, text("Executing"))]);
        watch.settle(10_000, "");
        let events = watch.record(vec![Seen { sure: false, ..seen(0, 11_000, text("Executing")) }], 11_100);
        assert_eq!(states(&events), [(11_000, MachineState::Unknown)]);
        assert_eq!(watch.faults(), [Fault::unreadable("signals.item_state")]);
        let events = watch.record(vec![seen(0, 90_000, text("Executing"))], 90_100);
        assert!(
            matches!(&events[0].what, What::EvidenceGap(gap) if (gap.from_ms, gap.until_ms) == (11_000, 90_000))
        );
        assert_eq!(watch.faults(), []);
    }

    #[test]
    fn first_values_are_what_is_true_now_and_later_ones_have_their_own_time() {
        let mut watch = watch();
        watch.gather(vec![seen(0, 5, text("NotExecuting")), seen(2, 7, Value::Number(3.4))]);
        assert!(watch.awaits());
        watch.gather(vec![seen(1, 6, text("None"))]);
        assert!(!watch.awaits());
        assert_eq!(states(&watch.settle(10_000, "")), [(10_000, MachineState::Idle)]);
        assert_eq!(watch.signals.number(Signal::Power), Some(3_400.0));
        let derived = watch.record(
            vec![
                seen(0, 12_000, text("NotExecuting")),
                seen(0, 11_000, text("Executing")),
                seen(1, 11_010, text("Setup")),
            ],
            12_100,
        );
        assert_eq!(states(&derived), [(11_010, MachineState::Setup)]);
    }

    #[test]
    fn a_state_that_comes_behind_its_time_is_kept_as_it_is_told() {
        use millpool_agent_core::samples::Signal as Sampled;
        let mut watch = watch();
        watch.gather(vec![seen(0, 5, text("Executing")), seen(1, 5, text("None"))]);
        watch.gather(vec![seen(2, 7, Value::Number(3.4))]);
        watch.settle(10_000, "");
        watch.readings_mut().take();
        watch.record(vec![seen(2, 15_000, Value::Number(3.5))], 15_100);
        let told = watch.record(vec![seen(0, 14_000, text("NotExecuting"))], 15_200);
        assert_eq!(states(&told), [(15_000, MachineState::Idle)]);
        let kept = watch.readings_mut().take().into_iter();
        let kept: Vec<_> =
            kept.filter(|(_, reading)| reading.signal == Sampled::State).map(|(at_ms, _)| at_ms).collect();
        assert_eq!(kept, [15_000]);
    }

    #[test]
    fn what_is_read_is_sampled_with_its_own_time_and_scale_and_a_bad_value_is_none() {
        use millpool_agent_core::samples::{Signal as Sampled, Value as Kept};
        let mut watch = watch();
        watch.gather(vec![seen(0, 5, text("Executing")), seen(1, 5, text("None"))]);
        watch.gather(vec![seen(2, 7, Value::Number(3.4))]);
        watch.settle(10_000, "");
        watch.record(
            vec![
                seen(2, 11_000, Value::Number(3.5)),
                seen(2, 13_000, Value::Number(3.5)),
                seen(2, 14_000, Value::Bad),
                seen(0, 15_000, text("NotExecuting")),
            ],
            15_100,
        );
        let kept: Vec<_> = watch
            .readings_mut()
            .take()
            .into_iter()
            .map(|(at_ms, reading)| (at_ms, reading.signal, reading.value, reading.unit.name()))
            .collect();
        let expected = [
            (10_000, Sampled::State, Kept::State(MachineState::Producing), ""),
            (10_000, Sampled::Power, Kept::Number(3_400.0), "W"),
            (11_000, Sampled::Power, Kept::Number(3_500.0), "W"),
            (14_000, Sampled::Power, Kept::Gap, "W"),
            (15_000, Sampled::State, Kept::State(MachineState::Idle), ""),
        ];
        assert_eq!(kept, expected);
    }

    #[test]
    fn a_clock_that_is_ahead_does_not_hold_back_what_comes_after() {
        let mut watch = watch();
        watch.settle(1_000, "");
        let derived = watch.record(vec![seen(0, 3_600_000, text("Executing"))], 2_000);
        assert_eq!(states(&derived), [(2_000, MachineState::Producing)]);
        let derived = watch.record(vec![seen(0, 3_000, text("NotExecuting"))], 3_010);
        assert_eq!(states(&derived), [(3_000, MachineState::Idle)]);
    }

    #[test]
    fn a_fixed_or_old_timestamp_erases_no_production() {
        const START_MS: i64 = 1_800_000_000_000;
        let stamps: [fn(i64) -> i64; 2] = [|_| START_MS, |now_ms| now_ms - 8 * 3_600_000];

        for stamp in stamps {
            let mut watch = watch();
            watch.gather(vec![seen(0, START_MS, text("NotExecuting"))]);
            watch.settle(START_MS, "");

            for (after_s, value, state) in
                [(100, "Executing", MachineState::Producing), (380, "NotExecuting", MachineState::Idle)]
            {
                let now_ms = START_MS + after_s * 1000;
                watch.record(Vec::new(), now_ms - 1_000);
                let events = watch.record(vec![seen(0, stamp(now_ms), text(value))], now_ms);
                assert_eq!(states(&events), [(now_ms, state)]);
            }
        }
    }

    #[test]
    fn a_clock_that_is_not_set_yet_takes_no_time_back() {
        let (mut watch, now_ms) = (watch(), 1_800_000_000_000);
        watch.settle(now_ms, "");
        watch.record(Vec::new(), 7_000);
        assert_eq!(watch.history().last_event_ms(), now_ms);
    }

    #[test]
    fn what_was_not_seen_is_a_gap_and_unknown() {
        let mut watch = watch();
        watch.gather(vec![seen(0, 5, text("Executing"))]);
        watch.settle(1_000, "");
        watch.record(Vec::new(), 5_000);
        assert_eq!(states(&watch.history_mut().lose()), [(5_000, MachineState::Unknown)]);
        watch.begin(Capability::default(), watch.variables.clone(), &BTreeMap::new(), Time::Source);
        watch.gather(vec![seen(0, 6_000, text("Executing"))]);
        let derived = watch.settle(9_000, "the server restarted");
        let gap = derived.iter().find_map(|event| match &event.what {
            What::EvidenceGap(gap) => Some((gap.from_ms, gap.until_ms, gap.reason.as_str())),
            _ => None,
        });
        assert_eq!(gap, Some((5_000, 9_000, "the server restarted")));
        assert_eq!(states(&derived), [(9_000, MachineState::Producing)]);
    }

    /// The operations that began and ended, with their good pieces.
    fn work(derived: &[MachineEvent]) -> Vec<String> {
        let words = |event: &MachineEvent| match &event.what {
            What::OperationStarted(started) => Some(format!("started {}", started.booking_id)),
            What::OperationFinished(done) => {
                Some(format!("finished {}: {}", done.booking_id, done.pieces_good))
            }
            _ => None,
        };
        derived.iter().filter_map(words).collect()
    }

    #[test]
    fn the_plants_own_job_is_no_booking_after_a_cut_and_a_bookings_last_piece_is_counted() {
        use super::super::jobs::{Job, JobState};
        use millpool_proto::v1::DispatchItem;
        let variable = |signal, facet| Variable { node: NodeId::null(), signal, facet, scale: 1.0 };
        let variables = vec![
            variable(Signal::ItemState, Facet::Text),
            variable(Signal::Jobs, Facet::Value),
            variable(Signal::PartCount, Facet::Value),
        ];
        let jobs = |id: &str, state| Value::Jobs(vec![Job { id: id.to_owned(), state }]);
        let mut watch = Watch::new(Rules::default(), None);
        let item = DispatchItem { booking_id: "b".into(), quantity: 2, run_s: 20, ..DispatchItem::default() };
        watch.history_mut().set_items(vec![item]);
        watch.begin(Capability::default(), variables, &BTreeMap::new(), Time::Source);
        let own = jobs("own", JobState::Running);
        watch.gather(vec![seen(0, 5, text("Executing")), seen(1, 5, own), seen(2, 5, Value::Number(7.0))]);
        let mut derived = watch.settle(10_000, "");
        // The same moment tells that the next job is at work, and later that it is done, with its last piece.
        derived.extend(watch.record(vec![seen(1, 20_000, jobs("own", JobState::Ended))], 20_000));
        derived.extend(watch.record(vec![seen(0, 21_000, text("NotExecuting"))], 21_000));
        assert_eq!(work(&derived), Vec::<String>::new());
        let begins =
            vec![seen(0, 30_000, text("Executing")), seen(1, 30_000, jobs("b/0", JobState::Running))];
        assert_eq!(work(&watch.record(begins, 30_000)), ["started b"]);
        watch.record(vec![seen(2, 40_000, Value::Number(8.0))], 40_000);
        let ends = vec![
            seen(0, 50_000, text("NotExecuting")),
            seen(1, 50_000, jobs("b/0", JobState::Ended)),
            seen(2, 50_000, Value::Number(9.0)),
        ];
        assert_eq!(work(&watch.record(ends, 50_000)), ["finished b: 2"]);
    }

    #[test]
    fn another_counter_is_not_taken_for_pieces() {
        use millpool_agent_core::mapping::SignalFile;
        use millpool_proto::v1::DispatchItem;
        let read = |watch: &mut Watch, counter: &str, count: f64, now_ms: i64| {
            let variable = |signal, facet| Variable { node: NodeId::null(), signal, facet, scale: 1.0 };
            let variables =
                vec![variable(Signal::ItemState, Facet::Text), variable(Signal::PartCount, Facet::Value)];
            let table = SignalTable::from(SignalFile::Source(counter.to_owned()));
            let mapping = BTreeMap::from([(Signal::PartCount, table)]);
            watch.begin(Capability::default(), variables, &mapping, Time::Source);
            watch.gather(vec![seen(0, 5, text("Executing")), seen(1, 5, Value::Number(count))]);
            work(&watch.settle(now_ms, ""))
        };
        let mut watch = Watch::new(Rules::default(), None);
        let item = DispatchItem { booking_id: "b".into(), quantity: 9, run_s: 10, ..DispatchItem::default() };
        watch.history_mut().set_items(vec![item]);
        assert_eq!(read(&mut watch, "Parts", 12.0, 10_000), ["started b"]);
        let mut again = Watch::new(Rules::default(), Some(&watch.memory()));
        assert_eq!(read(&mut again, "Total", 48_210.0, 20_000), Vec::<String>::new());
        assert_eq!(
            read(&mut again, "Total", 48_219.0, 30_000),
            ["finished b: 9"],
            "what was made unseen counts"
        );
        // A former version has not kept what counted.
        watch.memory.meters = 0;
        let mut upgraded = Watch::new(Rules::default(), Some(&watch.memory()));
        assert_eq!(read(&mut upgraded, "Parts", 21.0, 20_000), ["finished b: 9"]);
    }

    #[test]
    fn a_count_that_the_server_is_not_sure_of_says_nothing() {
        let variable = |signal| Variable { node: NodeId::null(), signal, facet: Facet::Value, scale: 1.0 };
        let mut watch = Watch::new(Rules::default(), None);
        let variables = vec![variable(Signal::PartCount), variable(Signal::Energy), variable(Signal::Power)];
        watch.begin(Capability::default(), variables, &BTreeMap::new(), Time::Source);
        for (sure, told) in [(true, [true; 3]), (false, [false, false, true])] {
            let taken = [0, 1, 2].map(|at| watch.take(Seen { sure, ..seen(at, 5, Value::Number(7.0)) }));
            assert_eq!(taken.map(|taken| taken.is_some()), told, "sure: {sure}");
        }
    }

    #[test]
    fn a_clock_that_was_ahead_and_is_set_holds_nothing_back() {
        let mut ahead = watch();
        ahead.gather(vec![seen(0, 5, text("Executing"))]);
        ahead.settle(3_600_000, "");
        let mut again = Watch::new(Rules::default(), Some(&ahead.memory()));
        again.begin(Capability::default(), ahead.variables.clone(), &BTreeMap::new(), Time::Source);
        again.gather(vec![seen(0, 5, text("NotExecuting"))]);
        assert_eq!(states(&again.settle(2_000, "")).last(), Some(&(2_000, MachineState::Idle)));
        let derived = again.record(vec![seen(0, 3_000, text("Executing"))], 3_010);
        assert_eq!(states(&derived), [(3_000, MachineState::Producing)]);
    }

    #[test]
    fn memory_comes_back_with_the_capability() {
        let mut watch = watch();
        watch.gather(vec![seen(0, 5, text("Executing"))]);
        watch.settle(1_000, "");
        let again = Watch::new(Rules::default(), Some(&watch.memory()));
        assert_eq!(again.history().state(), MachineState::Producing);
        assert_eq!(again.capability(), Some(&Capability::default()));
    }

    #[test]
    fn numbers_are_read_from_text_and_arrays_of_one_and_other_values_are_named() {
        use opcua_types::{DataValue, NodeId, Variant};
        let variable = |signal, scale| Variable { node: NodeId::null(), signal, facet: Facet::Value, scale };
        let values = [("3".to_owned(), "producing".to_owned())].into();
        let table = SignalTable { values, ..mapping::SignalFile::Source("s".into()).into() };
        let mut watch = Watch::new(Rules::default(), None);
        let variables = vec![variable(Signal::State, 1.0), variable(Signal::PartCount, 0.5)];
        watch.begin(Capability::default(), variables, &[(Signal::State, table)].into(), Time::Arrival);
        let mut read = |state: Variant, count: Variant| {
            let seen = |at, value| super::super::seen(at, DataValue::value_only(value), &[]);
            watch.gather(vec![seen(0, state), seen(1, count)]);
            let codes: Vec<_> = watch.faults().into_iter().map(|fault| fault.code).collect();
            (
                mapping::state_name(watch.signals.state()),
                watch.signals.number(Signal::PartCount),
                codes.join(" "),
            )
        };
        assert_eq!(read(vec![3_i32].into(), " 17".into()), ("producing", Some(8.5), String::new()));
        assert_eq!(read("3.0".into(), vec![18_i32].into()), ("producing", Some(9.0), String::new()));
        assert_eq!(
            read(4_i32.into(), "many".into()),
            ("unknown", None, "unmapped_value not_a_number".to_owned())
        );
        assert_eq!(read(vec![3_i32, 3].into(), 2_i32.into()), ("unknown", Some(1.0), "no_value".to_owned()));
    }
}
