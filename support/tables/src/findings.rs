//! The problems, notes and decisions that are collected while a table is read.
//!
//! Reading continues with the suggestion of an open question, so that all questions are found in one pass.

use crate::columns::{Field, Kind};
use crate::decision::{Basis, Decision, Options};
use crate::mapping::{Mapping, Topic, subject_key};
use crate::problem::Problem;
use crate::review::{Faulty, Review};
use crate::sheet::Cell;
use crate::text::{excerpt, fold};
use millpool_messages::{Message, msg};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// How something is read unless the mapping says otherwise.
pub(crate) struct Suggestion {
    pub value: String,
    /// None if the suggestion is certain.
    pub question: Option<Message>,
    pub options: Options,
    pub basis: Basis,
    pub place: Problem,
    pub samples: Vec<String>,
}

pub(crate) struct Findings<'a> {
    pub kind: Kind,
    pub mapping: &'a Mapping,
    /// The values of missing columns: answers, or else suggestions.
    pub constants: BTreeMap<Field, Cell>,
    pub problems: RefCell<Vec<Problem>>,
    pub faulty: RefCell<Faulty>,
    /// The sheet, row and column of each problem that is a contradiction.
    contradictions: RefCell<BTreeSet<(String, u32, String)>>,
    /// The subjects that were asked about one by one, for each kind of question.
    asked: RefCell<BTreeMap<String, Vec<String>>>,
    /// Each note with the number of rows that it applies to, and the first of them.
    notes: RefCell<BTreeMap<Message, (usize, Vec<u32>)>>,
    /// Each decision with its position in the order of reading.
    decisions: RefCell<BTreeMap<(Topic, String), (usize, Decision)>>,
}

impl<'a> Findings<'a> {
    pub fn new(kind: Kind, mapping: &'a Mapping) -> Self {
        let constants = kind.constants().iter().filter_map(|(field, suggested)| {
            let text = mapping.get(Topic::Constants, field.name()).unwrap_or(suggested);
            (!text.is_empty()).then(|| (*field, Cell::new(0, text)))
        });
        let known: Vec<_> = kind.constants().iter().map(|(field, _)| field.name()).collect();
        let unknown = mapping.subjects(Topic::Constants).filter(|name| !known.contains(name)).map(|name| {
            Problem::of_file(msg!(
                "table-constant-unknown",
                "the mapping cannot give '{name}' a constant; remove it, or use one of: {known}",
                name = excerpt(name),
                known = known.join(", ")
            ))
        });
        Self {
            kind,
            mapping,
            constants: constants.collect(),
            problems: RefCell::new(unknown.collect()),
            notes: RefCell::default(),
            faulty: RefCell::default(),
            contradictions: RefCell::default(),
            asked: RefCell::default(),
            decisions: RefCell::default(),
        }
    }

    pub fn problem(&self, problem: Problem) {
        self.problems.borrow_mut().push(problem);
    }

    /// Adds a problem with values that are readable, but cannot all be true.
    pub fn contradiction(&self, problem: Problem) {
        self.contradictions.borrow_mut().insert(cell_of(&problem));
        self.problem(problem);
    }

    pub fn is_contradiction(&self, problem: &Problem) -> bool {
        self.contradictions.borrow().contains(&cell_of(problem))
    }

    /// The number of errors so far, without questions.
    pub fn problem_count(&self) -> usize {
        self.problems.borrow().len()
    }

    pub fn has_open(&self, topic: Topic) -> bool {
        self.decisions.borrow().values().any(|(_, decision)| decision.topic == topic && decision.is_open())
    }

    /// Whether a person has been asked about the layout, now or earlier.
    pub fn needs_answers(&self) -> bool {
        self.decisions
            .borrow()
            .values()
            .any(|(_, decision)| decision.question.is_some() || decision.unconfirmed)
    }

    /// `subject` if it has an answer or is among the first `most` of its kind, and otherwise `group`.
    pub fn grouped(&self, topic: Topic, kind: &str, most: usize, subject: &str, group: String) -> String {
        let mut asked = self.asked.borrow_mut();
        let asked = asked.entry(kind.to_owned()).or_default();
        if self.mapping.get(topic, subject).is_none() && !asked.iter().any(|other| other == subject) {
            if asked.len() >= most || self.mapping.get(topic, &group).is_some() {
                return group;
            }
            asked.push(subject.to_owned());
        }
        subject.to_owned()
    }

    /// Adds a note about a row, or about the whole file with row 0.
    pub fn note(&self, row: u32, text: Message) {
        let mut notes = self.notes.borrow_mut();
        let (count, rows) = notes.entry(text).or_default();
        if row > 0 && !rows.contains(&row) {
            *count += 1;
            rows.extend((rows.len() < 5).then_some(row));
        }
    }

