//! How one thing in a table is read, and what else a user can choose.

use crate::columns::{Field, Kind, Role};
use crate::mapping::Topic;
use crate::problem::Problem;
use crate::write::Language;
use millpool_messages::Message;
use millpool_proto::v1::Catalogue;

pub(crate) const TAKE: &str = "take";
pub(crate) const SKIP: &str = "skip";
pub(crate) const OUTSIDE: &str = "outside";
/// The answer that turns a question into an error.
pub(crate) const REFUSE: &str = "refuse";

/// How a column, a name or a special case is read.
#[derive(Clone, Debug)]
pub struct Decision {
    /// Its section of the mapping.
    pub topic: Topic,
    /// A header, a field, a cell's text or a rule's name.
    pub subject: String,
    /// The answer, or else the suggestion.
    pub value: String,
    /// The value comes from the mapping.
    pub answered: bool,
    /// Why the suggestion is uncertain, if it is.
    pub question: Option<Message>,
    /// The first place that it applies to, without a message.
    pub place: Problem,
    /// Up to three values from the table, escaped.
    pub samples: Vec<String>,
    /// It ignores a sheet or column with data, and no answer has confirmed that. See [`crate::Mapping::confirming_layout`].
    pub unconfirmed: bool,
    pub(crate) basis: Basis,
    pub(crate) suggested: String,
    pub(crate) options: Options,
}

/// What a suggestion rests on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Basis {
    /// Something in the table supports it.
    Evidence,
    Guess,
    /// It ignores data. If that holds numbers, dates or references, it is shown first.
    Unread {
        is_text: bool,
    },
}

/// The valid answers of a decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Options {
    Fields(Kind),
    /// The fields of one sheet of own work.
    FieldsOf(Role),
    /// These words, or a machine class.
    Classes(&'static [&'static str]),
    Words(&'static [&'static str]),
    Text,
}

/// A possible answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// What to answer.
    pub value: String,
    /// Its name for people.
    pub label: String,
    /// The units that may follow a field, in brackets.
    pub units: Vec<Choice>,
}

impl Choice {
    fn new(table: &str, value: &str, language: Language) -> Self {
        Self { value: value.to_owned(), label: language.term(table, value), units: Vec::new() }
    }
}

impl Decision {
    /// Whether it needs an answer before anything can be imported.
    pub fn is_open(&self) -> bool {
        self.question.is_some() && !self.answered
    }

    /// Whether it is open and nothing in the table supports its suggestion.
    pub fn is_guess(&self) -> bool {
        self.is_open() && self.basis == Basis::Guess
    }

    /// The subject for people.
    pub fn label(&self, language: Language) -> String {
        match (self.topic, self.subject.split_once(": ")) {
            (Topic::Sheets, _) if !self.place.sheet.is_empty() => self.place.sheet.clone(),
            (Topic::Constants, _) => language.term("column", &self.subject),
            (Topic::Rules, Some((rule @ "merged-times", field))) => {
                format!("{}: {}", language.term("import-rule", rule), language.term("column", field))
            }
            (Topic::Rules, None) => language.term("import-rule", &self.subject),
            (Topic::Rules, Some((rule, name)))
            | (Topic::Columns, Some((rule @ ("routing" | "components" | "machines" | "shifts"), name))) => {
                format!("{}: {name}", language.term("import-rule", rule))
            }
            _ => self.subject.clone(),
        }
    }

    /// The possible answers; none if the answer is free text.
    pub fn choices(&self, catalogue: &Catalogue, language: Language) -> Vec<Choice> {
        let word = |word: &&str| Choice::new("import-answer", word, language);
        match self.options {
            Options::Text => Vec::new(),
            Options::Words(words) => words.iter().map(word).collect(),
            Options::Fields(kind) => {
                kind.fields().into_iter().map(|field| self.field_choice(field, language)).collect()
            }
            Options::FieldsOf(role) => {
                role.fields().map(|field| self.field_choice(field, language)).collect()
            }
            Options::Classes(words) => {
                let classes = catalogue.classes.iter().map(|class| {
                    let chinese =
                        class.aliases.iter().find(|name| !name.is_ascii() && name.chars().count() > 1);
                    let label = chinese.filter(|_| language == Language::Chinese).unwrap_or(&class.id);
                    Choice { value: class.id.clone(), label: label.clone(), units: Vec::new() }
                });
                words.iter().map(word).chain(classes).collect()
            }
        }
    }

    fn field_choice(&self, field: Field, language: Language) -> Choice {
        let current =
            self.value.strip_prefix(field.name()).and_then(|rest| rest.strip_prefix(" (")?.strip_suffix(')'));
        let unusual = current.filter(|unit| !field.units().contains(unit));
        let units = field.units().iter().copied().chain(unusual).map(|unit| {
            let words: Vec<_> = unit.split('/').map(|word| language.term("import-unit", word)).collect();
            Choice { value: unit.to_owned(), label: words.join("/"), units: Vec::new() }
        });
        Choice { units: units.collect(), ..Choice::new("column", field.name(), language) }
    }
}
