//! Validated options of an MQTT machine.

use crate::broker::Broker;
use crate::host::NAMESPACE;
use crate::signals::Signal;
use millpool_agent_core::event::Time;
use millpool_agent_core::history::Rules;
use millpool_agent_core::mapping::SignalTable;
use millpool_agent_core::state_rules::StateRules;
use std::collections::BTreeMap;
use std::time::Duration;

/// The prefix of a source that is a plain topic.
pub(crate) const TOPIC: &str = "topic:";

/// Where a machine is found on a broker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The Sparkplug group.
    pub group: String,
    /// The edge node.
    pub node: String,
    /// The device behind it; none where the metrics are the node's own.
    pub device: Option<String>,
}

/// How one machine is read.
#[derive(Clone, Debug)]
pub struct MachineOptions {
    /// Where it is; none where every signal is a topic outside Sparkplug.
    pub address: Option<Address>,
    /// The source of event timestamps.
    pub time: Time,
    /// The metric of each signal, or its topic after `topic:`.
    pub signals: BTreeMap<Signal, SignalTable>,
    /// Settings for event derivation.
    pub rules: Rules,
    /// The plant's rules for the state; the machine's own signals decide if there are none.
    pub state_rules: StateRules,
    /// How its plain topics are read.
    pub gateway: Gateway,
    /// Which messages on its plain topics count.
    pub selection: Selection,
}

/// Settings for a machine whose signals are plain topics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gateway {
    /// The machine is unknown after this long without a message on any of its topics.
    pub silence: Option<Duration>,
    /// The broker's retained values are used after connecting.
    pub retained: bool,
}

/// Required values of JSON fields, by selector.
pub(crate) type Conditions = BTreeMap<String, String>;

/// Which messages belong to a machine, and which of them are valid.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    /// A message is ignored unless it has all these values.
    pub(crate) filter: Conditions,
    /// A message in which one of these fields has another value makes the topic's signals unreadable.
    pub(crate) good_when: Conditions,
}

/// A machine behind a broker.
#[derive(Clone, Debug)]
pub struct Options {
    /// Its broker.
    pub broker: Broker,
    /// Itself.
    pub machine: MachineOptions,
}

/// The topic of a signal that is not Sparkplug's.
pub fn topic(table: &SignalTable) -> Option<&str> {
    table.source.strip_prefix(TOPIC)?.split('#').next()
}

/// The selector of a signal in a JSON payload.
pub fn field(table: &SignalTable) -> Option<&str> {
    Some(table.source.strip_prefix(TOPIC)?.split_once('#')?.1)
}

/// Whether a topic lies in Sparkplug's namespace.
pub(crate) fn is_sparkplug(topic: &str) -> bool {
    topic.split('/').next() == Some(NAMESPACE)
}
