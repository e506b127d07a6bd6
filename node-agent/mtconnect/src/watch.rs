//! MTConnect event derivation: machine history from Streams documents.
//!
//! [`Watch`] does no I/O. Its checkpoint holds the stream position, so a restart resumes there and counts nothing twice.
//!
//! Observations of one instant are applied together, so that no state appears between an execution and a mode that
//! changed at once. Events carry the observations' times, which never decrease.

use crate::document::{Header, Observation};
use crate::options::Options;
use crate::signals::{Mapping, Signal, Signals};
use millpool_agent_core::alarms::Blockage;
use millpool_agent_core::context::Watched;
use millpool_agent_core::derive::{Batch, Source, measurement};
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::history::History;
use millpool_agent_core::job::Observation as JobObservation;
use millpool_agent_core::samples::{Reading, Readings};
use millpool_agent_core::state_rules::StateRules;
use millpool_agent_core::versioned::{self, Unreadable};
use millpool_messages::Message;
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};

/// The checkpoint. Only the history is required, so that a machine keeps its operation when it changes to this adapter.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Checkpoint {
    #[serde(default)]
    instance_id: u64,
    /// Where to go on reading; 0 before the first document.
    #[serde(default)]
    next_seq: u64,
    /// Checksum of the mapping; 0 in older checkpoints.
    #[serde(default)]
    mapping: u32,
    #[serde(default)]
    signals: Signals,
    #[serde(flatten)]
    history: History,
}

/// Checks that this adapter can resume from a checkpoint.
pub(crate) fn check(checkpoint: &[u8]) -> Result<(), Unreadable> {
    versioned::from_json::<Checkpoint>(checkpoint).map(drop)
}

/// One machine's history.
pub struct Watch {
    /// The source of event timestamps.
    pub time: Time,
    mapping: Mapping,
    memory: Checkpoint,
    readings: Readings,
    pub(crate) state_rules: StateRules,
    /// How many observations its MTConnect agent gives at once.
    buffer_size: u64,
    /// The inputs of the rules have been read. The checkpoint does not keep them.
    has_inputs: bool,
}

impl Watch {
    /// Resumes from a checkpoint. An unreadable one is ignored here; the runtime checks it first.
    pub fn new(options: Options, memory: Option<&[u8]>) -> Self {
        let mut memory: Checkpoint =
            memory.and_then(|memory| versioned::from_json(memory).ok()).unwrap_or_default();
        memory.history.rules = options.rules;
        let (mapping, readings) = (Mapping::default(), Readings::default());
        Self {
            time: options.time,
            mapping,
            memory,
            readings,
            buffer_size: u64::MAX,
            state_rules: options.state_rules,
            has_inputs: false,
        }
    }

    /// The data items that the machine has.
    pub fn set_mapping(&mut self, mapping: Mapping) {
        self.mapping = mapping;
    }

    /// Whether anything is to be learnt from a data item.
    pub fn wants(&self, item_id: &str) -> bool {
        self.mapping.wants(item_id)
    }

    /// The instance and the number to read on from, if there is one.
    pub fn place(&self) -> Option<(u64, u64)> {
        (self.memory.next_seq > 0).then_some((self.memory.instance_id, self.memory.next_seq))
    }

    /// Whether the stream can be resumed. After a mapping change it cannot, because unchanged values are not sent again.
    pub(crate) fn reads_on(&self) -> bool {
        self.memory.next_seq > 0 && [0, self.mapping.checksum()].contains(&self.memory.mapping)
    }

    /// The server's buffer size, if reported. It also limits the observations in one response.
    pub(crate) fn buffer_size(&self) -> u64 {
        self.buffer_size
    }

    /// A current document: everything as it is now. If the machine was seen before, what lies between is a
    /// gap in the evidence.
    pub fn current(
        &mut self,
        header: Header,
        seen: &[Observation],
        arrival_ms: i64,
        why: &str,
    ) -> Vec<MachineEvent> {
        let now_ms = self.now_ms(&header, seen, arrival_ms);
        let is_resumed = self.memory.next_seq > 0;
        let remapped = (is_resumed && !self.reads_on()).then_some(JobObservation::OtherMeters);
        let mut changed = self.memory.signals.take_current(&self.mapping, seen);
        // A completed program may have been completed long ago.
        changed.retain(|signal| *signal != Signal::Execution);
        let measurements: Vec<_> = remapped.into_iter().chain(self.measurements(&changed)).collect();
        self.state_rules.forget();
        for (input, value) in seen.iter().flat_map(|observation| self.mapping.input_values(observation)) {
            self.state_rules.preset(input, value);
        }
        self.has_inputs = true;
        self.read_up_to(header);
        let mut batch = Batch::snapshot(self, arrival_ms);
        if is_resumed {
            batch.outage(now_ms, why);
        }
        batch.observe(now_ms, &measurements, None);
        batch.finish(now_ms)
    }

