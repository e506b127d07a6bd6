//! Presets: ready-made signals and rules for one family of controls.

use crate::mapping::SignalFile;
use crate::settings::Problems;
use crate::state_rules::{PROGRAM_END, RuleSetting, is_optional};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The settings that a preset can supply.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Sources {
    /// The source of each signal.
    pub signals: BTreeMap<String, SignalFile>,
    /// The source of each input of the rules.
    pub inputs: BTreeMap<String, SignalFile>,
    /// Ordered rules that give the state.
    pub rules: Vec<RuleSetting>,
}

impl Sources {
    /// Adds the preset `name`, one of the `presets` with their TOML texts. The machine's own settings take precedence, and
    /// an empty source removes one of the preset's signals or inputs.
    pub fn with_preset(
        self,
        field: &str,
        name: Option<&str>,
        presets: &[(&str, &str)],
        problems: &mut Problems,
    ) -> Option<Self> {
        let Some(name) = name else { return Some(self) };
        let text = presets.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
        let Some(mut merged) = text.and_then(|(_, text)| toml::from_str::<Self>(text).ok()) else {
            let names: Vec<_> = presets.iter().map(|(name, _)| *name).collect();
            return problems.wrong(&format!("{field}.preset"), name, &names.join(" or "));
        };
        let has_state = self.signals.contains_key("state");
        if has_state {
            merged.inputs.clear();
        }
        if has_state || !self.rules.is_empty() {
            let is_used = |name: &str| name == PROGRAM_END || self.rules.iter().any(|rule| rule.tests(name));
            merged.inputs.retain(|name, _| is_used(name) || !is_optional(name, &merged.rules));
            merged.rules = self.rules;
        }
        merged.inputs.extend(self.inputs);
        merged.signals.extend(self.signals);

        let removed = SignalFile::Source(String::new());
        merged.signals.retain(|_, signal| *signal != removed);
        for (name, _) in merged.inputs.iter().filter(|(_, input)| **input == removed) {
            if is_optional(name, &merged.rules) {
                merged.rules.retain(|rule| !rule.tests(name));
            }
        }
        merged.inputs.retain(|_, input| *input != removed);
        Some(merged)
    }
}
