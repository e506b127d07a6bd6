//! Which sheets hold the table, and which field each of their columns is.
//!
//! [`Header::find`] reads the names, and `roles` chooses the sheets. `clues`, `guess` and `own` look at the columns with
//! unknown names, `fit` at values that contradict their field, `doubts` and `due_dates` at units
//! and at columns that compete for a field, and `unread` at what is left. The mapping has the last
//! word.

mod clues;
mod constraints;
mod doubts;
mod due_dates;
mod fit;
mod guess;
mod own;
mod roles;
mod side_by_side;
mod unread;

use crate::catalogue::Names;
use crate::columns::{Field, Kind, Role};
use crate::counts;
use crate::decision::{Basis, Options};
use crate::findings::{Findings, Suggestion};
use crate::header::{Column, Header};
use crate::mapping::{Topic, subject_key};
use crate::problem::{Problem, letters, place};
use crate::review::PROBLEM_COLUMN;
use crate::sheet::{Row, Sheet};
use crate::step_names::StepNames;
use crate::text::excerpt;
use crate::words::{is_one_of, mentions, plant_delivers, plant_supplies, spaced};
use crate::workbook::Workbook;
use millpool_messages::{Message, msg};
use millpool_proto::v1::Catalogue;
use std::collections::{BTreeMap, BTreeSet};

/// A column's type is judged by this many of its values.
const SAMPLES_MAX: usize = 50;

/// A column with its suggested reading.
struct Candidate<'a> {
    column: Column,
    /// False for a column that is ignored, perhaps in favour of another one for the same field.
    read: bool,
    question: Option<Message>,
    /// Nothing in the table supports the suggestion.
    is_guess: bool,
    /// Its first distinct values.
    values: Vec<&'a str>,
}

/// A sheet whose columns are being assigned.
struct Draft<'a> {
    sheet: &'a Sheet,
    /// Its columns are only the values from above the table.
    header: Header,
    body: &'a [Row],
    candidates: Vec<Candidate<'a>>,
}

impl Candidate<'_> {
    fn is(&self, field: Field) -> bool {
        self.read && self.column.field == field
    }

    /// Whether more than half of its values pass a test.
    fn mostly(&self, test: impl Fn(&str) -> bool) -> bool {
        self.values.iter().filter(|value| test(value)).count() * 2 > self.values.len()
    }

    fn is_unknown(&self) -> bool {
        self.column.field == Field::Ignore && self.question.is_none() && !self.values.is_empty()
    }

    /// Whether its title mentions one of the stems, also within a name such as `QtyCompleted`.
    fn says(&self, stems: &str) -> bool {
        !stems.is_empty() && mentions(&spaced(&self.column.title), stems)
    }

    fn guess(&mut self, field: Field) {
        self.suggest(field);
        self.is_guess = true;
    }

    fn basis(&self) -> Basis {
        match self.question {
            Some(_) if self.is_guess || !self.read => Basis::Guess,
            None if !self.read && !self.values.is_empty() => Basis::Unread {
                is_text: !self.mostly(|value| {
                    value.is_ascii() && value.ends_with(char::is_numeric)
                        || value.starts_with(char::is_numeric)
                }),
            },
            _ => Basis::Evidence,
        }
    }

    fn assign(&mut self, field: Field) {
        self.column = self.column.read_as(field);
        self.read = field != Field::Ignore;
    }

    fn suggest(&mut self, field: Field) {
        self.assign(field);
        self.question = Some(msg!(
            "table-ask-column",
            "the meaning of column '{title}' is not certain; choose its field, or ignore it",
            title = excerpt(&self.column.title)
        ));
    }

    fn answer(&self) -> String {
        if self.read { self.column.answer() } else { Field::Ignore.name().to_owned() }
    }
}

impl<'a> Draft<'a> {
    fn new(sheet: &'a Sheet, mut header: Header, kind: Kind) -> Self {
        let body = &sheet.rows[header.body..];
        let candidate = |column: Column| {
            let mut values = Vec::new();
            for cell in
                body.iter().filter_map(|row| row.cell(column.index)).filter(|cell| !cell.is_placeholder())
            {
                if values.len() == SAMPLES_MAX {
                    break;
                }
                if *cell.text != column.title && !values.contains(&&*cell.text) {
                    values.push(&*cell.text);
                }
            }
            let column = Column { variety: values.len(), ..column };
            Candidate { read: column.field != Field::Ignore, column, question: None, is_guess: false, values }
        };
        header.add_untitled(body);
        header.columns.retain(|column| !PROBLEM_COLUMN.split('|').any(|title| title == column.title));
        let candidates = std::mem::take(&mut header.columns).into_iter().map(candidate).collect();
        let mut draft = Self { sheet, header, body, candidates };
        if kind.has_orders() {
            side_by_side::mark(&mut draft, kind);
        }
        if kind.has_orders() && !guess::ORDER_NEEDS.iter().all(|fields| draft.has(fields)) {
            for column in draft.header.labelled_values(sheet) {
                if !draft.has(&[column.field]) {
                    draft.header.columns.push(column);
                }
            }
        }
        draft
    }

