//! Modbus settings and their validation.

use crate::connection::{Endpoint, Timing, URL_FORM};
use crate::point::{Endian, FORM, Kind, Order, Point};
use millpool_agent_core::event::Power;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::mapping::SignalFile;
use millpool_agent_core::polling::{self, Mapping};
use millpool_agent_core::preset::Sources;
use millpool_agent_core::settings::{self, Problems};
use millpool_agent_core::state_rules::RuleSetting;
use millpool_messages::msg;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::time::Duration;

/// `[agent.machine.modbus]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    url: String,
    unit_id: Option<u8>,
    interval_ms: Option<u64>,
    timeout_ms: Option<u64>,
    pause_ms: Option<u64>,
    byte_order: Endian,
    word_order: Endian,
    /// The value at which the part counter returns to zero, if that is not the range of its type.
    count_wraps_at: Option<u32>,
    signals: BTreeMap<String, SourceSetting>,
    inputs: BTreeMap<String, SourceSetting>,
    rules: Vec<RuleSetting>,
    hold_ms: u32,
    blink_ms: Option<u64>,
    follow_dispatch: Option<bool>,
    progress_s: Option<u32>,
    down_after_s: Option<u32>,
}

/// A signal or input, which may be on another device than the rest of its machine.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "toml::Value")]
struct SourceSetting {
    unit_id: Option<u8>,
    byte_order: Option<Endian>,
    word_order: Option<Endian>,
    signal: SignalFile,
}

impl TryFrom<toml::Value> for SourceSetting {
    type Error = toml::de::Error;

    fn try_from(mut value: toml::Value) -> Result<Self, Self::Error> {
        let mut take = |key: &str| value.as_table_mut()?.remove(key);
        Ok(Self {
            unit_id: take("unit_id").map(u8::deserialize).transpose()?,
            byte_order: take("byte_order").map(Endian::deserialize).transpose()?,
            word_order: take("word_order").map(Endian::deserialize).transpose()?,
            signal: SignalFile::deserialize(value)?,
        })
    }
}

/// Where a signal or input is, and how it is decoded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Source {
    pub unit: u8,
    pub point: Point,
    pub order: Order,
    pub decides_state: bool,
    /// The value that a meter sends for a failed measurement.
    pub invalid: Option<f64>,
}

impl Source {
    pub fn value(&self, words: &[u16]) -> Option<String> {
        self.point
            .decode(words, self.order)
            .filter(|raw| Some(*raw) != self.invalid)
            .map(|raw| raw.to_string())
    }
}

/// A machine that is read through Modbus.
#[derive(Clone, Debug)]
pub struct Modbus {
    pub(crate) endpoint: Endpoint,
    pub(crate) timing: Timing,
    pub(crate) mapping: Mapping,
    /// In the order of [`Mapping::sources`].
    pub(crate) sources: Vec<Source>,
}

impl Modbus {
    /// A warning for each decimal address that looks like a manual's register number.
    pub(crate) fn numbering_warnings(&self) -> impl Iterator<Item = Fault> {
        self.mapping.sources().into_iter().filter_map(|(setting, source)| {
            let address = Point::parse(&source).filter(|_| !source.contains("0x"))?.block.address;
            let meant = match address {
                30_001..=40_000 => format!("input:{}", address - 30_001),
                40_001..=49_999 => format!("holding:{}", address - 40_001),
                _ => return None,
            };
            let hex = format!("{address:#x}");
            Some(Fault::new(
                "setting_suspect",
                msg!(
                    "agent-modbus-numbering",
                    "{setting} = {source} looks like a register number from a manual",
                    setting,
                    source
                ),
                msg!(
                    "agent-modbus-numbering-remedy",
                    "addresses count from 0, so write {meant}; if the address is right, write it as {hex}",
                    meant,
                    hex
                ),
            ))
        })
    }
}

impl Settings {
    fn mapping(&self, field: &str, power: Option<Power>, problems: &mut Problems) -> Option<Mapping> {
        let plain = |all: &BTreeMap<String, SourceSetting>| {
            all.iter().map(|(name, one)| (name.clone(), one.signal.clone())).collect()
        };
        let shared = polling::Settings {
            sources: Sources {
                signals: plain(&self.signals),
                inputs: plain(&self.inputs),
                rules: self.rules.clone(),
            },
            hold_ms: self.hold_ms,
            blink_ms: self.blink_ms,
            interval_ms: self.interval_ms.unwrap_or(200),
            timeout_ms: self.timeout_ms.unwrap_or(1_000),
            count_wraps_at: self.count_wraps_at,
            rules: settings::rules(
                field,
                [self.progress_s, self.down_after_s],
                self.follow_dispatch,
                power,
                problems,
            ),
        };
        Mapping::configure(field, &shared, problems)
    }

    /// The source of a setting such as `inputs.red`; `None` if its `text` is malformed.
    fn source(&self, setting: &str, text: &str, unit: u8) -> Option<Source> {
        let (table, name) = setting.split_once('.')?;
        let is_input = table == "inputs";
        let own = if is_input { self.inputs.get(name)? } else { self.signals.get(name)? };
        let mut point = Point::parse(text)?;
        // A signed counter overflows into negative numbers. Read as unsigned, it keeps rising.
        if setting == "signals.part_count" && point.kind == Kind::Signed {
            point.kind = Kind::Unsigned;
        }
        let is_measured = !is_input && ["load", "power", "energy"].contains(&name);
        Some(Source {
            unit: own.unit_id.unwrap_or(unit),
            point,
            order: Order {
                bytes: own.byte_order.unwrap_or(self.byte_order),
                words: own.word_order.unwrap_or(self.word_order),
            },
            decides_state: is_input || name == "state",
            invalid: point.range().filter(|_| is_measured).map(|range| range - 1.0),
        })
    }
}

pub(crate) fn resolve(
    field: &str,
    own: &Settings,
    power: Option<Power>,
    problems: &mut Problems,
) -> Option<Modbus> {
    let endpoint =
        Endpoint::parse(&own.url).or_else(|| problems.wrong(&format!("{field}.url"), &own.url, URL_FORM));
    let (mut mapping, endpoint) = own.mapping(field, power, problems).zip(endpoint)?;
    let (first_unit, last_unit) = endpoint.units();
    let unit = problems.within(&format!("{field}.unit_id"), own.unit_id.unwrap_or(1), first_unit, last_unit);
    let pause_ms =
        problems.within(&format!("{field}.pause_ms"), own.pause_ms.unwrap_or(endpoint.pause_ms()), 0, 5_000);
    let mut devices = vec![[unit, own.byte_order as u8, own.word_order as u8]];
    let mut sources = Vec::new();
    for (setting, text) in mapping.sources() {
        let field = format!("{field}.{setting}");
        let source = own.source(&setting, &text, unit).or_else(|| problems.wrong(&field, &text, FORM));
        if let Some(source) = source {
            if source.unit != unit {
                problems.within(&format!("{field}.unit_id"), source.unit, first_unit, last_unit);
            }
            mapping.set_range(&setting, source.point.range());
            devices.push([source.unit, source.order.bytes as u8, source.order.words as u8]);
        }
        sources.push(source);
    }
    // A machine on one device keeps the identity that is in its stored checkpoints.
    devices.dedup();
    mapping.counter_identity = devices.concat();
    let timing = Timing { timeout: mapping.timeout, pause: Duration::from_millis(pause_ms) };
    Some(Modbus { endpoint, timing, mapping, sources: sources.into_iter().collect::<Option<_>>()? })
}
