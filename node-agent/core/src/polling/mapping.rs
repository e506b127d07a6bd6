//! Validation of the settings that polled protocols share.

use crate::fault::Fault;
use crate::history::Rules;
use crate::mapping::SignalTable;
use crate::preset::Sources;
use crate::settings::{self, Problems};
use crate::state_rules::StateRules;
use std::collections::BTreeMap;
use std::time::Duration;

/// The signals that can be mapped.
pub(super) const SIGNALS: [&str; 6] = ["state", "program", "part_count", "load", "power", "energy"];

/// The shared part of a protocol's table.
pub struct Settings {
    /// What is read.
    pub sources: Sources,
    /// How long an input still counts as on after it goes off, ms.
    pub hold_ms: u32,
    /// The period of the lamps if they can blink, ms.
    pub blink_ms: Option<u64>,
    /// The time between polls, ms.
    pub interval_ms: u64,
    /// How long a response may take, ms.
    pub timeout_ms: u64,
    /// The count at which the part counter returns to zero.
    pub count_wraps_at: Option<u32>,
    /// Settings for event derivation.
    pub rules: Rules,
}

/// A polled machine's signals, rules and times.
#[derive(Clone, Debug)]
pub struct Mapping {
    pub(super) signals: BTreeMap<&'static str, SignalTable>,
    /// The raw value at which a counter or meter wraps to zero, by setting.
    pub(super) ranges: BTreeMap<String, f64>,
    pub(super) state_rules: StateRules,
    pub(super) rules: Rules,
    pub(super) interval: Duration,
    /// The period of the lamps, if they can blink.
    pub blink: Option<Duration>,
    /// How long a response may take.
    pub timeout: Duration,
    /// What identifies the counters beside their sources. Readings from before a change are not compared with later ones.
    pub counter_identity: Vec<u8>,
}

impl Mapping {
    /// Validates the settings of the table whose path is `field`.
    pub fn configure(field: &str, own: &Settings, problems: &mut Problems) -> Option<Self> {
        let Sources { signals, inputs, rules } = &own.sources;
        let tables = settings::signals(field, signals, &SIGNALS.map(|name| (name, name)), problems);
        settings::states(field, tables.get("state"), problems);
        if !tables.contains_key("state") && rules.is_empty() {
            problems.wrong::<()>(
                &format!("{field}.signals.state"),
                "none",
                "signals.state with values, or inputs and rules",
            );
        }
        for (name, table) in &tables {
            check_conversion(&format!("{field}.signals.{name}"), table, problems);
        }
        let wraps_at = own
            .count_wraps_at
            .map(|at| problems.within(&format!("{field}.count_wraps_at"), at, 100, u32::MAX));
        let mut duration = |key: &str, ms: u64, least_ms: u64| {
            Duration::from_millis(problems.within(&format!("{field}.{key}"), ms, least_ms, 10_000))
        };
        let blink = duration("blink_ms", own.blink_ms.unwrap_or(1_000), 0);
        Some(Self {
            signals: tables,
            ranges: wraps_at.map(|at| ("signals.part_count".to_owned(), at.into())).into_iter().collect(),
            rules: own.rules,
            interval: duration("interval_ms", own.interval_ms, 10),
            timeout: duration("timeout_ms", own.timeout_ms, 10),
            blink: (own.hold_ms > 0 && !blink.is_zero()).then_some(blink),
            counter_identity: Vec::new(),
            state_rules: StateRules::configure(field, (inputs, rules, own.hold_ms), signals, problems)?,
        })
    }

    /// Each setting, such as `inputs.red`, with its source. A sample has its values in this order.
    pub fn sources(&self) -> Vec<(String, String)> {
        let signals = self.signals.iter().map(|(name, table)| (format!("signals.{name}"), table));
        let inputs = self.state_rules.sources().iter().map(|(name, table)| (format!("inputs.{name}"), table));
        signals.chain(inputs).map(|(setting, table)| (setting, table.source.clone())).collect()
    }

    /// Whether the control may lack a setting's source.
    pub fn is_optional(&self, setting: &str) -> bool {
        setting.strip_prefix("inputs.").is_some_and(|name| self.state_rules.may_lack(name))
    }

    /// Sets where a setting's integer type wraps, unless `count_wraps_at` applies.
    pub fn set_range(&mut self, setting: &str, range: Option<f64>) {
        if let Some(range) = range {
            self.ranges.entry(setting.to_owned()).or_insert(range);
        }
    }

    /// One fault for each setting that has no effect or is probably a mistake.
    pub fn warnings(&self) -> Vec<Fault> {
        let ignored = self
            .signals
            .iter()
            .flat_map(|(name, table)| settings::ignored(name, table, [*name == "state", true, true]));
        ignored.chain(self.state_rules.polarity_warning()).collect()
    }
}

fn check_conversion(field: &str, table: &SignalTable, problems: &mut Problems) {
    if let Some(unit) = &table.unit {
        problems.wrong::<()>(
            &format!("{field}.unit"),
            unit,
            "no unit, because this protocol carries none; use scale",
        );
    }
    if !table.scale.is_normal() {
        problems.wrong::<()>(&format!("{field}.scale"), table.scale, "a finite number other than 0");
    }
}