    /// A sample document, of the instance and from the number that [`Watch::place`] names.
    pub fn sample(&mut self, header: Header, seen: &[Observation], arrival_ms: i64) -> Vec<MachineEvent> {
        let now_ms = self.now_ms(&header, seen, arrival_ms);
        let next_seq = self.memory.next_seq;
        // While more documents are waiting, this one describes the past.
        let is_behind =
            header.next_seq > next_seq && header.last_seq.is_some_and(|last_seq| header.next_seq <= last_seq);

        let mut rest = &seen[seen.partition_point(|observation| observation.seq < next_seq)..];
        let times = self.times_of(rest, (!is_behind).then_some(now_ms), arrival_ms);
        let mut times = &times[..];

        let mut batch = Batch::changes(self, arrival_ms);
        if header.first_seq > next_seq {
            batch.gap(
                now_ms,
                "observations were overwritten in the MTConnect agent's buffer before they were read",
            );
        }
        while let Some(&at_ms) = times.first() {
            let length = times.iter().take_while(|time_ms| **time_ms <= at_ms).count();
            let (instant, later) = rest.split_at(length);
            let measurements = batch.source.take(at_ms, instant);
            batch.observe(at_ms, &measurements, None);
            rest = later;
            times = &times[length..];
        }
        if batch.is_recovering() {
            batch.gap(now_ms, "no connection to the MTConnect agent; its buffer was read after reconnecting");
        }
        let until_ms = if is_behind { batch.source.history().last_event_ms() } else { now_ms };
        batch.source.read_up_to(header);
        batch.finish(until_ms)
    }

    /// The time of each observation. One with an old timestamp takes the next one's, or else
    /// `until_ms`: the document's time, if it reaches the present.
    fn times_of(&mut self, seen: &[Observation], until_ms: Option<i64>, arrival_ms: i64) -> Vec<i64> {
        let history = &mut self.memory.history;
        let believed: Vec<_> = seen
            .iter()
            .map(|seen| history.time_of_change(&seen.item_id, self.time, Some(seen.at_ms), arrival_ms))
            .collect();

        let last_ms = believed.iter().flatten().next_back().copied();
        let mut next_ms = until_ms.or(last_ms).unwrap_or(arrival_ms);
        let mut times = vec![0; seen.len()];
        for (time_ms, believed_ms) in times.iter_mut().zip(believed).rev() {
            next_ms = believed_ms.unwrap_or(next_ms);
            *time_ms = next_ms;
        }
        times
    }

    /// Whether the rules need a current document before the stream can be read.
    pub(crate) fn lacks_inputs(&self) -> bool {
        !self.state_rules.is_empty() && !self.has_inputs
    }

    /// Stores the observations of one instant.
    fn take(&mut self, at_ms: i64, instant: &[Observation]) -> Vec<JobObservation> {
        for (input, value) in instant.iter().flat_map(|observation| self.mapping.input_values(observation)) {
            self.state_rules.push(input, at_ms, value);
        }
        let changed: Vec<_> = instant
            .iter()
            .filter_map(|observation| self.memory.signals.take(&self.mapping, observation))
            .collect();
        self.measurements(&changed)
    }

    fn measurements(&self, changed: &[Signal]) -> Vec<JobObservation> {
        let signals = &self.memory.signals;
        let each = changed.iter().filter_map(|signal| match signal {
            Signal::Execution => {
                (signals.value(*signal) == Some("PROGRAM_COMPLETED")).then_some(JobObservation::Completed)
            }
            _ => measurement(signal.name(), signals.number(*signal)),
        });
        each.collect()
    }

    fn read_up_to(&mut self, header: Header) {
        self.buffer_size = header.buffer_size.unwrap_or(u64::MAX);
        self.memory.mapping = self.mapping.checksum();
        self.memory.instance_id = header.instance_id;
        self.memory.next_seq = header.next_seq.max(1);
    }

    /// The time of a document: the MTConnect agent's clock, which has seconds only, so an observation in
    /// the document may be later.
    fn now_ms(&self, header: &Header, seen: &[Observation], arrival_ms: i64) -> i64 {
        let last_ms = seen.iter().map(|observation| observation.at_ms).max();
        let told_ms = header.created_ms.and_then(|created_ms| last_ms.max(Some(created_ms)));
        self.time.of(told_ms, arrival_ms)
    }
}

impl Source for Watch {
    fn signalled_state(&self) -> MachineState {
        self.memory.signals.state()
    }

