//! Ordered rules that derive a machine's state from several inputs, such as the lamps of a stack light. No I/O.
//!
//! The first rule whose conditions all hold gives the state. If an unreadable input leaves a rule undecided before one has
//! matched, the state is unknown. An input that goes to zero keeps its value for the hold time, so a blinking lamp is on.
//!
//! The input `program_end` needs no rule: each rise is a program end.

use crate::alarms::Blockage;
use crate::fault::Fault;
use crate::mapping::{STATES, SignalFile, SignalTable, inversion, number, state_named};
use crate::settings::Problems;
use crate::text::cut;
use millpool_messages::msg;
use millpool_proto::v1::MachineState;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum inputs of one machine.
const INPUTS_MAX: usize = 32;
/// Maximum rules of one machine.
const RULES_MAX: usize = 64;
/// The condition that matches an input while it alternates within the hold time.
const BLINKING: &str = "blinking";
/// The input that signals the end of a program, such as M30.
pub(crate) const PROGRAM_END: &str = "program_end";

/// One entry of `rules`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RuleSetting {
    /// The required value of each input. A rule without conditions always matches.
    #[serde(default)]
    when: BTreeMap<String, toml::Value>,
    state: String,
    /// The rule is skipped on a control that has never given a value for one of its inputs.
    #[serde(default)]
    optional: bool,
}

impl RuleSetting {
    pub(crate) fn tests(&self, input: &str) -> bool {
        self.when.contains_key(input)
    }
}

/// Whether these rules work on a control that lacks the input.
pub(crate) fn is_optional(input: &str, rules: &[RuleSetting]) -> bool {
    let mut testing = rules.iter().filter(|rule| rule.tests(input)).peekable();
    (input == PROGRAM_END || testing.peek().is_some()) && testing.all(|rule| rule.optional)
}

/// What a rule requires of one input.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Condition {
    #[serde(skip)]
    Equals(String),
    /// The input is a JSON list that has one of these members.
    Contains(Vec<String>),
}

#[derive(Clone, Debug)]
struct Rule {
    /// Input positions with their required values.
    when: Vec<(usize, Condition)>,
    state: MachineState,
}

#[derive(Clone, Debug, Default)]
struct Input {
    /// The value that rules see; `None` while it is unreadable.
    value: Option<String>,
    /// The zero that replaces `value` when the hold time ends.
    held_off: Option<String>,
    is_blinking: bool,
    /// The end of the hold time after the last edge.
    settles_ms: Option<i64>,
}

/// A value as a number. Gateways also write a lamp as `ON` and `OFF`.
fn level(value: &str) -> Option<f64> {
    match value.trim().to_ascii_lowercase().as_str() {
        "on" => Some(1.0),
        "off" => Some(0.0),
        other => number(other),
    }
}

impl Input {
    fn set(&mut self, value: Option<String>, settles_ms: i64) {
        let is_on = |value: &Option<String>| value.as_deref().map(|value| level(value) != Some(0.0));
        match (is_on(&self.value), is_on(&value), self.held_off.is_some()) {
            (Some(true), Some(false), true) => {}
            (Some(true), Some(false), false) => (self.held_off, self.settles_ms) = (value, Some(settles_ms)),
            (Some(true), Some(true), true) => {
                *self = Self { value, held_off: None, is_blinking: true, settles_ms: Some(settles_ms) }
            }
            (Some(true), Some(true), false) => self.value = value,
            _ => *self = Self { value, ..Self::default() },
        }
    }

    fn settle(&mut self, now_ms: i64) {
        if self.settles_ms.is_some_and(|at_ms| at_ms <= now_ms) {
            *self = Self { value: self.held_off.take().or(self.value.take()), ..Self::default() };
        }
    }

    /// `None` if the input is unreadable, or is text such as `ERROR` where the rule expects a number.
    fn matches(&self, condition: &Condition) -> Option<bool> {
        let value = self.value.as_deref()?;
        let wanted = match condition {
            Condition::Equals(wanted) => wanted,
            Condition::Contains(wanted) => {
                let members: Vec<serde_json::Value> = serde_json::from_str(value).ok()?;
                return Some(
                    members.iter().filter_map(crate::json::text).any(|member| wanted.contains(&member)),
                );
            }
        };
        Some(match level(wanted) {
            Some(wanted) => level(value)? == wanted,
            None if wanted == BLINKING => self.is_blinking || value == BLINKING,
            None => value == wanted,
        })
    }
}

