//! OPC UA signals and machine state derivation. No I/O.
//!
//! An OPC UA state machine exposes its state as a node id, a number and a localised text. The id is preferred, because
//! every generation of the companion specifications has it and no vendor translates it.
//!
//! The state, first match first:
//!
//! | what is seen | state |
//! |---|---|
//! | `state` is mapped | as its table says; unknown for any other value |
//! | MachineryItemState is there and has no good value | unknown |
//! | MachineryItemState NotAvailable | off |
//! | operation mode Maintenance, or MachineTool/OperationMode Service | maintenance |
//! | MachineryItemState OutOfService | blocked |
//! | operation mode Setup, or MachineTool/OperationMode Setup | setup |
//! | MachineryItemState Executing, MachineTool/OperationMode Manual, and no program runs | setup |
//! | MachineryItemState Executing | producing |
//! | MachineryItemState NotExecuting, program Interrupted | held |
//! | MachineryItemState NotExecuting | idle |
//! | no MachineryItemState on the machine, and the program has no good value | unknown |
//! | program Running, MachineTool/OperationMode Manual | setup |
//! | program Running | producing |
//! | program Interrupted | held |
//! | program Initializing, Ended, Aborted | idle |
//!
//! Sources: OPC 40001-1 (Machinery: item state, operation mode), OPC 40501-1 (machine tools: monitoring,
//! production).

use crate::jobs::{Job, JobState};
use millpool_agent_core::derive::measurement;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::job::{Listed, Observation, Standing};
use millpool_agent_core::mapping::{meaning, state_named};
use millpool_messages::msg;
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A signal that the agent reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Signal {
    /// A vendor's own state; only by mapping.
    State,
    /// MachineryItemState
    ItemState,
    /// MachineryOperationMode
    OperationMode,
    /// Monitoring/MachineTool/OperationMode
    ToolMode,
    /// Production/ActiveProgram/Name
    Program,
    /// Production/ActiveProgram/State
    ProgramState,
    /// JobOrderList of ISA-95 job control.
    Jobs,
    /// Parts finished: PartsProducedInLifetime, or a mapped node.
    PartCount,
    /// Load of the spindle, percent; only by mapping.
    Load,
    /// W after scaling; only by mapping.
    Power,
    /// Wh after scaling; only by mapping.
    Energy,
    /// Whether the door is closed; only by mapping, and for interlocks alone.
    Door,
}

impl Signal {
    /// Every signal, with its name in the config.
    pub const NAMED: [(Self, &'static str); 12] = [
        (Self::State, "state"),
        (Self::ItemState, "item_state"),
        (Self::OperationMode, "operation_mode"),
        (Self::ToolMode, "tool_mode"),
        (Self::Program, "program"),
        (Self::ProgramState, "program_state"),
        (Self::Jobs, "jobs"),
        (Self::PartCount, "part_count"),
        (Self::Load, "load"),
        (Self::Power, "power"),
        (Self::Energy, "energy"),
        (Self::Door, "door"),
    ];

    /// Whether its values are numbers.
    pub(crate) fn is_number(self) -> bool {
        matches!(self, Self::PartCount | Self::Load | Self::Power | Self::Energy)
    }

    /// Its name in the config.
    pub fn name(self) -> &'static str {
        Self::NAMED.iter().find(|(signal, _)| *signal == self).map_or("", |(_, name)| name)
    }
}

/// Which representation of a state machine's state a variable holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Facet {
    /// The id of a state's node.
    Id,
    /// The state's number; of a plain variable, its value.
    Value,
    /// The state's name.
    Text,
}

/// A value, as far as anything follows from it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Value {
    /// A bad status, or an unsupported type.
    Bad,
    /// A number; a boolean is 0 or 1.
    Number(f64),
    /// Text.
    Text(String),
    /// A node, by its namespace's URI and its number.
    Node(String, u32),
    /// A list of jobs.
    Jobs(Vec<Job>),
}

impl Value {
    /// The value as a key of a `values` table.
    pub(crate) fn mapped(&self) -> Option<String> {
        match self {
            Self::Number(number) => Some(number.to_string()),
            Self::Text(text) => Some(text.clone()),
            Self::Bad | Self::Node(..) | Self::Jobs(_) => None,
        }
    }
}

