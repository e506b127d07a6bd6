//! MTConnect signal mapping and machine state derivation.
//!
//! [`resolve`] looks each signal up in the device model: by the mapping in the config where it names one,
//! else by type. A mapped name that the model does not have is refused, with what is there; nothing is
//! guessed. [`Signals`] holds the last value of each signal, and derives the machine's state from them.
//!
//! Items of axes and auxiliary equipment never stand for the machine's state or its count. Of several paths the most active
//! one gives execution and mode. An availability that has never been AVAILABLE is disregarded once execution changes.
//!
//! The state, first match first:
//!
//! | what is seen | state |
//! |---|---|
//! | availability UNAVAILABLE | unknown |
//! | power state OFF | off |
//! | execution UNAVAILABLE, or never seen | unknown |
//! | emergency stop TRIGGERED | blocked |
//! | a condition at FAULT | blocked |
//! | functional mode MAINTENANCE | maintenance |
//! | functional mode SETUP, TEARDOWN | setup |
//! | it would be producing, but the only feed override is 0 | held |
//! | execution ACTIVE, WAIT, mode AUTOMATIC, SEMI_AUTOMATIC or not in the model | producing |
//! | execution ACTIVE, WAIT, mode UNAVAILABLE or not yet seen | unknown |
//! | execution ACTIVE, WAIT, another mode: somebody tries something by hand | setup |
//! | execution INTERRUPTED, FEED_HOLD, PROGRAM_STOPPED, OPTIONAL_STOP | held |
//! | execution READY, STOPPED, PROGRAM_COMPLETED | idle |
//! | anything else | unknown |

use crate::counter::{self, Counter};
use crate::document::{DataItem, Device, Level, Observation, Seen};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::mapping::{SignalTable, meaning, state_named};
use millpool_agent_core::text::cut;
use millpool_messages::{Message, msg};
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

mod diagnosis;

/// Separates the native code from the condition id in the key of a fault.
const ID_SEPARATOR: char = '\u{1f}';

/// A signal that the agent reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Signal {
    /// AVAILABILITY
    Availability,
    /// EXECUTION
    Execution,
    /// CONTROLLER_MODE
    Mode,
    /// FUNCTIONAL_MODE
    FunctionalMode,
    /// EMERGENCY_STOP
    EmergencyStop,
    /// POWER_STATE
    PowerState,
    /// PROGRAM
    Program,
    /// PART_COUNT
    PartCount,
    /// LOAD of the spindle, percent
    Load,
    /// WATTAGE, W after scaling
    Power,
    /// ELECTRICAL_ENERGY, Wh after scaling
    Energy,
}

impl Signal {
    /// Every signal, with its name in the config.
    pub const NAMED: [(Self, &'static str); 11] = [
        (Self::Availability, "availability"),
        (Self::Execution, "execution"),
        (Self::Mode, "mode"),
        (Self::FunctionalMode, "functional_mode"),
        (Self::EmergencyStop, "emergency_stop"),
        (Self::PowerState, "power_state"),
        (Self::Program, "program"),
        (Self::PartCount, "part_count"),
        (Self::Load, "load"),
        (Self::Power, "power"),
        (Self::Energy, "energy"),
    ];

    /// Its name in the config.
    pub fn name(self) -> &'static str {
        Self::NAMED.iter().find(|(signal, _)| *signal == self).map_or("", |(_, name)| name)
    }

    /// Whether its values are numbers.
    pub(crate) fn is_number(self) -> bool {
        matches!(self, Self::PartCount | Self::Load | Self::Power | Self::Energy)
    }