    fn state_rules(&mut self) -> &mut StateRules {
        &mut self.state_rules
    }

    fn is_available(&self) -> bool {
        self.memory.signals.is_available()
    }

    fn alarms(&self) -> Option<Message> {
        self.memory.signals.faults()
    }

    fn blockage(&self) -> Blockage {
        let signals = &self.memory.signals;
        Blockage::new(signals.faulting_items(), signals.state_despite_conditions())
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
        self.memory.signals.value(Signal::Program).map(str::to_owned)
    }

    fn faults(&self) -> Vec<Fault> {
        let signals = &self.memory.signals;
        let state =
            signals.unreadable_state().filter(|_| self.state_rules.is_empty() || !signals.is_available());
        [signals.diagnose(&self.mapping), Vec::from_iter(state), self.state_rules.faults()].concat()
    }

    fn why_unknown(&self) -> Option<Fault> {
        self.memory.signals.why_unknown().filter(|_| self.state_rules.is_empty())
    }

    fn read(&self) -> Vec<Reading> {
        let signals = &self.memory.signals;
        let (has, number) = (|signal| signals.has(signal), |signal| signals.number(signal));
        Reading::of_machine(self.memory.history.state(), &Signal::NAMED, has, number)
    }

    fn readings_mut(&mut self) -> &mut Readings {
        &mut self.readings
    }
}

#[cfg(test)]
mod tests {
    use super::super::document::{DataItem, Device, Level, Seen};
    use super::super::signals;
    use super::*;
    use millpool_agent_core::history::Rules;
    use millpool_agent_core::mapping::{SignalFile, SignalTable};
    use millpool_proto::v1::agent_event::What;
    use millpool_proto::v1::{DispatchItem, MachineState};
    use std::collections::BTreeMap;

    fn options() -> Options {
        Options {
            url: String::new(),
            device: None,
            heartbeat_ms: 1_000,
            interval_ms: 0,
            time: Time::Source,
            signals: BTreeMap::new(),
            conditions: None,
            rules: Rules::default(),
            access: None,
            state_rules: StateRules::default(),
        }
    }

    fn item(id: &str, kind: &str, category: &str) -> DataItem {
        DataItem { id: id.into(), kind: kind.into(), category: category.into(), ..DataItem::default() }
    }

    fn header(next_seq: u64, created_ms: i64) -> Header {
        let created_ms = Some(created_ms);
        Header {
            instance_id: 1,
            first_seq: 1,
            buffer_size: None,
            next_seq,
            last_seq: None,
            told: (0, 0),
            created_ms,
        }
    }

    fn seen(seq: u64, item_id: &str, at_ms: i64, value: &str) -> Observation {
        Observation { seq, item_id: item_id.to_owned(), at_ms, seen: Seen::Value(value.to_owned()) }
    }