/// The URI of the Machinery namespace.
pub const MACHINERY: &str = "http://opcfoundation.org/UA/Machinery/";
/// The URI of the MachineTool namespace.
pub const MACHINE_TOOL: &str = "http://opcfoundation.org/UA/MachineTool/";

/// The states' node ids, from the published nodesets. They are the same in all versions.
const STATE_NODES: [(&str, u32, &str); 17] = [
    (MACHINERY, 5004, "OutOfService"),
    (MACHINERY, 5005, "NotAvailable"),
    (MACHINERY, 5006, "Executing"),
    (MACHINERY, 5007, "NotExecuting"),
    (MACHINERY, 5024, "None"),
    (MACHINERY, 5025, "Maintenance"),
    (MACHINERY, 5026, "Processing"),
    (MACHINERY, 5027, "Setup"),
    (MACHINE_TOOL, 5058, "Maintenance"),
    (MACHINE_TOOL, 5059, "None"),
    (MACHINE_TOOL, 5060, "Processing"),
    (MACHINE_TOOL, 5061, "Setup"),
    (MACHINE_TOOL, 5037, "Aborted"),
    (MACHINE_TOOL, 5038, "Ended"),
    (MACHINE_TOOL, 5039, "Initializing"),
    (MACHINE_TOOL, 5040, "Interrupted"),
    (MACHINE_TOOL, 5041, "Running"),
];

/// States by their number.
const ITEM_STATES: [&str; 4] = ["NotAvailable", "OutOfService", "NotExecuting", "Executing"];
const OPERATION_MODES: [&str; 4] = ["None", "Maintenance", "Setup", "Processing"];
const PROGRAM_STATES: [&str; 5] = ["Initializing", "Running", "Ended", "Interrupted", "Aborted"];
/// The enumeration MachineOperationMode.
const TOOL_MODES: [&str; 6] =
    ["Manual", "Automatic", "Setup", "AutoWithManualIntervention", "Service", "Other"];

/// A machine's latest values.
#[derive(Clone, Debug, Default)]
pub struct Signals {
    values: BTreeMap<(Signal, Facet), Value>,
    /// The mapped states by value; with them nothing else decides.
    states: Option<BTreeMap<String, String>>,
    /// What the door's values mean: closed or open.
    doors: BTreeMap<String, String>,
}

/// What a mapped door's values can mean.
pub(crate) const DOORS: [&str; 2] = ["closed", "open"];

impl Signals {
    /// Nothing is known yet of these variables.
    pub fn new(
        variables: impl IntoIterator<Item = (Signal, Facet)>,
        states: Option<BTreeMap<String, String>>,
    ) -> Self {
        let values = variables.into_iter().map(|variable| (variable, Value::Bad)).collect();
        Self { values, states, doors: BTreeMap::new() }
    }

    /// What the door's values mean.
    pub(crate) fn with_doors(self, doors: BTreeMap<String, String>) -> Self {
        Self { doors, ..self }
    }

    /// The same variables, of which nothing is known.
    pub(crate) fn emptied(&self) -> Self {
        let values = self.values.keys().map(|variable| (*variable, Value::Bad)).collect();
        Self { values, ..self.clone() }
    }

    /// Whether the door is closed: none where there is none to be seen, none within where it cannot be read.
    pub fn door(&self) -> Option<Option<bool>> {
        let meant = |value: &Value| self.doors.get(&value.mapped()?).map(|meant| meant == DOORS[0]);
        self.values.get(&(Signal::Door, Facet::Value)).map(meant)
    }

    /// Whether the mode is missing or forbids a remote start: the machine may be in setup, or someone may be at its
    /// panel. A mapped state is assumed to include the mode.
    pub(crate) fn is_mode_unfit(&self) -> bool {
        let fits = |signal, modes: &[&str]| {
            !self.has(signal) || self.name(signal).is_some_and(|mode| modes.contains(&mode))
        };
        let is_shown = self.has(Signal::OperationMode) || self.has(Signal::ToolMode);
        self.states.is_none()
            && !(is_shown
                && fits(Signal::OperationMode, &["None", "Processing"])
                && fits(Signal::ToolMode, &["Automatic", "AutoWithManualIntervention"]))
    }