    /// The number of different notes so far.
    pub fn note_count(&self) -> usize {
        self.notes.borrow().len()
    }

    /// The mapping's answer for a subject, or else the suggestion.
    pub fn decide(&self, topic: Topic, subject: &str, suggest: impl FnOnce() -> Suggestion) -> String {
        self.decide_with(topic, subject, suggest, |_| None)
    }

    /// Like [`Self::decide`]. `standard` gives the standard form of a valid answer that is not one of the listed words.
    pub fn decide_with(
        &self,
        topic: Topic,
        subject: &str,
        suggest: impl FnOnce() -> Suggestion,
        standard: impl FnOnce(&str) -> Option<String>,
    ) -> String {
        let key = subject_key(topic, subject);
        if let Some((_, decision)) = self.decisions.borrow().get(&key) {
            return decision.value.clone();
        }
        let Suggestion { value: suggested, mut question, options, basis, place, samples } = suggest();
        let given = self.mapping.get(topic, subject);
        let answer = given.and_then(|given| match options {
            _ if given == suggested || options == Options::Text => Some(given.to_owned()),
            Options::Words(words) | Options::Classes(words) if words.contains(&fold(given).as_str()) => {
                Some(fold(given))
            }
            _ => standard(given),
        });
        if let (Some(given), None) = (given, &answer) {
            question = Some(msg!(
                "table-answer-invalid",
                "'{given}' is not a possible answer for '{subject}'",
                given = excerpt(given),
                subject = excerpt(subject)
            ));
        }
        let (answered, value) = (answer.is_some(), answer.unwrap_or_else(|| suggested.clone()));
        let is_unseen = matches!(basis, Basis::Unread { .. }) && !answered && question.is_none();
        let decision = Decision {
            unconfirmed: is_unseen && self.mapping.confirms_layout,
            basis,
            topic,
            subject: subject.to_owned(),
            value: value.clone(),
            answered,
            question,
            place,
            samples,
            suggested,
            options,
        };
        let mut decisions = self.decisions.borrow_mut();
        let position = decisions.len();
        decisions.insert(key, (position, decision));
        value
    }

    pub fn finish<T>(&self, content: T) -> Review<T> {
        let saves_layout = self.kind == Kind::Own && self.needs_answers();
        let mut decisions: Vec<_> = self.decisions.take().into_values().collect();
        decisions.sort_by_key(|(position, Decision { topic, basis, .. })| {
            (*topic != Topic::Sheets, *topic, *basis == Basis::Unread { is_text: true }, *position)
        });
        let decisions: Vec<_> = decisions.into_iter().map(|(_, decision)| decision).collect();
        let mut problems = self.problems.take();
        problems.extend(decisions.iter().filter_map(open_question));
        problems.sort_by(|a, b| file_order(a).cmp(&file_order(b)));
        problems.dedup();
        let mut notes: Vec<_> = self
            .notes
            .take()
            .into_iter()
            .map(|(text, (count, rows))| with_rows(text, count, &rows))
            .collect();
        notes.sort_by(|a, b| a.english().cmp(b.english()));
        Review {
            content: problems.is_empty().then_some(content),
            problems,
            notes,
            decisions,
            faulty: self.faulty.take(),
            saves_layout,
            recognises_constraints: self.mapping.recognises_constraints(),
            saves_unread: self.kind == Kind::Own || self.mapping.confirms_layout,
        }
    }
}

fn cell_of(problem: &Problem) -> (String, u32, String) {
    (problem.sheet.clone(), problem.row, problem.column.clone())
}

fn file_order(problem: &Problem) -> impl Ord {
    (&problem.sheet, problem.row, problem.column.len(), &problem.column, problem.message.english())
}

fn open_question(decision: &Decision) -> Option<Problem> {
    let unread = decision.unconfirmed.then(|| {
        msg!(
            "table-ask-unread",
            "this has data such as '{samples}' and is not read; confirm that, or choose its meaning",
            samples = decision.samples.join(" | ")
        )
    });
    let question = decision.question.as_ref().filter(|_| decision.is_open()).or(unread.as_ref())?;
    let message = msg!(
        "table-question",
        "{question} (answer in the mapping; suggested: {value})",
        question,
        value = decision.value
    );
    Some(Problem { message, question: true, ..decision.place.clone() })
}

fn with_rows(text: Message, count: usize, rows: &[u32]) -> Message {
    let first = rows.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
    match count {
        0 => text,
        1 => msg!("table-note-row", "{text} (row {first})", text, first),
        _ if count == rows.len() => msg!("table-note-rows", "{text} (rows {first})", text, first),
        _ => msg!(
            "table-note-more-rows",
            "{text} (rows {first} and {more} more)",
            text,
            first,
            more = count - rows.len()
        ),
    }
}