    /// The words that the standard defines for it; none for a number or a name.
    pub fn words(self) -> &'static [&'static str] {
        match self {
            Self::Availability => &["AVAILABLE", "UNAVAILABLE"],
            Self::Execution => &[
                "ACTIVE",
                "WAIT",
                "INTERRUPTED",
                "FEED_HOLD",
                "PROGRAM_STOPPED",
                "OPTIONAL_STOP",
                "PROGRAM_OPTIONAL_STOP",
                "READY",
                "STOPPED",
                "PROGRAM_COMPLETED",
            ],
            Self::Mode => {
                &["AUTOMATIC", "MANUAL", "MANUAL_DATA_INPUT", "SEMI_AUTOMATIC", "EDIT", "FEED_HOLD"]
            }
            Self::FunctionalMode => {
                &["PRODUCTION", "SETUP", "TEARDOWN", "MAINTENANCE", "PROCESS_DEVELOPMENT"]
            }
            Self::EmergencyStop => &["ARMED", "TRIGGERED"],
            Self::PowerState => &["ON", "OFF"],
            _ => &[],
        }
    }

    /// Whether `values` may translate to this: one of its words or, for execution, a machine state.
    pub fn accepts(self, word: &str) -> bool {
        self.words().contains(&word) || (self == Self::Execution && state_named(word).is_some())
    }

    /// The data item type that is used unless the signal is mapped.
    fn kind(self) -> &'static str {
        match self {
            Self::Availability => "AVAILABILITY",
            Self::Execution => "EXECUTION",
            Self::Mode => "CONTROLLER_MODE",
            Self::FunctionalMode => "FUNCTIONAL_MODE",
            Self::EmergencyStop => "EMERGENCY_STOP",
            Self::PowerState => "POWER_STATE",
            Self::Program => "PROGRAM",
            Self::PartCount => "PART_COUNT",
            Self::Load => "LOAD",
            Self::Power => "WATTAGE",
            Self::Energy => "ELECTRICAL_ENERGY",
        }
    }

    /// The scale of an unmapped item, from its unit. Energy defaults to watt-seconds (MTConnect part 2, data item types).
    /// An unknown unit gives `None`, and the item is not read.
    fn scale_of(self, units: Option<&str>) -> Option<f64> {
        match (self, units) {
            (Self::Energy, None | Some("WATT_SECOND" | "JOULE")) => Some(1.0 / 3600.0),
            (Self::Energy, Some("WATT_HOUR")) | (Self::Power, None | Some("WATT")) => Some(1.0),
            (Self::Energy, Some("KILOWATT_HOUR")) | (Self::Power, Some("KILOWATT")) => Some(1000.0),
            (Self::Energy | Self::Power, Some(_)) => None,
            _ => Some(1.0),
        }
    }

    /// An item's rank as this signal's source; the lowest wins, then the first in the model.
    fn fits(self, item: &DataItem, device: &Device) -> Option<u8> {
        // The 1.3 schema names the energy type after its unit.
        let is_kind = item.kind == self.kind() || (self == Self::Energy && item.kind == "WATT_SECOND");
        if !is_kind || item.category == "CONDITION" || item.representation == "TABLE" {
            return None;
        }
        if item.representation == "DATA_SET" && self != Self::PartCount {
            return None;
        }
        let elsewhere = match self {
            // One drive's consumption is not the machine's.
            Self::Power | Self::Energy
                if matches!(item.component.as_str(), "Linear" | "Rotary" | "Spindle") =>
            {
                return None;
            }
            _ if !item.is_peripheral => 0,
            Self::Load => 0,
            // A bar feeder that is a device of its own has nothing else; a meter is often listed as auxiliary.
            Self::Execution | Self::Power | Self::Energy => 10,
            _ => return None,
        };
        let sub_type = item.sub_type.as_deref();
        let rank = match self {
            // A subprogram is not the program; nor is a rejected part a part.
            Self::Program => matches!(sub_type, None | Some("MAIN" | "ACTIVE")).then_some(0),
            Self::PartCount => match sub_type {
                Some("GOOD") => Some(0),
                None | Some("ALL") => Some(1),
                Some("COMPLETE") => Some(2),
                Some("REMAINING") => Some(3),
                Some(_) => None,
            }
            .map(|rank| rank + 4 * u8::from(item.representation == "DATA_SET")),
            Self::Availability => Some(u8::from(item.component != "Device")),
            // A rotary axis also has a load. A spindle is recognised by its speed item or its name.
            Self::Load => match item.component.as_str() {
                "Spindle" => Some(0),
                "Rotary" if has_speed(item, device) => Some(0),
                "Rotary" if item.component_name.starts_with('S') => Some(1),
                _ => None,
            },
            Self::PowerState => matches!(sub_type, None | Some("LINE")).then_some(0),
            _ => Some(u8::from(sub_type.is_some_and(|sub_type| sub_type != "ACTUAL"))),
        };
        Some(rank? + elsewhere)
    }
}

