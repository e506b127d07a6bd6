//! A company's answers on how its tables are read.

use crate::text::{excerpt, fold};
use millpool_messages::{Message, msg};
use serde_json::Value;
use std::collections::BTreeMap;

/// Largest mapping file, bytes.
pub const MAPPING_BYTES_MAX: usize = 4 << 20;
/// The key under which a mapping file in JSON lists its open questions.
pub(crate) const UNCERTAIN: &str = "uncertain";
/// The key under which a mapping states its version. A mapping without it has version 1.
pub(crate) const VERSION_KEY: &str = "version";
/// The newest version. Raise it when an answer changes its meaning, and keep reading the earlier ones.
pub(crate) const VERSION: u64 = 1;

/// The rule by which a plant leaves out its orders that have errors.
pub(crate) const FAULTY_RULE: &str = "orders-with-errors";
/// The rule by which orders for one part share a setup. A stored layout without it predates the constraints of steps.
pub(crate) const SHARED_SETUPS_RULE: &str = "shared-setups";

/// A section of a mapping.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// Header to field and unit.
    Columns,
    /// Field to the value of a missing column.
    Constants,
    /// Step name to machine class or outside step.
    Steps,
    /// Machine type to class.
    Classes,
    /// Status to take or skip.
    Statuses,
    /// Calendar remark to holiday or workday.
    Days,
    /// Special cases, such as hidden rows.
    Rules,
    /// Sheet to its role.
    Sheets,
    /// A name in a plant's routing to one of its machines or groups.
    Machines,
}

impl Topic {
    const ALL: [Self; 9] = [
        Self::Columns,
        Self::Constants,
        Self::Steps,
        Self::Classes,
        Self::Statuses,
        Self::Days,
        Self::Rules,
        Self::Sheets,
        Self::Machines,
    ];

    /// Its name in files and requests.
    pub fn name(self) -> &'static str {
        match self {
            Self::Columns => "columns",
            Self::Constants => "constants",
            Self::Steps => "steps",
            Self::Classes => "classes",
            Self::Statuses => "statuses",
            Self::Days => "days",
            Self::Rules => "rules",
            Self::Sheets => "sheets",
            Self::Machines => "machines",
        }
    }

    /// The topic with this name.
    pub fn named(name: &str) -> Result<Self, Message> {
        Self::ALL.into_iter().find(|topic| topic.name() == fold(name)).ok_or_else(|| {
            let known = Self::ALL.map(Self::name).join(", ");
            msg!(
                "table-mapping-section",
                "'{name}' is not a section of a mapping; use {known}",
                name = excerpt(name),
                known
            )
        })
    }
}

/// Answers by topic and subject. Subjects are compared without case, width and spaces.
#[derive(Clone, Debug, Default, Eq)]
pub struct Mapping {
    answers: BTreeMap<(Topic, String), String>,
    pub(crate) confirms_layout: bool,
    pub(crate) skips_errors: bool,
    /// Some answers come from a file or a saved layout.
    is_stored: bool,
}

/// A mapping equals its stored copy.
impl PartialEq for Mapping {
    fn eq(&self, other: &Self) -> bool {
        self.answers == other.answers
            && self.confirms_layout == other.confirms_layout
            && self.skips_errors == other.skips_errors
    }
}

/// Saved mappings hold these keys, so the normalisation must never change.
pub(crate) fn subject_key(topic: Topic, subject: &str) -> (Topic, String) {
    (topic, fold(subject).split_whitespace().collect())
}

