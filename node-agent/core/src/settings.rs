//! Validation of the settings that protocols share.

use crate::event::{Power, Time};
use crate::fault::Fault;
use crate::history::Rules;
use crate::identity::{Identity, Password};
use crate::mapping::{STATES, SignalFile, SignalTable, state_named};
use millpool_messages::{Message, msg};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::Path;

/// One thing that is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The field, e.g. `agent[2].machine[0].adapter`.
    pub field: String,
    /// The configured value.
    pub value: String,
    /// The accepted values.
    pub accepted: String,
}

impl std::fmt::Display for Problem {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} = {}: expected {}", self.field, self.value, self.accepted)
    }
}

/// The problems found so far.
#[derive(Default)]
pub struct Problems(pub Vec<Problem>);

impl Problems {
    /// Records a problem, and returns `None` for use with `?`.
    pub fn wrong<T>(&mut self, field: &str, value: impl std::fmt::Debug, accepted: &str) -> Option<T> {
        let value = format!("{value:?}");
        self.0.push(Problem { field: field.to_owned(), value, accepted: accepted.to_owned() });
        None
    }

    /// Runs a validation, and returns its result or its problems as text.
    pub fn checked<T>(validate: impl FnOnce(&mut Self) -> Option<T>) -> Result<T, String> {
        let mut problems = Self::default();
        let valid = validate(&mut problems).filter(|_| problems.0.is_empty());
        valid.ok_or_else(|| problems.0.iter().map(Problem::to_string).collect::<Vec<_>>().join("; "))
    }

    /// Checks a registry id.
    pub fn name(&mut self, field: &str, name: &str) -> Option<String> {
        let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if (1..=40).contains(&name.len()) && name.chars().all(plain) {
            return Some(name.to_owned());
        }
        self.wrong(field, name, "1 to 40 lower-case letters, digits and dashes")
    }

    /// Checks that a value is in an inclusive range.
    pub fn within<T: PartialOrd + std::fmt::Debug + Copy>(
        &mut self,
        field: &str,
        value: T,
        low: T,
        high: T,
    ) -> T {
        if !(low..=high).contains(&value) {
            self.wrong::<()>(field, value, &format!("{low:?} to {high:?}"));
        }
        value
    }

    /// Reads the file that a setting names.
    pub fn file(&mut self, field: &str, path: &Path) -> Option<Vec<u8>> {
        match millpool_files::read(path) {
            Ok(bytes) => Some(bytes),
            Err(error) => self.wrong(field, path, &format!("a file that can be read ({error})")),
        }
    }
}

/// Checks `user` and `password_file`. `readable` names an unencrypted transport, over which no password is sent.
pub fn identity(
    field: &str,
    user: Option<&str>,
    password_file: Option<&Path>,
    readable: Option<&str>,
    problems: &mut Problems,
) -> Option<Identity> {
    match (user, password_file, readable) {
        (None, None, _) => Some(Identity::Anonymous),
        (Some(user), _, Some(readable)) => {
            let accepted =
                format!("no user with {readable}: the password would cross the network unencrypted");
            problems.wrong(&format!("{field}.user"), user, &accepted)
        }
        (Some(user), Some(path), None) => {
            let bytes = problems.file(&format!("{field}.password_file"), path)?;
            let password = Password::new(String::from_utf8_lossy(&bytes).trim());
            Some(Identity::User { name: user.to_owned(), password })
        }
        _ => problems.wrong(&format!("{field}.user"), user, "both user and password_file, or neither"),
    }
}

/// Checks `progress_s`, `down_after_s` and `follow_dispatch`.
pub fn rules(
    field: &str,
    [progress_s, down_after_s]: [Option<u32>; 2],
    follow_dispatch: Option<bool>,
    power: Option<Power>,
    problems: &mut Problems,
) -> Rules {
    let default = Rules::default();
    let mut seconds = |name: &str, value: Option<u32>, default: u32| {
        problems.within(&format!("{field}.{name}"), value.unwrap_or(default), 1, 86_400)
    };
    Rules {
        follow_dispatch: follow_dispatch.unwrap_or(default.follow_dispatch),
        progress_s: seconds("progress_s", progress_s, default.progress_s),
        down_after_s: seconds("down_after_s", down_after_s, default.down_after_s),
        power,
    }
}

/// Checks `time`.
pub fn time(field: &str, own: Option<&str>, problems: &mut Problems) -> Option<Time> {
    match own {
        None | Some("source") => Some(Time::Source),
        Some("arrival") => Some(Time::Arrival),
        Some(other) => problems.wrong(&format!("{field}.time"), other, "source or arrival"),
    }
}

/// Checks the names in `signals` against those that the protocol knows.
pub fn signals<S: Copy + Ord>(
    field: &str,
    mapped: &BTreeMap<String, SignalFile>,
    known: &[(S, &str)],
    problems: &mut Problems,
) -> BTreeMap<S, SignalTable> {
    let mut signals = BTreeMap::new();
    for (name, signal) in mapped {
        match known.iter().find(|(_, named)| named == name) {
            Some((kind, _)) => {
                signals.insert(*kind, SignalTable::from(signal.clone()));
            }
            None => {
                let names: Vec<_> = known.iter().map(|(_, name)| *name).collect();
                let accepted = format!("one of {}", names.join(", "));
                problems.wrong::<()>(&format!("{field}.signals.{name}"), name, &accepted);
            }
        }
    }
    signals
}

/// Checks that `signals.state.values` names machine states.
pub fn states(field: &str, state: Option<&SignalTable>, problems: &mut Problems) {
    let Some(table) = state else { return };
    let field = format!("{field}.signals.state.values");
    if table.values.is_empty() {
        problems.wrong::<()>(
            &field,
            "none",
            "a state for each value of the source, e.g. { \"2\" = \"producing\" }",
        );
    }
    for (value, state) in &table.values {
        if state_named(state).is_none() {
            let names: Vec<_> = STATES.iter().map(|(name, _)| *name).collect();
            problems.wrong::<()>(&format!("{field}.{value}"), state, &format!("one of {}", names.join(", ")));
        }
    }
}

/// `[agent.machine.power]`
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PowerFile {
    /// On, doing nothing, W.
    pub idle_w: u32,
    /// Being set up, W.
    pub setup_w: u32,
    /// Cutting, W.
    pub cutting_w: u32,
}

/// One fault for each key of a signal that is set although the protocol does not use it there. These are faults, not
/// errors, so that existing files keep working.
pub fn ignored(
    signal: &str,
    table: &SignalTable,
    [uses_values, uses_scale, uses_unit]: [bool; 3],
) -> Vec<Fault> {
    let keys = [
        (
            !table.values.is_empty() && !uses_values,
            "values",
            msg!("agent-ignored-values", "this signal does not support values, or not these translations"),
        ),
        (
            table.scale != 1.0 && !uses_scale,
            "scale",
            msg!("agent-ignored-scale", "this signal is not a number"),
        ),
        (
            table.unit.is_some() && !uses_unit,
            "unit",
            msg!("agent-ignored-unit", "a plain MQTT topic carries no unit to check"),
        ),
    ];
    let fault = |(_, key, why): (bool, &str, Message)| {
        Fault::new(
            "setting_ignored",
            msg!("agent-ignored", "signals.{signal}.{key} has no effect: {why}", signal, key, why),
            msg!("agent-ignored-remedy", "remove or correct it"),
        )
    };
    keys.into_iter().filter(|(is_ignored, ..)| *is_ignored).map(fault).collect()
}