/// Whether the component that has an item has a spindle's speed, too.
fn has_speed(item: &DataItem, device: &Device) -> bool {
    device.items.iter().any(|other| {
        matches!(other.kind.as_str(), "ROTARY_VELOCITY" | "SPINDLE_SPEED")
            && (&other.component, &other.component_name) == (&item.component, &item.component_name)
    })
}

/// Why a device cannot be read as the config says.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum MappingError {
    /// A mapped name is not in the model.
    NoItem {
        /// The signal, or `conditions`.
        signal: String,
        /// The configured value.
        wanted: String,
        /// The available alternatives.
        there: String,
    },
    /// The item has another unit.
    Unit {
        /// The signal.
        signal: &'static str,
        /// The item.
        item: String,
        /// Its unit in the model.
        found: String,
        /// The mapping's.
        wanted: String,
    },
    /// No item gives the state.
    NoExecution {
        /// The available alternatives.
        there: String,
    },
}

impl MappingError {
    /// What is wrong, in a form that can be translated.
    pub fn message(&self) -> Message {
        match self {
            Self::NoItem { signal, wanted, there } => msg!(
                "agent-item-missing",
                "{signal} is mapped to {wanted:?}, which the device does not have; it has {there}",
                signal,
                wanted,
                there
            ),
            Self::Unit { signal, item, found, wanted } => msg!(
                "agent-item-unit",
                "{signal} is mapped to {item:?}, whose unit is {found:?}, but the mapping expects {wanted:?}",
                signal,
                item,
                found,
                wanted
            ),
            Self::NoExecution { there } => msg!(
                "agent-no-execution",
                "the device has no data item of type EXECUTION; map `execution` to one of {there}",
                there
            ),
        }
    }
}

/// The data items that stand for signals.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Mapping {
    /// By data item id.
    items: BTreeMap<String, (Signal, f64)>,
    /// Condition items that count, by id, with their names.
    conditions: BTreeMap<String, String>,
    has_mode: bool,
    /// The execution and mode items of each path, if there are several.
    paths: Vec<(String, Option<String>)>,
    /// The feed override of a machine with one path.
    feed_override: Option<String>,
    /// How the part counter reports, unless it is a plain count.
    counter: Option<counter::Kind>,
    /// The plant's translations of a vendor's values.
    values: BTreeMap<Signal, BTreeMap<String, String>>,
    /// Items that are reported as time series.
    series: BTreeSet<String>,
    /// Signals that the device has in a form that cannot be read.
    unread: Vec<Fault>,
    /// The item of each input of the rules.
    inputs: Vec<String>,
    /// Numeric signals that the plant has mapped, which must have a value.
    required: BTreeSet<Signal>,
}

impl Mapping {
    /// Whether anything is to be learnt from this item.
    pub fn wants(&self, item_id: &str) -> bool {
        self.items.contains_key(item_id)
            || self.conditions.contains_key(item_id)
            || self.of_path(item_id).is_some()
            || self.feed_override.as_deref() == Some(item_id)
            || self.inputs.iter().any(|own| own == item_id)
    }

    /// The inputs that an observation sets, with their value.
    pub(crate) fn input_values(
        &self,
        observation: &Observation,
    ) -> impl Iterator<Item = (usize, Option<String>)> {
        let inputs = self.inputs.iter().enumerate().filter(|(_, item)| **item == observation.item_id);
        inputs.map(|(input, _)| match &observation.seen {
            Seen::Value(value) if value.trim() != "UNAVAILABLE" => (input, Some(value.trim().to_owned())),
            _ => (input, None),
        })
    }

    /// The signal that an item stands for on one of several paths.
    fn of_path(&self, item_id: &str) -> Option<Signal> {
        self.paths.iter().find_map(|(execution, mode)| match item_id {
            _ if execution == item_id => Some(Signal::Execution),
            _ => (mode.as_deref() == Some(item_id)).then_some(Signal::Mode),
        })
    }

