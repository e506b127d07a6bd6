//! S7 settings and their validation.

use crate::address::{Address, FORM, Kind};
use crate::connection::{Endpoint, Query};
use crate::frame::ConnectionType;
use millpool_agent_core::address::HostPort;
use millpool_agent_core::event::Power;
use millpool_agent_core::mapping::SignalFile;
use millpool_agent_core::polling::{self, Mapping};
use millpool_agent_core::preset::Sources;
use millpool_agent_core::probe::Request;
use millpool_agent_core::settings::{self, Problems};
use millpool_agent_core::state_rules::RuleSetting;
use serde::Deserialize;
use std::collections::BTreeMap;
use url::Url;

/// The standard port of ISO-on-TCP.
pub(crate) const PORT: u16 = 102;

pub(crate) const PRESETS: [(&str, &str); 2] = [
    (
        "sinumerik-828d",
        concat!(
            include_str!("../presets/sinumerik-828d.toml"),
            include_str!("../presets/sinumerik-rules.toml")
        ),
    ),
    (
        "sinumerik-840d",
        concat!(
            include_str!("../presets/sinumerik-840d.toml"),
            include_str!("../presets/sinumerik-rules.toml")
        ),
    ),
];

/// `[agent.machine.s7]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    url: String,
    rack: Option<u8>,
    slot: Option<u8>,
    connection_type: ConnectionType,
    preset: Option<String>,
    interval_ms: Option<u64>,
    timeout_ms: Option<u64>,
    count_wraps_at: Option<u32>,
    signals: BTreeMap<String, SignalFile>,
    inputs: BTreeMap<String, SignalFile>,
    rules: Vec<RuleSetting>,
    hold_ms: u32,
    blink_ms: Option<u64>,
    follow_dispatch: Option<bool>,
    progress_s: Option<u32>,
    down_after_s: Option<u32>,
}

/// A machine that is read through S7.
#[derive(Clone, Debug)]
pub struct S7 {
    pub(crate) endpoint: Endpoint,
    pub(crate) mapping: Mapping,
    pub(crate) query: Query,
}

impl Settings {
    pub(crate) fn for_probe(request: &Request, preset: Option<&str>) -> Self {
        let (url, preset) = (request.url.clone(), preset.map(str::to_owned));
        Self { url, preset, rack: request.rack, slot: request.slot, ..Self::default() }
    }

    pub(crate) fn resolve(&self, field: &str, power: Option<Power>, problems: &mut Problems) -> Option<S7> {
        let (endpoint, mut mapping) =
            self.endpoint(field, problems).zip(self.mapping(field, power, problems))?;
        mapping.counter_identity = endpoint.address.clone().into_bytes();
        let addresses = mapping.sources().into_iter().map(|(setting, text)| {
            let mut address = Address::parse(&text)
                .or_else(|| problems.wrong(&format!("{field}.{setting}"), &text, FORM))?;
            // A signed counter overflows into negative numbers. Read as unsigned, it keeps rising.
            if setting == "signals.part_count" && address.kind == Kind::Signed {
                address.kind = Kind::Unsigned;
            }
            address.is_optional = mapping.is_optional(&setting);
            mapping.set_range(&setting, address.range());
            Some(address)
        });
        let query = Query { addresses: addresses.collect::<Option<_>>()?, timeout: mapping.timeout };
        Some(S7 { endpoint, mapping, query })
    }

    pub(crate) fn endpoint(&self, field: &str, problems: &mut Problems) -> Option<Endpoint> {
        let Some(address) = self.address() else {
            return problems.wrong(&format!("{field}.url"), &self.url, "s7://host or s7://host:port");
        };
        Some(Endpoint {
            address: address.to_string(),
            rack: problems.within(&format!("{field}.rack"), self.rack.unwrap_or(0), 0, 7),
            slot: problems.within(&format!("{field}.slot"), self.slot.unwrap_or(2), 0, 31),
            connection_type: self.connection_type,
        })
    }

    fn address(&self) -> Option<HostPort> {
        let mut url = Url::parse(&self.url).ok().filter(|url| url.scheme() == "s7")?;
        url.set_port(url.port().or(Some(PORT))).ok()?;
        HostPort::of(&url)
    }

    fn mapping(&self, field: &str, power: Option<Power>, problems: &mut Problems) -> Option<Mapping> {
        let own =
            Sources { signals: self.signals.clone(), inputs: self.inputs.clone(), rules: self.rules.clone() };
        let shared = polling::Settings {
            sources: own.with_preset(field, self.preset.as_deref(), &PRESETS, problems)?,
            hold_ms: self.hold_ms,
            blink_ms: self.blink_ms,
            interval_ms: self.interval_ms.unwrap_or(200),
            timeout_ms: self.timeout_ms.unwrap_or(2_000),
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
}