    /// Whether a machine fault would be visible. The program state is not enough: a program that an alarm aborted looks
    /// finished.
    pub(crate) fn shows_faults(&self) -> bool {
        self.states.is_some() || self.has(Signal::ItemState)
    }

    /// Stores a value, and returns its measurement, if any.
    pub fn take(&mut self, signal: Signal, facet: Facet, value: Value) -> Option<Observation> {
        let program_ran = signal == Signal::ProgramState && self.name(signal) == Some("Running");
        self.values.insert((signal, facet), value);
        match signal {
            Signal::ProgramState if program_ran && self.name(signal) == Some("Ended") => {
                Some(Observation::Completed)
            }
            _ => measurement(signal.name(), self.number(signal)),
        }
    }

    /// A signal's value as a number.
    pub fn number(&self, signal: Signal) -> Option<f64> {
        match self.values.get(&(signal, Facet::Value))? {
            Value::Number(number) if number.is_finite() => Some(*number),
            _ => None,
        }
    }

    /// A signal's value as text.
    pub fn text(&self, signal: Signal) -> Option<&str> {
        match self.values.get(&(signal, Facet::Value))? {
            Value::Text(text) if !text.is_empty() => Some(text),
            _ => None,
        }
    }

    /// The machine's own list of jobs, if it has one that can be read.
    pub fn jobs(&self) -> Option<Vec<Listed>> {
        let Some(Value::Jobs(jobs)) = self.values.get(&(Signal::Jobs, Facet::Value)) else { return None };
        let listed = jobs.iter().map(|job| Listed {
            id: job.id.clone(),
            standing: match job.state {
                JobState::Running => Standing::AtWork,
                JobState::Interrupted => Standing::Interrupted,
                JobState::AllowedToStart => Standing::Due,
                JobState::Ended => Standing::Done,
                JobState::Aborted => Standing::Aborted,
                _ => Standing::Open,
            },
        });
        Some(listed.collect())
    }

    /// The machine's state by the present values.
    pub fn state(&self) -> MachineState {
        if let Some(states) = &self.states {
            return self.mapped(states).unwrap_or(MachineState::Unknown);
        }
        let tool_mode = self.name(Signal::ToolMode);
        let mode = match (self.name(Signal::OperationMode), tool_mode) {
            (Some("Maintenance"), _) | (_, Some("Service")) => Some(MachineState::Maintenance),
            (Some("Setup"), _) | (_, Some("Setup")) => Some(MachineState::Setup),
            _ => None,
        };
        let (manual, program) = (tool_mode == Some("Manual"), self.name(Signal::ProgramState));
        if !self.has(Signal::ItemState) {
            return match (program, mode) {
                (None, _) => MachineState::Unknown,
                (_, Some(mode)) => mode,
                (Some("Running"), _) if manual => MachineState::Setup,
                (Some("Running"), _) => MachineState::Producing,
                (Some("Interrupted"), _) => MachineState::Held,
                (Some(_), _) => MachineState::Idle,
            };
        }
        let by_hand = manual && program.is_some_and(|program| program != "Running");
        match (self.name(Signal::ItemState), mode) {
            (Some("NotAvailable"), _) => MachineState::Off,
            (Some("OutOfService"), Some(MachineState::Maintenance)) => MachineState::Maintenance,
            (Some("OutOfService"), _) => MachineState::Blocked,
            (Some("Executing" | "NotExecuting"), Some(mode)) => mode,
            (Some("Executing"), None) if by_hand => MachineState::Setup,
            (Some("Executing"), None) => MachineState::Producing,
            (Some("NotExecuting"), None) if program == Some("Interrupted") => MachineState::Held,
            (Some("NotExecuting"), None) => MachineState::Idle,
            _ => MachineState::Unknown,
        }
    }

    fn mapped(&self, states: &BTreeMap<String, String>) -> Option<MachineState> {
        state_named(meaning(states, &self.values.get(&(Signal::State, Facet::Value))?.mapped()?)?)
    }