    /// The id of a signal's item.
    pub fn item(&self, signal: Signal) -> Option<&str> {
        self.items.iter().find(|(_, (mapped, _))| *mapped == signal).map(|(id, _)| id.as_str())
    }

    /// A value in the standard's words, as far as the plant translates it.
    fn translated<'a>(&'a self, signal: Signal, value: &'a str) -> &'a str {
        let meant = self.values.get(&signal).and_then(|values| meaning(values, value));
        match meant.filter(|word| signal.accepts(word)) {
            // So that the mode still decides between producing and setup.
            Some("producing") => "ACTIVE",
            meant => meant.unwrap_or(value),
        }
    }

    /// Whether a signal has an item.
    pub fn has(&self, signal: Signal) -> bool {
        self.items.values().any(|(mapped, _)| *mapped == signal)
    }

    /// A checksum of the mapping. It is stored, so it must stay the same across releases.
    pub(crate) fn checksum(&self) -> u32 {
        let items = self.items.iter();
        let items = items.map(|(item, (signal, scale))| format!("{}={item}*{scale}\n", signal.name()));
        let conditions = self.conditions.keys().map(|item| format!("{item}\n"));
        let paths = self
            .paths
            .iter()
            .map(|(execution, mode)| format!("path {execution} {}\n", mode.as_deref().unwrap_or("")));
        let counter = self.counter.map(|kind| format!("counter {}\n", kind as u8));
        let values = self.values.values().flatten().map(|(value, word)| format!("{value}={word}\n"));
        crc32c::crc32c(
            items.chain(conditions).chain(paths).chain(counter).chain(values).collect::<String>().as_bytes(),
        )
    }

    /// Lists each signal with its item.
    pub fn describe(&self) -> String {
        let items = self.items.iter().map(|(item, (signal, _))| format!("{}={item}", signal.name()));
        let mut words: Vec<_> = items.collect();
        words.extend((!self.paths.is_empty()).then(|| format!("{} paths", self.paths.len())));
        words.push(format!("{} conditions", self.conditions.len()));
        words.join(" ")
    }
}

/// Finds each signal's data item. A signal that is mapped to an empty name is left out.
pub fn resolve(
    device: &Device,
    mapped: &BTreeMap<Signal, SignalTable>,
    conditions: Option<&[String]>,
) -> Result<Mapping, MappingError> {
    resolve_with_inputs(device, mapped, conditions, &[])
}