    fn has(&self, fields: &[Field]) -> bool {
        fields.iter().any(|field| {
            self.header.column(*field).is_some()
                || self.candidates.iter().any(|candidate| candidate.is(*field))
        })
    }

    /// The first column that is read as a field and has values.
    fn filled(&self, field: Field) -> Option<&Candidate<'a>> {
        self.candidates.iter().find(|candidate| candidate.is(field) && !candidate.values.is_empty())
    }

    /// All different values of a column.
    fn all_values(&self, candidate: &Candidate) -> BTreeSet<&'a str> {
        self.body.iter().filter_map(|row| row.cell(candidate.column.index)).map(|cell| &*cell.text).collect()
    }

    /// A column's values for each order or part that has several.
    fn by_order(&self, candidate: &Candidate) -> Vec<Vec<&'a str>> {
        let Some(key) = self.filled(Field::Reference).or(self.filled(Field::Part)) else { return Vec::new() };
        let (mut groups, mut current) = (BTreeMap::<&str, Vec<&str>>::new(), "");
        for row in self.body {
            current = row.cell(key.column.index).map_or(current, |cell| &cell.text);
            groups
                .entry(current)
                .or_default()
                .extend(row.cell(candidate.column.index).map(|cell| &*cell.text));
        }
        groups.into_values().filter(|values| values.len() > 1).collect()
    }

    /// Own work can also have several material dates, and a column for each outside step.
    fn can_repeat(&self, field: Field, kind: Kind) -> bool {
        match field {
            Field::Release => kind == Kind::Own,
            Field::VendorTime => self.has(&[Field::StepTime]),
            _ => field.can_repeat(),
        }
    }

    fn has_steps(&self) -> bool {
        self.has(&[Field::Run, Field::RunPerLot, Field::Process, Field::Operation])
    }
}

/// The sheets that hold the table, each with its header. The error says why there is none.
pub(crate) fn sheets<'a>(
    book: &'a Workbook,
    catalogue: &Catalogue,
    findings: &Findings,
) -> Result<Vec<(&'a Sheet, Header)>, Message> {
    let drafts = if findings.kind == Kind::Own {
        own::drafts(book, findings)?
    } else {
        let mut drafts = roles::drafts(book, findings)?;
        let vocabulary = guess::Vocabulary {
            steps: StepNames::new(catalogue, &[]),
            materials: Names::new(&catalogue.materials),
        };
        guess::unknown_columns(&mut drafts, findings.kind, &vocabulary);
        drafts
    };
    let mut suggested = BTreeMap::new();
    let sheets = drafts.into_iter().map(|mut draft| {
        fit::check(&mut draft, findings.kind);
        doubts::settle(&mut draft, findings.kind);
        due_dates::check(&mut draft, findings.kind);
        unread::question(&mut draft, findings.kind);
        apply_mapping(&mut draft, &mut suggested, findings);
        (draft.sheet, finish(draft, findings))
    });
    Ok(sheets.collect())
}

/// The subject of each column: its title, after its sheet's role, and numbered if it repeats.
fn subjects(draft: &Draft) -> Vec<String> {
    let mut repeats = BTreeMap::new();
    let subject = |candidate: &Candidate| {
        let subject = match (draft.header.role, excerpt(&candidate.column.title)) {
            (Role::Main, title) => title,
            (role, title) => format!("{}: {title}", role.name()),
        };
        match *repeats
            .entry(subject_key(Topic::Columns, &subject))
            .and_modify(|count| *count += 1)
            .or_insert(1)
        {
            1 => subject,
            repeat => format!("{subject} #{repeat}"),
        }
    };
    draft.candidates.iter().map(subject).collect()
}

/// Withdraws the suggestions for fields that the mapping gives to another column.
fn yield_to_answers(draft: &mut Draft, subjects: &[String], findings: &Findings) {
    let answers = || subjects.iter().map(|subject| findings.mapping.get(Topic::Columns, subject));
    let taken: Vec<Column> = draft
        .candidates
        .iter()
        .zip(answers())
        .filter_map(|(candidate, answer)| candidate.column.answered(answer?, findings.kind))
        .filter(|column| !draft.can_repeat(column.field, findings.kind))
        .collect();
    for (candidate, _) in draft.candidates.iter_mut().zip(answers()).filter(|(_, answer)| answer.is_none()) {
        let Column { field, step, .. } = candidate.column;
        if candidate.read && taken.iter().any(|other| (other.field, other.step) == (field, step)) {
            (candidate.read, candidate.question) = (false, None);
        }
    }
}