impl Mapping {
    /// Reads a mapping in TOML or JSON. An empty text has no answers.
    pub fn read(bytes: &[u8]) -> Result<Self, Message> {
        if bytes.len() > MAPPING_BYTES_MAX {
            return Err(msg!(
                "table-mapping-large",
                "the mapping is larger than the limit of {mb} MB",
                mb = MAPPING_BYTES_MAX >> 20
            ));
        }
        let text = millpool_files::decode(bytes)?.replace("\r\n", "\n").replace('\r', "\n");

        let mut sections = sections(&text)?;
        sections.remove(UNCERTAIN);
        if let Some(version) = sections.remove(VERSION_KEY) {
            check_version(&version)?;
        }

        let mut mapping = Self::default();
        for (section, answers) in &sections {
            let topic = Topic::named(section)?;
            let invalid = |name: &str| {
                msg!(
                    "table-mapping-entry",
                    "'{name}' is not valid; under [{section}], write each answer as \"name\" = \"answer\"",
                    name = excerpt(name),
                    section = topic.name()
                )
            };
            for (subject, value) in answers.as_object().ok_or_else(|| invalid(section))? {
                match value {
                    Value::String(text) => mapping.answer(topic, subject, text),
                    Value::Number(number) => mapping.answer(topic, subject, &number.to_string()),
                    _ => return Err(invalid(subject)),
                }
            }
        }

        mapping.is_stored = !mapping.answers.is_empty();
        Ok(mapping)
    }

    /// Sets one answer.
    pub fn answer(&mut self, topic: Topic, subject: &str, value: &str) {
        self.answers.insert(subject_key(topic, subject), value.trim().to_owned());
    }

    /// This mapping, overridden by `newer`.
    #[must_use]
    pub fn with(&self, newer: &Self) -> Self {
        Self {
            answers: self.answers.clone().into_iter().chain(newer.answers.clone()).collect(),
            is_stored: self.is_stored || newer.is_stored,
            ..*newer
        }
    }

    /// Sets whether unread sheets and columns need an answer, and implausible results are questioned. This is not saved.
    #[must_use]
    pub fn confirming_layout(self, confirms_layout: bool) -> Self {
        Self { confirms_layout, ..self }
    }

    /// Sets whether orders with errors are left out, together with those that wait for them. This is not saved.
    #[must_use]
    pub fn skipping_errors(self, skips_errors: bool) -> Self {
        Self { skips_errors, ..self }
    }

    /// The text that is saved for a company. Version 1 is left unstated.
    pub fn to_json(&self) -> String {
        let mut sections = serde_json::json!({});
        for ((topic, subject), value) in &self.answers {
            sections[topic.name()][subject] = value.as_str().into();
        }
        sections.to_string()
    }

    /// Whether the constraints of steps are read without an answer that asks for them.
    pub(crate) fn recognises_constraints(&self) -> bool {
        let predates_them = self.is_stored && self.get(Topic::Rules, SHARED_SETUPS_RULE).is_none();
        !predates_them
    }

    pub(crate) fn get(&self, topic: Topic, subject: &str) -> Option<&str> {
        self.answers.get(&subject_key(topic, subject)).map(String::as_str)
    }

    pub(crate) fn subjects(&self, topic: Topic) -> impl Iterator<Item = &str> {
        self.answers.keys().filter(move |key| key.0 == topic).map(|key| key.1.as_str())
    }
}

fn check_version(stated: &Value) -> Result<(), Message> {
    let text = stated.as_str().map_or_else(|| stated.to_string(), str::to_owned);

    match text.trim().trim_end_matches(".0").parse() {
        Ok(1..=VERSION) => Ok(()),
        _ => Err(msg!(
            "table-mapping-version",
            "the mapping's version is '{version}', and this release reads up to version {newest}; correct it, or upgrade Millpool",
            version = excerpt(&text),
            newest = VERSION
        )),
    }
}

fn sections(text: &str) -> Result<BTreeMap<String, Value>, Message> {
    let parsed = if text.trim_start().starts_with('{') {
        serde_json::from_str(text).map_err(|error| (error.line(), error.to_string()))
    } else {
        toml::from_str(text).map_err(|error| {
            let before = text.bytes().take(error.span().map_or(0, |span| span.start));
            (1 + before.filter(|byte| *byte == b'\n').count(), error.message().to_owned())
        })
    };
    parsed.map_err(|(line, why)| msg!("table-mapping-syntax", "line {line} of the mapping cannot be read ({why}); put names and answers in straight double quotes", line, why = excerpt(&why)))
}