/// As [`resolve`], with the inputs of rules. A machine that has rules needs no execution item.
pub(crate) fn resolve_with_inputs(
    device: &Device,
    mapped: &BTreeMap<Signal, SignalTable>,
    conditions: Option<&[String]>,
    inputs: &[(String, SignalTable)],
) -> Result<Mapping, MappingError> {
    let input = |(name, table): &(String, SignalTable)| Ok(named_item(device, name, table)?.id.clone());
    let mut mapping = Mapping {
        inputs: inputs.iter().map(input).collect::<Result<_, MappingError>>()?,
        required: mapped.keys().copied().filter(|signal| signal.is_number()).collect(),
        ..Mapping::default()
    };
    let mut execution = None;
    for (signal, _) in Signal::NAMED {
        let (item, scale) = match mapped.get(&signal) {
            Some(table) if table.source.is_empty() => continue,
            Some(table) => (mapped_item(device, signal, table)?, Some(table.scale)),
            None => {
                let Some(item) = best(device, signal, execution) else { continue };
                (item, signal.scale_of(item.units.as_deref()))
            }
        };
        let is_set = item.representation == "TABLE"
            || (item.representation == "DATA_SET" && signal != Signal::PartCount);
        let Some(scale) = scale.filter(|_| !is_set) else {
            mapping.unread.push(diagnosis::unread(signal, item));
            continue;
        };
        mapping.items.insert(item.id.clone(), (signal, scale));
        mapping.series.extend((item.representation == "TIME_SERIES").then(|| item.id.clone()));
        let values = mapped.get(&signal).map(|table| table.values.clone());
        mapping.values.extend(values.filter(|values| !values.is_empty()).map(|values| (signal, values)));
        match signal {
            Signal::Execution => execution = Some(item),
            Signal::PartCount => mapping.counter = counter::Kind::of(item),
            _ => {}
        }
    }
    let is_path =
        |item: &&DataItem| item.component == "Path" && Signal::Execution.fits(item, device) == Some(0);
    let paths: Vec<_> = device.items.iter().filter(is_path).collect();
    if paths.len() > 1 && !mapped.contains_key(&Signal::Execution) {
        let mode = |path| match mapped.contains_key(&Signal::Mode) {
            true => mapping.item(Signal::Mode).map(str::to_owned),
            false => best(device, Signal::Mode, Some(path)).map(|mode| mode.id.clone()),
        };
        mapping.paths = paths.into_iter().map(|path| (path.id.clone(), mode(path))).collect();
    }
    if !mapping.has(Signal::Execution) && inputs.is_empty() {
        return Err(MappingError::NoExecution { there: names(device.items.iter()) });
    }
    mapping.has_mode = mapping.has(Signal::Mode);
    if mapping.paths.is_empty() && !mapped.contains_key(&Signal::Execution) {
        mapping.feed_override = feed_override(device);
    }
    let of_device = || device.items.iter().filter(|item| item.category == "CONDITION");
    let counted: Vec<&DataItem> = match conditions {
        None => of_device().collect(),
        Some(wanted) => {
            let find = |wanted: &String| {
                let found = of_device().find(|item| is(item, wanted));
                found.ok_or_else(|| MappingError::NoItem {
                    signal: "conditions".to_owned(),
                    wanted: wanted.clone(),
                    there: names(of_device()),
                })
            };
            wanted.iter().map(find).collect::<Result<_, _>>()?
        }
    };
    let label = |item: &DataItem| item.name.clone().unwrap_or_else(|| item.id.clone());
    mapping.conditions = counted.into_iter().map(|item| (item.id.clone(), label(item))).collect();
    Ok(mapping)
}

/// The item that best stands for a signal. Of equals, one on the component of the `execution` item wins, then one outside
/// the other paths.
fn best<'a>(device: &'a Device, signal: Signal, execution: Option<&DataItem>) -> Option<&'a DataItem> {
    let distance = |item: &DataItem| match execution {
        Some(execution) if matches!(signal, Signal::Mode | Signal::Program) => {
            (item.component_at != execution.component_at, item.component == "Path")
        }
        _ => (false, false),
    };
    let fitting = device.items.iter().filter_map(|item| Some((signal.fits(item, device)?, item)));
    fitting.min_by_key(|(rank, item)| (*rank, distance(item))).map(|(_, item)| item)
}

/// The part counters that fit as well as the chosen one, such as those of other paths.
pub(crate) fn other_counters<'a>(device: &'a Device, mapping: &Mapping) -> Vec<&'a str> {
    let rank = |item: &DataItem| Signal::PartCount.fits(item, device);
    let is_chosen = |item: &DataItem| mapping.item(Signal::PartCount) == Some(&item.id);
    let Some(chosen_rank) = device.items.iter().find(|item| is_chosen(item)).and_then(rank) else {
        return Vec::new();
    };

    let others = device.items.iter().filter(|item| !is_chosen(item) && rank(item) == Some(chosen_rank));
    others.map(|item| item.id.as_str()).collect()
}

/// The id of the override for programmed feeds, if the device has exactly one.
fn feed_override(device: &Device) -> Option<String> {
    let mut overrides = device.items.iter().filter(|item| {
        matches!(
            (item.kind.as_str(), item.sub_type.as_deref()),
            ("PATH_FEEDRATE_OVERRIDE", None | Some("PROGRAMMED")) | ("PATH_FEEDRATE", Some("OVERRIDE"))
        )
    });
    let first = overrides.next()?;
    overrides.next().is_none().then(|| first.id.clone())
}

fn is(item: &DataItem, wanted: &str) -> bool {
    item.id == wanted || item.name.as_deref() == Some(wanted)
}