    #[test]
    fn one_observation_from_the_future_holds_nothing_back() {
        let device = Device { items: vec![item("exec", "EXECUTION", "EVENT")], ..Device::default() };
        let mut watch = Watch::new(options(), None);
        watch.set_mapping(signals::resolve(&device, &BTreeMap::new(), None).unwrap());
        let mut events = watch.current(header(2, 10_000), &[seen(1, "exec", 5_000, "READY")], 10_100, "");
        let future = seen(2, "exec", 3_600_000, "ACTIVE");
        events.extend(watch.sample(header(3, 12_000), &[future], 12_100));
        events.extend(watch.sample(header(4, 13_000), &[seen(3, "exec", 12_900, "READY")], 13_100));
        let states = events.iter().filter_map(|event| match &event.what {
            What::StateChanged(changed) => Some((event.at_ms, changed.state())),
            _ => None,
        });
        let expected =
            [(10_000, MachineState::Idle), (12_100, MachineState::Producing), (12_900, MachineState::Idle)];
        assert_eq!(states.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn an_old_timestamp_takes_its_place_in_the_sequence() {
        let device = Device { items: vec![item("exec", "EXECUTION", "EVENT")], ..Device::default() };
        let mut watch = Watch::new(options(), None);
        watch.set_mapping(signals::resolve(&device, &BTreeMap::new(), None).unwrap());
        watch.current(header(2, 100_000), &[seen(1, "exec", 5, "READY")], 100_000, "");

        let changes = [
            seen(2, "meter", 5, "1"),
            seen(3, "exec", 200_000, "ACTIVE"),
            seen(4, "exec", 300_000, "FEED_HOLD"),
            seen(5, "exec", 5, "READY"),
        ];
        let events = watch.sample(header(6, 400_000), &changes, 400_100);
        assert_eq!(Vec::from_iter(events.iter().map(|event| event.at_ms)), [200_000, 300_000, 400_000]);
    }

    /// The buffer is read in documents that are made at once, and tell of hours.
    #[test]
    fn what_went_on_for_hours_is_told_in_its_own_time_however_many_documents_it_takes() {
        const MINUTE: i64 = 60_000;
        let items = vec![item("exec", "EXECUTION", "EVENT"), item("parts", "PART_COUNT", "EVENT")];
        let mut watch = Watch::new(options(), None);
        watch.set_mapping(
            signals::resolve(&Device { items, ..Device::default() }, &BTreeMap::new(), None).unwrap(),
        );
        let work = |booking: &str, hour: i64| DispatchItem {
            booking_id: booking.into(),
            start_s: hour * 3600,
            end_s: (hour + 1) * 3600,
            run_s: 3600,
            quantity: 2,
            ..DispatchItem::default()
        };
        watch.history_mut().set_items(vec![work("a", 1), work("b", 2)]);
        let at_one = [seen(1, "exec", 60 * MINUTE, "ACTIVE"), seen(2, "parts", 60 * MINUTE, "0")];
        let mut events = watch.current(header(3, 60 * MINUTE), &at_one, 60 * MINUTE, "");
        let night = [
            seen(3, "parts", 90 * MINUTE, "1"),
            seen(4, "parts", 118 * MINUTE, "2"),
            seen(5, "parts", 150 * MINUTE, "3"),
            seen(6, "parts", 179 * MINUTE, "4"),
            seen(7, "exec", 179 * MINUTE, "READY"),
        ];
        for (at, seen) in night.iter().enumerate() {
            let header = Header { last_seq: Some(7), ..header(4 + at as u64, 600 * MINUTE) };
            events.extend(watch.sample(header, std::slice::from_ref(seen), 600 * MINUTE));
        }
        let ends = events.iter().filter_map(|event| match &event.what {
            What::OperationFinished(done) => {
                Some((done.booking_id.as_str(), done.pieces_good, event.at_ms / MINUTE))
            }
            _ => None,
        });
        assert_eq!(ends.collect::<Vec<_>>(), [("a", 2, 118), ("b", 2, 179)]);
    }

    #[test]
    fn another_mapping_leaves_no_fault_behind_and_takes_no_other_counter_for_pieces() {
        let items = vec![
            item("exec", "EXECUTION", "EVENT"),
            item("parts", "PART_COUNT", "EVENT"),
            item("total", "PART_COUNT", "EVENT"),
            item("hot", "TEMPERATURE", "CONDITION"),
        ];
        let device = Device { items, ..Device::default() };
        let mapping = |counter: &str, conditions: &[String]| {
            let table = SignalTable::from(SignalFile::Source(counter.to_owned()));
            signals::resolve(&device, &[(Signal::PartCount, table)].into(), Some(conditions)).unwrap()
        };
        let hot = ["hot".to_owned()];
        let mut watch = Watch::new(options(), None);
        let work =
            DispatchItem { booking_id: "b".into(), quantity: 20, run_s: 60, ..DispatchItem::default() };
        watch.history_mut().set_items(vec![work]);
        watch.set_mapping(mapping("parts", &hot));
        let now = [
            seen(1, "exec", 5_000, "ACTIVE"),
            seen(2, "parts", 5_000, "12"),
            seen(3, "total", 5_000, "48210"),
        ];
        watch.current(header(4, 10_000), &now, 10_100, "");
        let fault = Seen::Condition {
            level: Level::Fault,
            native_code: String::new(),
            condition_id: String::new(),
            text: String::new(),
        };
        let fault = Observation { seen: fault, ..seen(4, "hot", 11_000, "") };
        watch.sample(header(5, 12_000), &[fault], 12_100);
        assert_eq!(watch.history().state(), MachineState::Blocked);

        let mut again = Watch::new(options(), Some(&watch.memory()));
        again.set_mapping(mapping("parts", &hot));
        assert!(again.reads_on());
        again.set_mapping(mapping("total", &[]));
        assert!(!again.reads_on());
        again.current(header(5, 20_000), &now, 20_100, "");
        assert!(again.reads_on());
        assert_eq!(again.history().state(), MachineState::Producing);
        assert_eq!(again.history().operation(), Some(("b", 0)), "none of 20 pieces was made");

        // A former version has not kept by which mapping it read.
        watch.memory.mapping = 0;
        let mut upgraded = Watch::new(options(), Some(&watch.memory()));
        upgraded.set_mapping(mapping("parts", &hot));
        assert!(upgraded.reads_on());
        upgraded.sample(header(6, 13_000), &[], 13_100);
        upgraded.set_mapping(mapping("total", &hot));
        assert!(!upgraded.reads_on(), "from then on it is kept");
    }
}
