//! MQTT settings and startup.

use crate::broker::KEEP_ALIVE_S;
use crate::broker_settings::{self, BrokerFile, topic_part};
use crate::client::run;
use crate::options::{
    self, Address, Conditions, Gateway, MachineOptions, Options, Selection, is_sparkplug, topic,
};
use crate::signals::Signal;
use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::event::Power;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::mapping::{SignalFile, SignalTable};
use millpool_agent_core::probe::{Report, Request};
use millpool_agent_core::protocol::{Host, Protocol, StartError, by_connection, ids};
use millpool_agent_core::replay::Player;
use millpool_agent_core::settings::{Problems, ignored, rules, signals, states, time};
use millpool_agent_core::state_rules::{RuleSetting, StateRules};
use millpool_agent_core::versioned::Unreadable;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

/// `[agent.machine.sparkplug]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The broker, `mqtts://host:port` or `mqtt://host:port`.
    pub broker: String,
    /// The Sparkplug group.
    pub group: Option<String>,
    /// The edge node.
    pub node: Option<String>,
    /// The device behind it; left out where the metrics are the node's own.
    pub device: Option<String>,
    /// The user name; anonymous by default.
    pub user: Option<String>,
    /// A file with the user's password.
    pub password_file: Option<PathBuf>,
    /// PEM file of the authority that signed the broker's certificate.
    pub ca_file: Option<PathBuf>,
    /// PEM file of the agent's certificate.
    pub cert_file: Option<PathBuf>,
    /// PEM file of the agent's key.
    pub key_file: Option<PathBuf>,
    /// With plain topics: the machine is unknown after this long without a message, s.
    pub silence_s: Option<u32>,
    /// With plain topics: use the broker's retained values after connecting.
    pub retained: bool,
    /// With JSON on a shared topic: the field values that mark this machine's messages.
    pub filter: toml::Table,
    /// With JSON: field values that mean good quality. Any other value makes the message's signals unreadable.
    pub good_when: toml::Table,
    /// The MQTT keep-alive interval, s.
    pub keep_alive_s: Option<u16>,
    /// The agent's name on the broker.
    pub client_id: Option<String>,
    /// `source`: events carry the data's own time stamps. `arrival`: the time at which the agent saw them.
    pub time: Option<String>,
    /// Metric of each signal, or `topic:...` for a topic that is not Sparkplug's.
    pub signals: BTreeMap<String, SignalFile>,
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
    const REQUIRED: Option<&'static str> = Some("`broker`, `group`, `node` and `signals`");
    const SCHEMES: &'static [(&'static str, Option<u16>)] = &[("mqtt", Some(1883)), ("mqtts", Some(8883))];

    fn configure(
        field: &str,
        own: &Self::Settings,
        plant: &str,
        power: Option<Power>,
        problems: &mut Problems,
    ) -> Option<Self> {
        options(field, own, plant, power, problems)
    }

    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError> {
        let machines = machines.into_iter().map(|(id, own)| (own.broker, (id, own.machine)));
        for (broker, machines) in by_connection(machines) {
            let context = host.context(&ids(&machines), false);
            host.spawn(run(broker, machines, context, host.stop()));
        }
        Ok(())
    }

    fn ignored_settings(&self) -> Vec<Fault> {
        let each = self.machine.signals.iter().flat_map(|(signal, table)| {
            let is_number = !matches!(signal, Signal::State | Signal::Program);
            ignored(signal.name(), table, [*signal == Signal::State, is_number, topic(table).is_none()])
        });
        each.chain(self.machine.state_rules.polarity_warning()).collect()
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

fn options(
    field: &str,
    own: &Settings,
    plant: &str,
    power: Option<Power>,
    problems: &mut Problems,
) -> Option<Options> {
    let settings = BrokerFile {
        broker: &own.broker,
        user: own.user.as_deref(),
        password_file: own.password_file.as_deref(),
        ca_file: own.ca_file.as_ref(),
        cert_file: own.cert_file.as_ref(),
        key_file: own.key_file.as_ref(),
        client_id: own.client_id.as_deref(),
    };
    let mut broker = broker_settings::resolve(field, settings, &format!("millpool-{plant}"), problems)?;
    let rules = rules(field, [own.progress_s, own.down_after_s], own.follow_dispatch, power, problems);
    let signals = signals(field, &own.signals, &Signal::NAMED, problems);
    match signals.get(&Signal::State) {
        None if own.rules.is_empty() => problems.wrong(
            &format!("{field}.signals.state"),
            "none",
            "a metric and a machine state for each of its values; Sparkplug defines no standard state",
        )?,
        state => states(field, state, problems),
    }
    for (key, table) in &sources(own) {
        let good = |topic: &str| {
            (1..=65_535).contains(&topic.len())
                && !topic.contains(['+', '\0'])
                && !topic.starts_with("$share/")
                && !is_sparkplug(topic)
        };
        if topic(table).is_some_and(|topic| !good(topic)) || options::field(table) == Some("") {
            let accepted =
                "topic: followed by one topic outside the Sparkplug namespace, without the wildcards + and #";
            problems.wrong::<()>(&format!("{field}.{key}"), &table.source, accepted);
        }
    }
    let topics_only = sources(own).values().all(|table| topic(table).is_some());
    let address = address_of(field, own, topics_only, problems)?;
    let time = time(field, own.time.as_deref(), problems)?;
    let gateway = gateway(field, own, address.as_ref(), problems)?;
    let state_rules =
        StateRules::configure(field, (&own.inputs, &own.rules, own.hold_ms), &own.signals, problems)?;

    broker.keep_alive_s =
        problems.within(&format!("{field}.keep_alive_s"), own.keep_alive_s.unwrap_or(KEEP_ALIVE_S), 1, 1_200);
    let selection = Selection {
        filter: conditions(&format!("{field}.filter"), &own.filter, own, problems)?,
        good_when: conditions(&format!("{field}.good_when"), &own.good_when, own, problems)?,
    };

    let machine = MachineOptions { address, time, signals, rules, state_rules, gateway, selection };
    Some(Options { broker, machine })
}

/// The source of every signal and input, by its setting.
fn sources(own: &Settings) -> BTreeMap<String, SignalTable> {
    let tables = [("signals", &own.signals), ("inputs", &own.inputs)].into_iter();
    tables
        .flat_map(|(key, all)| {
            all.iter().map(move |(name, one)| (format!("{key}.{name}"), one.clone().into()))
        })
        .collect()
}

fn conditions(
    field: &str,
    table: &toml::Table,
    own: &Settings,
    problems: &mut Problems,
) -> Option<Conditions> {
    if !table.is_empty() && sources(own).values().all(|source| options::field(source).is_none()) {
        return problems.wrong(field, "a table", "no such table, unless a signal or input has a JSON field");
    }
    let each = table.iter().map(|(selector, value)| match value {
        toml::Value::String(text) => Some((selector.clone(), text.clone())),
        toml::Value::Boolean(_) | toml::Value::Integer(_) => Some((selector.clone(), value.to_string())),
        _ => {
            let accepted = "a text, a whole number, true or false; put a field with dots in quotes";
            problems.wrong(&format!("{field}.{selector}"), value.to_string(), accepted)
        }
    });
    each.collect()
}

fn gateway(
    field: &str,
    own: &Settings,
    address: Option<&Address>,
    problems: &mut Problems,
) -> Option<Gateway> {
    let silence_s =
        own.silence_s.map(|silence_s| problems.within(&format!("{field}.silence_s"), silence_s, 1, 86_400));
    let gateway = Gateway {
        silence: silence_s.map(|silence_s| Duration::from_secs(silence_s.into())),
        retained: own.retained,
    };
    if silence_s.is_some() && address.is_some() {
        return problems.wrong(
            &format!("{field}.silence_s"),
            silence_s,
            "no silence_s for a Sparkplug edge node, which reports its own disconnection",
        );
    }
    if own.retained && sources(own).values().all(|table| topic(table).is_none()) {
        return problems.wrong(
            &format!("{field}.retained"),
            true,
            "false, unless a signal's source starts with topic:",
        );
    }
    Some(gateway)
}

/// Where a machine is among the edge nodes; nowhere, where it has topics only and names none.
fn address_of(
    field: &str,
    own: &Settings,
    topics_only: bool,
    problems: &mut Problems,
) -> Option<Option<Address>> {
    if topics_only && own.group.is_none() && own.node.is_none() && own.device.is_none() {
        return Some(None);
    }
    let mut name =
        |name: &str, value: Option<&String>| topic_part(&format!("{field}.{name}"), value, problems);
    let (group, node) = (name("group", own.group.as_ref()), name("node", own.node.as_ref()));
    let device = own.device.as_ref().map(|device| name("device", Some(device)));
    Some(Some(Address { group: group?, node: node?, device: device.map_or(Some(None), |d| d.map(Some))? }))
}