fn named_item<'a>(
    device: &'a Device,
    signal: &str,
    table: &SignalTable,
) -> Result<&'a DataItem, MappingError> {
    let items = || device.items.iter().filter(|item| item.category != "CONDITION");
    items().find(|item| is(item, &table.source)).ok_or_else(|| MappingError::NoItem {
        signal: signal.to_owned(),
        wanted: table.source.clone(),
        there: names(items()),
    })
}

fn mapped_item<'a>(
    device: &'a Device,
    signal: Signal,
    table: &SignalTable,
) -> Result<&'a DataItem, MappingError> {
    let item = named_item(device, signal.name(), table)?;
    let found = item.units.clone().unwrap_or_default();
    match &table.unit {
        Some(wanted) if *wanted != found => Err(MappingError::Unit {
            signal: signal.name(),
            item: table.source.clone(),
            found,
            wanted: wanted.clone(),
        }),
        _ => Ok(item),
    }
}

fn names<'a>(items: impl Iterator<Item = &'a DataItem>) -> String {
    let each = items.map(|item| item.name.as_deref().unwrap_or(&item.id).to_owned());
    cut(&each.collect::<Vec<_>>().join(", "), 2000).to_owned()
}

/// The last value of each signal.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Signals {
    values: BTreeMap<Signal, String>,
    /// Active faults: item id, native code with the condition id if there is one, text.
    faults: BTreeMap<String, BTreeMap<String, String>>,
    has_mode: bool,
    /// The last execution and mode of each of several paths, by item id.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    paths: BTreeMap<String, String>,
    #[serde(default)]
    counter: Counter,
    /// Availability has been AVAILABLE at some time.
    #[serde(default)]
    was_available: bool,
    /// When availability and execution were last reported.
    #[serde(default)]
    reported_ms: (i64, i64),
    /// The feed override is 0, so a running program does not cut.
    #[serde(default)]
    is_feed_stopped: bool,
}

impl Signals {
    /// Nothing is known yet.
    pub fn new(mapping: &Mapping) -> Self {
        Self { has_mode: mapping.has_mode, ..Self::default() }
    }

    /// Starts over from the observations of a `current` document, and returns the signals that they were about.
    pub(crate) fn take_current(&mut self, mapping: &Mapping, seen: &[Observation]) -> Vec<Signal> {
        let counter = std::mem::take(&mut self.counter);
        *self = Self { counter, was_available: self.was_available, ..Self::new(mapping) };
        seen.iter().filter_map(|observation| self.read(mapping, observation, true)).collect()
    }

    /// Stores an observation, and returns its signal, if any.
    pub fn take(&mut self, mapping: &Mapping, observation: &Observation) -> Option<Signal> {
        self.read(mapping, observation, false)
    }

    fn read(&mut self, mapping: &Mapping, observation: &Observation, is_snapshot: bool) -> Option<Signal> {
        let Observation { item_id, seen, at_ms, .. } = observation;
        if let Seen::Condition { level, native_code, condition_id, text } = seen {
            if mapping.conditions.contains_key(item_id) {
                self.take_condition(item_id, *level, (native_code, condition_id), text.trim());
            }
            return None;
        }
        if mapping.feed_override.as_ref() == Some(item_id) {
            self.is_feed_stopped = matches!(seen, Seen::Value(value) if value.trim().parse() == Ok(0.0));
        }
        let of_path = mapping.of_path(item_id);
        let (signal, scale) = of_path.map(|signal| (signal, 1.0)).or(mapping.items.get(item_id).copied())?;
        if let (Signal::PartCount, Some(kind)) = (signal, mapping.counter) {
            let total = self.counter.take(kind, seen, is_snapshot);
            self.values.insert(signal, (total * scale).to_string());
            return Some(signal);
        }
        let Seen::Value(value) = seen else { return None };
        let value = match mapping.series.contains(item_id) {
            true => value.split_whitespace().next_back().unwrap_or("UNAVAILABLE"),
            false => mapping.translated(signal, value.trim()),
        };
        match signal {
            Signal::Availability => {
                // The value before covers a checkpoint that has no such flag.
                self.was_available |= value == "AVAILABLE" || self.value(signal) == Some("AVAILABLE");
                self.reported_ms.0 = *at_ms;
            }
            Signal::Execution if value != "UNAVAILABLE" => self.reported_ms.1 = *at_ms,
            _ => {}
        }
        if of_path.is_some() {
            self.paths.insert(item_id.clone(), value.to_owned());
            return self.merge_paths(mapping, item_id);
        }
        if mapping.paths.is_empty() || !matches!(signal, Signal::Execution | Signal::Mode) {
            self.values.insert(signal, scaled(value, scale));
            return Some(signal);
        }
        None
    }

