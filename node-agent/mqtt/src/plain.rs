//! Decoding of messages on plain topics, for one machine. No I/O.

use crate::host::Seen;
use crate::json;
use crate::options::{Selection, field, topic};
use crate::signals::{Signal, Value};
use crate::watch::Watch;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::mapping::SignalTable;
use millpool_agent_core::text::cut;
use millpool_messages::msg;
use serde_json::Value as Json;
use std::collections::BTreeMap;

/// A message on a plain topic.
pub(crate) struct Message<'a> {
    topic: &'a str,
    payload: &'a [u8],
    document: Result<Json, serde_json::Error>,
}

/// The values that a message has for one machine.
#[derive(Default)]
pub(crate) struct Values {
    pub signals: Vec<Seen>,
    pub inputs: Vec<(usize, Value)>,
    /// The message has an error field, or is not JSON.
    looks_failed: bool,
}

impl Values {
    /// Whether the message only reports errors, which is no sign of life.
    pub(crate) fn are_all_bad(&self) -> bool {
        let mut values =
            self.signals.iter().map(|seen| &seen.value).chain(self.inputs.iter().map(|(_, value)| value));
        (self.looks_failed || values.clone().next().is_some()) && values.all(|value| *value == Value::Bad)
    }
}

impl<'a> Message<'a> {
    pub fn new(topic: &'a str, payload: &'a [u8]) -> Self {
        Self { topic, payload, document: json::parse(payload) }
    }

    fn values(&self, selector: &str) -> Vec<Value> {
        self.document.as_ref().map(|document| json::values(document, selector)).unwrap_or_default()
    }

    /// Whether every match of a field has a value; `None` if the message lacks the field.
    fn has(&self, (selector, wanted): (&String, &String)) -> Option<bool> {
        let mut found = json::select_all(self.document.as_ref().ok()?, selector).peekable();
        found.peek()?;
        Some(found.all(|value| json::value(value).text().is_some_and(|value| value == *wanted)))
    }

    /// The machine's values; `None` if the message is for another machine. Missing fields are noted in `watch`.
    pub fn decode(
        &self,
        signals: &BTreeMap<Signal, SignalTable>,
        selection: &Selection,
        watch: &mut Watch,
    ) -> Option<Values> {
        if !selection.filter.iter().all(|condition| self.has(condition) == Some(true)) {
            return None;
        }
        let is_bad = selection.good_when.iter().any(|condition| self.has(condition) == Some(false));
        let read = |table: &SignalTable| match field(table) {
            _ if is_bad => vec![Value::Bad],
            None => vec![Value::flat(self.payload)],
            Some(selector) => self.values(selector),
        };
        let looks_failed = self.document.as_ref().map_or(true, json::reports_error);
        let mut values = Values { looks_failed, ..Values::default() };
        for (&signal, table) in signals.iter().filter(|(_, table)| topic(table) == Some(self.topic)) {
            let found = read(table);
            if let Some(selector) = field(table) {
                watch.note_field(
                    signal,
                    found.is_empty().then(|| missing_field(signal, selector, self.topic, &self.document)),
                );
            }
            values.signals.extend(found.into_iter().map(|value| Seen { signal, at_ms: None, value }));
        }
        for (input, (_, table)) in watch.state_rules.sources().iter().enumerate() {
            if topic(table) == Some(self.topic) {
                values.inputs.extend(read(table).into_iter().map(|value| (input, value)));
            }
        }
        Some(values)
    }
}

fn missing_field(
    signal: Signal,
    field: &str,
    topic: &str,
    document: &Result<Json, serde_json::Error>,
) -> Fault {
    let there = match document {
        Ok(document) => {
            let names: Vec<_> = json::fields(document, 12).into_iter().map(|(name, _)| name).collect();
            msg!("agent-last-fields", "the last one has {fields}", fields = cut(&names.join(", "), 500))
        }
        Err(error) => {
            msg!("agent-last-not-json", "the last one is not JSON ({error})", error)
        }
    };
    let message = msg!(
        "agent-field-missing",
        "no message on {topic} has had the field {field:?}; {there}",
        topic,
        field,
        there
    );
    Fault::new(
        "missing_field",
        message,
        msg!("agent-field-missing-remedy", "correct signals.{signal}.field", signal = signal.name()),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_agent_core::mapping::SignalFile;

    #[test]
    fn error_messages_are_no_sign_of_life() {
        let signals =
            BTreeMap::from([(Signal::State, SignalFile::Source("topic:t#[id=r].v".to_owned()).into())]);
        let selection = Selection {
            good_when: [("[id=r].q".to_owned(), "192".to_owned())].into(),
            ..Selection::default()
        };
        let mut watch = Watch::new(Default::default(), &signals, None);
        for (payload, is_error) in [
            ("offline", true),
            (r#"{"error":"device offline"}"#, true),
            (r#"[{"id":"r","v":2,"q":192},{"id":"r","v":2,"q":0}]"#, true),
            (r#"[{"id":"r","v":2,"q":192}]"#, false),
            (r#"{"errors":{}}"#, false),
        ] {
            let values =
                Message::new("t", payload.as_bytes()).decode(&signals, &selection, &mut watch).unwrap();
            assert_eq!(values.are_all_bad(), is_error, "{payload}");
        }
    }
}