    /// Values that cannot be used. `mapped` says whether the plant has mapped a signal, which must then have a value.
    pub fn faults(&self, mapped: impl Fn(Signal) -> bool) -> Vec<Fault> {
        let fault = |(signal, name): (Signal, &str)| {
            let value = self.values.get(&(signal, Facet::Value))?;
            let Some(text) = value.mapped() else {
                let message = msg!(
                    "agent-node-bad",
                    "the node of {name} has a bad status, or a value that is neither a number nor text",
                    name
                );
                let remedy = msg!(
                    "agent-node-bad-remedy",
                    "check the node on the control and the user's permission to read it, or correct \
                     signals.{name}",
                    name
                );
                return (mapped(signal) && signal != Signal::Jobs)
                    .then(|| Fault::new("no_value", message, remedy));
            };
            match signal {
                Signal::State if meaning(self.states.as_ref()?, &text).is_none() => {
                    Some(Fault::unmapped(name, &text))
                }
                Signal::Door if !self.doors.contains_key(&text) => Some(Fault::unmapped(name, &text)),
                _ if signal.is_number() && self.number(signal).is_none() => {
                    Some(Fault::not_a_number(name, &text))
                }
                _ => None,
            }
        };
        Signal::NAMED.into_iter().filter_map(fault).collect()
    }

    /// The standard signal that decides the state, if none of its variables has a good value.
    pub(crate) fn unreadable_state(&self) -> Option<Signal> {
        let signal = if self.has(Signal::ItemState) { Signal::ItemState } else { Signal::ProgramState };
        let mut values = self.values.range((signal, Facet::Id)..=(signal, Facet::Text));
        (self.states.is_none() && self.has(signal) && values.all(|(_, value)| *value == Value::Bad))
            .then_some(signal)
    }

    /// Why the state is unknown, unless [`Signals::faults`] names the cause.
    pub(crate) fn why_unknown(&self) -> Option<Fault> {
        if let Some(states) = &self.states {
            let is_mapped = self.mapped(states) == Some(MachineState::Unknown);
            return is_mapped.then(|| Fault::mapped_to_unknown(Signal::State.name()));
        }
        let signal = if self.has(Signal::ItemState) { Signal::ItemState } else { Signal::ProgramState };
        let message = msg!(
            "agent-nonstandard-state",
            "the server responds, but {signal} has no value that the standard defines",
            signal = signal.name()
        );
        Some(Fault::new(
            "state_unknown",
            message,
            msg!(
                "agent-nonstandard-state-remedy",
                "check the control, or map signals.state to a node that it updates"
            ),
        ))
    }

    /// Whether the machine has a signal.
    pub fn has(&self, signal: Signal) -> bool {
        self.values.range((signal, Facet::Id)..=(signal, Facet::Text)).next().is_some()
    }