    /// Takes execution and mode from the most active path; of equals, from the one whose item has just `changed`.
    fn merge_paths(&mut self, mapping: &Mapping, changed: &str) -> Option<Signal> {
        let value = |id: &String| self.paths.get(id).map_or("UNAVAILABLE", String::as_str);
        let activity = |(execution, mode): &&(String, Option<String>)| {
            let is_automatic =
                mode.as_ref().is_none_or(|mode| matches!(value(mode), "AUTOMATIC" | "SEMI_AUTOMATIC"));
            let rank = match value(execution) {
                "UNAVAILABLE" => 0,
                "READY" | "STOPPED" | "PROGRAM_COMPLETED" => 1,
                "ACTIVE" => 5 + u8::from(is_automatic),
                // A path that waits for a held one does not make the machine produce.
                "WAIT" => 2,
                _ => 3,
            };
            (rank, execution == changed)
        };
        let (execution, mode) = mapping.paths.iter().max_by_key(activity)?;
        let is_news = execution == changed;
        let (execution, mode) =
            (value(execution).to_owned(), mode.as_ref().map(|mode| value(mode).to_owned()));
        self.has_mode = mode.is_some();
        self.values.remove(&Signal::Mode);
        self.values.extend(mode.map(|mode| (Signal::Mode, mode)));
        let before = self.values.insert(Signal::Execution, execution.clone());
        (is_news && before != Some(execution)).then_some(Signal::Execution)
    }

    fn take_condition(&mut self, item_id: &str, level: Level, (code, id): (&str, &str), text: &str) {
        let standing = self.faults.entry(item_id.to_owned()).or_default();
        // The condition id tells activations apart; without one on either side, the native code does.
        let is_meant = |key: &str| match key.split_once(ID_SEPARATOR) {
            Some((_, own_id)) if !id.is_empty() => own_id == id,
            Some((own_code, _)) => own_code == code,
            None => key == code,
        };
        match level {
            Level::Unavailable => standing.clear(),
            Level::Normal if code.is_empty() && id.is_empty() => standing.clear(),
            Level::Normal | Level::Warning | Level::Fault => standing.retain(|key, _| !is_meant(key)),
        }
        if level == Level::Fault {
            let key = if id.is_empty() { code.to_owned() } else { format!("{code}{ID_SEPARATOR}{id}") };
            standing.insert(key, text.to_owned());
        }
        if standing.is_empty() {
            self.faults.remove(item_id);
        }
    }

    /// False while the device reports itself UNAVAILABLE.
    pub(crate) fn is_available(&self) -> bool {
        !self.has(Signal::Availability)
            || self.value(Signal::Availability).is_some()
            || self.is_availability_unfed()
    }

    /// Whether the adapter updates execution but has never updated availability.
    fn is_availability_unfed(&self) -> bool {
        let is_unavailable = self.has(Signal::Availability) && self.value(Signal::Availability).is_none();
        is_unavailable && !self.was_available && self.reported_ms.1 > self.reported_ms.0
    }

    /// A signal's value; nothing where it is not known.
    pub fn value(&self, signal: Signal) -> Option<&str> {
        self.values.get(&signal).map(String::as_str).filter(|value| *value != "UNAVAILABLE")
    }

    /// Whether a signal was ever seen, if only to have no value.
    pub fn has(&self, signal: Signal) -> bool {
        self.values.contains_key(&signal)
    }