/// A machine's rules with the present values of their inputs. Without rules, the protocol's own state applies.
#[derive(Clone, Debug, Default)]
pub struct StateRules {
    sources: Vec<(String, SignalTable)>,
    rules: Vec<Rule>,
    hold_ms: i64,
    inputs: Vec<Input>,
    /// Optional inputs that have had no value since the agent started.
    absent: BTreeSet<usize>,
    /// Whether `program_end` was on when it was last looked at.
    was_at_end: Option<bool>,
    /// Changes that have not been applied, in order of time: time, input, value.
    pending: std::collections::VecDeque<(i64, usize, Option<String>)>,
}

impl StateRules {
    /// Validates `inputs`, `rules` and `hold_ms` of the table at `field`, whose `signals` must then have no `state`.
    pub fn configure(
        field: &str,
        (inputs, rules, hold_ms): (&BTreeMap<String, SignalFile>, &[RuleSetting], u32),
        signals: &BTreeMap<String, SignalFile>,
        problems: &mut Problems,
    ) -> Option<Self> {
        if inputs.is_empty() && rules.is_empty() && hold_ms == 0 {
            return Some(Self::default());
        }
        for (key, count, max) in [("inputs", inputs.len(), INPUTS_MAX), ("rules", rules.len(), RULES_MAX)] {
            if !(1..=max).contains(&count) {
                let accepted = format!("1 to {max} entries; inputs and rules are used together");
                return problems.wrong(&format!("{field}.{key}"), count, &accepted);
            }
        }
        if signals.contains_key("state") {
            problems.wrong::<()>(
                &format!("{field}.signals.state"),
                "a signal",
                "signals.state or rules, not both",
            );
        }
        let mut own = Self {
            sources: inputs.iter().map(|(name, source)| (name.clone(), source.clone().into())).collect(),
            hold_ms: problems.within(&format!("{field}.hold_ms"), hold_ms, 0, 60_000).into(),
            inputs: vec![Input::default(); inputs.len()],
            absent: (0..)
                .zip(inputs.keys())
                .filter(|(_, name)| is_optional(name, rules))
                .map(|(at, _)| at)
                .collect(),
            ..Self::default()
        };
        for (name, table) in &own.sources {
            if table.scale != 1.0
                || table.unit.is_some()
                || !(table.values.is_empty() || table.values == inversion())
            {
                problems.wrong::<()>(
                    &format!("{field}.inputs.{name}"),
                    &table.source,
                    "a source without scale, unit or values",
                );
            }
        }
        for (at, rule) in rules.iter().enumerate() {
            let field = format!("{field}.rules[{at}]");
            if rule.when.is_empty() && at + 1 < rules.len() {
                problems.wrong::<()>(
                    &format!("{field}.when"),
                    "none",
                    "a condition, or this rule in the last place",
                );
            }
            own.rules.extend(own.rule(&field, rule, problems));
        }
        (own.rules.len() == rules.len()).then_some(own)
    }

    fn rule(&self, field: &str, rule: &RuleSetting, problems: &mut Problems) -> Option<Rule> {
        let mut when = Vec::new();
        for (name, wanted) in &rule.when {
            let field = format!("{field}.when.{name}");
            let names: Vec<_> = self.sources.iter().map(|(name, _)| name.as_str()).collect();
            let Some(input) = names.iter().position(|own| own == name) else {
                return problems.wrong(&field, name, &format!("one of the inputs {}", names.join(", ")));
            };
            when.push((
                input,
                match wanted {
                    toml::Value::String(text) if text == BLINKING && self.hold_ms == 0 => {
                        problems.wrong(&field, text, "a hold_ms that is longer than one blink, e.g. 1500")?
                    }
                    toml::Value::String(text) => Condition::Equals(text.clone()),
                    toml::Value::Boolean(_) | toml::Value::Integer(_) | toml::Value::Float(_) => {
                        Condition::Equals(wanted.to_string())
                    }
                    other => other.clone().try_into().ok().or_else(|| {
                        let accepted = "true, false, a number or a text, or { contains = [TEXT, ...] }";
                        problems.wrong(&field, other.to_string(), accepted)
                    })?,
                },
            ));
        }
        let state = state_named(&rule.state).or_else(|| {
            let accepted = format!("one of {}", STATES.map(|(name, _)| name).join(", "));
            problems.wrong(&format!("{field}.state"), &rule.state, &accepted)
        })?;
        Some(Rule { when, state })
    }