    /// The name of the state that a state machine is in, or of an enumeration's value.
    fn name(&self, signal: Signal) -> Option<&str> {
        let names: &'static [&'static str] = match signal {
            Signal::ItemState => &ITEM_STATES,
            Signal::OperationMode => &OPERATION_MODES,
            Signal::ProgramState => &PROGRAM_STATES,
            Signal::ToolMode => &TOOL_MODES,
            _ => return None,
        };
        [Facet::Id, Facet::Value, Facet::Text].into_iter().find_map(|facet| {
            match self.values.get(&(signal, facet))? {
                Value::Bad | Value::Jobs(_) => None,
                Value::Node(uri, id) => {
                    let node = STATE_NODES.iter().find(|(of, number, _)| of == uri && number == id);
                    node.map(|(_, _, name)| *name)
                }
                Value::Number(number) => {
                    names.iter().enumerate().find(|(at, _)| *at as f64 == *number).map(|(_, name)| *name)
                }
                Value::Text(text) => names.iter().find(|name| text == *name).copied(),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use MachineState as State;
    use Signal::{ItemState, OperationMode, ProgramState, ToolMode};

    fn text(value: &str) -> Value {
        Value::Text(value.to_owned())
    }

    /// A maker's own mode, one that had no good value, or one that is not shown, may be setup.
    #[test]
    fn only_a_mode_that_is_known_and_automatic_is_fit_for_a_start() {
        let mut signals = Signals::default();
        assert!(signals.is_mode_unfit(), "it shows none");
        let mapped = Signals::new([(Signal::State, Facet::Value)], Some(BTreeMap::new()));
        assert!(!mapped.is_mode_unfit(), "the plant says what its states mean");
        for (value, unfit) in [
            (text("Processing"), false),
            (text("Setup"), true),
            (text("Einrichten"), true),
            (Value::Bad, true),
        ] {
            signals.take(OperationMode, Facet::Text, value);
            assert_eq!(signals.is_mode_unfit(), unfit);
        }
        signals.take(OperationMode, Facet::Text, text("None"));
        for (mode, name) in TOOL_MODES.iter().enumerate() {
            signals.take(ToolMode, Facet::Value, Value::Number(mode as f64));
            assert_eq!(signals.is_mode_unfit(), !name.starts_with("Auto"), "{name}");
        }
    }

    #[test]
    fn a_fault_is_seen_where_the_machine_shows_its_own_state_or_the_plant_maps_it() {
        let of = |signal, states| Signals::new([(signal, Facet::Value)], states).shows_faults();
        assert!(of(ItemState, None) && of(Signal::State, Some(BTreeMap::new())));
        assert!(!of(ProgramState, None));
    }

    #[test]
    fn a_door_is_closed_where_its_mapping_says_so_and_unreadable_otherwise() {
        assert_eq!(Signals::default().door(), None);
        let doors = [("1", "closed"), ("OFFEN", "open")];
        let doors = doors.map(|(value, meant)| (value.to_owned(), meant.to_owned())).into();
        let mut signals = Signals::new([(Signal::Door, Facet::Value)], None).with_doors(doors);
        assert_eq!(signals.door(), Some(None));
        for (value, closed) in [
            (Value::Number(1.0), Some(true)),
            (text("OFFEN"), Some(false)),
            (Value::Number(0.0), None),
            (Value::Bad, None),
        ] {
            signals.take(Signal::Door, Facet::Value, value);
            assert_eq!(signals.door(), Some(closed));
        }
        signals.take(Signal::Door, Facet::Value, Value::Number(1.0));
        assert_eq!(signals.emptied().door(), Some(None), "what was known is not what is read now");
    }

    fn state_of(values: &[(Signal, Facet, Value)]) -> State {
        let mut signals = Signals::new(values.iter().map(|(signal, facet, _)| (*signal, *facet)), None);
        for (signal, facet, value) in values {
            signals.take(*signal, *facet, value.clone());
        }
        signals.state()
    }

    #[test]
    fn the_state_is_derived_as_the_table_says() {
        let cases: &[(&[(Signal, &str)], State)] = &[
            (&[], State::Unknown),
            (&[(ItemState, "bad")], State::Unknown),
            (&[(ItemState, "bad"), (ProgramState, "Running")], State::Unknown),
            (&[(ItemState, "NotAvailable"), (OperationMode, "Maintenance")], State::Off),
            (&[(ItemState, "OutOfService")], State::Blocked),
            (&[(ItemState, "OutOfService"), (OperationMode, "Setup")], State::Blocked),
            (&[(ItemState, "OutOfService"), (OperationMode, "Maintenance")], State::Maintenance),
            (&[(ItemState, "NotExecuting"), (ToolMode, "Service")], State::Maintenance),
            (&[(ItemState, "Executing"), (OperationMode, "Setup")], State::Setup),
            (&[(ItemState, "Executing"), (ToolMode, "Setup")], State::Setup),
            (&[(ItemState, "Executing"), (OperationMode, "Processing")], State::Producing),
            (&[(ItemState, "Executing"), (OperationMode, "None")], State::Producing),
            (&[(ItemState, "Executing"), (ToolMode, "Manual")], State::Producing),
            (&[(ItemState, "Executing"), (ToolMode, "Manual"), (ProgramState, "Running")], State::Producing),
            (&[(ItemState, "Executing"), (ToolMode, "Manual"), (ProgramState, "Ended")], State::Setup),
            (&[(ItemState, "NotExecuting"), (ProgramState, "Interrupted")], State::Held),
            (&[(ItemState, "NotExecuting"), (ProgramState, "Aborted")], State::Idle),
            (&[(ItemState, "NotExecuting")], State::Idle),
            (&[(ProgramState, "bad"), (ToolMode, "Setup")], State::Unknown),
            (&[(ProgramState, "Ended"), (ToolMode, "Setup")], State::Setup),
            (&[(ProgramState, "Running"), (ToolMode, "Automatic")], State::Producing),
            (&[(ProgramState, "Running"), (ToolMode, "Manual")], State::Setup),
            (&[(ProgramState, "Interrupted")], State::Held),
            (&[(ProgramState, "Initializing")], State::Idle),
        ];
        for (values, state) in cases {
            let values = values.iter().map(|(signal, name)| {
                let value = if *name == "bad" { Value::Bad } else { text(name) };
                (*signal, Facet::Text, value)
            });
            assert_eq!(
                state_of(&values.clone().collect::<Vec<_>>()),
                *state,
                "{:?}",
                values.collect::<Vec<_>>()
            );
        }
    }

    #[test]
    fn a_states_node_wins_over_its_number_and_that_over_its_text() {
        let executing = Value::Node(MACHINERY.to_owned(), 5006);
        let german = (ItemState, Facet::Text, text("In Bearbeitung"));
        assert_eq!(state_of(&[(ItemState, Facet::Id, executing.clone()), german.clone()]), State::Producing);
        assert_eq!(state_of(std::slice::from_ref(&german)), State::Unknown);
        let number = (ItemState, Facet::Value, Value::Number(1.0));
        assert_eq!(state_of(&[number.clone(), german.clone()]), State::Blocked);
        assert_eq!(state_of(&[(ItemState, Facet::Id, executing), number.clone()]), State::Producing);
        // A vendor's own state node is no state that is known; its number is.
        let own = (ItemState, Facet::Id, Value::Node("urn:vendor".to_owned(), 5006));
        assert_eq!(state_of(&[own, number]), State::Blocked);
    }

    #[test]
    fn a_vendors_state_is_what_the_mapping_says_and_nothing_else_decides() {
        let states = [("2", "producing"), ("AUS", "off")];
        let states = states.map(|(value, state)| (value.to_owned(), state.to_owned())).into();
        let variables = [(Signal::State, Facet::Value), (ItemState, Facet::Text)];
        let mut signals = Signals::new(variables, Some(states));
        assert_eq!(signals.state(), State::Unknown);
        signals.take(ItemState, Facet::Text, text("Executing"));
        for (value, state) in [
            (Value::Number(2.0), State::Producing),
            (text("AUS"), State::Off),
            (Value::Number(3.0), State::Unknown),
            (Value::Bad, State::Unknown),
        ] {
            signals.take(Signal::State, Facet::Value, value);
            assert_eq!(signals.state(), state);
        }
    }

    #[test]
    fn a_program_is_completed_when_it_ran_and_ended() {
        let mut signals = Signals::new([(ProgramState, Facet::Value)], None);
        let mut tell = |number: f64| signals.take(ProgramState, Facet::Value, Value::Number(number));
        assert_eq!(tell(2.0), None);
        assert_eq!(tell(1.0), None);
        assert_eq!(tell(2.0), Some(Observation::Completed));
        assert_eq!(tell(1.0), None);
        assert_eq!(tell(4.0), None);
    }

    #[test]
    fn a_value_that_is_mapped_to_unknown_is_a_fault() {
        let states =
            [("1", "idle"), ("9", "unknown")].map(|(value, state)| (value.to_owned(), state.to_owned()));
        let mut signals = Signals::new([(Signal::State, Facet::Value)], Some(states.into()));
        signals.take(Signal::State, Facet::Value, Value::Number(1.0));
        assert_eq!(signals.why_unknown(), None);
        signals.take(Signal::State, Facet::Value, Value::Number(9.0));
        assert_eq!(signals.why_unknown(), Some(Fault::mapped_to_unknown("state")));
    }
}