    /// A signal's value as a number.
    pub fn number(&self, signal: Signal) -> Option<f64> {
        self.value(signal)?.parse().ok().filter(|number: &f64| number.is_finite())
    }

    /// Why the machine is blocked: the active faults, or the emergency stop.
    pub fn faults(&self) -> Option<Message> {
        if self.faults.is_empty() && self.value(Signal::EmergencyStop) == Some("TRIGGERED") {
            return Some(msg!("agent-emergency-stop", "emergency stop"));
        }

        let is_described = |(key, text): (&String, &String)| !native_code(key).is_empty() || !text.is_empty();
        if !self.faults.is_empty() && !self.faults.values().flatten().any(is_described) {
            let alarm = msg!("agent-alarm", "fault");
            let items = Vec::from_iter(self.faulting_items()).join(", ");
            return Some(msg!("agent-alarm-in", "{alarm} in {items}", alarm, items));
        }

        let describe = |item: &String, key: &str, text: &str| {
            let words = format!("{} {text}", native_code(key));
            if words.trim().is_empty() { item.clone() } else { words.trim().to_owned() }
        };
        let each = self
            .faults
            .iter()
            .flat_map(|(item, standing)| standing.iter().map(move |(key, text)| describe(item, key, text)));
        let alarms = Vec::from_iter(BTreeSet::from_iter(each)).join("; ");
        (!alarms.is_empty()).then(|| Message::verbatim(alarms))
    }

    /// The id of each condition at FAULT, with its native code.
    pub(crate) fn faulting_items(&self) -> impl Iterator<Item = String> {
        self.faults.iter().flat_map(|(item, standing)| {
            standing.keys().map(move |key| format!("{item} {}", native_code(key)).trim_end().to_owned())
        })
    }

    /// The machine's state by the present values.
    pub fn state(&self) -> MachineState {
        self.state_if(!self.faults.is_empty())
    }

    /// The state that the machine would have without its conditions.
    pub(crate) fn state_despite_conditions(&self) -> MachineState {
        self.state_if(false)
    }

    fn state_if(&self, has_fault: bool) -> MachineState {
        let is = |signal: Signal, value: &str| self.values.get(&signal).is_some_and(|seen| seen == value);
        if !self.is_available() {
            return MachineState::Unknown;
        }
        if is(Signal::PowerState, "OFF") {
            return MachineState::Off;
        }
        let Some(execution) = self.value(Signal::Execution) else { return MachineState::Unknown };
        if is(Signal::EmergencyStop, "TRIGGERED") || has_fault {
            return MachineState::Blocked;
        }
        match self.value(Signal::FunctionalMode) {
            Some("MAINTENANCE") => return MachineState::Maintenance,
            Some("SETUP" | "TEARDOWN") => return MachineState::Setup,
            _ => {}
        }
        let running = if self.is_feed_stopped { MachineState::Held } else { MachineState::Producing };
        match (execution, self.value(Signal::Mode)) {
            ("ACTIVE" | "WAIT", Some("AUTOMATIC" | "SEMI_AUTOMATIC")) => running,
            ("ACTIVE" | "WAIT", None) if self.has_mode => MachineState::Unknown,
            ("ACTIVE" | "WAIT", None) => running,
            ("ACTIVE" | "WAIT", Some(_)) => MachineState::Setup,
            (
                "INTERRUPTED" | "FEED_HOLD" | "PROGRAM_STOPPED" | "OPTIONAL_STOP" | "PROGRAM_OPTIONAL_STOP",
                _,
            ) => MachineState::Held,
            ("READY" | "STOPPED" | "PROGRAM_COMPLETED", _) => MachineState::Idle,
            (translated, _) => state_named(translated).unwrap_or(MachineState::Unknown),
        }
    }
}

/// The native code in the key of a fault.
fn native_code(key: &str) -> &str {
    key.split(ID_SEPARATOR).next().unwrap_or(key)
}

fn scaled(value: &str, scale: f64) -> String {
    match value.parse::<f64>() {
        Ok(number) if scale != 1.0 => (number * scale).to_string(),
        _ => value.to_owned(),
    }
}

#[cfg(test)]
mod tests;