    /// Whether the machine has no rules.
    pub fn is_empty(&self) -> bool {
        self.rules.is_empty()
    }

    /// Each input's name and source. Other methods identify an input by its position here.
    pub fn sources(&self) -> &[(String, SignalTable)] {
        &self.sources
    }

    /// Whether the control may lack the input with this name.
    pub fn may_lack(&self, name: &str) -> bool {
        self.absent.iter().any(|input| self.sources[*input].0 == name)
    }

    /// Whether a program has ended since the last call.
    pub(crate) fn take_program_end(&mut self) -> bool {
        let Some(input) = self.sources.iter().position(|(name, _)| name == PROGRAM_END) else { return false };
        let is_at_end = self.inputs[input].value.as_deref().and_then(level).map(|level| level != 0.0);
        let was_at_end = std::mem::replace(&mut self.was_at_end, is_at_end);
        was_at_end == Some(false) && is_at_end == Some(true)
    }

    /// Makes every input unreadable, as after an outage.
    pub fn forget(&mut self) {
        self.inputs.fill(Input::default());
        self.pending.clear();
    }

    /// Sets an input from a snapshot, without a hold time. `None` is unreadable.
    pub fn preset(&mut self, input: usize, value: Option<String>) {
        let value = self.with_polarity(input, value);
        if value.is_some() {
            self.absent.remove(&input);
        }
        if let Some(input) = self.inputs.get_mut(input) {
            *input = Input { value, ..Input::default() };
        }
    }

    /// Queues an input's value for the next [`crate::derive::Batch`]. `None` is unreadable.
    pub fn push(&mut self, input: usize, at_ms: i64, value: Option<String>) {
        if input < self.inputs.len() {
            let value = self.with_polarity(input, value);
            let place = self.pending.partition_point(|(queued_ms, ..)| *queued_ms <= at_ms);
            self.pending.insert(place, (at_ms, input, value));
        }
    }

    /// Applies `invert`, the only `values` that an input can have.
    fn with_polarity(&self, input: usize, value: Option<String>) -> Option<String> {
        if self.sources.get(input)?.1.values.is_empty() {
            return value;
        }
        Some(u8::from(level(&value?)? == 0.0).to_string())
    }

    /// Keeps running hold times from ending before `until_ms`, because a flash may have been missed.
    pub(crate) fn hold_until(&mut self, until_ms: i64) {
        for settles_ms in self.inputs.iter_mut().filter_map(|input| input.settles_ms.as_mut()) {
            *settles_ms = until_ms.max(*settles_ms);
        }
    }

    /// A warning if the rules take 0 for a lit lamp, so that the hold time would keep the dark phase of a blink.
    pub fn polarity_warning(&self) -> Option<Fault> {
        let conditions = self.rules.iter().flat_map(|rule| &rule.when);
        let levels = conditions.filter_map(|(_, condition)| match condition {
            Condition::Equals(wanted) => level(wanted),
            Condition::Contains(_) => None,
        });
        let mut levels = levels.peekable();
        let is_active_low = levels.peek().is_some() && levels.all(|level| level == 0.0);
        (self.hold_ms > 0 && is_active_low).then(|| {
            Fault::new(
                "setting_suspect",
                msg!("agent-active-low", "the rules test only for false, so hold_ms hides a blinking lamp"),
                msg!(
                    "agent-active-low-remedy",
                    "if a lit lamp reads 0, set invert = true on its input and test for true"
                ),
            )
        })
    }

