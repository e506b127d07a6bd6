//! A polled machine's latest values and its history. No I/O.

use super::mapping::{Mapping, SIGNALS};
use crate::context::Watched;
use crate::derive::{Batch, Source, measurement, remapped};
use crate::event::MachineEvent;
use crate::fault::Fault;
use crate::history::History;
use crate::job::Observation;
use crate::mapping::{self, mapped_state, meaning, number, state_name};
use crate::probe::Report;
use crate::samples::{Reading, Readings};
use crate::state_rules::StateRules;
use crate::versioned::{self, Unreadable};
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Default, Serialize, Deserialize)]
struct Checkpoint {
    /// Checksum of where the counters are and how they are decoded.
    #[serde(default)]
    meters: u32,
    #[serde(flatten)]
    history: History,
}

/// Checks that a polled machine can resume from a checkpoint.
pub fn check_checkpoint(checkpoint: &[u8]) -> Result<(), Unreadable> {
    versioned::from_json::<Checkpoint>(checkpoint).map(drop)
}

/// The result of one poll.
#[derive(Debug, Default)]
pub struct Sample {
    /// The raw value of each of [`Mapping::sources`]; `None` if it is unreadable.
    pub values: Vec<Option<String>>,
    /// Why values are unreadable.
    pub faults: Vec<Fault>,
}

impl Sample {
    /// Adds the values and the state that they give to a probe's report.
    pub fn describe(self, mapping: &Mapping, report: &mut Report) {
        for ((setting, source), value) in mapping.sources().iter().zip(&self.values) {
            report.note(format!("  {setting} ({source}): {}", value.as_deref().unwrap_or("no value")));
        }
        let mut watch = Watch::new(mapping.clone(), None);
        watch.take(self, 1);
        report.note(format!("  state: {}", state_name(watch.history().state())));
        watch.faults().iter().for_each(|fault| report.note(format!("  {fault}")));
    }
}

/// One polled machine's history.
pub struct Watch {
    pub(super) mapping: Mapping,
    /// Set while the lamps are read too rarely to give a state.
    pub(super) too_slow: Option<Fault>,
    checkpoint: Checkpoint,
    meters: u32,
    /// The raw value of each readable signal.
    values: BTreeMap<&'static str, String>,
    faults: Vec<Fault>,
    readings: Readings,
}

impl Watch {
    /// Resumes from a checkpoint, which the runtime has checked.
    pub fn new(mapping: Mapping, checkpoint: Option<&[u8]>) -> Self {
        let mut checkpoint: Checkpoint =
            checkpoint.and_then(|bytes| versioned::from_json(bytes).ok()).unwrap_or_default();
        checkpoint.history.rules = mapping.rules;
        let meters = mapping::meters(mapping.signals.iter().map(|(name, signal)| (*name, signal)));
        let meters = crc32c::crc32c_append(meters, &mapping.counter_identity);
        Self {
            mapping,
            too_slow: None,
            checkpoint,
            meters,
            values: BTreeMap::new(),
            faults: Vec::new(),
            readings: Readings::default(),
        }
    }

    /// Derives the events of one poll.
    pub fn take(&mut self, Sample { values, faults }: Sample, now_ms: i64) -> Vec<MachineEvent> {
        let mut values = values.into_iter();
        self.faults = faults;
        self.values = self.mapping.signals.keys().filter_map(|name| Some((*name, values.next()??))).collect();
        for (input, value) in values.enumerate() {
            self.mapping.state_rules.push(input, now_ms, value);
        }
        let measurements = self.measurements();
        let mut batch = Batch::snapshot(self, now_ms);
        if batch.is_recovering() {
            batch.gap(now_ms, "no data from the machine");
        }
        batch.observe(now_ms, &measurements, None);
        batch.finish(now_ms)
    }

    fn measurements(&mut self) -> Vec<Observation> {
        let mut measurements = Vec::from_iter(remapped(&mut self.checkpoint.meters, self.meters));
        for (name, signal) in &self.mapping.signals {
            // A restarting meter shows 0. A real wrap or reset is recognised from the next value.
            let measured =
                measurement(name, self.number(name)).filter(|reading| *reading != Observation::Meter(0.0));
            if let (Some(reading), Some(range)) =
                (measured, self.mapping.ranges.get(&format!("signals.{name}")))
            {
                self.checkpoint.history.allow_wrap(reading, range * signal.scale);
            }
            measurements.extend(measured);
        }
        measurements
    }

    fn number(&self, signal: &str) -> Option<f64> {
        let scaled = number(self.values.get(signal)?)? * self.mapping.signals.get(signal)?.scale;
        scaled.is_finite().then_some(scaled)
    }

    fn text(&self, signal: &str) -> Option<String> {
        if self.mapping.signals.get(signal)?.scale == 1.0 {
            return self.values.get(signal).cloned();
        }
        self.number(signal).map(|number| number.to_string())
    }
}

impl Source for Watch {
    fn signalled_state(&self) -> MachineState {
        let state = self.mapping.signals.get("state");
        state
            .map_or(MachineState::Unknown, |state| mapped_state(&state.values, self.text("state").as_deref()))
    }

    fn is_available(&self) -> bool {
        self.too_slow.is_none()
    }

    fn state_rules(&mut self) -> &mut StateRules {
        &mut self.mapping.state_rules
    }
}

impl Watched for Watch {
    fn history(&self) -> &History {
        &self.checkpoint.history
    }

    fn history_mut(&mut self) -> &mut History {
        &mut self.checkpoint.history
    }

    fn memory(&self) -> Vec<u8> {
        versioned::to_json(&self.checkpoint)
    }

    fn program(&self) -> Option<String> {
        self.text("program")
    }

    fn faults(&self) -> Vec<Fault> {
        let of_signals = self.mapping.signals.iter().filter_map(|(name, signal)| match self.text(name) {
            None => Some(Fault::unreadable(&format!("signals.{name}"))),
            Some(value) if *name == "state" && meaning(&signal.values, &value).is_none() => {
                Some(Fault::unmapped(name, &value))
            }
            Some(value) if !["state", "program"].contains(name) && self.number(name).is_none() => {
                Some(Fault::not_a_number(name, &value))
            }
            Some(_) => None,
        });
        let of_rules =
            self.too_slow.clone().map_or_else(|| self.mapping.state_rules.faults(), |fault| vec![fault]);
        self.faults.iter().cloned().chain(of_signals).chain(of_rules).collect()
    }

    fn why_unknown(&self) -> Option<Fault> {
        meaning(&self.mapping.signals.get("state")?.values, &self.text("state")?)
            .map(|_| Fault::mapped_to_unknown("state"))
    }

    fn read(&self) -> Vec<Reading> {
        let has = |name: &str| self.mapping.signals.contains_key(name);
        Reading::of_machine(self.history().state(), &SIGNALS.map(|name| (name, name)), has, |name| {
            self.number(name)
        })
    }

    fn readings_mut(&mut self) -> &mut Readings {
        &mut self.readings
    }
}
