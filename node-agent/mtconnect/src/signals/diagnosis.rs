//! Fault diagnosis for MTConnect signals.

use super::{DataItem, Fault, MachineState, Mapping, Signal, Signals};
use millpool_messages::msg;

/// The fault of an item whose unit or representation cannot be read.
pub(super) fn unread(signal: Signal, item: &DataItem) -> Fault {
    let is_set = matches!(item.representation.as_str(), "DATA_SET" | "TABLE");
    let form = if is_set { &item.representation } else { item.units.as_deref().unwrap_or_default() };
    let name = signal.name();
    Fault::new(
        "signal_not_read",
        msg!(
            "agent-item-unread",
            "{name} is not read, because the item {item:?} is reported in {form}",
            name,
            item = item.id,
            form
        ),
        msg!(
            "agent-item-unread-remedy",
            "map signals.{name} to an item with one value, with a `scale` for its unit; or \
             set ignore = [\"{name}\"]",
            name
        ),
    )
}

impl Signals {
    /// Faults in the mapping and in the current values.
    pub(crate) fn diagnose(&self, mapping: &Mapping) -> Vec<Fault> {
        let mut faults = mapping.unread.clone();
        if self.is_availability_unfed() {
            faults.push(Fault::new(
                "availability_not_updated",
                msg!(
                    "agent-availability",
                    "availability has always been UNAVAILABLE although execution changes, so it is \
                     disregarded"
                ),
                msg!(
                    "agent-availability-remedy",
                    "have the machine's adapter report availability, or set ignore = [\"availability\"]"
                ),
            ));
        }
        for (signal, name) in Signal::NAMED {
            let Some(value) = self.value(signal) else {
                if self.has(signal) && mapping.required.contains(&signal) {
                    faults.push(Fault::unreadable(&format!("signals.{name}")));
                }
                continue;
            };
            if signal.is_number() && self.number(signal).is_none() {
                faults.push(Fault::not_a_number(name, value));
            } else if !signal.words().is_empty() && !signal.accepts(value) {
                faults.push(Fault::unmapped(name, value));
            }
        }
        faults
    }

    /// The fault for a state that is unknown because a signal is UNAVAILABLE.
    pub(crate) fn unreadable_state(&self) -> Option<Fault> {
        let lacks = |signal: &Signal| self.has(*signal) && self.value(*signal).is_none();
        let signal = [Signal::Execution, Signal::Availability, Signal::Mode].into_iter().find(lacks)?;
        (self.state() == MachineState::Unknown)
            .then(|| Fault::unreadable(&format!("signals.{}", signal.name())))
    }

    /// The signal that keeps the state unknown while others have values. A machine that is off has none.
    pub(crate) fn why_unknown(&self) -> Option<Fault> {
        if self.value(Signal::Execution) == Some("unknown") {
            return Some(Fault::mapped_to_unknown(Signal::Execution.name()));
        }
        let is_live = Signal::NAMED
            .iter()
            .any(|(signal, _)| *signal != Signal::Availability && self.value(*signal).is_some());
        let lacks = |signal: &Signal| match signal {
            Signal::Availability => self.has(*signal) && !self.is_availability_unfed(),
            Signal::Mode => self.has_mode && matches!(self.value(Signal::Execution), Some("ACTIVE" | "WAIT")),
            _ => true,
        } && self.value(*signal).is_none();
        let signal = [Signal::Availability, Signal::Execution, Signal::Mode]
            .into_iter()
            .find(lacks)
            .filter(|_| is_live)?;
        let name = signal.name();
        let remedy = match signal {
            Signal::Execution => msg!(
                "agent-execution-remedy",
                "check the machine's adapter, or map signals.execution to an item that it updates"
            ),
            _ => msg!(
                "agent-unavailable-remedy",
                "check the machine's adapter, or set ignore = [\"{name}\"]",
                name
            ),
        };
        Some(Fault::new(
            "state_unknown",
            msg!("agent-unavailable", "other items have values, but {name} is UNAVAILABLE", name),
            remedy,
        ))
    }
}