    /// When the next queued value or end of a hold time is due.
    pub(crate) fn next_change_ms(&self) -> Option<i64> {
        let settling = self.inputs.iter().filter_map(|input| input.settles_ms);
        settling.chain(self.pending.front().map(|(at_ms, ..)| *at_ms)).min()
    }

    /// Keeps a clock that was set back from prolonging a hold time.
    pub(crate) fn limit_times(&mut self, now_ms: i64) {
        for settles_ms in self.inputs.iter_mut().filter_map(|input| input.settles_ms.as_mut()) {
            *settles_ms = now_ms.saturating_add(self.hold_ms).min(*settles_ms);
        }
    }

    /// Applies every change up to a time.
    pub(crate) fn advance(&mut self, until_ms: i64) {
        let due = self.pending.partition_point(|(at_ms, ..)| *at_ms <= until_ms);
        for (at_ms, input, value) in self.pending.drain(..due) {
            if value.is_some() {
                self.absent.remove(&input);
            }
            self.inputs[input].settle(at_ms);
            self.inputs[input].set(value, at_ms.saturating_add(self.hold_ms));
        }
        self.inputs.iter_mut().for_each(|input| input.settle(until_ms));
    }

    /// The state by the rules; `None` if there are no rules.
    pub(crate) fn state(&self) -> Option<MachineState> {
        let first = self.matching().next();
        (!self.is_empty()).then(|| first.map_or(MachineState::Unknown, |(_, state)| state))
    }

    /// The inputs that make the state blocked, and the state by the other rules. A last rule that
    /// says blocked without a condition gives no other state.
    pub(crate) fn blockage(&self) -> Blockage {
        let describe = |(input, _): &(usize, Condition)| {
            let value = self.inputs[*input].value.as_deref().unwrap_or_default();
            format!("inputs.{} = {}", self.sources[*input].0, cut(value, 40))
        };

        let mut alarms = Vec::new();
        for (rule, state) in self.matching() {
            match state {
                MachineState::Blocked if !rule.when.is_empty() => {
                    alarms.extend(rule.when.iter().map(describe))
                }
                MachineState::Blocked if !alarms.is_empty() => break,
                otherwise => return Blockage::new(alarms, otherwise),
            }
        }
        Blockage::new(alarms, MachineState::Unknown)
    }

    /// The rules that may hold, in order. One that is undecided gives the state unknown.
    fn matching(&self) -> impl Iterator<Item = (&Rule, MachineState)> {
        let is_usable = |rule: &&Rule| rule.when.iter().all(|(input, _)| !self.absent.contains(input));

        self.rules.iter().filter(is_usable).filter_map(|rule| {
            let verdicts = || rule.when.iter().map(|(input, wanted)| self.inputs[*input].matches(wanted));
            if verdicts().any(|verdict| verdict == Some(false)) {
                return None;
            }

            let is_decided = verdicts().all(|verdict| verdict.is_some());
            Some((rule, if is_decided { rule.state } else { MachineState::Unknown }))
        })
    }

    /// One fault for each unreadable input, or one if the inputs give no state.
    pub fn faults(&self) -> Vec<Fault> {
        let inputs =
            || self.sources.iter().zip(&self.inputs).map(|((name, _), input)| (name, input.value.as_deref()));
        let unreadable = inputs().filter(|(name, value)| value.is_none() && !self.may_lack(name));
        let mut faults: Vec<_> =
            unreadable.map(|(name, _)| Fault::unreadable(&format!("inputs.{name}"))).collect();
        if faults.is_empty() && self.state() == Some(MachineState::Unknown) {
            let values: Vec<_> = inputs()
                .map(|(name, value)| format!("{name} = {}", cut(value.unwrap_or_default(), 40)))
                .collect();
            faults.push(Fault::new(
                "unmapped_value",
                msg!("agent-no-rule", "no rule gives a state for {values}", values = values.join(", ")),
                msg!("agent-no-rule-remedy", "add a rule for these values, or a last rule without `when`"),
            ));
        }
        faults
    }
}
