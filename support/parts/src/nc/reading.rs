//! The user's choices of how to read a program.

use super::report::{Dialect, MachineKind};
use crate::input::excerpt;
use millpool_messages::{Message, msg};
use serde::{Deserialize, Serialize};

/// The unit of a program's coordinates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unit {
    /// Millimetres, until the program states a unit.
    Millimetre,
    /// Inches, until the program states a unit.
    Inch,
    /// A coordinate without a decimal point counts micrometres, or under G20 ten-thousandths of an inch.
    Micrometre,
}

/// How to read a program. Whatever is not given is guessed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reading {
    /// The family of the control.
    pub dialect: Option<Dialect>,
    /// The kind of machine.
    pub machine: Option<MachineKind>,
    /// The unit of the coordinates.
    pub unit: Option<Unit>,
}

const CONTROLS: &[(&str, Dialect)] = &[
    ("fanuc", Dialect::Iso),
    ("gsk", Dialect::Gsk),
    ("huazhong", Dialect::Huazhong),
    ("linuxcnc", Dialect::LinuxCnc),
    ("siemens", Dialect::Siemens),
    ("heidenhain", Dialect::Heidenhain),
];
const MACHINES: &[(&str, MachineKind)] = &[("mill", MachineKind::Mill), ("lathe", MachineKind::Lathe)];
const UNITS: &[(&str, Unit)] = &[("mm", Unit::Millimetre), ("inch", Unit::Inch), ("um", Unit::Micrometre)];

impl Reading {
    /// Parses the names that the HTTP API uses. An empty name is no choice.
    pub fn parse(control: &str, machine: &str, unit: &str) -> Result<Self, Message> {
        Ok(Reading {
            dialect: choice("control", control, CONTROLS)?,
            machine: choice("machine", machine, MACHINES)?,
            unit: choice("unit", unit, UNITS)?,
        })
    }
}

fn choice<T: Copy>(field: &str, value: &str, choices: &[(&str, T)]) -> Result<Option<T>, Message> {
    let found = choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(value));
    if found.is_some() || value.is_empty() {
        return Ok(found.map(|(_, chosen)| *chosen));
    }
    let accepted = choices.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
    let value = excerpt(value.as_bytes());
    Err(msg!("inspect-choice", "{field} is '{value}'; accepted: {accepted}", field, value, accepted))
}
