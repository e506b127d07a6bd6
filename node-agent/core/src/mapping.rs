//! Signal mappings: a signal's source on the machine, and how its values are interpreted.
//!
//! The same table serves every protocol; what `source` names is a data item (MTConnect), a node (OPC UA) or
//! a metric (Sparkplug). A name that the machine does not have is refused with those that it has; nothing
//! is guessed.

use millpool_proto::v1::MachineState;
use serde::de::value::MapAccessDeserializer;
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use std::collections::BTreeMap;

/// A signal in the config: its source alone, or a table.
#[derive(Clone, Debug, PartialEq)]
pub enum SignalFile {
    /// Its source.
    Source(String),
    /// Its source, and how to read it.
    Table(SignalTable),
}

// An untagged enum would not say which key of a table is wrong.
impl<'de> Deserialize<'de> for SignalFile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SignalVisitor)
    }
}

struct SignalVisitor;

impl<'de> Visitor<'de> for SignalVisitor {
    type Value = SignalFile;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a source in quotes, or a table with the source")
    }

    fn visit_str<E>(self, source: &str) -> Result<SignalFile, E> {
        Ok(SignalFile::Source(source.to_owned()))
    }

    fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<SignalFile, A::Error> {
        SignalTable::deserialize(MapAccessDeserializer::new(table)).map(SignalFile::Table)
    }
}

/// A signal in the config, in full.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(from = "WrittenTable")]
pub struct SignalTable {
    /// The data item's id or name, the node's id or path, or the metric's name. A `field` of a JSON payload follows after
    /// `#`, which no MQTT topic contains.
    pub source: String,
    /// The factor for its values, e.g. 1000 for a source in kW.
    pub scale: f64,
    /// The unit that the source must have on the machine; not checked without.
    pub unit: Option<String>,
    /// For `state`: the machine's state for each value of the source; any other value is unknown.
    pub values: BTreeMap<String, String>,
}

/// A [`SignalTable`] as the file has it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenTable {
    #[serde(alias = "item", alias = "node", alias = "metric", alias = "register")]
    #[serde(alias = "address", alias = "path")]
    source: String,
    field: Option<String>,
    #[serde(default = "one")]
    scale: f64,
    unit: Option<String>,
    #[serde(default)]
    values: BTreeMap<String, String>,
    #[serde(default)]
    invert: bool,
}

/// The `values` that `invert = true` stands for.
pub(crate) fn inversion() -> BTreeMap<String, String> {
    [("0", "1"), ("1", "0")].map(|(from, to)| (from.to_owned(), to.to_owned())).into()
}

impl From<WrittenTable> for SignalTable {
    fn from(WrittenTable { source, field, scale, unit, mut values, invert }: WrittenTable) -> Self {
        if invert {
            values.extend(inversion());
        }
        let source = field.map_or_else(|| source.clone(), |field| format!("{source}#{field}"));
        Self { source, scale, unit, values }
    }
}

/// Looks a value up in a `values` table. Without an exact entry, `2.0` matches `2`, and `true` matches `1`.
pub fn meaning<'a>(values: &'a BTreeMap<String, String>, value: &str) -> Option<&'a str> {
    let equal = || {
        let wanted = number(value)?;
        values.iter().find(|(key, _)| number(key) == Some(wanted)).map(|(_, meaning)| meaning)
    };
    values.get(value).or_else(equal).map(String::as_str)
}

/// A value as a number; `true` is 1.
pub(crate) fn number(text: &str) -> Option<f64> {
    match text.trim() {
        "true" => Some(1.0),
        "false" => Some(0.0),
        text => text.parse().ok().filter(|number: &f64| !number.is_nan()),
    }
}

/// The state that a table of `values` gives a value; unknown for any other value, and for none.
pub fn mapped_state(values: &BTreeMap<String, String>, value: Option<&str>) -> MachineState {
    value.and_then(|value| meaning(values, value)).and_then(state_named).unwrap_or(MachineState::Unknown)
}

fn one() -> f64 {
    1.0
}

impl From<SignalFile> for SignalTable {
    fn from(file: SignalFile) -> Self {
        match file {
            SignalFile::Source(source) => Self { source, scale: 1.0, unit: None, values: BTreeMap::new() },
            SignalFile::Table(table) => table,
        }
    }
}

/// A checksum of the sources and scales of counters and meters; 0 if none is mapped. It is stored, so it must stay the
/// same across releases.
pub fn meters<'a>(signals: impl IntoIterator<Item = (&'a str, &'a SignalTable)>) -> u32 {
    let meters = signals.into_iter().filter(|(name, _)| ["part_count", "power", "energy"].contains(name));
    let lines = meters.map(|(name, SignalTable { source, scale, .. })| format!("{name}={source}*{scale}\n"));
    crc32c::crc32c(lines.collect::<String>().as_bytes())
}

/// Every state with its name.
pub(crate) const STATES: [(&str, MachineState); 8] = [
    ("unknown", MachineState::Unknown),
    ("off", MachineState::Off),
    ("idle", MachineState::Idle),
    ("setup", MachineState::Setup),
    ("producing", MachineState::Producing),
    ("held", MachineState::Held),
    ("blocked", MachineState::Blocked),
    ("maintenance", MachineState::Maintenance),
];

/// A state's name, as the docs write it.
pub fn state_name(state: MachineState) -> &'static str {
    STATES.iter().find(|(_, named)| *named == state).map_or("unknown", |(name, _)| name)
}

/// The state of this name.
pub fn state_named(name: &str) -> Option<MachineState> {
    STATES.iter().find(|(named, _)| *named == name).map(|(_, state)| *state)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_remembered_of_meters_is_the_same_in_every_version_and_rests_on_nothing_else() {
        let table = |source: &str, scale| SignalTable {
            scale,
            ..SignalTable::from(SignalFile::Source(source.to_owned()))
        };
        let (parts, energy, door) = (table("Parts", 1.0), table("kWh", 1000.0), table("Door", 1.0));
        let checksum = meters([("part_count", &parts), ("energy", &energy), ("door", &door)]);
        assert_eq!(checksum, 0x5da1_2724);
        assert_eq!(meters([("door", &door)]), 0);
    }
}
