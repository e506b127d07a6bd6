//! Validated options of an MTConnect machine.

use crate::endpoint::Access;
use crate::signals::Signal;
use millpool_agent_core::event::Time;
use millpool_agent_core::history::Rules;
use millpool_agent_core::mapping::SignalTable;
use millpool_agent_core::state_rules::StateRules;
use std::collections::BTreeMap;

/// How a machine is read.
#[derive(Clone, Debug)]
pub struct Options {
    /// The MTConnect agent, e.g. `http://10.1.2.3:5000`.
    pub url: String,
    /// Certificates and credentials, if it needs any.
    pub access: Option<Access>,
    /// Name, uuid or id of the device.
    pub device: Option<String>,
    /// Heartbeat asked for.
    pub heartbeat_ms: u64,
    /// Least time between two documents.
    pub interval_ms: u64,
    /// The source of event timestamps.
    pub time: Time,
    /// Data items of signals that are not to be found by type.
    pub signals: BTreeMap<Signal, SignalTable>,
    /// Condition items that count; all without.
    pub conditions: Option<Vec<String>>,
    /// Settings for event derivation.
    pub rules: Rules,
    /// The plant's rules for the state; the machine's own signals decide if there are none.
    pub state_rules: StateRules,
}
