//! MTConnect settings and startup.

use crate::client::{client, run};
use crate::endpoint::{self, Access};
use crate::options::Options;
use crate::signals::Signal;
use millpool_agent_core::address::is_loopback;
use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::event::Power;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::identity::Identity;
use millpool_agent_core::mapping::SignalFile;
use millpool_agent_core::probe::{Report, Request};
use millpool_agent_core::protocol::{Host, Protocol, StartError};
use millpool_agent_core::replay::Player;
use millpool_agent_core::settings::{Problems, identity, ignored, rules, signals, time};
use millpool_agent_core::state_rules::{RuleSetting, StateRules};
use millpool_agent_core::versioned::Unreadable;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::PathBuf;
use url::Url;

/// `[agent.machine.mtconnect]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The MTConnect agent, e.g. `http://10.1.2.3:5000`.
    pub url: String,
    /// Name, uuid or id of the device; may be left out where there is but one.
    pub device: Option<String>,
    /// PEM file of the authority that signed its certificate, with `https://`.
    pub ca_file: Option<PathBuf>,
    /// The user for basic authentication.
    pub user: Option<String>,
    /// A file with the user's password.
    pub password_file: Option<PathBuf>,
    /// Signals that are not read, although the device has them.
    pub ignore: Vec<String>,
    /// Heartbeat asked of the MTConnect agent, ms.
    pub heartbeat_ms: Option<u64>,
    /// Least time between two documents, ms.
    pub interval_ms: Option<u64>,
    /// `source`: events carry the data's own time stamps. `arrival`: the time at which the agent saw them.
    pub time: Option<String>,
    /// Data item of each signal, where it is not found by its type.
    pub signals: BTreeMap<String, SignalFile>,
    /// Condition data items that count; all of the device's where it is left out.
    pub conditions: Option<Vec<String>>,
    /// The source of each input of `rules`.
    pub inputs: BTreeMap<String, SignalFile>,
    /// Ordered rules that give the state.
    pub rules: Vec<RuleSetting>,
    /// How long an input still counts as on after it goes off, ms.
    pub hold_ms: u32,
    /// Whether the machine's activity is bound to the dispatch list.
    pub follow_dispatch: Option<bool>,
    /// Interval between progress events, s.
    pub progress_s: Option<u32>,
    /// How long a machine is blocked before it is reported down, s.
    pub down_after_s: Option<u32>,
}

impl Protocol for Options {
    type Settings = Settings;
    const REQUIRED: Option<&'static str> = Some("`url`");
    const SCHEMES: &'static [(&'static str, Option<u16>)] = &[("http", None), ("https", None)];

    fn configure(
        field: &str,
        own: &Self::Settings,
        _plant: &str,
        power: Option<Power>,
        problems: &mut Problems,
    ) -> Option<Self> {
        options(field, own, power, problems)
    }

    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError> {
        let shared = client()?;
        for (id, options) in machines {
            let client = match options.access.as_ref().and_then(|access| access.ca_pem.as_deref()) {
                Some(ca_pem) => endpoint::client(Some(ca_pem))?,
                None => shared.clone(),
            };
            let context = host.context(&[&id], false);
            host.spawn(run(id, options, client, context, host.stop()));
        }
        Ok(())
    }

    fn ignored_settings(&self) -> Vec<Fault> {
        let each = self.signals.iter().flat_map(|(signal, table)| {
            let uses_values = table.values.values().all(|word| signal.accepts(word));
            ignored(signal.name(), table, [uses_values, signal.is_number(), true])
        });
        each.chain(self.state_rules.polarity_warning()).collect()
    }

    fn check_checkpoint(checkpoint: &[u8]) -> Result<(), Unreadable> {
        crate::watch::check(checkpoint)
    }

    async fn replay(self, context: AdapterContext, player: &mut Player) -> Result<(), StartError> {
        crate::client::replay(self, context, player).await
    }

    async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
        crate::probe::probe(request, report).await
    }
}

fn options(field: &str, own: &Settings, power: Option<Power>, problems: &mut Problems) -> Option<Options> {
    let url = own.url.trim_end_matches('/');
    let Some(parsed) = Url::parse(url).ok().filter(|url| ["http", "https"].contains(&url.scheme())) else {
        return problems.wrong(&format!("{field}.url"), url, "http://host:port or https://host:port");
    };

    let mut signals = signals(field, &own.signals, &Signal::NAMED, problems);
    for name in &own.ignore {
        let optional = Signal::NAMED.iter().filter(|(signal, _)| *signal != Signal::Execution);
        match optional.clone().find(|(_, named)| named == name) {
            Some((signal, _)) if !own.signals.contains_key(name) => {
                signals.insert(*signal, SignalFile::Source(String::new()).into());
            }
            _ => {
                let names: Vec<_> = optional.map(|(_, name)| *name).collect();
                let accepted = format!("a signal that is not mapped, one of {}", names.join(", "));
                problems.wrong::<()>(&format!("{field}.ignore"), name, &accepted);
            }
        }
    }
    let heartbeat_ms =
        problems.within(&format!("{field}.heartbeat_ms"), own.heartbeat_ms.unwrap_or(5_000), 10, 300_000);
    let interval_ms =
        problems.within(&format!("{field}.interval_ms"), own.interval_ms.unwrap_or(100), 0, 60_000);
    let rules = rules(field, [own.progress_s, own.down_after_s], own.follow_dispatch, power, problems);
    let time = time(field, own.time.as_deref(), problems)?;
    let access = access(field, own, &parsed, problems)?;
    let state_rules =
        StateRules::configure(field, (&own.inputs, &own.rules, own.hold_ms), &own.signals, problems)?;

    let is_needed = access.ca_pem.is_some() || access.identity != Identity::Anonymous;
    Some(Options {
        url: url.to_owned(),
        access: is_needed.then_some(access),
        device: own.device.clone(),
        heartbeat_ms,
        interval_ms,
        time,
        signals,
        conditions: own.conditions.clone(),
        rules,
        state_rules,
    })
}

fn access(field: &str, own: &Settings, url: &Url, problems: &mut Problems) -> Option<Access> {
    let is_plain = url.scheme() == "http";
    let ca_field = format!("{field}.ca_file");
    let ca_pem = match (is_plain, &own.ca_file) {
        (true, None) => None,
        (true, Some(path)) => problems.wrong(&ca_field, path, "no ca_file with http://; use https://")?,
        (false, None) => problems.wrong(
            &ca_field,
            "none",
            "a PEM file with the server's CA certificate, which https:// requires",
        )?,
        (false, Some(path)) => match problems.file(&ca_field, path)? {
            pem if endpoint::is_authority(&pem) => Some(pem),
            _ => problems.wrong(&ca_field, path, "a PEM file with at least one certificate")?,
        },
    };
    let readable = (is_plain && !is_loopback(url)).then_some("http:// to another host");
    Some(Access {
        ca_pem,
        identity: identity(field, own.user.as_deref(), own.password_file.as_deref(), readable, problems)?,
    })
}
