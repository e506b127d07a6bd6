//! Detection of settings that have no effect. They are faults, not errors, so that existing files keep working.

use crate::adapter::mapping::SignalTable;
use crate::adapter::sparkplug;
use crate::agent::{Adapter, Machine};
use crate::fault::Fault;

const NUMBERS: [&str; 4] = ["part_count", "load", "power", "energy"];

/// One fault for each setting of a machine that has no effect.
pub fn settings(machine: &Machine) -> Vec<Fault> {
    let mut faults = Vec::new();
    let mut check = |signal: &str, table: &SignalTable, uses_values: bool, uses_unit: bool| {
        let mut ignored = |key: &str, why: &str| {
            faults.push(Fault::new(
                "setting_ignored",
                format!("signals.{signal}.{key} has no effect: {why}"),
                "remove or correct it",
            ));
        };
        if !table.values.is_empty() && !uses_values {
            ignored("values", "this signal does not support values, or not these translations");
        }
        // OPC UA scales every number that it reads.
        if table.scale != 1.0 && !NUMBERS.contains(&signal) && !matches!(machine.adapter, Adapter::Opcua(_)) {
            ignored("scale", "this signal is not a number");
        }
        if table.unit.is_some() && !uses_unit {
            ignored("unit", "a plain MQTT topic carries no unit to check");
        }
    };
    match &machine.adapter {
        Adapter::Mtconnect(options) | Adapter::SecuredMtconnect(options, _) => {
            for (signal, table) in &options.signals {
                check(signal.name(), table, table.values.values().all(|word| signal.accepts(word)), true);
            }
        }
        Adapter::Opcua(options) => {
            for (signal, table) in &options.machine.signals {
                check(signal.name(), table, ["state", "door"].contains(&signal.name()), true);
            }
        }
        Adapter::Sparkplug(options) | Adapter::Gateway(options, _) => {
            for (signal, table) in &options.machine.signals {
                check(signal.name(), table, signal.name() == "state", sparkplug::topic(table).is_none());
            }
        }
        Adapter::Simulated(_) | Adapter::Manual(_) => {}
    }
    faults
}