/// `suggested` holds the suggestions for earlier sheets. A title that means something else here gets its own subject.
fn apply_mapping(
    draft: &mut Draft,
    suggested: &mut BTreeMap<(Topic, String), (String, bool)>,
    findings: &Findings,
) {
    let subjects = subjects(draft);
    yield_to_answers(draft, &subjects, findings);
    let is_own = findings.kind == Kind::Own;
    for (candidate, mut subject) in draft.candidates.iter_mut().zip(subjects) {
        if is_own
            && !candidate.read
            && candidate.values.is_empty()
            && findings.mapping.get(Topic::Columns, &subject).is_none()
        {
            continue;
        }
        if is_own {
            constraints::note_unread(candidate, draft.header.role, &subject, findings);
        }
        let value = candidate.answer();
        let reading = (value.clone(), candidate.question.is_some());
        if *suggested.entry(subject_key(Topic::Columns, &subject)).or_insert_with(|| reading.clone())
            != reading
            && !is_own
        {
            subject = format!("{}: {subject}", draft.header.sheet);
        }
        let suggest = || Suggestion {
            value: value.clone(),
            question: candidate.question.clone(),
            options: if is_own {
                Options::FieldsOf(draft.header.role)
            } else {
                Options::Fields(findings.kind)
            },
            basis: candidate.basis(),
            place: place(&draft.header, draft.header.row, Some(&candidate.column)),
            samples: candidate.values.iter().take(3).map(|value| excerpt(value)).collect(),
        };
        let answered = |answer: &str| candidate.column.answered(answer, findings.kind);
        let answer = findings
            .decide_with(Topic::Columns, &subject, suggest, |answer| Some(answered(answer)?.answer()));
        if let Some(column) = answered(&answer).filter(|_| answer != value) {
            candidate.read = column.field != Field::Ignore;
            candidate.column = Column { dismissed: !candidate.read, ..column };
        }
    }
}

/// Points out an ignored column that asks for the plant's material or for delivery.
fn note_unread_supply(title: &str, values: &[&str], findings: &Findings) {
    let is_about_material = |text: &str| mentions(text, "料 material turnkey");
    if values.iter().any(|value| {
        plant_supplies(value) == Some(true) && (is_about_material(title) || is_about_material(value))
    }) {
        let note = msg!(
            "table-supply-unread",
            "column '{title}' is not read; to have plants supply the material, read it as 'material-supply'",
            title = excerpt(title)
        );
        findings.note(0, note);
    }

    if values.iter().any(|value| plant_delivers(value) == Some(true)) {
        let note = msg!(
            "table-handover-unread",
            "column '{title}' is not read; to include delivery in the price, read it as 'handover'",
            title = excerpt(title)
        );
        findings.note(0, note);
    }
}

fn finish(draft: Draft, findings: &Findings) -> Header {
    let has_step_columns = draft.has(&[Field::StepTime]);
    let repeating: Vec<_> =
        findings.kind.fields().into_iter().filter(|field| draft.can_repeat(*field, findings.kind)).collect();
    let Draft { mut header, candidates, sheet, body } = draft;
    header.columns.retain(|above| !candidates.iter().any(|candidate| candidate.is(above.field)));
    for column in &header.columns {
        findings.note(
            0,
            msg!(
                "table-value-above",
                "'{title}' is read from above the table",
                title = excerpt(&column.title)
            ),
        );
    }
    for Candidate { mut column, read, values, .. } in candidates {
        if !read {
            if findings.kind.has_orders()
                && !values.is_empty()
                && is_one_of(&column.title, "工序2 工序二 第二道工序 op2 op20 operation2 process2 step2")
            {
                let message =
                    msg!("table-steps-across", "the steps are side by side; give each step its own row");
                findings.problem(Problem { message, ..place(&header, header.row, Some(&column)) });
            }
            if findings.kind == Kind::Orders {
                note_unread_supply(&column.title, &values, findings);
            }
            header.ignored.push(column);
            continue;
        }
        if column.field.is_count() {
            column.decimal_separator = counts::decimal_separator(&column, body);
        }
        if has_step_columns && matches!(column.field, Field::StepTime | Field::VendorTime) {
            header.further_steps.extend(column.into_step(header.row));
            continue;
        }
        if column.step > 0 {
            header.further_steps.push(column);
            continue;
        }
        let report =
            |message| findings.problem(Problem { message, ..place(&header, header.row, Some(&column)) });
        if column.unit.unsupported {
            report(msg!(
                "table-unit-unsupported",
                "this unit is not supported here; use s, min, h or d, mm or µm, g, kg or t, CNY or CNY/h"
            ));
        }
        if let Some(other) = header.column(column.field).filter(|_| !repeating.contains(&column.field)) {
            report(msg!(
                "table-field-twice",
                "column {other} is read as '{field}' too; set one of them to 'ignore' in the mapping",
                other = letters(other.index),
                field = column.field.name()
            ));
        }
        if sheet.hides(column.index) {
            findings.note(
                0,
                msg!(
                    "table-hidden-column",
                    "the hidden column '{title}' is read",
                    title = excerpt(&column.title)
                ),
            );
        }
        header.columns.push(column);
    }
    if findings.kind == Kind::Orders && header.first_of(&[Field::Quantity, Field::Reference]).is_some() {
        header.role = Role::Main;
    }
    header
}
